/** Builds test data with defaults, so that a test states only what matters to it. */
import { hash } from "node:crypto";
import {
  type Dispatch,
  type DispatchBody,
  type DispatchItem,
  encodeDispatchBody,
  type FactsDelta,
  FEATURE_LEVEL,
  type StoredBody,
  type TranscriptEvent,
} from "@triad/protocol";
import { eventIdOf } from "../../src/index.ts";

export const sha256 = (bytes: Uint8Array): string => hash("sha256", bytes, "hex");

export function dispatchOf(
  fence: number,
  agent: string,
  input: string,
  more: Partial<Dispatch> = {},
): Dispatch {
  return {
    no: fence,
    fence,
    task: `t-${fence}`,
    step: 1,
    member: 0,
    attempt: 1,
    start: 1,
    alone: false,
    conversation: `c-${fence}`,
    agent,
    input,
    requires: {},
    facts: {},
    events: [],
    eventsTotal: 0,
    root: "",
    context: new Uint8Array(0),
    ensemble: false,
    level: FEATURE_LEVEL,
    ...more,
  };
}

/** A dispatch as sent to a thread. */
export function itemOf(
  fence: number,
  agent: string,
  input: string,
  more: Partial<Dispatch> & { readonly since?: number } = {},
): DispatchItem {
  const { since = 0, ...rest } = more;
  const { no, task, step, member, attempt, start, alone, conversation, ...others } = dispatchOf(
    fence,
    agent,
    input,
    rest,
  );
  const { agent: _, fence: __, ...contents } = others;
  const body: DispatchBody = { ...contents, since };
  return {
    no,
    fence,
    task,
    step,
    member,
    attempt,
    start,
    alone,
    conversation,
    agent,
    body: encodeDispatchBody(body),
  };
}

/** A transcript with a valid hash chain. Each line is a step of `by`. */
export function chainOf(
  lines: readonly {
    readonly by: string;
    readonly text: string;
    readonly body?: StoredBody;
    readonly facts?: FactsDelta;
  }[],
): TranscriptEvent[] {
  const events: TranscriptEvent[] = [];
  for (const [index, { by, text, body, facts = {} }] of lines.entries()) {
    const prev = events.at(-1)?.id ?? "";
    const stored = body === undefined ? {} : { body };
    const event = {
      seq: index + 1,
      prev,
      type: "step" as const,
      at: 1_000 + index,
      task: "t-0",
      step: index + 1,
      by,
      text,
      ...stored,
      facts,
    };
    events.push({ ...event, id: eventIdOf(event, sha256) });
  }
  return events;
}

/** Waits for a condition. The time limit only catches broken tests. */
export async function until(
  condition: () => boolean,
  what: string,
  withinMs = 60_000,
): Promise<void> {
  const untilMs = performance.now() + withinMs;
  while (!condition()) {
    if (performance.now() > untilMs) throw new Error(`waited in vain: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}
