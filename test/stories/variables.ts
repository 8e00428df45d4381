/** The variables of `scripts/test stories` and `scripts/test simulation`. See docs/internals/stories.md. */
import { randomInt } from "node:crypto";
import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { messageOf } from "@triad/protocol";
import { z } from "zod";
import { generateStory } from "./script/generate.ts";
import type { Story } from "./script/story.ts";
import { parseStories } from "./script/story-file.ts";

const wholeNumberFrom = (min: number): z.ZodCoercedNumber => {
  const error = `must be a whole number from ${min}`;
  return z.coerce.number(error).int(error).min(min, error);
};

const variables = z
  .object({
    SEED: z
      .string()
      .regex(/^\d+(,\d+)*$/, "must be a whole number from 0, or several with commas")
      .optional(),
    COUNT: wholeNumberFrom(1).optional(),
    STORIES: z.string().optional(),
    SHRINK: wholeNumberFrom(0).default(1),
    REQUESTS: z.stringbool().default(false),
    KEPT_STEPS: z.string().regex(/^\d+$/, "must be a whole number").optional(),
    HASHES: z.stringbool().default(false),
    JOBS: wholeNumberFrom(1).default(availableParallelism()),
    MINUTES: z.coerce.number().positive().default(Number.POSITIVE_INFINITY),
    PATIENCE: z.coerce.number().positive().optional(),
  })
  .safeParse(process.env);
if (!variables.success) {
  console.error(z.prettifyError(variables.error));
  process.exit(2);
}
const { SEED, COUNT = SEED ? 1 : 200, STORIES, KEPT_STEPS = "" } = variables.data;

export const { SHRINK, REQUESTS, HASHES, JOBS, MINUTES } = variables.data;

/** Further variables for Triad's processes. */
export const TRIAD_ENV = { TRIAD_KEPT_STEPS: KEPT_STEPS };

export interface ChosenStory {
  readonly name: string;
  readonly story: Story;
  /** In the simulation, it also decides the order of events. */
  readonly seed: number;
}

function readStories(file: string): ReadonlyMap<string, Story> {
  try {
    return parseStories(readFileSync(file, "utf8"));
  } catch (error) {
    console.error(`STORIES=${file} can't be played: ${messageOf(error)}`);
    process.exit(2);
  }
}

export function chooseStories(): readonly ChosenStory[] {
  const given = SEED?.split(",").map(Number);
  if (STORIES !== undefined) {
    const seed = given?.[0] ?? 0;
    console.log(`STORIES=${STORIES} SEED=${seed}`);
    return [...readStories(STORIES)].map(([name, story]) => ({ name, story, seed }));
  }
  const firsts = given ?? [randomInt(1_000_000_000)];
  console.log(`SEED=${firsts} COUNT=${COUNT}`);
  const seeds = firsts.flatMap((first) => Array.from({ length: COUNT }, (_, n) => first + n));
  return seeds.map((seed) => ({ name: `seed ${seed}`, story: generateStory(seed), seed }));
}
