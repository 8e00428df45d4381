/**
 * Writes into a step's journal the results that do not come from its worker: answers of people,
 * signals, ends of sleeps, and results of subagents. They can come at any time, so each gets a
 * sequence number (`seq`), and the step's next run receives them in that order. An effect is the
 * journal's record of one such call or wait.
 *
 * All results must fit the message that sends the step to a worker. If there is no room for a long
 * text, it is stored apart as a chunk, and the result refers to it. `fanOut` has separate totals
 * for the subagent calls.
 */
import {
  bodyHead,
  type EffectOutcome,
  encodeCanonical,
  limits,
  SEQS_APART,
  seqOfOthers,
  utf8Bytes,
  utf8Length,
} from "@triad/protocol";
import type { FanOutTotals, JournalRecord } from "../records/effect-records.ts";
import { keys } from "../records/keys.ts";
import type { EffectRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";
import { computeNextSeq, type JournalAddress, putJournal, readJournal } from "../store/journal.ts";
import type { StateReader } from "../store/state-reader.ts";

/**
 * A result in two forms. `whole` is used if it fits. Otherwise `value` stays inline, and `apart`
 * becomes a chunk.
 */
export interface EffectResult {
  readonly whole: string;
  readonly value: string;
  readonly apart: string;
  readonly marks?: Pick<Extract<EffectOutcome, { kind: "returned" }>, "files" | "isPrivate">;
}

/**
 * Kept free for each effect that the step may still make, and for each running call: a reference,
 * and what a called task returns beside its output.
 */
const REFERENCE_BYTES = 640;
const HEAD_LENGTH = 128;

export const createResult = (value: string): EffectResult => ({
  whole: value,
  value: "",
  apart: value,
});

export function writeResult(
  app: Application,
  place: JournalAddress,
  effect: EffectRecord,
  result: EffectResult | EffectOutcome,
): void {
  const { task, step, member } = place;
  const journal = readJournal(app.tx, place);
  const outcome = "kind" in result ? result : storeInlineOrAsChunk(app, effect, result, journal);
  const start = app.tx.task(task)?.step?.members[member]?.start ?? 0;
  if (outcome.kind === "returned") app.retain(outcome.body);
  const state = outcome.kind === "returned" ? "done" : "failed";
  const seq = chooseSeq(app.tx, place, journal, seqOfOthers(start));
  const { fanOut, ...totals } = addOutcomeBytes(journal, effect, countOutcomeBytes(outcome));
  // For a step that a worker keeps in memory, `news` lists the results that it has yet to get.
  const news = fanOut?.news && { news: [...new Set([...fanOut.news, effect.n])] };
  putJournal(app, place, {
    ...totals,
    ...(fanOut && { fanOut: { ...fanOut, ...news, lastSeq: Math.max(fanOut.lastSeq, seq) } }),
  });
  app.tx.put(keys.effect(task, step, member, effect.n), {
    ...effect,
    state,
    outcome,
    endedAt: app.at,
    seq,
  });
}

/**
 * The next number in the range of SEQS_APART that begins at `from`. A fan-out stores its last
 * number, which saves reading all its effects.
 */
function chooseSeq(
  tx: StateReader,
  place: JournalAddress,
  { fanOut }: JournalRecord,
  from: number,
): number {
  const rangeEnd = from + SEQS_APART;
  if (fanOut === undefined || fanOut.lastSeq > rangeEnd) return computeNextSeq(tx, place, from);
  return Math.min(rangeEnd, Math.max(from, fanOut.lastSeq) + 1);
}

/** The totals of a step that has none yet. */
export function computeFanOutTotals(
  tx: StateReader,
  { task, step, member }: JournalAddress,
): FanOutTotals {
  const effects = tx.effects(task, step, member);
  const calls = effects.filter(({ call }) => call !== undefined);
  return {
    count: calls.filter(({ undoes }) => undoes === undefined).length,
    bytes: calls.reduce(
      (sum, { outcome }) => sum + (outcome === null ? 0 : countOutcomeBytes(outcome)),
      0,
    ),
    lastSeq: Math.max(0, ...effects.map(({ seq = 0 }) => seq)),
    asked: effects.filter(({ state }) => state === "asked").map(({ n }) => n),
  };
}

/** @param bytes negative if the effect loses its outcome */
export function addOutcomeBytes(
  journal: JournalRecord,
  { call }: EffectRecord,
  bytes: number,
): JournalRecord {
  const { fanOut } = journal;
  const sum = { ...journal, bytes: journal.bytes + bytes };
  if (fanOut === undefined || call === undefined) return sum;
  return { ...sum, fanOut: { ...fanOut, bytes: fanOut.bytes + bytes } };
}

/** The size of the results without those of subagents, which have a limit of their own. */
export const countOwnBytes = ({ bytes, fanOut }: JournalRecord): number =>
  bytes - (fanOut?.bytes ?? 0);

function storeInlineOrAsChunk(
  app: Application,
  { name, n, call: calledTaskId }: EffectRecord,
  { whole, value, apart, marks = {} }: EffectResult,
  journal: JournalRecord,
): EffectOutcome {
  const { fanOut } = journal;
  const hasOwnLimit = calledTaskId !== undefined && fanOut !== undefined;
  const freeBytes = hasOwnLimit
    ? limits.CALL_RESULTS_BYTES_MAX - fanOut.bytes
    : limits.EFFECTS_BYTES_MAX - countOwnBytes(journal);
  const fileBytes = countJsonBytes(marks.files);
  const bytesLeft = freeBytes - fileBytes;
  const effectCount = hasOwnLimit ? journal.count : journal.count - (fanOut?.count ?? 0);
  const resultsToCome = Math.max(0, limits.EFFECTS_MAX - effectCount) + (journal.calls ?? 0);
  const inlineBytesMax = Math.min(
    limits.INLINE_BODY_BYTES_MAX,
    limits.EFFECTS_BYTES_MAX - journal.bytes - fileBytes - resultsToCome * REFERENCE_BYTES,
  );
  // A result that is no larger than a reference would gain nothing from a chunk.
  if (
    utf8Length(whole) <= Math.max(REFERENCE_BYTES, inlineBytesMax) &&
    (marks.files === undefined || bytesLeft >= 0)
  )
    return { kind: "returned", value: whole, ...marks };
  const bytes = utf8Length(value);
  if (bytes > Math.min(limits.INLINE_BODY_BYTES_MAX, bytesLeft)) {
    const message = `the facts that "${name}" (effect ${n}) returned have ${bytes} bytes; there is room for ${bytesLeft} among the results of this step`;
    return { kind: "threw", error: { code: "TRIAD_EFFECTS_TOO_LARGE", message } };
  }
  const text = utf8Bytes(apart);
  const ref = app.sha256(text);
  const before = app.tx.chunk(ref);
  app.tx.put(keys.chunk(ref), { ...before, uses: before?.uses ?? 0, text: apart });
  return {
    kind: "returned",
    value,
    ...marks,
    body: { ref, bytes: text.length, chunks: [ref], head: bodyHead(apart).slice(0, HEAD_LENGTH) },
  };
}

export function countOutcomeBytes(outcome: EffectOutcome): number {
  if (outcome.kind === "threw") return encodeCanonical(outcome.error as never).length;
  return (
    utf8Length(outcome.value) +
    countJsonBytes(outcome.facts) +
    countJsonBytes(outcome.files) +
    countJsonBytes(outcome.modelOutput)
  );
}

const countJsonBytes = (value: object | undefined): number =>
  value === undefined ? 0 : utf8Length(JSON.stringify(value));
