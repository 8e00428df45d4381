/** Types of the hooks with which an author steers the loop. They have the names of the AI SDK. */

import type { AgentName, SkillName } from "@triad/protocol";
import type { ModelMessage } from "ai";
import type { ModelSettings, Situation, ToolChoice } from "./instructed-agent.ts";
import type { PickOptions, RequestSituation } from "./models/model-pick.ts";
import type { AnswerSchema, AnyModel } from "./turn.ts";

export interface StepCall {
  /** The same in a call and in its result. */
  readonly toolCallId: string;
  /** As the model knows it. A hand-off is `transfer_to_NAME`, and a subagent `ask_NAME`. */
  readonly toolName: string;
  /** The call's arguments, as a value and not as JSON text. */
  readonly input: unknown;
}

/** One round, like a step of the AI SDK. A round that a summary covers is empty. */
export interface LoopStep {
  /** What the model has written, without its reasoning. Empty if it has only called tools. */
  readonly text: string;
  /** Such as `tool-calls` or `length`. */
  readonly finishReason?: string;
  /** The tokens of this round's model call. 0 if none were recorded. */
  readonly usage?: {
    readonly inputTokens: number | undefined;
    readonly outputTokens: number | undefined;
    readonly totalTokens: number | undefined;
  };
  /** All that the model has asked for, also those that failed or were refused. */
  readonly toolCalls: readonly StepCall[];
  /** The results of the calls that have succeeded. */
  readonly toolResults: readonly (StepCall & { readonly output: unknown })[];
  /** All parts. A call that has failed or was refused has one of the type `tool-error`. */
  readonly content: readonly {
    readonly type: string;
    readonly text?: string;
    readonly toolName?: string;
    readonly error?: unknown;
  }[];
}

export interface StepSituation extends Situation {
  /** From 0. It counts the agent's rounds since it got the task. */
  readonly stepNumber: number;
  /** The agent's rounds since it got the task, oldest first. Empty in the first round. */
  readonly steps: readonly LoopStep[];
  /** What the model is about to get. */
  readonly instructions: string;
  /** The history that the model is about to get, without the instructions. */
  readonly messages: ModelMessage[];
}

type Optional<T> = { readonly [K in keyof T]?: T[K] | undefined };

/** What `prepareStep` may return. The changes hold for one request. */
export interface StepChanges extends Optional<ModelSettings>, PickOptions {
  /**
   * The model to ask. It may be any, and it falls back only to `fallbacks`. Default: the agent's.
   */
  readonly model?: AnyModel | undefined;
  /** Whether the model must call a tool, and which one. Default: `"auto"`. */
  readonly toolChoice?: ToolChoice | undefined;
  /**
   * The model gets only these tools. Hand-offs and calls are tools too: `transfer_to_NAME` and
   * `ask_NAME`. Default: all.
   */
  readonly activeTools?: readonly string[] | undefined;
  /** The most tokens that the model may write. Default: the agent's. */
  readonly maxOutputTokens?: number | undefined;
  /** The system prompt. Default: the agent's. */
  readonly instructions?: string | undefined;
  /** Another name for `instructions`. */
  readonly system?: string | undefined;
  /** What the model reads. The stored history stays as it is. Default: the history. */
  readonly messages?: readonly ModelMessage[] | undefined;
}

/** Changes the request of one round. */
export type PrepareStepFunction = (
  situation: StepSituation & RequestSituation,
) => StepChanges | undefined | PromiseLike<StepChanges | undefined>;

/** Declared as a method, so that the conditions of the AI SDK fit. */
export type StopCondition = {
  met(run: { readonly steps: readonly LoopStep[] }): boolean | PromiseLike<boolean>;
}["met"];

export interface LoopHooks {
  /** Changes the request of a round: its model, tools, instructions, messages or settings. */
  readonly prepareStep?: PrepareStepFunction;
  /**
   * Ends the task after a round, such as `hasToolCall("reply")` of the AI SDK. That call's result
   * is the task's output. If no call has met the condition, as with `isStepCount(3)`, the model
   * gives a last answer.
   */
  readonly stopWhen?: StopCondition | readonly StopCondition[];
}

/** A hand-off for which the model must give an input. The next agent reads it. */
export interface Handoff {
  /** The next agent, or its skill. */
  readonly to: AgentName | SkillName;
  /**
   * The schema of what the model tells that agent. If it shares a field with that agent's `input`
   * schema, it becomes that agent's input. Default: no input.
   */
  readonly inputSchema?: AnswerSchema<unknown>;
}

/** An entry of `calls`, with options. */
export interface Subagent {
  /** An agent or a skill. */
  readonly to: string;
  /**
   * The tool `ask_NAME` starts a background task and returns at once. Its result arrives later, in
   * a report. The model also gets the tool `cancel_task`. Default: false.
   */
  readonly background?: boolean;
}
