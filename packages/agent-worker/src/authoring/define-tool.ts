/** A tool whose input type follows from its schema. See {@link Tool}. */
import type { OfSdk, Settled } from "./sdk-agent/sdk-types.ts";
import type { ToolOptions } from "./tool-options.ts";
import type { AnyTool, Tool } from "./turn.ts";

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

export interface FunctionTool<Input, Output> extends TypedTool<Input, Output> {
  readonly type?: OfSdk;
  readonly id?: never;
  /** Tells the model what the tool does, and when to call it. */
  readonly description?: OfSdk;
  /** Asks the provider to hold the model to the schema, if it supports that. */
  readonly strict?: boolean;
  /** Valid inputs, each as `{ input }`. They are passed on to the provider. */
  readonly inputExamples?: OfSdk;
}

/** With this member, a variable that has a tool of `defineTool` still takes any {@link AnyTool}. */
export interface ProviderTool<Input, Output> extends TypedTool<Input, Output> {
  readonly type: "provider";
  /** The provider's name and the tool's, such as `openai.web_search`. */
  readonly id: `${string}.${string}`;
  /** The tool's settings for its provider. They are not the input of a call. */
  readonly args: OfSdk;
  /** Whether the provider runs the tool, and not a worker. */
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
 * Declares a tool, like `tool` of the AI SDK. Triad records each call, so a restart does not repeat
 * one that has ended.
 * @example
 * const refund = defineTool({
 *   description: "Pays an order back.",
 *   inputSchema: z.object({ order: z.number(), euros: z.number() }),
 *   needsApproval: ({ euros }) => euros > 100,
 *   execute: (input, { key }) => bank.refund(input, { idempotencyKey: key }),
 * });
 */
export function defineTool<T, R = unknown>(options: ToolOptions<T, R>): DefinedTool<T, Settled<R>>;
export function defineTool(options: object): AnyTool {
  return options as AnyTool;
}
