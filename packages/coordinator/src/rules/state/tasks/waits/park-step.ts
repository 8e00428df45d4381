/**
 * Suspends (parks) a step that only waits, so that it occupies no worker, and resumes it when a
 * result arrives. To resume, its code is replayed with the effects (calls and waits) that its
 * journal has recorded.
 *
 * A step that waits for several subagents is replayed when all have ended, or shortly after one
 * has, because it may need only the first answer. If a worker keeps the step in memory
 * (kept-steps.ts), it needs no replay, and resumes at each answer.
 *
 * A member is one agent's part in the step.
 */

import { type CommandResult, isSleep, type StartTask, type StepWaits } from "@triad/protocol";
import type { Fence } from "@triad/protocol/internal";
import { getOpenStatus } from "../../conversations/conversation-order.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import { keys } from "../../records/keys.ts";
import type { Member, TaskRecord } from "../../records/records.ts";
import { type Application, ok } from "../../store/application.ts";
import {
  type JournalAddress,
  readAskedEffects,
  readJournal,
  readUndeliveredResults,
} from "../../store/journal.ts";
import { hasOpenCalls, reindexUndeliveredResults } from "../../store/journal-index.ts";
import { clearWaits, replaceMember } from "../execution/assignment.ts";
import { findOwnedStep, isOwned, type OwnedStep } from "../execution/step-owner.ts";
import { waitForService } from "../failures/outages.ts";
import { clearDeaths } from "../failures/suspects.ts";
import { freeConversation, resumeTask } from "../lifecycle/task-lifecycle.ts";
import { isKept, keepStep } from "./kept-steps.ts";
import { awaitSignal } from "./signal-waits.ts";

/**
 * The delay between the first answer and the step's replay, for each EFFECTS_PER_DELAY effects.
 * Each run replays all effects, so a step with more of them is replayed less often.
 */
const REPLAY_DELAY_MS = 1_000;
const EFFECTS_PER_DELAY = 256;
/**
 * The step has nothing to do until a called task ends, a person answers, a time or a signal comes,
 * or a service is back.
 */
export function applyStepWaits(app: Application, command: StepWaits): CommandResult {
  const owner = findOwnedStep(app, command);
  if (!isOwned(owner)) return owner;
  if (command.outage === undefined) parkStep(app, owner.task, owner.member, command);
  else waitForService(app, owner, command.outage);
  return { ...ok, task: owner.task.id };
}

/**
 * Suspends the step: frees its worker, and revokes its fence.
 * @param wait `asks` has the numbers of the open questions that this run has reached, `isKept` says
 * that the worker keeps the step in memory, and `wakeInMs` is the time until a call's backoff ends
 */
export function parkStep(
  app: Application,
  task: OwnedStep["task"],
  member: Member,
  wait: Partial<Pick<StepWaits, "asks" | "isKept" | "wakeInMs" | "hasCaughtUp">>,
): void {
  const address = { task: task.id, step: task.step.n, member: member.member };
  const { awaits: _awaits, sleepsUntil: _sleeps, ...rest } = clearDeaths(clearWaits(member));
  const openWaits = keepReachedQuestions(app, address, member.fence, wait.asks);
  for (const effect of openWaits)
    if (effect.signal !== undefined) awaitSignal(app, address, effect);
  reindexUndeliveredResults(app, address, member);
  const parkedTask = replaceMember(task, {
    ...rest,
    state: "parked",
    fence: 0,
    workerToken: 0,
    ...describeWait(app, address, openWaits),
    ...(wait.isKept && keepStep(app, address, member)),
    ...(wait.wakeInMs !== undefined && { wakeAt: app.at + wait.wakeInMs }),
    ...(wait.hasCaughtUp && {
      lastSuspension: {
        attempt: member.attempt,
        start: member.start,
        effects: readJournal(app.tx, address).count,
      },
    }),
  });
  app.emit({ kind: "voided", task: task.id, worker: member.worker, fence: member.fence });
  const waitingTask: TaskRecord = { ...parkedTask, status: getOpenStatus(app.tx, parkedTask) };
  app.putTask(waitingTask);
  // A task that waits for a person does not block its conversation.
  freeConversation(app, waitingTask);
  // A result, or the decision to repeat a call, may have arrived while the step still ran.
  const isApprovedForRepeat = (n: number): boolean =>
    app.tx.effect(task.id, address.step, address.member, n)?.state === "released";
  resumeStep(app, address, wait.asks?.some(isApprovedForRepeat));
}

