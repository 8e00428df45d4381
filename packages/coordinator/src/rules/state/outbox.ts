/**
 * The outbox of the webhooks. Its messages say what tasks wait for, and how they end. The leader sends them (protocols/webhooks). They are numbered, and each address has the number
 * of the next one that it still needs. Nothing is kept while there is no address. Tasks that agents called are not among them: their questions are told to the
 * task that was opened from outside.
 */
import { type CommandResult, limits, type NoticesSent, type SetNoticeAddresses } from "@triad/protocol";
import { type Application, ok } from "./application.ts";
import { keys } from "./keys.ts";
import type { OutboxRecord } from "./outbox-records.ts";
import type { TaskEventRecord } from "./records.ts";
import type { Transaction } from "./transaction.ts";

const EVENTS: ReadonlySet<TaskEventRecord["event"]> = new Set(["waiting", "completed", "failed", "cancelled", "expired"]);

/** For all events of the command. */
export function fillOutbox({ tx, events }: Application): void {
  for (const event of events) {
    if (event.kind === "taskEvent" && EVENTS.has(event.record.event)) addToOutbox(tx, event.task, event.record.n);
  }
}

function addToOutbox(tx: Transaction, task: string, event: number): void {
  const outbox = tx.outbox();
  if (outbox === undefined || tx.task(task)?.parent !== undefined) return;
  const { first, next } = outbox;
  tx.put(keys.outboxMessage(next), { task, event });
  const isFull = next - first >= limits.NOTICES_KEPT;
  if (isFull) tx.remove(keys.outboxMessage(first));
  tx.put(keys.outbox, { ...outbox, first: isFull ? first + 1 : first, next: next + 1 });
}

/** A new address gets what happens from now on. */
export function setNoticeAddresses(app: Application, { addresses }: SetNoticeAddresses): CommandResult {
  const { tx } = app;
  const { first, next, addresses: before } = tx.outbox() ?? { first: 1, next: 1, addresses: {} };
  if (addresses.length > 0) {
    const positions = Object.fromEntries(addresses.map((address) => [address, before[address] ?? next]));
    putOutbox(app, { first, next, addresses: positions });
    return ok;
  }
  for (let n = first; n < next; n++) tx.remove(keys.outboxMessage(n));
  tx.remove(keys.outbox);
  return ok;
}

export function noticesSent(app: Application, { address, next }: NoticesSent): CommandResult {
  const outbox = app.tx.outbox();
  const before = outbox?.addresses[address];
  if (outbox === undefined || before === undefined || before >= next) return { outcome: "duplicate" };
  putOutbox(app, { ...outbox, addresses: { ...outbox.addresses, [address]: Math.min(next, outbox.next) } });
  return ok;
}

/** Removes the messages that no address needs any more. */
function putOutbox({ tx }: Application, outbox: OutboxRecord): void {
  const first = Math.max(outbox.first, Math.min(...Object.values(outbox.addresses)));
  for (let n = outbox.first; n < first; n++) tx.remove(keys.outboxMessage(n));
  tx.put(keys.outbox, { ...outbox, first });
}
