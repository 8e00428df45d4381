/**
 * Describes one call of a tool (`ToolUse`), and what the call needs from its step (`ToolPorts`).
 * Also has the rules for what an approval covers, and for which errors the model gets to read.
 */
import { isErrorCode, messageOf, type OnDoubt } from "@triad/protocol";
import type { ModelMessage } from "ai";
import { readOnDoubt } from "../authoring/tool-fields.ts";
import type { Tool, ToolCallOptions, Turn } from "../authoring/turn.ts";
import type { CallHooks, RecordedToolCall, RulesOfTool } from "../effects/call.ts";
import type { StepJournal } from "../effects/journal/ports.ts";
import type { CallOrder, OrderedCall } from "../effects/order/call-order.ts";
import { ALREADY_BEGUN, BLOCKED_CALL } from "../effects/prevented-calls.ts";
import type { CallTimeouts } from "../effects/timeouts/call-timeouts.ts";
import { type RequestedCall, requestRetryApproval, ToolRefused } from "./approval.ts";
import type { RateLimitPorts } from "./call-limits.ts";
import { digestCall, type EqualCalls, type InnerWrite } from "./equal-calls.ts";
import type { ToolFacts } from "./facts/tool-facts.ts";
import type { ModelOutput } from "./model-output.ts";
import type { CallObserver, UnrecordedCounts } from "./observe-call.ts";
import type { ResultFilePorts } from "./result-files.ts";

export interface ToolPorts extends RateLimitPorts, ResultFilePorts {
  readonly effects: StepJournal;
  readonly callTimeouts: CallTimeouts;
  readonly toolFacts: ToolFacts;
  readonly equalCalls: EqualCalls;
  readonly unrecordedCounts: UnrecordedCounts;
  /** An operator runs the step as a trial, so each tool without `readOnly` needs their approval. */
  readonly isStaffTry: boolean;
  readonly stepTurn: Turn;
  readonly observeCall: CallObserver;
  warn(message: string): void;
  /** @param toolCall the model's id for the call that has yielded this value */
  progress(toolCall: string, output: unknown): void;
}

export interface ToolUse extends RequestedCall {
  /** Options that the AI SDK passes to the tool with its input. */
  readonly options?: Partial<ToolCallOptions>;
  /** The policy for a call whose outcome is unknown. */
  readonly onDoubt?: OnDoubt | undefined;
  /** The tool's `messages`, unless `options` has them. Few tools read them. */
  readonly getMessages?: () => ModelMessage[];
  readonly modelOutput?: ModelOutput | undefined;
  /** Called if the result is that of an earlier call, to tell the model. */
  readonly onReused?: () => void;
  /**
   * Gets notes for the model, such as that the call has shared an earlier call's idempotency key.
   */
  readonly onKeyNotes?: RulesOfTool["onKeyNotes"];
  readonly onRun?: CallHooks["onRun"];
  readonly onRecord?: CallHooks["onRecord"];
  readonly key?: string | undefined;
  readonly content?: Pick<RecordedToolCall, "contentId" | "stableInput"> | undefined;
  /**
   * For a call inside a tool: it shares an idempotency key only with calls that have this digest.
   */
  readonly keyDigest?: string | undefined;
  readonly innerWrite?: InnerWrite | undefined;
  /** Called if a parallel call has changed these facts too, and one change is lost. */
  readonly onFactsLost?: (names: readonly string[]) => void;
  /** A person has approved this call. */
  readonly isApproved?: true;
  /** Set if the person who approved the call has changed its arguments. */
  readonly edit?: RulesOfTool["edit"];
  /** The call's position among the calls of its round. */
  readonly ordered?: OrderedCall | undefined;
}

export const addToOrder = (order: CallOrder, { readOnly, effect }: Tool): OrderedCall =>
  order.add({ isReadOnly: readOnly === true, isRecorded: effect !== false });

/** What a tool's call and the effects inside it have in common. */
export function describeRules(use: ToolUse, ports: ToolPorts): RulesOfTool {
  const { tool, onDoubt = readOnDoubt(tool), isApproved, edit, onKeyNotes } = use;
  return {
    isReadOnly: tool.readOnly === true,
    hasOnDoubt: onDoubt !== undefined,
    approveAgain: isApproved && ((id) => requestRetryApproval(use, id, ports)),
    edit,
    onKeyNotes,
  };
}

/** Identifies a call by its tool's name and its input as the log records it (`known`). */
export const digestUse = ({ name, input, known = input }: ToolUse): string =>
  digestCall(name, known);

/** Codes of errors of the journal, of the end of the step, and of wrong use by the author. */
const STEP_ENDING_CODES: ReadonlySet<string> = new Set([
  "TRIAD_STEP_INVALID",
  "TRIAD_CANCELLED",
  "TRIAD_STEP_TIMEOUT",
  "TRIAD_DEADLINE",
  "TRIAD_NOT_AVAILABLE",
  "TRIAD_CONTEXT_KEY",
  "TRIAD_BODY_UNAVAILABLE",
  "TRIAD_EFFECT_MISMATCH",
  "TRIAD_EFFECTS_TOO_MANY",
  "TRIAD_EFFECTS_TOO_LARGE",
]);

/** Whether the error must end the step, whatever the tool's `onError` says. */
export function endsStep(error: unknown, { effects }: ToolPorts): boolean {
  if (effects.broken !== undefined) return true;
  return (
    typeof error === "object" &&
    error !== null &&
    "code" in error &&
    isErrorCode(error.code) &&
    STEP_ENDING_CODES.has(error.code)
  );
}

/** Whether the model reads the error. If the tool was not allowed to run, it has not failed. */
export function isForModel(error: unknown, tool: Tool, ports: ToolPorts): boolean {
  if (error instanceof ToolRefused || [ALREADY_BEGUN, BLOCKED_CALL].includes(messageOf(error)))
    return true;
  return tool.onError !== "fail" && !endsStep(error, ports);
}
