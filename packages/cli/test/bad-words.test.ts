/**
 * Tests every flag, environment variable and field of triad.config.ts with invalid values: exit
 * code 2, one line with a stable error code, nothing started and no files left behind. The flags
 * are read from the program itself, so a new flag fails this test until it is listed here.
 */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isErrorCode, LABELS } from "@triad/protocol/words";
import { freePorts } from "@triad/testkit";
import type { Command, Option } from "commander";
import fc from "fast-check";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { buildProgram, runCli } from "../src/program.ts";
import { resolveSettings, type Setting } from "../src/settings/configuration.ts";
import * as settings from "../src/settings/settings.ts";
import { runTriad } from "./run-triad.ts";

const NUMBERS = [
  "",
  " ",
  "-1",
  "1.5",
  "1e3",
  "0x10",
  "NaN",
  "Infinity",
  "-Infinity",
  "1_000",
  "１",
  "one",
  "9".repeat(400),
  "1\n2",
  "+1",
  "null",
  "[object Object]",
];
const TIMES = [
  "",
  "-1s",
  "30",
  "1e3s",
  "NaNs",
  "30 s or so",
  "5m30",
  "1ns",
  "∞",
  "9".repeat(400),
  "s",
  "1s1s",
  "99999999h",
];
const RETENTIONS = [...TIMES, "6m"];
const ADDRESSES = [
  "",
  "ftp://h",
  "h",
  "http://",
  "http:// h",
  "//h",
  "javascript:alert(1)",
  "http://[::1",
  "http://h:99999",
  "\u202e",
];
const HOSTS = [
  "",
  " ",
  "a b",
  "http://h",
  "a/b",
  "-a",
  "a\nb",
  "ü.example",
  "[::1]",
  "a".repeat(300),
];
const PATHS = ["", "x".repeat(5_000)];
const NAMES = ["", "a b", "a/b", "..", "ü", "x".repeat(65), "a.b", "*", ">"];
const ENUMS = ["", "x", "Single", " single", "__proto__", "constructor"];

/**
 * Invalid values by flag. `any`: every value is accepted, and the cluster judges it. `off`: the
 * flag is not available in this version.
 */
