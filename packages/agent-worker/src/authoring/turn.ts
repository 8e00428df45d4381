/**
 * Types of the authoring API: what a step is given and what it may return. Types only, so that a
 * team file is cheap to type-check. steps/turn/turn.ts implements them.
 */

import type {
  EmbeddingModelV2,
  EmbeddingModelV3,
  EmbeddingModelV4,
  LanguageModelV4,
} from "@ai-sdk/provider";
import type {
  AgentName,
  DeclaredContext,
  DeclaredFacts,
  FactChanges,
  FactsDelta,
  Json,
  OnDoubt,
  Requirements,
  TaskStatus,
  TranscriptEvent,
} from "@triad/protocol";
import type {
  ActorHandle,
  ActorType,
  AgentHandlers,
  HandlerSignatures,
} from "@triad/protocol/words";
import type { ModelMessage, ToolSet } from "ai";
import type { Logger } from "pino";
import type { AnsweredBy } from "./answered-by.ts";
import type { Recalled, RecallOptions, TurnFiles } from "./file-types.ts";
import type { McpServer } from "./mcp-server.ts";
import type { AnyModel, PickOptions } from "./models/model-pick.ts";
import type { RetryOptions } from "./retry-options.ts";
import type { PageWriter, ShowOptions } from "./show-options.ts";

export type { AnyModel, Recalled };

/** The result of a step. Made only by `turn.handoff` and `turn.finish`. */
export type StepResult = HandoffResult | FinishResult;

export interface HandoffResult {
  readonly kind: "handoff";
  /** The next agent's name. Absent if the router chooses. */
  readonly to?: string;
  /** The skills by which the router chooses, with their weights. */
  readonly requires?: Requirements;
  /** The next agent's input, as a text. Absent if the hand-off passes none. */
  readonly input?: string;
  /** The text that the next agent reads. It may be empty. */
  readonly output: string;
  /** Only the changes. `null` removes a fact. */
  readonly facts: FactsDelta;
  /** The agent's own rating, from 0 to 1. Absent if it gave none. */
  readonly quality?: number;
}

export interface FinishResult {
  readonly kind: "finish";
  /** The task's answer. Any value but a string has become JSON text. */
  readonly output: string;
  /** Only the changes. `null` removes a fact. */
  readonly facts: FactsDelta;
  /** The agent's own rating, from 0 to 1. Absent if it gave none. */
  readonly quality?: number;
}

export interface ResultOptions {
  /** The text of the result. Any value but a string is written as JSON. Default: an empty text. */
  readonly output?: unknown;
  /** Facts to set. `null` removes one. Default: none. */
  readonly facts?: FactChanges<Readonly<Record<string, unknown>>>;
  /**
   * The agent's own rating of the result, in [0, 1]. The router learns from it. Default: no rating.
   */
  readonly quality?: number;
}

export interface HandoffOptions extends ResultOptions {
  /** The next agent, by name. Without it, the router chooses one by `requires`. */
  readonly to?: AgentName;
  /** What the next agent must be good at: skill → weight. Default: none. */
  readonly requires?: Readonly<Record<string, number>>;
  /**
   * The input of the next agent, which must have a `step`. An object is passed as JSON. Default: an
   * agent with an `input` schema keeps the input that it had in this task, or gets the task's input.
   * @example input: { order: 7, percent: 20 }
   */
  readonly input?: string | object;
}

export interface PromptOptions {
  /**
   * Token budget for the text of earlier events. Default: the agent's own, else three quarters
   * of what the input and the template leave of `promptTokens`, less the facts.
   */
  readonly textTokens?: number;
  /**
   * Token budget for the facts. Default: the agent's own, else half of these three quarters.
   */
  readonly factTokens?: number;
  /**
   * Token budget for the whole prompt, with tool results. Triad never cuts your own `prompt`,
   * `system` or `messages`, so a request can be larger. Default: the agent's `contextTokens`.
   */
  readonly promptTokens?: number;
}

/**
 * An embedding model of the AI SDK, or a name: `openai:NAME`, `openai-compatible:URL#NAME`,
 * `local:FILE.onnx`.
 */
export type AnyEmbeddingModel =
  | string
  | EmbeddingModelV4
  | EmbeddingModelV3
  | EmbeddingModelV2<string>;

export type { McpServer };

/**
 * A tool that the model may call. A tool made by `tool({…})` of the AI SDK can be used as it is.
 */
