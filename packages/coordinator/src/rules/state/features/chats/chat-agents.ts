/**
 * The rules for the tasks of chat agents (docs/internals/chat-agents.md). A chat agent runs an
 * application's own AI SDK loop, so each of its tasks needs the request that the application's
 * route has received. This file checks that the agent can be reached, rejects questions that its
 * chat UI could not show, and finds the stored texts of a request.
 */
import {
  type CommandResult,
  type Dispatch,
  type EffectIntended,
  isAgentsDeed,
  isSleep,
} from "@triad/protocol";
import type { ChatAgentRequest } from "@triad/protocol/internal";
import { keys } from "../../records/keys.ts";
import type { TaskRecord } from "../../records/records.ts";
import { refuseCommand } from "../../store/application.ts";
import { findRootTask } from "../../store/callers.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { getWorkerVersion, hasAgent, readAgentManifest } from "../../store/version-lookup.ts";

export function readChatRequestAt(
  tx: StateReader,
  conversation: string,
  position: number,
): ChatAgentRequest | undefined {
  const listed = tx.get(keys.conversationTask(conversation, position));
  return listed && tx.input(listed.task)?.chatRequest;
}

/** The input of a task whose request ends with the answer itself, as after an approval. */
export const CONTINUED_ANSWER = "[The page continues the answer.]";
const CONTINUATIONS_MAX = 64;

/** Finds the task that has begun this task's answer, and the id of the user's message. */
export function findAnsweringTask(
  tx: StateReader,
  { conversation, place }: TaskRecord,
): { readonly task: string; readonly message: string } | undefined {
  for (let position = place; position > place - CONTINUATIONS_MAX; position--) {
    const { task } = tx.get(keys.conversationTask(conversation, position)) ?? {};
    if (task === undefined) return undefined;
    if (tx.input(task)?.input === CONTINUED_ANSWER) continue;
    const { message } = tx.get(keys.chatMessage(task)) ?? {};
    return message === undefined ? undefined : { task, message };
  }
  return undefined;
}

/** Returns why `client.runChat` can't reach this agent, or undefined if it can. */
export function checkChatAgent(tx: StateReader, agent: string): string | undefined {
  const manifest = tx.agent(agent)?.manifest;
  if (manifest === undefined) {
    return `the team has no agent "${agent}"`;
  }
  if (manifest.isChat !== true) {
    return `"${agent}" is an agent of \`defineAgent\`, so call \`client.streamChat\``;
  }
  // A version with a chat agent has guardrails only on other agents. But two versions may run
  // together, and in the other one this name may belong to an agent that must not be reached unchecked.
  const isGuardedInOtherVersion = tx.workers().some((worker) => {
    const version = getWorkerVersion(tx, worker);
    return (
      worker.state === "up" &&
      worker.checksMessages === true &&
      hasAgent(tx, version, agent) &&
      readAgentManifest(tx, version, agent)?.isChat !== true
    );
  });
  return isGuardedInOtherVersion
    ? `another running version of the team has guardrails, and there "${agent}" is an agent of \`defineAgent\``
    : undefined;
}

/**
 * The chat UI shows only the application's own chunks, so a question would never be seen or
 * answered.
 */
export function checkChatQuestion(
  tx: StateReader,
  task: TaskRecord,
  intent: EffectIntended,
): CommandResult | undefined {
  if (intent.question === undefined || isSleep(intent) || task.undoing !== undefined) {
    return undefined;
  }
  if (findRootTask(tx, task).isForChatAgent !== true) {
    return undefined;
  }
  // This is a call of a tool or a service, about which a replay would have to ask a person.
  if (isAgentsDeed(intent)) {
    const message = `the step ran again, and "${intent.name}" does not match its record; give that effect an \`id\``;
    return refuseCommand("TRIAD_EFFECT_MISMATCH", message);
  }
  const message =
    "nobody can be asked during the answer of a chat agent; for that, let an agent of `defineAgent` answer";
  return refuseCommand("TRIAD_STEP_INVALID", message);
}

/**
 * The pieces that make up the text of a request. A request shares pieces with earlier tasks of its
 * chat. Returns undefined if one of them was removed with its task.
 */
export function listChatSpans(
  state: StateReader,
  { conversation }: { readonly conversation: string },
  request: ChatAgentRequest | undefined,
): NonNullable<Dispatch["chat"]>["spans"] | undefined {
  // A span is a range of a stored text (a pack). `place` is the position of the task that stores
  // the pack, or 0 for this request itself.
  const spans = request?.spans.flatMap(({ place, pack, from, to }) => {
    const owner = place === 0 ? request : readChatRequestAt(state, conversation, place);
    const { text, body } = owner?.packs[pack] ?? {};
    return body === undefined ? (text?.slice(from, to) ?? []) : { body, from, to };
  });
  return spans?.length === request?.spans.length ? spans : undefined;
}
