/**
 * Turns an effect (the record of a call, a question or a sleep) into a node of the tree that the
 * dashboard shows for a task. Failed tries become the node's children.
 *
 * An effect without an outcome may be running or abandoned, and only its step can tell which.
 * `step.unfinished` is the state of such effects, and is "unknown" once the step is over. An undo
 * (`undoes`) runs after that, as long as `step.work` is "undoing".
 *
 * `effectKind` says what an effect does (`work`), and what completes it (`endedBy`): a worker, a
 * person, a time or a subagent's task.
 */
import {
  answerWords,
  approvedCall,
  calledName,
  changedArguments,
  effectKind,
  isSignalWait,
  kindOf,
  modelName,
  withoutServer,
} from "@triad/protocol";
import { answererWords, PICKED_MODEL } from "@triad/protocol/internal";
import { iso } from "../../../iso-time.ts";
import type { EffectRecord } from "../../../rules/state/records/effect-records.ts";
import { hasAsked } from "../../../rules/state/records/effects/stored.ts";
import {
  getEffectState,
  isDenied,
  type StepState,
} from "../../../rules/state/tasks/call-history/call-states.ts";
import { shownValue } from "../shown-value.ts";
import { answerNotes, usageOf } from "../tasks/step-work.ts";
import { beginning } from "../tasks/task-row.ts";
import { joinNotes, type TreeNode } from "./nodes.ts";
import type { StepPart } from "./step-parts.ts";

type Description = Pick<TreeNode, "kind" | "name" | "text" | "note" | "usage">;

/** Values that a step notes for itself, and Triad's own requests, show only if they fail. */
export function isShown(effect: EffectRecord): boolean {
  const { work, isOwn } = effectKind(effect);
  const hasFailed = effect.state === "failed" || effect.tries !== undefined;
  return hasFailed || (work !== "note" && isOwn !== true);
}

/** @param result the recorded result, as far as it is loaded */
export function createCallNode(
  effect: EffectRecord,
  result: string | undefined,
  part: StepPart,
  step: StepState,
): TreeNode {
  const { tries, retryAt, undoes } = effect;
  if (tries === undefined) return createPlainNode(effect, result, part, step);

  // During a backoff, the record has the outcome of the last try, but the call goes on.
  const isActive = undoes === undefined ? step.unfinished !== "unknown" : step.work === "undoing";
  const displayedEffect = retryAt !== undefined && isActive ? { ...effect, outcome: null } : effect;
  const node = createPlainNode(displayedEffect, result, part, step);
  const children = tries.map(
    ({ startedAt, endedAt, error, retryAt: nextAt }, i): TreeNode => ({
      kind: "attempt",
      name: `try ${i + 1}`,
      text: beginning(error),
      state: "failed",
      place: part.place,
      effect: effect.n,
      startedAt,
      endedAt,
      failures: 1,
      ...((nextAt !== retryAt || isActive) && {
        isRetried: true,
        note: `next try at ${iso(nextAt)}`,
      }),
    }),
  );
  const failures = children.length + (retryAt === undefined ? node.failures : 0);
  return { ...node, startedAt: tries[0]?.startedAt ?? node.startedAt, failures, children };
}

function createPlainNode(
  effect: EffectRecord,
  result: string | undefined,
  part: StepPart,
  step: StepState,
): TreeNode {
  const { kind, name, text, note, usage } = describeCall(effect, result);
  const { outcome, startedAt = part.startedAt } = effect;
  const error = outcome?.kind === "threw" ? outcome.error : effect.error;
  const state = readState(effect, step);
  const isOpen =
    outcome === null && (state === "running" || state === "waiting" || part.endedAt === undefined);
  return {
    kind,
    name,
    text: beginning(error?.message ?? text),
    state,
    place: part.place,
    effect: effect.n,
    parent: effect.parent,
    earlierTries: effect.earlierTries,
    startedAt,
    endedAt: isOpen ? undefined : (effect.endedAt ?? part.endedAt ?? startedAt),
    usage,
    failures: error === undefined ? 0 : 1,
    note,
  };
}

/**
 * The early returns handle what the tree shows in its own way: open questions, running undos,
 * denied approvals, and calls without side effects, which are simply cancelled or failed. A call
 * that may have side effects (`work: "deed"`) can have an unknown outcome if it threw or was
 * interrupted, so `getEffectState` decides.
 */
