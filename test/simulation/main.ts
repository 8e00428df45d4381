/** Plays seeds in the simulation, and shrinks what fails. docs/internals/stories.md lists the variables. */
import { shrink } from "../stories/script/shrink.ts";
import type { Story } from "../stories/script/story.ts";
import {
  type ChosenStory,
  chooseStories,
  HASHES,
  JOBS,
  MINUTES,
  REQUESTS,
  SHRINK,
  TRIAD_ENV,
} from "../stories/variables.ts";
import { Players } from "./players.ts";
import type { Outcome } from "./simulate.ts";

/** So many stories are ordered ahead, so that a long one keeps no player waiting. */
const ORDERS_AHEAD = 32 * JOBS;

using players = new Players(JOBS);

const play = (story: Story, seed: number): Promise<Outcome> =>
  players.play({ story, seed, env: TRIAD_ENV, showsRequests: REQUESTS });

const print = (title: string, { report }: Outcome): void => console.log(`\n== ${title}\n${report}`);

async function* playInOrder(
  stories: readonly ChosenStory[],
): AsyncGenerator<ChosenStory & Outcome> {
  const ordered: Promise<ChosenStory & Outcome>[] = [];
  for (const chosen of stories) {
    if (performance.now() > MINUTES * 60_000) break;
    ordered.push(play(chosen.story, chosen.seed).then((outcome) => ({ ...chosen, ...outcome })));
    if (ordered.length > ORDERS_AHEAD) yield ordered.shift()!;
  }
  yield* ordered;
}

/** The smaller stories keep the seed. Their events still come in another order. */
function shrinkFailure(failure: ChosenStory & Outcome): Promise<Outcome> {
  const findFailing = async (stories: readonly Story[]): Promise<Outcome | undefined> => {
    const outcomes = await Promise.all(stories.map((story) => play(story, failure.seed)));
    return outcomes.find(({ rules }) => rules.includes(failure.rules[0]!));
  };
  return shrink<Outcome>(failure, findFailing, JOBS);
}

const stories = chooseStories();
const failures: (ChosenStory & Outcome)[] = [];
let played = 0;
for await (const outcome of playInOrder(stories)) {
  played++;
  const hasFailed = outcome.rules.length > 0;
  if (hasFailed) failures.push(outcome);
  if (hasFailed || stories.length === 1) print(outcome.name, outcome);
  // All stories of a file have the same seed, so they are named by their lines.
  if (HASHES) console.log(`${outcome.name.replace("seed ", "")} ${outcome.hash}`);
  else if (played % 100 === 0) console.log(`\n== ${played} stories are played`);
}
for (const failure of failures.slice(0, SHRINK))
  print(`${failure.name}, shrunk`, await shrinkFailure(failure));

console.log("\n== Summary");
for (const { name, rules } of failures) console.log(`${name}: ${rules.join(", ")}`);
if (played < stories.length)
  console.log(`${stories.length - played} stories were not played within ${MINUTES} minutes.`);
console.log(`${played - failures.length} passed, ${failures.length} failed`);
process.exitCode = failures.length === 0 ? 0 : 1;
