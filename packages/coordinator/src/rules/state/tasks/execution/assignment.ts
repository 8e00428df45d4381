/**
 * Assigns steps to workers, and takes assignments away. Each assignment gets a fence (a fencing
 * token), which the worker sends with its reports. So a worker that has lost its step can no longer
 * change it. Fences are created only here.
 *
 * The leader's router chooses, and its picks are logged with the command: an agent and a worker for
 * each member of a step. A step has one member, or one for each agent of an ensemble. Each assignment
 * begins a new run of the member's code, and the field `start` counts these runs.
 */

import { type Assignment, limits, type TaskError } from "@triad/protocol";
import { waitsForBudget } from "../../accounts/spaces.ts";
import { pinStart } from "../../conversations/pinned-view.ts";
import { reportCallChanges } from "../../conversations/reported-calls.ts";
import { pinUserFacts } from "../../features/memory/user-facts.ts";
import { chooseVariant } from "../../features/scores/draws.ts";
import { countCall, countHandOffs } from "../../learning/work-counts.ts";
import type { Member, OpenStep, TaskRecord } from "../../records/records.ts";
import type { WorkerRecord } from "../../records/worker-records.ts";
import type { Application } from "../../store/application.ts";
import { isBeingCancelled } from "../../store/cancel-marks.ts";
import { isInGuardrailStep } from "../../store/guardrail-state.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { trackVersion } from "../../store/trial-marks.ts";
import { checkDeaths } from "../failures/suspects.ts";
import { revertCopiedFacts } from "../undo/undone-work.ts";

export function replaceMember(task: TaskRecord, changed: Member): TaskRecord {
  const step = task.step;
  if (step === null) return task;
  return {
    ...task,
    step: {
      ...step,
      members: step.members.map((m) => (m.member === changed.member ? changed : m)),
    },
  };
}

/**
 * Whether the member's worker is down or has registered anew, and the step is not released yet
 * (lost-steps.ts).
 */
export function hasLostWorker(tx: StateReader, member: Member): boolean {
  // `lostStepsAfter` is set only while the steps of lost workers are being released.
  if (member.state !== "assigned" || tx.meta().lostStepsAfter === undefined) return false;
  const worker = tx.worker(member.worker);
  return worker?.token !== member.workerToken || worker.state === "down";
}

function isWorkerCurrent(worker: WorkerRecord | undefined, token: number): boolean {
  return worker !== undefined && worker.state === "up" && worker.token === token;
}

/** The last stage of a command: assigns the steps that it has left waiting. */
export function assignWaitingSteps(app: Application, picks: readonly Assignment[]): void {
  countHandOffs(app, picks);
  for (const id of new Set(picks.map((pick) => pick.task))) {
    const task = app.waiting.has(id) ? app.tx.task(id) : undefined;
    if (task?.phase === "open") app.putTask(assignPicks(app, task, picks));
  }
}

/**
 * Assigns the leader's picks to the waiting members of the task's open step. A pick that no longer
 * fits is skipped: one for another step, a worker whose token is void, or an agent other than the
 * one the member is reserved for. The member keeps waiting, and the leader assigns it again.
 */
function assignPicks(app: Application, task: TaskRecord, picks: readonly Assignment[]): TaskRecord {
  let current = task;
  for (const pick of picks) {
    if (pick.task !== task.id || current.step === null || pick.step !== current.step.n) continue;
    const member = current.step.members[pick.member];
    if (member === undefined || member.state !== "waiting" || member.retryAt > app.at) continue;
    // `alternatives` are agents with the same job, among which the router may still choose.
    const isAlternative = member.alternatives?.agents.includes(pick.agent) === true;
    if (member.agent !== null && member.agent !== pick.agent && !isAlternative) continue;
    // The budget may have run out since the leader made the pick.
    if (waitsForBudget(app.tx, current, app.at)) break;
    if (isBeingCancelled(app.tx, current)) break;
    if (
      app.tx.agent(pick.agent) === undefined ||
      !isWorkerCurrent(app.tx.worker(pick.worker), pick.workerToken)
    )
      continue;
    const isAgentTaken = current.step.members.some(
      (other) => other.member !== member.member && other.agent === pick.agent,
    );
    if (isAgentTaken) continue;
    if (isAlternative && current.step.named !== null)
      current = { ...current, step: { ...current.step, named: pick.agent } };
    const chosen = member.alternatives === undefined ? member : clearAlternatives(member, pick);
    current = assignMember(app, pinUserFacts(app, current, pick.worker), chosen, pick);
  }
  return current;
}

