/**
 * Handles a message that an A2A client sends, in version 1.0 or 0.3. The message opens a task or,
 * if it has a `taskId`, answers that task's open question. The message's id serves as an
 * idempotency key, so a retry is harmless.
 */

import { isId, limits } from "@triad/protocol";
import { z } from "zod";
import { checkNamed } from "../../api/access/chat-rules.ts";
import { conversationOf, idOf } from "../../api/access/owners.ts";
import { anyJson } from "../../api/http/body-bounds.ts";
import { isReport } from "../../rules/state/records/background-records.ts";
import { findTasksByDigest } from "../chats/earlier-task.ts";
import { toObservations } from "../chats/history.ts";
import { listAnswerIds, listOpenQuestions } from "../parts/questions.ts";
import { RPC, RpcError, readParams } from "../session/json-rpc.ts";
import type { Session } from "../session/session.ts";
import { A2A, noPush } from "./errors.ts";
import { describeReferences } from "./references.ts";

export const REFERENCES_MAX = 100;

const metadata = z.record(z.string(), anyJson).nullish().catch(undefined);

const sendParamsSchema = z.object({
  message: z.object({
    messageId: z.string().min(1),
    taskId: z.string().nullish(),
    contextId: z.string().nullish(),
    parts: z.array(z.object({ text: z.string().optional(), data: z.unknown().optional() })).min(1),
    referenceTaskIds: z.array(z.string()).max(REFERENCES_MAX).nullish(),
    metadata,
  }),
  metadata,
  configuration: z
    .object({
      returnImmediately: z.boolean().nullish(),
      taskPushNotificationConfig: z.unknown().optional(),
      blocking: z.boolean().nullish(),
      pushNotificationConfig: z.unknown().optional(),
    })
    .nullish(),
});
type Message = z.output<typeof sendParamsSchema>["message"];

/** The agent and the user that the request names in its URL and headers. */
export interface Sender {
  readonly agent: string | undefined;
  readonly user: string | undefined;
}

/** The task that a message has opened or answered. */
export interface Taken {
  readonly task: string;
  /** Whether the client waits until the task ends or asks a question. */
  readonly waits: boolean;
  /** The id of the question that the message has answered. */
  readonly answered?: string;
  /** Why that answer was rejected. The question then stays open. */
  readonly complaint?: string | undefined;
}

export async function handleA2aMessage(
  session: Session,
  params: unknown,
  { agent, user: headerUser }: Sender,
): Promise<Taken> {
  const {
    message,
    configuration: config,
    metadata: requestMetadata,
  } = readParams(sendParamsSchema, params);
  if (config?.taskPushNotificationConfig || config?.pushNotificationConfig) throw noPush();
  const waits = config?.returnImmediately !== true && config?.blocking !== false;
  const { messageId, taskId, contextId } = message;
  const mergedMetadata = { ...requestMetadata, ...message.metadata };
  checkNamed(session.caller, mergedMetadata["user"]);
  const user =
    headerUser ??
    z.string().min(1).max(limits.NAME_LENGTH_MAX).safeParse(mergedMetadata["user"]).data;
  if (taskId)
    return {
      ...(await answerQuestion(session, taskId, message, session.digest("a2a", messageId), user)),
      waits,
    };
  const target = {
    ...(contextId ? { conversation: contextId } : {}),
    ...(agent === undefined ? {} : { to: agent }),
  };
  const baseRequest = { input: joinParts(message), ...target };
  // The digest by which a retry is recognized. Two clients may both number their messages from 1,
  // so a message without a `contextId` counts as a retry only if it comes with the same API key.
  // The metadata is left out, so it may differ in a retry.
  const computeDigest = (...person: readonly string[]): string =>
    contextId
      ? session.sharedDigest("a2a", messageId, baseRequest, ...person)
      : session.digest("a2a", messageId, baseRequest, ...person);
  await session.ports.reads.current();
  // Two users of one API key may also use the same message ids, so the digest includes the user. A
  // message that was recorded before feature level 4 has a digest without its user.
  const { state } = session.ports;
  const hasLegacyDigest = (name: string): boolean =>
    state.request(computeDigest(name)) === undefined &&
    findTasksByDigest(state, computeDigest()).at(-1)?.user === name;
  const userScope = user === undefined || hasLegacyDigest(user) ? [] : [user];
  const [key, digest] = [
    session.digest("a2a", messageId, ...userScope),
    computeDigest(...userScope),
  ];
  // Metadata becomes a fact of the conversation. An end user may not set facts, so their metadata
  // does not count as one if it only names the `user`.
  const isFact = (name: string): boolean => name !== "user" || session.caller.user === undefined;
  const facts = Object.keys(mergedMetadata).some(isFact) ? { metadata: mergedMetadata } : {};
  const observations = toObservations(
    await describeReferences(session, message.referenceTaskIds ?? [], contextId),
    [],
  );
  // A message can answer an open `inChat` question only if it has no facts and no observations, so
  // both are left out while such a question is open.
  const extras =
    contextId && isId(contextId) && agent === undefined && asksInChat(session, contextId)
      ? {}
      : {
          ...(Object.keys(facts).length === 0 ? {} : { facts }),
          ...(observations.length === 0 ? {} : { observations }),
        };
  const submitRequest = {
    ...baseRequest,
    ...extras,
    ...(user === undefined ? {} : { user }),
    idempotencyKey: key,
  };
  // `chat` is the digest without the user, so a retry that omits the user finds the task too.
  return {
    task: await session.open(submitRequest, { digest, chat: computeDigest(), repeats: true }),
    waits,
  };
}

/** Whether the conversation has an open question that its next message would answer. */
function asksInChat({ ports: { state }, caller }: Session, context: string): boolean {
  const tasks = state
    .conversationTasks(conversationOf(caller, context))
    .flatMap(({ task }) => state.task(task) ?? [])
    .filter((task) => !isReport(task));
  const open = tasks.flatMap((task) => listOpenQuestions(state, task));
  return open.some(
    ({ task, asked, member, n }) => state.effect(task, asked, member, n)?.answer?.inChat === true,
  );
}

async function answerQuestion(
  session: Session,
  taskId: string,
  message: Message,
  key: string,
  user?: string,
): Promise<Omit<Taken, "waits">> {
  const { state } = session.ports;
  const { contextId } = message;
  const task = await session.find(taskId);
  if (
    contextId &&
    ![idOf, conversationOf].some((read) => read(session.caller, contextId) === task.conversation)
  )
    throw new RpcError(RPC.params, "message.contextId: the task belongs to another context.");
  const answerId = session.sharedDigest("a2a", message.messageId, task.id);
  if (listAnswerIds(state, task).some((id) => id === answerId || id === key))
    return { task: task.id };
  const questionId = message.metadata?.["questionId"];
  const question = listOpenQuestions(state, task).find(({ id }) => (questionId ?? id) === id);
  if (question === undefined && questionId != null)
    throw new RpcError(RPC.params, "message.metadata.questionId: this question is not open.");
  if (question === undefined)
    throw new RpcError(
      A2A.unsupported,
      `The task is ${task.status} and asks nothing. To say more, send \`contextId\` without \`taskId\`.`,
    );
  return {
    task: task.id,
    answered: question.id,
    complaint: await session.answer(question, joinParts(message), answerId, user),
  };
}

function joinParts({ parts }: Message): string {
  const texts = parts.map(({ text, data }) => {
    if (text === undefined && data === undefined)
      throw new RpcError(A2A.content, "A message can have texts and data, but no files.");
    return text ?? JSON.stringify(data);
  });
  return texts.join("\n");
}
