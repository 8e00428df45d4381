/**
 * `triad data export` and `triad data delete`: export or delete everything that the cluster stores
 * about a user or a conversation, including the tasks of subagents. personal-actors.ts has the rules
 * for actors.
 */
import type { ActorRow, FileView, TriadClient, UserView } from "@triad/client";
import {
  type ConversationView,
  idIn,
  isSpace,
  type ListedFile,
  plural,
  type ScheduleView,
  spaceOf,
  TriadError,
} from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import {
  cancelOpenTasks,
  cancelTasks,
  cancelUntilRemoved,
  findOpenTasks,
  isGone,
} from "../../tasks/open-tasks.ts";
import { deleteActor } from "../../tasks/stored-actors.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json, jsonLine, note } from "../../terminal/output.ts";
import { eachTask } from "../tasks/list.ts";
import { listFilesOf, readConversationLines, readSharedActorLines } from "./conversation-export.ts";
import { findOwnActors, SharedActors } from "./personal-actors.ts";

export interface DataOwnerFlags extends ClusterFlags {
  readonly user?: string;
  readonly conversation?: string;
  /** The tenant. False selects the data that belongs to no tenant. */
  readonly space?: string | false;
  readonly json?: boolean;
  readonly cancel?: boolean;
}

interface PersonalData {
  readonly client: TriadClient;
  /** Without those of actors. */
  readonly conversations: Set<string>;
  readonly ownActors: readonly ActorRow[];
  readonly sharedActors: SharedActors;
  readonly schedules: readonly ScheduleView[];
  /** The user's files, including the uploads that belong to no conversation. */
  readonly files: readonly ListedFile[];
  /** Set if the team remembers the user. */
  readonly remembered?: UserView | undefined;
}

async function find(flags: DataOwnerFlags): Promise<PersonalData> {
  const { user, conversation } = flags;
  if ((user === undefined) === (conversation === undefined))
    throw new TriadError("TRIAD_USAGE", "name either a --user or a --conversation");
  if (typeof flags.space === "string" && !isSpace(flags.space))
    throw new TriadError(
      "TRIAD_USAGE",
      "--space must be the name of a tenant: letters, digits, _ and -",
    );
  const space = flags.space === false ? "" : flags.space;
  const client = await connectCluster(flags);
  if (user !== undefined) return { client, ...(await findUserData(client, user, space)) };
  const name = conversation ?? "";
  if (space === "" && spaceOf(name) !== "")
    throw new TriadError(
      "TRIAD_USAGE",
      `--no-space can't be used with ${name}, which belongs to a tenant`,
    );
  return {
    client,
    conversations: new Set([
      space === undefined || spaceOf(name) === space ? name : idIn(space, name),
    ]),
    ownActors: [],
    sharedActors: new SharedActors(),
    schedules: [],
    files: [],
  };
}

/** A user is a name within a tenant (`space`). The same name in another tenant is somebody else. */
async function findUserData(
  client: TriadClient,
  user: string,
  space: string | undefined,
): Promise<Omit<PersonalData, "client">> {
  const isInTenant = (id: string): boolean => space === undefined || spaceOf(id) === space;
  const conversations = new Set<string>();
  try {
    for await (const id of client.users.conversations(user, space ? { space } : {}))
      if (isInTenant(id)) conversations.add(id);
  } catch (error) {
    ignoreMissingRoute(error);
  }
  // The list above lacks the tasks from feature level 3, so the tasks are searched too.
  const filter = { user, oldChats: false, ...(space ? { space } : {}) };
  const sharedActors = new SharedActors();
  const withoutTasks = new Set(conversations);
  await eachTask(client, filter, (row) => {
    const { conversation, actor } = row;
    if (!isInTenant(conversation)) return true;
    withoutTasks.delete(conversation);
    if (actor === undefined) conversations.add(conversation);
    else sharedActors.add(actor, conversation).messages.push(row);
    return true;
  });
  // The user's memory may mention an actor whose tasks have expired.
  await sharedActors.addFrom(client, withoutTasks);
  const ownActors = await findOwnActors(client, user, space);
  const ofActors = [...sharedActors.keys(), ...listConversations(ownActors)];
  for (const id of ofActors) conversations.delete(id);
  for (const id of listConversations(ownActors)) sharedActors.delete(id);
  const schedules = (await client.schedules()).filter(
    (schedule) => schedule.user === user && isInTenant(schedule.id),
  );
  const people = (await client.users.find(user).catch(ignoreMissingRoute)).filter(
    (one) => space === undefined || one.space === space,
  );
  const files = (await listFiles(client, { user, space })).filter(({ id }) => isInTenant(id));
  const ids = [...conversations, ...ofActors, ...[...schedules, ...files].map(({ id }) => id)];
  const spaces = [...new Set([...ids.map(spaceOf), ...people.map((one) => one.space)])].sort();
  // Without a flag, the command means the tenant of its key, or no tenant. It never picks another.
  const meant = space ?? (await client.me()).space ?? "";
  if (spaces.some((name) => name !== meant)) {
    const choices = spaces
      .map((name) => (name === "" ? "--no-space" : `--space ${name}`))
      .join(", ");
    throw new TriadError(
      "TRIAD_USAGE",
      `a tenant has a user ${user}; say which one you mean with one of these: ${choices}`,
      { spaces },
    );
  }
  return { conversations, ownActors, sharedActors, schedules, files, remembered: people[0] };
}