export interface Tool {
  /**
   * The AI SDK also allows a function of a context. Here there is no context: the function gets an
   * empty one.
   */
  readonly description?: string | ((options: never) => string) | undefined;
  /** Schema of the input: a zod schema, or `jsonSchema(…)` of the AI SDK. */
  readonly inputSchema: unknown;
  /** Default: `onDoubt` of the `generate` call, else as in `ToolOptions.onDoubt`. */
  readonly onDoubt?: OnDoubt;
  /** As in the AI SDK. `"never"` means `onDoubt: "ask"`, and `"safe"` changes nothing. */
  readonly replay?: "never" | "safe" | undefined;
  /**
   * See {@link EffectOptions.id}. One id for all calls of the tool, or a function that makes it
   * from a call's input.
   */
  readonly id?: string | ((input: never) => string) | undefined;
  /** See {@link EffectOptions.certain}. */
  readonly certain?: ((error: unknown) => boolean | undefined) | undefined;
  /** See {@link EffectOptions.retry}. Only a `readOnly` tool has default retries. */
  readonly retry?: RetryOptions | undefined;
  /** See {@link EffectOptions.retryForMs}. */
  readonly retryForMs?: number | undefined;
  /** See {@link EffectOptions.undo}. */
  readonly undo?: ((result: never, key: string) => unknown) | undefined;
  /** See {@link EffectOptions.readOnly}. */
  readonly readOnly?: boolean | undefined;
  /**
   * See {@link CallLimits}. `key` may be a function of a call's input and situation, such as
   * ``(_input, { user }) => `shop:${user}` ``.
   */
  readonly limits?: CallLimits<string | ((input: never, call: never) => string)> | undefined;
  /**
   * Whether a person must approve a call before it is made, always or for some inputs. If the
   * person refuses, the model is told so.
   */
  readonly needsApproval?:
    | boolean
    | ((input: never, options: never) => boolean | PromiseLike<boolean>)
    | undefined;
  /** Who approves a call. Default: `"staff"`. */
  readonly answeredBy?: AnsweredBy | undefined;
  /** A user who approves a call may change its arguments to anything that the schema allows. */
  readonly userMayEdit?: boolean | undefined;
  /**
   * A call with the same input as an earlier one of its task is not made. It gets the earlier
   * result. Failed, refused and undone calls don't count.
   */
  readonly once?: boolean | undefined;
  /** The model gets it only after it has found it with a search, as in the AI SDK. */
  readonly deferLoading?: boolean | undefined;
  /** After this time, its `abortSignal` fires, and the model reads that the outcome is unknown. */
  readonly timeoutMs?: number | undefined;
  /**
   * When `execute` throws: `tell` reports the error to the model, `fail` fails the step. Default:
   * `tell`.
   */
  readonly onError?: "tell" | "fail" | undefined;
  /**
   * `false`: the call is not recorded as an effect. Use it for a tool that calls `turn.effect` or
   * `turn.generate` itself. Its other work may run again.
   */
  readonly effect?: false | undefined;
  /** As in the AI SDK. */
  readonly toModelOutput?: ((options: never) => unknown) | undefined;
  /** As in the AI SDK. */
  readonly type?: string | undefined;
  /** As in the AI SDK: passed on to the model's provider. */
  readonly title?: string | undefined;
  /** Asks the provider to hold the model to the schema, if it supports that. */
  readonly strict?: boolean | undefined;
  /** Valid inputs, each as `{ input }`. They are passed on to the provider. */
  readonly inputExamples?: unknown;
  /** Options of this tool, by the provider's name. They are passed on unchanged. */
  readonly providerOptions?: unknown;
  /** Triad checks a result against it only if the tool runs in the browser. */
  readonly outputSchema?: unknown;
  /**
   * Runs as an effect: once recorded, the call is not made again, and its result is in `toolCalls`
   * of what `generate` returns. The tool may ask a person with `turn.ask` before it does anything
   * else. It is then called again with the answer. If it returns a stream of results, as the AI SDK
   * allows, the last one counts.
   */
  execute(input: never, call: ToolCallOptions): unknown;
}

/** A tool for both `generate` and the AI SDK's own functions. */
export type AnyTool = ToolSet[string] & Tool;
/** Tools by name, or a list of tools that have a `name`. */
export type ToolGroup = Readonly<Record<string, unknown>> | readonly object[];
export type ServerTools = ToolSet & Readonly<Record<string, AnyTool>>;

export interface ToolCallOptions {
  /**
   * Idempotency key of the call, see {@link Turn.effect}. Empty for a tool with `effect: false`.
   */
  readonly key: string;
  /** The call's id in the model's messages. */
  readonly toolCallId: string;
  /** Fires when the task is cancelled or the time is up. Pass it to `fetch`. */
  readonly abortSignal: AbortSignal;
  /**
   * The `ModelMessage`s that led to this call, without the instructions. The declared type fits the
   * tools of every version of the AI SDK.
   */
  readonly messages: never[];
  /** Empty. Tools of the AI SDK expect it. */
  readonly context: Record<string, never>;
}

