/**
 * Finds and describes failed calls of tools and models, for the API, the dashboard and the
 * terminal.
 */
import type { CallFailuresView, FailedCallView } from "../api/api-types.ts";
import { plural, whole } from "./figures.ts";

export const FAILED_CALL_FILTER: RegExp = /^(?:any|(?:tool|model)(?::.+)?)$/;

/**
 * Returns the task's latest failed call that matches the filter.
 * @param filter such as `any`, `model` or `tool:findOrder`
 * @param agent empty for any agent
 */
export function findFailedCall(
  { failedCalls = [] }: { readonly failedCalls?: readonly FailedCallView[] },
  filter: string,
  agent: string = "",
): FailedCallView | undefined {
  return failedCalls.find(
    (call) =>
      ["any", call.kind, `${call.kind}:${call.name}`].includes(filter) &&
      (agent === "" || agent === call.agent),
  );
}

/** Whether every failure of the call was retried. If the task has completed, the call succeeded. */
export const isRetriedCall = ({ count, retries }: FailedCallView): boolean => retries === count;

export function describeFailedCall(call: FailedCallView): string {
  const { kind, name, count, error } = call;
  if (isRetriedCall(call))
    return `${kind} ${name} needed ${plural(count, "retry", "retries")}, after: ${error}`;
  return `${kind} ${name} failed${count === 1 ? "" : ` ${whole(count)} times`}: ${error}`;
}

export function describeCallFailures({ kind, name, calls, failedCalls }: CallFailuresView): string {
  return `The ${kind} ${name} failed in ${whole(failedCalls)} of ${plural(calls, "call")} in the last ten minutes`;
}
