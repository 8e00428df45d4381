/** The options of `defineTool`. Like those of an agent, they may only be extended. */

import type { DeclaredContext, DeclaredFacts, OnDoubt } from "@triad/protocol";
import type { FlexibleSchema, ModelMessage } from "ai";
import type { AnsweredBy } from "./answered-by.ts";
import type { Situation } from "./instructed-agent.ts";
import type { RetryOptions } from "./retry-options.ts";
import type { OfSdk, Settled } from "./sdk-agent/sdk-types.ts";
import type { CallLimits, ToolCallOptions, Turn } from "./turn.ts";

/** The second argument of a tool's `execute`. */
export interface ToolCallContext extends ToolCallOptions {
  /**
   * A copy of the facts. What the tool changes here is recorded with its result, and is set when
   * the step ends. Later calls of the round wait for one that has read them, and see its changes. A
   * `readOnly` call does not wait, and nobody waits for a call that waits for a person, a time or a
   * subagent. So in these, read and change a fact together, after the last `await`.
   */
  readonly facts: DeclaredFacts;
  // With `never[]`, a call still fits `ToolCallOptions` and the tools of each version of `ai`. The
  // last part keeps the variable of a `for` loop from being `never`.
  /**
   * The AI SDK's `ModelMessage`s that led to this call, without the instructions. A summary
   * replaces the messages that it covers. Read one with `messages.at(0)`, because `messages[0]` has
   * the type `never`.
   */
  readonly messages: ModelMessage[] & never[] & Record<typeof Symbol.iterator, OfSdk>;
  /** The person for whom the task is done, as your server has named them. */
  readonly user: string | undefined;
  /** The secrets of the request, such as the user's token. Keep them out of results and facts. */
  readonly runtimeContext: DeclaredContext;
  /** The step's turn, such as for `turn.ask` and `turn.log`. */
  readonly turn: Turn;
}

