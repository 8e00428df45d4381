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
  getDefaults,
  hasOnlyAsked,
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
import { settingsOf, versionFor } from "../store/version-choice.ts";
import { CallSearch, isContinued } from "../tasks/call-states.ts";
import { userNamesIn } from "./user-facts.ts";
import { personOfTask } from "./user-memory.ts";

export const CALLS_SHOWN = 32;
const INPUT_LENGTH_MAX = 500;
/** For all results of a note. With the inputs, it fits an event in any script. */
const RESULTS_LENGTH_MAX = 20_000;

export const cut = (text: string, lengthMax: number): string =>
  text.length <= lengthMax ? text : `${text.slice(0, lengthMax).toWellFormed()}…`;

/** Such as `rooms called hold({"room":12})`. */
export function callText(agent: string, effect: EffectRecord): string {
  const { name = calledName(effect), arguments: input = effect.input ?? "" } = effect.inTool ?? {};
  return `${agent} called ${name}(${cut(input, INPUT_LENGTH_MAX)})`;
}

/** What has become of a step whose calls are noted. */
type StepEnd = "waits" | "committed" | "stopped";

const WAITS = "The work on the message above waits, and goes on by itself.";
const NO_RESULT = "It has no result, and may have happened.";
/** For a tool that has begun, and has no recorded result. */
const UNFINISHED: Readonly<Record<StepEnd, string>> = {
  waits: "It has begun, and waits.",
  committed: "It has run. Its result is not recorded.",
  stopped: NO_RESULT,
};

interface NotedCall {
  readonly toolName: string;
  readonly input: Json;
  readonly output: ReturnType<typeof createToolOutput>;
  /** The same as text. */
  readonly line: string;
}

/**
 * Notes the calls of the task's open step, if its agent has instructions. A round of a model has
 * its calls in its own event. But a step that was written by hand, that has failed or that waits
 * has none, although its tools may have paid. Nor has a member of an ensemble.
 */
export function withCalls(
  app: Application,
  before: ConversationRecord,
  task: TaskRecord,
  end: StepEnd,
): ConversationRecord {
  const { tx } = app;
  const { step, strategy } = task;
  if (app.rehearsal || step === null) return before;
  if (strategy.kind !== "single" && !reportsAllCalls(tx, task)) return before;
  let conversation = before;
  for (const { member, agent } of step.members) {
    if (agent === null || tx.agent(agent)?.manifest.instructed === undefined) continue;
    const effects = tx
      .effects(task.id, step.n, member)
      .filter(({ readOnly }) => strategy.kind === "single" || readOnly !== true);
    if (selectCalls(effects).length > 0)
      conversation = withNote(app, conversation, {
        task: task.id,
        step: step.n,
        facts: {},
        ...describeCalls(tx, task, agent, effects, end),
      });
  }
  return conversation;
}

export const reportsAllCalls = (tx: StateReader, task: TaskRecord): boolean =>
  getDefaults(settingsOf(tx, versionFor(tx, task))).reportsAllCalls;

export function usesMemory(tx: StateReader, task: TaskRecord, { outcome }: EffectRecord): boolean {
  if (task.user === undefined || outcome?.kind !== "returned") return false;
  return outcome.isPrivate === true || userNamesIn(tx, task, outcome.facts ?? {}).length > 0;
}

