/** Lists, opens, changes and deletes the stored chats of one person. */

import {
  idIn,
  isFileId,
  type Json,
  limits,
  nameIn,
  spaceOf,
  TriadError,
  utf8Length,
} from "@triad/protocol";
import type { FastifyRequest } from "fastify";
import { z } from "zod";
import { hasOnlyGrant } from "../../../api/http/access-check.ts";
import { validateBounded } from "../../../api/http/body-bounds.ts";
import { sendError } from "../../../api/http/error-answers.ts";
import { sendFile } from "../../../api/http/routes/file-routes.ts";
import type { AdapterCall, ProtocolAdapter } from "../../../api/http/routes/protocol-routes.ts";
import { Pace } from "../../../api/views/pace.ts";
import { iso } from "../../../iso-time.ts";
import { listFollowers } from "../../../rules/state/features/background/followers.ts";
import { readChat } from "../../../rules/state/features/chats/chat-store.ts";
import { readFileRecord } from "../../../rules/state/features/files/files.ts";
import { CANCELLED } from "../../../rules/state/records/background-records.ts";
import type { ChatRecord } from "../../../rules/state/records/chat-records.ts";
import { keys } from "../../../rules/state/records/keys.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";
import { readChatHeaders } from "../../chats/chat-request.ts";
import { isWithdrawn, waitsForReviewer } from "../../parts/questions.ts";
import { Session } from "../../session/session.ts";
import { addressFiles, verifyGrant } from "./file-address.ts";
import { readMessagePage } from "./opened-chat.ts";
import { hashChatOwner, StoredChat } from "./stored-chat.ts";

export function chatsAdapter(ports: AdapterPorts): ProtocolAdapter {
  const withFreshState =
    (operation: (ports: AdapterPorts, call: AdapterCall) => Promise<unknown>) =>
    async (call: AdapterCall) => {
      await ports.reads.current();
      // A shared browser must not cache one user's chats and show them to the next user.
      void call.reply.header("cache-control", "private, no-store");
      return operation(ports, call);
    };
  const operations = { listChats, getChat, changeChat, removeChat, getChatFile };
  return {
    operations: Object.fromEntries(
      Object.entries(operations).map(([name, operation]) => [name, withFreshState(operation)]),
    ),
    sendError,
  };
}

export const PAGE_MAX = 100;
/**
 * How long a request waits for a change. Proxies close a connection that is silent for a minute.
 */
export const LONG_POLL_MS = 25_000;

const userQuery = z.strictObject({
  user: z.string().min(1).max(limits.NAME_LENGTH_MAX).optional(),
});
const limit = z.coerce.number().int().min(1).max(PAGE_MAX).default(50);
const listQuery = userQuery.extend({
  limit,
  archived: z.enum(["true", "false"]).optional(),
  after: z
    .string()
    .regex(/^\d{16}\.[0-9a-f]{64}$/, "must be `next` of the previous page")
    .optional(),
});
const openQuery = userQuery.extend({
  limit,
  before: z.string().optional(),
  since: z.coerce.number().int().min(0).optional(),
});
const fileQuery = userQuery.extend({ grant: z.string().optional() });
const changeSchema = z.strictObject({
  title: z.string().trim().min(1).max(limits.CHAT_TITLE_LENGTH_MAX).optional(),
  archived: z.boolean().optional(),
  metadata: z
    .record(z.string(), z.unknown())
    .transform((metadata) => JSON.stringify(metadata))
    .refine(
      (json) => utf8Length(json) <= limits.CHAT_FORM_BYTES_MAX,
      `may have ${limits.CHAT_FORM_BYTES_MAX} bytes`,
    )
    .optional(),
  head: z.string().optional(),
});

function parseInput<T>(schema: z.ZodType<T>, input: unknown, inputName: string): T {
  const parsed = validateBounded(schema, input);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  throw new TriadError(
    "TRIAD_BAD_REQUEST",
    `${issue?.path.join(".") || inputName}: ${issue?.message}.`,
  );
}

/** The header wins, because the server sets it, while the browser may have written the query. */
const readUser = ({ headers }: FastifyRequest, inQuery: string | undefined): string | undefined =>
  readChatHeaders(headers).user ?? inQuery;

function getStoredChat(
  ports: AdapterPorts,
  request: FastifyRequest,
  { user }: z.output<typeof userQuery> = parseInput(userQuery, request.query, "query"),
): StoredChat {
  return new StoredChat(
    ports,
    request.caller,
    readUser(request, user),
    (request.params as { readonly chat: string }).chat,
  );
}

function toChatView({
  id,
  title,
  titledBy,
  archived,
  metadata,
  createdAt,
  updatedAt,
  version,
}: ChatRecord): object {
  const times = { createdAt: iso(createdAt), updatedAt: iso(updatedAt) };
  return {
    id,
    title,
    ...(titledBy === "pending" ? { titlePending: true } : {}),
    archived,
    metadata: JSON.parse(metadata) as Json,
    ...times,
    version,
  };
}

