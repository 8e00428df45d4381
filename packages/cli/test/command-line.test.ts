/**
 * Tests the command line without a cluster: help, wrong usage, unreachable addresses. Commands that
 * end before they do anything run in this process, the others in separate processes.
 */
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Command } from "commander";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { EXAMPLES } from "../src/definitions/help-examples.ts";
import { buildProgram, runCli } from "../src/program.ts";
import { type Ran, runTriad } from "./run-triad.ts";

let folder = "";
let nowhere = "";
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "triad command line "));
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  nowhere = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await new Promise((resolve) => server.close(resolve));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const run = (args: readonly string[], env: Record<string, string> = {}): Promise<Ran> =>
  runTriad(args, { cwd: folder, env });

/**
 * Runs a command in this process and captures its output. For the many commands that end before
 * they do anything.
 */
async function runHere(args: readonly string[]): Promise<Ran> {
  let out = "";
  let err = "";
  const stdout = vi.spyOn(process.stdout, "write").mockImplementation((text) => {
    out += String(text);
    return true;
  });
  const stderr = vi.spyOn(process.stderr, "write").mockImplementation((text) => {
    err += String(text);
    return true;
  });
  try {
    const code = await runCli(args);
    return { code, out, err };
  } finally {
    stdout.mockRestore();
    stderr.mockRestore();
  }
}

function expectError(ran: Ran, code: number, line: RegExp): void {
  expect([ran.code, ran.out]).toEqual([code, ""]);
  expect(ran.err).toMatch(line);
  expect(ran.err.trimEnd().split("\n")).toHaveLength(1);
}

/** The path of every command, as a list of words. */
function commandPaths(command: Command, path: readonly string[] = []): string[][] {
  return [
    [...path],
    ...command.commands.flatMap((one) => commandPaths(one, [...path, one.name()])),
  ];
}

/** Splits a line like a shell: single and double quotes, no expansions. */
function shellWords(line: string): string[] {
  return [...line.matchAll(/(?:"([^"]*)"|'([^']*)'|([^\s"']+))/g)].map(
    ([, double, single, bare]) => double ?? single ?? bare ?? "",
  );
}

/** Finds the command that these arguments select, without running it. */
async function parsedAs(args: readonly string[]): Promise<string> {
  const program = buildProgram(() => undefined);
  let taken = "";
  const disarm = (command: Command, path: readonly string[]): void => {
    if (command.commands.length === 0)
      command.action(() => {
        taken = path.join(" ");
      });
    for (const one of command.commands) disarm(one, [...path, one.name()]);
  };
  disarm(program, []);
  await program.parseAsync([...args], { from: "user" });
  return taken;
}

describe("the commands", () => {
  it("all have a help page", async () => {
    const paths = commandPaths(buildProgram(() => undefined)).filter(
      (path) => path[0] !== "supervise" && path[0] !== "check-team",
    );
    expect(paths.map((path) => path.join(" "))).toEqual(
      expect.arrayContaining([
        "up",
        "down",
        "status",
        "scale workers",
        "scale coordinators",
        "coordinators list",
        "coordinators add",
        "coordinators replace",
        "coordinators remove",
        "worker",
        "coordinator",
        "submit",
        "run",
        "tasks list",
        "tasks show",
        "tasks answer",
        "tasks cancel",
        "tasks retry",
        "tasks resolve",
        "conversations list",
        "conversations show",
        "agents",
        "explain",
        "top",
        "doctor",
        "bench",
        "experiment",
        "completion",
      ]),
    );
    for (const path of paths) {
      const ran = await runHere([...path, "--help"]);
      expect([path.join(" "), ran.code, ran.err]).toEqual([path.join(" "), 0, ""]);
      expect(ran.out).toContain("Usage: triad");
    }
  });

  it("that change coordinators fail without a local cluster, and name the command for other clusters", async () => {
    for (const args of [
      ["scale", "coordinators", "5"],
      ["coordinators", "add"],
      ["coordinators", "replace", "c2"],
    ])
      expectError(
        await runHere(args),
        3,
        /^error TRIAD_CLUSTER_UNREACHABLE: .*`triad coordinator --join`/,
      );
    expectError(
      await runHere(["coordinators", "remove", "c2"]),
      3,
      /^error TRIAD_CLUSTER_UNREACHABLE: /,
    );
  });

  it("have examples at the end of their help, and each example can be parsed", async () => {
    for (const path of commandPaths(buildProgram(() => undefined))) {
      const name = path.join(" ");
      if (["", "supervise", "check-team", "check-waiting-tasks"].includes(name)) continue;
      const examples = EXAMPLES[name] ?? [];
      expect([name, examples.length > 0]).toEqual([name, true]);
      expect((await runHere([...path, "--help"])).out).toContain(`\nExamples:\n  ${examples[0]}`);
      for (const example of examples) {
        const [program, ...args] = shellWords(example);
        expect([program, await parsedAs(args)]).toEqual([
          "triad",
          expect.stringMatching(new RegExp(`^${name}\\b`)),
        ]);
      }
    }
    expect(
      Object.keys(EXAMPLES).filter(
        (name) =>
          !commandPaths(buildProgram(() => undefined)).some((path) => path.join(" ") === name),
      ),
    ).toEqual([]);
  });
});