export interface GenerateOptions extends PromptOptions {
  /** What the model is asked. Default: `turn.prompt()`. */
  readonly prompt?: string;
  /**
   * Sent instead of a prompt: messages in the AI SDK's format, such as `turn.messages()`. Default:
   * `prompt` is sent.
   */
  readonly messages?: readonly ModelMessage[];
  /** The system prompt. Default: the agent's instructions, if it has some. */
  readonly system?: string;
  /** Values for slots of the agent's template, if no `prompt` is given. Default: none. */
  readonly values?: Readonly<Record<string, Json | undefined>>;
  /** Emit the answer piece by piece as it arrives. Default: false. */
  readonly stream?: boolean;
  /** How random the answer is. Default: the agent's. */
  readonly temperature?: number;
  /**
   * The most tokens that the model may write. If you set it, an answer that was cut off is returned
   * with `cutShort`. Default: the agent's, and such an answer is an error.
   */
  readonly outputTokensMax?: number;
  /**
   * What to do when the answer was lost with its worker, see {@link EffectOptions.onDoubt}.
   * Default: `sameKey`.
   */
  readonly onDoubt?: OnDoubt;
  /**
   * Tools that the model may call, by name. Each call is an effect. Default: the agent's `tools`,
   * or none inside a tool.
   */
  readonly tools?: Readonly<Record<string, Tool>>;
  /**
   * Maximum number of times the model is asked when it calls tools. In the last round it must
   * answer without them. If you set it, that answer is returned with `roundsSpent`. Default: 8, and
   * such an answer is an error.
   */
  readonly roundsMax?: number;
  /**
   * Schema of the answer, which is then returned as `output`. If an answer does not fit, the model
   * is asked again up to twice. Then the attempt fails, and each further attempt of the step asks
   * once more. Default: the answer is text.
   */
  readonly schema?: AnswerSchema<unknown>;
  /**
   * Looks at the answer before the step gets it. If it returns a text or throws, the model is told
   * so and asked again, as with `schema`. It must return the same in every replay, so it may not
   * call anything. Default: no check.
   */
  readonly check?: (generated: Generated) => string | undefined | Promise<string | undefined>;
  /**
   * Keeps the recorded answer even if the prompt changes, so don't set it on a call that checks a
   * value. See {@link EffectOptions.id}. Default: its request identifies it.
   */
  readonly id?: string;
  /**
   * Key under which a replay model finds its recorded answer. Default: the SHA-256 of the prompt.
   */
  readonly key?: string;
}

/** A tool call that the model asked for, with its result. */
export interface GeneratedToolCall {
  /** The tool's name, as the model has called it. */
  readonly name: string;
  /** The arguments, as a value and not as JSON text. */
  readonly input: Json;
  /** What the tool returned, in full, also if the model got less. Check `error` first. */
  readonly result: unknown;
  /** Why the call failed, or that a person refused it. */
  readonly error?: string;
}

/** What `turn.generate` returns. */
export interface Generated {
  /** The model's answer. */
  readonly text: string;
  /**
   * In the order in which the model asked for them. Complete in every start of the step, even when
   * recorded calls were not made again.
   */
  readonly toolCalls: readonly GeneratedToolCall[];
  /** `length` if the call has set `outputTokensMax`, and the answer was cut off. */
  readonly cutShort?: "length" | "filter";
  /** The model used up the call's `roundsMax`, and had to answer without further tools. */
  readonly roundsSpent?: true;
  /** The answer as a value, if `schema` was given. */
  readonly output?: unknown;
  /** The input tokens. */
  readonly tokensIn: number;
  /** The output tokens. */
  readonly tokensOut: number;
  /** The cost in US dollars, by the model's `price`. */
  readonly costUsd: number;
}

export interface EffectOptions {
  /**
   * What to do when nobody knows whether the call happened, because its worker was lost or no
   * answer came in time. `sameKey` calls again with the same key, `repeat` calls again with a new
   * key. `ask` means at most once: after a crash, and after any error that does not prove a failure,
   * the task waits until an operator has said what happened. Default: `sameKey`.
   */
  readonly onDoubt?: OnDoubt;
  /**
   * Identifies this call within the step: a replay gets its recorded result even if the input has
   * changed. So set it only if that result is right for any input, as with the number of the order
   * being paid, and never on a check of a value. Only a model call, question or read about a stream
   * that was lost is made again. Default: its input identifies it.
   */
  readonly id?: string;
  /**
   * Tells whether an error proves that the call did not happen: `true` if it did not, `false` if it
   * may have. By default, it may have happened after a timeout, an abort or a lost connection, and
   * if a writing HTTP request got no whole answer or a 5xx. With `onDoubt: "ask"`, it may have
   * happened after any error but a rejection (most HTTP 4xx) or a `NonRetryableError`.
   */
  readonly certain?: (error: unknown) => boolean | undefined;
  /**
   * Retries the call after any error but a `NonRetryableError`, with the same key. The step gets
   * only the last error, and no further attempt for it. With `onDoubt: "ask"` or `"repeat"`, it
   * repeats only a call that has provably done nothing: its request was never sent, got 429 or was
   * rejected. Default: a minute of retries for a known transient error, and for an unrecognized one
   * that the step does not catch. `Retry-After` lengthens a backoff. An effect that sends its key
   * gets none if another of its HTTP writes, such as a sign-in, may have happened without it.
   */
  readonly retry?: RetryOptions | undefined;
  /**
   * No retry begins later than this after the first try, also not in another attempt of the step.
   * Without `retry.attempts`, the retries go on until then. It does not change which errors are
   * retried, and does not end a running try. Raise it for a client with a long backoff of its own,
   * such as Postgres.js. Default: only the number of tries is limited.
   */
  readonly retryForMs?: number | undefined;
  /**
   * Undoes the call if the task fails for good, is cancelled or reaches its deadline. It gets the
   * result and an idempotency key. Calls are undone newest first, those of subagents too. Each is
   * tried at least three times, within the call's `limits`. A call that shares its key with another
   * task is undone only when neither relies on it. Default: the call stays done.
   */
  readonly undo?: (result: never, key: string) => unknown;
  /** The rate limits of the service, for the whole cluster. Default: none. */
  readonly limits?: CallLimits;
  /**
   * The call changes nothing. So Regenerate and `failover` may repeat it. `triad replay` does not
   * count it as an action, and makes it with `--live-reads`. Default: false.
   */
  readonly readOnly?: boolean;
  /**
   * After this time, the call's outcome is unknown, and `turn.signal` fires inside it. Code that
   * ignores the signal keeps running. Its retry waits for it at most this long again, and then runs
   * in parallel, with the same key. Default: the agent's `timeoutMs`.
   */
  readonly timeoutMs?: number;
}

