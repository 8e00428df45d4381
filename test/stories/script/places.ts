/** Moves a story to another place, and takes out what that place does not offer. */
import type { Action, Call, Job, Story, Traits } from "./story.ts";

const mapTools = ({ tools }: Story, change: (traits: Traits) => Traits): Story["tools"] =>
  Object.fromEntries(Object.entries(tools).map(([name, traits]) => [name, change(traits)]));

const mapJobs = (actions: readonly Action[], change: (job: Job) => Job): readonly Action[] =>
  actions.map((action) => ("job" in action ? { ...action, job: change(action.job) } : action));

/** Code pays with `turn.effect`, and has no use for the traits that only a tool has. */
function toEffect(traits: Traits): Traits {
  const { asks, priceRises, awaitsSignal, sleeps, undo, onDoubt, breaksAfterPaying, edit } = traits;
  const { bank, wrapsErrors, reportsErrors, retries, givesUp, failsStep, isLimited } = traits;
  return {
    kind: "workflow",
    ...{ asks, priceRises, awaitsSignal, sleeps, undo, onDoubt, breaksAfterPaying, edit },
    ...{ wrapsErrors, reportsErrors, retries, givesUp, failsStep, isLimited },
    ignoresKey: traits.ignoresKey,
    bank: bank === "hangs" ? "drops" : bank,
  };
}

/** No model reads the results, and the step returns no facts. */
function toWrappedTool(traits: Traits): Traits {
  if (traits.kind === "mcp" || traits.kind === "browser") return toEffect(traits);
  const { setsFacts: _1, notesSource: _2, isPrivate: _3, isLong: _4, ...kept } = traits;
  return kept;
}

/** A member of an ensemble can't hand off. */
const dropHandoffs = (job: Job): Job => ({
  ...job,
  rounds: job.rounds.map((round) => ({ ...round, handsOff: undefined })),
});

/** A step that waits twice for one signal gets an error, so its code must catch errors. */
const catchSignalErrors = (traits: Traits): Traits =>
  traits.awaitsSignal ? { ...traits, failsStep: undefined } : traits;

export const moveToStep = (story: Story, place: "step" | "instructed" | "wrapped"): Story => ({
  ...story,
  place,
  repeats: undefined,
  tools: mapTools(story, (traits) =>
    catchSignalErrors(place === "wrapped" ? toWrappedTool(traits) : toEffect(traits)),
  ),
  actions: story.actions.flatMap((action) =>
    "job" in action && action.ensemble ? mapJobs([action], dropHandoffs) : action,
  ),
});

function toChatTool(traits: Traits, isNested: Traits["isNested"]): Traits {
  if (traits.kind === "browser") return traits;
  const { approval, readOnly, once, onDoubt, bank, wrapsErrors, retries, isLimited } = traits;
  const kept = { readOnly, once, onDoubt, bank, wrapsErrors, retries, isLimited };
  const edit = isNested && traits.edit && "renamed";
  const { ignoresKey, catchesErrors } = traits;
  return { ...kept, ignoresKey, catchesErrors, isNested, edit, approval: approval && "anybody" };
}

/** A chat agent has no questions, signals, undos or patches. */
function toChatEffect(traits: Traits): Traits {
  const { kind, onDoubt, bank, wrapsErrors, retries, isLimited, edit } = toEffect(traits);
  const kept = { kind, onDoubt, bank, wrapsErrors, retries, isLimited };
  return { ...kept, ignoresKey: traits.ignoresKey, edit: edit === "patched" ? "renamed" : edit };
}

const isTool = (call: Call): boolean => typeof call === "string";

/** The model's faults are the application's matter. */
const toChatJob = ({ id, rounds }: Job): Job => ({
  id,
  rounds: rounds.map(({ calls }) => ({ calls: calls.filter(isTool) })),
});

export const moveToChatAgent = (story: Story, where: "chat" | "tool" | "innerTool"): Story => ({
  channel: "ownRoute",
  place: where === "chat" ? "chat" : "chatTool",
  repeats: where === "chat" ? undefined : story.repeats,
  tools: mapTools(story, (traits) =>
    where === "chat"
      ? toChatEffect(traits)
      : toChatTool(traits, where === "innerTool" || undefined),
  ),
  actions: mapJobs(
    story.actions.filter((action) => !["outage", "switchVersion"].includes(action.do)),
    toChatJob,
  ),
});
