/**
 * The trials of `bench elastic`. They run in this order on one cluster, which begins with one
 * worker. Each gives one row of the table.
 */
import { setTimeout as pause } from "node:timers/promises";
import { eventually, type TestCluster } from "@triad/testkit";
import { IS_BRIEF } from "../shared/brief.ts";
import { median, medianAndRange } from "../shared/statistics.ts";
import { conversationOf, type Job, type Jobs } from "./jobs.ts";

export interface Trial {
  readonly cluster: TestCluster;
  readonly jobs: Jobs;
  readonly thinkMs: number;
  /** Tasks while workers come and go. */
  readonly tasks: number;
  /** Rounds of the task that is deleted. */
  readonly longRounds: number;
  /** How long each load is tried in the search for the best one. */
  readonly measureMs: number;
  /**
   * A later round costs more, because its prompt is longer. So both loads begin with new tasks, and
   * the same rounds of them are measured: from a quarter of this one, up to it.
   */
  readonly lastRound: number;
  readonly say: (line: string) => void;
}

export interface Row {
  readonly what: string;
  readonly target: string;
  readonly measured: string;
  readonly isMet: boolean;
}

const ROUNDS = IS_BRIEF ? 3 : 50;
const HOUR_MS = 3_600_000;
/** The load is doubled until the rounds per second grow by less than this. */
const GAIN_MIN = 1.15;
/**
 * The best load and the overload take turns, because the speed of a shared host changes within
 * minutes.
 */
const TURNS = 3;

async function triad(
  { cluster }: Trial,
  ...args: readonly string[]
): Promise<{ readonly cut?: number }> {
  const { code, stdout, stderr } = await cluster.cli(
    [...args, "--data-dir", cluster.dataDir, "--json"],
    HOUR_MS,
  );
  if (code !== 0) throw new Error(`triad ${args.join(" ")} failed: ${stderr}`);
  return JSON.parse(stdout) as { readonly cut?: number };
}

const until = (what: string, isSo: () => boolean): Promise<unknown> =>
  eventually(what, isSo, { withinMs: HOUR_MS });

/** Keeps this many tasks open while `work` runs. */
async function underLoad<T>(
  { cluster, jobs, thinkMs }: Trial,
  count: number,
  work: () => Promise<T>,
): Promise<T> {
  const fill = (): Promise<unknown> =>
    jobs.submit(cluster, Math.max(0, count - jobs.open.length), ROUNDS, thinkMs);
  let isOver = false;
  await fill();
  const filling = async (): Promise<void> => {
    for (; !isOver; await pause(thinkMs / 2)) await fill();
  };
  const [result] = await Promise.all([work().finally(() => (isOver = true)), filling()]);
  return result;
}

export async function scaleUp(trial: Trial): Promise<Row> {
  const { cluster, jobs, tasks, thinkMs } = trial;
  const own = await jobs.submit(cluster, tasks, ROUNDS, thinkMs);
  await until("all tasks have begun", () => own.every(({ asked }) => asked > 1));
  await triad(trial, "scale", "workers", "3");
  const before = new Map(own.map((job) => [job, job.asked]));
  const counts = new Map<number, number>();
  const since = (job: Job): number => job.asked - (before.get(job) ?? 0);
  jobs.onRound = (job, worker) => {
    if (since(job) >= 8 && since(job) <= 10) counts.set(worker, (counts.get(worker) ?? 0) + 1);
  };
  await until("each task has made 10 rounds", () =>
    own.every((job) => since(job) >= 10 || job.isAnswered),
  );
  const sum = [...counts.values()].reduce((a, b) => a + b, 0);
  const shares = [...counts.values(), 0, 0, 0].slice(0, 3).map((count) => count / sum);
  return {
    what: "from 1 worker to 3",
    target: "within 10 rounds of each task, each worker has at least a fifth of the rounds",
    measured: `rounds 8 to 10: ${shares.map((share) => `${Math.round(100 * share)} %`).join(", ")}`,
    isMet: shares.every((share) => share >= 0.2),
  };
}

export function scaleDown(trial: Trial): Promise<Row> {
  const { jobs } = trial;
  return underLoad(trial, trial.tasks, async () => {
    const before = jobs.repeated;
    const { cut: byScale = 0 } = await triad(trial, "scale", "workers", "1", "--drain", "5m");
    const { cut: byRestart = 0 } = await triad(trial, "restart", "--drain", "5m");
    const begun = jobs.open.map((job) => [job, job.asked] as const);
    await until("each task has gone on", () =>
      begun.every(([job, asked]) => job.asked > asked || job.isAnswered),
    );
    const [cut, twice] = [byScale + byRestart, jobs.repeated - before];
    return {
      what: "from 3 workers to 1, and `triad restart`, with a drain of 5 minutes",
      target: "no model call is cut or made twice",
      measured: `${cut} cut, ${twice} twice`,
      isMet: cut + twice === 0,
    };
  });
}

/** The milliseconds of each round that ends while `work` runs, and of the next two. */
async function roundsDuring(
  { jobs }: Trial,
  work: () => Promise<unknown>,
): Promise<readonly number[]> {
  const times: number[] = [];
  let lastMs = performance.now();
  jobs.onRound = () => {
    times.push(performance.now() - lastMs);
    lastMs = performance.now();
  };
  await work();
  const { length } = times;
  await until("the other tasks have gone on", () => times.length > length + 1);
  jobs.onRound = () => undefined;
  return times;
}

