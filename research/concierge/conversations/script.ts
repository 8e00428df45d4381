/**
 * The user's part in a conversation. A recording says the same lines whatever it is answered; the
 * simulator reacts to the answers. The runner and the scorers use only these types.
 *
 * D1: `next` returns only words. Labels must be requested separately: by the scorers afterwards,
 * and by the runner for the current
 *     turn's acts under `--nlu oracle`.
 */
import { type Dialogue, type GoldAct, stripLabels } from "../team/data/dialogue.ts";

export interface UserTurn {
  readonly user: string;
  /** The recorded answer since the last turn. Absent if the user heard the team's own answer. */
  readonly observed?: string;
}

export interface UserSession {
  /** The user's next words after the team's answer; undefined when the user has left. */
  next(answer: string | undefined): UserTurn | undefined;
  /** The gold acts of the last turn that `next` returned. */
  acts(): readonly GoldAct[];
  /** The conversation so far, with its labels. */
  dialogue(): Dialogue;
}

/** A conversation that can be started any number of times. */
export interface Script {
  readonly id: string;
  begin(): UserSession;
}

/** A recording as a script. Its lines don't depend on the answers. */
export function recordedScript(dialogue: Dialogue): Script {
  const { turns } = stripLabels(dialogue);
  return {
    id: dialogue.id,
    begin: () => {
      let at = -1;
      return {
        next: () => {
          const turn = turns[++at];
          const observed = turns[at - 1]?.system;
          if (turn === undefined) return undefined;
          return observed === undefined || observed === ""
            ? { user: turn.user }
            : { user: turn.user, observed };
        },
        acts: () => dialogue.turns[at]?.gold.userActs ?? [],
        dialogue: () => dialogue,
      };
    },
  };
}