/** Whether the member is suspended, and the backoff of one of its calls has ended. */
export const isBackoffOver = ({ state, wakeAt }: Member, at: number): boolean =>
  state === "parked" && wakeAt !== undefined && wakeAt <= at;

/** Resumes the task's members whose backoff has ended. Returns undefined if there are none. */
export function endBackoffs(app: Application, command: StartTask): CommandResult | undefined {
  const step = app.tx.task(command.task)?.step;
  const due = step?.members.filter((member) => isBackoffOver(member, app.at)) ?? [];
  if (step == null || due.length === 0) return undefined;
  for (const { member } of due) resumeStep(app, { task: command.task, step: step.n, member }, true);
  return { ...ok, task: command.task };
}

/**
 * Returns the member's fields that say whether the step `awaits` subagents or sleeps. Neither is
 * set if it waits for a person or a signal.
 */
function describeWait(
  { tx }: Application,
  address: JournalAddress,
  openWaits: readonly EffectRecord[],
): Pick<Member, "awaits" | "sleepsUntil"> {
  // A wait for a signal is recorded as a sleep too.
  const asksPerson = !openWaits.every(isSleep);
  if (asksPerson) return {};
  const awaitsSubagents = openWaits.length === 0 || (readJournal(tx, address).calls ?? 0) > 0;
  if (awaitsSubagents) return { awaits: true };
  if (openWaits.some(({ signal }) => signal !== undefined)) return {};
  const wakeTimes = openWaits.flatMap(({ until }) => until ?? []);
  return wakeTimes.length === 0 ? {} : { sleepsUntil: Math.min(...wakeTimes) };
}

/**
 * Returns the open questions. Those that this run did not reach are withdrawn, because the code was
 * edited or has taken another way after an error.
 */
function keepReachedQuestions(
  app: Application,
  { task, step, member }: JournalAddress,
  fence: Fence,
  asks: StepWaits["asks"],
): readonly EffectRecord[] {
  const openQuestions = readAskedEffects(app.tx, { task, step, member });
  const reached = new Set(asks);
  const isReached = (effect: EffectRecord): boolean =>
    effect.fence === fence || reached.has(effect.n);
  for (const effect of openQuestions) {
    if (!isReached(effect))
      app.tx.put(keys.effect(task, step, member, effect.n), { ...effect, state: "intended" });
  }
  return openQuestions.filter(isReached);
}

/**
 * Starts the waiting step again if there is a result that it has not got.
 * @param mustRepeatCall a call is to be made again, because a person has said so or its backoff is
 * over
 */
export function resumeStep(
  app: Application,
  { task: id, step, member: memberIndex }: JournalAddress,
  mustRepeatCall = false,
): void {
  const task = app.tx.task(id);
  const member = task?.step?.n === step ? task.step.members[memberIndex] : undefined;
  if (task === undefined || member === undefined || member.state === "assigned") return;
  // A member that is `waiting` and has `awaits` has a delayed replay scheduled, which a new result
  // may bring forward.
  const isSuspended = member.state === "parked" || member.awaits === true;
  if (!isSuspended) return;

  const { awaits: _awaits, sleepsUntil: _sleeps, wakeAt: _wakeAt, ...rest } = member;
  // `waiting` means waiting for a worker. As after a lost worker, the same attempt goes on.
  const readyMember: Member = { ...rest, state: "waiting", retryAt: 0, because: "lost" };
  const address = { task: id, step, member: memberIndex };
  const newResults = readUndeliveredResults(app.tx, address, member);
  if (isKept(member)) {
    if (newResults.length > 0 || mustRepeatCall) resumeTask(app, replaceMember(task, readyMember));
    return;
  }
  const awaitsSubagents = hasOpenCalls(app.tx, address);
  const hasOpenWaits = awaitsSubagents || readAskedEffects(app.tx, address).length > 0;
  if (newResults.length === 0 && !mustRepeatCall && hasOpenWaits) return;
  // A result that is not a subagent's, or the last subagent's answer, resumes the step without
  // delay.
  const resumesAtOnce =
    mustRepeatCall || newResults.some(({ call }) => call === undefined) || !awaitsSubagents;
  const delayMs =
    REPLAY_DELAY_MS * Math.ceil(readJournal(app.tx, address).count / EFFECTS_PER_DELAY);
  const replayAt = member.state === "waiting" ? member.retryAt : app.at + delayMs;
  const next: Member = resumesAtOnce
    ? readyMember
    : { ...readyMember, awaits: true, retryAt: replayAt };
  resumeTask(app, replaceMember(task, next));
}
