/**
 * Collects a step's sends and its changes of timers, which are committed with its facts. A replay
 * skips a recorded tool. So a tool keeps its entries in a fact, which is recorded with its result and
 * dropped if it throws. That fact is taken out before the commit.
 */
import {
  type Dispatch,
  durationMs,
  type FactsDelta,
  limits,
  OUTBOX_FACT,
  type Send,
  type StepMessages,
  type TimerChange,
  TriadError,
  utf8Length,
} from "@triad/protocol";
import type { TimerOptions } from "../../authoring/turn.ts";
import { callMarks } from "../../effects/call-marks.ts";
import { hashJson } from "../../effects/input/call-input.ts";
import { isInReadOnlyCall } from "../../effects/read-only-call.ts";
import { invalid, parseTime } from "../../tools/arguments.ts";

/** Coordinators of an earlier level would drop the messages. */
const LEVEL = 11;
const ID_LENGTH = 32;

type Entry =
  /** `origin` is the idempotency key of the recorded tool that has sent the message. */
  { readonly send: Omit<Send, "id">; readonly origin?: string } | { readonly timer: TimerChange };

interface OutboxPorts {
  readonly dispatch: Dispatch;
  /** The facts of the tools whose results the step has got, in that order. */
  readToolFacts(): FactsDelta;
}

export const isOutboxFact = (name: string): boolean => name.startsWith(OUTBOX_FACT);

/** @throws TriadError unless this step may use actors and timers */
export function checkStepKind(method: string, dispatch: Dispatch): void {
  if ((dispatch.level ?? 0) < LEVEL) {
    const message = `${method}: actors and timers work once every coordinator of the cluster runs this version (see \`triad level\`).`;
    throw new TriadError("TRIAD_NOT_AVAILABLE", message);
  }
  if (dispatch.check !== undefined || dispatch.scored !== undefined)
    throw invalid(method, "an input guardrail or a score can't use actors or timers");
}

export class TurnOutbox {
  /** See `StepMessages.undo`. */
  undo: string | undefined;
  private readonly ports: OutboxPorts;
  private entries: Entry[] = [];
  private clearsTimers = false;
  private readonly collectedFacts = new Set<string>();
  /** For each run of a tool: its fact, and the entries so far. */
  private readonly ofTools = new WeakMap<object, { name: string; entries: Entry[] }>();
  private unrecordedToolCount = 0;

  constructor(ports: OutboxPorts) {
    this.ports = ports;
  }

  send(send: Omit<Send, "id">): void {
    // Stop would drop the message, although the application has saved the tool's result.
    if (this.ports.dispatch.chat !== undefined)
      throw invalid(
        "send",
        "a chat agent commits nothing until it ends, so call the handler instead",
      );
    const origin = callMarks.getStore()?.call?.key;
    this.add("send", { send, ...(origin !== undefined && { origin }) });
  }

  /** @param nowMs the time that "tomorrow" counts from */
  setTimer(
    name: string,
    input: string,
    { startAt, every }: TimerOptions,
    nowMs: () => number,
  ): void {
    const everyMs = every === undefined ? undefined : durationMs(every);
    if (every !== undefined && (everyMs ?? 0) < limits.TIMER_INTERVAL_MS_MIN) {
      const message = `turn.setTimer: \`every\` must be a duration of at least a second, such as "30m" or "1 day", not ${JSON.stringify(every)}`;
      throw new TriadError("TRIAD_INPUT_INVALID", message);
    }
    const first = startAt ?? everyMs;
    if (first === undefined) throw invalid("turn.setTimer", "it needs `startAt` or `every`");
    const time = parseTime("turn.setTimer", "`startAt`", first, nowMs);
    const start = "at" in time ? { at: Math.max(0, time.at) } : { inMs: Math.ceil(time.inMs) };
    const set = { ...start, ...(everyMs && { everyMs: Math.ceil(everyMs) }), input };
    this.changeTimer("turn.setTimer", { name, set });
  }

