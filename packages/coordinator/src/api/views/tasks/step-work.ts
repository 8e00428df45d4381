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
import { iso } from "../../../iso-time.ts";
import type { HistoryReader } from "../../../ports.ts";
import { readWrite } from "../../../rules/state/ledger/writes.ts";
import type { EffectRecord, FailureRecord } from "../../../rules/state/records/effect-records.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import { listJournalSteps } from "../../../rules/state/store/guardrail-state.ts";
import type { JournalAddress } from "../../../rules/state/store/journal.ts";
import { readWholeInput } from "../../../rules/state/store/sent-texts.ts";
import type { StateReader } from "../../../rules/state/store/state-reader.ts";
import {
  listCalls,
  readStepState,
  type StepState,
} from "../../../rules/state/tasks/call-history/call-states.ts";
import { countMembers } from "../../../rules/state/tasks/execution/members.ts";
import { Pace } from "../pace.ts";
import { requestView } from "../request-view.ts";
import { shownValue } from "../shown-value.ts";
import { calledView } from "./called-tasks.ts";

/** Size limits for one result shown in full, and for all such results of a step together. */
const VALUE_BYTES_MAX = 1024 * 1024;
const VALUES_BYTES_MAX: number = 8 * VALUE_BYTES_MAX;

export type ReadBody = (body: StoredBody) => Promise<string>;

export interface StepWork {
  readonly effects: readonly EffectView[];
  readonly failedAttempts: readonly AttemptView[];
  /** If there are more effects: the `after` of the next page. */
  readonly next?: number;
}

export interface StepQuery {
  /** With what the model of each round was sent. */
  readonly hasRequests?: boolean | undefined;
  /** Only the effects with the next `limit` numbers after this one. */
  readonly after?: number | undefined;
  readonly limit?: number | undefined;
  /** No result is cut. Instead, the page ends early. */
  readonly isWhole?: boolean | undefined;
}

/** What is left of a page for results. */
interface PageBudget {
  bytes: number;
  readonly isWhole: boolean;
}

interface ListedEffect {
  readonly effect: EffectRecord;
  readonly member: number;
  readonly inCheck: boolean;
  readonly callState: EffectView["callState"];
}

/** The API's name for each stored state. A `released` effect will run again. */
export const EFFECT_STATES = {
  intended: "running",
  done: "done",
  failed: "failed",
  asked: "waiting",
  released: "again",
} as const;

/** Returns both lists in chronological order. */
export async function stepWork(
  history: HistoryReader,
  task: TaskRecord,
  step: number,
  readBody: ReadBody,
  {
    hasRequests = false,
    after = 0,
    limit = Number.POSITIVE_INFINITY,
    isWhole = false,
  }: StepQuery = {},
): Promise<StepWork> {
  const addresses = listJournalSteps(task, step).flatMap((n) =>
    Array.from({ length: countMembers(task) }, (_, member) => ({ task: task.id, step: n, member })),
  );
  const listed = (await listEffects(history, task, addresses)).filter(
    ({ effect }) => effect.n > after,
  );
  const effects: EffectView[] = [];
  const pace = new Pace();
  const budget: PageBudget = { bytes: VALUES_BYTES_MAX, isWhole };
  // If the step or the task is over, a question without an answer is no longer waiting.
  const isOver = step <= task.steps || task.phase === "ended";
  let last = after + limit;
  for (const { effect, member, inCheck, callState } of listed) {
    if (effect.n > last) break;
    const view = await effectView(
      await loadParts(applyDecision(history, effect), budget, readBody),
      member,
      budget,
      readBody,
    );
    const request = hasRequests
      ? await requestView(history, task.conversation, effect, readBody)
      : undefined;
    effects.push({
      ...view,
      ...(effect.inputTexts && { input: readWholeInput(history, effect) ?? "" }),
      ...(inCheck && { inCheck }),
      ...(request && { request }),
      ...(callState && { callState }),
      ...(isOver && view.state === "waiting" ? { state: "running" } : {}),
      ...calledView(history, effect),
    });
    if (budget.bytes < 0) last = effect.n;
    if (pace.shouldYield(effect.outcome?.kind === "returned" ? effect.outcome.value.length : 0))
      await pace.yield();
  }
  const failedAttempts = addresses.flatMap((place) => listFailedAttempts(history, place));
  const startTime = ({ startedAt = "" }: EffectView): string => startedAt;
  return {
    effects: effects.sort((a, b) =>
      startTime(a) < startTime(b)
        ? -1
        : startTime(a) > startTime(b)
          ? 1
          : Number(b.inCheck ?? false) - Number(a.inCheck ?? false) ||
            a.member - b.member ||
            a.n - b.n,
    ),
    ...(effects.length < listed.length && { next: last }),
    failedAttempts: failedAttempts.sort((a, b) =>
      a.endedAt < b.endedAt ? -1 : a.endedAt > b.endedAt ? 1 : 0,
    ),
  };
}

