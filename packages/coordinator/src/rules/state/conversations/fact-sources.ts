/**
 * Finds out when and by which call a step has set each of its facts. They are stored only when the
 * step ends. If a tool sets an address, and the step then waits for an approval, another task may
 * set a newer one.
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

interface FactSource {
  /** Undefined for a value of the step's own code. */
  readonly time: ChangeTime | undefined;
  /** The task of a subagent that has returned this value. */
  readonly subagent: string | undefined;
}

export function findSources(
  runs: readonly MemberRun[],
  delta: FactsDelta,
): ReadonlyMap<string, FactSource> {
  const calls = runs
    .flatMap(({ effects }) => effects)
    .map((effect) => ({ effect, facts: readSetFacts(effect) }));
  const findSource = (name: string, value: Json): FactSource => {
    const setters = calls.filter(
      ({ effect, facts }) =>
        Object.hasOwn(facts, name) &&
        (hasOnlyNames(effect) || isSameJson(facts[name] ?? null, value)),
    );
    const unrecorded = runs.map((run) => findUnrecordedChange(run, name, value));
    const time = findLast([...setters.map(({ effect }) => getEndTime(effect)), ...unrecorded]);
    return { time, subagent: setters.at(-1)?.effect.call };
  };
  return new Map(sortedEntries(delta).map(([name, value]) => [name, findSource(name, value)]));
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
