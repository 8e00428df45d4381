/** Follows walking instructions on a grid and says whether they lead back to the start. */
import { onlyOption, splitOptions } from "../questions/options.ts";
import { countOf } from "./words.ts";

/** Quarter turns to the right between the walker's direction and the step's direction. */
const DIRECTIONS: Readonly<Record<string, number>> = {
  forward: 0,
  forwards: 0,
  right: 1,
  backward: 2,
  backwards: 2,
  back: 2,
  left: 3,
};
const TURNS: Readonly<Record<string, number>> = { right: 1, around: 2, left: 3 };
const EAST: readonly number[] = [0, 1, 0, -1];
const NORTH: readonly number[] = [1, 0, -1, 0];

export function returnsToStart(text: string): string | undefined {
  const { body, options } = splitOptions(text);
  let facing = 0;
  let east = 0;
  let north = 0;
  let steps = 0;
  for (const sentence of body.split(/[.?!\n]+/)) {
    const said = sentence.trim().toLowerCase();
    const step =
      /^(?:then,? |finally,? )?(?:take|walk|go) (\S+) (?:steps?|paces?)(?: (?:to the )?(\w+))?$/.exec(
        said,
      );
    const turn = /^(?:then,? |finally,? )?turn (?:to the )?(\w+)$/.exec(said);
    if (step !== null) {
      const count = countOf(step[1] ?? "");
      const aside = DIRECTIONS[step[2] ?? "forward"];
      if (count === undefined || aside === undefined) return undefined;
      const way = (facing + aside) % 4;
      east += count * (EAST[way] ?? 0);
      north += count * (NORTH[way] ?? 0);
      steps++;
    } else if (turn !== null) {
      const quarter = TURNS[turn[1] ?? ""];
      if (quarter === undefined) return undefined;
      facing = (facing + quarter) % 4;
    } else if (/^(?:take|walk|go|turn)\b/.test(said)) return undefined;
  }
  if (steps === 0) return undefined;
  const answer = east === 0 && north === 0 ? "yes" : "no";
  return onlyOption(options, (option) => option.toLowerCase() === answer);
}
