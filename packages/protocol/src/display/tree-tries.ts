/**
 * Gives each earlier try of a call a row below that call. The dashboard and the CLI share this pure
 * code.
 */
import type { TreeRow } from "../api/api-types.ts";

const identifyCall = ({ task, step, member, inCheck, effect }: TreeRow): string =>
  `${task}/${inCheck ? 0 : step}/${member}/${effect}`;

/** The retries within one run of a step have rows already. They are numbered anew with the others. */
export function expandTries(rows: readonly TreeRow[]): readonly TreeRow[] {
  const repeatedCalls = new Set(rows.filter(({ earlierTries }) => earlierTries).map(identifyCall));
  const isRetry = (row: TreeRow): boolean =>
    row.kind === "attempt" && repeatedCalls.has(identifyCall(row));
  const retries = Map.groupBy(rows.filter(isRetry), identifyCall);
  return rows.flatMap((row) => {
    if (isRetry(row)) return [];
    return row.earlierTries ? expandCall(row, retries.get(identifyCall(row)) ?? []) : row;
  });
}

/** The call's own row spans all tries, and has the outcome of the last one. */
function expandCall(call: TreeRow, retries: readonly TreeRow[]): readonly TreeRow[] {
  const { depth, task, step, member, inCheck, effect, earlierTries = [] } = call;
  const earlier = earlierTries.map(
    (one): TreeRow => ({
      ...one,
      depth: depth + 1,
      kind: "attempt",
      name: "",
      task,
      step,
      member,
      ...(inCheck && { inCheck }),
      ...(effect !== undefined && { effect }),
      ...(one.state === "failed" && { isRetried: true }),
    }),
  );
  // If two tries end in the same millisecond, they belong to one run, whose retries come first.
  const tries = [...retries, ...earlier]
    .sort((a, b) => (a.endMs ?? 0) - (b.endMs ?? 0))
    .map((row, i) => ({ ...row, name: `try ${i + 1}` }));
  const startMs = Math.min(call.startMs, ...tries.map((row) => row.startMs));
  const note = [`try ${tries.length + 1}`, call.note].filter(Boolean).join("; ");
  return [{ ...call, startMs, note }, ...tries];
}
