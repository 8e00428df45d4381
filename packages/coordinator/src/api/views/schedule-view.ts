/** Converts a schedule's record to the answer of the API. */
import { labelsOf, type ScheduleView } from "@triad/protocol";
import { iso } from "../../iso-time.ts";
import type { ScheduleRecord } from "../../rules/state/records/records.ts";

export function scheduleView({
  id,
  cron,
  zone,
  conversation,
  order,
  addedAt,
  nextAt,
  last,
  missed,
  lastMissed,
}: ScheduleRecord): ScheduleView {
  const { inputBody, to, requires, whenBusy } = order;
  const input =
    inputBody === undefined
      ? order.input
      : `${order.input}… [its tasks get all ${inputBody.bytes} bytes]`;
  return {
    id,
    cron,
    zone,
    input,
    ...(conversation === undefined ? {} : { conversation }),
    ...(to === undefined ? {} : { to }),
    ...(requires === undefined ? {} : { requires }),
    ...(whenBusy === undefined ? {} : { whenBusy }),
    ...labelsOf(order),
    addedAt: iso(addedAt),
    ...(nextAt === null ? {} : { nextAt: iso(nextAt) }),
    ...(last === null ? {} : { last: { at: iso(last.at), task: last.task } }),
    missed,
    ...(lastMissed === null
      ? {}
      : { lastMissed: { at: iso(lastMissed.at), error: lastMissed.error } }),
  };
}