function describeCalls(
  tx: StateReader,
  task: TaskRecord,
  agent: string,
  effects: readonly EffectRecord[],
  end: StepEnd,
): Pick<CallNote, "heading" | "calls" | "messages"> {
  const selected = selectCalls(effects);
  const lengthMax = Math.floor(RESULTS_LENGTH_MAX / Math.min(CALLS_SHOWN, selected.length));
  // What a tool without a record has read is not known, so its call is private if it could be.
  const isPrivate = (effect: EffectRecord): boolean =>
    effect.inTool === undefined
      ? usesMemory(tx, task, effect)
      : personOfTask(tx, task) !== undefined;
  const all = selected.map((effect) => ({
    ...describeCall(tx, agent, effect, end, lengthMax),
    isPrivate: isPrivate(effect),
  }));
  const shown = all.slice(-CALLS_SHOWN).map((call, i) => ({ ...call, toolCallId: String(i) }));
  const omitted = new Set(all.slice(0, -CALLS_SHOWN).map(({ toolName }) => toolName));
  const search = new CallSearch(tx);
  const ofCalledAgents = effects.flatMap(({ call, outcome, inTool }) =>
    call !== undefined && (outcome === null || inTool !== undefined)
      ? search.find(call, end !== "waits")
      : [],
  );
  const heading = [
    omitted.size > 0
      ? `Earlier calls of these tools are not shown: ${[...omitted].join(", ")}.`
      : "",
    search.reportToCaller(ofCalledAgents),
    end === "waits" ? WAITS : "",
  ]
    .filter((sentence) => sentence !== "")
    .join(" ");
  const messages: ConversationMessage[] = [
    {
      role: "assistant",
      by: agent,
      parts: shown.map(({ toolCallId, toolName, input }) => ({
        type: "tool-call",
        toolCallId,
        toolName,
        input,
      })),
    },
    {
      role: "tool",
      by: agent,
      parts: shown.map(({ toolCallId, toolName, output }) => ({
        type: "tool-result",
        toolCallId,
        toolName,
        output,
      })),
    },
    ...(heading === "" ? [] : [noteOf(heading)]),
  ];
  const privateIds = new Set(shown.filter((call) => call.isPrivate).map((call) => call.toolCallId));
  return {
    heading,
    // Everybody in the conversation gets the text.
    calls: all.map((call) =>
      call.isPrivate
        ? `${agent} called ${call.toolName}, which used the user's memory.`
        : call.line,
    ),
    messages: markPrivateParts(task.user ?? "", messages, privateIds),
  };
}

function describeCall(
  tx: StateReader,
  agent: string,
  effect: EffectRecord,
  end: StepEnd,
  lengthMax: number,
): NotedCall {
  const { inTool, outcome } = effect;
  const call = callOf(tx, effect);
  const hasAsked = outcome?.kind === "returned" && hasOnlyAsked(outcome.value);
  if (inTool === undefined && !hasAsked)
    return { ...call, output: resultOf(effect, lengthMax), line: lineOf(agent, effect, lengthMax) };
  // What the tool has done or asked inside stays hidden.
  return {
    ...call,
    output: createToolOutput(UNFINISHED[end], end === "stopped"),
    line: `${callText(agent, effect)}. ${UNFINISHED[end]}`,
  };
}

/**
 * One effect for each call. The first effect inside a tool without a record stands for that tool.
 */
function selectCalls(effects: readonly EffectRecord[]): readonly EffectRecord[] {
  const standing = effects.filter(({ undone, undoes }) => undone !== true && undoes === undefined);
  return standing.filter((effect) => {
    const { n, inTool } = effect;
    const later = effects.filter((other) => other.n > n);
    if (inTool !== undefined)
      return standing.find((one) => one.inTool?.toolCall === inTool.toolCall) === effect;
    return isShown(effect, later) && !isContinued(effect, effects);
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
    effect.inTool ?? approvedCall(effect) ?? {};
  const input = jsonBeginning(json.slice(0, INPUT_LENGTH_MAX).toWellFormed()) ?? {};
  if (effect.inTool !== undefined) return { toolName: name, input };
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
    outcome === null || doubt === true ? NO_RESULT : cut(outcome.error.message, lengthMax),
    true,
  );
}

/** Calls of tools and of agents, and approvals after which no tool was called. */
function isShown(effect: EffectRecord, later: readonly EffectRecord[]): boolean {
  const { call, toolCall, question } = effect;
  if (toolCall !== undefined && question !== null)
    return !later.some((other) => (other.inTool ?? other).toolCall === toolCall);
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
  if (outcome === null || doubt === true) return `${call}. ${NO_RESULT}`;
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
