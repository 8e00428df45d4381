/**
 * Admission control: the checks before a request opens a task. It may be a duplicate, which gets
 * the earlier task. It may be invalid for this team, for example by naming an unknown agent. Or
 * there may be no room for it now, in the cluster or in its conversation's queue.
 */

import {
  aggregationOf,
  type CommandResult,
  limits,
  type OpenTask,
  type TaskOrder,
  utf8Length,
} from "@triad/protocol";
import { checkOverload } from "../../accounts/shares.ts";
import { isFree } from "../../conversations/conversation-order.ts";
import { countDeltaBytes, FACTS_TOO_LARGE } from "../../conversations/facts.ts";
import { checkAddress } from "../../features/actors/addresses.ts";
import { checkChatAgent } from "../../features/chats/chat-agents.ts";
import { checkBodyQuotas, checkRequestFiles } from "../../features/files/files.ts";
import { listUserFactNames, USER_MISSING } from "../../features/memory/user-facts.ts";
import {
  type Asker,
  checkReachable,
  checkRoutable,
  countCandidates,
  describeActor,
  isOnlyForInternal,
  ONLY_INTERNAL,
  suggestReachable,
} from "../../learning/candidates.ts";
import { findUnknownSkills } from "../../learning/unknown-skills.ts";
import { isReport } from "../../records/background-records.ts";
import { listInputBodies } from "../../records/input-records.ts";
import type { ConversationRecord } from "../../records/records.ts";
import { SCORING_PREFIX } from "../../records/score-records.ts";
import { refuseCommand } from "../../store/application.ts";
import { sumBodyBytes } from "../../store/bodies.ts";
import { getSkillIndex } from "../../store/skill-index.ts";
import type { StateReader } from "../../store/state-reader.ts";

/** The answer to a request that was seen before, by its task id or its idempotency key. */
export function findDuplicate(
  app: { readonly tx: StateReader },
  command: OpenTask,
): CommandResult | undefined {
  const byId = app.tx.task(command.task);
  if (byId !== undefined) {
    return byId.requestDigest === command.requestDigest
      ? {
          outcome: "duplicate",
          task: byId.id,
          conversation: byId.conversation,
          status: byId.status,
        }
      : {
          outcome: "conflict",
          code: "TRIAD_TASK_CONFLICT",
          message: "a task with this id exists, but its request was different",
          task: byId.id,
        };
  }
  const byKey = app.tx.idempotency(command.key ?? command.task);
  if (byKey === undefined) return undefined;
  if (byKey.requestDigest !== command.requestDigest) {
    return {
      outcome: "conflict",
      code: "TRIAD_IDEMPOTENCY_CONFLICT",
      message: "the idempotency key was already used for a different request",
      task: byKey.task,
    };
  }
  // A key may outlive its task.
  const task = app.tx.task(byKey.task);
  return {
    outcome: "duplicate",
    task: byKey.task,
    conversation: task?.conversation ?? byKey.conversation ?? "",
    status: task?.status ?? "completed",
  };
}

/**
 * The size of the request's stored texts, for the quotas. A subagent's input is not counted: nobody
 * could repeat a rejected call later, and its caller is limited already.
 */
export const countStoredBytes = (command: OpenTask, asker: Asker): number =>
  asker === "user" ? sumBodyBytes(listInputBodies(command)) : 0;

/** The size of the texts and facts that the request has inline. */
export function countRequestBytes(command: TaskOrder & Pick<OpenTask, "imported">): number {
  let bytes = utf8Length(command.input) + countDeltaBytes(command.facts);
  for (const observation of command.observations) bytes += utf8Length(observation.text);
  for (const { shown } of command.imported ?? []) bytes += utf8Length(shown);
  return bytes;
}