/** People see the result that an operator has found, although the step has got an error. */
function applyDecision(state: StateReader, effect: EffectRecord): EffectRecord {
  const { decided } = readWrite(state, effect);
  return decided?.kind === "returned" ? { ...effect, state: "done", outcome: decided } : effect;
}

/** Reads the effects in slices, because a step may have ten thousand. */
export async function readPacedStep(
  state: StateReader,
  task: TaskRecord,
  step: number,
  member: number,
  pace: Pace,
): Promise<StepState> {
  const { tx, work, isCommitted, unfinished } = readStepState(state, task, step, member);
  const effects: EffectRecord[] = [];
  for (const effect of state.iterateEffects(task.id, step, member)) {
    effects.push(effect);
    if (pace.shouldYield(effect.outcome?.kind === "returned" ? effect.outcome.value.length : 0))
      await pace.yield();
  }
  return { tx, task: task.id, work, isCommitted, unfinished, effects };
}

/** By their numbers. */
async function listEffects(
  history: HistoryReader,
  task: TaskRecord,
  addresses: readonly JournalAddress[],
): Promise<readonly ListedEffect[]> {
  const listed: ListedEffect[] = [];
  const pace = new Pace();
  for (const { step, member } of addresses) {
    const state = await readPacedStep(history, task, step, member, pace);
    const callStates = new Map(listCalls(state).map((call) => [call.effect.n, call.state]));
    for (const effect of state.effects)
      listed.push({
        effect,
        member,
        inCheck: step === CHECK_STEP,
        callState: callStates.get(effect.n),
      });
    if (pace.shouldYield(0, state.effects.length)) await pace.yield();
  }
  return listed.sort((a, b) => a.effect.n - b.effect.n);
}

