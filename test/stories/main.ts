/** Plays new seeds, and shrinks what fails. docs/internals/stories.md lists the variables. */
import type { Play } from "./play.ts";
import { describePlay } from "./report.ts";
import { Runner } from "./runner.ts";
import { shrink } from "./script/shrink.ts";
import { chooseStories, REQUESTS, SHRINK, TRIAD_ENV } from "./variables.ts";

function shrinkPlay(runner: Runner, play: Play): Promise<Play> {
  const [rule] = play.trace.violations.keys();
  return shrink(play, async (stories) => {
    const failures = await runner.findFailures(stories);
    return failures.find(({ trace }) => trace.violations.has(rule!));
  });
}

async function main(runner: Runner): Promise<number> {
  const names = new Map(chooseStories().map(({ story, name }) => [story, name]));
  const print = (title: string, play: Play): void =>
    console.log(`\n== ${title}\n${describePlay(play, REQUESTS)}`);
  let played = 0;
  const failures = await runner.findFailures([...names.keys()], (play) => {
    if (++played % 100 === 0) console.log(`\n== ${played} stories are played`);
    if (names.size === 1 || play.trace.violations.size > 0) print(names.get(play.story)!, play);
  });
  for (const play of failures.slice(0, SHRINK))
    print(`${names.get(play.story)}, shrunk`, await shrinkPlay(runner, play));

  console.log("\n== Summary");
  const errors = runner.listInternalErrors();
  for (const line of errors) console.log(`accounts/internal-error: ${line}`);
  for (const { story, trace } of failures)
    console.log(`${names.get(story)}: ${[...trace.violations.keys()].join(", ")}`);
  console.log(`${names.size - failures.length} passed, ${failures.length + errors.length} failed`);
  return failures.length + errors.length === 0 ? 0 : 1;
}

const runner = new Runner(TRIAD_ENV);
const exitCode = await main(runner).catch((error: unknown) => {
  console.error(error);
  return 1;
});
await runner[Symbol.asyncDispose]();
process.exit(exitCode);
