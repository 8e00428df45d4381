/** Builds and runs the generated image without Docker. A folder stands for its file system. */
import assert from "node:assert/strict";
import { cpSync, existsSync, readFileSync } from "node:fs";
import { join, matchesGlob, relative } from "node:path";
import type { Container } from "./containers.ts";
import type { Machine, Server, Variables } from "./machine.ts";

export class Image {
  private readonly machine: Machine;
  private readonly root: string;

  constructor(machine: Machine) {
    this.machine = machine;
    this.root = join(machine.folder, "image");
  }

  get command(): readonly string[] {
    return JSON.parse(this.listInstructions("CMD").join());
  }

  /** Runs the first stage. */
  async build(): Promise<void> {
    const { app } = this.machine;
    const ignored = this.read("Dockerfile.dockerignore").match(/^[^#\n].*/gm) ?? [];
    const filter = (file: string): boolean =>
      !ignored.some((pattern) => matchesGlob(relative(app, file), pattern));
    const folder = join(this.root, this.listInstructions("WORKDIR")[0] ?? "");
    cpSync(app, folder, { recursive: true, filter });
    for (const secret of [".env.local", "deploy/docker/secrets", "deploy/compose/.env"])
      assert(!existsSync(join(folder, secret)), `the image has ${secret}`);
    for (const copy of this.listInstructions("COPY").filter((one) => one.startsWith("["))) {
      const [from, to] = JSON.parse(copy);
      cpSync(join(app, from), join(this.root, to));
    }
    await this.machine.run(this.listInstructions("RUN")[0] ?? "false", folder);
  }

  /** @param addresses replace the container's hosts and ports */
  start({ args, env, mounts }: Container, addresses: Variables): Server {
    const toHost = (value: string): string => {
      const mount = Object.keys(mounts).find((path) => `${value}/`.startsWith(`${path}/`));
      if (mount !== undefined) return mounts[mount] + value.slice(mount.length);
      return value.startsWith("/") ? join(this.root, value) : value;
    };
    const own = this.listInstructions("ENV")
      .flatMap((line) => line.split(/\s+/))
      .map((pair) => pair.split("="));
    // The defaults of the entry script are paths in the container too.
    const defaults = [...this.read("entry").matchAll(/\$\{(\w+):-(\/[^}]+)\}/g)].map((match) =>
      match.slice(1),
    );
    const variables = [...defaults, ...own, ...Object.entries(env)].map(([name, value = ""]) => [
      name,
      toHost(value),
    ]);
    const [, entry = ""] =
      /ln -s (\S+) \/usr\/local\/bin\/triad/.exec(this.read("Dockerfile")) ?? [];
    const loopback = { TRIAD_HOST: "127.0.0.1", TRIAD_WORKER_HOST: "127.0.0.1" };
    return this.machine.start(
      [entry, ...args].map(toHost).join(" "),
      toHost(this.listInstructions("WORKDIR").at(-1) ?? ""),
      { ...Object.fromEntries(variables), ...loopback, ...addresses },
    );
  }

  private read(name: string): string {
    return readFileSync(join(this.machine.app, "deploy/docker", name), "utf8");
  }

  private listInstructions(name: string): readonly string[] {
    const lines = this.read("Dockerfile").replaceAll("\\\n", "").split("\n");
    return lines
      .filter((line) => line.startsWith(`${name} `))
      .map((line) => line.slice(name.length + 1));
  }
}
