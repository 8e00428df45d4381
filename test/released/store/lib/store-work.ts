/**
 * Creates data with work of every kind: the cluster is filled, stopped cleanly, started again, and
 * given much open work. Then all processes are killed at once. One coordinator lacks the latest
 * entries, and no state on disk contains the last ones.
 */
import { join } from "node:path";
import { answersOf } from "./answers.ts";
import { type Any, Cluster, type ClusterOptions, pause, until } from "./cluster.ts";
import { Maker, makeEnded, makeLate, makeOpen } from "./contents.ts";
import { Dice } from "./dice.ts";
import { ledgerOf } from "./go-on.ts";
import type { Golden } from "./golden.ts";
import { goldenOf, powerCut } from "./power-cut.ts";
import { CHECKPOINT_MS, keepForLong } from "./run-folder.ts";

export async function storeWork(options: ClusterOptions, seed: number): Promise<Golden> {
  const outside = join(options.folder, "outside");
  const maker = new Maker(
    await Cluster.up({ ...options, args: ["--retention", "10d", "--key-ttl", "10d"] }),
    new Dice(seed),
  );
  await makeEnded(maker);
  await maker.cluster.down();
  keepForLong(options.folder);
  const cluster = await Cluster.up(options);
  maker.cluster = cluster;
  const called = async (task: string, effect: string): Promise<void> => {
    await until(`${effect} is called`, async () =>
      ledgerOf(outside).some((line) => line.task === task && line.effect === effect),
    );
  };
  const { overdue, patient } = await makeOpen(maker, called);
  const view = await cluster.get("/v1/cluster");
  // From here on, one coordinator is paused and lacks new entries. It is neither the first nor the
  // leader.
  process.kill(
    view.coordinators.find(({ id }: Any) => id !== "c1" && id !== view.leader).pid,
    "SIGSTOP",
  );
  await makeLate(maker);
  await pause(CHECKPOINT_MS);
  const still = maker.requests.filter(({ task }) => task !== overdue && task !== patient);
  const answers = await answersOf(cluster.urls[0]!, still);
  const last = { conversation: `last.${maker.dice.name()}` };
  const tail = [1, 2, 3, 4, 5, 6].map((n) =>
    maker.submit(
      `accepted a moment before the end, ${n}`,
      "hurry",
      [{ says: maker.dice.words(2) }],
      n > 3 ? last : {},
    ),
  );
  const moving = [overdue, patient, ...(await Promise.all(tail)).map(({ task }) => task)];
  powerCut(cluster, view);
  return goldenOf(maker, { checkout: options.checkout, outside, seed, answers, moving, overdue });
}
