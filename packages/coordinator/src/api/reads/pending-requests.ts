/**
 * Lists the work that is still to come, and has no recorded calls for `triad deploy --check` to
 * replay: a task's next step, its report, and the tasks of a schedule.
 */
import type { PendingRequest } from "@triad/protocol/internal";
import { getAsker } from "../../rules/state/learning/candidates.ts";
import { isReport } from "../../rules/state/records/background-records.ts";
import { getAgentInput, getAgentInputBody } from "../../rules/state/records/input-records.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { ScheduleRecord } from "../../rules/state/records/schedule-records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

const SINGLE = { kind: "single" } as const;
/** The real note is written when the task ends. Like this one, it is a plain text. */
const SAMPLE_REPORT = "The background task has completed.";

const findLastAgent = (state: StateReader, conversation: string | undefined): string | null =>
  conversation === undefined ? null : (state.conversation(conversation)?.lastAgent ?? null);

/** Call this for an open task without a step to replay. A step that is running is left out. */
export function listNextStep(state: StateReader, task: TaskRecord): readonly PendingRequest[] {
  const { id, to, requires, strategy, steps } = task;
  const step = task.step ?? task.failedStep;
  const isRunning = task.step?.members.some((member) => member.state === "assigned") === true;
  if (isRunning || (task.undoing ?? task.scores) !== undefined) return [];

  const lastAgent = findLastAgent(state, task.conversation);
  if (steps > 0) {
    const order = { to: step?.named ?? undefined, requires: step?.requires ?? undefined };
    if ((order.to ?? order.requires) === undefined) return [];
    return [{ id, kind: "task", lastAgent, asker: "agent", ...order, strategy: SINGLE }];
  }
  const request = state.input(id);
  return [
    {
      id,
      kind: isReport(task) ? "report" : "task",
      lastAgent,
      // The task was admitted, so it also reaches an agent that has become internal.
      asker: to === undefined ? getAsker(task) : "agent",
      to,
      requires: requires ?? undefined,
      strategy,
      chatRequest: request?.chatRequest,
      input: getAgentInputBody(request) ?? getAgentInput(request),
    },
  ];
}

/** Call this for an open task. */
export function listReport(
  state: StateReader,
  { id, background }: TaskRecord,
): readonly PendingRequest[] {
  if (background?.kind !== "started" || background.reportTo === undefined) return [];
  const lastAgent = findLastAgent(state, background.conversation);
  const order = { to: background.reportTo, strategy: SINGLE, input: SAMPLE_REPORT };
  return [{ id, kind: "report", asker: "agent", lastAgent, ...order }];
}

export function listScheduled(
  state: StateReader,
  schedule: ScheduleRecord | undefined,
): readonly PendingRequest[] {
  if (schedule === undefined || schedule.nextAt === null) return [];
  const { to, requires, strategy, input, inputBody } = schedule.order;
  const lastAgent = findLastAgent(state, schedule.conversation);
  const order = { to, requires, strategy, input: inputBody ?? input };
  return [{ id: schedule.id, kind: "schedule", asker: "user", lastAgent, ...order }];
}