function listFailedAttempts(
  history: HistoryReader,
  { task, step, member }: JournalAddress,
): readonly AttemptView[] {
  const { failures = 0 } = history.journal(task, step, member) ?? {};
  const records = Array.from(
    { length: failures },
    (_, k) => history.failure(task, step, member, k + 1) ?? [],
  );
  return records.flat().map((failure) => attemptView(failure, member));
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

/** Loads a long question and large facts, if the page has room for them. */
async function loadParts(
  effect: EffectRecord,
  budget: PageBudget,
  readBody: ReadBody,
): Promise<EffectRecord> {
  const { questionBody, outcome } = effect;
  const load = (body: StoredBody | undefined): Promise<string> | undefined => {
    if (body === undefined || (body.bytes > budget.bytes && !budget.isWhole)) return undefined;
    budget.bytes -= body.bytes;
    return readBody(body);
  };
  const question = (await load(questionBody)) ?? effect.question;
  if (outcome?.kind !== "returned" || outcome.factsBody === undefined)
    return { ...effect, question };
  const text = await load(outcome.factsBody);
  const notShown = Object.keys(outcome.facts ?? {}).map((name) => [
    name,
    "[not shown; ask with whole=true]",
  ]);
  return {
    ...effect,
    question,
    outcome: {
      ...outcome,
      facts: text === undefined ? Object.fromEntries(notShown) : JSON.parse(text),
    },
  };
}

async function effectView(
  effect: EffectRecord,
  member: number,
  budget: PageBudget,
  readBody: ReadBody,
): Promise<EffectView> {
  const { n, name, attempt, input, question, answer, by, who, startedAt, endedAt } = effect;
  const { outcome, state } = effect;
  // A call whose outcome is unknown keeps its error, also if nobody has answered its question.
  const outcomeFields =
    outcome === null
      ? { ...(effect.error && { error: effect.error }) }
      : await outcomeView(outcome, budget, readBody);
  return {
    n,
    member,
    name,
    kind: kindOf(effect),
    state: EFFECT_STATES[state],
    attempt,
    ...(input === undefined ? {} : { input }),
    ...(question === null ? {} : { question }),
    ...(answer?.choices === undefined ? {} : { choices: answer.choices }),
    ...(by === undefined ? {} : { answeredBy: by }),
    ...(who === undefined ? {} : { sentBy: who }),
    ...outcomeFields,
    ...(outcome?.kind === "threw" && effect.stack !== undefined && { stack: effect.stack }),
    ...(effectKind(effect).operation === "chat" ? answerNotes(outcomeFields.output) : {}),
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
  budget: PageBudget,
  readBody: ReadBody,
): Promise<Pick<EffectView, "output" | "outputBytes" | "error" | "usage">> {
  if (outcome.kind === "threw") return { error: outcome.error };
  const bytes = outcome.body?.bytes ?? utf8Length(outcome.value);
  if (budget.isWhole) {
    budget.bytes -= bytes;
    const text = outcome.body === undefined ? outcome.value : await readBody(outcome.body);
    const output = shownValue(text);
    return output === undefined ? { output: text } : { output, ...usageOf(output) };
  }
  if (bytes <= Math.min(VALUE_BYTES_MAX, budget.bytes)) {
    budget.bytes -= bytes;
    const text =
      outcome.body === undefined
        ? outcome.value
        : await readBody(outcome.body).catch(() => undefined);
    const output = text === undefined ? undefined : shownValue(text);
    if (output !== undefined) return { output, ...usageOf(output) };
  }
  return { output: outcome.body?.head ?? bodyHead(outcome.value), outputBytes: bytes };
}

export function answerNotes(output: Json | undefined): Pick<EffectView, "fallback" | "isSummary"> {
  const { fallback, summaryUpTo } = asRecord(output);
  return {
    ...(typeof fallback === "string" ? { fallback } : {}),
    ...(summaryUpTo === undefined ? {} : { isSummary: true }),
  };
}

/** The usage that a model's answer reports. */
export function usageOf(output: Json): { readonly usage?: Usage } {
  const { tokensIn, tokensOut, costUsd = 0, usage } = asRecord(output);
  const { inputTokens, outputTokens } = asRecord(usage);
  const [inputCount, outputCount] = [
    readTokenCount(tokensIn ?? inputTokens),
    readTokenCount(tokensOut ?? outputTokens),
  ];
  if (inputCount === undefined || outputCount === undefined) return {};
  return {
    usage: {
      tokensIn: inputCount,
      tokensOut: outputCount,
      costUsd: typeof costUsd === "number" ? costUsd : 0,
    },
  };
}

/** A number, or an object with a total as in the AI SDK. */
function readTokenCount(value: Json | undefined): number | undefined {
  const count = typeof value === "number" ? value : asRecord(value)["total"];
  return typeof count === "number" && count >= 0 ? count : undefined;
}

function asRecord(value: Json | undefined): Readonly<Record<string, Json | undefined>> {
  return typeof value === "object" && value !== null && !Array.isArray(value)
    ? (value as Readonly<Record<string, Json>>)
    : {};
}
