/** Shows a state by colour, shape and word, so that no reader depends on one of them alone. */
import { isRetriedCall } from "@triad/protocol/internal";
import type { FailedCallView } from "@triad/protocol/words";

type Tone = "ok" | "run" | "warn" | "bad" | "off";

const SHAPES: Readonly<Record<Tone, string>> = {
  // A disc with a tick, a ring with a dot, a triangle, a square with a cross, and a bar.
  ok: "M8 1a7 7 0 1 0 0 14A7 7 0 0 0 8 1Zm3.7 5.2-4.4 5a.8.8 0 0 1-1.2 0L4.3 9.1l1.1-1.1 1.3 1.4 3.8-4.3Z",
  run: "M8 1a7 7 0 1 0 0 14A7 7 0 0 0 8 1Zm0 2a5 5 0 1 1 0 10A5 5 0 0 1 8 3Zm0 2.6a2.4 2.4 0 1 0 0 4.8 2.4 2.4 0 0 0 0-4.8Z",
  warn: "M8 1.2 15.4 14.4H.6Zm-.8 4.6v4.2h1.6V5.8Zm0 5.4v1.6h1.6v-1.6Z",
  bad: "M2 2h12v12H2Zm3.6 2.4L4.4 5.6 6.8 8l-2.4 2.4 1.2 1.2L8 9.2l2.4 2.4 1.2-1.2L9.2 8l2.4-2.4-1.2-1.2L8 6.8Z",
  off: "M2 6.6h12v2.8H2Z",
};

export function Shape({ tone, size = 14 }: { readonly tone: Tone; readonly size?: number }) {
  return (
    <svg
      class={`shape tone-${tone}`}
      viewBox="0 0 16 16"
      width={size}
      height={size}
      aria-hidden="true"
    >
      <path d={SHAPES[tone]} fill="currentColor" fill-rule="evenodd" />
    </svg>
  );
}

export function Badge({ tone, children }: { readonly tone: Tone; readonly children: string }) {
  return (
    <span class={`badge tone-${tone}`}>
      <Shape tone={tone} />
      {children}
    </span>
  );
}

const TASK_TONES: Readonly<Record<string, Tone>> = {
  running: "run",
  queued: "off",
  waiting: "warn",
  completed: "ok",
  failed: "bad",
  cancelled: "off",
  refused: "warn",
  expired: "bad",
};

export function toneOf(status: string): Tone {
  return TASK_TONES[status] ?? "off";
}

/** Any view of a task fits. */
interface TaskState {
  readonly status: string;
  readonly refusal?: string;
  readonly steeredBy?: string;
  readonly queued?: boolean;
  readonly sleepsUntil?: string;
  readonly waitsForPerson?: true;
}

/** @param isShort for a narrow column, beside which the row says what the task waits for */
export function TaskStatus({
  of: { status, refusal, steeredBy, queued, sleepsUntil, waitsForPerson },
  isShort = false,
}: {
  readonly of: TaskState;
  readonly isShort?: boolean;
}) {
  if (refusal !== undefined) return <Badge tone="warn">refused</Badge>;
  if (steeredBy !== undefined) return <Badge tone="off">taken over</Badge>;
  if (waitsForPerson)
    return <Badge tone="warn">{isShort ? "waiting" : "waiting for a person"}</Badge>;
  if (sleepsUntil !== undefined) return <Badge tone="off">sleeps</Badge>;
  const word = queued && status === "running" ? "queued" : status;
  return <Badge tone={toneOf(word)}>{word}</Badge>;
}

/** A failed call is red only if its task has failed too. */
export const getFailedCallClass = (call: FailedCallView, status: string): string =>
  isRetriedCall(call) ? "quiet" : toneOf(status) === "bad" ? "tone-bad" : "tone-warn";
