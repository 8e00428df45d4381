/**
 * Stores the reference to a workspace's current map (its *head*) in the conversation's facts. So
 * the workspace is committed with its step, and an undo, a called agent, an ensemble and a branch
 * of a chat treat it like any other fact. Pure.
 *
 * - H1: A step sets a fact of its own, and removes the ones that it has read. Two steps that ran
 *   side by side leave two facts, and the next reader merges their maps.
 * - H2: Each recorded call has the head of the step's whole workspace after its change. So a later
 *   start continues from the latest head, before any call is replayed.
 */
import { hash } from "node:crypto";
import type { Dispatch, FactsDelta, Json } from "@triad/protocol";

const PREFIX = "triad:workspace:";

/** `map` is the id of a stored file. */
export type Head = { readonly map: string; readonly version: number };

function isHead(value: Json | undefined): value is Head {
  const { map, version } = (value ?? {}) as Partial<Head>;
  return typeof map === "string" && Number.isSafeInteger(version);
}

const ownName = ({ task, step, member }: Dispatch): string =>
  PREFIX + hash("sha256", `${task} ${step} ${member}`, "hex").slice(0, 12);

const namesIn = ({ facts }: Pick<Dispatch, "facts">): readonly string[] =>
  Object.keys(facts)
    .filter((name) => name.startsWith(PREFIX))
    .sort();

/** The heads that the step began with. */
export const headsOf = (dispatch: Pick<Dispatch, "facts">): readonly Head[] =>
  namesIn(dispatch)
    .map((name) => dispatch.facts[name])
    .filter(isHead);

/** The latest head that an earlier start of this step has recorded (rule H2). */
export function recordedHead(dispatch: Dispatch): Head | undefined {
  const facts = (dispatch.effects ?? []).flatMap(({ outcome }) =>
    outcome.kind === "returned" && outcome.facts !== undefined ? [outcome.facts] : [],
  );
  if (facts.length === 0) return undefined;
  const name = ownName(dispatch);
  return facts
    .map((one) => one[name])
    .filter(isHead)
    .sort((a, b) => b.version - a.version)[0];
}

/** The changes of facts that make this head the workspace's only one (rule H1). */
export function factsOfHead(dispatch: Dispatch, head: Head | undefined): FactsDelta | undefined {
  return (
    head && {
      ...Object.fromEntries(namesIn(dispatch).map((name) => [name, null])),
      [ownName(dispatch)]: head,
    }
  );
}
