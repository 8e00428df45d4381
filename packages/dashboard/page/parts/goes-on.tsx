/** Shows when a delayed or sleeping task continues. Renders nothing for other tasks. */
import type { GoesOnView } from "@triad/protocol/words";
import { dateTime } from "../format.ts";

export function GoesOn({ of: { startAt, sleepsUntil } }: { readonly of: GoesOnView }) {
  const at = sleepsUntil ?? startAt;
  if (at === undefined) return null;
  return (
    <span class="quiet goes-on">
      {sleepsUntil === undefined ? "begins at" : "sleeps until"}{" "}
      <time dateTime={at}>{dateTime(at)}</time>
    </span>
  );
}
