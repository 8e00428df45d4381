/** Types of `runStep`: what a test passes in and what it gets back. */
import type {
  JournalEntry,
  Json,
  OpenEffect,
  Refusal,
  Requirements,
  TimerChange,
} from "@triad/protocol";
import type { ToolCallContext } from "../authoring/tool-options.ts";
import type { ModelRequest } from "../model.ts";
import type { ScriptedAnswer } from "../model-script.ts";
import type { RecordedAnswers } from "./recorded/recorded-answers.ts";

/** A message in the conversation before the step. */
export interface TranscriptMessage {
  /** Name of the agent, or `user` for the input of a task. */
  readonly by: string;
  /** What the user wrote, or the agent's output. */
  readonly text: string;
  /** Facts that the message set. `null` removes one. */
  readonly facts?: Readonly<Record<string, Json>>;
}

/** The model's answers: a list in the order of the calls, or a function of the request. */
export type ModelScript =
  | readonly ScriptedAnswer[]
  | ((
      request: ModelRequest,
      ...asker: { readonly agent: string }[]
    ) => ScriptedAnswer | Promise<ScriptedAnswer>);

/**
 * A mock, which runs instead of the function of a call.
 * @param tool for a tool: what its `execute` would get besides the input
 */
export type EffectMock = (input: unknown, key: string, tool?: ToolCallContext) => unknown;

/** The mocks of a test: what it puts in place of models, effects and subagents. */
export interface MockOptions {
  /** The variant of all agents that have it. Default: the prompt as written. */
  readonly variant?: string;
  /**
   * Scripted answers, or `recordedAnswers` with a file. Default: the agent's model object. A model
   * that is given by its name is rejected.
   */
  readonly model?: ModelScript | RecordedAnswers;
  /**
   * Functions to run instead of the step's own, by the name of the effect: that of a `turn.effect`,
   * `tool:NAME`, `undo NAME`, `mcp` or `turn.embed`. `*` stands for any other tool or
   * `turn.effect`. Without it, these run as written. The mock of an undo gets the call's result.
   * That of `mcp` gets `{ server }` and returns a list of `{ name, description, inputSchema }`.
   * That of `turn.embed` gets `{ model, text }` and returns numbers. To test a message that arrives
   * during a call, send it from the mock, and await it afterwards.
   */
  readonly effects?: Readonly<Record<string, EffectMock>>;
  /**
   * Answers of subagents, by name or A2A address, or `*` for any. Either a text or a function
   * of the input. Default: `testConversation` runs the team's own agent, and in `runStep` the call
   * fails.
   */
  readonly calls?: Readonly<Record<string, string | ((input: string) => string)>>;
  /**
   * What `turn.patched` returns, by the name of the patch. Use `false` to test the code that older
   * tasks still run. Default: `true`, as for a new task.
   */
  readonly patched?: Readonly<Record<string, boolean>>;
}

export interface StepGiven extends MockOptions {
  /** The task's input. */
  readonly input: string;
  /** The person for whom the task is done. Default: none. */
  readonly user?: string;
  /** Facts of the conversation, in addition to those that `transcript` sets. Default: none. */
  readonly facts?: Readonly<Record<string, Json>>;
  /** The secrets of the request. Default: none. */
  readonly runtimeContext?: Readonly<Record<string, Json>>;
  /** The earlier messages, oldest first. Default: none. */
  readonly transcript?: readonly TranscriptMessage[];
  /**
   * What other agents said earlier in this task, oldest first. The last one handed on to this step.
   * Default: none.
   */
  readonly handedOn?: readonly TranscriptMessage[];
  /**
   * For an agent that judges or merges the answers of an ensemble: those answers, by agent name.
   * Default: none.
   */
  readonly joins?: {
    readonly aggregate: "judge" | "merge";
    readonly answers: Readonly<Record<string, string>>;
  };
  /** The skills that were asked for when this agent was chosen. Default: none. */
  readonly requires?: Requirements;
  /**
   * A person's answers, in order, to `turn.ask` and to the question whether a call with an unknown
   * outcome has happened. When none is left, the step ends as `waiting`. Default: none.
   */
  readonly answers?: readonly Json[];
  /**
   * The data of signals, by name. A step that waits for another one ends as `waiting`. Default:
   * none.
   */
  readonly signals?: Readonly<Record<string, Json>>;
  /**
   * Number of the attempt, from 1. A later attempt calls again what ended the one before. Default:
   * 1.
   */
  readonly attempt?: number;
  /**
   * An earlier run of the same step. Its recorded effects are not called again, as after the loss
   * of a worker. Default: none.
   */
  readonly after?: StepRun;
  /**
   * If the step called something, it runs again from its records, as after the loss of a worker.
   * This second run must make no new call and end the same way. Otherwise `error` of the result
   * names the call. `false` skips it. Default: true.
   */
  readonly secondRun?: boolean;
}

