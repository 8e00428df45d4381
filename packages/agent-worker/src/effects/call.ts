/**
 * The calls that a step can make. Each kind is a variant of `EffectCall`, and has only its own
 * fields. A call says what its author has asked for, and policy.ts decides what that means.
 */

import type {
  AnswerRules,
  CallOrder,
  EffectIntended,
  EffectOutcome,
  FileView,
  OnDoubt,
  RecordedModelOutput,
  SentRequest,
  TriadError,
} from "@triad/protocol";
import type { KeyNote } from "@triad/protocol/internal";
import type { RetryOptions } from "../authoring/retry-options.ts";
import type { ToolRun } from "../core/effects/effect-matcher.ts";
import type { QuestionSharing } from "../ports.ts";
import type { OrderedCall } from "./order/call-order.ts";

export type EffectCall = WorkerCall | WaitCall | SubagentCall;

/** The worker runs the code of these calls. The cluster ends all others. */
export type WorkerCall = OwnCall | RecordedToolCall | ServiceCall | RecordedModelCall | NoteCall;

/**
 * A recorded tool that asks or waits returns this object as its result (tools/tool-question.ts), so
 * its fields are stored. Don't rename them.
 */
export type WaitCall = QuestionCall | SleepCall;

/** Runs the code of a call with its idempotency key. */
export type Invoke = (key: string) => unknown;

/** The name of the question that asks whether an approved call may be repeated. */
export const ASK_AGAIN = "ask again";

/** What a replay uses to find the record of a call. */
interface NamedCall {
  readonly name: string;
  readonly input: unknown;
  /** Identifies the call in place of its input. */
  readonly id?: string;
  /** The part of the input that is the same in every run of the step. Default: the whole input. */
  readonly stableInput?: unknown;
}

interface CallWithCode extends NamedCall {
  /**
   * For a call inside a chat agent's tool: an id that is derived from its exact content. If it is
   * also the call's `id`, a record with the same `stableInput` matches too.
   */
  readonly contentId?: string | undefined;
  /** Set by `triad replay`, whose code only returns the last try of a past task's call. */
  readonly recording?: {
    wasOutcomeUnknown(): boolean;
    readKeyNotes(): readonly KeyNote[];
  };
}

/** A call of `turn.effect`, or a write that Triad makes for the step, such as an undo. */
export interface OwnCall extends CallWithCode {
  readonly kind: "effect";
  readonly options: ActionOptions;
  /** Its function declares a parameter for the idempotency key. */
  readonly takesKey?: boolean;
  /** Set inside a tool with `effect: false`. */
  readonly rules?: RulesOfTool;
  /** Set if this is the undo of the call with this idempotency key. */
  readonly undoes?: { readonly key: string };
  /** The call is retried only if its options say so. */
  readonly skipsDefaultRetries?: true;
}

export interface RecordedToolCall extends CallWithCode {
  readonly kind: "tool";
  readonly options: ActionOptions;
  readonly rules: RulesOfTool;
  /** The model's id for the call. */
  readonly toolCall?: string;
  /** For a run after a question: the run that asked. */
  readonly askingRun?: ToolRun | undefined;
  /** The tool's changes to the facts, which take effect when its result is delivered. */
  readonly facts?: RecordedFacts;
  /** The call's position among the calls of its round. */
  readonly ordered?: OrderedCall | undefined;
  /** The result of `toModelOutput`. Like `facts`, it is recorded and delivered with the result. */
  readonly modelOutput?:
    | { record: RecordedModelOutput | undefined; restore(record: RecordedModelOutput): void }
    | undefined;
  /** For a tool inside another: its idempotency key, unless it takes over that of an equal call. */
  readonly key?: string | undefined;
  readonly hooks?: CallHooks;
}

/** A request to a remote agent (`message`, `poll`), or for an MCP server's tools (`listing`). */
export interface ServiceCall extends CallWithCode {
  readonly kind: "message" | "poll" | "listing";
  /** The remote agent's URL, and the time after which no retry begins. */
  readonly remote?: { readonly address: string; readonly until: number };
  readonly undo?: Undo | undefined;
}

