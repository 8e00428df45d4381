/**
 * Measures the time from `kill -9` of the leader to the next commit, as seen by a client that keeps
 * asking the remaining coordinators. The commit is the first accepted task that was submitted after
 * the kill. So the time includes the detection, the election, the first entry of the new term and
 * the request's forwarding by a follower.
 */
import { randomUUID } from "node:crypto";
import { strike, type TestCluster } from "@triad/testkit";
import { CHAIN_HOPS, Load } from "../shared/load.ts";
import { median, quantile } from "../shared/statistics.ts";

export interface Failover {
  readonly kills: number;
  readonly medianMs: number;
  readonly p90Ms: number;
  readonly maxMs: number;
  readonly samplesMs: readonly number[];
}

/** How often a new request is sent, which is the precision of the result. */
const PROBE_MS = 10;
/** Without a commit for this long, the failover has failed. */
const COMMIT_MS_MAX = 60_000;

/**
 * Time for the load to become steady. The kill comes up to a second later, so that it meets any
 * moment between two checkpoints.
 */
const BUSY_MS = 5_000;
/** A turn is repeated if the leader changes before the kill. This limits the turns. */
const TURNS_A_KILL = 3;

/** @param conversations kept busy meanwhile, by clients of the followers */
export async function measureFailover(
  cluster: TestCluster,
  kills: number,
  conversations: number,
  say: (text: string) => void,
): Promise<Failover> {
  const samplesMs: number[] = [];
  for (let turns = 1; samplesMs.length < kills; turns++) {
    const n = samplesMs.length + 1;
    if (turns > TURNS_A_KILL * kills)
      throw new Error(
        "the leader keeps changing without a kill; repeat the benchmark on a quieter machine",
      );
    const view = await cluster.steady();
    const survivors = view.coordinators
      .filter(({ id }) => id !== view.leader)
      .map(({ http }) => http);
    using load = new Load(survivors);
    await load.submit(1);
    const busy = load.keepBusy(conversations, CHAIN_HOPS);
    // Returns at once if there are no conversations.
    await busy.orAfter(BUSY_MS + (1_000 * n) / kills);
    // After an election, the leader would be one that the clients depend on.
    const { leader, coordinators } = await cluster.steady();
    if (leader !== view.leader) {
      await busy.stop();
      say(
        `kill ${n} of ${kills} is repeated, because ${leader} took over from ${view.leader} before it`,
      );
      continue;
    }
    if (!strike(coordinators.find(({ id }) => id === leader)?.pid ?? 0, "SIGKILL"))
      throw new Error(`the leader ${leader} is gone`);
    samplesMs.push(await nextCommitMs(load, survivors));
    await busy.stop();
    say(`kill ${n} of ${kills}: ${(samplesMs.at(-1) ?? 0).toFixed(0)} ms`);
  }
  return {
    kills,
    medianMs: median(samplesMs),
    p90Ms: quantile(samplesMs, 0.9),
    maxMs: quantile(samplesMs, 1),
    samplesMs,
  };
}

async function nextCommitMs(load: Load, urls: readonly string[]): Promise<number> {
  const from = performance.now();
  const committed = Promise.withResolvers<number>();
  const ending = new AbortController();
  let refusal = "no answer";
  let probes = 0;
  const probe = (): void => {
    const body = {
      input: '{"hops":1,"facts":1}',
      requires: { passing: 1 },
      idempotencyKey: randomUUID(),
    };
    if (performance.now() - from > COMMIT_MS_MAX)
      committed.reject(new Error(`no commit within ${COMMIT_MS_MAX} ms after a kill: ${refusal}`));
    load
      .ask("POST", `${urls[probes++ % urls.length]}/v1/tasks`, { body, signal: ending.signal })
      .then(
        ({ status, text }) => {
          if (status === 202) committed.resolve(performance.now() - from);
          else refusal = `${status} ${text.slice(0, 200)}`;
        },
        (error: unknown) => {
          refusal = String(error);
        },
      );
  };
  probe();
  const timer = setInterval(probe, PROBE_MS);
  try {
    return await committed.promise;
  } finally {
    clearInterval(timer);
    ending.abort();
  }
}