/** A call of `turn.effect`. */
export interface EffectRun {
  /** The first argument of `turn.effect`. A mock in `effects` has the same name. */
  readonly name: string;
  /** The second argument of `turn.effect`. */
  readonly input: unknown;
  /**
   * The idempotency key. Undefined if nothing was called, because an earlier run had recorded the
   * result.
   */
  readonly key: string | undefined;
  /** What the call returned. Undefined if it threw. */
  readonly result: unknown;
  /** What the call threw. Undefined if it returned. */
  readonly error: unknown;
}

/**
 * A tool that ran, or its mock. A result that a replay took from the records is not listed again.
 */
export interface ToolRun {
  /** The agent whose model called it. That may be a subagent. */
  readonly agent: string;
  /** The tool's name, without the prefix `tool:` of its mock. */
  readonly name: string;
  /** The arguments with which it ran. */
  readonly input: unknown;
  /** Undefined if it threw. */
  readonly result: unknown;
  /** What it threw. Undefined if it returned. */
  readonly error: unknown;
}

/** A round of a model after which its agent went on. */
export interface RoundRun extends Pick<StepRun, "facts" | "usage"> {
  /** The round's messages, in the form in which a transcript has them. */
  readonly round: string;
  /** `summary` if the model has summarized the history, and else `round`. */
  readonly goesOn: "round" | "summary";
}

/** What `runStep` returns. */
export interface StepRun {
  /** `waiting`: a person must answer `question`. */
  readonly outcome: "finished" | "handoff" | "failed" | "waiting";
  /** The answer, or the text that is handed on. */
  readonly output: string;
  /** Facts that the step set. `null` removes one. */
  readonly facts: Readonly<Record<string, Json>>;
  /** The messages that it has sent to actors, if there are any. Each `input` is a task's input. */
  readonly sends?: readonly { readonly to: string; readonly key: string; readonly input: string }[];
  /** The timers that it has set, by name, if it has changed any. `null` clears one. */
  readonly timers?: Readonly<Record<string, NonNullable<TimerChange["set"]> | null>>;
  /** The step's own rating of its result, from 0 to 1. */
  readonly quality: number | undefined;
  /** The agent that the step handed on to, if it named one. */
  readonly to: string | undefined;
  /** The skills that a hand-off asks for. */
  readonly requires: Requirements | undefined;
  /** The input that a hand-off passes, as JSON reads it. Absent if it passes none. */
  readonly input?: Json;
  /** Why the step failed. `terminal`: it would not be tried again. */
  readonly error:
    | {
        readonly code: string;
        readonly message: string;
        readonly terminal: boolean;
        readonly stack?: string;
      }
    | undefined;
  /** What the step asks a person, if it waits. */
  readonly question: string | undefined;
  /** What a guardrail has refused: the message, or the answer. */
  readonly refusal: Refusal | undefined;
  /** Results of `turn.prompt()`. The requests to the model are in `modelRequests`. */
  readonly prompts: readonly string[];
  /** What the model was sent, in order. */
  readonly modelRequests: readonly ModelRequest[];
  /** The step's calls of the outside world. */
  readonly effects: readonly EffectRun[];
  /** The tools that the model has called, with their results. */
  readonly toolCalls: readonly ToolRun[];
  /** What the step logged as warnings or errors. Each text is listed once. */
  readonly warnings: readonly string[];
  /** The names in `effects` and `calls` that no call has used. */
  readonly unusedMocks: readonly string[];
  /** The texts passed to `turn.emit`. */
  readonly deltas: readonly string[];
  /** The tokens and the cost of the step's model calls. */
  readonly usage: {
    readonly tokensIn: number;
    readonly tokensOut: number;
    readonly costUsd: number;
  };
  /** The rounds before the last one, for the `after` option of a later run. */
  readonly rounds: readonly RoundRun[];
  /** Recorded effects, for the `after` option of a later run. */
  readonly journal: readonly JournalEntry[];
  /** Effects with an unknown outcome, for the `after` option of a later run. */
  readonly openEffects: readonly OpenEffect[];
}
