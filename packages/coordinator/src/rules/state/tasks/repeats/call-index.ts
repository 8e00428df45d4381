/**
 * An index of recent calls. With it, a second `refund({ order: 7 })` finds the first without reading
 * every step. There are three kinds of lists: equal calls, the calls of one tool, and open approvals.
 *
 * Each user has their own lists in a conversation, and the versions of a chat read each other's. A
 * called task uses those of its outermost caller, `root`.
 */

import { calledName } from "@triad/protocol";
import { toNameKey } from "../../accounts/person.ts";
import { listBranches } from "../../features/chats/chat-store.ts";
import type { EffectRecord, EqualCallsRecord } from "../../records/effect-records.ts";
import { keys } from "../../records/keys.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { getAddress, type PlacedEffect, readPlacedEffects } from "../../store/placed-effects.ts";
import type { StateReader } from "../../store/state-reader.ts";

const CALLS_KEPT = 16;
const ORIGINS = "origins";
export const ORIGINS_KEPT = 16;

type ListOwner = Pick<TaskRecord, "user" | "conversation">;

/** A list of equal calls is named by their digest, the hash of the tool and its input. */
export const listNames = {
  /** Equal calls with `onDoubt: "ask"`. All users share this list. */
  asking: (digest: string): string => `ask ${digest}`,
  tool: (name: string): string => `tool ${encodeURIComponent(name.toWellFormed())}`,
  /** The writes inside the calls of a tool with certain arguments. */
  insideTool: (digest: string): string => `writes ${digest}`,
  /** The equal calls of an actor. */
  message: (digest: string): string => `message ${digest}`,
  approvals: (listName: string): string => `asked ${listName}`,
} as const;

/** A call that a person has edited is equal to calls with either set of arguments. */
export function listDigests({ equality, inTool, edit }: EffectRecord): readonly string[] {
  if ((equality ?? inTool ?? edit) === undefined) return [];
  const digests = [equality?.digest, inTool?.digest, edit?.proposedDigest, edit?.digest];
  return [...new Set(digests)].filter((digest) => digest !== undefined);
}

/** The name of the list of this tool's calls, if the tool may need an approval. */
export function findToolListName(effect: EffectRecord): string | undefined {
  const { inTool, equality } = effect;
  if (inTool?.digest !== undefined) return listNames.tool(inTool.name);
  return equality?.mayNeedApproval && listNames.tool(calledName(effect));
}

const getKey = (owner: ListOwner, name: string): ReturnType<typeof keys.equalCalls> =>
  keys.equalCalls(toNameKey(owner.user ?? ""), name);

const readRecord = (tx: StateReader, owner: ListOwner, name: string): EqualCallsRecord =>
  tx.get(`${getKey(owner, name)}${owner.conversation}`) ?? { calls: [] };

function putRecord(
  app: Application,
  owner: ListOwner,
  name: string,
  record: EqualCallsRecord,
): void {
  const list = getKey(owner, name);
  app.tx.put(`${list}${owner.conversation}`, record);
  app.tx.put(keys.listing(owner.conversation, list), { list });
}

/** Reads the calls of a list in the task's own conversation, the oldest first. */
const readList = (tx: StateReader, root: ListOwner, name: string): readonly PlacedEffect[] =>
  readPlacedEffects(tx, readRecord(tx, root, name).calls);

/**
 * Reads the calls of a list in all versions of the chat, the oldest first.
 * @param user the owner of the list, if that is not the task's user
 */
export function readListOfChat(
  tx: StateReader,
  root: TaskRecord,
  name: string,
  user: string | undefined = root.user,
): readonly PlacedEffect[] {
  return listVersions(tx, root)
    .flatMap((conversation) => readList(tx, { user: user ?? "", conversation }, name))
    .sort(compareStarts);
}

/** The calls with this tool and input in all versions of the chat, the oldest first. */
export const readEqualCalls = (
  tx: StateReader,
  root: TaskRecord,
  digest: string,
): readonly PlacedEffect[] =>
  // A later attempt may have made another call under the same number.
  readListOfChat(tx, root, digest).filter(({ effect }) => listDigests(effect).includes(digest));

export const compareStarts = (a: PlacedEffect, b: PlacedEffect): number =>
  (a.effect.startedAt ?? 0) - (b.effect.startedAt ?? 0);

/** Appends a call to a list, of which only the calls that `keeps` accepts stay. */
export function addToList(
  app: Application,
  root: ListOwner,
  name: string,
  call: PlacedEffect,
  keeps: (other: PlacedEffect) => boolean,
): void {
  const calls = [...readList(app.tx, root, name).filter(keeps), call];
  putRecord(app, root, name, { calls: calls.slice(-CALLS_KEPT).map(getAddress) });
}

const readOrigins = (tx: StateReader, owner: ListOwner): readonly string[] =>
  readRecord(tx, owner, ORIGINS).origins ?? [];

/** The conversations of all versions of the task's chat, including the task's own. */
const listVersions = (tx: StateReader, root: TaskRecord): readonly string[] => [
  ...new Set([...readOrigins(tx, root), ...listBranches(tx, root.conversation)]),
];

/**
 * A chat that Triad does not store gets a new conversation with each edit or Regenerate. This links
 * it to the earlier ones, and them to it, because a task may still wait or be retried there.
 * @param replaced the tasks that the new one replaces, the oldest first
 */
export function linkOriginConversations(
  app: Application,
  root: TaskRecord,
  replaced: readonly string[],
): void {
  if (replaced.length === 0) return;
  const { tx } = app;
  const linked = listVersions(tx, root);
  const newOrigins = replaced
    .flatMap((id) => tx.task(id) ?? [])
    .flatMap((task) => [...readOrigins(tx, task), task.conversation])
    .filter((conversation) => !linked.includes(conversation));
  if (newOrigins.length === 0) return;
  const link = (conversation: string, to: readonly string[]): void => {
    const owner = { ...root, conversation };
    const origins = [...new Set([...readOrigins(tx, owner), ...to])].slice(-ORIGINS_KEPT);
    putRecord(app, owner, ORIGINS, { calls: [], origins });
  };
  link(root.conversation, newOrigins);
  for (const origin of new Set(newOrigins))
    if (tx.conversation(origin) !== undefined) link(origin, [root.conversation]);
}
