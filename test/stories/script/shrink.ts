/** Makes a failing story smaller, for as long as it still fails. */
import type { ActorAction } from "../actors/script.ts";
import { type Action, type Job, listCalls, type Round, type Story, tidy } from "./story.ts";

/**
 * @param findFailing plays stories, and returns the first that fails in the same way
 * @param batchSize so many candidates are played side by side
 */
export async function shrink<Result extends { readonly story: Story }>(
  failing: Result,
  findFailing: (stories: readonly Story[]) => Promise<Result | undefined>,
  batchSize = 8,
): Promise<Result> {
  const candidates = listSimpler(failing.story);
  while (candidates.length > 0) {
    const smaller = await findFailing(candidates.splice(0, batchSize));
    if (smaller !== undefined) return shrink(smaller, findFailing, batchSize);
  }
  return failing;
}

/** All stories that lack one action, round, call or trait. The shortest come first. */
function listSimpler(story: Story): Story[] {
  const simplerTools = Object.entries(story.tools).flatMap(([name, traits]) =>
    // Other traits may depend on the kind.
    dropOption(traits, ["kind"]).map((simpler) => ({ ...story.tools, [name]: simpler })),
  );
  return [
    ...dropOption(story, ["channel", "tools", "actions"]),
    ...simplifyList(story.actions, simplifyAction).map((actions) => ({ ...story, actions })),
    ...simplifyList(story.actors ?? [], simplifyActorAction).map((actors) => ({
      ...story,
      actors,
    })),
    ...simplerTools.map((tools) => ({ ...story, tools })),
  ]
    .map(tidy)
    .sort((a, b) => JSON.stringify(a).length - JSON.stringify(b).length);
}

function simplifyAction(action: Action): readonly Action[] {
  const { at = 0 } = action;
  return [
    ...dropOption(action, ["do", "job"]),
    ...(at > 1 ? [{ ...action, at: at - 1 }] : []),
    ...("job" in action ? simplifyJob(action.job).map((job) => ({ ...action, job })) : []),
  ];
}

function simplifyActorAction(action: ActorAction): readonly ActorAction[] {
  const simpler = dropOption(action, ["do", "id", "moves"]);
  if (!("moves" in action)) return simpler;
  const simplerMoves = simplifyList(action.moves, (move) =>
    dropOption(move, ["do", "from", "to", "of"]),
  );
  return [...simpler, ...simplerMoves.map((moves) => ({ ...action, moves: [...moves] }))];
}

function simplifyJob(job: Job): readonly Job[] {
  const simplerRounds = simplifyList(job.rounds, simplifyRound);
  return [
    ...dropOption(job, ["id", "rounds"]),
    ...simplerRounds.map((rounds) => ({ ...job, rounds })),
  ];
}

function simplifyRound(round: Round): readonly Round[] {
  // One of a called agent's own calls can take its place.
  const simplerCalls = simplifyList(round.calls, (call) =>
    typeof call === "string" ? [] : [...listCalls(call), ...simplifyJob(call)],
  );
  return [...dropOption(round, ["calls"]), ...simplerCalls.map((calls) => ({ ...round, calls }))];
}

function simplifyList<Item>(
  list: readonly Item[],
  simplify: (item: Item) => readonly Item[],
): readonly (readonly Item[])[] {
  return list.flatMap((item, n) => [
    list.toSpliced(n, 1),
    ...simplify(item).map((simpler) => list.with(n, simpler)),
  ]);
}

function dropOption<Fields extends object>(
  fields: Fields,
  kept: readonly string[],
): readonly Fields[] {
  const options = Object.keys(fields).filter((name) => !kept.includes(name));
  return options.map((name) => ({ ...fields, [name]: undefined }));
}
