/** The settings of the AI SDK's `ToolLoopAgent` that `defineAgent` takes. */
import type { DeclaredContext } from "@triad/protocol";
import type { ModelMessage } from "ai";
import type { ModelSettings, Situation, ToolChoice } from "../instructed-agent.ts";
import type { LoopStep } from "../loop-controls.ts";

// biome-ignore lint/suspicious/noExplicitAny: functions that are typed by any version of `ai` must fit
export type OfSdk = any;

type ApprovalType = "not-applicable" | "approved" | "denied" | "user-approval";
export interface ApprovalVerdict {
  readonly type: ApprovalType;
  readonly reason?: string | undefined;
}
type ApprovalStatus = ApprovalType | ApprovalVerdict | undefined;
type Decided = ApprovalStatus | PromiseLike<ApprovalStatus>;

interface ApprovalSituation extends Situation {
  readonly messages: ModelMessage[];
  readonly runtimeContext: DeclaredContext;
}

/** A rule for each tool, or one function for all. It wins over a tool's `needsApproval`. */
export type ToolApproval<Tools> =
  | ((call: ApprovalSituation & Record<"toolCall" | "tools" | "toolsContext", OfSdk>) => Decided)
  | {
      readonly [Name in keyof Tools]?:
        | ApprovalStatus
        | ((
            input: InputOf<Tools[Name]>,
            call: ApprovalSituation & { toolCallId: string; toolContext: OfSdk },
          ) => Decided);
    };

export interface SystemMessage {
  readonly role: "system";
  readonly content: string;
  readonly providerOptions?: unknown;
}

/** `Output.object(…)` and the like. */
export interface SdkOutput {
  readonly name: string;
  readonly responseFormat: PromiseLike<OfSdk>;
  parseCompleteOutput(answer: { text: string }, context: OfSdk): Promise<unknown>;
}

/** A round that has ended. Triad keeps neither the bodies nor the headers of HTTP. */
export interface RoundEvent extends LoopStep, Situation {
  readonly stepNumber: number;
  readonly request: { readonly body?: unknown };
  readonly response: {
    readonly messages: readonly ModelMessage[];
    readonly modelId?: string | undefined;
    readonly headers?: unknown;
  };
  readonly runtimeContext: OfSdk;
}

/** The last round. Its calls, parts and usage are those of all the agent's rounds in this task. */
export interface AnswerEvent extends RoundEvent {
  readonly steps: readonly LoopStep[];
  readonly totalUsage: LoopStep["usage"];
}

export interface SdkSettings<Tools = Readonly<Record<string, unknown>>>
  extends Omit<ModelSettings, "outputTokensMax" | "stream" | "cache" | "providerOptions"> {
  /** `name` takes its place. */
  readonly id?: string;
  readonly maxOutputTokens?: number;
  readonly providerOptions?: Readonly<Record<string, object>>;
  readonly maxRetries?: number;
  readonly toolChoice?: ToolChoice;
  readonly activeTools?: readonly string[];
  readonly toolApproval?: ToolApproval<Tools>;
  readonly toolsContext?: Readonly<Record<string, unknown>>;
  /** For hooks. That of the request is added to it. */
  readonly runtimeContext?: object;
  /** Checks the fact `options`, which `prepareCall` gets. */
  readonly callOptionsSchema?: unknown;
  /** Runs before each round. */
  readonly prepareCall?: (call: OfSdk) => unknown;
  readonly onStepStart?: (event: OfSdk) => unknown;
  /** The callbacks run again if their step does, such as after a crash. */
  readonly onStepEnd?: (event: RoundEvent) => unknown;
  readonly onStepFinish?: (event: RoundEvent) => unknown;
  readonly onEnd?: (event: AnswerEvent) => unknown;
  readonly onFinish?: (event: AnswerEvent) => unknown;
  /** It has no effect, and the log says so. Triad makes its own traces. */
  readonly telemetry?: object;
}

type ExecuteOf<Tool> = Tool extends { readonly execute?: infer Execute }
  ? NonNullable<Execute>
  : never;
type SchemaValue<Schema> = Extract<Schema, { readonly _type: unknown }>["_type"];

export type InputOf<Tool> = [ExecuteOf<Tool>] extends [never]
  ? Tool extends { readonly inputSchema: infer Schema }
    ? SchemaValue<Schema>
    : OfSdk
  : ExecuteOf<Tool> extends (input: infer Input, call: never) => unknown
    ? Input
    : unknown;

/** What counts of a tool's result: the value of a promise, and each value of a stream. */
export type Settled<Result> = Result extends AsyncIterable<infer Value> ? Value : Awaited<Result>;

export type OutputOf<Tool> = [ExecuteOf<Tool>] extends [never]
  ? Tool extends { readonly outputSchema?: infer Schema }
    ? SchemaValue<Schema>
    : unknown
  : ExecuteOf<Tool> extends (input: never, call: never) => infer Result
    ? Settled<Result>
    : unknown;
