/** Views of tasks that agents called, and of when an idle task continues. */
import { type AwayView, type CalledView, isSleep } from "@triad/protocol";
import { iso } from "../../iso-time.ts";
import type { EffectRecord, TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { lastAgent } from "./last-agent.ts";

export function calledView(
  state: StateReader,
  { call }: EffectRecord,
): { readonly call?: CalledView } {
  const task = call === undefined ? undefined : state.task(call);
  if (task === undefined) return {};
  const { id, conversation, status, usage } = task;
  return {
    call: {
      task: id,
      conversation,
      status,
      agent: lastAgent(state, task),
      costUsd: usage?.costUsd ?? 0,
    },
  };
}

/** Unfinished tasks that an open step called. */
export function awaitedTasks(
  state: StateReader,
  { id, step }: TaskRecord,
  countMax: number = Number.POSITIVE_INFINITY,
): readonly CalledView[] {
  return (step?.members ?? []).flatMap(({ member }) => {
    if (step === null || (state.journal(id, step.n, member)?.calls ?? 0) === 0) return [];
    const open = state.effects(id, step.n, member).filter(({ outcome }) => outcome === null);
    return open.slice(0, countMax).flatMap((effect) => calledView(state, effect).call ?? []);
  });
}

/** The times when a member's step slept or waited for a called task. */
export function awayOf(
  state: StateReader,
  task: string,
  step: number,
  member: number,
): readonly AwayView[] {
  return state.effects(task, step, member).flatMap((effect): readonly AwayView[] => {
    const { n, call, startedAt, endedAt } = effect;
    if (startedAt === undefined || (call === undefined && !isSleep(effect))) return [];
    const ended = endedAt === undefined ? {} : { endedAt: iso(endedAt) };
    return [{ step, member, n, startedAt: iso(startedAt), ...ended, ...calledView(state, effect) }];
  });
}