describe("triad bench and triad experiment", () => {
  it("run the scripts of the checkout with their arguments and exit codes", async () => {
    const list = await run(["bench"]);
    expect([list.code, list.out]).toEqual([0, expect.stringMatching(/^ {2}path$/m)]);
    const help = await run(["bench", "path", "--help"]);
    expect([help.code, help.out]).toEqual([0, expect.stringContaining("--quick")]);
    const unknown = await run(["bench", "astrology"]);
    expect([unknown.code, unknown.out]).toEqual([2, ""]);
  });

  it("say that they need a checkout if they are installed elsewhere", async () => {
    // Not below node_modules, where Node refuses TypeScript.
    const installed = join(folder, "project", "installed", "@triad", "cli");
    cpSync(join(import.meta.dirname, "..", "src"), join(installed, "src"), { recursive: true });
    // A user's project with a folder of the same name must not be taken for the checkout.
    mkdirSync(join(folder, "project", "bench"));
    writeFileSync(join(folder, "project", "bench", "main.ts"), "process.exit(0)");
    writeFileSync(join(folder, "project", "package.json"), '{"name":"mine"}');
    symlinkSync(join(import.meta.dirname, "..", "node_modules"), join(installed, "node_modules"));
    const { runCheckoutScript } = (await import(
      join(installed, "src", "commands", "checkout-script.ts")
    )) as typeof import("../src/commands/checkout-script.ts");
    for (const name of ["bench", "experiment"] as const)
      expect(() => runCheckoutScript(name, [])).toThrow(
        new RegExp(`needs a checkout of Triad.*run scripts/triad ${name}`),
      );
  });
});

