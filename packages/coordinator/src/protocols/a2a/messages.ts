/** Takes a message of either version of A2A. It opens a task, or answers the question of the task that it names. Its id makes a repetition harmless. */
import { z } from "zod";
import { idOf } from "../../api/http/access-check.ts";
import { findsChatsByKey } from "../../rules/released/older-levels.ts";
import { answersTo, openQuestions } from "../parts/questions.ts";
import { RPC, RpcError, readParams } from "../session/json-rpc.ts";
import type { Session } from "../session/session.ts";

export const A2A = {
  noTask: -32_001,
  hasEnded: -32_002,
  noPush: -32_003,
  unsupported: -32_004,
  content: -32_005,
  version: -32_009,
} as const;

export const noPush = (): RpcError => new RpcError(A2A.noPush, "Push notifications are not supported. The cluster can send webhooks.");

const sent = z.object({
  message: z.object({
    messageId: z.string().min(1),
    taskId: z.string().nullish(),
    contextId: z.string().nullish(),
    parts: z.array(z.object({ text: z.string().optional(), data: z.unknown().optional() })).min(1),
  }),
  configuration: z
    .object({
      ...{ returnImmediately: z.boolean().nullish(), taskPushNotificationConfig: z.unknown().optional() },
      ...{ blocking: z.boolean().nullish(), pushNotificationConfig: z.unknown().optional() },
    })
    .nullish(),
});
type Message = z.output<typeof sent>["message"];

export interface Taken {
  readonly task: string;
  /** Whether the client waits until the task ends or asks. */
  readonly waits: boolean;
  readonly answered?: string;
  readonly complaint?: string | undefined;
}

export async function takeMessage(session: Session, params: unknown, agent: string | undefined): Promise<Taken> {
  const { message, configuration: how } = readParams(sent, params);
  if (how?.taskPushNotificationConfig || how?.pushNotificationConfig) throw noPush();
  const waits = how?.returnImmediately !== true && how?.blocking !== false;
  const { messageId, taskId, contextId } = message;
  const key = session.digest("a2a", messageId);
  if (taskId) return { ...(await answer(session, taskId, message, key)), waits };
  const where = { ...(contextId ? { conversation: contextId } : {}), ...(agent === undefined ? {} : { to: agent }) };
  const order = { input: textOf(message), ...where };
  // Two clients may both count their messages from 1. So without a context, only the same key can repeat a message.
  const digest = session.sharedDigest("a2a", messageId, order);
  const sender = contextId ? { digest, chat: digest, repeats: true as const } : undefined;
  return { task: await session.open({ ...order, idempotencyKey: key }, sender), waits };
}

async function answer(session: Session, name: string, message: Message, key: string): Promise<Omit<Taken, "waits">> {
  const { state } = session.ports;
  const task = await session.find(name);
  if (message.contextId && idOf(session.caller, message.contextId) !== task.conversation)
    throw new RpcError(RPC.params, "message.contextId: the task belongs to another context.");
  const shared = session.sharedDigest("a2a", message.messageId, task.id);
  if (answersTo(state, task).some((id) => id === shared || id === key)) return { task: task.id };
  const [question] = openQuestions(state, task);
  if (question === undefined)
    throw new RpcError(A2A.unsupported, `The task is ${task.status} and asks nothing. To say more, send \`contextId\` without \`taskId\`.`);
  return {
    task: task.id,
    answered: question.id,
    complaint: await session.answer(question, textOf(message), findsChatsByKey(session.ports.level()) ? key : shared),
  };
}

function textOf({ parts }: Message): string {
  const texts = parts.map(({ text, data }) => {
    if (text === undefined && data === undefined) throw new RpcError(A2A.content, "A message can have texts and data, but no files.");
    return text ?? JSON.stringify(data);
  });
  return texts.join("\n");
}
