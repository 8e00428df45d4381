/** Runs each benchmark briefly, so that none breaks unnoticed. Only `counts` has limits here. */
import { execFile } from "node:child_process";
import { globSync } from "node:fs";
import { basename, resolve } from "node:path";
import { KEEP_COMPILED_CODE } from "@triad/testkit";
import { expect, it } from "vitest";

const BENCH = resolve(import.meta.dirname, "../../..");

/** The arguments, and what the benchmark prints near its end. */
const RUNS: Readonly<Record<string, readonly [args: string, printed: RegExp]>> = {
  actors: [
    "--systems start --rounds 40 --actors 50 --warm 1 --repeats 1",
    /calls a second.*bytes of an idle actor: \d/s,
  ],
  agents: [
    "answers --systems start --streams 2 --token-ms 1 --warm 1 --repeats 1",
    /an answer \| \d/,
  ],
  calls: ["--rounds 1", /times the slowest/],
  chats: ["100", /\d MiB/],
  checksum: ["", /65536 +\d/],
  commands: ["--runs 1 --idle-seconds 0.5", /triad test, ms \| \d.*% of a core \| \d/s],
  counts: ["", /own files loaded.* \d/],
  effects: ["--systems start --seconds 1 --warm 1 --repeats 1", /ms a task.*64 at once \| \d/s],
  elastic: ["deletion --long 2", /\| deleting a task of 2 rounds/],
  failover: ["--repeats 1 --kills 1", /\d.* ms, in 1 kills/],
  "fan-out": ["--calls 2 --repeats 1 --finish", /results +completed/],
  files: ["", /ms a message/],
  "first-answer": ["1", /anonymous memory, MiB: \d/],
  "hop-trace": ["1", /the whole hop \| \d/],
  jobs: ["--size 2 --inputs 1", /growth of coordinators +\d/],
  "large-team": ["20", /'20'/],
  "many-calls": ["--calls 1 --repeats 1", /undo: \d/],
  outage: ["--chats 1 --seconds 1", /failed tasks, of 1 \| 0 \| 0/],
  path: ["--no-peers --no-failover", /hand-off/],
  "prompt-cache": ["", /'rare'/],
  publish: ["--check", /match the results/],
  recall: ["shared/test/dialogues", /BM25 \| 1\.00/],
  recovery: ["--mb 1 --behind 10", /totalMs +\d/],
  "run-tree": ["--calls 2 --repeats 1", /fan-out: opens in \d/],
  scale: [
    "--workers 1 --share 0.5 --coordinator-share 0.5 --leader-share 0.3 --seconds 0.5 --warm 1 --repeats 1",
    /coordinators \| 1 \| \d.*\(two rounds\) \| \d.*\| 2 \| 4 \| \d/s,
  ],
  soak: ["--minutes 0.02", /\| disk total/],
  "step-cost": ["4 60", /leader \d/],
  waiting: ["--submitted 2 2", /^\| 2 \|/m],
  year: ["export --chats 10", /\| export \| 10 \|/],
};

it("knows every benchmark", () => {
  const names = globSync("*.ts", { cwd: BENCH }).map((file) => basename(file, ".ts"));
  expect(Object.keys(RUNS)).toEqual(names.map((name) => (name === "main" ? "path" : name)).sort());
});

/** CI runs the two that check figures. `scripts/test benchmarks` runs all. */
const CHOSEN = Object.entries(RUNS).filter(
  ([name]) =>
    process.env["TRIAD_TEST_BENCHMARKS"] === "all" || ["counts", "publish"].includes(name),
);

it.runIf(process.platform === "linux").for(CHOSEN)(
  "bench %s",
  async ([name, [args, printed]], { signal }) => {
    const program = name === "path" ? ["main.ts", name] : [`${name}.ts`];
    const env = { ...process.env, ...KEEP_COMPILED_CODE, BENCH_BRIEF: "1" };
    const output = await new Promise<string>((resolve, reject) =>
      execFile(
        process.execPath,
        [...program, ...args.split(" ").filter(Boolean)],
        { cwd: BENCH, env, signal },
        (error, stdout) =>
          error ? reject(new Error(`${error.message}\n${stdout}`)) : resolve(stdout),
      ),
    );
    expect(output).toMatch(printed);
  },
);
