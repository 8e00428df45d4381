/**
 * A transactional outbox for webhooks. The command in which a task ends or asks a question also
 * stores a numbered message, so no crash can lose it. The leader sends it later
 * (protocols/webhooks). Each address has a cursor, and a message is removed when all cursors have
 * passed it. In the names of commands, these messages are called notices.
 *
 * Each tenant (`space`) has an outbox. That of the tenant "" also lists the cluster's addresses,
 * which get the messages of all tenants, and those about stopped variants. Subagent tasks send
 * none: their questions are reported by their outermost caller.
 */

import {
  type CommandResult,
  limits,
  type NoticesSent,
  type SetNoticeAddresses,
  type SetSpaceWebhook,
  spaceOf,
} from "@triad/protocol";
import { readSpace } from "../accounts/spaces.ts";
import { keys } from "../records/keys.ts";
import {
  type OutboxMessageRecord,
  type OutboxRecord,
  OWN_ADDRESS,
} from "../records/outbox-records.ts";
import type { TaskEventRecord } from "../records/task-event-records.ts";
import { sortedEntries, sortedKeys } from "../sorted-fields.ts";
import { type Application, ok } from "./application.ts";
import { listStepQuestions } from "./journal.ts";
import type { StateReader } from "./state-reader.ts";
import type { Transaction } from "./transaction.ts";

const EVENTS: ReadonlySet<TaskEventRecord["event"]> = new Set([
  "waiting",
  "completed",
  "failed",
  "cancelled",
  "expired",
]);
/** Messages are numbered from `first` to `next` - 1. A cursor is the next number to send. */
const EMPTY: OutboxRecord = { first: 1, next: 1, addresses: {} };

/** Adds a message for each event of this command that webhooks report. */
export function fillOutbox({ tx, events, at }: Application): void {
  for (const event of events) {
    if (event.kind === "variantStopped")
      addToOutbox(tx, {
        stopped: { agent: event.agent, variant: event.variant, reason: event.reason },
        at,
      });
    if (event.kind !== "taskEvent" || !EVENTS.has(event.record.event)) continue;
    const { n, event: name } = event.record;
    const task = tx.task(event.task);
    if (
      task === undefined ||
      task.parent !== undefined ||
      // A receiver would forward the message to the user, who must not see a trial run.
      task.isStaffTry ||
      task.isTemporary ||
      !addToOutbox(tx, { task: task.id, event: n })
    )
      continue;
    // A waiting or failed task may change before the message is sent, so a snapshot of it is
    // stored.
    if (name !== "waiting" && name !== "failed") continue;
    const open = task.step === null ? [] : listStepQuestions(tx, task.id, task.step);
    tx.put(keys.told(task.id, n), {
      task,
      asked: open.map(({ member, effect }) => [member.member, effect.n] as const),
    });
  }
}

function listAddresses(tx: StateReader, space: string): readonly string[] {
  const all = sortedKeys(tx.outbox()?.addresses ?? {});
  return space === "" || tx.webhook(space) === undefined ? all : [...all, OWN_ADDRESS];
}

/** Sets the outbox's addresses. A new address gets only the messages that are added from now on. */
function replaceAddresses(
  { first, next, addresses }: OutboxRecord,
  wanted: readonly string[],
): OutboxRecord {
  return {
    first,
    next,
    addresses: Object.fromEntries(wanted.map((address) => [address, addresses[address] ?? next])),
  };
}

/** Returns false if there is no address to send the message to. */
function addToOutbox(tx: Transaction, message: OutboxMessageRecord): boolean {
  const space = "task" in message ? spaceOf(message.task) : "";
  const addresses = listAddresses(tx, space);
  if (addresses.length === 0) return false;
  const outbox = replaceAddresses(tx.outbox(space) ?? EMPTY, addresses);
  tx.put(keys.outboxMessage(outbox.next, space), message);
  putOutbox(tx, space, { ...outbox, next: outbox.next + 1 });
  return true;
}

export function setNoticeAddresses(
  { tx }: Application,
  { addresses }: SetNoticeAddresses,
): CommandResult {
  putOutbox(tx, "", replaceAddresses(tx.outbox() ?? EMPTY, addresses));
  if (addresses.length === 0) tx.remove(keys.outboxOf(""));
  for (const key of tx.list(keys.spaceOutboxes).keys())
    syncAddresses(tx, key.slice(keys.spaceOutboxes.length));
  return ok;
}

export function setSpaceWebhook(
  app: Application,
  { space, webhook }: SetSpaceWebhook,
): CommandResult {
  const { tx } = app;
  const before = tx.webhook(space);
  if (before?.url === webhook?.url && before?.secret === webhook?.secret)
    return { outcome: "duplicate" };
  const isRotated = before !== undefined && before.secret !== webhook?.secret;
  // The previous secret stays in use for a while, so that the receiver has time to switch.
  const old = isRotated
    ? { secret: before.secret, until: app.at + limits.OLD_SECRET_MS }
    : before?.old;
  if (webhook === undefined) tx.remove(keys.webhook(space));
  else tx.put(keys.webhook(space), { ...webhook, ...(old === undefined ? {} : { old }) });
  // Stores the tenant's record, so that the tenant appears in the list of tenants.
  tx.put(keys.space(space), readSpace(tx, space, app.at));
  syncAddresses(tx, space);
  app.emit({ kind: "webhook", space });
  return ok;
}

function syncAddresses(tx: Transaction, space: string): void {
  const outbox = tx.outbox(space);
  if (outbox !== undefined)
    putOutbox(tx, space, replaceAddresses(outbox, listAddresses(tx, space)));
}

export function applyNoticesSent(
  { tx }: Application,
  { address, next, space = "" }: NoticesSent,
): CommandResult {
  const outbox = tx.outbox(space);
  const before = outbox?.addresses[address];
  if (outbox === undefined || before === undefined || before >= next)
    return { outcome: "duplicate" };
  putOutbox(tx, space, {
    ...outbox,
    addresses: { ...outbox.addresses, [address]: Math.min(next, outbox.next) },
  });
  return ok;
}

/** Removes the messages that no address needs any more, and the oldest ones above the limit. */
function putOutbox(tx: Transaction, space: string, outbox: OutboxRecord): void {
  const lowestCursor = Math.min(
    outbox.next,
    ...sortedEntries(outbox.addresses).map(([, cursor]) => cursor),
  );
  const first = Math.max(outbox.first, lowestCursor, outbox.next - limits.NOTICES_KEPT);
  for (let n = outbox.first; n < first; n++) {
    const message = tx.outboxMessage(n, space);
    const snapshotKey =
      message !== undefined && "task" in message
        ? keys.told(message.task, message.event)
        : undefined;
    if (snapshotKey !== undefined && tx.get(snapshotKey) !== undefined) tx.remove(snapshotKey);
    tx.remove(keys.outboxMessage(n, space));
  }
  tx.put(keys.outboxOf(space), { ...outbox, first });
}

/** Call this when a task is removed, so that no snapshot outlives it. */
export function removeTaskSnapshots(tx: Transaction, task: string): void {
  const { first, next } = tx.outbox(spaceOf(task)) ?? EMPTY;
  if (first < next) for (const key of tx.list(keys.allTold(task)).keys()) tx.remove(key);
}