/** Runs one task after another, whose model answers at once, while `work` runs. */
async function besideTasks<T>({ cluster, jobs }: Trial, work: () => Promise<T>): Promise<T> {
  let isOver = false;
  const running = async (): Promise<void> => {
    while (!isOver)
      for (const { task } of await jobs.submit(cluster, 1, ROUNDS, 0))
        await cluster.outcome(task, HOUR_MS);
  };
  const [result] = await Promise.all([work().finally(() => (isOver = true)), running()]);
  return result;
}

/**
 * The longest time between two rounds of the other tasks is the stall. They then run as long again,
 * which shows the noise of the machine.
 */
export async function deletion(trial: Trial): Promise<Row> {
  const { cluster, jobs, longRounds } = trial;
  await jobs.finish(cluster);
  const [long] = (await jobs.submit(cluster, 1, longRounds, 0)) as [Job];
  await cluster.outcome(long.task, HOUR_MS);
  const { term } = await cluster.steady();
  const warm = jobs.rounds + 2 * ROUNDS;
  const { during, tookMs, after } = await besideTasks(trial, async () => {
    await until("the other tasks are under way", () => jobs.rounds > warm);
    const sinceMs = performance.now();
    const during = await roundsDuring(trial, async () => {
      const { status } = await cluster.ask("DELETE", `/v1/conversations/${conversationOf(long)}`, {
        tryMs: HOUR_MS,
      });
      if (status >= 300) throw new Error(`the deletion was answered with ${status}`);
    });
    const tookMs = performance.now() - sinceMs;
    return { during, tookMs, after: await roundsDuring(trial, () => pause(tookMs)) };
  });
  const elections = (await cluster.steady()).term - term;
  const rounds = `a round of another task took ${medianAndRange(during)} ms, and ${medianAndRange(after)} ms afterwards`;
  return {
    what: `deleting a task of ${longRounds} rounds`,
    target: "no election, and other tasks stall for less than 100 ms",
    measured: `${elections} elections in ${(tookMs / 1_000).toFixed(1)} s; ${rounds}`,
    isMet: elections === 0 && Math.max(...during) < 100,
  };
}

type Wait = () => Promise<unknown>;

function roundsPerSecond(trial: Trial, count: number, before: Wait, during: Wait): Promise<number> {
  const { jobs, say } = trial;
  return underLoad(trial, count, async () => {
    await before();
    const [rounds, sinceMs] = [jobs.rounds, performance.now()];
    await during();
    const rate = (1_000 * (jobs.rounds - rounds)) / (performance.now() - sinceMs);
    say(`${count} tasks: ${rate.toFixed(1)} rounds a second`);
    return rate;
  });
}

/** Ends all open tasks, and measures the compared rounds of new ones. */
async function rateOfNewTasks(trial: Trial, count: number): Promise<number> {
  const { cluster, jobs } = trial;
  const lost = await jobs.finish(cluster);
  if (lost > 0) throw new Error(`${lost} tasks did not complete`);
  const roundsEach = (each: number, since: number): Promise<unknown> =>
    until(
      `each running task has made ${each} rounds`,
      () => jobs.rounds - since > each * jobs.open.filter(({ asked }) => asked > 0).length,
    );
  const [from, to] = [trial.lastRound / 4, trial.lastRound];
  const first = jobs.rounds;
  return roundsPerSecond(
    trial,
    count,
    () => roundsEach(from, first),
    () => roundsEach(to - from, jobs.rounds),
  );
}

/**
 * The number of open tasks at which the cluster makes the most rounds a second, and those rounds.
 */
async function bestLoad(trial: Trial): Promise<{ readonly count: number; readonly rate: number }> {
  let best = { count: 0, rate: 0 };
  for (let count = trial.tasks, before = -1; best.rate > before * GAIN_MIN; count *= 2) {
    before = best.rate;
    const rate = await roundsPerSecond(
      trial,
      count,
      () => pause(2 * trial.thinkMs),
      () => pause(trial.measureMs),
    );
    if (rate > best.rate) best = { count, rate };
  }
  return best;
}

/**
 * The cluster can carry the tasks that it serves at its best without a wait. Leaves ten times as
 * many open.
 */
export async function overload(trial: Trial): Promise<Row> {
  const { cluster, jobs, thinkMs } = trial;
  await triad(trial, "scale", "workers", "2");
  const best = await bestLoad(trial);
  const count = Math.max(jobs.open.length, Math.ceil((10 * best.rate * thinkMs) / 1_000));
  const { term } = await cluster.view();
  const [rates, ratios]: [number[], number[]] = [[], []];
  for (let turn = 0; turn < TURNS; turn++) {
    const rate = await rateOfNewTasks(trial, best.count);
    rates.push(rate);
    ratios.push((await rateOfNewTasks(trial, count)) / rate);
  }
  const elections = (await cluster.view()).term - term;
  return {
    what: "rounds a second at 10 times the load that the cluster can carry",
    target: "no election, and at least 0.9 of its best",
    measured: `with ${count} tasks, ${medianAndRange(ratios, 2)} of the ${medianAndRange(rates)} with ${best.count} tasks; ${elections} elections`,
    isMet: elections === 0 && median(ratios) >= 0.9,
  };
}

export async function killedLeader({ cluster, jobs }: Trial): Promise<Row> {
  const [before, open] = [jobs.repeated, jobs.open.length];
  await cluster.killLeader();
  const lost = await jobs.finish(cluster);
  const twice = jobs.repeated - before;
  return {
    what: "the leader is killed under that load",
    target: "no task is lost, and no recorded call is repeated",
    measured: `${lost} of ${open} tasks lost, ${twice} calls repeated`,
    isMet: lost + twice === 0,
  };
}