export interface RecordedModelCall extends CallWithCode {
  readonly kind: "model" | "embedding" | "comparison";
  readonly onDoubt?: OnDoubt;
  /** The text of the prompt. */
  readonly words?: string;
  /** All messages, if `words` has only a part of them, or holds them as JSON. */
  readonly messages?: unknown;
  /**
   * If set, these identify the call instead of `input`, `stableInput` and `words`. A step that began
   * before feature level 3 must not set them (stored/unpinned-steps.ts).
   */
  readonly parts?: readonly InputPart[];
  /** Replaces the first part, without what the agent's author may edit at any time. */
  readonly identifyingPart?: InputPart | undefined;
  /** The model is asked again, because its last response failed the schema or the check. */
  readonly isRepair?: boolean;
  /** Set if the step's code reads the response as a stream: whether it has got anything so far. */
  readonly hasStreamBegun?: (() => boolean) | undefined;
  readonly request?: RequestDetails;
  readonly hooks?: Pick<CallHooks, "onRecord" | "onRepeat">;
}

/** Records a value that the step has computed or read, such as the time. */
export interface NoteCall extends CallWithCode {
  readonly kind: "note" | "data";
  readonly readOnly?: boolean;
  /** For the lookup of `once`: the call whose result is reused, and which this record may have to undo. */
  readonly reuses?: {
    readonly digest: string;
    readonly undo: Undo;
    readonly onDoubt: OnDoubt | undefined;
  };
}

/** Waits for a person, or for the browser that runs a tool. */
export interface QuestionCall extends NamedCall {
  readonly kind: "question" | "approval" | "browser";
  readonly onDoubt: "ask";
  readonly question: string;
  /** The question without the complaint about an earlier answer. */
  readonly words?: string;
  /** Who may answer, with what, and until when. */
  readonly answer?: AnswerRules;
  /** For a tool's question: a recorded answer counts only if it was given to the same text. */
  readonly isExact?: true;
  /** Set if the step stops after a code change: what the operator is shown. */
  readonly stop?: EffectIntended["stop"];
  readonly sharing?: QuestionSharing;
  readonly approves?: EffectIntended["approves"];
  /** The model's id for the tool call that the question is about. */
  readonly toolCall?: string;
  /** For an approval: lets the cluster show the equal calls that have run before. */
  readonly equality?: EffectIntended["equality"];
  /** Set if a recorded tool asks. */
  readonly askingRun?: ToolRun | undefined;
  readonly hooks?: Pick<CallHooks, "onRecord" | "onRepeat">;
}

/** Waits for a time, or for a signal. */
export interface SleepCall extends NamedCall {
  readonly kind: "sleep";
  readonly onDoubt: "ask";
  /** Describes the wait for people. */
  readonly question: string;
  /** Has the length of the sleep, or the deadline of the signal. */
  readonly answer?: AnswerRules;
  readonly signal?: EffectIntended["signal"];
}

export interface SubagentCall extends NamedCall {
  readonly kind: "agent";
  /** The task that the cluster opens. */
  readonly order: Omit<CallOrder, "task" | "conversation">;
  /** The subagent's input. */
  readonly words?: string;
  /** Gets the files that the subagent has attached, just before the code gets its result. */
  onFiles?(files: readonly FileView[]): void;
}

export type Undo = (result: never, key: string) => unknown;

/** Waits until the call's `limits` let it run, or the signal fires. Resolves with the slot's release. */
export type AcquireSlot = (over: AbortSignal) => Promise<() => void>;

/** The options of `turn.effect`, which tools have too. See EffectOptions. */
export interface ActionOptions {
  readonly onDoubt?: OnDoubt | undefined;
  readonly readOnly?: boolean | undefined;
  readonly certain?: ((error: unknown) => boolean | undefined) | undefined;
  readonly retry?: RetryOptions | undefined;
  readonly retryForMs?: number | undefined;
  readonly timeoutMs?: number | undefined;
  readonly undo?: Undo | undefined;
  readonly acquireSlot?: AcquireSlot | undefined;
}