  changeTimer(method: string, timer: TimerChange): void {
    const { name } = timer;
    const lengthMax = limits.FACT_NAME_LENGTH_MAX;
    if (
      typeof name !== "string" ||
      name === "" ||
      name.length > lengthMax ||
      !name.isWellFormed()
    ) {
      const message = `${method}: the name must have 1 to ${lengthMax} characters`;
      throw new TriadError("TRIAD_INPUT_INVALID", message);
    }
    this.add(method, { timer });
  }

  clearTimers(): void {
    this.collectFromTools();
    this.entries = this.entries.filter((entry) => "send" in entry);
    this.clearsTimers = true;
  }

  private add(method: string, entry: Entry): void {
    checkStepKind(method, this.ports.dispatch);
    if (this.ports.dispatch.ensemble)
      throw invalid(
        method,
        "an ensemble can't use actors or timers, because each member would do so",
      );
    if (isInReadOnlyCall()) throw invalid(method, "this is a write, so remove `readOnly`");
    const marks = callMarks.getStore();
    if (marks?.getFacts === undefined) {
      if (marks?.call !== undefined)
        throw invalid(
          method,
          "a replay skips an effect's function, so call this before or after it",
        );
      this.collectFromTools();
      this.entries.push(entry);
      return;
    }

    const { getFacts, call } = marks;
    const ofTool = this.ofTools.get(getFacts) ?? {
      name: OUTBOX_FACT + (call?.key.slice(0, ID_LENGTH) ?? ++this.unrecordedToolCount),
      entries: [],
    };
    this.ofTools.set(getFacts, ofTool);
    ofTool.entries.push(entry);
    getFacts()[ofTool.name] = [...ofTool.entries] as never;
  }

  private collectFromTools(): void {
    for (const [source, entries] of Object.entries(this.ports.readToolFacts())) {
      if (!isOutboxFact(source) || this.collectedFacts.has(source)) continue;
      this.collectedFacts.add(source);
      for (const entry of entries as unknown as readonly Entry[])
        this.entries.push("timer" in entry ? { timer: { ...entry.timer, source } } : entry);
    }
  }

  /** Returns the field of the step's commit, and its size. @throws TriadError above a limit */
  finish(): { readonly messages: StepMessages; readonly bytes: number } {
    this.collectFromTools();
    const { task, step } = this.ports.dispatch;
    const sends: Send[] = [];
    const timers = new Map<string, TimerChange>();
    const counts = new Map<string, number>();
    for (const entry of this.entries) {
      if ("timer" in entry) {
        timers.set(entry.timer.name, entry.timer);
        continue;
      }
      // The id is the same if the step runs again after an undo, or if a tool's result is reused.
      const { send, origin = `${task} ${step}` } = entry;
      const content = JSON.stringify([origin, send.to, send.key, send.input]);
      counts.set(content, (counts.get(content) ?? 0) + 1);
      sends.push({
        id: hashJson([content, counts.get(content) ?? 0]).slice(0, ID_LENGTH),
        ...send,
      });
    }

    const messages = {
      sends,
      timers: [...timers.values()],
      ...(this.clearsTimers && { clearsTimers: true as const }),
      ...(this.undo !== undefined && { undo: this.undo }),
    };
    const bytes = utf8Length(JSON.stringify(messages));
    checkLimit("send", "messages", sends.length, limits.SENDS_MAX);
    checkLimit("change", "timers", timers.size, limits.TIMERS_MAX);
    checkLimit(
      "commit",
      "bytes of sends, timers and data for `undo`",
      bytes,
      limits.INLINE_BODY_BYTES_MAX,
    );
    return { messages, bytes };
  }
}

function checkLimit(verb: string, what: string, count: number, max: number): void {
  if (count <= max) return;
  const message = `a step may ${verb} ${max} ${what}, not ${count}`;
  throw new TriadError("TRIAD_STEP_INVALID", message, { isNonRetryable: true });
}
