/**
 * Tests what `triad init` writes and refuses. `scripts/test tarballs` checks that its project
 * installs and runs.
 */

import { spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { testConversation } from "triad/testing";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { parse } from "yaml";
import { runInit } from "../src/commands/project/init.ts";
import { packageManagerOf } from "../src/init/package-manager.ts";
import { originOf } from "../src/init/packages-origin.ts";
import { packageName, publishedPackage } from "../src/init/project-files.ts";
import { EXIT, errorLine, exitCodeOf } from "../src/terminal/exit-code.ts";
import { packageVersion } from "../src/version.ts";
import shop from "../template/team.ts";
import added from "../template-existing/team.ts";
import { runTriad } from "./run-triad.ts";

const ROOT = resolve(import.meta.dirname, "..", "..", "..");
const FILES = [
  ".gitignore",
  "README.md",
  "package.json",
  "simulated-model.ts",
  "team.test.ts",
  "team.ts",
  "triad.config.ts",
  "tsconfig.json",
];
const { ai, zod } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")).dependencies;

let folder = "";
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "triad init "));
  vi.stubEnv("npm_config_user_agent", undefined); // set if pnpm runs the tests
});
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true, force: true });
});

/**
 * Runs `init` in this process: it starts nothing, and starting the command would take longer than
 * the work.
 */
async function init(
  dir: string,
  from?: string,
): Promise<{ readonly code: number; readonly out: string }> {
  let out = "";
  const stdout = vi.spyOn(process.stdout, "write").mockImplementation((text) => {
    out += String(text);
    return true;
  });
  try {
    return {
      code: await runInit(join(folder, dir), {
        json: true,
        ...(from === undefined ? {} : { from: join(folder, from) }),
      }),
      out,
    };
  } finally {
    stdout.mockRestore();
  }
}

/** The refusal as the command would print it. */
async function refusal(dir: string, from?: string): Promise<string> {
  const error: unknown = await init(dir, from).catch((thrown: unknown) => thrown);
  expect(exitCodeOf(error)).toBe(EXIT.usage);
  return errorLine(error);
}

const manifestOf = (project: string) =>
  JSON.parse(readFileSync(join(folder, project, "package.json"), "utf8"));