/** A tool that a model may call. */
export interface ToolOptions<Input = unknown, Result = unknown> {
  /** Tells the model what the tool does, and when to use it. */
  readonly description: string;
  /**
   * Describes the input to the model, and checks it: a zod schema, or `jsonSchema(…)` of the AI
   * SDK.
   */
  readonly inputSchema: FlexibleSchema<Input>;
  /**
   * Does the work. The model reads its result. `call.key` stays the same when the call is made
   * again, so pass it to services that must not act twice.
   */
  execute(input: Input, call: ToolCallContext): Result;
  /**
   * Makes the task wait for a person's approval before the tool runs. The wait survives restarts.
   * Default: false.
   * @example needsApproval: ({ euros }) => euros > 100
   */
  readonly needsApproval?:
    | boolean
    | ((input: Input, situation: Situation) => boolean | Promise<boolean>);
  /**
   * Who approves a call: a reviewer (`"staff"`), only the task's user (`"user"`), or whoever has the
   * permission `answer` (`"anyone"`). Default: `"staff"`. In a chat agent, the user approves.
   */
  readonly answeredBy?: AnsweredBy | undefined;
  /**
   * A user who approves a call may change its input to anything that the schema allows. Default:
   * false.
   */
  readonly userMayEdit?: boolean | undefined;
  /**
   * The tool changes nothing, so Triad may repeat a call after a crash or for Regenerate, and
   * retries it for ten seconds after a transient error. Default: false.
   */
  readonly readOnly?: boolean | undefined;
  /**
   * A call with the same input as an earlier one of its task is not made, and gets the earlier
   * result. Failed, refused and undone calls don't count. The task includes its subagents and the
   * members of its ensemble. A call waits while an equal one runs. It can't be combined with
   * `effect: false`. Default: false.
   */
  readonly once?: boolean | undefined;
  /**
   * Undoes a call if its task fails for good, is cancelled or reaches its deadline. `key` is an
   * idempotency key. Default: the call stays done.
   * @example undo: (booking, key) => hotel.cancel(booking.id, key)
   */
  // A method, so that `result` may have a type annotation although `execute` is inferred later.
  undo?(
    result: NoInfer<Awaited<Result>>,
    key: string,
    call: Pick<ToolCallContext, "runtimeContext">,
  ): unknown;
  /**
   * After this time, `abortSignal` fires, and the model reads that the outcome is unknown. Default:
   * the agent's `timeoutMs`.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * When `execute` throws, `"tell"` gives the model the error, and `"fail"` fails the step. With
   * `"fail"`, a call that timed out is repeated with its key, after a new approval if it needs one.
   * Default: `"tell"`.
   */
  readonly onError?: "tell" | "fail" | undefined;
  /**
   * Returns true if an error proves that nothing has happened, and false if the service may have
   * acted. After true, the model's repeat gets a new key, unless a request got no response.
   * Default: Triad decides by the error and by the tool's HTTP requests. After a timeout or a 5xx
   * to a POST, for example, the service may have acted.
   */
  readonly certain?: ((error: unknown) => boolean | undefined) | undefined;
  /**
   * Retries the call after any error but a `NonRetryableError`, with the same key. The model reads
   * only the last error. With `onDoubt: "ask"` or an approval, it repeats only a call that has
   * provably done nothing. Default: the model reads the first error, unless the tool is `readOnly`.
   */
  readonly retry?: RetryOptions | undefined;
  /**
   * With `retry` or `readOnly`: how long the call is retried, counted from the first try. Default:
   * no limit with `retry`, and otherwise ten seconds.
   */
  readonly retryForMs?: number | undefined;
  /**
   * What happens if nobody knows whether a call has acted. `"sameKey"` calls again with the same
   * key, `"repeat"` with a new one, and `"ask"` asks an operator after any error that does not
   * prove a failure. Default: after a crash, a call without an approval is made again with its key. Otherwise the model reads that the outcome is
   * unknown.
   */
  readonly onDoubt?: OnDoubt;
  /**
   * As in the AI SDK. `"never"` means `onDoubt: "ask"`, and is an error with another `onDoubt` or
   * with `effect: false`. `"safe"` changes nothing. Default: `onDoubt` decides.
   */
  readonly replay?: "never" | "safe" | undefined;
  /**
   * The rate limits of the service, for the whole cluster. A call above them waits. Default: none.
   * @example limits: { concurrency: 5, perMinute: 100 }
   */
  readonly limits?: CallLimits<string | ((input: Input, situation: Situation) => string)>;
  /**
   * Identifies a call within its step, so that a replay finds its record although the input has
   * changed. Default: the input identifies it.
   */
  readonly id?: string | ((input: Input) => string);
  /**
   * Set it to false for a tool that calls `turn.effect` or `turn.generate` itself. Its other work
   * may then run again. The tool is not retried itself, and each effect inside it follows its own
   * `onDoubt`. If the model repeats the call, these effects keep their keys. Default: the whole
   * call is recorded.
   */
  readonly effect?: false | undefined;
  /**
   * The model gets the tool only after it has found it with a search. If the agent has no
   * `toolSearch()`, Triad adds the tool `tool_search`. A found tool stays for the conversation, or
   * for one call of `turn.generate`. Default: false.
   */
  readonly deferLoading?: boolean | undefined;
  // The type is that of a method, so that a function with a narrower parameter fits too.
  /**
   * Turns the result into what the model reads, as in the AI SDK. It gets `output`, `input` and
   * `toolCallId`. Write it after `execute`, which gives `output` its type. If it throws, the model
   * is told that the tool has run. After a crash or an approval, it may run again with the stored
   * result, which has no methods. Default: the model reads the whole result.
   * @example toModelOutput: ({ output }) => ({ type: "text", value: output.id })
   */
  readonly toModelOutput?:
    | {
        convert(call: {
          toolCallId: string;
          input: NoInfer<Input>;
          output: NoInfer<unknown extends Result ? OfSdk : Settled<Result>>;
        }): unknown;
      }["convert"]
    | undefined;
  /**
   * With `"dynamic"`, the chat UI gets the calls as `dynamic-tool` parts. Default: `"function"`.
   */
  readonly type?: string | undefined;
  /** A name for people, as in the AI SDK. Default: none. */
  readonly title?: string | undefined;
  /** Asks the provider to enforce `inputSchema`. Default: the provider's. */
  readonly strict?: boolean | undefined;
  /** Examples for the model, such as `[{ input: { order: 7 } }]`. Default: none. */
  readonly inputExamples?: unknown;
  /** Options of this tool for one provider, as in the AI SDK. Default: none. */
  readonly providerOptions?: unknown;
  /** The schema of the result, as in the AI SDK. Default: none. */
  readonly outputSchema?: unknown;
}
