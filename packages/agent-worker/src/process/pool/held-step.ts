/**
 * What a worker's main thread tracks of each step that it holds: its phase, its running calls, and
 * the live text that it has streamed, which is kept for readers who connect late.
 */
import {
  type DispatchItem,
  type EffectDone,
  type EffectIntended,
  effectKind,
  type LiveEvent,
  limits,
  SHOWN_LENGTH_MAX,
} from "@triad/protocol";
import type { LiveChannel } from "../../ports.ts";
import { splitDelta } from "./delta-pieces.ts";

/**
 * The most live text that is kept of a step, in UTF-16 units. If a step emits more, none is kept,
 * and a reader who connects late sees the text only once the log has it.
 */
const KEPT_LENGTH_MAX = 1_000_000;
/** One UTF-16 unit takes at most three bytes in UTF-8. */
const PIECE_LENGTH_MAX = Math.floor(limits.DELTA_BYTES_MAX / 3);

/**
 * A step that this worker received and that the leader has not answered for. Phases: waiting (in a
 * mailbox or for a thread) → running → settling (its command has been sent).
 */
export interface HeldStep {
  readonly dispatch: DispatchItem;
  phase: "waiting" | "running" | "settling";
  /** Set while the step runs. */
  thread: number | "alone" | undefined;
  /** The leader has voided the step. Nothing of it is sent any more. */
  aborted: boolean;
  /** Number of its next live event. */
  nextLive: number;
  /** The latest effect that this start has recorded. */
  lastEffect: number;
  /** The calls that its thread is making, by the numbers of their effects. */
  readonly runningCalls: Map<number, RunningCall>;
  /** What its agent has emitted, for readers who come late. Undefined if it was too much. */
  emitted: LiveEvent[] | undefined;
  emittedLength: number;
}

interface RunningCall {
  readonly name: string;
  /** It runs none of the author's code: it asks a model, or an MCP server for its tools. */
  readonly onlyWaits: boolean;
}

export function createHeldStep(dispatch: DispatchItem): HeldStep {
  return {
    dispatch,
    phase: "waiting",
    thread: undefined,
    aborted: false,
    nextLive: 0,
    lastEffect: 0,
    runningCalls: new Map(),
    emitted: [],
    emittedLength: 0,
  };
}

export function trackCall({ runningCalls }: HeldStep, command: EffectIntended | EffectDone): void {
  if (command.type === "EffectDone") {
    runningCalls.delete(command.n);
    return;
  }
  if (command.done !== undefined) runningCalls.delete(command.done[0]);
  const { endedBy, work } = effectKind(command);
  const onlyWaits = work === "model" || command.kind === "listing";
  if (endedBy === "worker") runningCalls.set(command.n, { name: command.name, onlyWaits });
}

/** Whether the step may be in its author's code, and so be what blocks or ends its thread. */
export function mayRunOwnCode({ runningCalls }: HeldStep): boolean {
  return runningCalls.size === 0 || [...runningCalls.values()].some(({ onlyWaits }) => !onlyWaits);
}

/** Builds the step's next live event, and keeps it. */
export function createLiveEvent(
  heldStep: HeldStep,
  worker: string,
  channel: "started" | LiveChannel,
  text: string,
): LiveEvent {
  const { task, fence, step, member, attempt, start, agent } = heldStep.dispatch;
  const after = heldStep.lastEffect === 0 ? {} : { after: heldStep.lastEffect };
  const live: LiveEvent = {
    kind: "live",
    task,
    fence,
    step,
    member,
    attempt,
    start,
    n: heldStep.nextLive++,
    agent,
    worker,
    ...buildTextFields(channel, text),
    ...after,
  };
  bufferEvent(heldStep, live);
  return live;
}

/** Only the answer's text goes into `text`. Other channels, such as reasoning, go into `beside`. */
function buildTextFields(
  channel: "started" | LiveChannel,
  text: string,
): Pick<LiveEvent, "event" | "text" | "beside"> {
  if (channel === "started" || channel === "delta") {
    return { event: channel, text };
  }
  const kind = channel === "chunks" ? ({ of: "parts", isChat: true } as const) : { of: channel };
  return { event: "delta", text: "", beside: { ...kind, text } };
}

/**
 * The text so far, for a coordinator that is about to stop the task.
 * @param to the id under which it listens
 */
export function listSentEvents(
  { dispatch, emitted = [] }: HeldStep,
  worker: string,
  to: string,
): readonly LiveEvent[] {
  const { fence, step, member, attempt, start, agent } = dispatch;
  const fullText = emitted.map(({ text }) => text).join("");
  const pieces =
    fullText === "" ? [""] : [...splitDelta(fullText.slice(0, SHOWN_LENGTH_MAX).toWellFormed())];
  const commonFields = {
    kind: "live",
    task: to,
    fence,
    step,
    member,
    attempt,
    start,
    event: "delta",
    agent,
    worker,
  } as const;
  // `n` counts down, so 0 marks the last piece.
  return pieces.map((text, i) => ({ ...commonFields, n: pieces.length - 1 - i, text }));
}

/**
 * Buffers an event for late readers, and merges consecutive deltas of one channel. A buffered event
 * covers the event numbers `from` to `n`.
 */
function bufferEvent(step: HeldStep, live: LiveEvent): void {
  step.emittedLength += (live.beside ?? live).text.length;
  if (step.emittedLength > KEPT_LENGTH_MAX) step.emitted = undefined;
  if (step.emitted === undefined) return;
  const last = step.emitted.at(-1);
  const text = `${(last?.beside ?? last)?.text ?? ""}${(live.beside ?? live).text}`;
  const canMerge =
    last?.event === "delta" &&
    last.beside?.of === live.beside?.of &&
    last.after === live.after &&
    text.length <= PIECE_LENGTH_MAX;
  if (canMerge)
    step.emitted[step.emitted.length - 1] = {
      ...last,
      n: live.n,
      ...(live.beside ? { beside: { ...live.beside, text } } : { text }),
    };
  else step.emitted.push({ ...live, from: live.n });
}
