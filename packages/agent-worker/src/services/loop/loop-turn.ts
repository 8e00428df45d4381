/** What the loop and the guardrails need of a step's turn, besides what every step has. */
import type { StepResult, Turn } from "../../turn.ts";

export interface LoopTurn extends Turn {
  /** An agent has called the task. So its input is no message of a user, and its output goes to none. */
  readonly isCalled: boolean;
  /** The step chooses one of an ensemble's answers. */
  readonly isJudge: boolean;
  /** The same turn, but `generate` has neither the agent's instructions nor its tools. */
  readonly forGuardrails: Turn;
  /** The step of an agent that has no code of its own. */
  round(): Promise<StepResult>;
}