describe("wrong usage of the command line", () => {
  it("exits with 2 and a message of one line, also as a separate process", async () => {
    expectError(await run(["dance"]), 2, /^error TRIAD_USAGE: unknown command 'dance'/);
    const help = await run(["up", "--help"]);
    expect([help.code, help.err, help.out.startsWith("Usage: triad up")]).toEqual([0, "", true]);
  });

  it.each([
    [["dance"], /unknown command/],
    [["dev", "--port", "8080"], /Did you mean --http\?/],
    [["up", "--no-such-flag"], /unknown option/],
    [
      ["tasks", "list", "--statsu", "x"],
      /unknown option '--statsu' \(Did you mean --status\?\) \(see triad tasks list --help\)\n$/,
    ],
    [
      ["up", "--coordinators", "three", "--workers", "-1"],
      /--coordinators must .*; --workers must /,
    ],
    [
      ["up", "--http", "65535", "--data-dir", join(tmpdir(), "triad-unused")],
      /no room for 3 coordinators/,
    ],
    [["up", "--host", "0.0.0.0"], /TRIAD_TOKEN_REQUIRED.*TRIAD_API_TOKEN/],
    [["up", "--retention", "soon", "--key-ttl", "10"], /--retention must .*; --key-ttl must /],
    [["submit"], /missing required argument/],
    [["submit", "a", "b"], /too many arguments/],
    [["submit", ""], /empty/],
    [["submit", "a", "--require", "b=much"], /--require must be skill=weight/],
    [["submit", "a", "--require", "b=1", "--require", "b=2"], /twice/],
    [["submit", "a", "--deadline", "30"], /--deadline must be a duration/],
    [["submit", "a", "--strategy", "astrology"], /Allowed choices are single, ensemble/],
    [["statsu"], /unknown command 'statsu' \(Did you mean status\?\)/],
    [
      ["submit", "a", "--conversatoin", "c-1"],
      /unknown option '--conversatoin' \(Did you mean --conversation\?\)/,
    ],
    [["run"], /missing required argument 'file'/],
    [["run", "no-such-file.jsonl"], /no-such-file\.jsonl can't be read: ENOENT/],
    [
      ["run", "x.jsonl", "--concurrency", "0"],
      /--concurrency must be a whole number from 1 to 1024/,
    ],
    [["top", "--interval", "10ms"], /--interval must be from 1s/],
    [["top", "--interval", "often"], /--interval must be a duration/],
    [["doctor", "--http", "many"], /--http must be a whole number/],
    [["completion", "csh"], /Allowed choices are bash, zsh, fish/],
    [["submit", "a", "--agents", "3"], /--agents requires --strategy ensemble/],
    [["status", "--url", "127.0.0.1:7070"], /--url must be an http/],
    [["worker"], /--nats is required/],
    [
      ["worker", "--nats", "nats://127.0.0.1:1", "--team", "t.ts", "--id", "a.b"],
      /--id must consist of/,
    ],
    [["coordinator", "--id", "c1"], /required option/],
    [["scale", "workers", "many"], /N must be a whole number/],
    [["tasks", "resolve", "t-1", "1"], /--done VALUE .* --repeat .* or --failed/],
    [["tasks", "resolve", "t-1", "1", "--done", "7", "--repeat"], /either --done VALUE/],
    [["tasks", "resolve", "t-1", "none", "--repeat"], /N must be a whole number/],
    [["tasks"], /^Usage: triad tasks/],
  ])("is explained in the error message: %j", async (args, why) => {
    // An existing team, so that only the tested mistake is reported.
    vi.stubEnv("TRIAD_TEAM", join(import.meta.dirname, "fixtures", "team.ts"));
    const ran = await runHere(args);
    vi.unstubAllEnvs();
    expect([ran.code, ran.out]).toEqual([2, ""]);
    expect(ran.err).toMatch(why);
    expect(ran.err).not.toMatch(/^\s+at /m);
    if (!why.source.includes("Usage")) expect(ran.err.trimEnd().split("\n")).toHaveLength(1);
  });
});

describe("a coordinator's settings in the environment", () => {
  const args = ["coordinator", "--id", "c1", "--data-dir", "c1", "--cluster-file", "cluster.json"];

  it("are refused with all errors in one line", async () => {
    vi.stubEnv("TRIAD_RETENTION", "7 naps");
    vi.stubEnv("TRIAD_KEY_TTL", "0s");
    try {
      expectError(
        await runHere(args),
        2,
        /^error TRIAD_CONFIG_INVALID: TRIAD_RETENTION must .*"7 naps"; TRIAD_KEY_TTL must .*"0s"/,
      );
    } finally {
      vi.unstubAllEnvs();
    }
  });
});

describe("a command without a running cluster", () => {
  it("exits with 3 if no coordinator answers or no cluster was ever started", async () => {
    expectError(
      await run(["status", "--url", nowhere]),
      3,
      new RegExp(
        `^error TRIAD_CLUSTER_UNREACHABLE: No coordinator answers at ${nowhere}\\. Start Triad with \`triad dev\` or \`triad up\``,
      ),
    );
    expectError(
      await run(["submit", "hello", "--json"]),
      3,
      /^error TRIAD_CLUSTER_UNREACHABLE: no cluster was started in /,
    );
    expectError(await run(["scale", "workers", "3"]), 3, /^error TRIAD_CLUSTER_UNREACHABLE/);
  });

  it("prefers --data-dir to an address in the environment", async () => {
    expectError(
      await run(["status", "--data-dir", "elsewhere"], { TRIAD_URL: nowhere }),
      3,
      /no cluster was started in .*elsewhere/,
    );
    expectError(await run(["status"], { TRIAD_URL: nowhere }), 3, /No coordinator answers at/);
  });

  it("refuses a combination of --nats and --url, and says if there is no nats-server", async () => {
    expectError(
      await run(["status", "--nats", nowhere.replace("http:", "nats:")]),
      3,
      /^error TRIAD_CLUSTER_UNREACHABLE: No nats-server/,
    );
    expectError(
      await run(["status", "--nats", "nats://127.0.0.1", "--url", nowhere]),
      2,
      /^error TRIAD_USAGE: --nats can't be combined with --url/,
    );
    expectError(
      await run(["status", "--cluster", "one"]),
      2,
      /^error TRIAD_USAGE: --cluster requires --nats/,
    );
  });

  it("succeeds if it is `triad down`", async () => {
    const ran = await run(["down"]);
    expect([ran.code, ran.err]).toEqual([0, ""]);
    expect(ran.out).toMatch(/^no cluster is running in /);
    expect(JSON.parse((await run(["down", "--json"])).out)).toMatchObject({ ended: 0 });
  });

  it("refuses a data directory that does not belong to a cluster", async () => {
    const foreign = join(folder, "foreign");
    mkdirSync(join(foreign, "c1"), { recursive: true });
    expectError(await run(["status", "--data-dir", foreign]), 1, /^error TRIAD_DATA_DIR_FOREIGN/);
    writeFileSync(join(foreign, "cluster.json"), "{}");
    expectError(
      await run([
        "up",
        "--detach",
        "--team",
        join(import.meta.dirname, "fixtures", "team.ts"),
        "--data-dir",
        foreign,
      ]),
      1,
      /^error TRIAD_DATA_DIR_FOREIGN/,
    );
  });
});

it("groups the commands in its help, and leaves none of the product's among the others", () => {
  const help = buildProgram(() => undefined).helpInformation();
  expect(help).toMatch(/Write a team:.*Give it work:.*Watch it:.*in production:.*access:/s);
  const others = help.split("Other commands:")[1]?.match(/(?<=^ {2})\w+/gm);
  expect(others).toEqual(["bench", "experiment", "completion", "help"]);
});
