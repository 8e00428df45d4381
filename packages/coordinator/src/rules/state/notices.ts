/**
 * Notices for other systems: what tasks wait for, and how they end. The leader sends them (protocols/webhooks). They are numbered, and each address has the number
 * of the next one that it still needs. Nothing is kept while there is no address. Tasks that agents called are not among them: their questions are told to the
 * task that was opened from outside.
 */
import { type CommandResult, limits, type NoticesSent, type SetNoticeAddresses } from "@triad/protocol";
import { type Application, ok } from "./application.ts";
import { keys } from "./keys.ts";
import type { NoticesRecord } from "./notice-records.ts";
import type { TaskEventRecord } from "./records.ts";
import type { Transaction } from "./transaction.ts";

const EVENTS: ReadonlySet<TaskEventRecord["event"]> = new Set(["waiting", "completed", "failed", "cancelled", "expired"]);

/** For all events of the command. */
export function noteNotices({ tx, events }: Application): void {
  for (const event of events) {
    if (event.kind === "taskEvent" && EVENTS.has(event.record.event)) noteNotice(tx, event.task, event.record.n);
  }
}

function noteNotice(tx: Transaction, task: string, event: number): void {
  const notices = tx.notices();
  if (notices === undefined || tx.task(task)?.parent !== undefined) return;
  const { first, next } = notices;
  tx.put(keys.notice(next), { task, event });
  const isFull = next - first >= limits.NOTICES_KEPT;
  if (isFull) tx.remove(keys.notice(first));
  tx.put(keys.notices, { ...notices, first: isFull ? first + 1 : first, next: next + 1 });
}

/** A new address gets what happens from now on. */
export function setNoticeAddresses(app: Application, { addresses }: SetNoticeAddresses): CommandResult {
  const { tx } = app;
  const { first, next, addresses: before } = tx.notices() ?? { first: 1, next: 1, addresses: {} };
  if (addresses.length > 0) {
    const positions = Object.fromEntries(addresses.map((address) => [address, before[address] ?? next]));
    putNotices(app, { first, next, addresses: positions });
    return ok;
  }
  for (let n = first; n < next; n++) tx.remove(keys.notice(n));
  tx.remove(keys.notices);
  return ok;
}

export function noticesSent(app: Application, { address, next }: NoticesSent): CommandResult {
  const notices = app.tx.notices();
  const before = notices?.addresses[address];
  if (notices === undefined || before === undefined || before >= next) return { outcome: "duplicate" };
  putNotices(app, { ...notices, addresses: { ...notices.addresses, [address]: Math.min(next, notices.next) } });
  return ok;
}

/** Removes the notices that no address needs any more. */
function putNotices({ tx }: Application, notices: NoticesRecord): void {
  const first = Math.max(notices.first, Math.min(...Object.values(notices.addresses)));
  for (let n = notices.first; n < first; n++) tx.remove(keys.notice(n));
  tx.put(keys.notices, { ...notices, first });
}
