/**
 * Converts the result of a call to the outcome that the log stores, within the log's size limits. A
 * small value is stored inline. A large one is stored in chunks outside the log, and the log holds
 * only a reference to them.
 */
import {
  type CommandResult,
  type EffectOutcome,
  errorFromBody,
  FACTS_ADVICE,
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
import type { RecordedFacts } from "../call.ts";
import type { CallMarks } from "../call-marks.ts";

/** How much of a value the log holds if the value is stored in chunks. */
export const BEGINNING_BYTES_MAX = 256;
/**
 * The estimated size of a reference to a value in chunks: its own fields, and one hash for each
 * chunk.
 */
const REFERENCE_BYTES = 160;
const HASH_BYTES = 68;
/** The length to which an error message is cut when the step's journal is nearly full. */
const SHORT_MESSAGE_LENGTH = 100;
/** Up to this size, a value that each step repeats is not worth the requests for a chunk. */
const REPEATED_BYTES_MAX = 2_048;

/**
 * Serializes a call's result. If it can't be stored, the outcome is an error that tells the author
 * what to return instead. That error has `isDone`, so that the call is not made again.
 * @param metadata what was collected while the call ran, such as the files that it has attached,
 * and whether it has read the user's private memory
 * @param needsFields see `valueToText`
 */
export function createOutcome(
  { name, facts: toolFacts }: { readonly name: string; readonly facts?: RecordedFacts | undefined },
  returned: unknown,
  metadata?: CallMarks,
  needsFields = false,
): EffectOutcome {
  const refuse = (reason: string, code = "TRIAD_BODY_INVALID", sizes = {}): EffectOutcome => {
    const message = `effect "${name}" was called, but its result can't be stored: ${reason}`;
    return { kind: "threw", error: { code, message, details: { isDone: true, ...sizes } } };
  };
  try {
    const {
      facts: toolChanges,
      overwritten,
      readFacts,
    } = metadata?.reusedChanges ?? toolFacts?.takeChanges() ?? {};
    const value = valueToText(returned, "result", needsFields);
    const bytes = utf8Length(value);
    // A call changes the conversation's facts in two ways: a tool's code sets them, and Triad
    // updates those that describe the workspace if the call has changed its files.
    const facts =
      metadata?.facts === undefined ? toolChanges : { ...toolChanges, ...metadata.facts };
    if (facts !== undefined && countFactBytes(facts, 0) > limits.FACTS_BYTES_MAX)
      return refuse(
        `it changed more than ${limits.FACTS_BYTES_MAX} bytes of facts. ${FACTS_ADVICE}`,
      );
    if (bytes <= limits.BODY_BYTES_MAX)
      return {
        kind: "returned",
        value,
        ...(facts === undefined ? {} : { facts }),
        ...(overwritten && { overwritten }),
        ...(readFacts && { readFacts }),
        ...toMetadataFields(metadata),
      };
    const bytesMax = limits.BODY_BYTES_MAX;
    const reason = `it has ${bytes} bytes, and at most ${bytesMax} are allowed. Return only what the step needs`;
    return refuse(reason, "TRIAD_BODY_TOO_LARGE", { bytes, bytesMax });
  } catch (error) {
    if (!(error instanceof UnstorableValue || error instanceof TriadError)) throw error;
    return refuse(`${error.message}. Return plain data instead`);
  }
}

const countJsonBytes = (value: object | undefined): number =>
  value === undefined ? 0 : utf8Length(JSON.stringify(value));

const toMetadataFields = ({ files = [], isPrivate = false }: Partial<CallMarks> = {}) => ({
  ...(files.length > 0 && { files }),
  ...(isPrivate && { isPrivate }),
});

/**
 * Reads the tokens and the cost of a model's response. `fallback` names the model that has
 * responded, if that was not the agent's first one.
 */
export function readUsage(response: unknown): {
  readonly usage?: Usage;
  readonly fallback?: string;
} {
  const { tokensIn, tokensOut, costUsd, fallback } = response as Partial<Usage> & {
    readonly fallback?: string;
  };
  if (tokensIn === undefined || tokensOut === undefined || costUsd === undefined) return {};
  return {
    usage: { tokensIn, tokensOut, costUsd },
    // The schema of the command EffectDone allows 512 characters for this name.
    ...(fallback === undefined ? {} : { fallback: fallback.slice(-512) }),
  };
}

/** The error for a command that the cluster has rejected. */
export function toRefusalError(result: CommandResult): TriadError {
  return errorFromBody({
    code: result.code ?? "TRIAD_INTERNAL",
    message: result.message ?? "the cluster refused the effect",
  });
}

/**
 * The byte budget for the outcomes that one step stores inline in the log. It is limited because a
 * replay gets all of them in one message.
 *
 * The budget starts at INLINE_RESULTS_BYTES (68 KiB). It grows by SMALL_RESULT_BYTES (640) with
 * each effect, so that a long step can still store small results and references. No single outcome
 * may use more than INLINE_BODY_BYTES_MAX (128 KiB).
 */
export class JournalBudget {
  private usedBytes = 0;
  private effectCount = 0;

  constructor(entries: readonly JournalEntry[]) {
    for (const { outcome, call } of entries) {
      // A subagent's result (`call` is set) uses the budget, but does not make it grow.
      if (call === undefined) this.add(countOutcomeBytes(outcome));
      else this.usedBytes += countOutcomeBytes(outcome);
    }
  }

  /**
   * Charges an outcome to the budget. Returns the outcome to record (`kept`) and its size.
   *
   * - An outcome that fits, or is no larger than a reference, stays inline as it is.
   * - An oversized value gets `isLarge`, and must be stored in chunks. Only its reference and its
   *   inline fields are charged.
   * - An oversized error can't be stored in chunks, so it is shortened. The size of a reference
   *   serves as the estimate for what remains.
   *
   * @param isRepeated many steps have the same value, so chunks are cheaper: they are stored once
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
    const inlineLimit = this.getInlineLimit(outcome, isRepeated);
    if (bytes <= Math.max(countReferenceBytes(0), inlineLimit)) {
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
   * Like `take`, but charges nothing. This is for a failed try, whose record the next one replaces.
   */
  takeTemporarily(outcome: EffectOutcome): ReturnType<JournalBudget["take"]> {
    const { usedBytes: bytes, effectCount: count } = this;
    const taken = this.take(outcome);
    this.usedBytes = bytes;
    this.effectCount = count;
    return taken;
  }

  private getInlineLimit({ kind }: EffectOutcome, isRepeated: boolean): number {
    if (kind === "returned")
      return isRepeated ? Math.min(REPEATED_BYTES_MAX, this.availableBytes) : this.availableBytes;
    // The step's code may depend on an error's details. So errors may exceed the budget, until the
    // step has used half of the hard limit for all its outcomes.
    const isBelowHalfOfLimit = this.usedBytes < limits.EFFECTS_BYTES_MAX / 2;
    return isBelowHalfOfLimit ? limits.INLINE_BODY_BYTES_MAX : this.availableBytes;
  }

  /**
   * Adds the result of a tool's `toModelOutput`, but only if it fits, because it can't be stored in
   * chunks.
   */
  addModelOutput(
    outcome: EffectOutcome,
    modelOutput: RecordedModelOutput | undefined,
  ): EffectOutcome {
    if (outcome.kind === "threw" || modelOutput === undefined) return outcome;
    const extended = { ...outcome, modelOutput };
    const minimumBytes =
      countReferenceBytes(countOutcomeBytes(extended)) + countExtraBytes(extended);
    return minimumBytes <= this.availableBytes ? extended : outcome;
  }

  /** The number of bytes that the next outcome may have. */
  private get availableBytes(): number {
    const bytes =
      limits.INLINE_RESULTS_BYTES + this.effectCount * limits.SMALL_RESULT_BYTES - this.usedBytes;
    return Math.min(limits.INLINE_BODY_BYTES_MAX, bytes);
  }

  private add(bytes: number): void {
    this.usedBytes += bytes;
    this.effectCount++;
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
  readFacts,
  files,
  modelOutput,
}: Extract<EffectOutcome, { kind: "returned" }>): number {
  return (
    countJsonBytes(facts) +
    countJsonBytes(readFacts) +
    countJsonBytes(files) +
    countJsonBytes(modelOutput)
  );
}

function countOutcomeBytes(outcome: EffectOutcome): number {
  if (outcome.kind === "threw") return utf8Length(JSON.stringify(outcome.error));
  return utf8Length(outcome.value) + countExtraBytes(outcome) + countJsonBytes(outcome.body);
}

/** Cuts the message and drops the details, except `isDone`, which prevents a repeat of the call. */
function shortenError({ code, message, details }: TaskError): TaskError {
  const isDone = typeof details === "object" && details !== null && "isDone" in details;
  return {
    code,
    message: truncateText(message, SHORT_MESSAGE_LENGTH),
    ...(isDone ? { details: { isDone: true } } : {}),
  };
}
