/**
 * The interface by which the router asks how well a message fits each agent. That fit is called
 * affinity. The router only uses the numbers, and need not know how texts are compared.
 */
import type { StateReader } from "../state/store/state-reader.ts";

export interface RoutedText {
  readonly input: string;
  /** The vectors of this text and of the conversation's previous text, as stored in the log. */
  readonly embedding: Uint8Array | null;
  readonly lastTurn: Uint8Array | null;
  /** The agent of the conversation's last step. */
  readonly incumbent: string | null;
  /** How the incumbent's last answer has ended. "Anything else?" is a closing. */
  readonly follows?: "question" | "closing" | "statement";
}

export interface TextAffinity {
  readonly affinity: number;
  readonly lastTurnAffinity: number;
}

export interface MatchResult {
  /** The nearest agents that may take the text, and the incumbent. */
  readonly fits: ReadonlyMap<string, TextAffinity>;
  /**
   * How sure the choice of this agent is, and how much routing feedback (`lessons`) speaks for it.
   */
  readonly assessChoice?: (agent: string) => {
    readonly confidence: number;
    readonly lessons: number;
  };
  /** The head start of the agent that answered last. It replaces that of the settings. */
  readonly incumbentBonus?: number;
}

export interface TextMatch {
  /** The number of agents that take texts. 0 if no text can tell the agents apart. */
  readonly takers: number;
  /**
   * The vector of a text, for the log. Undefined if it would be of no use.
   * @param isAddressed the task names its first agent
   */
  embed(input: string, isAddressed: boolean): Uint8Array | undefined;
  /** Undefined if the text can't decide. @param members how many agents are needed */
  match(text: RoutedText, excluded: readonly string[], members: number): MatchResult | undefined;
  /** The key prefix of the records that hold what agents have learned. The agent's name follows. */
  readonly prefix: string;
  /** Reads such a record again. */
  refresh(tx: StateReader, agent: string): void;
}
