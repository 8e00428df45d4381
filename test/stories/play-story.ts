import type { ActorPlay } from "./actors/actor-play.ts";
import { checkAccounts } from "./invariants/accounts.ts";
import { checkBackgroundTasks } from "./invariants/background.ts";
import { checkConsent } from "./invariants/consent.ts";
import { checkLostReceipts, checkOnce, checkOrders } from "./invariants/once.ts";
import { checkDeletion, checkPrivacy } from "./invariants/privacy.ts";
import { checkNothingWaits, checkOutcomes } from "./invariants/progress.ts";
import { checkRequests } from "./invariants/requests.ts";
import { checkTrees } from "./invariants/tree.ts";
import { checkFacts, checkTruth } from "./invariants/truth.ts";
import { checkUndo } from "./invariants/undo.ts";
import { checkUserFacts } from "./invariants/user-facts.ts";
import { checkWork } from "./invariants/work.ts";
import { answerDetachedQuestions } from "./people/answers.ts";
import { People } from "./people/people.ts";
import type { Play } from "./play.ts";
import type { Action } from "./script/story.ts";
import { findDisruption } from "./script/story.ts";

const LAST_JOB = { id: "job999", rounds: [] };

/** What happens around a story, and is no part of its script. */
export interface PlayHooks {
  /** Is called at the story's disruption, and resolves when that is over. */
  disrupt(play: Play): Promise<void>;
  /** Is called when the moment of an action has come, and may delay it. */
  beforeAction?(play: Play, action: Action): Promise<void>;
}

/** Leaves the violations in the play's trace. */
export async function playStory(play: Play, hooks: PlayHooks): Promise<void> {
  const { story } = play;
  const people = new People(play, () => hooks.disrupt(play));
  await play.catchFailure(async () => {
    for (const [n, action] of story.actions.entries()) {
      if (n > 0) await play.advance(action.at);
      await hooks.beforeAction?.(play, action);
      await people.act(action);
    }
    if (story.actions.at(-1)?.do !== "delete") await playEnding(play, people);
    await checkDeletion(play);
    await checkNothingWaits(play);
    checkUndo(play);
    checkOrders(play);
  });
  await people.channel.disconnect?.();
  checkConsent(play);
  checkOnce(play);
  checkWork(play);
  checkTruth(play);
  checkPrivacy(play);
}

/** If the story has a disruption, the actors begin just before it, so that it hits their work too. */
export async function playWithActors(
  play: Play,
  actors: ActorPlay,
  hooks: PlayHooks,
): Promise<void> {
  const disruption = findDisruption(play.story);
  let ending = disruption === undefined ? actors.playToEnd() : undefined;
  await playStory(play, {
    async beforeAction(_, action) {
      if (action.do === disruption && ending === undefined) await actors.playUntilDisruption();
      await hooks.beforeAction?.(play, action);
    },
    async disrupt() {
      await hooks.disrupt(play);
      ending ??= actors.playToEnd();
    },
  });
  await ending;
}

async function playEnding(play: Play, people: People): Promise<void> {
  await people.act({ do: "finish" });
  await people.act({ do: "say", job: LAST_JOB });
  await people.act({ do: "finish" });
  const last = play.tasks.rows.find(({ input }) => input.includes(LAST_JOB.id));
  checkOutcomes(play, last);
  await answerDetachedQuestions(play);
  checkLostReceipts(play);
  checkBackgroundTasks(play);
  await checkNothingWaits(play);
  await checkAccounts(play);
  await checkTrees(play);
  await checkRequests(play);
  if (last !== undefined) await checkFacts(play, last.conversation);
  await checkUserFacts(play);
  await people.act({ do: "delete" });
}
