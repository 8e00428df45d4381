/**
 * An application saves and bills a stopped answer in `onFinish`, which needs a running `chat`. If
 * Stop comes while none is running, as during a wait for a provider or a subagent, the step is
 * replayed once more before its task ends. That replay is run like an undo (tasks/undo/undo.ts): it
 * gets the recorded results, and makes no new call.
 */
import type { EndStatus } from "@triad/protocol";
import type { EffectRecord } from "../../records/effect-records.ts";
import type { OpenStep, TaskRecord } from "../../records/records.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { createMember } from "../../tasks/execution/members.ts";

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
  if (task.replaysAfterStop) {
    const { replaysAfterStop: _isDone, ...replayed } = task;
    return replayed;
  }
  const [member] = task.step?.members ?? [];
  if (status !== "cancelled" || !task.isForChatAgent || member === undefined) return task;

  const effects = tx.effects(task.id, 1, 0);
  // A run that has recorded nothing has not caught up with the earlier ones.
  const own = member.state === "assigned" ? effects.filter((e) => e.fence === member.fence) : [];
  const isAnswering = !isWorkerSilent && own.length > 0 && !own.some(waitsForProvider);
  return isAnswering || effects.length === 0 ? task : { ...task, replaysAfterStop: true };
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
