/** The settings of the AI SDK's `ToolLoopAgent` that `defineAgent` takes. */
import type { DeclaredContext } from "@triad/protocol";
import type { ModelMessage } from "ai";
import type { ModelSettings, Situation, ToolChoice } from "../instructed-agent.ts";
import type { LoopStep } from "../loop-controls.ts";

// biome-ignore lint/suspicious/noExplicitAny: functions that are typed by any version of `ai` must fit
export type OfSdk = any;

export type ApprovalType = "not-applicable" | "approved" | "denied" | "user-approval";
export interface ApprovalVerdict {
  /** `user-approval` asks a person, and `denied` refuses the call. The others let it run. */
  readonly type: ApprovalType;
  /** With `denied`, the model reads it in the tool's error. */
  readonly reason?: string | undefined;
}
export type ApprovalStatus = ApprovalType | ApprovalVerdict | undefined;
type Decided = ApprovalStatus | PromiseLike<ApprovalStatus>;

export interface ApprovalSituation extends Situation {
  /** The conversation that led to this call, without the instructions. */
  readonly messages: ModelMessage[];
  /** The agent's values and the request's secrets. Of equal names, the request's wins. */
  readonly runtimeContext: DeclaredContext;
}

/** A rule for each tool, or one function for all. It wins over a tool's `needsApproval`. */
export type ToolApproval<Tools> =
  | ((call: ApprovalSituation & Record<"toolCall" | "tools" | "toolsContext", OfSdk>) => Decided)
  | {
      readonly [Name in keyof Tools]?:
        | ApprovalStatus
        | ((
            input: InputOf<NonNullable<Tools[Name]>>,
            call: ApprovalSituation & { toolCallId: string; toolContext: OfSdk },
          ) => Decided);
    };

export interface SystemMessage {
  readonly role: "system";
  /** The instructions. Several messages are joined with a blank line. */
  readonly content: string;
  /** It has no effect. Triad asks for caching itself. */
  readonly providerOptions?: unknown;
}

/** `Output.object(…)` and the like. */
export interface SdkOutput {
  /** The kind of output, such as `object`. With `text`, the answer has no schema. */
  readonly name: string;
  /** Its `schema` is the JSON Schema that the model gets. */
  readonly responseFormat: PromiseLike<OfSdk>;
  /** Checks the whole answer. If it rejects, the answer does not fit. */
  parseCompleteOutput(answer: { text: string }, context: OfSdk): Promise<unknown>;
}

/** A round that has ended. Triad keeps neither the bodies nor the headers of HTTP. */
export interface RoundEvent extends LoopStep, Situation {
  /** From 0. It counts the agent's rounds since it got the task. */
  readonly stepNumber: number;
  /** Always empty. Callbacks of the AI SDK expect it. */
  readonly request: { readonly body?: unknown };
  /** The messages of this round alone, and the model that answered. `headers` is absent. */
  readonly response: {
    readonly messages: readonly ModelMessage[];
    readonly modelId?: string | undefined;
    readonly headers?: unknown;
  };
  /** The agent's values and the request's secrets. Of equal names, the request's wins. */
  readonly runtimeContext: OfSdk;
}

/** The last round. Its calls, parts and usage are those of all the agent's rounds in this task. */
export interface AnswerEvent extends RoundEvent {
  /** The agent's rounds since it got the task, oldest first, with the last one. */
  readonly steps: readonly LoopStep[];
  /** The sum over `steps`. It equals `usage`. */
  readonly totalUsage: LoopStep["usage"];
}

/** The settings of the AI SDK's `ToolLoopAgent` that an agent takes under the same names. */
export interface SdkSettings<Tools = Readonly<Record<string, unknown>>>
  extends Omit<ModelSettings, "outputTokensMax" | "stream" | "cache" | "providerOptions"> {
  /** It has no effect: `name` takes its place. */
  readonly id?: string;
  /** Options for one provider, such as `{ openai: { store: false } }`. Default: none. */
  readonly providerOptions?: Readonly<Record<string, object>>;
  /** How often a failed round is tried again. `retry.attempts` wins. Default: 2. */
  readonly maxRetries?: number;
  /** Whether the model must call a tool, and which one. Default: `"auto"`. */
  readonly toolChoice?: ToolChoice;
  /** The model gets only the tools with these names. Default: all. */
  readonly activeTools?: readonly string[];
  /**
   * Which calls wait for a person: a rule for each tool, or one function for all. It covers the
   * tools that have `execute`. Default: each tool's `needsApproval` decides.
   * @example toolApproval: { refund: "user-approval" }
   */
  readonly toolApproval?: ToolApproval<Tools>;
  /**
   * What each tool gets as `context`, by the tool's name. A tool with `contextSchema` needs an
   * entry. Default: nothing.
   */
  readonly toolsContext?: Readonly<Record<string, unknown>>;
  /** Values for the hooks. The request's `runtimeContext` is added to them. Default: none. */
  readonly runtimeContext?: object;
  /** Checks the fact `options`, which `prepareCall` gets. Default: no check. */
  readonly callOptionsSchema?: unknown;
  /**
   * Gets these settings before each round, and returns changed ones. Its `options` is the fact of
   * that name, and `prompt` is the user's text. It can't change the messages, `output` or
   * `stopWhen`. Default: no changes.
   */
  readonly prepareCall?: (call: OfSdk) => unknown;
  /** Is called before each round. Callbacks may run again after a crash. Default: none. */
  readonly onStepStart?: (event: OfSdk) => unknown;
  /**
   * Is called after each round, with its text, calls and usage. It may run again after a crash.
   * Default: none.
   */
  readonly onStepEnd?: (event: RoundEvent) => unknown;
  /** Another name for `onStepEnd`. */
  readonly onStepFinish?: (event: RoundEvent) => unknown;
  /**
   * Is called after the last round, with all rounds and their usage. It may run again after a
   * crash. Default: none.
   */
  readonly onEnd?: (event: AnswerEvent) => unknown;
  /** Another name for `onEnd`. */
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
