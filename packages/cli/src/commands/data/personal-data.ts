/**
 * `triad data export` and `triad data delete`: export or delete everything that the cluster stores
 * about a user or a conversation, including the tasks of subagents.
 */
import type { FileView, TriadClient, UserView } from "@triad/client";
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
import { cancelAndRemove, cancelOpenTasks, findOpenTasks, isGone } from "../../tasks/open-tasks.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json, jsonLine, note } from "../../terminal/output.ts";
import { eachTask } from "../tasks/list.ts";
import { listFilesOf, readConversationLines } from "./conversation-export.ts";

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
  readonly conversations: Set<string>;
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
  await eachTask(client, filter, ({ conversation }) => {
    if (isInTenant(conversation)) conversations.add(conversation);
    return true;
  });
  const schedules = (await client.schedules()).filter(
    (schedule) => schedule.user === user && isInTenant(schedule.id),
  );
  const people = (await client.users.find(user).catch(ignoreMissingRoute)).filter(
    (one) => space === undefined || one.space === space,
  );
  const files = (await listFiles(client, { user, space })).filter(({ id }) => isInTenant(id));
  const ids = [...conversations, ...[...schedules, ...files].map(({ id }) => id)];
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
  return { conversations, schedules, files, remembered: people[0] };
}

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

/** Prints one JSON object a line: conversations, their tasks, and what each step did. */
export async function runDataExport(flags: DataOwnerFlags): Promise<number> {
  const { client, conversations, schedules, remembered, files: userFiles } = await find(flags);
  const files = new Map<string, FileView>(userFiles.map((file) => [file.id, file]));
  for (const schedule of schedules) jsonLine({ schedule });
  if (remembered !== undefined) await exportMemory(client, remembered);
  let exported = 0;
  const shared = new Map<string, boolean>();
  // A set may grow while it is iterated. The conversations of called tasks are added.
  for (const id of conversations) {
    for await (const line of readConversationLines(client, id, flags.user, shared)) {
      jsonLine(line);
      for (const file of listFilesOf(line)) files.set(file.id, file);
      for (const { call } of "step" in line ? (line.step.effects ?? []) : [])
        if (call !== undefined) conversations.add(call.conversation);
      if (!("conversation" in line)) continue;
      exported++;
      if (line.isShared) continue;
      await exportWorkspace(client, line.conversation);
      for (const file of await listFiles(client, { conversation: id }))
        if (!files.has(file.id)) files.set(file.id, file);
    }
  }
  for (const file of files.values()) jsonLine({ file });
  if (files.size > 0)
    note(
      `the export names ${plural(files.size, "file")}; \`triad files get ID --out FILE\` saves one`,
    );
  note(`exported ${plural(exported, "conversation")} and ${plural(schedules.length, "schedule")}`);
  return EXIT.done;
}

/**
 * Throws if a conversation has an open task. This runs before anything is deleted, and the cluster
 * checks each conversation again when it deletes it.
 */
async function refuseIfBusy(
  client: TriadClient,
  conversations: ReadonlySet<string>,
): Promise<void> {
  // The open task of a shared conversation may be somebody else's.
  const [task] = await findOpenTasks(client, conversations);
  if (task === undefined) return;
  throw new TriadError(
    "TRIAD_CONVERSATION_BUSY",
    `task ${task} has not ended; cancel it first, or add --cancel. Nothing was deleted`,
    { task },
  );
}

export async function runDataDelete(flags: DataOwnerFlags): Promise<number> {
  const { client, conversations, schedules, remembered, files } = await find(flags);
  if (flags.cancel !== true && flags.user !== undefined) await refuseIfBusy(client, conversations);
  // Remove the schedules first, so that they open no more tasks.
  for (const { id } of schedules) await client.removeSchedule(id);
  if (flags.cancel === true) await cancelOpenTasks(client, conversations);
  for (const id of conversations) {
    try {
      await (flags.cancel === true ? cancelAndRemove(client, id) : client.removeConversation(id));
    } catch (error) {
      // A subagent's conversation may have been removed together with that of its caller.
      if (!isGone(error) || flags.user === undefined) throw error;
    }
  }
  // Forget the user after the conversations, because a task that ends adds to the memory.
  if (remembered !== undefined)
    await client.users.forget(remembered.user, { space: remembered.space });
  const upload = files.find((file) => file.conversation === undefined);
  const { removed: uploads } =
    upload === undefined || flags.user === undefined
      ? { removed: 0 }
      : await client.files.removeUploads(flags.user, { space: spaceOf(upload.id) });
  const uploadsText = uploads === 0 ? "" : `, ${plural(uploads, "upload")}`;
  const memory = remembered === undefined ? "" : ", and what the team remembered of the user";
  if (flags.json === true)
    json({
      conversations: [...conversations],
      schedules: schedules.map(({ id }) => id),
      ...(uploads > 0 && { uploads }),
      ...(remembered && { memory: true }),
    });
  else
    data(
      `deleted ${plural(conversations.size, "conversation")}${uploadsText} and ${plural(schedules.length, "schedule")}${memory}`,
    );
  return EXIT.done;
}