/**
 * Limits of another system, for the whole cluster. A call above them waits, and that time does not
 * count against `timeoutMs`.
 */
export interface CallLimits<Key = string> {
  /**
   * All calls with this key share the limits, of whatever agent, tool or tenant. Default: the name
   * of the effect or the tool.
   */
  readonly key?: Key;
  /** The most calls at the same time. Default: no limit. */
  readonly concurrency?: number;
  /**
   * The most calls in a minute. After an idle minute, that many may begin at once. Default: no
   * limit.
   */
  readonly perMinute?: number;
}

/** The interface that zod, Valibot, ArkType and others share (Standard Schema). */
export interface AnswerSchema<T> {
  readonly "~standard": {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => AnswerCheck<T> | Promise<AnswerCheck<T>>;
    readonly jsonSchema?: {
      readonly input: (options: { readonly target: "draft-2020-12" }) => unknown;
    };
  };
}

export type AnswerCheck<T> =
  | { readonly value: T; readonly issues?: undefined }
  | {
      readonly issues: readonly {
        readonly message: string;
        readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
      }[];
    };

export interface TimerOptions {
  /**
   * When the timer is due: milliseconds, a text such as "30m" or "tomorrow at 9 in Berlin", or a
   * date. Default: after `every`.
   */
  readonly startAt?: number | string | Date | undefined;
  /** Repeats the timer at this interval, such as "1 day", until it is cleared. Default: it fires once. */
  readonly every?: number | string | undefined;
  /** The handler that gets the message. An actor must name one. Default: none, as in other agents. */
  readonly handler?: string;
  /** The input of the handler, or else of this agent's task. Default: none. */
  readonly input?: unknown;
}

export interface AskOptions {
  /**
   * Identifies this question within the step, so that its answer counts even if it is reworded. The
   * id must then contain everything that the answer depends on, such as the amount. Equal questions
   * get their answers in the order of asking. Default: its text identifies it.
   */
  readonly id?: string;
  /** Schema of the answer. An answer that does not fit is rejected. Default: any answer fits. */
  readonly schema?: AnswerSchema<unknown>;
  /** The answers to choose from. Default: any answer fits. */
  readonly choices?: readonly string[];
  /**
   * The conversation's next message is the answer, and its sender gets the result of this task.
   * With `"user"`, only a message of the task's own user is. The question can still be answered
   * elsewhere. A message opens its own task instead if it is no valid answer, or has `to`,
   * `startAt`, `facts`, `observations` or `whenBusy: "interrupt"`. Default: false.
   */
  readonly inChat?: boolean | "user";
  /**
   * Who answers: a reviewer (`"staff"`), only the task's user (`"user"`), or whoever has the
   * permission `answer` (`"anyone"`). Default: `"staff"` if the `choices` are yes and no and
   * `inChat` is not set, and otherwise `"anyone"`.
   */
  readonly answeredBy?: AnsweredBy;
  /**
   * How long the question waits: milliseconds, or a text such as "30m", "12h" or "2d". Default: as
   * long as the task may run.
   */
  readonly deadline?: number | string;
  /** What `ask` returns if nobody answers in time. Without it, `ask` throws TRIAD_ANSWER_LATE. */
  readonly otherwise?: unknown;
}

export interface WaitForOptions {
  /**
   * Schema of the signal's data. A signal that does not fit is passed over, and the wait goes on.
   * Default: any data fits.
   */
  readonly schema?: AnswerSchema<unknown>;
  /** Milliseconds, or a text such as "30m" or "3d". Default: as long as the task may run. */
  readonly deadline?: number | string;
  /** What `waitFor` returns at the deadline. Without it, `waitFor` throws TRIAD_SIGNAL_LATE. */
  readonly otherwise?: unknown;
}

/** The A2A address of a remote agent: that of its server, or of its agent card. */
export type AgentAddress = `http://${string}` | `https://${string}`;

/** An agent's name or address, or the skills by which the router chooses one: skill → weight. */
export type Callee =
  | AgentName
  | AgentAddress
  | { readonly requires: Readonly<Record<string, number>> };

