/**
 * Creates the data of a cluster in which one coordinator was paused while the others' logs were
 * cut, and then got a snapshot under load. Meanwhile `triad run` was killed in the middle of a
 * batch. Finally all processes are killed at once.
 */
import { join } from "node:path";
import { answersOf } from "./answers.ts";
import { runHalf } from "./batch.ts";
import { type Any, Cluster, type ClusterOptions, pause, severalAtOnce, until } from "./cluster.ts";
import { Maker, makeBefore, makeLate } from "./contents.ts";
import { Dice } from "./dice.ts";
import type { Golden } from "./golden.ts";
import { goldenOf, powerCut } from "./power-cut.ts";
import { CHECKPOINT_MS, keepForLong } from "./run-folder.ts";

/** Long enough for the leader to consider it gone and to keep no log for it. */
const AWAY_MS = 12_000;

export async function storeAbsence(options: ClusterOptions, seed: number): Promise<Golden> {
  keepForLong(options.folder);
  const cluster = await Cluster.up(options);
  const maker = new Maker(cluster, new Dice(seed));
  await makeBefore(maker);
  const view = await cluster.get("/v1/cluster");
  // Neither the first coordinator, which all requests go to, nor the leader.
  const away = view.coordinators.find(({ id }: Any) => id !== "c1" && id !== view.leader);
  const staying = view.coordinators.filter(({ id }: Any) => id !== away.id);
  process.kill(away.pid, "SIGSTOP");
  const since = performance.now();
  await makeLate(maker);
  await runHalf(options, maker.dice, maker.door());
  await underLoad(maker, async () => {
    await until("the others' logs begin after what the one who is away has", async () => {
      const first = await Promise.all(
        staying.map(({ http }: Any) => metricOf(http, "triad_log_first_index")),
      );
      return (
        performance.now() - since > AWAY_MS && first.every((index) => index > away.appliedIndex + 1)
      );
    });
    process.kill(away.pid, "SIGCONT");
    await until(
      "it was brought a snapshot",
      async () => (await metricOf(away.http, 'triad_snapshots_total{event="installed"}')) > 0,
    );
  });
  await pause(CHECKPOINT_MS);
  const answers = await answersOf(cluster.urls[0]!, maker.requests);
  powerCut(cluster, view);
  return goldenOf(maker, {
    checkout: options.checkout,
    outside: join(options.folder, "outside"),
    seed,
    answers,
    moving: [],
  });
}

/** Runs short tasks, which are not checked later, for as long as `work` takes. */
async function underLoad({ cluster, dice }: Maker, work: () => Promise<void>): Promise<void> {
  const loading = { on: true };
  const load = severalAtOnce([1, 2, 3, 4], async () => {
    while (loading.on) {
      const input = JSON.stringify([{ says: dice.words(40) }]);
      const { task } = await cluster.post("/v1/tasks", { input, requires: { doing: 1 } });
      await cluster.get(`/v1/tasks/${task}?wait=10s`);
    }
  });
  try {
    await work();
  } finally {
    loading.on = false;
    await load;
  }
}

async function metricOf(url: string, name: string): Promise<number> {
  const text = await (
    await fetch(`${url}/metrics`, { signal: AbortSignal.timeout(10_000) })
  ).text();
  const line = text
    .split("\n")
    .find((one) => one.startsWith(`${name} `) || one.startsWith(`${name}{`));
  return Number(line?.split(" ").at(-1) ?? 0);
}
