/**
 * An actor is a conversation with an address: a name and a key within a tenant. Its first message
 * creates the conversation. Once the actor is deleted, the same address leads to a new one, so no
 * message has to wait for the removal.
 */
import {
  type CommandResult,
  type Json,
  limits,
  type OpenTask,
  STATE_FACT,
  spaceOf,
} from "@triad/protocol";
import { readFacts } from "../../conversations/facts.ts";
import { type ActorAddress, hasHandlers } from "../../records/actor-records.ts";
import { keys } from "../../records/keys.ts";
import type { ConversationRecord } from "../../records/records.ts";
import { sortedEntries } from "../../sorted-fields.ts";
import { type Application, refuseCommand } from "../../store/application.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { countBacklog } from "../../tasks/lifecycle/actor-queue.ts";

export function findActor(
  tx: StateReader,
  space: string,
  { name, key }: Pick<ActorAddress, "name" | "key">,
): ConversationRecord | undefined {
  const entry = tx.get(keys.actor(space, name, key));
  return entry && tx.conversation(entry.conversation);
}

/** The stored state, which no schema has parsed. That of an agent with instructions is its facts. */
export function readActorState(tx: StateReader, actor: ConversationRecord | undefined): Json {
  if (actor === undefined) return {};
  if (hasHandlers(actor))
    return JSON.parse(String(tx.get(keys.fact(actor.id, STATE_FACT))?.value ?? "{}"));
  return Object.fromEntries(
    sortedEntries(readFacts(tx, actor.id)).map(([name, { value }]) => [name, value]),
  );
}

/**
 * A message brings the id for a new conversation. This replaces it if the actor exists. A message
 * without a user is for the user whose actor gets it.
 */
export function resolveAddress(tx: StateReader, order: OpenTask): OpenTask {
  const { task, to: name = "", actorKey: key } = order;
  if (key === undefined) return order;
  const actor = findActor(tx, spaceOf(task), { name, key });
  const isUser = tx.agent(name)?.manifest.ofUser && key.length <= limits.NAME_LENGTH_MAX;
  const user = order.user ?? (isUser ? key : undefined);
  return { ...order, ...(actor && { conversation: actor.id }), ...(user && { user }) };
}

/** Gives a new conversation the address of its first message. The caller stores it. */
export function registerActor(
  { tx }: Application,
  empty: ConversationRecord,
  { to: name = "", actorKey: key }: OpenTask,
): ConversationRecord {
  if (key === undefined) return empty;
  tx.put(keys.actor(spaceOf(empty.id), name, key), { conversation: empty.id });
  const hasHistory = tx.agent(name)?.manifest.handlers === undefined;
  return { ...empty, actor: { name, key, ...(hasHistory && { hasHistory }) } };
}

/** Returns the conversation without its address. It then goes with its last task, as others do. */
export function unregisterActor(
  { tx }: Application,
  { actor, ...conversation }: ConversationRecord,
): ConversationRecord {
  if (actor !== undefined) tx.remove(keys.actor(spaceOf(conversation.id), actor.name, actor.key));
  return conversation;
}

/** Only messages with a key reach an actor, so that only its own code changes its state. */
export function checkAddress(
  tx: StateReader,
  { to, actorKey, conversation: id }: Pick<OpenTask, "to" | "actorKey" | "conversation">,
): CommandResult | undefined {
  const conversation = tx.conversation(id);
  if (actorKey === undefined) {
    if (conversation?.actor === undefined) return undefined;
    const message = `the conversation ${id} belongs to an actor; send a message to its name and key`;
    return refuseCommand("TRIAD_BAD_REQUEST", message);
  }
  const manifest = tx.agent(to ?? "")?.manifest;
  if ((manifest?.handlers ?? manifest?.instructed) === undefined) {
    const message = `"${to}" is neither an actor nor an agent with instructions, so it has no keys`;
    return refuseCommand("TRIAD_AGENT_UNKNOWN", message);
  }
  if (conversation === undefined || countBacklog(conversation) < limits.ACTOR_QUEUE_MAX)
    return undefined;
  const message = `${limits.ACTOR_QUEUE_MAX} messages wait for this actor "${to}"`;
  return refuseCommand("TRIAD_QUEUE_FULL", message);
}