function assignMember(
  app: Application,
  task: TaskRecord,
  member: Member,
  pick: Assignment,
): TaskRecord {
  const fence = app.nextFence();
  const isGuardrailStep = isInGuardrailStep(task);
  const variant = isGuardrailStep ? undefined : chooseVariant(app, task, member, pick);
  if (!isGuardrailStep && task.undoing === undefined) reportChangedCalls(app, task);
  const lastSeenEvent = pinStart(app, task, member);
  const assigned: Member = {
    ...trackVersion(
      app.tx,
      member.variant === undefined ? member : clearVariant(member),
      pick.worker,
    ),
    ...(variant === undefined ? {} : { variant }),
    state: "assigned",
    agent: pick.agent,
    start: member.start + 1,
    sees: lastSeenEvent,
    retryAt: 0,
    fence,
    worker: pick.worker,
    workerToken: pick.workerToken,
    assignedAt: app.at,
    requires: pick.requires,
    // Replays keep the decision that chose the agent, because learning refers to it.
    routing: member.routing ?? pick.routing,
    voteWeight: member.start === 0 ? (pick.voteWeight ?? 0) : member.voteWeight,
  };
  app.emit({ kind: "routed", pick, fence, attempt: assigned.attempt, start: assigned.start });
  // The guardrail step is not the agent's work, so neither clients nor the router's learning hear
  // of it.
  if (isGuardrailStep && task.check !== undefined)
    return replaceMember(
      { ...task, check: { ...task.check, agent: pick.agent, sees: lastSeenEvent } },
      assigned,
    );
  if (task.firstAgent === null) countCall(app, task, pick.agent);
  const next = replaceMember(
    task.firstAgent === null ? { ...task, firstAgent: pick.agent } : task,
    assigned,
  );
  return app.announce(next, {
    event: "routed",
    step: pick.step,
    member: pick.member,
    agent: pick.agent,
    worker: pick.worker,
    attempt: assigned.attempt,
    fence,
  });
}

/**
 * Tells the conversation which earlier calls have changed, for example by an undo, before the step
 * reads it.
 */
function reportChangedCalls(app: Application, task: TaskRecord): void {
  const before = app.tx.conversation(task.conversation);
  const conversation = before && revertCopiedFacts(app, reportCallChanges(app, before, task));
  if (conversation !== undefined && conversation !== before) app.putConversation(conversation);
}

export const clearOutage = ({ outage: _, ...member }: Member): Member => member;

/**
 * Clears the member's outages, so that it may wait the full time again. Also clears its wake-up
 * time, and the note that a worker keeps the step in memory.
 */
export const clearWaits = ({
  endedWaits: _ended,
  kept: _kept,
  wakeAt: _wakeAt,
  ...member
}: Member): Member => clearOutage(member);

/** Fixes the chosen agent. Later runs replay its calls, so no other agent may get the step. */
const clearAlternatives = (
  { alternatives: _, ...member }: Member,
  { agent }: Assignment,
): Member => ({ ...member, agent });

const clearVariant = ({ variant: _, ...member }: Member): Member => member;

/** The member that waits for its next run, or the reason why the step can't start again. */
export type ReleaseResult = { readonly member: Member } | { readonly unstable: TaskError };

/**
 * Takes an assignment away because its worker or thread was lost. This does not count as an
 * attempt.
 * @param alone the step gets a thread of its own from now on
 */
export function releaseLost(app: Application, member: Member, alone: boolean): ReleaseResult {
  app.emit({ kind: "attempt", agent: member.agent ?? "", outcome: "lost", serviceMs: 0 });
  const unstable = checkDeaths(member);
  if (unstable !== undefined) return { unstable };
  const losses = (member.losses ?? 0) + 1;
  if (losses >= limits.STARTS_MAX) {
    return {
      unstable: {
        code: "TRIAD_STEP_UNSTABLE",
        message: `the step lost its worker or thread ${losses} times`,
      },
    };
  }
  return {
    member: {
      ...member,
      state: "waiting",
      losses,
      fence: 0,
      workerToken: 0,
      alone: member.alone || alone,
      because: "lost",
    },
  };
}

/** No member of a step has this number. */
export const NO_MEMBER = -1;

/**
 * Tells the workers of a step's members to abort.
 * @param except the member that is spared, or NO_MEMBER
 */
export function abortOtherMembers(app: Application, step: OpenStep, except: number): void {
  for (const member of step.members) {
    if (member.state === "assigned" && member.member !== except)
      app.emit({ kind: "voided", worker: member.worker, fence: member.fence });
  }
}