/** What a tool means for its own call or, with `effect: false`, for each effect inside it. */
export interface RulesOfTool {
  readonly isReadOnly: boolean;
  /** The tool has `onDoubt`, so its author has decided about repeats. */
  readonly hasOnDoubt: boolean;
  /**
   * Set if a person has approved the call. Asks for the approval of another try, and throws if that
   * is denied. `id` identifies the question within the step.
   */
  readonly approveAgain?: ((id: string) => Promise<void>) | undefined;
  /** Set if the person who approved the call has changed its arguments. */
  readonly edit?: EffectIntended["edit"];
  /** Lets the cluster recognize an equal call, to share its key or to enforce `once`. */
  readonly equality?: EffectIntended["equality"];
  /** Gets what the model must know about the idempotency key, also in a replay. */
  readonly onKeyNotes?: ((notes: readonly KeyNote[]) => void) | undefined;
  /** The tool does nothing but call an MCP server, so it can be repeated after an outage. */
  readonly isServerCall?: boolean;
  /** Who says whether the call has happened, if its outcome is unknown. */
  readonly answer?: AnswerRules | undefined;
}

export interface CallHooks {
  /** Gets the number of the call's record, whether the call is made or replayed. */
  readonly onRecord?: ((n: number) => void) | undefined;
  /** Called before the call is made, if it was tried before. */
  readonly onRepeat?: () => void;
  /** Called before each run of the tool's code. */
  readonly onRun?: ((run: CallRun) => void) | undefined;
  /** Adds a prefix to the tool's error, which tells the model that the outcome is unknown. */
  readonly prefixUnknownOutcome?: (error: unknown) => unknown;
}

/** One run of a call's code. */
export interface CallRun {
  /** The number of the call's record. */
  readonly n: number;
  /** Differs for each retry. A run that a crash has interrupted restarts under the same name. */
  readonly name: string;
}

/** The changes that a tool makes to the facts. They are recorded and replayed with its result. */
export interface RecordedFacts {
  /**
   * Returns what the latest try has changed, as fields of its recorded outcome.
   * @throws TriadError if a value can't be a fact
   */
  takeChanges(): RecordedChanges;
  /** Returns the error that replaces the latest try's result, if its changes would lose others. */
  findConflict?(isKeyless: boolean | undefined): TriadError | undefined;
  /** Applies the changes to the step's facts. They come from this run, or from a record. */
  keep(changes: RecordedChanges, isKeyless?: boolean): void;
}

export type RecordedChanges = Pick<
  Extract<EffectOutcome, { kind: "returned" }>,
  "facts" | "overwritten" | "readFacts"
>;

/** What a model is sent, beyond the `input` that identifies its call. */
export interface RequestDetails {
  /** Returns the input that the log keeps for people to read. Default: `input`. */
  readonly show?: () => unknown;
  /** For the model of a round: returns the last request that it was sent. */
  readonly readSent?: () => SentRequest | undefined;
  /** Whether a response that another task has recorded was given to the same request. */
  readonly isAnsweredBy?: (answer: object) => boolean | Promise<boolean>;
  /** The tools that the provider defines. `mayWrite`: it may run one that is not `readOnly`. */
  readonly providerTools?: readonly { readonly name: string; readonly mayWrite: boolean }[];
}

/**
 * A part of a model's input that later calls repeat, such as one round of a tool loop. Each of these
 * objects is hashed only once, so a long conversation does not get slower with each call.
 */
export interface InputPart {
  readonly value: unknown;
  readonly stableInput?: unknown;
  /**
   * The value is compared exactly, without ignoring times or random values. This suits values that
   * are the same in every run, such as recorded results.
   */
  readonly isExact?: boolean;
}
