/**
 * The types of the parts in which a task is streamed: texts, tool calls, questions and so on. The
 * client and the protocol adapters use them to show what the agents do.
 *
 * A task's list of parts is append-only. Every reader gets it from the beginning, at any time and
 * from any coordinator.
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
 * An agent begins a step. `agent` is empty for an ensemble. It may also be empty for a step that
 * was cancelled.
 */
export interface StepBegins extends InStep {
  readonly type: "step";
  /** The agent's name. Each round of its model begins another step. */
  readonly agent: string;
}

export interface TextPart extends InStep {
  readonly type: "text";
  /** The next piece of the step's text. Append it. It may hold several tokens. */
  readonly text: string;
}

/**
 * The step's text so far is void, because its attempt failed. Only `kept`, the beginning of that
 * text, still counts.
 */
export interface VoidPart extends InStep {
  readonly type: "void";
  /** Show this in place of the step's text so far. It may be empty. */
  readonly kept: string;
}

/**
 * The reasoning of the step's model, if its agent shows that. `text` follows the first `at`
 * characters of the reasoning so far, and replaces any characters after them.
 */
export interface ReasoningPart extends InStep {
  readonly type: "reasoning";
  /** How many characters of the step's reasoning stay. 0 begins anew. */
  readonly at: number;
  /** The next piece: the reasoning is now `reasoning.slice(0, at) + text`. */
  readonly text: string;
}

/**
 * A web page or a document that the model has used. A web page has `url`, and a document has
 * `mediaType`.
 */
export interface SourcePart extends InStep {
  readonly type: "source";
  /** Unique within the task. */
  readonly id: string;
  /** The URL of a web page. Absent for a document. */
  readonly url?: string;
  /** Absent if the provider gave none. */
  readonly title?: string;
  /** Only for a document, such as `application/pdf`. */
  readonly mediaType?: string;
  /** Only for a document, if the provider has named its file. */
  readonly filename?: string;
}

/** What the agent's code has passed to `turn.show`. */
export interface DataPart extends InStep {
  readonly type: "data";
  /** Unique within the task. */
  readonly id: string;
  /** The first argument of `turn.show`. A chat UI gets the part as `data-NAME`. */
  readonly name: string;
  /** The second argument of `turn.show`. No model sees it. */
  readonly data: Json;
  /**
   * The id that the agent's code gave. This part replaces an earlier one with the same name and
   * key.
   */
  readonly key?: string;
  /** It is not stored, so only a reader of the running step gets it. */
  readonly transient?: true;
}

/** A value that a running tool has yielded. It is not stored. */
export interface ProgressPart extends InStep {
  readonly type: "progress";
  /** Unique within the task. */
  readonly id: string;
  /** The `id` of the tool's `call` part. */
  readonly call: string;
  /** It replaces what the call has yielded before. */
  readonly output: Json;
}

/**
 * One whole step of a subagent, if the calling agent shows its subagents. For a chat agent, this
 * part has the calls that were made inside one of its tools.
 */
export interface CalledPart extends InStep {
  readonly type: "called";
  /** Unique within the task. */
  readonly id: string;
  /** The tool call that stands for the subagent. */
  readonly call: string;
  /** The subagent that made this step. */
  readonly agent: string;
  /** Without its questions, which are parts of the task itself. */
  readonly parts: readonly AnyPart[];
}

/** An agent calls a tool, or asks whether it may. */
export interface CallPart extends InStep {
  readonly type: "call";
  /** Unique within the task. */
  readonly id: string;
  /** The tool's name. A subagent that is shown has `ask_NAME`. */
  readonly tool: string;
  /** The arguments, as a value and not as JSON text. */
  readonly input: Json;
}

/** The end of a tool call: its result, its error, or a person's refusal. */
export interface ResultPart extends InStep {
  readonly type: "result";
  /** The `id` of its `call` part. */
  readonly id: string;
  /** What the tool returned, or null for nothing. Absent after an error or a refusal. */
  readonly output?: Json;
  /** A message, if the call has failed or was cut off. It may still have happened. */
  readonly error?: string;
  /** Set if the call got no approval, so the tool did not run. */
  readonly refused?: true;
}