const listConversations = (actors: readonly ActorRow[]): readonly string[] =>
  actors.flatMap(({ conversation }) => conversation ?? []);

/** Returns an empty list if the cluster's release is too old to have the route. */
function ignoreMissingRoute(error: unknown): readonly never[] {
  if (
    error instanceof TriadError &&
    ["TRIAD_ROUTE_NOT_FOUND", "TRIAD_METHOD_NOT_ALLOWED"].includes(error.code)
  )
    return [];
  throw error;
}

async function listFiles(
  client: TriadClient,
  holder: Parameters<TriadClient["files"]["list"]>[0],
): Promise<readonly ListedFile[]> {
  const files: ListedFile[] = [];
  try {
    for await (const file of client.files.list(holder)) files.push(file);
  } catch (error) {
    ignoreMissingRoute(error);
    if ("user" in holder)
      note("warning: the cluster is too old to list a user's uploads, so these are left out");
  }
  return files;
}

/** Prints the paths of the conversation's workspace, if it has one. */
async function exportWorkspace(
  client: TriadClient,
  { conversation, facts }: ConversationView,
): Promise<void> {
  const { listWorkspace } = await import("@triad/agent-worker/workspace");
  const read = async (id: string): Promise<Buffer> =>
    Buffer.from(await (await client.files.download(id)).arrayBuffer());
  const { files, isComplete } = await listWorkspace(facts, read);
  if (files.length > 0) jsonLine({ workspace: { conversation, files } });
  if (!isComplete)
    note(`warning: the store lacks the paths of some files in the workspace of ${conversation}`);
}

async function exportMemory(client: TriadClient, { user, space, facts }: UserView): Promise<void> {
  jsonLine({ user: { user, space, facts } });
  for (let page = {}; ; ) {
    const { exchanges } = await client.users.get(user, { space, ...page });
    for (const exchange of exchanges) jsonLine({ exchange });
    if (exchanges.length === 0) return;
    page = { before: exchanges.at(-1)?.n };
  }
}

const countIfAny = (count: number, noun: string): string =>
  count === 0 ? "" : `, ${plural(count, noun)}`;

/** Prints one JSON object a line: conversations, their tasks, and what each step did. */
export async function runDataExport(flags: DataOwnerFlags): Promise<number> {
  const found = await find(flags);
  const { client, conversations, ownActors, sharedActors, schedules, remembered } = found;
  const files = new Map<string, FileView>(found.files.map((file) => [file.id, file]));
  for (const schedule of schedules) jsonLine({ schedule });
  if (remembered !== undefined) await exportMemory(client, remembered);
  let exported = 0;
  const shared = new Map([...sharedActors.keys()].map((id) => [id, true]));
  for (const { name, key, space } of ownActors) {
    const { conversation, state, timers } = await client.actors.get(name, key, { space });
    jsonLine({ actor: { name, key, conversation, state, timers } });
    if (conversation !== undefined) conversations.add(conversation);
  }
  // A set may grow while it is iterated. The conversations of called tasks are added.
  for (const id of conversations) {
    for await (const line of readConversationLines(client, id, flags.user, shared)) {
      jsonLine(line);
      for (const file of listFilesOf(line)) files.set(file.id, file);
      for (const { call } of "step" in line ? (line.step.effects ?? []) : []) {
        if (call === undefined) continue;
        if (call.actor === undefined) conversations.add(call.conversation);
        // A user's messages were found with the user's tasks.
        else if (flags.user === undefined)
          sharedActors.add(call.actor, call.conversation).messages.push(call);
      }
      if (!("conversation" in line)) continue;
      exported++;
      if (line.isShared) continue;
      await exportWorkspace(client, line.conversation);
      for (const file of await listFiles(client, { conversation: id }))
        if (!files.has(file.id)) files.set(file.id, file);
    }
  }
  for (const actor of sharedActors.values())
    for await (const line of readSharedActorLines(client, actor, flags.user)) jsonLine(line);
  if (sharedActors.size > 0)
    note(
      `of these shared actors, the export has messages but no state: ${sharedActors.describe()}`,
    );
  for (const file of files.values()) jsonLine({ file });
  if (files.size > 0)
    note(
      `the export names ${plural(files.size, "file")}; \`triad files get ID --out FILE\` saves one`,
    );
  note(
    `exported ${plural(exported, "conversation")}${countIfAny(ownActors.length, "actor")} and ${plural(schedules.length, "schedule")}`,
  );
  return EXIT.done;
}

