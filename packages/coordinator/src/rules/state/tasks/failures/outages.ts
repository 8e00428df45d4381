/**
 * Lets a step wait for an unavailable service, such as a model's provider, instead of using up its
 * attempts. The step gives up its worker, and is retried with backoff. Its task stays `running`, so
 * the conversation stays busy and the deadline holds.
 *
 * It does not wait if the service has never answered (been `reached`), if another agent can take
 * over, or if its time is up. Unless that agent takes over at once, the step then runs again, and
 * its code gets the failure.
 */

import { type EffectDone, type EndedWait, limits, type Outage } from "@triad/protocol";
import { isKeyService, STRIKES_TO_BLAME } from "@triad/protocol/internal";
import { keys } from "../../records/keys.ts";
import type { OutageWait } from "../../records/outage-records.ts";
import type { Member, TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { clearOutage, replaceMember } from "../execution/assignment.ts";
import type { OwnedStep } from "../execution/step-owner.ts";
import { failOverAtOnce, findReplacement, rotateUnavailableAgents } from "./failover.ts";

/**
 * The backoffs between retries. The last one repeats, and bounds how long a task still waits after
 * the service is back.
 */
const BACKOFFS_MS = [1_000, 2_000, 4_000, 8_000, 15_000, 20_000] as const;
/**
 * A strike is a failure of this request while the service answers a probe. After enough strikes the
 * request itself is blamed, so a longer backoff would only delay that.
 */
const STRIKE_BACKOFF_MS = 2_000;

export function waitForService(
  app: Application,
  { task, member }: OwnedStep,
  outage: Outage,
): void {
  const { kind, reason, waitMs, retryAfterMs = 0, brokenModel, suspicions, needsOperator } = outage;
  for (const service of outage.reached ?? []) rememberService(app, service);
  const reached = readReachedServices(app);
  // A key service is one customer's API key for a model. It is awaited even if it has never
  // answered.
  const awaitedServices = outage.services.filter(
    (service) => reached.includes(service) || isKeyService(service),
  );
  const { since = app.at, tries = 0 } = member.outage ?? {};
  const until = since + waitMs;
  // As after a lost worker, the step waits for a new assignment, and uses up no attempt.
  const unassignedMember: Member = {
    ...member,
    state: "waiting",
    fence: 0,
    workerToken: 0,
    because: "lost",
  };

  app.emit({ kind: "voided", task: task.id, worker: member.worker, fence: member.fence });
  const failedOverTask = kind === "model" ? failOverAtOnce(app, task, member, outage) : undefined;
  if (failedOverTask !== undefined) {
    app.offerTask(failedOverTask);
    return;
  }

  let next: Member;
  let rotatedTask: TaskRecord | undefined;
  const replacement = findReplacement(app.tx, task, member, outage);
  if (awaitedServices.length === 0 || replacement !== undefined) {
    next = endWait(unassignedMember, outage, "declined");
  } else if (app.at >= until) {
    next = endWait(unassignedMember, outage, "expired");
  } else {
    // A suspicion counts this request's strikes at one service (see STRIKE_BACKOFF_MS).
    const suspicion = suspicions?.find(
      ({ service, strikes }) =>
        awaitedServices.includes(service) && strikes > 0 && strikes < STRIKES_TO_BLAME,
    );
    if (suspicion !== undefined) app.emit({ kind: "reached", service: suspicion.service });
    const backoffMs = BACKOFFS_MS[Math.min(tries, BACKOFFS_MS.length - 1)] ?? 0;
    const pauseMs = Math.max(retryAfterMs, suspicion === undefined ? backoffMs : STRIKE_BACKOFF_MS);
    const wait: OutageWait = {
      kind,
      services: awaitedServices,
      reason,
      since,
      until,
      tries: tries + 1,
      ...(brokenModel === undefined ? {} : { brokenModel }),
      ...(suspicions && { suspicions }),
      ...(needsOperator && { needsOperator }),
    };
    next = { ...unassignedMember, outage: wait, retryAt: Math.min(until, app.at + pauseMs) };
    // After a strike the model is known to be available. The step then stays with its agent, to
    // find out whether this request is at fault.
    if (kind === "model" && suspicion === undefined) {
      const services = [...new Set([...(member.outage?.services ?? []), ...awaitedServices])];
      const combinedWait = { ...wait, services: services.sort().slice(0, limits.SERVICES_MAX) };
      rotatedTask = rotateUnavailableAgents(app, task, { ...next, outage: combinedWait });
    }
  }
  app.offerTask(rotatedTask ?? replaceMember(task, next));
  if (member.outage === undefined || next.outage === undefined) announceOutage(app, task);
}

/**
 * Call this when a call of the step has an outcome. That ends the step's wait for a service, unless
 * the call must be repeated.
 */
export function updateOutageAfterCall(
  app: Application,
  { task, member }: OwnedStep,
  { reached: reachedService, again: willBeRepeated }: EffectDone,
): void {
  if (reachedService !== undefined) {
    rememberService(app, reachedService);
    app.emit({ kind: "reached", service: reachedService });
  }
  if (member.outage === undefined || willBeRepeated === true) return;
  app.putTask(replaceMember(task, clearOutage(member)));
  announceOutage(app, task);
}

/** The outage for which the task's own step waits, if any. */
export function findOutage({ step }: TaskRecord): OutageWait | undefined {
  return step?.members.find(
    ({ state, outage }) => outage !== undefined && (state === "waiting" || state === "assigned"),
  )?.outage;
}

/** `endedWaits` tells the step's next run not to wait for these services again. */
function endWait(member: Member, { services }: Outage, why: EndedWait["why"]): Member {
  const ended = [...(member.endedWaits ?? []), ...services.map((service) => ({ service, why }))];
  return { ...clearOutage(member), endedWaits: ended.slice(-limits.SERVICES_MAX) };
}

function readReachedServices({ tx }: Application): readonly string[] {
  return tx.get(keys.services)?.reached ?? [];
}

function rememberService(app: Application, service: string): void {
  const reached = readReachedServices(app);
  if (!reached.includes(service) && !isKeyService(service))
    app.tx.put(keys.services, { reached: [...reached, service].slice(-limits.SERVICES_MAX) });
}

function announceOutage(app: Application, { id, parent }: TaskRecord): void {
  app.emit({ kind: "outage", task: id });
  const caller = parent && app.tx.task(parent.task);
  if (caller !== undefined) announceOutage(app, caller);
}
