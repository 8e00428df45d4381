/** Checks the messages that a step gives to actors and timers, and asks for a message's approval. */
import {
  type ActorMessage,
  ASK_HANDLER,
  checkActorKey,
  encodeActorMessage,
  limits,
  MESSAGE_APPROVAL,
  type Send,
  TriadError,
} from "@triad/protocol";
import type { AgentDefinition } from "../../authoring/define.ts";
import type { MessageApproval } from "../../authoring/loop-turn.ts";
import { NonRetryableError } from "../../authoring/non-retryable-error.ts";
import type { TimerOptions, Tool, Turn } from "../../authoring/turn.ts";
import type { EffectJournal } from "../../effects/journal/effect-journal.ts";
import { requestApproval, ToolRefused, wasApprovalRequested } from "../../tools/approval.ts";
import { invalid } from "../../tools/arguments.ts";

/** @throws TriadError unless the team has this actor, and the actor has this handler */
export function writeMessage(
  team: ReadonlyMap<string, AgentDefinition>,
  { name, key }: { readonly name: string; readonly key: unknown },
  handler: string,
  input: unknown,
): Omit<Send, "id"> {
  const agent = team.get(name);
  const handlers = agent?.handlers ?? (agent?.instructed && [ASK_HANDLER]);
  if (handlers === undefined) {
    const message = `turn.actor: the team has no actor "${name}", and no such agent with instructions`;
    throw new TriadError("TRIAD_AGENT_UNKNOWN", message, { isNonRetryable: true });
  }
  checkActorKey(name, key);
  checkHandler("turn.actor", name, handlers, handler);
  return { to: name, key, input: encodeActorMessage(handler, input) };
}

function checkHandler(
  method: string,
  actor: string,
  handlers: readonly string[],
  handler: string | undefined,
): asserts handler is string {
  if (handler !== undefined && handlers.includes(handler)) return;
  const given = handler === undefined ? "" : `, not "${handler}"`;
  throw invalid(method, `name a \`handler\` of "${actor}": ${handlers.join(", ")}${given}`);
}

/** The input of the task that the timer opens. */
export function writeTimerInput(
  { name, handlers }: AgentDefinition,
  { handler, input }: TimerOptions,
): string {
  if (handlers !== undefined) {
    checkHandler("turn.setTimer", name, handlers, handler);
    return encodeActorMessage(handler, input);
  }
  if (handler !== undefined) throw invalid("turn.setTimer", "only an actor has a `handler`");
  return typeof input === "string" ? input.toWellFormed() : (JSON.stringify(input) ?? "");
}

/**
 * Returns once the handler may run. The actor is free while a person is asked, so a handler that has
 * begun is not asked about any more, even if a deployment has added `needsApproval`.
 * @throws NonRetryableError if the person denies the message
 */
export async function approveMessage(
  turn: Turn,
  effects: EffectJournal,
  key: string,
  { handler, input }: ActorMessage,
  { needsApproval = false, answeredBy }: MessageApproval,
): Promise<void> {
  const isNeeded = (): boolean =>
    typeof needsApproval === "function" ? needsApproval(input as never) : needsApproval;
  const use = {
    name: `${turn.agent}.${handler}`.slice(0, limits.NAME_LENGTH_MAX),
    tool: { answeredBy } as Tool,
    input,
    get known(): unknown {
      return { key, input: (JSON.parse(turn.input) as ActorMessage).input };
    },
    toolCallId: MESSAGE_APPROVAL,
    id: MESSAGE_APPROVAL,
  };
  const ports = { effects, stepTurn: turn };
  const asks = effects.stepRun.inputNotes.hasRecordedCalls
    ? wasApprovalRequested(use, ports) === true
    : isNeeded();
  if (!asks) return;
  try {
    await requestApproval(use, ports);
  } catch (error) {
    throw error instanceof ToolRefused ? new NonRetryableError(error.message) : error;
  }
}
