/** Plays new seeds, and shrinks what fails. docs/internals/stories.md lists the variables. */
import { randomInt } from "node:crypto";
import { readFileSync } from "node:fs";
import { DEFAULTS_VERSIONS } from "@triad/protocol";
import { NEWEST_DEFAULTS } from "@triad/protocol/internal";
import { z } from "zod";
import type { Play } from "./play.ts";
import { describePlay } from "./report.ts";
import { Runner } from "./runner.ts";
import { generateStory } from "./script/generate.ts";
import { shrink } from "./script/shrink.ts";
import type { Story } from "./script/story.ts";

const variables = z
  .object({
    SEED: z
      .string()
      .regex(/^\d+(,\d+)*$/, "must be numbers with commas between them")
      .optional(),
    COUNT: z.coerce.number().int().positive().optional(),
    STORIES: z.string().optional(),
    DEFAULTS: z.enum([...DEFAULTS_VERSIONS, "none"]).default(NEWEST_DEFAULTS),
    SHRINK: z.coerce.number().int().nonnegative().default(1),
    REQUESTS: z.stringbool().default(false),
    KEPT_STEPS: z.string().regex(/^\d+$/, "must be a whole number").optional(),
    PATIENCE: z.coerce.number().positive().optional(),
  })
  .safeParse(process.env);
if (!variables.success) {
  console.error(z.prettifyError(variables.error));
  process.exit(2);
}
const { SEED, COUNT = SEED ? 1 : 200, STORIES, DEFAULTS, SHRINK, REQUESTS } = variables.data;

/** The stories to play, each with its name. */
function chooseStories(): ReadonlyMap<Story, string> {
  if (STORIES !== undefined) {
    const lines = readFileSync(STORIES, "utf8").trim().split("\n");
    return new Map(lines.map((line, index) => [JSON.parse(line), `line ${index + 1}`]));
  }
  const firsts = SEED?.split(",").map(Number) ?? [randomInt(1_000_000_000)];
  console.log(`SEED=${firsts} COUNT=${COUNT} DEFAULTS=${DEFAULTS}`);
  const seeds = firsts.flatMap((first) => Array.from({ length: COUNT }, (_, n) => first + n));
  return new Map(seeds.map((seed) => [generateStory(seed), `seed ${seed}`]));
}

function shrinkPlay(runner: Runner, play: Play): Promise<Play> {
  const [rule] = play.trace.violations.keys();
  return shrink(play, async (stories) => {
    const failures = await runner.findFailures(stories);
    return failures.find(({ trace }) => trace.violations.has(rule!));
  });
}

async function main(runner: Runner): Promise<number> {
  const names = chooseStories();
  const print = (title: string, play: Play): void =>
    console.log(`\n== ${title}\n${describePlay(play, REQUESTS)}`);
  let played = 0;
  const failures = await runner.findFailures([...names.keys()], (play) => {
    if (++played % 100 === 0) console.log(`\n== ${played} stories are played`);
    if (names.size === 1 || play.trace.violations.size > 0) print(names.get(play.given)!, play);
  });
  for (const play of failures.slice(0, SHRINK))
    print(`${names.get(play.given)}, shrunk`, await shrinkPlay(runner, play));

  console.log("\n== Summary");
  const errors = runner.listInternalErrors();
  for (const line of errors) console.log(`accounts/internal-error: ${line}`);
  for (const { given, trace } of failures)
    console.log(`${names.get(given)}: ${[...trace.violations.keys()].join(", ")}`);
  console.log(`${names.size - failures.length} passed, ${failures.length + errors.length} failed`);
  return failures.length + errors.length === 0 ? 0 : 1;
}

const runner = new Runner(DEFAULTS === "none" ? undefined : DEFAULTS, {
  TRIAD_KEPT_STEPS: variables.data.KEPT_STEPS ?? "",
});
const exitCode = await main(runner).catch((error: unknown) => {
  console.error(error);
  return 1;
});
await runner[Symbol.asyncDispose]();
process.exit(exitCode);
