/** Turns the filter of the task list into requests. */
import { type Filter, LOW_SCORE, listsSubagents } from "../task-rows.ts";

const HOUR = 3_600_000;
/** Time spans of the list, by their word in the address. */
export const SPANS: Readonly<Record<string, { readonly ms: number; readonly name: string }>> = {
  "1h": { ms: HOUR, name: "last hour" },
  today: { ms: 24 * HOUR, name: "today (UTC)" },
  "1d": { ms: 24 * HOUR, name: "last 24 hours" },
  "7d": { ms: 168 * HOUR, name: "last 7 days" },
};

export function pathOf(filter: Filter, after: string | undefined, limit: number): string {
  const { status, agent, q, since = "", refused, low, failedCall } = filter;
  const query = new URLSearchParams({ limit: String(limit) });
  if (status.length > 0) query.set("status", status.join(","));
  // With `statusOf=run`, a task also counts as waiting if its subagent waits for a person. That
  // matters only if the filter has exactly one of these two statuses.
  if (status.includes("waiting") !== status.includes("running")) query.set("statusOf", "run");
  if (agent !== "") query.set("agent", agent);
  if (refused === true) query.set("refusal", "any");
  if (low !== undefined) {
    query.set("score", low);
    query.set("below", String(LOW_SCORE));
  }
  if (failedCall !== undefined) query.set("failedCall", failedCall);
  if (!listsSubagents(filter)) query.set("subagents", "false");
  if (q !== "") query.set("q", q);
  const spanMs = SPANS[since]?.ms;
  if (spanMs !== undefined) {
    const now = Date.now();
    const from = now - (since === "today" ? now % spanMs : spanMs);
    query.set("from", new Date(from).toISOString());
  }
  if (after !== undefined) query.set("after", after);
  return `/v1/tasks?${query}`;
}
