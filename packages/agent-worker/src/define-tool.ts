/** A tool whose input type follows from its schema. See {@link Tool}. */
import type { FlexibleSchema } from "ai";
import type { AnyTool, Tool, ToolCallOptions } from "./turn.ts";

export interface ToolConfig<T, R = unknown>
  extends Omit<Tool, "execute" | "inputSchema" | "needsApproval" | "id" | "description" | "undo"> {
  readonly description: string;
  /** A zod schema, or `jsonSchema(…)` of the AI SDK. */
  readonly inputSchema: FlexibleSchema<T>;
  readonly needsApproval?: boolean | ((input: T) => boolean | Promise<boolean>);
  readonly id?: string | ((input: T) => string);
  /** See {@link Tool}. `call.key` is the same when this call is made again. Pass it to services that must not act twice. */
  execute(input: T, call: ToolCallOptions): R;
  /** See {@link Tool.undo}. */
  readonly undo?: (result: Awaited<R>, key: string) => unknown;
}

/** Like `tool` of the AI SDK, with Triad's additions: the `key` of a call, `onDoubt`, `onError`, `undo`. For `turn.generate` and `turn.tools`. */
export function defineTool<T, R = unknown>(config: ToolConfig<T, R>): AnyTool {
  return config as unknown as AnyTool;
}