const BAD: Readonly<Record<string, readonly string[] | "any" | "off">> = {
  "--env-file": ["", ".", "missing.env"],
  "--active-tasks": NUMBERS,
  "--agent": "any",
  "--agents": NUMBERS,
  "--aggregate": ENUMS,
  "--allow-model": "any",
  "--ask": ENUMS,
  "--budget": ["", " ", "-1", "NaN", "ten", "1e3", "$5"],
  "--by": "any",
  "--can": [...ENUMS, "read;submit"],
  "--cluster": NAMES,
  "--cluster-file": PATHS,
  "--advertise": ADDRESSES,
  "--replaces": NAMES,
  "--concurrency": [...NUMBERS, "0"],
  "--context-key": PATHS,
  "--conversation": "any",
  "--coordinators": [...NUMBERS, "0", "10"],
  "--count": [...NUMBERS, "0"],
  "--data-dir": PATHS,
  "--days": [...NUMBERS, "0"],
  "--deadline": TIMES,
  "--done": "any",
  "--drain": TIMES,
  "--effect": [...NUMBERS, "0"],
  "--encoding": ["", "western"],
  "--expires": TIMES,
  "--fact": ["", "tier", "=1"],
  "--runtime-context": ["", "missing.json", "."],
  "--file": ["", "missing.png", "."],
  "--files": PATHS,
  "--file-mib": NUMBERS,
  "--find": "any",
  "--from": "any",
  "--hand-over": TIMES,
  "--host": HOSTS,
  "--http": [...NUMBERS, "0", "65536"],
  "--http-host": HOSTS,
  "--http-port": [...NUMBERS, "65536"],
  "--id": NAMES,
  "--idempotency-key": "any",
  "--input": "any",
  "--inspect-port": [...NUMBERS, "65536"],
  "--interval": TIMES,
  "--keep": PATHS,
  "--key": "any",
  "--key-ttl": RETENTIONS,
  "--language": ["", "German,"],
  "--last": [...NUMBERS, "0"],
  "--limit": [...NUMBERS, "0", "10001"],
  "--log-level": ENUMS,
  "--match": "any",
  "--member": NUMBERS,
  "--model": "any",
  "--more-than": ["", "1", "-0.1", "1e-3", "half", "0,5", ".5", "50%", "NaN"],
  "--name": "any",
  "--nats": [...ADDRESSES, "http://h", "nats://h,,nats://g", "nats://h,http://g"],
  "--older-than": ["", "old", "30", "-1d", "0s", "9999d"],
  "--out": [""],
  "--per": ENUMS,
  "--question": "any",
  "--quorum": [...NUMBERS, "0", "4"],
  "--reason": "any",
  "--require": ["", "=1", "a=-1", "a=NaN", "a=1e3", "a b=1", "a=", "a=1=1", "a=Infinity"],
  "--retention": RETENTIONS,
  "--pool": ["", "a b", "gpu,", "gpu=1"],
  "--pools": ["", "gpu", "gpu=", "=1", "gpu=-1", "gpu=65", "gpu=1,gpu=2", "default=1"],
  "--queue-wait": TIMES,
  "--erase-interval": TIMES,
  "--score": "any",
  "--failed-call": ["", "findOrder", "tool:"],
  ...Object.fromEntries(
    ["--above", "--below"].map((flag) => [flag, ["", " ", "-0.1", "1.5", "NaN", "half"]]),
  ),
  "--variant": "any",
  "--share": ["", "0", "0%", "101%", "1.5", "-1%", "ten", "1e-1", "NaN", "10 %"],
  "--show": NUMBERS,
  "--since": TIMES,
  "--space": "any",
  "--start-at": ["", "soon", "-1h", "30", "25:00", "2030-13-01", "2030-02-30", "9".repeat(400)],
  "--status": ENUMS,
  "--steps": NUMBERS,
  "--strategy": ENUMS,
  "--task": ["", "a b"],
  "--tasks": NUMBERS,
  "--tasks-per-minute": NUMBERS,
  "--team": PATHS,
  "--threads": [...NUMBERS, "0", "257"],
  "--to": "any",
  "--url": ADDRESSES,
  "--usd-per-month": ["", " ", "-1", "NaN", "ten"],
  "--when-busy": ENUMS,
  "--worker-variables": "any",
  "--workers": [...NUMBERS, "65"],
  "--zone": "any",
  ...Object.fromEntries(Object.keys(LABELS).map((label) => [`--${label}`, "any" as const])),
};
/** Other flags that the command needs, so that only the tested flag is invalid. */
const BESIDE: Readonly<Record<string, readonly string[]>> = {
  "--agents": ["--strategy", "ensemble"],
  "--aggregate": ["--strategy", "ensemble"],
  "--expires": ["--can", "read"],
  "--fact": ["--task", "t-1"],
  "--keep": ["--task", "t-1"],
  "--member": ["--repeat"],
  "--more-than": ["--strategy", "ensemble"],
  "--quorum": ["--strategy", "ensemble"],
};
/** The flag is checked only in these commands; in others, the same name is not checked. */
const NATS_COMES_LATER = new Set([
  "status",
  "submit",
  "run",
  "tasks",
  "conversations",
  "agents",
  "explain",
  "top",
]);

let folder = "";
let home = "";
beforeAll(() => {
  home = process.cwd();
});
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "triad bad words "));
  process.chdir(folder);
});
afterEach(() => {
  process.chdir(home);
  rmSync(folder, { recursive: true, force: true });
});
afterAll(() => vi.unstubAllEnvs());

interface Leaf {
  readonly path: readonly string[];
  readonly command: Command;
}

function leaves(command: Command, path: readonly string[] = []): Leaf[] {
  if (command.commands.length === 0) return [{ path, command }];
  return command.commands.flatMap((one) => leaves(one, [...path, one.name()]));
}

const all = leaves(buildProgram(() => undefined));
const takesValue = (option: Option): boolean => option.required || option.optional;

/** The command with valid arguments, as far as possible, before the tested flag. */
function around({ path, command }: Leaf, flag: string): string[] {
  const given = command.registeredArguments
    .filter((argument) => argument.required)
    .map((argument) => (argument.name() === "n" ? "1" : "x"));
  const needed = command.options
    .filter((option) => option.mandatory && option.long !== flag)
    .flatMap((option) => [option.long ?? "", "x"]);
  return [...path, ...given, ...needed, ...(BESIDE[flag] ?? [])];
}

