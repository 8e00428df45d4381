/**
 * Views of the subagents that a task has called, and of the times in which a step slept or waited.
 */
import { type AwayView, type CalledView, isSleep } from "@triad/protocol";
import { iso } from "../../../iso-time.ts";
import type { EffectRecord } from "../../../rules/state/records/effect-records.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import { readOpenCalls } from "../../../rules/state/store/journal-index.ts";
import type { StateReader } from "../../../rules/state/store/state-reader.ts";
import { showActor } from "./actor-address.ts";
import { lastAgent } from "./last-agent.ts";

export function calledView(
  state: StateReader,
  { call }: Pick<EffectRecord, "call">,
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
      ...(task.parent?.isMessage && showActor(state, task)),
    },
  };
}

/** Unfinished tasks that an open step called. */
export function awaitedTasks(
  state: StateReader,
  { id: task, step }: TaskRecord,
  countMax: number = Number.POSITIVE_INFINITY,
): readonly CalledView[] {
  return (step?.members ?? []).flatMap(({ member }) => {
    if (step === null || (state.journal(task, step.n, member)?.calls ?? 0) === 0) return [];
    const awaited: CalledView[] = [];
    for (const id of readOpenCalls(state, { task, step: step.n, member })) {
      if (awaited.length >= countMax) break;
      const { call } = calledView(state, { call: id });
      if (call !== undefined) awaited.push(call);
    }
    return awaited;
  });
}

/** The time for which a step slept or waited for a called task. Undefined for other effects. */
export function readSuspension(
  state: StateReader,
  step: number,
  member: number,
  effect: EffectRecord,
): AwayView | undefined {
  const { n, call, startedAt, endedAt } = effect;
  if (startedAt === undefined || (call === undefined && !isSleep(effect))) return undefined;
  const ended = endedAt === undefined ? {} : { endedAt: iso(endedAt) };
  return { step, member, n, startedAt: iso(startedAt), ...ended, ...calledView(state, effect) };
}