async function listChats(ports: AdapterPorts, { request }: AdapterCall): Promise<object> {
  const query = parseInput(listQuery, request.query, "query");
  const user = readUser(request, query.user);
  if (user === undefined && request.caller.subject === undefined)
    throw new TriadError(
      "TRIAD_BAD_REQUEST",
      "Only a user has a list of chats. Name one in the header Triad-User, or in `user`.",
    );
  const prefix = keys.listedChats(
    hashChatOwner(ports, request.caller, user),
    query.archived === "true",
  );
  const listed = [
    ...ports.state.last(
      prefix,
      query.limit + 1,
      query.after === undefined ? undefined : prefix + query.after,
    ),
  ];
  const page = listed.slice(0, query.limit);
  const chats = page.flatMap(([, one]) => readChat(ports.state, one.key) ?? []).map(toChatView);
  return {
    chats,
    ...(listed.length > page.length ? { next: page.at(-1)?.[0].slice(prefix.length) } : {}),
  };
}

async function getChat(ports: AdapterPorts, { request, signal }: AdapterCall): Promise<object> {
  const query = parseInput(openQuery, request.query, "query");
  const chat = getStoredChat(ports, request, query);
  if (chat.found().version === query.since)
    await waitUntil(ports, () => chat.record()?.version !== query.since, signal);
  const record = chat.found();
  const page = await readMessagePage(ports, chat, record, {
    ...query,
    reader: {
      files: addressFiles(ports, request, chat),
      mayAnswer: (question) => new Session(ports, request.caller).mayAnswer(question, chat.user),
      isWithdrawn: (question) => isWithdrawn(ports.state, question),
    },
  }).catch((error: unknown) => {
    chat.found(); // It may have been deleted meanwhile.
    throw error;
  });
  return { ...toChatView(record), ...page };
}

/** Resolves when the state fulfils the condition, or after LONG_POLL_MS. */
async function waitUntil(
  { onApplied, clock }: AdapterPorts,
  condition: () => boolean,
  signal: AbortSignal,
): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const end = (): void => resolve();
  const cleanUps = [onApplied(() => condition() && end()), clock.schedule(LONG_POLL_MS, end)];
  signal.addEventListener("abort", end, { once: true });
  if (!signal.aborted && !condition()) await promise;
  for (const stop of cleanUps) stop();
}

async function changeChat(ports: AdapterPorts, { request }: AdapterCall): Promise<object> {
  const { head: message, ...fields } = parseInput(changeSchema, request.body, "body");
  const chat = getStoredChat(ports, request);
  // Throws if the chat does not exist.
  chat.found();
  const head = message === undefined ? undefined : chat.find(message)?.task.id;
  if (message !== undefined && head === undefined)
    throw new TriadError("TRIAD_BAD_REQUEST", "`head` is not a message of this chat.");
  const changedFields = Object.entries({
    ...fields,
    title: fields.title?.toWellFormed(),
    head,
  }).filter(([, value]) => value !== undefined);
  await ports.commands.write({
    type: "ChangeChat",
    chat: chat.key,
    ...Object.fromEntries(changedFields),
  });
  return toChatView(chat.found());
}

async function removeChat(ports: AdapterPorts, { request, signal }: AdapterCall): Promise<object> {
  const { state, commands, files } = ports;
  const { who } = request.caller;
  const chat = getStoredChat(ports, request);
  const conversation = chat.found().branches[0]?.conversation ?? "";
  const pace = new Pace();
  const cancelled: string[] = [];
  // The newest first, so that no queued task begins.
  const cancelAll = async (tasks: Iterable<TaskRecord>): Promise<void> => {
    for (const task of tasks) {
      const error = task.background && CANCELLED.withChat;
      if (task.phase !== "ended") cancelled.push((await commands.cancel(task.id, who, error)).task);
      if (pace.shouldYield()) await pace.yield();
    }
  };
  await cancelAll(chat.tasks());
  // Meanwhile, a background task may end and open a report, which may start further tasks.
  for (let count = -1; count < cancelled.length && chat.record()?.open !== 0; ) {
    count = cancelled.length;
    for (const task of chat.tasks()) {
      const current = [task, ...listFollowers(state, task)];
      await cancelAll(current.filter(({ id }) => !cancelled.includes(id)));
    }
  }
  const listUndoing = () =>
    cancelled.flatMap((id) => state.task(id) ?? []).filter(({ phase }) => phase !== "ended");
  await waitUntil(
    ports,
    () => listUndoing().every((task) => waitsForReviewer(state, task)),
    signal,
  );
  const [undoing] = listUndoing();
  // The chat must not be deleted yet, because an undo can't finish without its records.
  if (undoing !== undefined)
    throw new TriadError(
      "TRIAD_CONVERSATION_BUSY",
      "The chat is stopped, and its work is still being undone. Delete it again later.",
      { task: undoing.id },
    );
  await files.garbage.after(conversation, () =>
    commands.forget(conversation, who, { keepsSignals: true }),
  );
  return { id: chat.id };
}

async function getChatFile(ports: AdapterPorts, { request, reply }: AdapterCall): Promise<unknown> {
  const { state } = ports;
  const { file: name } = request.params as { readonly file: string };
  const { grant = "", ...query } = parseInput(fileQuery, request.query, "query");
  const chat = hasOnlyGrant(request)
    ? readChat(state, verifyGrant(ports, grant, name))
    : getStoredChat(ports, request, query).found();
  const { branches = [], head = "" } = chat ?? {};
  const id = idIn(spaceOf(head), nameIn(name));
  const belongsToChat =
    isFileId(name) &&
    branches.some(({ conversation }) => state.get(keys.heldFile(conversation, id)) !== undefined);
  const file = belongsToChat ? readFileRecord(state, id) : undefined;
  if (file === undefined)
    throw new TriadError("TRIAD_FILE_NOT_FOUND", "This chat has no such file.");
  return sendFile(reply, file, await ports.files.read(file));
}
