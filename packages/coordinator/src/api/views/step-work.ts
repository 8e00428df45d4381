/**
 * Lists a step's effects and its failed attempts for display. They come from the journal, which the
 * state keeps as long as the task. Only whole texts are read from the body store.
 */

import {
  type AttemptView,
  bodyHead,
  CHECK_STEP,
  type EffectOutcome,
  type EffectView,
  effectKind,
  type Json,
  kindOf,
  type StoredBody,
  type Usage,
  utf8Length,
} from "@triad/protocol";
import { iso } from "../../iso-time.ts";
import type { HistoryReader } from "../../ports.ts";
import type { EffectRecord, FailureRecord, TaskRecord } from "../../rules/state/records/records.ts";
import { listJournalSteps } from "../../rules/state/store/guardrail-state.ts";
import { readCalls } from "../../rules/state/tasks/call-states.ts";
import { calledView } from "./called-tasks.ts";
import { Pace } from "./pace.ts";
import { requestView } from "./request-view.ts";
import { shownValue } from "./shown-value.ts";

/** Size limits for one result shown in full, and for all such results of a step together. */
const VALUE_BYTES_MAX = 1024 * 1024;
const VALUES_BYTES_MAX: number = 8 * VALUE_BYTES_MAX;

export type ReadBody = (body: StoredBody) => Promise<string>;

export interface StepWork {
  readonly effects: readonly EffectView[];
  readonly failedAttempts: readonly AttemptView[];
}

const STATES = {
  intended: "running",
  done: "done",
  failed: "failed",
  asked: "waiting",
  released: "again",
} as const;

const membersOf = ({ strategy }: TaskRecord): number =>
  strategy.kind === "ensemble" ? strategy.agents : 1;

/** Returns both lists in chronological order. */
export async function stepWork(
  history: HistoryReader,
  task: TaskRecord,
  step: number,
  readBody: ReadBody,
  hasRequests: boolean = false,
): Promise<StepWork> {
  const effects: EffectView[] = [];
  const failedAttempts: AttemptView[] = [];
  const pace = new Pace();
  const room = { bytes: VALUES_BYTES_MAX };
  // If the step or the task is over, a question without an answer is no longer waiting.
  const isOver = step <= task.steps || task.phase === "ended";
  const places = listJournalSteps(task, step).flatMap((n) =>
    Array.from({ length: membersOf(task) }, (_, member) => ({ n, member })),
  );
  for (const { n, member } of places) {
    const calls = readCalls(history, task, n, member);
    const callStates = new Map(calls.map(({ effect, state }) => [effect.n, state]));
    for (const effect of history.effects(task.id, n, member)) {
      const callState = callStates.get(effect.n);
      const view = {
        ...(await effectView(effect, member, room, readBody)),
        ...(n === CHECK_STEP ? { inCheck: true as const } : {}),
      };
      const request = hasRequests
        ? await requestView(history, task.conversation, effect, readBody)
        : undefined;
      effects.push({
        ...view,
        ...(request && { request }),
        ...(callState && { callState }),
        ...(isOver && view.state === "waiting" ? { state: "running" } : {}),
        ...calledView(history, effect),
      });
      if (pace.took(effect.outcome?.kind === "returned" ? effect.outcome.value.length : 0))
        await pace.rest();
    }
    const { failures = 0 } = history.journal(task.id, n, member) ?? {};
    for (let k = 1; k <= failures; k++) {
      const failure = history.failure(task.id, n, member, k);
      if (failure !== undefined) failedAttempts.push(attemptView(failure, member));
    }
  }
  const began = ({ startedAt = "" }: EffectView): string => startedAt;
  return {
    effects: effects.sort((a, b) =>
      began(a) < began(b)
        ? -1
        : began(a) > began(b)
          ? 1
          : Number(b.inCheck ?? false) - Number(a.inCheck ?? false) ||
            a.member - b.member ||
            a.n - b.n,
    ),
    failedAttempts: failedAttempts.sort((a, b) =>
      a.endedAt < b.endedAt ? -1 : a.endedAt > b.endedAt ? 1 : 0,
    ),
  };
}