describe("triad init", () => {
  it("writes a project that uses the installed version, and prints the next commands", async () => {
    const ran = await init("My Library");
    expect(ran.code).toBe(EXIT.done);
    const { next } = JSON.parse(ran.out) as { readonly next: readonly string[] };
    const wanted = [
      expect.stringMatching(/pack --pack-destination '.*My Library\/triad-packages'\)$/),
      expect.stringMatching(/^cd '.*My Library'$/),
    ];
    expect(next).toEqual([...wanted, "npm install", "npm test", "npx triad dev team.ts"]);
    expect(readdirSync(join(folder, "My Library")).sort()).toEqual(FILES);
    expect(manifestOf("My Library")).toMatchObject({ name: "my-library", type: "module" });
    expect(manifestOf("My Library").dependencies).toEqual({
      triad: `file:triad-packages/triad-${packageVersion()}.tgz`,
      ai,
      zod,
    });
    expect(readFileSync(join(folder, "My Library", ".gitignore"), "utf8")).toMatch(/^\.env$/m);
    expect(readFileSync(join(folder, "My Library", "README.md"), "utf8")).toMatch(
      /^# my-library\n/,
    );
  });

  it("finds out where Triad was installed from", () => {
    const modules = join(folder, "shop", "node_modules");
    // pnpm keeps the package deeper, below the same project.
    const own = join(modules, ".pnpm", "triad@1", "node_modules", "triad");
    const dependingOn = (triad: string, gitHead?: string): ReturnType<typeof originOf> => {
      mkdirSync(own, { recursive: true });
      writeFileSync(join(own, "package.json"), JSON.stringify({ name: "triad", gitHead }));
      writeFileSync(
        join(folder, "shop", "package.json"),
        JSON.stringify({ dependencies: { triad } }),
      );
      return originOf(join(own, "lib", "cli"));
    };
    const tarball = { kind: "tarball", file: join(folder, "packed", "triad-1.2.3.tgz") };
    for (const triad of [
      "file:../packed/triad-1.2.3.tgz",
      "../packed/triad-1.2.3.tgz",
      `file:${tarball.file}`,
    ])
      expect([triad, dependingOn(triad)]).toEqual([triad, tarball]);
    for (const triad of ["^1.2.3", "1.x", "~1.2.0", "*", "latest"])
      expect([triad, dependingOn(triad)]).toEqual([triad, { kind: "registry" }]);
    // The same commit again, so that a project does not change with the branch.
    expect(dependingOn("git+https://example.org/triad.git#main", "abc")).toEqual({
      kind: "url",
      url: "git+https://example.org/triad.git#abc",
    });
    expect(dependingOn("https://example.org/triad-1.2.3.tgz")).toEqual({
      kind: "url",
      url: "https://example.org/triad-1.2.3.tgz",
    });
    for (const triad of ["workspace:*", "catalog:"])
      expect([triad, dependingOn(triad)]).toEqual([triad, { kind: "unknown" }]);

    // npm install --global: no project depends on it.
    const global = (resolved: string | undefined): ReturnType<typeof originOf> => {
      const everywhere = join(folder, "lib", "node_modules");
      mkdirSync(everywhere, { recursive: true });
      const packages =
        resolved === undefined ? {} : { "node_modules/triad": { version: "1.2.3", resolved } };
      writeFileSync(join(everywhere, ".package-lock.json"), JSON.stringify({ packages }));
      return originOf(join(everywhere, "triad"));
    };
    expect(global("file:../packed/triad-1.2.3.tgz")).toEqual(tarball);
    expect(global("https://registry.example/triad/-/triad-1.2.3.tgz")).toEqual({
      kind: "registry",
    });
    expect(global("git+https://example.org/triad.git#abc")).toEqual({
      kind: "url",
      url: "git+https://example.org/triad.git#abc",
    });
    expect(global(undefined)).toEqual({ kind: "unknown" });
    expect(originOf(join(ROOT, "packages", "cli"))).toEqual({ kind: "checkout", root: ROOT });
    // A version range works only for a package in a registry.
    expect(publishedPackage()).toBe(`^${packageVersion()}`);
  });

  it("gives each package manager its own files and commands", () => {
    const git = `git+https://example.org/triad.git#${"a".repeat(40)}`;
    const { files, run } = packageManagerOf("pnpm/12.21.0 npm/? node/v26.10.0 linux x64", git);
    expect(parse(files["pnpm-workspace.yaml"] ?? "")).toEqual({
      allowBuilds: { lmdb: false, "msgpackr-extract": false, [`triad@${git}`]: true },
    });
    expect(run).toBe("pnpm");
    expect(
      packageManagerOf("yarn/4.18.1 npm/? node/v26.10.0 linux x64", "file:x.tgz"),
    ).toMatchObject({
      files: { "yarn.lock": "" },
      test: "yarn test",
    });
    const installs = [process.version, "v20.20.2"].map(
      (node) => packageManagerOf(`yarn/1.22.22 npm/? node/${node} linux x64`, git).install,
    );
    expect(installs).toEqual(["yarn install", "YARN_IGNORE_ENGINES=true yarn install"]);
    expect(packageManagerOf("npm/11.19.1 node/v26.10.0 linux x64", git)).toMatchObject({
      files: {},
      run: "npx",
    });
  });

  it("overwrites no file, and writes nothing if one exists", async () => {
    mkdirSync(join(folder, "full"));
    writeFileSync(join(folder, "full", "team.ts"), "mine");
    expect(await refusal("full")).toMatch(
      /^error TRIAD_USAGE: .* already has team\.ts, which `triad init` does not overwrite/,
    );
    expect(readdirSync(join(folder, "full"))).toEqual(["team.ts"]);
    writeFileSync(join(folder, "file"), "");
    expect(await refusal("file")).toMatch(/^error TRIAD_USAGE: .* is a file/);
    expect(await refusal(join("file", "deeper"))).toMatch(/can't be written/);
  });

  it("uses a tarball of Triad with a path relative to the project", async () => {
    mkdirSync(join(folder, "tarballs"));
    expect(await refusal("from", "nowhere")).toMatch(/^error TRIAD_USAGE: --from .*nowhere/);
    const pack = (name: string): void => writeFileSync(join(folder, "tarballs", name), "");
    pack("triad-cli-1.2.3.tgz"); // one of the separate packages, not `triad` itself
    expect(await refusal("from", "tarballs")).toMatch(
      /has no triad-.*\.tgz; to create it, run in a checkout: scripts\/pnpm .* pack /,
    );
    pack("triad-1.2.3.tgz");
    expect((await init("from", "tarballs")).code).toBe(EXIT.done);
    expect(manifestOf("from").dependencies).toEqual({
      triad: "file:../tarballs/triad-1.2.3.tgz",
      ai,
      zod,
    });
    // An existing project can install the tarball itself.
    expect(await refusal("from", "tarballs")).toMatch(
      /does not overwrite; choose another folder, .*: npm install '.*tarballs'\/triad-.*\.tgz$/,
    );
    pack("triad-1.2.4.tgz");
    expect(await refusal("twice", "tarballs")).toMatch(
      /several tarballs: triad-1\.2\.3\.tgz, triad-1\.2\.4\.tgz; leave only one of them/,
    );
    expect(existsSync(join(folder, "twice"))).toBe(false);
  });

  it("adds a team and a test that passes to an existing project, and keeps what it has", async () => {
    const app = join(folder, "app");
    mkdirSync(join(app, "src"), { recursive: true });
    mkdirSync(join(app, "node_modules"));
    symlinkSync(ROOT, join(app, "node_modules/triad"));
    const own = {
      name: "@acme/web.app",
      type: "commonjs",
      scripts: { "triad:start": "mine" },
      dependencies: { zod: "3" },
    };
    writeFileSync(join(app, "package.json"), JSON.stringify(own, undefined, "\t"));
    for (const name of [".gitignore", ".env.local", "yarn.lock"])
      writeFileSync(join(app, name), "# mine");
    expect(JSON.parse((await init("app")).out).next).toContain("yarn run triad:dev");
    expect(manifestOf("app")).toMatchObject(own);
    const { scripts, dependencies } = manifestOf("app");
    expect(Object.keys(dependencies)).toEqual(["zod", "triad"]);
    expect(scripts["triad:dev"]).toBe("triad dev src/agents/team.ts --env-file .env.local");
    const read = (name: string): string => readFileSync(join(app, name), "utf8");
    expect(read("package.json")).toContain('\n\t"name"');
    expect(read(".gitignore")).toBe("# mine\n.triad/\n");
    expect(read("src/agents/team.ts")).toContain('name: "web-app"');
    const ran = await runTriad(scripts["triad:test"].split(" ").slice(1), { cwd: app });
    expect(ran.code, ran.out + ran.err).toBe(0);
    expect(await refusal("app")).toContain("does not overwrite");
    expect((await testConversation(added, {}).say("Hello")).output).toMatch(/^I am a simulated/);
  });

  it("creates a valid package name", () => {
    expect(["My Team!", "..hidden", "Über", "ok-1", "!!!"].map(packageName)).toEqual([
      "my-team",
      "hidden",
      "uber",
      "ok-1",
      "triad-team",
    ]);
  });

  it("writes a test that passes", () => {
    const ran = spawnSync(
      process.execPath,
      ["--test", join(ROOT, "packages", "cli", "template", "team.test.ts")],
      { encoding: "utf8" },
    );
    expect(ran.status, `${ran.stdout}${ran.stderr}`).toBe(0);
  });

  it("writes a team whose simulated model hands off, and waits for an approval", async () => {
    const chat = testConversation(shop, {});
    expect((await chat.say("Hello")).output).toMatch(/^I am a simulated model/);
    expect((await chat.say("Refund order 99.")).output).toBe("I can't find order 99.");
    expect(await chat.say("I want a refund for order 7.")).toMatchObject({
      status: "waiting",
      agents: ["orders", "refunds"],
    });
    expect((await chat.answer("no")).output).toBe("I am sorry, we can't refund this order.");
    await chat.say("Please refund order 7.");
    expect((await chat.answer("yes")).output).toBe("We have paid back 40 euros for order 7.");
    expect(await chat.say("Where is order 8?")).toMatchObject({
      agent: "orders",
      output: expect.stringContaining("on its way"),
    });
  });

  it("requires the same versions of TypeScript and Node's types as the checkout", () => {
    const { devDependencies } = manifestOf("My Library");
    const pinned = (
      JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as Record<
        string,
        Record<string, string>
      >
    )["devDependencies"];
    for (const [name, range] of Object.entries(devDependencies as Record<string, string>))
      expect([name, range]).toEqual([name, `^${pinned?.[name]?.split(".")[0]}.0.0`]);
  });
});
