/**
 * Measures what tasks cost that wait for a person:
 * `scripts/triad bench waiting [--submitted N] [COUNT…]`. It submits the first 100,000 to
 * `triad dev`, all in one space, and adds the others to its state as copies. At each count it ends
 * the process with SIGKILL, starts it again, and times what people do then, three times. At last it
 * reads the memory. Linux only.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { Agent, type IncomingMessage, request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { TriadClient } from "@triad/client";
import { freePorts } from "@triad/testkit";
import { urlOf } from "./path/one-process.ts";
import { IS_BRIEF } from "./shared/brief.ts";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { copyTasks } from "./shared/copy-tasks.ts";
import { describeMachine } from "./shared/machine.ts";
import { anonymousMib, cpuUs, rssMib } from "./shared/processes.ts";
import { progressLine } from "./shared/progress-line.ts";
import { medianAndRange } from "./shared/statistics.ts";

const ROOT = join(import.meta.dirname, "..");
const COUNTS: readonly number[] = [0, 100_000, 1_000_000];
const SENDERS = 256;
const START_MS_MAX = 600_000;
const TRIES_MAX = 10;
/** Tasks that are submitted before the sender waits for their questions. */
const SLICE = 5_000;
/** The garbage collector gives memory back when the process is idle. */
const SETTLE_MS = IS_BRIEF ? 0 : 20_000;
const REPEATS = IS_BRIEF ? 1 : 3;
const CHECKPOINTED_MS = 5_000;

interface Dev {
  readonly child: ChildProcess;
  readonly url: string;
  readonly client: TriadClient;
}

async function start(folder: string): Promise<Dev> {
  const args = ["dev", join(ROOT, "bench", "teams", "survey.ts"), "--data-dir", folder];
  args.push("--http", String(await freePorts(1)));
  const child = spawn(
    process.execPath,
    [join(ROOT, "packages", "cli", "src", "main.ts"), ...args],
    {
      stdio: ["ignore", "pipe", "inherit"],
    },
  );
  process.once("exit", () => child.kill("SIGKILL"));
  const url = await urlOf(child.stdout, START_MS_MAX);
  child.stdout.resume();
  return { child, url, client: await TriadClient.connect({ url }) };
}

async function kill({ child }: Dev): Promise<void> {
  if (child.kill("SIGKILL")) await once(child, "exit");
}

/** Without the client, which would take as much processor time as the server. */
async function submit(url: string, agent: Agent, n: number): Promise<void> {
  const headers = { "content-type": "application/json", "idempotency-key": `order-${n}` };
  const body = JSON.stringify({
    to: "asker",
    input: `order ${n}`,
    conversation: `order-${n}@acme`,
  });
  for (let tries = 1; ; tries++) {
    const [response] = (await once(
      request(`${url}/v1/tasks`, { method: "POST", agent, headers }).end(body),
      "response",
    )) as [IncomingMessage];
    const answer = await text(response);
    if ((response.statusCode ?? 500) < 300) return;
    // On a busy machine, a request may time out.
    if (response.statusCode !== 503 || tries >= TRIES_MAX) throw new Error(`task ${n}: ${answer}`);
    process.stderr.write(`task ${n} is sent again: ${answer}\n`);
  }
}

async function fill({ url, client }: Dev, from: number, to: number): Promise<void> {
  const agent = new Agent({ keepAlive: true });
  for (let n = from; n < to; ) {
    const end = Math.min(to, n + SLICE);
    await Promise.all(
      Array.from({ length: SENDERS }, async () => {
        while (n < end) await submit(url, agent, n++);
      }),
    );
    while (((await client.spaces())[0]?.waiting ?? 0) < end) await sleep(50);
    progressLine(`${end} tasks wait`);
  }
  agent.destroy();
}

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startedMs = performance.now();
  await work();
  return (performance.now() - startedMs) / 1_000;
}

function diskMib(folder: string): number {
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) =>
    name.includes("state"),
  );
  return files.reduce((sum, name) => sum + statSync(join(folder, name)).blocks * 512, 0) / 2 ** 20;
}

const options = {
  submitted: { type: "string", default: "100000" },
  help: { type: "boolean" },
} as const;
const { values, positionals } = parseArgs({ allowPositionals: true, options });
const submitted = Number(values.submitted);
const counts = positionals.length > 0 ? positionals.map(Number) : COUNTS;
const isValid =
  submitted >= 1 &&
  counts.every((count, i) => Number.isInteger(count) && count >= (counts[i - 1] ?? 0));
if (!isValid || values.help === true) {
  process.stderr.write(
    `bench waiting [--submitted N] [COUNT…]: the numbers of waiting tasks, in rising order (default ${COUNTS.join(" ")})\n`,
  );
  process.exit(isValid ? 0 : 2);
}
const row = (cells: readonly (string | number)[]): unknown =>
  process.stdout.write(`| ${cells.join(" | ")} |\n`);
cleanUpAtExit();
const folder = mkdtempSync(join(tmpdir(), "triad bench "));
let dev = await start(folder);
const memory = (): string =>
  `${[anonymousMib, rssMib].map((read) => Math.round(read(dev.child.pid ?? 0))).join(" / ")} MiB`;
const chat = async (): Promise<unknown> =>
  (await dev.client.submit({ to: "clerk", input: "Hello" })).ended();
const read = (path: string) => async (): Promise<void> => {
  const response = await fetch(`${dev.url}/v1/${path}`);
  if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
  await response.json();
};

/** Returns the seconds of each timed column. */
async function restart(): Promise<readonly number[]> {
  await kill(dev);
  const started = await secondsOf(async () => {
    dev = await start(folder);
    await chat();
  });
  const times = [started, cpuUs(dev.child.pid ?? 0) / 1e6];
  for (const work of [chat, read("tasks"), read("questions"), read("questions")])
    times.push(await secondsOf(work));
  return times;
}

try {
  process.stdout.write(`${JSON.stringify(describeMachine())}\n`);
  const timed = ["start, s", "its processor time", "chat", "tasks", "questions", "again"];
  row(["waiting", "anonymous memory / RSS after the load", ...timed, "memory when idle", "disk"]);
  for (const [i, count] of counts.entries()) {
    const before = counts[i - 1] ?? 0;
    await fill(dev, before, Math.min(count, submitted));
    const loaded = count > submitted ? "" : memory();
    // The copies must not come before entries of the log that the state lacks.
    if (count > submitted) await sleep(CHECKPOINTED_MS);
    await kill(dev);
    if (count > submitted)
      await copyTasks(join(folder, "c1", "state"), Math.max(before, submitted), count);
    const repeats: (readonly number[])[] = [];
    while (repeats.length < REPEATS) repeats.push(await restart());
    await sleep(SETTLE_MS);
    const columns = timed.map((_, column) => repeats.map((times) => times[column] ?? Number.NaN));
    row([
      count,
      loaded,
      ...columns.map((times) => medianAndRange(times, 2)),
      memory(),
      `${Math.round(diskMib(folder))} MiB`,
    ]);
  }
} finally {
  await kill(dev);
  rmSync(folder, { recursive: true, force: true });
}