export interface CallOptions {
  /** Anything but a string is written as JSON. */
  readonly input: unknown;
  /** Facts for the called task, in addition to those of this conversation. Default: none. */
  readonly facts?: Readonly<Record<string, unknown>>;
  /**
   * Milliseconds, or a text such as "30m" or "2 days". The deadline of this step's own task still
   * holds. Default: only that one.
   */
  readonly deadline?: number | string;
  /**
   * The most that the called task may cost. It can't exceed what is left of this task's budget.
   * Default: what is left.
   */
  readonly budgetUsd?: number;
  /** Headers for a remote agent, such as `authorization`. They are not recorded. Default: none. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Who answers the approvals that a remote agent asks for. Default: `"staff"`. */
  readonly answeredBy?: AnsweredBy;
  /**
   * Identifies this call within the step. See {@link EffectOptions.id}. Default: its input
   * identifies it.
   */
  readonly id?: string;
}

/** The options of {@link Turn.model}. Without a model of its own, it takes only `id`. */
export interface StepModelOptions extends PickOptions {
  /**
   * Identifies this model's calls within the step by their order, even if their prompts or the model
   * change. Loops that run in parallel need different ids. See {@link EffectOptions.id}. Default:
   * each call's request identifies it.
   */
  readonly id?: string | undefined;
}

/** The options of {@link Turn.start}. */
export interface BackgroundOptions extends Pick<CallOptions, "input" | "id"> {
  /** Facts for the new task, in addition to those of this conversation. Default: none. */
  readonly facts?: Readonly<Record<string, unknown>>;
  /**
   * When the task begins: after milliseconds or a text such as "2h", or at a date or a time such as
   * "tomorrow at 9 in Berlin". Default: at once.
   */
  readonly startAt?: number | string | Date;
  /**
   * When the task completes, fails or is cancelled by an operator, this conversation gets a new
   * task. Its message is a note that quotes the result. It goes to the agent that keeps the
   * conversation, or else to the one that started the task, which can't have a typed input. Stop
   * does not cancel a queued report. If a background task gets a report itself, its answer is
   * reported too. Default: false.
   */
  readonly report?: boolean;
}

/** The result of a subagent. `T` is the type of its answer, if `schema` was given. */
export interface Called<T = string> {
  /** The subagent's answer. With a `schema`, it is the parsed value. */
  readonly output: T;
  /** Facts that the subagent set. */
  readonly facts: Readonly<Record<string, Json>>;
  /** The subagent's own rating of the answer, in [0, 1]. */
  readonly quality?: number;
  /** The agent that has answered. */
  readonly agent: string;
  /** The id of the subagent's task. */
  readonly task: string;
  /** What that task has cost, in US dollars. */
  readonly costUsd: number;
  /** A sentence for a model: the names and states of the calls that the agent has made. */
  readonly callReport?: string;
}

/** One call of `turn.fanOut`. */
export interface FanOutCall extends CallOptions {
  /** The agent to call. Without it, the router chooses one. */
  readonly to?: AgentName | AgentAddress;
  /** The skills that the agent needs, with their weights. Default: none. */
  readonly requires?: Readonly<Record<string, number>>;
}

export interface FanOutOptions {
  /** Maximum number of calls that run at the same time. Default: 16. */
  readonly atOnce?: number;
  /**
   * `throw`: the first failure stops the remaining calls and is thrown. `keep`: a failed call has
   * its `error` in the list. Default: `throw`.
   */
  readonly onError?: "throw" | "keep";
}

/**
 * For `call` and `fanOut`: the schema of the answers, which are then returned as values. An answer
 * that does not fit throws TRIAD_OUTPUT_INVALID.
 */
export interface Typed<T> {
  /** Checks the answer, and gives `output` its type. Default: the answer is text. */
  readonly schema?: AnswerSchema<T>;
}

/** The answer of a call, or the error if it failed. */
export type FanOutResult<T = string> =
  | (Called<T> & { readonly error?: undefined })
  | {
      readonly output?: undefined;
      readonly error: { readonly code: string; readonly message: string };
    };

/** The answer of one member of an ensemble. */
export interface Answer {
  /** The member's name. A judge returns it as `answer` to choose this one. */
  readonly agent: string;
  /** The whole text, also if the judge's prompt has only a part of it. */
  readonly output: string;
}

