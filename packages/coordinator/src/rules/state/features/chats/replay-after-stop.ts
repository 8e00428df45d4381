/**
 * An application saves and bills an answer in `onFinish`, which needs a running `chat`. So a task
 * whose answer is cut short ends only after a run has got that far:
 *
 * - If a run is answering at Stop, it may do so itself. It reports with `ChatStopped` until it is
 *   done.
 * - Otherwise, or if that run falls silent, the step is replayed once more. That replay is run like
 *   an undo (tasks/undo/undo.ts): it gets the recorded results, and makes no new call.
 */
import type { EndStatus } from "@triad/protocol";
import { CHAT_END_NOTE, STOP_REPORT_MS } from "@triad/protocol/internal";
import type { EffectRecord } from "../../records/effect-records.ts";
import type { OpenStep, TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { createMember } from "../../tasks/execution/members.ts";

/** The replay begins after this long without a report. */
export const REPORT_TIMEOUT_MS: number = 5 * STOP_REPORT_MS;
/** A subagent's worker needs a moment to report the cost of the call that Stop has cut off. */
const SUBAGENT_COST_MS = 1_000;

/**
 * Call this before a task's undo begins. The returned record has `replaysAfterStop` if the task
 * still needs that replay.
 */
export function planReplayAfterStop(
  tx: StateReader,
  task: TaskRecord,
  status: EndStatus,
  isWorkerSilent: boolean,
): TaskRecord {
  const [member] = task.step?.members ?? [];
  if (status === "completed" || !task.isForChatAgent || member === undefined) return task;

  const effects = tx.effects(task.id, 1, 0);
  const own = effects.filter(({ fence }) => fence === member.fence);
  const hasEnded = own.some(({ name, kind }) => name === CHAT_END_NOTE && kind === "note");
  if (hasEnded || effects.every(({ kind }) => kind === "note")) return task;

  // A run that has recorded nothing has not caught up with the earlier ones.
  const isRunning = status !== "failed" && member.state === "assigned" && !isWorkerSilent;
  const isAnswering = isRunning && own.length > 0 && !own.some(waitsForProvider);
  return {
    ...task,
    replaysAfterStop: true,
    ...(isAnswering && { stoppedRun: { fence: member.fence } }),
  };
}

export function withoutReplay(task: TaskRecord): TaskRecord {
  if (task.replaysAfterStop === undefined) return task;
  const { replaysAfterStop: _replays, stoppedRun: _run, ...rest } = task;
  return rest;
}

/** The run of such a call is about to be suspended. */
const waitsForProvider = ({ kind, state, again }: EffectRecord): boolean =>
  kind === "model" && state === "failed" && again === true;

/** The step to run for the replay, or undefined if the task needs none. */
export function reopenStoppedAnswer({ replaysAfterStop, step }: TaskRecord): OpenStep | undefined {
  const [member] = step?.members ?? [];
  if (!replaysAfterStop || step === null || member === undefined) return undefined;
  const { agent, attempt, start } = member;
  return { ...step, members: [{ ...createMember(0, agent), attempt, start }] };
}

/** Call this with the step that begins a task's undo. Delays it if it is such a replay. */
export function delayReplay({ tx, at }: Application, task: TaskRecord, step: OpenStep): OpenStep {
  if (task.stoppedRun !== undefined) return startAt(step, at + REPORT_TIMEOUT_MS);
  const isOpenCall = ({ call, outcome }: EffectRecord): boolean =>
    call !== undefined && outcome === null;
  const waitsForCost = task.replaysAfterStop && tx.effects(task.id, 1, 0).some(isOpenCall);
  return waitsForCost ? startAt(step, at + SUBAGENT_COST_MS) : step;
}

export const startAt = (step: OpenStep, retryAt: number): OpenStep => ({
  ...step,
  members: step.members.map((member) => ({ ...member, retryAt })),
});
