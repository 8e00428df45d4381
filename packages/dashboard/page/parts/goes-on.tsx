/**
 * Shows when a delayed or sleeping task continues, or which service or signal it waits for. Renders
 * nothing for other tasks.
 */
import { describeOutage, type GoesOnView } from "@triad/protocol/words";
import { dateTime } from "../format.ts";
import { AwaitedSignals } from "./awaited-signals.tsx";

export function GoesOn({
  of: { startAt, sleepsUntil, outage, awaitedSignals },
}: {
  readonly of: GoesOnView;
}) {
  if (outage !== undefined)
    return (
      <span class="quiet goes-on" title={outage.reason}>
        {describeOutage(outage)} since <time dateTime={outage.since}>{dateTime(outage.since)}</time>
      </span>
    );
  if (awaitedSignals !== undefined) return <AwaitedSignals waits={awaitedSignals} />;
  const at = sleepsUntil ?? startAt;
  if (at === undefined) return null;
  return (
    <span class="quiet goes-on">
      {sleepsUntil === undefined ? "begins at" : "sleeps until"}{" "}
      <time dateTime={at}>{dateTime(at)}</time>
    </span>
  );
}
