/** A tool whose input type follows from its schema. See {@link Tool}. */
import type { DeclaredFacts } from "@triad/protocol";
import type { FlexibleSchema } from "ai";
import type { Situation } from "./instructed-agent.ts";
import type { OfSdk, Settled } from "./sdk-agent/sdk-types.ts";
import type { AnyTool, CallLimits, Tool, ToolCallOptions, Turn } from "./turn.ts";

/** What every tool gets beside its input. */
export interface ToolContext extends ToolCallOptions {
  /**
   * A copy of the facts. What the tool changes here is recorded with its result, and is set when
   * the step ends. Calls that run together don't see each other's changes.
   */
  readonly facts: DeclaredFacts;
  readonly user: string | undefined;
  /** The step's turn, such as for `turn.ask` and `turn.log`. */
  readonly turn: Turn;
}

/** Apart from {@link ToolContext}, because tests make one of those themselves. */
interface Secrets extends Pick<Turn, "runtimeContext"> {}

interface ToolFields<T, R>
  extends Omit<
    Tool,
    "execute" | "inputSchema" | "needsApproval" | "id" | "description" | "undo" | "limits"
  > {
  readonly description: string;
  /** A zod schema, or `jsonSchema(…)` of the AI SDK. */
  readonly inputSchema: FlexibleSchema<T>;
  /** Triad always passes the situation. Your own code may leave it out. */
  readonly needsApproval?:
    | boolean
    | ((input: T, ...call: Situation[]) => boolean | Promise<boolean>);
  readonly id?: string | ((input: T) => string);
  readonly limits?: CallLimits<string | ((input: T, call: Situation) => string)>;
  /** See {@link Tool.undo}. */
  readonly undo?: (result: Awaited<R>, key: string, ...call: Secrets[]) => unknown;
}

interface WrittenTool<T, R> extends ToolFields<T, R> {
  /**
   * See {@link Tool}. `call.key` is the same when this call is made again. Pass it to services that
   * must not act twice.
   */
  execute(input: T, call: ToolContext & Secrets): R;
}

export interface ToolConfig<T, R = unknown> extends ToolFields<T, R> {
  /**
   * Triad passes a {@link ToolContext}. A wrapper or a test that calls this itself may pass only
   * the {@link ToolCallOptions}. The type parameter allows both: the function's own code sees its
   * constraint, and a caller its default.
   */
  // biome-ignore lint/suspicious/noExplicitAny: only `any` fits the constraint and takes both branches
  execute<Inside extends true = any>(
    input: T,
    call: Inside extends true ? ToolContext : ToolCallOptions,
  ): R;
}

/** The fields whose types differ between versions of `ai`. */
type SdkField =
  | "description"
  | "type"
  | "id"
  | "title"
  | "strict"
  | "deferLoading"
  | "inputExamples"
  | "providerOptions"
  | "outputSchema"
  | "needsApproval"
  | "toModelOutput";

/** A tool with the types of its input and its result. It names no type of `ai`, so it fits each version. */
export type DefinedTool<Input, Output> = FunctionTool<Input, Output> | ProviderTool<Input, Output>;

interface FunctionTool<Input, Output> extends TypedTool<Input, Output> {
  readonly type?: OfSdk;
  readonly id?: never;
  readonly description?: OfSdk;
  readonly strict?: boolean;
  readonly inputExamples?: OfSdk;
}

/** With this member, a variable that has a tool of `defineTool` still takes any {@link AnyTool}. */
interface ProviderTool<Input, Output> extends TypedTool<Input, Output> {
  readonly type: "provider";
  readonly id: `${string}.${string}`;
  readonly args: OfSdk;
  readonly isProviderExecuted: OfSdk;
  readonly description?: never;
  readonly strict?: never;
  readonly inputExamples?: never;
}

interface TypedTool<Input, Output> extends Omit<Tool, SdkField | "inputSchema" | "execute"> {
  readonly title?: string;
  readonly deferLoading?: boolean;
  readonly metadata?: OfSdk;
  readonly providerOptions?: OfSdk;
  readonly inputSchema: OfSdk;
  readonly outputSchema?: OfSdk;
  readonly needsApproval?: OfSdk;
  readonly toModelOutput?: OfSdk;
  /** Types are inferred from the last signature. The first lets different tools fit one list. */
  execute: ((input: OfSdk, call: OfSdk) => OfSdk) &
    ((input: Input, call: OfSdk) => Output | PromiseLike<Output> | AsyncIterable<Output>);
}

/**
 * Like `tool` of the AI SDK, with Triad's additions: the `key`, `facts` and `user` of a call,
 * `onDoubt`, `onError`, `undo`, `limits`. For `turn.generate` and `turn.tools`.
 */
export function defineTool<T, R = unknown>(config: WrittenTool<T, R>): DefinedTool<T, Settled<R>>;
export function defineTool<T, R = unknown>(config: ToolConfig<T, R>): AnyTool;
export function defineTool<T, R>(config: ToolFields<T, R>): AnyTool {
  return config as unknown as AnyTool;
}