/** Returns why the team can never accept this request, or undefined. */
export function validateTaskOrder(
  app: { readonly tx: StateReader },
  command: TaskOrder & Pick<OpenTask, "chatRequest" | "staffTry" | "actorKey">,
  sender: Asker = "user",
): CommandResult | undefined {
  const asker = command.staffTry ? "agent" : sender;
  const team = app.tx.team();
  if (team === undefined) return refuseCommand("TRIAD_NO_TEAM", "no team is registered yet");
  const joinerRefusal = checkJoiner(app, command, team.skills);
  if (joinerRefusal !== undefined) return joinerRefusal;
  const { strategy, to } = command;
  if (to !== undefined && strategy.kind === "ensemble")
    return refuseCommand("TRIAD_BAD_REQUEST", "`to` names one agent, and an ensemble has several");
  const whyUnroutable = to === undefined && asker === "user" ? checkRoutable(app.tx) : undefined;
  if (whyUnroutable !== undefined) return refuseCommand("TRIAD_AGENT_UNKNOWN", whyUnroutable);
  const namesNobody = to === undefined && Object.keys(command.requires ?? {}).length === 0;
  const goesToEntry = asker === "user" && team.entry !== undefined;
  if (
    namesNobody &&
    !goesToEntry &&
    strategy.kind === "single" &&
    getSkillIndex(app.tx).needsName
  ) {
    return refuseCommand(
      "TRIAD_NO_CANDIDATE",
      "each agent takes a typed input or is an actor, so name one with `to`",
    );
  }
  const checkAgent = command.chatRequest === undefined ? checkReachable : checkChatAgent;
  const whyUnreachable = to === undefined ? undefined : checkAgent(app.tx, to, asker);
  if (to !== undefined && whyUnreachable !== undefined) {
    const isSkill = app.tx.agent(to) === undefined && team.skills.includes(to);
    // The HTTP API adds the likely name for its callers, because it knows who may learn it.
    const likely = sender === "agent" ? suggestReachable(app.tx, to) : "";
    const advice = isSkill ? "; that is a skill, so name it in `requires`" : likely;
    return refuseCommand("TRIAD_AGENT_UNKNOWN", whyUnreachable + advice);
  }
  if (to !== undefined && command.actorKey === undefined && app.tx.agent(to)?.manifest.handlers)
    return refuseCommand("TRIAD_BAD_REQUEST", describeActor(to));
  const skillError = findUnknownSkills(command.requires, team.skills);
  if (skillError !== undefined)
    return refuseCommand("TRIAD_SKILL_UNKNOWN", skillError.message, skillError.details);
  if (asker === "user" && isOnlyForInternal(app, command.requires ?? {}))
    return refuseCommand("TRIAD_NO_CANDIDATE", ONLY_INTERNAL);
  if (command.user === undefined && listUserFactNames(app.tx, undefined, command.facts).length > 0)
    return refuseCommand(USER_MISSING.code, USER_MISSING.message);
  if (countDeltaBytes(command.facts) > limits.FACTS_BYTES_MAX)
    return refuseCommand("TRIAD_BODY_TOO_LARGE", FACTS_TOO_LARGE.message);
  // An imported chat and the facts have their own size limits.
  const bytes = countRequestBytes({ ...command, facts: {}, imported: [] });
  if (bytes > limits.INLINE_BODY_BYTES_MAX) {
    return refuseCommand(
      "TRIAD_BODY_TOO_LARGE",
      `${bytes} bytes of input and facts are above ${limits.INLINE_BODY_BYTES_MAX}`,
    );
  }
  return undefined;
}

/**
 * Returns why the request can't be accepted now, or undefined. The leader checks this before it
 * appends, and apply checks it again.
 */
