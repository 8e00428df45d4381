/** Tells a conversation what became of calls, where no step says it. The notes are for the models that read the conversation later. */
import { CLUSTER_VOICE, type FactsDelta, TOOL_PREFIX } from "@triad/protocol";
import type { Application } from "./application.ts";
import type { ConversationRecord, EffectRecord } from "./records.ts";

const CALLS_SHOWN = 32;
const INPUT_LENGTH_MAX = 500;

/** Such as `rooms called hold({"room":12})`. */
export function callText(agent: string, { name, input = "" }: EffectRecord): string {
  const shown = input.length <= INPUT_LENGTH_MAX ? input : `${input.slice(0, INPUT_LENGTH_MAX).toWellFormed()}…`;
  return `${agent} called ${name.startsWith(TOOL_PREFIX) ? name.slice(TOOL_PREFIX.length) : name}(${shown})`;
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
  const text = [heading, ...[...earlier, ...calls.slice(-CALLS_SHOWN)].map((call) => `- ${call}`)].join("\n");
  return app.append(conversation, { type: "observed", task, step, by: CLUSTER_VOICE, text, facts });
}
