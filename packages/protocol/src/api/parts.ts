/**
 * A task as a list of parts, for protocols that show what agents do. The list only grows. Everybody
 * who reads it gets it from the beginning, at any time and from any coordinator.
 */

import type { Refusal } from "../tasks/enums.ts";
import type { EndStatus } from "../tasks/statuses.ts";
import type { Json } from "../text/json.ts";
import type { FileView, TaskError, Usage } from "./api-types.ts";

/** Where a part belongs. A hand-off begins the next step, and so does each round of a model. */
interface InStep {
  readonly step: number;
}

/**
 * An agent begins a step. `agent` is empty for an ensemble, and may be for a step that was
 * cancelled.
 */
export interface StepBegins extends InStep {
  readonly type: "step";
  readonly agent: string;
}

export interface TextPart extends InStep {
  readonly type: "text";
  readonly text: string;
}

/**
 * The step's text so far is void, because its attempt failed. Only `kept`, the beginning of that
 * text, still counts.
 */
export interface VoidPart extends InStep {
  readonly type: "void";
  readonly kept: string;
}

/**
 * What the step's model thinks, if its agent shows that. `text` follows the first `at` characters,
 * and takes the place of any after them.
 */
export interface ReasoningPart extends InStep {
  readonly type: "reasoning";
  readonly at: number;
  readonly text: string;
}

/** A page or a document that the model has used. A page has `url`, a document `mediaType`. */
export interface SourcePart extends InStep {
  readonly type: "source";
  /** Unique within the task. */
  readonly id: string;
  readonly url?: string;
  readonly title?: string;
  readonly mediaType?: string;
  readonly filename?: string;
}

/** What the agent's code has passed to `turn.show`. */
export interface DataPart extends InStep {
  readonly type: "data";
  /** Unique within the task. */
  readonly id: string;
  readonly name: string;
  readonly data: Json;
  /** The author's id. This part replaces an earlier one with the same name and key. */
  readonly key?: string;
  /** It is not stored, so only a reader of the running step gets it. */
  readonly transient?: true;
}

/** A value that a running tool has yielded. It is not stored. */
export interface ProgressPart extends InStep {
  readonly type: "progress";
  /** Unique within the task. */
  readonly id: string;
  readonly call: string;
  readonly output: Json;
}

/** One whole step of a subagent, if its caller shows that. */
export interface CalledPart extends InStep {
  readonly type: "called";
  /** Unique within the task. */
  readonly id: string;
  /** The tool call that stands for the subagent. */
  readonly call: string;
  readonly agent: string;
  /** Without its questions, which are parts of the task itself. */
  readonly parts: readonly AnyPart[];
}

/** An agent calls a tool, or asks whether it may. */
export interface CallPart extends InStep {
  readonly type: "call";
  /** Unique within the task. */
  readonly id: string;
  readonly tool: string;
  readonly input: Json;
}

/** The end of a tool call: its result, its error, or a person's refusal. */
export interface ResultPart extends InStep {
  readonly type: "result";
  readonly id: string;
  readonly output?: Json;
  readonly error?: string;
  readonly refused?: true;
}

/** A question to a person. `client.answer(part.task, answer, part)` answers it. */
export interface QuestionPart extends InStep {
  readonly type: "question";
  /** Unique within the task. */
  readonly id: string;
  readonly text: string;
  readonly choices?: readonly string[];
  /** JSON Schema of the answer. */
  readonly schema?: Json;
  /** The tool call that needs this approval. */
  readonly call?: string;
  /**
   * Set if the page must run this tool. The answer is `{ output }` or `{ error }`. `isOver`: the
   * answer follows, so it must not run again.
   */
  readonly tool?: { readonly name: string; readonly input: Json; readonly isOver?: true };
  /** The task that asks: this one, or one that it has called. */
  readonly task: string;
  /** The step that asks, in that task. */
  readonly asked: number;
  readonly member: number;
  readonly n: number;
  readonly questionId: string;
  /** For an approval: says that equal calls have run. `text` ends with it. */
  readonly warning?: string;
  /** Set if only the task's user or only the staff may answer. */
  readonly answeredBy?: "user" | "staff";
}

/** A question is over: somebody has answered, or nobody in time (then there is no `answer`). */
export interface AnswerPart extends InStep {
  readonly type: "answer";
  /** The question's. */
  readonly id: string;
  readonly answer?: Json;
  readonly by?: string;
  /** What the step's models had used by then. */
  readonly usage: Usage;
}

export interface StepEnds extends InStep {
  readonly type: "stepEnd";
  readonly outcome: "handoff" | "finish";
  /** With `handoff`: the step was a round of a model, and the same agent goes on. */
  readonly goesOn?: true;
  readonly usage: Usage;
}

/** Nothing goes on until a person answers. More parts follow then. */
export interface WaitsPart {
  readonly type: "waits";
  /** A question for the staff is open, which this reader does not get. */
  readonly forStaff?: true;
  readonly usage: Usage;
}

export interface TaskEnds {
  readonly type: "end";
  readonly status: EndStatus;
  readonly output: string;
  /** The files of the answer. */
  readonly files?: readonly FileView[];
  readonly error?: TaskError;
  readonly usage: Usage;
  /** The last answer of the model reached its limit of tokens. */
  readonly cutShort?: true;
  /**
   * A guardrail refused the message (`input`) or the answer (`output`). The output is the
   * guardrail's text.
   */
  readonly refusal?: Refusal;
  /**
   * With the status `cancelled`: the task of a newer message, which goes on with this one's work.
   */
  readonly steeredBy?: string;
}

/**
 * What `task.parts()` returns. Programs may handle each of these types in turn, so no type is ever
 * added here.
 */
export type Part =
  | StepBegins
  | TextPart
  | VoidPart
  | CallPart
  | ResultPart
  | QuestionPart
  | AnswerPart
  | StepEnds
  | WaitsPart
  | TaskEnds;

/**
 * What `task.allParts()` returns. Later versions may add types, so pass over those that you don't
 * know.
 */
export type AnyPart = Part | ReasoningPart | SourcePart | DataPart | ProgressPart | CalledPart;