/** What a step, a tool or a guardrail knows of its task, and what it can do. */
export interface Turn extends TurnFiles {
  /** The task's id. */
  readonly task: string;
  /** Number of the step within its task, from 1. */
  readonly step: number;
  /** The agent's name. */
  readonly agent: string;
  /** The conversation's id. */
  readonly conversation: string;
  /** Number of the attempt, from 1. A start after a lost worker belongs to the same attempt. */
  readonly attempt: number;
  /**
   * The person for whom the task is done, as its sender has named them. Subagents have the same
   * one.
   */
  readonly user: string | undefined;
  /**
   * The secrets of the request, also in a subagent. Keep them out of results, facts and the
   * inputs of effects, which are stored in clear.
   */
  readonly runtimeContext: DeclaredContext;
  /**
   * For an agent with `instructions` and its own `step`: its system message. `generate` sends it by
   * itself. Otherwise empty.
   */
  readonly instructions: string;
  /** The task's input. */
  readonly input: string;
  /**
   * All facts of the conversation, as they were at the step's first start. Frozen. See
   * `latestFacts`.
   */
  readonly facts: Readonly<DeclaredFacts>;
  /**
   * The latest events before the step's first start, oldest first, and the answers that it has got
   * in the chat. `recall` finds older ones. Above 128 KiB, `text` holds only the beginning; see
   * `read`.
   */
  readonly transcript: readonly TranscriptEvent[];
  /** The skills that were asked for when this agent was chosen: skill → weight. */
  readonly requires: Requirements;
  /**
   * The agent's context vector (C of its triple), as the steps in `transcript` negotiated it. All
   * zeros if there are none. Computed when it is read.
   */
  readonly context: Float32Array;
  /** Fires when the task is cancelled, the step times out, or the worker stops. */
  readonly signal: AbortSignal;
  /**
   * The same for every attempt and start of this step. Pass it to services that must not act twice.
   */
  readonly idempotencyKey: string;
  /**
   * Writes to the worker's log, with the ids of this step. A replay does not repeat the lines that
   * an earlier run has written, unless the code has changed since. Code inside an effect or a tool
   * always writes.
   */
  readonly log: Logger;

  /**
   * Renders the prompt template of the agent. The slots `input`, `agent`, `facts` and `transcript`
   * are filled in, within the token budgets; `values` fills the others. Synchronous: it uses only
   * the events that are loaded, including those that `recall` has read in this turn.
   * @example const prompt = turn.prompt({ language: "French" });
   */
  prompt(values?: Readonly<Record<string, Json | undefined>>, options?: PromptOptions): string;
  /**
   * The conversation as messages with roles, for a model. The last message is the rendered prompt;
   * before it come the newest messages that fit the budget. What the user said and was answered in
   * earlier tasks has the roles `user` and `assistant`. What agents handed on in this task has the
   * role `user` and the agent's name. For an agent with `instructions`: the history with its tool
   * calls, up to the user's message.
   * @example
   * const { text } = await generateText({
   *   model: turn.model(),
   *   messages: turn.messages(),
   * });
   */
  messages(
    values?: Readonly<Record<string, Json | undefined>>,
    options?: PromptOptions,
  ): ModelMessage[];
  /**
   * The `k` events of the whole conversation that best match a query, by meaning and by words
   * (default: 5). Older pages are loaded if needed and checked against the hash chain. `{ of:
   * "user" }` searches the other conversations of the user. Of a message above 128 KiB, only the
   * beginning is searched.
   * @example const found = await turn.recall("delivery address", 3);
   */
  recall(query: string, k?: number | RecallOptions): Promise<readonly Recalled[]>;
  /**
   * For the agent that judges or merges the answers of an ensemble: those answers in full, in the
   * order of the members. Empty in any other step. A judge finishes with `output: { answer, why }`:
   * the name of the agent whose answer it chooses, and the reason. To test it, pass `joins` to
   * `runStep`.
   * @example
   * const answers = await turn.answers();
   * const texts = answers.map(({ output }) => output);
   */
  answers(): Promise<readonly Answer[]>;
  /**
   * Asks the agent's model. The answer is recorded as an effect, so later attempts and starts get
   * it back and do not pay again. One exception: if the step's code throws right after an answer,
   * that answer counts as unusable, and the next attempt asks again. But a plain `Error` without a
   * `cause` leaves the answer recorded.
   * @example
   * const { output } = await turn.generate({
   *   prompt: `Is this urgent? ${turn.input}`,
   *   schema: z.object({ urgent: z.boolean() }),
   * });
   */
  generate<T>(
    options: GenerateOptions & { readonly schema: AnswerSchema<T> },
  ): Promise<Generated & { readonly output: T }>;
  generate(options?: GenerateOptions): Promise<Generated>;
  /**
   * The vector of a text, by the team's `embedding` model. Recorded as an effect.
   * @example const vector = await turn.embed(turn.input);
   */
  embed(text: string): Promise<Float32Array>;
  /**
   * A model for the functions of the AI SDK (`generateText`, `streamText`, agents). Each call is
   * recorded as an effect, and its cost counts towards the step and the task's budget, as with
   * `generate`. Default: the agent's model.
   * @example turn.model(createOpenAI({ apiKey })("gpt-4.1"), { keyOwner: turn.user })
   */
  model(model?: AnyModel, options?: StepModelOptions): LanguageModelV4;
  /**
   * Wraps tools of the AI SDK, the OpenAI Agents SDK, Mastra or LangChain. Each call becomes an
   * effect, and a tool with `needsApproval` waits for a person.
   * @example
   * const { text } = await generateText({
   *   model: turn.model(),
   *   prompt: turn.input,
   *   tools: turn.tools({ findOrder }),
   *   stopWhen: isStepCount(5),
   * });
   */
  tools<T extends ToolGroup>(tools: T): T;
  /**
   * The tools of an MCP server, for `generate` or `tools`: `await turn.mcp("https://…/mcp")`,
   * `await turn.mcp("npx some-server")`. The list of tools is recorded. Replays connect to the
   * server only when a tool is called. The session lasts for the conversation, unless it has
   * `scope: "step"`.
   * @example
   * const tools = await turn.mcp("https://tracker.example/mcp");
   * const { text } = await turn.generate({ tools });
   */
  mcp(server: McpServer): Promise<ServerTools>;
  /**
   * Sends live text to everyone who watches the task. It is not stored. Text beyond the maximum
   * size of an output (16 MiB) is dropped. After a wait, the step starts again and sends all of its
   * text again. So a reader of events begins anew at each `started`. Texts that follow closely are
   * sent as one, so use `show` for separate values.
   * @example turn.emit("I am looking for your order. ");
   */
  emit(delta: string): void;
  /**
   * Sends the chat UI the part `data-NAME`. It is stored with the step, and no model sees it. Tools
   * may call this too.
   * @example turn.show("progress", { done: 3, total: 10 });
   */
  show(name: string, data: unknown, options?: ShowOptions): void;
  /** For tools that take a `UIMessageStreamWriter`. Data goes to `show`, and text to `emit`. */
  readonly writer: PageWriter;