async function run(
  args: readonly string[],
): Promise<{ readonly code: number; readonly out: string; readonly err: string }> {
  let [out, err] = ["", ""];
  const stdout = vi.spyOn(process.stdout, "write").mockImplementation((text) => {
    out += String(text);
    return true;
  });
  const stderr = vi.spyOn(process.stderr, "write").mockImplementation((text) => {
    err += String(text);
    return true;
  });
  try {
    return { code: await runCli(args), out, err };
  } finally {
    stdout.mockRestore();
    stderr.mockRestore();
  }
}

async function expectRefusal(args: readonly string[], code: RegExp): Promise<void> {
  const { code: exit, out, err } = await run(args);
  const shown = JSON.stringify(
    args.map((word) => (word.length > 60 ? `${word.slice(0, 60)}…` : word)),
  );
  expect([exit, out], `${shown}: ${err}`).toEqual([2, ""]);
  expect(err, shown).toMatch(code);
  expect(err.trimEnd().split("\n").length, `${shown}: ${err}`).toBe(1);
  expect(isErrorCode(/^error (\w+):/.exec(err)?.[1]), shown).toBe(true);
  expect(err, shown).not.toMatch(/\bat .+:\d+:\d+/);
  expect(readdirSync(folder), shown).toEqual([]);
}

describe("the flags of the command line", () => {
  it("are all listed in this test with their invalid values", () => {
    const flags = new Set(
      all.flatMap(({ command }) =>
        command.options.filter(takesValue).map((option) => option.long ?? ""),
      ),
    );
    expect([...flags].filter((flag) => BAD[flag] === undefined)).toEqual([]);
    expect(Object.keys(BAD).filter((flag) => !flags.has(flag))).toEqual([]);
  });

  const judged = all.flatMap((leaf) =>
    leaf.command.options
      .filter((option) => takesValue(option) && Array.isArray(BAD[option.long ?? ""]))
      .filter((option) => option.long !== "--nats" || !NATS_COMES_LATER.has(leaf.path[0] ?? ""))
      .map(
        (option) =>
          [
            `triad ${leaf.path.join(" ")} ${option.long}`,
            leaf,
            option.long ?? "",
            option.description,
          ] as const,
      ),
  );
  it.each(judged)(
    "refuse every invalid value and a missing value: %s",
    async (name, leaf, flag, help) => {
      // Many commands share a flag. The first is tried with every value, the others with two.
      const isFirst = judged.find((one) => one[2] === flag && one[3] === help)?.[0] === name;
      for (const word of (BAD[flag] as readonly string[]).slice(isFirst ? 0 : -2))
        await expectRefusal(
          [...around(leaf, flag), flag, word],
          /^error TRIAD_(USAGE|CONFIG_INVALID): /,
        );
      await expectRefusal([...around(leaf, flag), flag], /^error TRIAD_USAGE: /);
    },
  );

  it("refuse a value for a switch, and unknown flags", async () => {
    for (const leaf of all.filter(
      ({ command }) =>
        command.name() !== "bench" &&
        command.name() !== "experiment" &&
        command.parent?.name() !== "scale",
    )) {
      await expectRefusal([...around(leaf, ""), "--no-such-flag"], /^error TRIAD_USAGE: /);
      await expectRefusal([...around(leaf, ""), "--json=yes"], /^error TRIAD_USAGE: /);
    }
  });

  it("use the last value if a flag is given twice", async () => {
    await expectRefusal(["up", "--workers", "2", "--workers", "two"], /--workers/);
    await expectRefusal(
      ["up", "--workers", "two", "--coordinators", "none", "--workers", "2"],
      /--coordinators/,
    );
    await expectRefusal(["explain", "x", "--require", "a=1", "--require", "a=2"], /twice/);
  });

  it("refuse random invalid numbers of threads", async () => {
    const odd = fc.oneof(
      fc.string({ unit: "grapheme", maxLength: 20 }),
      fc.double().map(String),
      fc.integer({ max: 0 }).map(String),
    );
    const bad = odd.filter((word) => !/^\d{1,15}$/.test(word) && !word.startsWith("--"));
    await fc.assert(
      fc.asyncProperty(bad, (word) =>
        expectRefusal(
          ["worker", "--nats", "nats://127.0.0.1:1", "--threads", word],
          /--threads|argument missing|too many/,
        ),
      ),
      { numRuns: 60 },
    );
  });
});

