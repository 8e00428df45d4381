/**
 * A score, such as a model's grade for an answer, is computed by a step of its own after the task
 * has ended. This builds what that step needs beside the conversation, such as the scored task's
 * input, its agents and their calls.
 */
import {
  calledName,
  type DispatchBody,
  isAgentsDeed,
  limits,
  SCORED_CALLS_MAX,
  type ScoredDispatch,
} from "@triad/protocol";
import { isQuestionOutcome } from "@triad/protocol/internal";
import type { EffectRecord } from "../../rules/state/records/effect-records.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { buildInputFields } from "./dispatch-fields.ts";

export function buildScoringFields(
  tx: StateReader,
  { scores }: TaskRecord,
): Partial<Pick<DispatchBody, "input" | "inputBody" | "user" | "variant" | "scored">> {
  const task = scores === undefined ? undefined : tx.task(scores.task);
  if (scores === undefined || task?.phase !== "ended") return {};
  const { id, error, refusal, user } = task;
  const scored: ScoredDispatch = {
    task: id,
    status: task.status as ScoredDispatch["status"],
    output: task.output ?? "",
    ...(error === null ? {} : { error: { code: error.code, message: error.message } }),
    ...(refusal === undefined ? {} : { refusal }),
    ...describeWork(tx, task),
    costUsd: task.usage?.costUsd ?? 0,
    durationMs: Math.max(0, (task.endedAt ?? 0) - task.openedAt),
  };
  return {
    ...buildInputFields(tx.input(id)),
    ...(user === undefined ? {} : { user }),
    variant: scores.name,
    scored,
  };
}

/**
 * Lists the agents and calls of the task's last steps, including the one in which it failed. The
 * calls of an ensemble's members are left out.
 */
function describeWork(tx: StateReader, task: TaskRecord): Pick<ScoredDispatch, "agents" | "calls"> {
  const agents: string[] = [];
  const calls: ScoredDispatch["calls"][number][] = [];
  let remainingLength = task.strategy.kind === "single" ? limits.VALUE_BYTES_MAX : 0;
  for (let n = task.steps + 1; n > Math.max(0, task.steps - SCORED_CALLS_MAX); n--) {
    const agent = n > task.steps ? task.failedStep?.members[0]?.agent : tx.step(task.id, n)?.agent;
    if (agent == null) continue;
    if (agents[0] !== agent) agents.unshift(agent);
    for (const effect of remainingLength > 0 ? tx.effects(task.id, n, 0).toReversed() : []) {
      // Lists only the agent's own calls of tools and services, without questions and undo calls.
      if (!isAgentsDeed(effect) || isQuestionOutcome(effect.outcome) || effect.undoes !== undefined)
        continue;
      const call = describeCall(agent, effect);
      remainingLength -=
        call.name.length + call.input.length + (call.result ?? call.error ?? "").length;
      if (remainingLength >= 0 && calls.length < SCORED_CALLS_MAX) calls.unshift(call);
    }
  }
  return { agents, calls };
}

function describeCall(agent: string, effect: EffectRecord): ScoredDispatch["calls"][number] {
  const { input = "", outcome } = effect;
  const call = { agent, name: calledName(effect), input };
  if (outcome?.kind !== "returned")
    return { ...call, error: outcome?.error.message ?? "it has no result" };
  const { value, body } = outcome;
  if (body === undefined) return { ...call, result: value };
  return {
    ...call,
    result: `${body.head}… [the beginning of ${body.bytes} bytes]`,
    body,
  };
}
