/**
 * Gets the base images of a Dockerfile. If one can't be downloaded, a substitute is made from
 * Debian's and npm's packages, with this machine's mirrors, proxy and certificates.
 *
 * Like the official slim images, a substitute has only Debian's required packages. Anything more
 * would hide a package that a Dockerfile forgets to install.
 */
import assert from "node:assert/strict";
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { messageOf } from "@triad/protocol/words";
import { debianPackage } from "../debian-package.ts";
import { type Engine, runProgram } from "./engine.ts";

const CERTIFICATES = "/usr/local/share/ca-certificates/machine.crt";

export class BaseImages {
  readonly #engine: Engine;
  readonly #folder: string;
  readonly #prefix: string;
  /** By name. Several builds run at once, and share these. */
  readonly #substitutes = new Map<string, Promise<string | undefined>>();
  readonly #archives = new Map<string, Promise<string>>();

  /** @param prefix begins the names of the substitutes */
  constructor(engine: Engine, folder: string, prefix: string) {
    this.#engine = engine;
    this.#folder = folder;
    this.#prefix = prefix;
  }

  /** Returns the substitutes, by the names of the images that they replace. */
  async prepare(dockerfile: string): Promise<ReadonlyMap<string, string>> {
    const substitutes = new Map<string, string>();
    for (const image of readFileSync(dockerfile, "utf8").match(/(?<=^FROM )\S+/gm) ?? []) {
      const substitute = await runOnce(this.#substitutes, image, () => this.#pullOrBuild(image));
      if (substitute !== undefined) substitutes.set(image, substitute);
    }
    return substitutes;
  }

  async #pullOrBuild(image: string): Promise<string | undefined> {
    try {
      await this.#engine.pull(image);
      return undefined;
    } catch (error) {
      const reason = messageOf(error).split("\n").at(-1);
      process.stdout.write(`Using a SUBSTITUTE for ${image}, made with mmdebstrap. ${reason}\n`);
      return this.#buildSubstitute(image);
    }
  }

  async #buildSubstitute(image: string): Promise<string> {
    const [, nodeMajor, release] = /^(?:debian:|node:(\d+)-)([a-z]+)-slim$/.exec(image) ?? [];
    assert(release !== undefined, `only slim images of Debian and Node have a substitute`);
    const context = join(this.#folder, image.replace(":", "-"));
    mkdirSync(join(context, "files"), { recursive: true });
    const archive = await runOnce(this.#archives, release, () => this.#bootstrapDebian(release));
    copyFileSync(archive, join(context, "debian.tar"));
    const env = { PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin" };
    Object.assign(env, copyCertificates(join(context, "files")));
    if (nodeMajor !== undefined)
      Object.assign(env, await installNode(Number(nodeMajor), join(context, "files/usr/local")));
    const lines = [
      "FROM scratch",
      "ADD debian.tar /",
      "COPY files /",
      ...Object.entries(env).map(([name, value]) => `ENV ${name}=${JSON.stringify(value)}`),
    ];
    const dockerfile = join(context, "Dockerfile");
    writeFileSync(dockerfile, `${lines.join("\n")}\n`);
    const tag = `${this.#prefix}-${image}`;
    await this.#engine.build({ dockerfile, context, tag });
    return tag;
  }

  /** Returns the path of an archive with the root file system. */
  async #bootstrapDebian(release: string): Promise<string> {
    const archive = join(this.#folder, `${release}.tar`);
    const program = { binary: "mmdebstrap", package: "mmdebstrap", usedBy: "the substitute" };
    assert(await debianPackage(program), "a substitute needs mmdebstrap");
    const sources = ["indextargets", "--format", "$(REPO_URI)", "Label: Debian"];
    const mirror = (await runProgram("apt-get", sources)).match(/^\S+/) ?? [];
    const proxies = await runProgram("apt-config", ["dump", "--no-empty", "Acquire"]);
    await runProgram("mmdebstrap", [
      "--variant=minbase",
      ...(proxies.match(/^Acquire::https?::Proxy.*/gim) ?? []).map((line) => `--aptopt=${line}`),
      // A container gets its own /dev, and not every machine may create device files.
      "--skip=output/dev",
      release,
      archive,
      ...mirror,
    ]);
    return archive;
  }
}

function runOnce<T>(results: Map<string, T>, key: string, run: () => T): T {
  const result = results.get(key) ?? run();
  results.set(key, result);
  return result;
}

/** Copies the machine's additional certificates, and returns the variables that name them. */
function copyCertificates(root: string): Readonly<Record<string, string>> {
  const source = process.env["NODE_EXTRA_CA_CERTS"];
  if (source === undefined) return {};
  mkdirSync(dirname(join(root, CERTIFICATES)), { recursive: true });
  copyFileSync(source, join(root, CERTIFICATES));
  return { NODE_EXTRA_CA_CERTS: CERTIFICATES };
}

/**
 * Installs Node with the npm that belongs to it. Returns the variables that send the
 * package managers to this machine's registry.
 */
async function installNode(
  major: number,
  prefix: string,
): Promise<Readonly<Record<string, string>>> {
  const packages = [`node-linux-${process.arch}@${major}`, `npm@${major < 24 ? 10 : 11}`];
  await runProgram("npm", ["install", "--global", `--prefix=${prefix}`, ...packages]);
  const registry = await runProgram("npm", ["config", "get", "registry"]);
  return {
    npm_config_registry: registry,
    pnpm_config_registry: registry,
  };
}