describe("the arguments of the command line", () => {
  it.each([
    [["scale", "workers", "many"]],
    [["scale", "workers", "-1"]],
    [["scale", "workers", "65"]],
    [["scale", "workers"]],
    [["scale", "workers", "1", "2"]],
    [["submit", ""]],
    [["submit"]],
    [["tasks", "resolve", "t", "x", "--repeat"]],
    [["tasks", "resolve", "t", "0", "--repeat"]],
    [["tasks", "resolve", "t", "1"]],
    [["tasks", "resolve", "t", "1", "--repeat", "--done", "1"]],
    [["tasks", "dance"]],
    [["dance"]],
    [["--workers", "2"]],
    [["up", "surplus"]],
    [["completion", "dosshell"]],
  ])("are refused with TRIAD_USAGE: %j", (args) => expectRefusal(args, /^error TRIAD_USAGE: /));
});

/** All settings, by their exported names. */
const table = Object.entries(settings).flatMap(([name, value]) =>
  typeof value === "object" && value !== null && "env" in value
    ? [[name, value as Setting<unknown, unknown>] as const]
    : [],
);

describe("environment variables and fields of triad.config.ts", () => {
  /** A switch takes no value as a flag. As a variable it accepts only two, so these are invalid. */
  const wordsOf = ({ flag }: Setting<unknown, unknown>): readonly string[] =>
    flag === settings.diskReserveBytes.flag
      ? NUMBERS
      : ((BAD[flag] as readonly string[] | undefined) ?? ["yes", "2"]);

  it.each(table)("refuse every invalid value of %s", (_name, setting) => {
    for (const word of wordsOf(setting).filter((one) => one !== "")) {
      const refuses = (layers: Partial<Parameters<typeof resolveSettings>[1]>): void =>
        expect(
          () => resolveSettings({ it: setting }, { flags: {}, env: {}, file: {}, ...layers }),
          JSON.stringify(word.slice(0, 60)),
        ).toThrow(expect.objectContaining({ code: "TRIAD_CONFIG_INVALID" }));
      refuses({ env: { [setting.env]: word } });
      refuses({ file: { [setting.key]: word } });
    }
  });

  it.each(table)(
    "refuse values in the file that are no text or valid number: %s",
    (_name, setting) => {
      const cyclic: Record<string, unknown> = {};
      cyclic["self"] = cyclic;
      const trap = { toString: () => "2", toJSON: () => "2" };
      for (const value of [
        null,
        true,
        {},
        [],
        ["2"],
        cyclic,
        trap,
        Symbol("2"),
        () => "2",
        new Date(2),
        Number.NaN,
        Infinity,
        -1,
        1.5,
      ]) {
        if (typeof value === "boolean" && typeof setting.fallback === "boolean") continue;
        if (
          typeof value === "number" &&
          (setting.flag === "--data-dir" || setting.flag === "--team" || setting.flag === "--host")
        )
          continue;
        expect(
          () =>
            resolveSettings(
              { it: setting },
              { flags: {}, env: {}, file: { [setting.key]: value } },
            ),
          String(typeof value),
        ).toThrow(expect.objectContaining({ code: "TRIAD_CONFIG_INVALID" }));
      }
    },
  );

  it("refuse a path with a null byte", () => {
    for (const setting of [settings.dataDir, settings.team])
      expect(() =>
        resolveSettings({ it: setting }, { flags: {}, env: {}, file: { [setting.key]: "a\0b" } }),
      ).toThrow(/null byte/);
  });

  it.each([
    ["TRIAD_API_TOKEN", "two words"],
    ["TRIAD_API_TOKEN", "line\nfeed"],
    ["TRIAD_API_TOKEN", "schlüssel"],
    ["TRIAD_API_TOKEN", "x".repeat(5_000)],
    ["TRIAD_API_TOKEN_FILE", "/"],
    ["TRIAD_API_TOKEN_FILE", "/no/such/file"],
    ["TRIAD_API_TOKEN_FILE", "x".repeat(5_000)],
  ])("refuse an invalid token: %s=%j", async (name, value) => {
    vi.stubEnv(name, value);
    try {
      await expectRefusal(
        ["status", "--url", "http://127.0.0.1:1"],
        /^error TRIAD_CONFIG_INVALID: /,
      );
    } finally {
      vi.unstubAllEnvs();
    }
  });

  const COORDINATOR = [
    "coordinator",
    "--id",
    "c1",
    "--data-dir",
    "x",
    "--cluster-file",
    "x",
    "--nats",
    "nats://127.0.0.1:1",
  ];
  it.each([
    ["TRIAD_HTTP_ORIGINS", ["x", "https://a/b", "https://a,", "*", "null", "ftp://a"]],
    ["TRIAD_HTTP_PORT", NUMBERS],
    ["TRIAD_CHUNK_GRACE_MS", NUMBERS],
    ["TRIAD_ELECTION_TIMEOUT_MS", ["299", "2s"]],
    ["TRIAD_DISK_RESERVE_BYTES", ["-1", "1GB", "1.5"]],
    ["TRIAD_LOG_SEGMENT_BYTES", NUMBERS],
    ["TRIAD_LOG_TAIL_ENTRIES", NUMBERS],
    ["TRIAD_LOG_TAIL_BYTES", NUMBERS],
    ["TRIAD_LOG_BYTES_MAX", NUMBERS],
    ["TRIAD_LOG_LEVEL", ENUMS],
    ["TRIAD_RETENTION", RETENTIONS],
    ["TRIAD_QUEUE_WAIT", TIMES],
    ["TRIAD_ERASE_INTERVAL", TIMES],
    ["TRIAD_KEY_TTL", RETENTIONS],
  ])("refuse invalid values of %s for a coordinator", async (name, words) => {
    for (const word of words.filter((one) => one !== "")) {
      vi.stubEnv(name, word);
      try {
        await expectRefusal(COORDINATOR, new RegExp(`^error TRIAD_CONFIG_INVALID: ${name} `));
      } finally {
        vi.unstubAllEnvs();
      }
    }
  });
});

