/** What the loop and the guardrails need of a step's turn, besides what every step has. */

import type { ActorMessage, Dispatch, Json } from "@triad/protocol";
import type { AnsweredBy } from "./answered-by.ts";
import type { AnswerSchema, StepResult, Turn } from "./turn.ts";

export type Message = Pick<Turn, "input" | "files">;

export interface OpenInput {
  /** @throws TriadError TRIAD_INPUT_INVALID */
  read(): Promise<unknown>;
  /** The step's code has returned `turn.finish(…)`. */
  noteFinish(): void;
}

export interface LoopTurn extends Turn {
  /**
   * An agent has called the task. So its input is no message of a user, and its output goes to
   * none.
   */
  readonly isCalled: boolean;
  /** The step chooses one of an ensemble's answers. */
  readonly isJudge: boolean;
  /** Whether this is the check of the task's message or the first step after it, and who has asked. */
  readonly admission: Pick<Dispatch, "check" | "checked" | "called" | "isBackground">;
  /**
   * The same turn, but `generate` has neither the agent's instructions nor its tools.
   * @param message replaces that of the task
   */
  forGuardrails(message?: Message): Turn;
  /** Runs the input guardrails on what a user has typed while the step waited. */
  checkTyped(text: string): Promise<string>;
  /** For an agent with an `input` schema. */
  openInput(schema: AnswerSchema<unknown>): OpenInput;
  /** The step of an agent that has no code of its own. */
  round(): Promise<StepResult>;
}

export interface MessageApproval {
  readonly needsApproval?: boolean | ((input: never) => boolean);
  readonly answeredBy?: AnsweredBy;
}

/** What the step of an actor with handlers needs of a turn. */
export interface ActorTurn extends LoopTurn {
  readonly outbox: { undo: string | undefined; clearTimers(): void };
  /** `facts` are those of the actor's conversation. @throws unless the task is a message to an actor */
  openActor(): NonNullable<Dispatch["actor"]> & { readonly facts: Readonly<Record<string, Json>> };
  /** From now on, an effect whose function changes this value fails the step. */
  guardState(state: unknown): void;
  approveMessage(message: ActorMessage, approval: MessageApproval): Promise<void>;
}

/** What the built-in memory tools need of a turn. */
export interface MemoryTurn {
  /** @throws if the task can't change the facts of its user */
  needsToRemember(): void;
}
