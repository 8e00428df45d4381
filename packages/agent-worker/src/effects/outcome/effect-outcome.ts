/**
 * Converts the result of a call to the outcome that the log stores, within the log's size limits.
 */
import {
  type CommandResult,
  type Defaults,
  type EffectOutcome,
  errorFromBody,
  FACTS_ADVICE,
  type FactsDelta,
  type JournalEntry,
  limits,
  type RecordedModelOutput,
  type TaskError,
  TriadError,
  truncateText,
  type Usage,
  utf8Length,
} from "@triad/protocol";
import { countFactBytes } from "../../authoring/results/step-result.ts";
import { UnstorableValue, valueToText } from "../../authoring/results/stored-value.ts";
import { type FactsSize, measureSmallFacts } from "../compat/small-values.ts";
import type { EffectCall } from "../effect-call.ts";
import type { CallMarks } from "../journal/call-marks.ts";

/** How much of a value the log holds if the value is stored in chunks. */
export const BEGINNING_BYTES_MAX = 256;
/**
 * The estimated size of a reference to a value in chunks: its own fields, and one hash for each
 * chunk.
 */
const REFERENCE_BYTES = 160;
const HASH_BYTES = 68;
/** The length to which an error message is cut when the step's journal is nearly full. */
const SHORT_LENGTH = 100;
/** Up to this size, a value that each step repeats is not worth the requests for a chunk. */
const REPEATED_BYTES_MAX = 2_048;

/**
 * If the result can't be stored, the outcome is an error that tells the author what to return
 * instead. That error is marked with `isDone`, so that the call is not made again.
 */
export function createOutcome(
  { name, facts: own }: Pick<EffectCall, "name" | "facts">,
  returned: unknown,
  marks?: CallMarks,
  defaults?: Defaults,
): EffectOutcome {
  const happened = `effect "${name}" was called, but its result can't be stored`;
  try {
    const { facts: changes, overwritten } = own?.takeChanges() ?? {};
    const value = valueToText(returned, "result");
    const bytes = utf8Length(value);
    const facts = marks?.facts === undefined ? changes : { ...changes, ...marks.facts };
    const { bytes: factBytes, bytesMax: factBytesMax } = defaults?.allowsLargeValues
      ? measureFacts(facts)
      : measureSmallFacts(facts);
    if (factBytes > factBytesMax) {
      const message = `${happened}: it changed more than ${factBytesMax} bytes of facts. ${FACTS_ADVICE}`;
      return {
        kind: "threw",
        error: { code: "TRIAD_BODY_INVALID", message, details: { isDone: true } },
      };
    }
    if (bytes <= limits.BODY_BYTES_MAX)
      return {
        kind: "returned",
        value,
        ...(facts === undefined ? {} : { facts }),
        ...(overwritten && { overwritten }),
        ...toMarkFields(marks),
      };
    const message = `${happened}: it has ${bytes} bytes, and at most ${limits.BODY_BYTES_MAX} are allowed. Return only what the step needs`;
    return {
      kind: "threw",
      error: {
        code: "TRIAD_BODY_TOO_LARGE",
        message,
        details: { isDone: true, bytes, bytesMax: limits.BODY_BYTES_MAX },
      },
    };
  } catch (error) {
    if (!(error instanceof UnstorableValue || error instanceof TriadError)) throw error;
    const message = `${happened}: ${error.message}. Return plain data instead`;
    return {
      kind: "threw",
      error: { code: "TRIAD_BODY_INVALID", message, details: { isDone: true } },
    };
  }
}

const measureFacts = (facts: FactsDelta | undefined): FactsSize => ({
  bytes: facts === undefined ? 0 : countFactBytes(facts, 0),
  bytesMax: limits.FACTS_BYTES_MAX,
});

const countJsonBytes = (value: object | undefined): number =>
  value === undefined ? 0 : utf8Length(JSON.stringify(value));

const toMarkFields = ({ files = [], isPrivate = false }: Partial<CallMarks> = {}) => ({
  ...(files.length > 0 && { files }),
  ...(isPrivate && { isPrivate }),
});

/** Tokens and cost of a model's answer, as reported by the code that asked the model. */
export function readUsage(answer: unknown): { readonly usage?: Usage; readonly fallback?: string } {
  const { tokensIn, tokensOut, costUsd, fallback } = answer as Partial<Usage> & {
    readonly fallback?: string;
  };
  if (tokensIn === undefined || tokensOut === undefined || costUsd === undefined) return {};
  return {
    usage: { tokensIn, tokensOut, costUsd },
    ...(fallback === undefined ? {} : { fallback: fallback.slice(-512) }),
  };
}

/**
 * Whether the call has succeeded, and is recorded as an error only because of an unstorable result.
 */
export function wasMade(outcome: EffectOutcome): boolean {
  if (outcome.kind !== "threw") return false;
  const { details } = outcome.error;
  return (
    typeof details === "object" &&
    details !== null &&
    "isDone" in details &&
    details.isDone === true
  );
}