describe("a separate process of the command line", () => {
  it.each([
    ["exports no object", "export default 7;"],
    ["exports a list", "export default [];"],
    ["has an unknown field", "export default { wrokers: 2 };"],
    ["has a value of the wrong type", "export default { workers: {} };"],
    ["has a number that is too large", "export default { coordinators: 1e9 };"],
    ["has a getter that throws", 'export default { get workers() { throw new Error("no"); } };'],
    ["has a syntax error", "export default {"],
    ["throws an error", 'throw new Error("two\\nlines");'],
  ])("refuses a triad.config.ts that %s", async (_what, source) => {
    writeFileSync(join(folder, "triad.config.ts"), source);
    // `status` ignores settings that only `up` reads.
    const isOfUp = source.includes("workers: {}") || source.includes("1e9");
    const ran = await runTriad(
      isOfUp ? ["up", "--team", "x"] : ["status", "--url", "http://127.0.0.1:1"],
      { cwd: folder },
    );
    expect([ran.code, ran.out]).toEqual([2, ""]);
    expect(ran.err).toMatch(/^error TRIAD_CONFIG_INVALID: [^\n]*\n$/);
    expect(readdirSync(folder)).toEqual(["triad.config.ts"]);
  });

  it("refuses a folder instead of a file, and a file instead of a folder, and leaves no files behind", async () => {
    mkdirSync(join(folder, "d"));
    writeFileSync(join(folder, "f"), "");
    // Ports are checked first, and the default ones may be in use by another cluster.
    const http = ["--http", String(await freePorts(3))];
    const results = await Promise.all([
      runTriad(["up", "--team", join(folder, "d"), "--data-dir", join(folder, "x"), ...http], {
        cwd: folder,
      }),
      runTriad(["up", "--team", join(folder, "f"), "--data-dir", join(folder, "f")], {
        cwd: folder,
      }),
      runTriad(
        [
          "coordinator",
          "--id",
          "c1",
          "--data-dir",
          "d",
          "--cluster-file",
          "d",
          "--nats",
          "nats://127.0.0.1:1",
        ],
        { cwd: folder },
      ),
      runTriad(["down", "--data-dir", join(folder, "f")], { cwd: folder }),
      runTriad(["run", "d", "--data-dir", join(folder, "d")], { cwd: folder }),
    ]);
    const ends = results.map(({ code, err }) => [code, /^error (\w+): [^\n]*\n$/.exec(err)?.[1]]);
    expect(ends).toEqual([
      [1, "TRIAD_TEAM_INVALID"],
      [2, "TRIAD_USAGE"],
      [1, "TRIAD_DATA_DIR_FOREIGN"],
      [0, undefined], // nothing runs there, so `down` succeeds
      [2, "TRIAD_USAGE"],
    ]);
    expect(readdirSync(folder).sort()).toEqual(["d", "f"]);
  });
});