function attemptView(
  { attempt, agent, worker, startedAt, endedAt, error, stack }: FailureRecord,
  member: number,
): AttemptView {
  const times = { startedAt: iso(startedAt), endedAt: iso(endedAt) };
  return {
    member,
    attempt,
    agent,
    worker,
    ...times,
    error,
    ...(stack === undefined ? {} : { stack }),
  };
}

async function effectView(
  effect: EffectRecord,
  member: number,
  room: { bytes: number },
  readBody: ReadBody,
): Promise<EffectView> {
  const { n, name, state, attempt, input, question, answer, by, who, outcome, startedAt, endedAt } =
    effect;
  const ended = outcome === null ? {} : await outcomeView(outcome, room, readBody);
  return {
    n,
    member,
    name,
    kind: kindOf(effect),
    state: STATES[state],
    attempt,
    ...(input === undefined ? {} : { input }),
    ...(question === null ? {} : { question }),
    ...(answer?.choices === undefined ? {} : { choices: answer.choices }),
    ...(by === undefined ? {} : { answeredBy: by }),
    ...(who === undefined ? {} : { sentBy: who }),
    ...ended,
    ...(effectKind(effect).operation === "chat" ? answerNotes(ended.output) : {}),
    ...(outcome?.kind === "returned" && outcome.facts !== undefined
      ? { facts: outcome.facts }
      : {}),
    ...(startedAt === undefined ? {} : { startedAt: iso(startedAt) }),
    ...(endedAt === undefined ? {} : { endedAt: iso(endedAt) }),
  };
}

/** Returns the whole result, or its beginning if it is too large or unavailable now. */
async function outcomeView(
  outcome: EffectOutcome,
  room: { bytes: number },
  readBody: ReadBody,
): Promise<Pick<EffectView, "output" | "outputBytes" | "error" | "usage">> {
  if (outcome.kind === "threw") return { error: outcome.error };
  const bytes = outcome.body?.bytes ?? utf8Length(outcome.value);
  if (bytes <= Math.min(VALUE_BYTES_MAX, room.bytes)) {
    room.bytes -= bytes;
    const text =
      outcome.body === undefined
        ? outcome.value
        : await readBody(outcome.body).catch(() => undefined);
    const output = text === undefined ? undefined : shownValue(text);
    if (output !== undefined) return { output, ...usageOf(output) };
  }
  return { output: bodyHead(outcome.value), outputBytes: bytes };
}

function answerNotes(output: Json | undefined): Pick<EffectView, "fallback" | "isSummary"> {
  const { fallback, summaryUpTo } = fieldsOf(output);
  return {
    ...(typeof fallback === "string" ? { fallback } : {}),
    ...(summaryUpTo === undefined ? {} : { isSummary: true }),
  };
}

/** The usage that a model's answer reports. */
function usageOf(output: Json): { readonly usage?: Usage } {
  const { tokensIn, tokensOut, costUsd = 0, usage } = fieldsOf(output);
  const { inputTokens, outputTokens } = fieldsOf(usage);
  const [taken, given] = [countOf(tokensIn ?? inputTokens), countOf(tokensOut ?? outputTokens)];
  if (taken === undefined || given === undefined) return {};
  return {
    usage: {
      tokensIn: taken,
      tokensOut: given,
      costUsd: typeof costUsd === "number" ? costUsd : 0,
    },
  };
}

/** A number, or an object with a total as in the AI SDK. */
function countOf(value: Json | undefined): number | undefined {
  const count = typeof value === "number" ? value : fieldsOf(value)["total"];
  return typeof count === "number" && count >= 0 ? count : undefined;
}

function fieldsOf(value: Json | undefined): Readonly<Record<string, Json | undefined>> {
  return typeof value === "object" && value !== null && !Array.isArray(value)
    ? (value as Readonly<Record<string, Json>>)
    : {};
}