function readState(effect: EffectRecord, step: StepState): TreeNode["state"] {
  const { outcome, undoes } = effect;
  const { endedBy, work } = effectKind(effect);
  if (outcome === null) {
    const isOver = undoes === undefined ? step.unfinished === "unknown" : step.work !== "undoing";
    if (!isOver && effect.state === "asked") return "waiting";
    if (!isOver && undoes !== undefined) return "running";
    if (isOver && work !== "deed") return "cancelled";
  } else if (outcome.kind === "returned") {
    if (endedBy === "person" && kindOf(effect) === "approval" && isDenied(effect)) return "refused";
    if (hasAsked(effect)) return "done";
  } else if (work !== "deed") return "failed";
  return getEffectState(step, effect);
}

function describeCall(effect: EffectRecord, result: string | undefined): Description {
  const { input = "", question, by, who, inTool } = effect;
  const { work, endedBy } = effectKind(effect);
  const person = answererWords({ ...(by && { answeredBy: by }), ...(who && { sentBy: who }) });
  if (work === "model") return describeModelCall(effect, result);
  if (endedBy === "person") return describeQuestion(effect, result, person);
  if (endedBy === "time")
    return {
      kind: "wait",
      name: isSignalWait(effect) ? "signal" : "sleep",
      text: question ?? "",
      note: person && `sent by ${person}`,
    };
  if (effect.undoes !== undefined) {
    const undone =
      effect.call === undefined ? effect.name.replace(/^undo (tool:)?/, "") : "a subagent's work";
    return { kind: "undo", name: `undo of ${undone}`, text: "" };
  }
  // The subagent's task could not be opened, or is no longer kept.
  if (endedBy === "task") return { kind: "agent", name: "subagent", text: readCallInput(effect) };
  return {
    kind: "tool",
    name: calledName(effect),
    text: input === "null" ? "" : input,
    note: joinNotes(
      inTool && `in the tool ${inTool.name}`,
      person && `its outcome was given by ${person}`,
    ),
  };
}

export function readCallInput(effect: EffectRecord): string {
  const { input = "" } = effect;
  return effectKind(effect).input?.(input) ?? input;
}

function describeModelCall(effect: EffectRecord, result: string | undefined): Description {
  const { operation, output: formatOutput } = effectKind(effect);
  const requestedModel = modelName(effect.input) ?? "model";
  const output = result === undefined ? undefined : shownValue(result);
  if (output === undefined)
    return {
      kind: "model",
      name: requestedModel,
      text: result === undefined ? "" : "(a large answer)",
    };
  const { fallback, isSummary } = answerNotes(output);
  return {
    kind: "model",
    name: fallback === undefined ? requestedModel : withoutServer(fallback),
    text: operation === "chat" ? (formatOutput?.(output) ?? "") : readCallInput(effect),
    note: joinNotes(
      fallback && requestedModel !== PICKED_MODEL && `in place of ${requestedModel}`,
      isSummary && "a summary of the history",
    ),
    ...usageOf(output),
  };
}

function describeQuestion(
  effect: EffectRecord,
  result: string | undefined,
  person: string | undefined,
): Description {
  const toolCall = approvedCall(effect);
  const answer = result === undefined ? undefined : (shownValue(result) ?? result);
  const by = person === undefined ? "" : ` by ${person}`;
  if (toolCall !== undefined) {
    const edit = changedArguments(answer) === undefined ? "" : ", with other arguments";
    const verdict = isDenied(effect) ? `refused${by}` : `approved${by}${edit}`;
    return {
      kind: "question",
      name: `approval of ${toolCall.name}`,
      text: toolCall.arguments,
      note: answer === undefined ? undefined : verdict,
    };
  }
  const { until = Number.POSITIVE_INFINITY, endedAt = 0 } = effect;
  const ending =
    endedAt >= until && effect.who === undefined ? "no answer in time" : `answered${by}`;
  return {
    kind: "question",
    name: effect.name === "ask" ? "question" : calledName(effect),
    text: effect.question ?? "",
    note: answer === undefined ? undefined : beginning(`${ending}: ${answerWords(answer)}`),
  };
}
