/**
 * Plays a few stories on real processes, for what the simulation can't show: the command line, the
 * loader, piscina, lmdb and a nats-server. See docs/internals/stories.md.
 */
import { afterAll, beforeAll, expect, it } from "vitest";
import { describePlay } from "../report.ts";
import { Runner } from "../runner.ts";
import { generateStory } from "../script/generate.ts";
import { listSampleSeeds } from "../script/samples.ts";
import type { Story } from "../script/story.ts";

const STORIES = listSampleSeeds().map((seed): [string, Story] => [
  `SEED=${seed} scripts/test stories`,
  generateStory(seed),
]);
/** Each story has its own limit for a wait. */
const ALL_STORIES_MS = 1_800_000;

const verdicts = new Map<Story, { readonly rules: readonly string[]; readonly report: string }>();
let internalErrors: readonly string[] | undefined;

// With `await using`, vitest would hide both errors if the stories fail and the stop does too.
const runner = new Runner();
afterAll(() => runner[Symbol.asyncDispose]());

beforeAll(async () => {
  await runner.findFailures(
    STORIES.map(([, story]) => story),
    (play) => {
      verdicts.set(play.story, {
        rules: [...play.trace.violations.keys()],
        report: describePlay(play),
      });
    },
  );
  internalErrors = runner.listInternalErrors();
}, ALL_STORIES_MS);

it.each(STORIES)("%s", (_name, story) => {
  const verdict = verdicts.get(story);
  expect(verdict?.rules, verdict?.report).toEqual([]);
});

it("logs no internal error", () => {
  expect(internalErrors).toEqual([]);
});
