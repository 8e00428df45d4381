/**
 * Recognizes a call that writes without Triad's idempotency key. Its service would take a repeat for
 * a second order, so Triad never repeats such a call by itself (machine.ts).
 *
 * Only POST and PATCH count, because HTTP defines all other methods as safe to repeat.
 */
import type { CallMarks } from "../call-marks.ts";
import type { Exchange } from "./http-exchanges.ts";
import { isOverloaded } from "./transient-errors.ts";

/** These say nothing about an earlier try. With 409, the service may still be working on that one. */
const TRY_LATER: ReadonlySet<number> = new Set([408, 409, 429]);

const namesByAgent = new WeakMap<object, Set<string>>();

/** The names of the agent's calls that this thread has seen write without their keys. */
export function getKeylessNames(agent: object): Set<string> {
  const names = namesByAgent.get(agent) ?? new Set();
  namesByAgent.set(agent, names);
  return names;
}

export const isKeylessWrite = (request: Exchange, { hasReadKey }: CallMarks): boolean =>
  !hasReadKey && request.isPostOrPatch && !request.hasKey;

const isUnclear = ({ answer }: Exchange): boolean =>
  answer === "unanswered" || (answer !== "unsent" && answer >= 500 && !isOverloaded(answer));

const hasSucceeded = ({ answer }: Exchange): boolean => typeof answer === "number" && answer < 400;

/**
 * Whether a repeat of this failed try might write twice: such a write has an unknown outcome, or it
 * has succeeded and only the code after it has thrown.
 *
 * A successful write that other requests follow may be a token refresh, and one that follows a failed
 * request may be an error report. Neither counts.
 */
export function mayWriteTwice(
  exchanges: readonly Exchange[],
  keylessWrites: ReadonlySet<Exchange>,
  threwAt: number,
): boolean {
  const writes = [...keylessWrites].filter(({ hasKey }) => !hasKey);
  if (writes.some(isUnclear)) return true;
  const beforeError = exchanges.filter(({ answeredAt = threwAt }) => answeredAt < threwAt);
  const last = writes.findLast((write) => beforeError.includes(write));
  if (last === undefined || !beforeError.every(hasSucceeded)) return false;
  const isErrorReport = (request: Exchange): boolean => writes.includes(request);
  return exchanges.every((request) => request.begunAt <= last.begunAt || isErrorReport(request));
}

/**
 * Whether a call that has returned has only caught an error, so that its repeat needs the same key.
 * If the key is in no header, it may be in the body of any write.
 */
export function lacksResponse(
  exchanges: readonly Exchange[],
  { hasReadKey }: CallMarks,
  followsUnknownTry: boolean,
): boolean {
  const writes = exchanges.filter(({ isWrite }) => isWrite);
  const last =
    writes.findLast(({ hasKey }) => hasKey) ??
    writes.findLast(({ isOpen, status }) => hasReadKey && (!isOpen || status !== undefined));
  if (last === undefined) return false;
  if (last.status === undefined) return followsUnknownTry || last.answer !== "unsent";
  return last.status >= 500 || (followsUnknownTry && TRY_LATER.has(last.status));
}
