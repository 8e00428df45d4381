/** Tells a conversation what became of calls, where no step says it. The notes are for the models that read the conversation later. */
import { CLUSTER_VOICE, type FactsDelta, TOOL_PREFIX } from "@triad/protocol";
import type { Application } from "./application.ts";
import type { ConversationRecord, EffectRecord, TaskRecord } from "./records.ts";

export const CALLS_SHOWN = 32;
const INPUT_LENGTH_MAX = 500;
/** For all results of a note. With the inputs, it fits an event in any script. */
const RESULTS_LENGTH_MAX = 20_000;

const cut = (text: string, lengthMax: number): string => (text.length <= lengthMax ? text : `${text.slice(0, lengthMax).toWellFormed()}…`);

/** Such as `rooms called hold({"room":12})`. */
export function callText(agent: string, { name, input = "" }: EffectRecord): string {
  return `${agent} called ${name.startsWith(TOOL_PREFIX) ? name.slice(TOOL_PREFIX.length) : name}(${cut(input, INPUT_LENGTH_MAX)})`;
}

/**
 * Notes the calls of the task's open step, if its agent has instructions. A round of a model has its calls in its own event. But a step that was written by
 * hand, that has failed or that waits has none, although its tools may have paid.
 */
export function withCalls(
  app: Application,
  conversation: ConversationRecord,
  { id, step, strategy }: TaskRecord,
  heading: string,
): ConversationRecord {
  const agent = step?.members[0]?.agent;
  if (app.rehearsal || step === null || agent == null || strategy.kind !== "single") return conversation;
  if (app.tx.agent(agent)?.manifest.instructed === undefined) return conversation;
  const effects = app.tx
    .effects(id, step.n, 0)
    .filter((effect, i, all) => isShown(effect, all.slice(i + 1)) && effect.undone !== true && effect.undoes === undefined);
  const lengthMax = Math.floor(RESULTS_LENGTH_MAX / Math.min(CALLS_SHOWN, effects.length));
  const calls = effects.map((effect) => lineOf(agent, effect, lengthMax));
  return calls.length === 0 ? conversation : withNote(app, conversation, { task: id, step: step.n, heading, calls, facts: {} });
}

/** Calls of tools and of agents, and approvals after which no tool was called. */
function isShown({ name, call, toolCall, question }: EffectRecord, later: readonly EffectRecord[]): boolean {
  if (toolCall !== undefined && question !== null) return !later.some((effect) => effect.toolCall === toolCall);
  return name.startsWith(TOOL_PREFIX) || call !== undefined;
}

function lineOf(agent: string, effect: EffectRecord, lengthMax: number): string {
  const { question, outcome, doubt } = effect;
  if (question !== null) {
    return `${agent} asked a person: ${cut(question, INPUT_LENGTH_MAX)} ${answerOf(effect)}`;
  }
  const call = callText(agent, effect);
  if (outcome?.kind === "returned")
    return `${call}. Result: ${cut(outcome.body === undefined ? outcome.value : `${outcome.body.head}…`, lengthMax)}`;
  if (outcome === null || doubt === true) return `${call}. It has no result, and may have happened.`;
  return `${call}. It failed: ${JSON.stringify(cut(outcome.error.message, lengthMax))}`;
}

function answerOf({ outcome }: EffectRecord): string {
  if (outcome?.kind !== "returned") return "There is no answer yet, so the tool was not called.";
  if (outcome.value.startsWith('{"no":')) return `The answer was ${cut(outcome.value, INPUT_LENGTH_MAX)}.`;
  return outcome.value === '"no"' ? "The answer was no." : "The person allowed it, but the tool was not called yet.";
}

export interface CallNote {
  readonly task: string;
  readonly step: number;
  readonly heading: string;
  /** One line for each call, oldest first. */
  readonly calls: readonly string[];
  readonly facts: FactsDelta;
}

export function withNote(
  app: Application,
  conversation: ConversationRecord,
  { task, step, heading, calls, facts }: CallNote,
): ConversationRecord {
  const earlier = calls.length <= CALLS_SHOWN ? [] : [`${calls.length - CALLS_SHOWN} earlier calls, which are not listed`];
  const text = [...(heading === "" ? [] : [heading]), ...[...earlier, ...calls.slice(-CALLS_SHOWN)].map((call) => `- ${call}`)].join("\n");
  return app.append(conversation, { type: "observed", task, step, by: CLUSTER_VOICE, text, facts });
}
