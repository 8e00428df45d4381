/** A time relative to now. The exact time is in the tooltip and in the `datetime` attribute. */

import { dueWords } from "@triad/protocol/words";
import { ago, exactTime } from "../../format.ts";
import { now } from "../../live.ts";
import { useStore } from "../../store.ts";

export function Ago({ at }: { readonly at: string | number }) {
  const moment = new Date(at);
  return (
    <time dateTime={moment.toISOString()} title={`${exactTime(at)} (${moment.toISOString()})`}>
      {ago(moment.getTime(), useStore(now))}
    </time>
  );
}

const SOON_MS = 3_600_000;

/** The time left until a deadline. */
export function Due({ at }: { readonly at: string | undefined }) {
  const moment = useStore(now);
  return (
    <span class={Date.parse(at ?? "") - moment < SOON_MS ? "due tone-warn" : "due quiet"}>
      {dueWords(at, moment)}
    </span>
  );
}
