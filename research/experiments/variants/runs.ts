/**
 * The three kinds of runs: how much is gained, how much harm a variant can do, and how often chance
 * looks like a finding.
 */
import { SeededRandom } from "@triad/testkit";
import { byGradient, indexOfBest, type Learner, Product, splitTest } from "./learners.ts";
import type { Accuracies } from "./teams.ts";

export const AS_WRITTEN = "as written";
export const SPLIT = "A/B test for half of the time";
const LETTER = "equation 4 to the letter";
export const ALONE = "Triad, without neighbours";
export const OURS = "Triad";
const BEST = "the best variant, known beforehand";
export const WAYS: readonly string[] = [AS_WRITTEN, SPLIT, LETTER, ALONE, OURS, BEST];

/**
 * The mean over all tasks up to each horizon, so it includes the price of trying. A task counts
 * with its variant's accuracy, which has the same mean as its score and less noise. The learner
 * sees only the score.
 */
function meansOf(
  learner: Learner,
  team: Accuracies,
  horizons: readonly number[],
  random: SeededRandom,
): readonly number[] {
  const means: number[] = [];
  let total = 0;
  for (let round = 1; means.length < horizons.length; round++) {
    for (const [agent, accuracies] of team.entries()) {
      const luck = random.unit();
      total += accuracies[learner.serve(agent, (k) => Number(luck < accuracies[k]!))]!;
    }
    if (horizons.includes(round)) means.push(Math.round((1e5 * total) / round / team.length) / 1e5);
  }
  return means;
}

/** For each way, one mean for each horizon. All ways have the same luck. */
export function gainsOf(
  team: Accuracies,
  horizons: readonly number[],
  seed: number,
): Record<string, readonly number[]> {
  const [agents, variants] = [team.length, team[0]!.length];
  const of = (learner: Learner, upTo = horizons): readonly number[] =>
    meansOf(learner, team, upTo, new SeededRandom(seed).fork());
  const own = new SeededRandom(seed + 1_000_000);
  return {
    [AS_WRITTEN]: of({ serve: () => 0 }),
    // It must know its horizon beforehand.
    [SPLIT]: horizons.flatMap((horizon) =>
      of(splitTest(agents, variants, horizon, own), [horizon]),
    ),
    [LETTER]: of(byGradient(agents, variants, own)),
    [ALONE]: of(new Product(agents, variants, false, seed)),
    [OURS]: of(new Product(agents, variants, true, seed)),
    [BEST]: of({ serve: (agent) => indexOfBest(team[agent]!) }),
  };
}

export const FALL = { asWritten: 0.7, before: 0.8, after: 0.4, good: 600, watched: 3_000 };

/**
 * A variant that was better falls, for one of two agents. Returns how many more tasks it gets
 * there, and whether it is stopped.
 */
export async function fallOf(
  seed: number,
): Promise<{ readonly tasks: number; readonly isStopped: boolean }> {
  const random = new SeededRandom(seed);
  const product = new Product(2, 2, true, seed);
  const serve = (agent: number, chance: number): number =>
    product.serve(agent, (k) => Number(random.unit() < (k === 0 ? FALL.asWritten : chance)));
  for (let i = 0; i < 2 * FALL.good; i++) serve(i % 2, FALL.before);
  let tasks = 0;
  for (let i = 0; i < FALL.watched; i++) {
    tasks += serve(0, FALL.after);
    if ((await product.look(0))[1]?.state === "stopped") return { tasks, isStopped: true };
    serve(1, FALL.before);
  }
  return { tasks, isStopped: false };
}

/**
 * Somebody looks after every score. Returns how many of the equal variants were ever called better,
 * and how many were stopped.
 */
export async function alarmsOf(
  team: Accuracies,
  horizon: number,
  seed: number,
): Promise<Readonly<Record<"better" | "stopped" | "of", number>>> {
  const random = new SeededRandom(seed).fork();
  const product = new Product(team.length, team[0]!.length, true, seed);
  const called = { better: new Set<string>(), stopped: new Set<string>() };
  for (let i = 0; i < horizon * team.length; i++) {
    const agent = i % team.length;
    product.serve(agent, (k) => Number(random.unit() < team[agent]![k]!));
    for (const { name, state } of await product.look(agent))
      if (state === "better" || state === "stopped") called[state].add(`${agent} ${name}`);
  }
  return {
    better: called.better.size,
    stopped: called.stopped.size,
    of: team.length * (team[0]!.length - 1),
  };
}
