/**
 * Writes into a step's journal the results that do not come from its worker: answers of people,
 * signals, ends of sleeps, and results of subagents. They can come at any time, so each gets a
 * sequence number (`seq`), and the step's next run receives them in that order. An effect is the
 * journal's record of one such call or wait.
 *
 * All results must fit the message that sends the step to a worker. If there is no room for a long
 * text, it is stored apart as a chunk, and the result refers to it.
 */
import {
  type BodyRef,
  type EffectOutcome,
  encodeCanonical,
  limits,
  SEQS_APART,
  seqOfOthers,
  utf8Bytes,
  utf8Length,
} from "@triad/protocol";
import type { EffectRecord, JournalRecord } from "../../records/effect-records.ts";
import { keys } from "../../records/keys.ts";
import type { Application } from "../../store/application.ts";
import {
  computeNextSeq,
  type JournalAddress,
  putJournal,
  readJournal,
} from "../../store/journal.ts";
import { noteResult } from "../../store/journal-index.ts";
import type { StateReader } from "../../store/state-reader.ts";

/** A subagent's result without its output. It consists mainly of the subagent's facts, as JSON. */
const SUBAGENT_RESULT_BYTES_MAX = 2 * limits.FACTS_BYTES_MAX;

/**
 * A result in two forms. `whole` is stored inline if it fits. Otherwise only `value` stays inline,
 * which is empty or has a subagent's metadata, and the long text `apart` becomes a chunk.
 */
export interface EffectResult {
  readonly whole: string;
  readonly value: string;
  readonly apart: string;
  readonly marks?: Pick<Extract<EffectOutcome, { kind: "returned" }>, "files" | "isPrivate">;
}

const HEAD_LENGTH = 128;

export const createResult = (value: string): EffectResult => ({
  whole: value,
  value: "",
  apart: value,
});

/** A result whose text is stored in chunks already. The journal keeps only a short beginning. */
export function createStoredResult(
  body: BodyRef,
  value = "",
): Extract<EffectOutcome, { kind: "returned" }> {
  return {
    kind: "returned",
    value,
    body: { ...body, head: body.head.slice(0, HEAD_LENGTH).toWellFormed() },
  };
}

/** @param lastStart the latest run of the step, for a step that may be over */
export function writeResult(
  app: Application,
  address: JournalAddress,
  effect: EffectRecord,
  result: EffectResult | EffectOutcome,
  lastStart = 0,
): void {
  const { task, step, member } = address;
  const journal = readJournal(app.tx, address);
  const outcome = "kind" in result ? result : storeInlineOrAsChunk(app, effect, result, journal);
  const openStep = app.tx.task(task)?.step;
  // The sequence number depends on the step's latest run. If the step's undo was postponed
  // (undo-passes.ts), another step may be open when a subagent's result arrives. The journal's
  // `putOffStart` then has the number of that run.
  const isOpen = openStep?.n === step && openStep.members.length - 1 === member;
  const putOffStart = isOpen ? undefined : journal.putOffStart;
  const start = Math.max(lastStart, putOffStart ?? openStep?.members[member]?.start ?? 0);
  if (outcome.kind === "returned") app.retain(outcome.body);
  const state = outcome.kind === "returned" ? "done" : "failed";
  const seq = chooseSeq(app.tx, address, journal, seqOfOthers(start));
  putJournal(app, address, { ...journal, bytes: journal.bytes + countOutcomeBytes(outcome) });
  noteResult(app, address, effect.n, seq);
  app.tx.put(keys.effect(task, step, member, effect.n), {
    ...effect,
    state,
    outcome,
    endedAt: app.at,
    seq,
  });
}

/**
 * The next number in the range of SEQS_APART that begins at `rangeStart`. The journal's index
 * (`fanOut`) has the last number, which saves reading all effects.
 */
function chooseSeq(
  tx: StateReader,
  address: JournalAddress,
  { fanOut }: JournalRecord,
  rangeStart: number,
): number {
  const rangeEnd = rangeStart + SEQS_APART;
  if (fanOut === undefined || fanOut.lastSeq > rangeEnd)
    return computeNextSeq(tx, address, rangeStart);
  return Math.min(rangeEnd, Math.max(rangeStart, fanOut.lastSeq) + 1);
}

function storeInlineOrAsChunk(
  app: Application,
  { name, n, approves }: EffectRecord,
  { whole, value, apart, marks = {} }: EffectResult,
  journal: JournalRecord,
): EffectOutcome {
  const usedBytes = journal.bytes + countJsonBytes(marks.files);
  const bytesLeft = limits.EFFECTS_BYTES_MAX - usedBytes;
  // The answer to an approval gets more inline room: the rules read it, and a denial may include a
  // reason.
  const inlineBytesMax = Math.max(
    approves === undefined ? limits.SMALL_RESULT_BYTES : limits.INPUT_SHOWN_BYTES_MAX,
    limits.INLINE_RESULTS_BYTES - usedBytes,
  );
  if (utf8Length(whole) <= Math.min(inlineBytesMax, bytesLeft))
    return { kind: "returned", value: whole, ...marks };
  const bytes = utf8Length(value);
  const bytesMax = Math.min(bytesLeft, SUBAGENT_RESULT_BYTES_MAX);
  if (bytes > bytesMax) {
    const message = `the facts that "${name}" (effect ${n}) returned have ${bytes} bytes; there is room for ${bytesMax} among the results of this step. Return large data as the output`;
    return { kind: "threw", error: { code: "TRIAD_EFFECTS_TOO_LARGE", message } };
  }
  if (apart === "") return { kind: "returned", value: whole, ...marks };
  const text = utf8Bytes(apart);
  const ref = app.sha256(text);
  const before = app.tx.chunk(ref);
  app.tx.put(keys.chunk(ref), { ...before, uses: before?.uses ?? 0, text: apart });
  return {
    ...createStoredResult({ ref, bytes: text.length, chunks: [ref], head: apart }, value),
    ...marks,
  };
}

export function countOutcomeBytes(outcome: EffectOutcome): number {
  if (outcome.kind === "threw") return encodeCanonical(outcome.error as never).length;
  let bytes = utf8Length(outcome.value);
  for (const field of [outcome.facts, outcome.readFacts, outcome.files, outcome.modelOutput])
    if (field !== undefined) bytes += countJsonBytes(field);
  return bytes;
}

const countJsonBytes = (value: object | undefined): number =>
  value === undefined ? 0 : utf8Length(JSON.stringify(value));
