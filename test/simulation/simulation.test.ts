/**
 * Plays the findings in the simulation, and checks that seeds repeat. `scripts/test seeds` plays
 * many more. See docs/internals/stories.md.
 */
import { afterAll, beforeAll, expect, it } from "vitest";
import { FINDINGS, job, say } from "../stories/script/findings.ts";
import { generateStory } from "../stories/script/generate.ts";
import { listSampleSeeds } from "../stories/script/samples.ts";
import type { Story } from "../stories/script/story.ts";
import { Players } from "./players.ts";
import type { Outcome } from "./simulate.ts";

const SEEDS = listSampleSeeds();
/** Each gives a finding another order of events. */
const SEEDS_OF_FINDINGS = [1, 2, 3];

const [first, second] = [new Players(1), new Players(1)];
afterAll(() => {
  first[Symbol.dispose]();
  second[Symbol.dispose]();
});

const play = (players: Players, story: Story, seed: number): Promise<Outcome> =>
  players.play({ story, seed, env: {} });

const playSeeds = (players: Players, seeds: readonly number[]): Promise<Outcome[]> =>
  Promise.all(seeds.map((seed) => play(players, generateStory(seed), seed)));

let outcomes: Outcome[];
let repeats: Outcome[];

beforeAll(async () => {
  // In another order, so that each seed follows other stories.
  [outcomes, repeats] = await Promise.all([
    playSeeds(first, SEEDS),
    playSeeds(second, SEEDS.toReversed()),
  ]);
  repeats.reverse();
});

it.each([...SEEDS.entries()])("sample %i, seed %i, has the same trace in another process", (n) => {
  expect(repeats[n]).toEqual(outcomes[n]);
});

it("each seed has a hash of its own, with 16 hex digits", () => {
  const hashes = new Set(outcomes.map(({ hash }) => hash));
  expect([...hashes].filter((hash) => /^[0-9a-f]{16}$/.test(hash))).toHaveLength(SEEDS.length);
});

it("a page gets no buttons for a question that an operator has answered", async () => {
  const story: Story = {
    channel: "ownRoute",
    tools: { pay1: { kind: "mcp", bank: "drops" } },
    actions: [say(job(["pay1"])), { do: "finish", at: 1 }],
  };
  for (const seed of SEEDS_OF_FINDINGS) {
    const { rules, report } = await first.play({ story, seed, env: {} });
    expect(rules, report).toEqual([]);
  }
});

it.each(Object.entries(FINDINGS))("%s", async (_name, story) => {
  for (const seed of SEEDS_OF_FINDINGS) {
    const { rules, report } = await play(first, story, seed);
    expect(rules, report).toEqual([]);
  }
});
