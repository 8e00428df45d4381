/**
 * Tells a conversation what became of calls, where no step says it. A note has two forms. People
 * and hand-written steps read its text. The model of an agent with instructions gets its messages,
 * in which a call is a call.
 */
import {
  ASK,
  approvedCall,
  CLUSTER_VOICE,
  type ConversationMessage,
  calledName,
  createToolOutput,
  type FactsDelta,
  type Json,
  jsonBeginning,
  kindOf,
  limits,
  markPrivateParts,
  parsedJson,
  utf8Length,
} from "@triad/protocol";
import type { ConversationRecord, EffectRecord, TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";
import type { StateReader } from "../store/state-reader.ts";
import { userNamesIn } from "./user-facts.ts";

export const CALLS_SHOWN = 32;
const INPUT_LENGTH_MAX = 500;
/** For all results of a note. With the inputs, it fits an event in any script. */
const RESULTS_LENGTH_MAX = 20_000;

const cut = (text: string, lengthMax: number): string =>
  text.length <= lengthMax ? text : `${text.slice(0, lengthMax).toWellFormed()}…`;

/** Such as `rooms called hold({"room":12})`. */
export function callText(agent: string, effect: EffectRecord): string {
  return `${agent} called ${calledName(effect)}(${cut(effect.input ?? "", INPUT_LENGTH_MAX)})`;
}

/**
 * Notes the calls of the task's open step, if its agent has instructions. A round of a model has
 * its calls in its own event. But a step that was written by hand, that has failed or that waits
 * has none, although its tools may have paid.
 */
export function withCalls(
  app: Application,
  conversation: ConversationRecord,
  { id, step, strategy, user }: TaskRecord,
  heading: string,
): ConversationRecord {
  const agent = step?.members[0]?.agent;
  if (app.rehearsal || step === null || agent == null || strategy.kind !== "single")
    return conversation;
  if (app.tx.agent(agent)?.manifest.instructed === undefined) return conversation;
  const effects = app.tx
    .effects(id, step.n, 0)
    .filter(
      (effect, i, all) =>
        isShown(effect, all.slice(i + 1)) && effect.undone !== true && effect.undoes === undefined,
    );
  const lengthMax = Math.floor(RESULTS_LENGTH_MAX / Math.min(CALLS_SHOWN, effects.length));
  const isPrivate = ({ outcome }: EffectRecord): boolean =>
    user !== undefined &&
    outcome?.kind === "returned" &&
    (outcome.isPrivate === true ||
      userNamesIn(app.tx, app.tx.task(id), outcome.facts ?? {}).length > 0);
  // Everybody in the conversation gets the text.
  const calls = effects.map((effect) =>
    isPrivate(effect)
      ? `${agent} called ${calledName(effect)}, which used the user's memory.`
      : lineOf(agent, effect, lengthMax),
  );
  if (calls.length === 0) return conversation;
  const made = effects.slice(-CALLS_SHOWN).map((effect, i) => ({
    toolCallId: String(i),
    ...callOf(app.tx, effect),
    output: resultOf(effect, lengthMax),
  }));
  const messages: ConversationMessage[] = [
    {
      role: "assistant",
      by: agent,
      parts: made.map(({ output: _, ...call }) => ({ type: "tool-call", ...call })),
    },
    {
      role: "tool",
      by: agent,
      parts: made.map(({ input: _, ...result }) => ({ type: "tool-result", ...result })),
    },
    ...(heading === "" ? [] : [noteOf(heading)]),
  ];
  const ids = new Set(
    effects.slice(-CALLS_SHOWN).flatMap((effect, i) => (isPrivate(effect) ? [String(i)] : [])),
  );
  return withNote(app, conversation, {
    task: id,
    step: step.n,
    heading,
    calls,
    facts: {},
    messages: markPrivateParts(user ?? "", messages, ids),
  });
}

export const noteOf = (text: string): ConversationMessage => ({
  role: "triad",
  by: CLUSTER_VOICE,
  parts: [{ type: "note", text }],
});

function valueIn(json: string, lengthMax: number): Json {
  return json.length <= lengthMax ? (parsedJson(json) ?? json) : cut(json, lengthMax);
}

/** The name and the input as a model would have sent them. */
export function callOf(
  tx: StateReader,
  effect: EffectRecord,
): { readonly toolName: string; readonly input: Json } {
  const { name = calledName(effect), arguments: json = effect.input ?? "{}" } =
    approvedCall(effect) ?? {};
  const input = jsonBeginning(json.slice(0, INPUT_LENGTH_MAX).toWellFormed()) ?? {};
  if (effect.call === undefined)
    return {
      toolName: kindOf(effect) === "question" ? "ask_person" : name,
      input:
        kindOf(effect) === "question"
          ? { question: cut(effect.question ?? "", INPUT_LENGTH_MAX) }
          : input,
    };
  return {
    toolName: ASK + (tx.task(effect.call)?.to ?? "agent"),
    input: { input: cut(tx.input(effect.call)?.input ?? "", INPUT_LENGTH_MAX) },
  };
}

function resultOf(effect: EffectRecord, lengthMax: number): ReturnType<typeof createToolOutput> {
  const { question, outcome, doubt } = effect;
  if (question !== null) return createToolOutput(`A person was asked. ${answerOf(effect)}`, false);
  if (outcome?.kind === "returned")
    return createToolOutput(
      outcome.body === undefined
        ? valueIn(outcome.value, lengthMax)
        : cut(`${outcome.body.head}…`, lengthMax),
      false,
    );
  return createToolOutput(
    outcome === null || doubt === true
      ? "It has no result, and may have happened."
      : cut(outcome.error.message, lengthMax),
    true,
  );
}

/** Calls of tools and of agents, and approvals after which no tool was called. */
function isShown(effect: EffectRecord, later: readonly EffectRecord[]): boolean {
  const { call, toolCall, question } = effect;
  if (toolCall !== undefined && question !== null)
    return !later.some((other) => other.toolCall === toolCall);
  return kindOf(effect) === "tool" || call !== undefined;
}

function lineOf(agent: string, effect: EffectRecord, lengthMax: number): string {
  const { question, outcome, doubt } = effect;
  if (question !== null) {
    return `${agent} asked a person: ${cut(question, INPUT_LENGTH_MAX)} ${answerOf(effect)}`;
  }
  const call = callText(agent, effect);
  if (outcome?.kind === "returned")
    return `${call}. Result: ${cut(outcome.body === undefined ? outcome.value : `${outcome.body.head}…`, lengthMax)}`;
  if (outcome === null || doubt === true)
    return `${call}. It has no result, and may have happened.`;
  return `${call}. It failed: ${JSON.stringify(cut(outcome.error.message, lengthMax))}`;
}

function answerOf({ outcome }: EffectRecord): string {
  if (outcome?.kind !== "returned") return "There is no answer yet, so the tool was not called.";
  if (outcome.value.startsWith('{"no":'))
    return `The answer was ${cut(outcome.value, INPUT_LENGTH_MAX)}.`;
  return outcome.value === '"no"'
    ? "The answer was no."
    : "The person allowed it, but the tool was not called yet.";
}

export interface CallNote {
  readonly task: string;
  readonly step: number;
  readonly heading: string;
  /** One line for each call, oldest first. */
  readonly calls: readonly string[];
  readonly facts: FactsDelta;
  readonly messages: readonly ConversationMessage[];
}

export function listed({ heading, calls }: Pick<CallNote, "heading" | "calls">): string {
  const earlier =
    calls.length <= CALLS_SHOWN
      ? []
      : [`${calls.length - CALLS_SHOWN} earlier calls, which are not listed`];
  return [
    ...(heading === "" ? [] : [heading]),
    ...[...earlier, ...calls.slice(-CALLS_SHOWN)].map((call) => `- ${call}`),
  ].join("\n");
}

export function withNote(
  app: Application,
  conversation: ConversationRecord,
  { task, step, heading, calls, facts, messages }: CallNote,
): ConversationRecord {
  const text = listed({ heading, calls });
  const json = JSON.stringify(messages);
  // Only texts that are full of control characters grow so much as JSON.
  const told = utf8Length(json) <= limits.INLINE_BODY_BYTES_MAX ? { messages: json } : {};
  return app.append(conversation, {
    type: "observed",
    task,
    step,
    by: CLUSTER_VOICE,
    text,
    facts,
    ...told,
  });
}