/** The error for a command that the cluster has rejected. */
export function toRefusalError(result: CommandResult): TriadError {
  return errorFromBody({
    code: result.code ?? "TRIAD_INTERNAL",
    message: result.message ?? "the cluster refused the effect",
  });
}

/**
 * Tracks how much room a step's outcomes take in the log. The total is limited, because the
 * dispatch of a replay carries all of them in one message.
 */
export class JournalRoom {
  private bytes = 0;
  private count = 0;

  constructor(entries: readonly JournalEntry[]) {
    for (const { outcome, call } of entries) {
      // The call of a subagent takes room, but does not earn the allowance that each effect adds.
      if (call === undefined) this.add(countOutcomeBytes(outcome));
      else this.bytes += countOutcomeBytes(outcome);
    }
  }

  /**
   * Fits the outcome into the room that is left. If `isLarge` is set in the result, the value is
   * too large and must be stored in chunks.
   * @param isRepeated many steps have the same value, so chunks are cheaper: they are stored only
   *   once
   */
  take(
    outcome: EffectOutcome,
    isRepeated = false,
  ): {
    readonly kept: EffectOutcome;
    readonly bytes: number;
    readonly isLarge: boolean;
  } {
    const bytes = countOutcomeBytes(outcome);
    const room = this.findRoom(outcome, isRepeated);
    if (bytes <= Math.max(countReferenceBytes(0), room)) {
      this.add(bytes);
      return { kept: outcome, bytes, isLarge: false };
    }
    this.add(
      countReferenceBytes(bytes) + (outcome.kind === "returned" ? countExtraBytes(outcome) : 0),
    );
    if (outcome.kind === "returned") return { kept: outcome, bytes, isLarge: true };
    return {
      kept: { ...outcome, error: shortenError(outcome.error) },
      bytes: countReferenceBytes(0),
      isLarge: false,
    };
  }

  /**
   * Like `take`, but uses up no room. This is for a failed try, whose record the next one replaces.
   */
  takeTemporarily(outcome: EffectOutcome): ReturnType<JournalRoom["take"]> {
    const { bytes, count } = this;
    const taken = this.take(outcome);
    this.bytes = bytes;
    this.count = count;
    return taken;
  }

  private findRoom({ kind }: EffectOutcome, isRepeated: boolean): number {
    if (kind === "returned")
      return isRepeated ? Math.min(REPEATED_BYTES_MAX, this.available) : this.available;
    // An error can't be stored in chunks, and the step's code may depend on its details.
    const hasRoom = this.bytes < limits.EFFECTS_BYTES_MAX / 2;
    return hasRoom ? limits.INLINE_BODY_BYTES_MAX : this.available;
  }

  /** Adds the output only if it fits, because it can't be stored in chunks. */
  addModelOutput(
    outcome: EffectOutcome,
    modelOutput: RecordedModelOutput | undefined,
  ): EffectOutcome {
    if (outcome.kind === "threw" || modelOutput === undefined) return outcome;
    const extended = { ...outcome, modelOutput };
    const leastBytes = countReferenceBytes(countOutcomeBytes(extended)) + countExtraBytes(extended);
    return leastBytes <= this.available ? extended : outcome;
  }

  /** The number of bytes that the next outcome may have. */
  private get available(): number {
    // Each effect adds room for a small result.
    const bytes = limits.INLINE_RESULTS_BYTES + this.count * limits.SMALL_RESULT_BYTES - this.bytes;
    return Math.min(limits.INLINE_BODY_BYTES_MAX, bytes);
  }

  private add(bytes: number): void {
    this.bytes += bytes;
    this.count++;
  }
}

function countReferenceBytes(bytes: number): number {
  return (
    REFERENCE_BYTES +
    BEGINNING_BYTES_MAX +
    Math.max(1, Math.ceil(bytes / limits.CHUNK_BYTES_MAX)) * HASH_BYTES
  );
}

/** What stays in the log even if the value is stored in chunks. */
function countExtraBytes({
  facts,
  files,
  modelOutput,
}: Extract<EffectOutcome, { kind: "returned" }>): number {
  return countJsonBytes(facts) + countJsonBytes(files) + countJsonBytes(modelOutput);
}

function countOutcomeBytes(outcome: EffectOutcome): number {
  if (outcome.kind === "threw") return utf8Length(JSON.stringify(outcome.error));
  return utf8Length(outcome.value) + countExtraBytes(outcome) + countJsonBytes(outcome.body);
}

/** Drops the details, except for the mark `isDone`, which prevents a repeat of the call. */
function shortenError({ code, message, details }: TaskError): TaskError {
  const isDone = typeof details === "object" && details !== null && "isDone" in details;
  return {
    code,
    message: truncateText(message, SHORT_LENGTH),
    ...(isDone ? { details: { isDone: true } } : {}),
  };
}