  /**
   * Return this to pass the task to another agent.
   * @example return turn.handoff({ to: "billing", output: "Order 7 is late." });
   */
  handoff(options: HandoffOptions): HandoffResult;
  /**
   * Return this to end the task with an answer.
   * @example return turn.finish({ output: "It is booked.", facts: { seat: "3A" } });
   */
  finish(options?: ResultOptions): FinishResult;
  /**
   * Gives another agent a task and returns its answer. The subagent sees this conversation but
   * writes nothing into it. A step that only waits for answers holds no worker. If it asks a
   * person, the question is also an event of this task.
   * @throws TriadError TRIAD_CALL_FAILED if the called task does not complete, TRIAD_OUTPUT_INVALID
   *   if its answer does not fit `schema`
   * @example const { output } = await turn.call("reader", { input: "bees" });
   */
  call<T = string>(callee: Callee, options: CallOptions & Typed<T>): Promise<Called<NoInfer<T>>>;
  /**
   * Makes a list of calls, at most `atOnce` at the same time. Returns the answers in the order of
   * the list.
   * @example
   * const calls = ["bees", "ants"].map((input) => ({ to: "reader", input }));
   * const notes = await turn.fanOut(calls, { atOnce: 2 });
   */
  fanOut<T = string>(
    calls: readonly FanOutCall[],
    options: FanOutOptions & Typed<T> & { readonly onError: "keep" },
  ): Promise<FanOutResult<NoInfer<T>>[]>;
  fanOut<T = string>(
    calls: readonly FanOutCall[],
    options?: FanOutOptions & Typed<T>,
  ): Promise<Called<NoInfer<T>>[]>;
  /**
   * Starts a task in the background, and returns its id at once. The task gets this one's user,
   * facts, files and `runtimeContext`, but no messages. It is cancelled if this task does not
   * complete. A replay or a retry does not start it again (docs/agents/background.md). A task that
   * a subagent starts belongs to the outermost caller. It continues if only that subagent, or the
   * tool that started it, fails. A `readOnly` call and a temporary chat can't start tasks.
   * @throws TriadError TRIAD_AGENT_UNKNOWN, TRIAD_INPUT_INVALID if the agent's schema rejects the
   *   input, TRIAD_CALLS_TOO_DEEP if the request has started 100 tasks
   * @example const id = await turn.start("reader", { input: "bees", report: true });
   */
  start(callee: Callee, options: BackgroundOptions): Promise<string>;
  /**
   * Cancels a background task, which undoes its work and sends no report. Returns "cancelled", or
   * the status with which the task had already ended. If this task then fails or is stopped, and
   * that cancels a background task that it has started, the cancelled task runs again. If it had a
   * `runtimeContext`, it then gets that of its replacement, and stays cancelled if there is none.
   * @throws TriadError TRIAD_TASK_NOT_FOUND unless this conversation and user have started the task
   * @example await turn.cancel(String(turn.facts["export"]));
   */
  cancel(task: string): Promise<TaskStatus>;
  /**
   * Returns the actor with this key. A call of a handler waits for its result. A message of `send`
   * leaves when this step is committed. An agent with instructions has the one handler `ask`
   * (docs/agents/actors.md).
   * @throws TriadError TRIAD_CALL_FAILED if the handler fails, TRIAD_CALL_CYCLE if the actor waits
   *   for this one
   * @example await turn.actor(cart, "ada").add({ item: "tea" });
   */
  actor<Handlers extends HandlerSignatures = AgentHandlers>(
    actor: ActorType<unknown, Handlers>,
    key: string,
  ): ActorHandle<Handlers>;
  /**
   * Gives this conversation or actor a message at a later time. It takes effect when this step is
   * committed, and replaces the timer of the same name, even if that is already due.
   * @example turn.setTimer("pills", { startAt: "2h", input: "Remind Ada of her pills." });
   */
  setTimer(name: string, options: TimerOptions): void;
  /**
   * Removes a timer when this step is committed. It does nothing if there is none of this name.
   * @example turn.clearTimer("pills");
   */
  clearTimer(name: string): void;
  /**
   * Waits for milliseconds, for a text such as "30m" or "2 days", or until a date or a time such as
   * "tomorrow at 9 in Berlin". Meanwhile the step holds no worker, and the conversation goes on.
   * @example await turn.sleep("2 days");
   */
  sleep(time: number | string | Date): Promise<void>;
  /**
   * Waits until another system sends a signal of this name, and returns its data. A signal that
   * came earlier counts too. As with `ask`, the step holds no worker, and starts again from its
   * beginning (docs/agents/signals.md). A step, or a tool with `effect: false`, can combine waits
   * with `Promise.all` and `Promise.race`. Any other tool can wait for one thing at a time, and
   * runs again after each signal, so it must use the same name in each run.
   * @throws TriadError TRIAD_STEP_INVALID if this step or tool has already received the signal
   * @example
   * const payment = await turn.waitFor("invoice:7", {
   *   schema: z.object({ euros: z.number() }),
   *   deadline: "3d",
   *   otherwise: null,
   * });
   */
  waitFor<T = Json, const O = never>(
    name: string,
    options?: WaitForOptions & { readonly schema?: AnswerSchema<T>; readonly otherwise?: O },
  ): Promise<NoInfer<T | O>>;
  /**
   * Asks a person. The task waits (status `waiting`) and holds no worker. When somebody answers,
   * the step starts again from the beginning, and `ask` returns the answer. Until then no more of
   * the step's code runs, not even `catch` and `finally`. The answer arrives only when no other
   * call of the step is running. Losing a `Promise.race` does not withdraw the question.
   * @example
   * const discount = await turn.ask("Which discount?", {
   *   choices: ["none", "10 %"],
   *   answeredBy: "staff",
   * });
   */
  ask(question: string): Promise<Json>;
  ask<T, const O = never>(
    question: string,
    options: AskOptions & { readonly schema: AnswerSchema<T>; readonly otherwise?: O },
  ): Promise<T | O>;
  ask<const C extends string, const O = never>(
    question: string,
    options: AskOptions & { readonly choices: readonly C[]; readonly otherwise?: O },
  ): Promise<C | O>;
  ask<const O = never>(
    question: string,
    options: AskOptions & { readonly otherwise?: O },
  ): Promise<Json | O>;
  /**
   * Calls something outside and records its result, so that no later attempt, start or worker
   * repeats the call. `run` is called only after a majority of the coordinators has stored the
   * intent. An error that `run` throws is recorded too. If the step went on after it, replays get
   * the same error. If it ended the attempt, the next attempt calls again. A record is found by the
   * effect's name and its `id`, or else by name and input. The order of the calls does not matter
   * (docs/steps/effects.md).
   * @param run gets an idempotency key, which stays the same when this call is repeated, unless
   *   `onDoubt` is `repeat`
   * @example
   * const order = { order: 7, euros: 65 };
   * const receipt = await turn.effect("refund", order, (key) =>
   *   bank.refund(order, { idempotencyKey: key }),
   * );
   */
  effect<T>(
    name: string,
    input: unknown,
    run: (key: string) => T | Promise<T>,
    options?: EffectOptions,
  ): Promise<T>;
  /**
   * The facts as they are now. Other tasks can change them while this step waits. It counts as a
   * new read, so the step can then change them without `TRIAD_FACT_CONFLICT`. Recorded as an
   * effect, so a replay gets the same.
   * @example
   * await turn.sleep("1h");
   * const { paid } = await turn.latestFacts();
   */
  latestFacts(): Promise<Readonly<Record<string, Json>>>;
  /**
   * The time in milliseconds since 1970. It advances only after a sleep, a signal, a question or a
   * subagent call, also after a sleep that has lost a race. So a loop that only calls effects needs
   * `lastResultAt`. The same in every replay.
   * @example const today = new Date(turn.now());
   */
  now(): number;
  /**
   * The time of the latest result that the step got, of any effect. Before the first one, it is
   * `now()`. The same in every replay.
   * @example
   * const before = turn.lastResultAt();
   * await turn.generate();
   * const elapsedMs = turn.lastResultAt() - before;
   */
  lastResultAt(): number;
  /**
   * Like `Math.random()`, but with the same values in every start of the step.
   * @example const needsReview = turn.random() < 0.1;
   */
  random(): number;
  /**
   * Like `crypto.randomUUID()`, but with the same values in every start of the step.
   * @example const ticket = turn.uuid();
   */
  uuid(): string;
  /**
   * Chooses between old and new code for tasks that were waiting during a deployment. It returns
   * `false` if the task passed this position before the code had the call, and `true` otherwise.
   * The first result for a name is recorded, and counts for the whole task and its subagents.
   * It is also `false` if another version has run other steps of the task without reaching it.
   * @example
   * if (turn.patched("log-orders")) {
   *   await turn.effect("log", {}, () => console.log(turn.input));
   * }
   */
  patched(name: string): boolean;
}
