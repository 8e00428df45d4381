/**
 * Lists the work that is still to come, and has no recorded calls for `triad deploy --check` to
 * replay: a task's next step, its report, the tasks of a schedule or a timer, and an actor's next
 * message.
 */
import type { PendingRequest } from "@triad/protocol/internal";
import { readActorState } from "../../rules/state/features/actors/addresses.ts";
import { getAsker } from "../../rules/state/learning/candidates.ts";
import { hasHandlers } from "../../rules/state/records/actor-records.ts";
import { getAgentInput, getAgentInputBody } from "../../rules/state/records/input-records.ts";
import { keys } from "../../rules/state/records/keys.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { ScheduleRecord } from "../../rules/state/records/schedule-records.ts";
import type { Key } from "../../rules/state/records/tables.ts";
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
  const actorKey = state.conversation(task.conversation)?.actor?.key;
  if (steps > 0) {
    const order = { to: step?.named ?? undefined, requires: step?.requires ?? undefined };
    if ((order.to ?? order.requires) === undefined) return [];
    return [{ id, kind: "task", lastAgent, asker: "agent", ...order, strategy: SINGLE }];
  }
  const request = state.input(id);
  return [
    {
      id,
      kind: task.background?.kind === "report" ? "report" : "task",
      lastAgent,
      // The task was admitted, so it also reaches an agent that has become internal.
      asker: to === undefined ? getAsker(task) : "agent",
      to,
      actorKey,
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

const FROM_AGENT = { asker: "agent", lastAgent: null, strategy: SINGLE } as const;

export function listActor(state: StateReader, key: Key<"actor">): readonly PendingRequest[] {
  const conversation = state.conversation(state.get(key)?.conversation ?? "");
  if (conversation?.actor === undefined) return [];
  const { name: to, key: actorKey } = conversation.actor;
  const stored = hasHandlers(conversation) && {
    state: JSON.stringify(readActorState(state, conversation)),
  };
  return [{ id: `${to} ${actorKey}`, kind: "actor", ...FROM_AGENT, to, actorKey, ...stored }];
}

export function listTimer(state: StateReader, key: Key<"timer">): readonly PendingRequest[] {
  const { value, queued } = state.get(key) ?? {};
  if (value == null || queued !== undefined) return [];
  const path = key.slice(keys.allTimers.length);
  const conversation = path.slice(0, path.indexOf("/"));
  const actor = state.conversation(conversation)?.actor;
  const owner = actor === undefined ? conversation : `${actor.name} ${actor.key}`;
  const id = `${path.slice(conversation.length + 1)} in ${owner}`;
  const order = { to: value.to, actorKey: actor?.key, input: value.input };
  return [{ id, kind: "timer", ...FROM_AGENT, ...order }];
}
