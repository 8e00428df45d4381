/** The types of tools up to 0.7.0. Programs read their fields, so never widen them. */
import type { DeclaredFacts } from "@triad/protocol";
import type { FlexibleSchema } from "ai";
import type { Situation } from "../instructed-agent.ts";
import type { CallLimits, Tool, ToolCallOptions, Turn } from "../turn.ts";

/** @deprecated Use `ToolCallContext`, which has `runtimeContext`. */
export interface ToolContext extends ToolCallOptions {
  readonly facts: DeclaredFacts;
  readonly user: string | undefined;
  /** The step's turn, such as for `turn.ask` and `turn.log`. */
  readonly turn: Turn;
}

/** @deprecated Use `ToolOptions`. */
export interface ToolConfig<T, R = unknown>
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
  readonly undo?: (
    result: Awaited<R>,
    key: string,
    ...call: Pick<Turn, "runtimeContext">[]
  ) => unknown;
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