/**
 * Throws if a conversation has an open task. This runs before anything is deleted, and the cluster
 * checks each conversation again when it deletes it.
 */
async function refuseIfBusy({
  client,
  conversations,
  ownActors,
  sharedActors,
}: PersonalData): Promise<void> {
  // The open task of a shared conversation may be somebody else's.
  const [task = sharedActors.listOpenMessages()[0]?.task] = await findOpenTasks(client, [
    ...conversations,
    ...listConversations(ownActors),
  ]);
  if (task === undefined) return;
  throw new TriadError(
    "TRIAD_CONVERSATION_BUSY",
    `task ${task} has not ended; cancel it first, or add --cancel. Nothing was deleted`,
    { task },
  );
}

export async function runDataDelete(flags: DataOwnerFlags): Promise<number> {
  const found = await find(flags);
  const { client, conversations, ownActors, sharedActors, schedules, remembered, files } = found;
  const cancels = flags.cancel === true;
  if (!cancels && flags.user !== undefined) await refuseIfBusy(found);
  // Remove the schedules first, so that they open no more tasks.
  for (const { id } of schedules) await client.removeSchedule(id);
  if (cancels) {
    await cancelOpenTasks(client, conversations);
    const messages = sharedActors.listOpenMessages().filter(({ undoes }) => undoes === undefined);
    await cancelTasks(
      client,
      messages.map(({ task }) => task),
    );
  }
  for (const id of conversations) {
    const remove = (): Promise<void> => client.removeConversation(id);
    try {
      await (cancels ? cancelUntilRemoved(client, remove) : remove());
    } catch (error) {
      // A subagent's conversation may have been removed together with that of its caller.
      if (!isGone(error) || flags.user === undefined) throw error;
    }
  }
  for (const actor of ownActors) await deleteActor(client, actor, cancels);
  if (flags.user !== undefined) await sharedActors.deleteMessages(client, flags.user, cancels);
  // Forget the user after the conversations, because a task that ends adds to the memory.
  if (remembered !== undefined)
    await client.users.forget(remembered.user, { space: remembered.space });
  const upload = files.find((file) => file.conversation === undefined);
  const { removed: uploads } =
    upload === undefined || flags.user === undefined
      ? { removed: 0 }
      : await client.files.removeUploads(flags.user, { space: spaceOf(upload.id) });
  const others = countIfAny(ownActors.length, "actor") + countIfAny(uploads, "upload");
  const memory = remembered === undefined ? "" : ", and what the team remembered of the user";
  if (flags.json === true)
    json({
      conversations: [...conversations],
      schedules: schedules.map(({ id }) => id),
      ...(ownActors.length > 0 && { actors: ownActors.map(({ name, key }) => ({ name, key })) }),
      ...(sharedActors.size > 0 && { sparedActors: sharedActors.listAddresses() }),
      ...(uploads > 0 && { uploads }),
      ...(remembered && { memory: true }),
    });
  else
    data(
      `deleted ${plural(conversations.size, "conversation")}${others} and ${plural(schedules.length, "schedule")}${memory}`,
    );
  if (sharedActors.size > 0)
    note(
      `spared these shared actors: ${sharedActors.describe()}. The user's messages to them are deleted, but their state, timers and history may still have data of the user`,
    );
  return EXIT.done;
}
