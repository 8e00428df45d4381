/**
 * Finds the user facts that a finished step must not set any more. A step's facts are stored only
 * when it ends. If a tool remembers an address, and the step then waits for an approval, the user
 * may give a new address or delete their memory meanwhile.
 */
import { type FactsDelta, type Json, parsedJson } from "@triad/protocol";
import { isSameJson } from "@triad/protocol/internal";
import {
  compareTimes,
  getCommandTime,
  isFactDeletedAfter,
} from "../../accounts/memory-deletions.ts";
import type { FactProvenance } from "../../conversations/facts.ts";
import { setHolder } from "../../conversations/replaced-facts.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import { keys } from "../../records/keys.ts";
import type { Member, OpenStep, PartialRecord, TaskRecord } from "../../records/records.ts";
import type { ChangeTime, ReplacedFacts, UserFact } from "../../records/user-records.ts";
import type { Application } from "../../store/application.ts";
import { getChangeTime, readChanges } from "./earlier-values.ts";
import { addNote, createUserFact, listUserFactNames } from "./user-facts.ts";
import { findTaskPerson, readUser } from "./user-memory.ts";

export interface UserFactChanges {
  /** When the step changed each user fact. */
  readonly times: ReadonlyMap<string, ChangeTime>;
  /** The facts that somebody else has set or deleted since. */
  readonly outdated: ReadonlyMap<string, "set" | "deleted">;
}

interface MemberRun {
  readonly effects: readonly EffectRecord[];
  readonly result: PartialRecord | undefined;
  readonly start: ChangeTime;
}

export function reviewUserFacts(
  app: Application,
  task: TaskRecord & { readonly step: OpenStep },
  member: Member,
  partial: PartialRecord,
  delta: FactsDelta,
): UserFactChanges {
  const { tx } = app;
  const times = new Map<string, ChangeTime>();
  const outdated = new Map<string, "set" | "deleted">();
  const names = listUserFactNames(tx, task, delta);
  const person = names.length === 0 ? undefined : findTaskPerson(tx, task);
  if (person === undefined) return { times, outdated };

  // An ensemble commits the facts of other members too.
  const runs = task.step.members.map((one) => {
    const isOwn = one.member === member.member;
    const effects = tx.effects(task.id, task.step.n, one.member);
    const { startedAt = one.assignedAt, fence = one.fence } = effects[0] ?? {};
    const result = isOwn ? partial : tx.partial(task.id, task.step.n, one.member);
    return { isOwn, effects, result, start: [startedAt, fence] as const };
  });
  const calls = runs
    .flatMap(({ effects }) => effects)
    .map((effect) => ({ effect, facts: readSetFacts(effect) }));
  const { start } = runs.find(({ isOwn }) => isOwn)!;
  for (const name of names) {
    const value = delta[name] ?? null;
    const setters = calls.filter(
      ({ effect, facts }) =>
        name in facts && (hasOnlyNames(effect) || isSameJson(facts[name] ?? null, value)),
    );
    const callTimes = [
      ...setters.map(({ effect }) => getEndTime(effect)),
      ...runs.map((run) => findUnrecordedChange(run, name, value)),
    ].filter((time) => time !== undefined);
    // A hand-written step sets its own facts when it returns.
    const time = findLast(callTimes) ?? getCommandTime(app);
    times.set(name, time);

    const current = readUser(tx, person)?.facts[name];
    // The step still sees the deleted facts, so even a later change may contain them.
    if (value !== null && isFactDeletedAfter(app, person, name, start))
      outdated.set(name, "deleted");
    else if (current && isChangedAfter(current, time)) outdated.set(name, "set");
  }
  return { times, outdated };
}

const isChangedAfter = (fact: UserFact, time: ChangeTime): boolean =>
  compareTimes(getChangeTime(fact), time) > 0;

/**
 * Records the changes that a newer one has overtaken, as if they had been stored in time. If the
 * newer change is undone, the fact then gets their value.
 * @param delta all that the step has changed
 * @param committed the part that it sets
 */
export function noteOvertakenFacts(
  app: Application,
  task: TaskRecord,
  origin: FactProvenance,
  { delta, committed }: { readonly delta: FactsDelta; readonly committed: FactsDelta },
  { times, outdated }: UserFactChanges,
): TaskRecord {
  const { tx } = app;
  const person = outdated.size === 0 ? undefined : findTaskPerson(tx, task);
  if (person === undefined) return task;
  const before = [...times].flatMap(([name, time]): ReplacedFacts["before"] => {
    if (outdated.get(name) !== "set" || Object.hasOwn(committed, name)) return [];
    const next = [...readChanges(tx, name, readUser(tx, person)?.facts[name] ?? null)].find(
      ({ oldFact }) => oldFact === null || !isChangedAfter(oldFact, time),
    );
    if (next === undefined) return [];
    const fact = createUserFact(app, task, origin, delta[name], time);
    // The old entry stays, because the index of holders is removed by these entries.
    const note = { ...next.note, before: [[name, fact, false] as const, ...next.note.before] };
    tx.put(keys.userFactNote(next.task, next.noteNumber), note);
    setHolder(app, next.task, person, note, true);
    return [[name, next.oldFact, fact === null]];
  });
  if (before.length === 0) return task;
  const note = { step: origin.step, before };
  setHolder(app, task.id, person, note, true);
  return addNote(app, task, note);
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

const findLast = (times: readonly ChangeTime[]): ChangeTime | undefined =>
  times.toSorted(compareTimes).at(-1);
