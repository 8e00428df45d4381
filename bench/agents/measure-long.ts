/**
 * One task of thousands of rounds in Triad: whether late rounds cost more, its memory, how fast it
 * can be read, and how fast it goes on after `kill -9`.
 */
import { randomUUID } from "node:crypto";
import { renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { median } from "../shared/statistics.ts";
import { askJson, askText } from "./http.ts";
import { FINAL_ANSWER, LongTask } from "./scripts.ts";
import type { TriadSystem } from "./triad-system.ts";
import type { Figures, Stage } from "./trial.ts";

/**
 * Rounds are compared in groups of this size. It is a multiple of the distances between approvals
 * and between large files.
 */
export const HUNDRED = 100;
const REPEATS = 7;
const READ_MS_MAX = 10_000;
/**
 * If the rounds take more than this share of the time limit, the task ends at the next full
 * hundred.
 */
const ROUNDS_SHARE = 0.8;

const message = (): Parameters<TriadSystem["submit"]>[0] => ({
  to: "coder",
  conversation: randomUUID(),
  input: "A test fails.",
});

/**
 * Lets the task work until the model has the result of its round `task.rounds`. That request never
 * gets an answer.
 */
function workUntilHeld({ model }: Stage, task: LongTask, onRequest?: () => void): Promise<number> {
  return new Promise((resolve) => {
    model.script = (request) => {
      const reply = task.reply(request);
      onRequest?.();
      if (reply.text !== FINAL_ANSWER) return reply;
      resolve(performance.now());
      return new Promise(() => undefined);
    };
  });
}

/**
 * Starts with empty data, while the task's data is put aside. Returns the times until the system is
 * ready, and until a new task has reached the model.
 */
async function bareStart(stage: Stage<TriadSystem>): Promise<readonly [number, number]> {
  const [data, aside] = [join(stage.folder, "data"), join(stage.folder, "aside")];
  renameSync(data, aside);
  const asked = workUntilHeld(stage, new LongTask(0));
  const from = performance.now();
  await stage.system.start();
  const readyMs = performance.now() - from;
  await stage.system.submit(message());
  const askedMs = (await asked) - from;
  await stage.system.kill();
  rmSync(data, { recursive: true });
  renameSync(aside, data);
  return [readyMs, askedMs];
}

interface Restart {
  readonly bareMs: number;
  /** Beyond the bare start. */
  readonly newTaskMs: number;
  readonly killedTaskMs: number;
}

/**
 * Kills the system while the task waits for the model. A bare start comes right before the new one,
 * because a machine's speed changes within minutes.
 */
async function restart(stage: Stage<TriadSystem>, task: LongTask): Promise<Restart> {
  await stage.system.kill();
  const [bareMs, askedMs] = await bareStart(stage);
  task.rounds++;
  let askedAt: number | undefined;
  const held = workUntilHeld(stage, task, () => {
    askedAt ??= performance.now();
  });
  const from = performance.now();
  await stage.system.start();
  await held;
  return {
    bareMs,
    newTaskMs: askedMs - bareMs,
    killedTaskMs: (askedAt ?? Number.NaN) - from - bareMs,
  };
}

async function readFigures(name: string, url: string): Promise<Figures> {
  const from = performance.now();
  const signal = AbortSignal.timeout(READ_MS_MAX);
  try {
    const { length } = await askText(url, undefined, signal);
    return { [`ms to read ${name}`]: performance.now() - from, [`KB of ${name}`]: length / 1024 };
  } catch (error) {
    return { [`ms to read ${name}`]: signal.aborted ? `more than ${READ_MS_MAX}` : String(error) };
  }
}

/** The dashboard reads the timeline again each second while the task runs. */
async function timelineFigures(url: string): Promise<Figures> {
  const { conversation } = await askJson<{ readonly conversation: string }>(url);
  const timeline = new URL(`/v1/conversations/${conversation}/timeline`, url).href;
  return {
    ...(await readFigures("its first timeline", timeline)),
    ...(await readFigures("its next timeline", timeline)),
  };
}

interface Worked {
  readonly url: string;
  /**
   * For each hundred: the processor time of a round, and the memory without the pages of files at
   * its end.
   */
  readonly roundMs: readonly number[];
  readonly anonymousMib: readonly number[];
}

async function work(stage: Stage<TriadSystem>, task: LongTask): Promise<Worked> {
  const { system, limitSeconds, say } = stage;
  const roundMs: number[] = [];
  const anonymousMib: number[] = [];
  let before = system.usage();
  const held = workUntilHeld(stage, task, () => {
    if (task.done < (roundMs.length + 1) * HUNDRED) return;
    const now = system.usage();
    roundMs.push((now.cpuMs - before.cpuMs) / HUNDRED);
    anonymousMib.push(now.anonymousMib);
    before = now;
    say(
      `round ${task.done}: ${roundMs.at(-1)?.toFixed(1)} ms a round, ${now.rssMib.toFixed(0)} MiB`,
    );
    if (process.uptime() > limitSeconds * ROUNDS_SHARE)
      task.rounds = Math.min(task.rounds, task.done + HUNDRED);
  });
  const url = await system.submit(message());
  const ended = system
    .follow(url)
    .then(() => Promise.reject(new Error(`the task ended after ${task.done} rounds`)));
  await Promise.race([held, ended]);
  return { url, roundMs, anonymousMib };
}

export async function measureLong(stage: Stage<TriadSystem>): Promise<Figures> {
  const { system, model, size, say } = stage;
  await system.start();
  say(`${size} rounds`);
  const task = new LongTask(size);
  const { url, roundMs, anonymousMib } = await work(stage, task);
  const [second = Number.NaN, last = Number.NaN] = [roundMs[1], roundMs.at(-1)];
  const ofRounds = {
    rounds: task.done === size ? size : `only ${task.done} within the time limit`,
    "processor ms a round, second hundred": second,
    "processor ms a round, last hundred": last,
    "last hundred ÷ second hundred": last / second,
    "processor ms a round, median hundred": median(roundMs),
    "uncached KB a round": task.uncachedBytes / task.done / 1024,
    "peak MiB": system.usage().peakMib,
    "most anonymous MiB": Math.max(...anonymousMib),
    ...(await readFigures("the running task's view", url)),
    ...(await timelineFigures(url)),
  };
  say("kill -9");
  const restarts: Restart[] = [];
  for (let n = 0; n < REPEATS; n++) restarts.push(await restart(stage, task));
  await system.kill();
  model.script = (request) => task.reply(request);
  await system.start();
  const { status } = await askJson<{ readonly status: string }>(`${url}?wait=30s`);
  if (status !== "completed") throw new Error(`after the kills, the task is ${status}`);
  return {
    ...ofRounds,
    "ms of a bare start": median(restarts.map(({ bareMs }) => bareMs)),
    "ms beyond it until a new task asks the model": median(
      restarts.map(({ newTaskMs }) => newTaskMs),
    ),
    "ms beyond it until the killed task asks the model": median(
      restarts.map(({ killedTaskMs }) => killedTaskMs),
    ),
    ...(await readFigures("all events", `${url}/events`)),
    ...(await readFigures("all parts", `${url}/parts`)),
    "peak MiB after these reads": system.usage().peakMib,
  };
}