/** A question to a person. `client.answer(part.task, answer, part)` answers it. */
export interface QuestionPart extends InStep {
  readonly type: "question";
  /** Unique within the task. */
  readonly id: string;
  /** The whole question, in words for a person. */
  readonly text: string;
  /** The answers to offer, at most 32. Absent if the question has no list. */
  readonly choices?: readonly string[];
  /** JSON Schema of the answer. */
  readonly schema?: Json;
  /** The tool call that needs this approval. */
  readonly call?: string;
  /**
   * Set if the browser must run this tool. The answer is `{ output }` or `{ error }`. With
   * `isOver`, the answer follows in a later part, so the tool must not run again.
   */
  readonly tool?: { readonly name: string; readonly input: Json; readonly isOver?: true };
  /** The task that asks: this one, or one that it has called. */
  readonly task: string;
  /** The step that asks, in that task. */
  readonly asked: number;
  /** The number of the ensemble's member that asks. 0 without an ensemble. */
  readonly member: number;
  /** The question's number among the effects of its step. A later step may use it again. */
  readonly n: number;
  /** Send this id with the answer, so that the answer can't be applied to a later question. */
  readonly questionId: string;
  /** For an approval: says that equal calls have run. `text` ends with it. */
  readonly warning?: string;
  /** Set if only the task's user (`user`) or only an operator or reviewer (`staff`) may answer. */
  readonly answeredBy?: "user" | "staff";
}

/** A question is over: somebody has answered, or nobody in time (then there is no `answer`). */
export interface AnswerPart extends InStep {
  readonly type: "answer";
  /** The `id` of the `question` part. */
  readonly id: string;
  /** What the step got. Absent if nobody answered. */
  readonly answer?: Json;
  /** The name that came with the answer, if any. It is not checked. */
  readonly by?: string;
  /** What the step's models had used by then. */
  readonly usage: Usage;
}

/** A step is committed. Its text and its calls no longer change. */
export interface StepEnds extends InStep {
  readonly type: "stepEnd";
  /** `handoff`: another step follows. `finish`: the step has given an answer. */
  readonly outcome: "handoff" | "finish";
  /** With `handoff`: the step was a round of a model, and the same agent goes on. */
  readonly goesOn?: true;
  /** The tokens and the cost of this step, not of the task so far. */
  readonly usage: Usage;
}

/** Nothing goes on until a person answers. More parts follow then. */
export interface WaitsPart {
  readonly type: "waits";
  /** A question for an operator or reviewer is open. This reader does not get the question. */
  readonly forStaff?: true;
  /** The tokens and the cost of the task so far. */
  readonly usage: Usage;
}

/** The last part of a task. */
export interface TaskEnds {
  readonly type: "end";
  /** A guardrail's refusal is `completed` too, and has `refusal`. */
  readonly status: EndStatus;
  /** The whole answer, also if it was streamed before. Empty if the task has none. */
  readonly output: string;
  /** The files of the answer. */
  readonly files?: readonly FileView[];
  /** Why the task has not completed. With output guardrails, it has no `details`. */
  readonly error?: TaskError;
  /** The tokens and the cost of the whole task, with its subagents. */
  readonly usage: Usage;
  /** The last answer of the model reached its limit of tokens. */
  readonly cutShort?: true;
  /**
   * A guardrail refused the message (`input`) or the answer (`output`). The output is the
   * guardrail's text.
   */
  readonly refusal?: Refusal;
  /** With the status `cancelled`: the task of a newer message, which continues this task's work. */
  readonly steeredBy?: string;
}

/**
 * What `task.parts()` returns. No type is ever added here, because programs may have an exhaustive
 * `switch` over these types.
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
 * What `task.allParts()` returns. Later versions may add types, so ignore those that you don't
 * know.
 */
export type AnyPart = Part | ReasoningPart | SourcePart | DataPart | ProgressPart | CalledPart;
