/** A few seeds that together have each channel, place and disruption. */
import { generateStory } from "./generate.ts";
import { findDisruption, type Story } from "./story.ts";

const FIRST_SEEDS = Array.from({ length: 300 }, (_, index) => index + 1);

export const listKinds = (story: Story): readonly string[] =>
  [
    story.channel,
    story.place,
    findDisruption(story),
    story.isGuarded && "guarded",
    story.hasLargeValues && "large",
    story.actors && "actors",
    ...Object.values(story.tools).flatMap(({ kind, edit }) => [kind, edit]),
  ].filter((kind) => kind !== undefined);

/** The first seed of each kind. */
export function listSampleSeeds(): readonly number[] {
  const seen = new Set<string>();
  return FIRST_SEEDS.filter((seed) => {
    const countBefore = seen.size;
    for (const kind of listKinds(generateStory(seed))) seen.add(kind);
    return seen.size > countBefore;
  });
}
