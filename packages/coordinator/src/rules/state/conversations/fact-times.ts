/**
 * Finds out when a step has set each of its facts. They are stored only when the step ends. If a
 * tool sets an address, and the step then waits for an approval, another task may set a newer one.
 */
import { type FactsDelta, type Json, parsedJson } from "@triad/protocol";
import { isSameJson } from "@triad/protocol/internal";
import type { EffectRecord } from "../records/effect-records.ts";
import { type ChangeTime, compareTimes } from "../records/fact-records.ts";
import type { PartialRecord } from "../records/records.ts";
import { sortedEntries } from "../sorted-fields.ts";

/** One agent's part in the step. An ensemble commits the facts of several. */
export interface MemberRun {
  readonly effects: readonly EffectRecord[];
  readonly result: PartialRecord | undefined;
  readonly start: ChangeTime;
}

/** Has no time for a fact that the step's own code has returned. */
export function findChangeTimes(
  runs: readonly MemberRun[],
  delta: FactsDelta,
): ReadonlyMap<string, ChangeTime | undefined> {
  const calls = runs
    .flatMap(({ effects }) => effects)
    .map((effect) => ({ effect, facts: readSetFacts(effect) }));
  const findTime = (name: string, value: Json): ChangeTime | undefined => {
    const setters = calls.filter(
      ({ effect, facts }) =>
        Object.hasOwn(facts, name) &&
        (hasOnlyNames(effect) || isSameJson(facts[name] ?? null, value)),
    );
    const unrecorded = runs.map((run) => findUnrecordedChange(run, name, value));
    return findLast([...setters.map(({ effect }) => getEndTime(effect)), ...unrecorded]);
  };
  return new Map(sortedEntries(delta).map(([name, value]) => [name, findTime(name, value)]));
}

/** The facts that a tool has set, or that a subagent has returned. */
function readSetFacts({ call, outcome }: EffectRecord): Readonly<Record<string, Json>> {
  if (outcome?.kind !== "returned") return {};
  return (call === undefined ? outcome.facts : Object(parsedJson(outcome.value)).facts) ?? {};
}

/** Large facts are stored outside the record. */
const hasOnlyNames = ({ outcome }: EffectRecord): boolean =>
  outcome?.kind === "returned" && outcome.factsBody !== undefined;

/** The change of a tool with `effect: false` counts from the last result before it. */
function findUnrecordedChange(
  { effects, result, start }: MemberRun,
  name: string,
  value: Json,
): ChangeTime | undefined {
  const change = result?.unrecordedFacts?.find((one) => one.name === name);
  if (change === undefined || !isSameJson(result?.facts[name] ?? null, value)) return undefined;
  const earlier = effects.filter(({ seq }) => seq !== undefined && seq <= change.after);
  return findLast(earlier.map(getEndTime)) ?? start;
}

const getEndTime = ({ endedAt = 0, fence }: EffectRecord): ChangeTime => [endedAt, fence];

const findLast = (times: readonly (ChangeTime | undefined)[]): ChangeTime | undefined =>
  times
    .filter((time) => time !== undefined)
    .sort(compareTimes)
    .at(-1);
