/** Gives a story to a chat agent, and takes out what that does not offer. */
import type { Job, Story, Traits } from "./story.ts";

function limitTraits(traits: Traits, isNested: Traits["isNested"]): Traits {
  if (traits.kind === "browser") return traits;
  const { approval, readOnly, once, onDoubt, bank, wrapsErrors, retries, isLimited } = traits;
  const kept = { readOnly, once, onDoubt, bank, wrapsErrors, retries, isLimited };
  return { ...kept, isNested, approval: approval && "anybody" };
}

/** The model's faults are the application's matter. */
const limitJob = ({ id, rounds }: Job): Job => ({
  id,
  rounds: rounds.map(({ calls }) => ({ calls: calls.filter((call) => typeof call === "string") })),
});

export const moveToOwnLoop = (
  { tools, actions, repeats }: Story,
  isNested: Traits["isNested"],
): Story => ({
  channel: "ownRoute",
  hasOwnLoop: true,
  repeats,
  tools: Object.fromEntries(
    Object.entries(tools).map(([name, one]) => [name, limitTraits(one, isNested)]),
  ),
  actions: actions
    .filter((action) => !["outage", "switchVersion"].includes(action.do))
    .map((action) => ("job" in action ? { ...action, job: limitJob(action.job) } : action)),
});
