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
import { describeIssues } from "../../authoring/answer-schema.ts";
import type { AgentDefinition } from "../../authoring/define.ts";
import type { MessageApproval } from "../../authoring/loop-turn.ts";
import { NonRetryableError } from "../../authoring/non-retryable-error.ts";
import type { TimerOptions, Tool, Turn } from "../../authoring/turn.ts";
import { CLOCK } from "../../clock.ts";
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

/**
 * Nobody waits for a send or a timer, so an input that its handler would reject fails the sender.
 * @throws TriadError TRIAD_INPUT_INVALID, unless the handler's schema is asynchronous
 */
export function checkMessage(actor: AgentDefinition | undefined, message: string): void {
  if (actor?.handlers === undefined) return;
  const parsed = actor.input?.["~standard"].validate(JSON.parse(message));
  // The actor runs an asynchronous schema again, and then reports its error.
  if (parsed instanceof Promise) return void parsed.catch(() => undefined);
  if (parsed?.issues === undefined) return;
  const problem = `the input does not fit the handler of actor "${actor.name}": ${describeIssues(parsed.issues).problem}`;
  throw new TriadError("TRIAD_INPUT_INVALID", problem, { isNonRetryable: true });
}

/**
 * Notices an effect's function that changes an actor's state, which a replay would skip. The handler's
 * other code runs only right after it has got a result, so any change at another time is the function's.
 */
export class StateGuard {
  private readonly read: () => string;
  private readonly countResults: () => number;
  private culprit: string | undefined;

  constructor(state: unknown, countResults: () => number) {
    this.read = () => JSON.stringify(state);
    this.countResults = countResults;
  }

  async watch<T>(effect: string, run: () => T): Promise<Awaited<T>> {
    const before = this.read();
    const running = run();
    if (this.read() !== before) this.culprit ??= effect;
    // The code that has started the effect may go on until this iteration of the event loop ends.
    let later: { readonly state: string; readonly results: number } | undefined;
    CLOCK.immediate(() => {
      later = { state: this.read(), results: this.countResults() };
    });
    const result = await running;
    if (later?.results === this.countResults() && later.state !== this.read())
      this.culprit ??= effect;
    return result;
  }

  /** Call this once an effect's result is recorded. @throws TriadError TRIAD_STEP_INVALID */
  check(): void {
    if (this.culprit === undefined) return;
    const message = `effect "${this.culprit}" has changed the actor's state, but a replay skips an effect's function; return a value, and change the state after the effect`;
    throw new TriadError("TRIAD_STEP_INVALID", message, { isNonRetryable: true });
  }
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
export function writeTimerInput(agent: AgentDefinition, { handler, input }: TimerOptions): string {
  const { name, handlers } = agent;
  if (handlers !== undefined) {
    checkHandler("turn.setTimer", name, handlers, handler);
    const message = encodeActorMessage(handler, input);
    checkMessage(agent, message);
    return message;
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
