/**
 * Asks the cluster for the tool calls in the parts of a history that a request leaves out, so that
 * the model can still be told of them. For example, a summary may forget a payment, or a smaller
 * request may drop it, and the model would then pay again.
 */
import type { Dispatch, LeftOut } from "@triad/protocol";
import {
  ExpiringMap,
  findOmissions,
  OMITTED_RANGES_MAX,
  type OmittedCalls,
  type OmittedCallsQuery,
} from "@triad/protocol/internal";
import type { TranscriptReader } from "../ports.ts";
import type { History } from "./history.ts";

type Ranges = OmittedCallsQuery["ranges"];

/** Undefined if the request has the whole history. */
export type LoadOmittedCalls = (
  history: History,
  model: string,
  leftOut: readonly LeftOut[] | undefined,
  cutRounds: readonly number[],
) => Promise<OmittedCalls | undefined>;

const REPLIES_KEPT = 1_024;
const replies = new WeakMap<TranscriptReader, ExpiringMap<OmittedCalls>>();

export function createOmittedCallsLoader(
  { task, member, eventsTotal }: Dispatch,
  reader: TranscriptReader,
): LoadOmittedCalls {
  return async (history, model, leftOut, cutRounds) => {
    const ranges = listOmittedRanges(history, model, leftOut, cutRounds);
    const { hiddenFrom } = history;
    if (ranges.length === 0 && hiddenFrom === undefined) return undefined;
    const omitsOwnRounds = ranges.some(({ to }) => to > eventsTotal);
    const omittedCalls = {
      ranges,
      ...(omitsOwnRounds && { member }),
      ...(hiddenFrom !== undefined && { hiddenFrom }),
    };

    // The conversation gets an event whenever an earlier call changes its state. So the reply can
    // be cached across a task's rounds, until any other event arrives.
    const lastOtherEvent = history.entries.findLast(
      (entry) => entry.task !== task || entry.type !== "round",
    );
    const key = JSON.stringify([task, lastOtherEvent?.id, omittedCalls]);
    const cache = replies.get(reader) ?? new ExpiringMap<OmittedCalls>(REPLIES_KEPT);
    replies.set(reader, cache);
    const cached = cache.get(key);
    if (cached !== undefined) return cached;

    const reply = await reader.ask({ kind: "readMemory", task, before: 0, most: 0, omittedCalls });
    if (reply.kind !== "memory" || reply.omittedCalls === undefined) return undefined;
    cache.set(key, reply.omittedCalls, 1);
    return reply.omittedCalls;
  };
}

function listOmittedRanges(
  { entries, summary, isCut, hiddenFrom }: History,
  model: string,
  leftOut: readonly LeftOut[] | undefined,
  cutRounds: readonly number[],
): Ranges {
  const rejectedRanges = findOmissions(entries, { model, leftOut })
    .filter(({ what }) => what !== "files")
    .map(({ from, to }) => ({ from: Math.max(1, from), to, keepsCalls: true }));
  const ranges = [
    ...rejectedRanges,
    ...cutRounds.map((seq) => ({ from: seq, to: seq, keepsCalls: false })),
  ];
  const bounded = ranges.length < OMITTED_RANGES_MAX ? ranges : joinRanges(ranges);
  if (summary === undefined && !isCut) return bounded;
  // The history of an ensemble's member may have gaps.
  const firstOfRest =
    hiddenFrom ?? entries.findLast(({ seq }, i) => entries[i - 1]?.seq !== seq - 1)?.seq ?? 1;
  return [{ from: 1, to: firstOfRest - 1, keepsCalls: false }, ...bounded];
}

function joinRanges(ranges: Ranges): Ranges {
  const from = Math.min(...ranges.map((range) => range.from));
  return [{ from, to: Math.max(...ranges.map((range) => range.to)), keepsCalls: true }];
}