export function checkAdmission(
  app: { readonly tx: StateReader },
  command: OpenTask,
  caller: string | undefined,
): CommandResult | undefined {
  const asker = caller === undefined ? "user" : "agent";
  // An operator's trial run (`staffTry`) may reach internal agents, as an agent may.
  const refusal =
    validateTaskOrder(app, command, asker) ??
    checkAddress(app.tx, command) ??
    checkRequestFiles(app.tx, command);
  if (refusal !== undefined) return refusal;
  const storedBytes = countStoredBytes(command, asker);
  const overload =
    checkBodyQuotas(app.tx, command, storedBytes) ??
    checkOverload(app.tx, command.task, countRequestBytes(command) + storedBytes);
  if (overload !== undefined) return overload;
  const conversation = app.tx.conversation(command.conversation);
  if (
    conversation?.id.startsWith(SCORING_PREFIX) === true &&
    app.tx.task(conversation.id)?.scores !== undefined
  )
    return refuseCommand(
      "TRIAD_BAD_REQUEST",
      `the conversation ${conversation.id} belongs to a score, and takes no tasks`,
    );
  if (conversation?.isStaffTry && command.staffTry === undefined && asker === "user")
    return refuseCommand(
      "TRIAD_BAD_REQUEST",
      `the conversation ${conversation.id} is an operator's trial of a step, and takes no further messages; start a new trial`,
    );
  return conversation && checkQueue(app.tx, conversation, command);
}

/** Only other messages can keep a message out. Its sender has no influence on reports. */
function checkQueue(
  tx: StateReader,
  conversation: ConversationRecord,
  { whenBusy }: OpenTask,
): CommandResult | undefined {
  const isMessage = (id: string | null): id is string => id !== null && !isReport(tx.task(id));
  const queued = conversation.queue.filter(isMessage);
  if (whenBusy === "reject") {
    const { busy } = conversation;
    const task = isMessage(busy) && !isFree(tx, conversation) ? busy : queued[0];
    const message = `task ${task} of this conversation has not ended`;
    if (task !== undefined) return refuseCommand("TRIAD_CONVERSATION_BUSY", message, { task });
  }
  // A message that interrupts must get into a full queue, which it will empty. It still has a
  // limit, because it does so only once it has passed the input guardrails.
  if (queued.length >= limits.CONVERSATION_QUEUE_MAX * (whenBusy === "interrupt" ? 2 : 1))
    return refuseCommand("TRIAD_QUEUE_FULL", `${queued.length} tasks wait in this conversation`);
  return undefined;
}

/** Checks that the agent that should join an ensemble's answers exists. */
function checkJoiner(
  app: { readonly tx: StateReader },
  { strategy }: TaskOrder,
  skills: readonly string[],
): CommandResult | undefined {
  if (strategy.kind === "single") return undefined;
  const { aggregate, by } = strategy;
  // The HTTP API checks this too, but not other sources of commands. Once such a command were in
  // the log, every coordinator would fail at it.
  const needsJoiner = aggregationOf(aggregate).kind === "join";
  const hasJoiner = by !== undefined;
  if (needsJoiner !== hasJoiner) {
    return refuseCommand(
      "TRIAD_BAD_REQUEST",
      `aggregate ${aggregate} ${by === undefined ? "needs" : "takes no"} \`by\``,
    );
  }
  if (by === undefined) return undefined;
  if ("to" in by) {
    const whyUnreachable = checkReachable(app.tx, by.to, "user");
    return whyUnreachable === undefined
      ? undefined
      : refuseCommand("TRIAD_AGENT_UNKNOWN", whyUnreachable);
  }
  const skillError = findUnknownSkills(by.requires, skills);
  if (skillError !== undefined)
    return refuseCommand("TRIAD_SKILL_UNKNOWN", skillError.message, skillError.details);
  if (isOnlyForInternal(app, by.requires))
    return refuseCommand("TRIAD_NO_CANDIDATE", ONLY_INTERNAL);
  return countCandidates(app, by.requires, "user") > 0
    ? undefined
    : refuseCommand(
        "TRIAD_NO_CANDIDATE",
        `no agent has all the skills that \`by\` requires, to ${aggregate} the answers`,
      );
}
