/**
 * Watches the HTTP requests of one try of a call. Clients wrap their errors in many ways, so only
 * the requests show whether a payment may have gone through, and whether an error is transient.
 *
 * - A write without the idempotency key that is still open when the call throws is usually an error
 *   report, for example to a monitoring service. It gets two seconds for its response, so that it
 *   doesn't make the outcome unknown.
 * - Such a write may also be a payment that the tool has raced against a timer. So if a person
 *   decides about repeats, it counts as an error report only if it follows a rejected request.
 * - A client with a queue sends a request in the async context of an earlier call, or of none. Such
 *   a write is unattributed: it may belong to any call that was running at the time.
 * - The requests of a tool inside another tool count for both tools.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import { pause } from "@triad/protocol";
import { isRefusal, isUnclear, WRITES_KEPT, type WritingRequest } from "@triad/protocol/internal";
import { CLOCK } from "../../clock.ts";
import { journalOfRunningCall } from "../running-call.ts";
import { Exchange, followRequests, logicalTime, type Target } from "./http-exchanges.ts";
import { noteUnrecordedWrite } from "./unrecorded-writes.ts";

const ERROR_REPORT_WAIT_MS = 2_000;
const POLL_MS = 20;
const READS_KEPT = 64;
const UNATTRIBUTED_KEPT = 1_024;

export interface SeenRequests {
  /** The writes, in the order in which they began. */
  readonly requests: readonly WritingRequest[];
  /** The labels of the successful writes. */
  readonly successes: readonly string[];
  /** All writes, and the latest reads. */
  readonly exchanges: readonly Exchange[];
}

const watches = new AsyncLocalStorage<RequestWatch>();

/** A linked list of the thread's unattributed writes, oldest first. */
interface UnattributedList {
  next?: { readonly write: Exchange; readonly rest: UnattributedList };
}

/**
 * This module holds only the end of the list, and each watch holds the part since its own start. So
 * a write is freed when no running call needs it, and a user's name in a URL does not stay in
 * memory.
 */
let endOfUnattributed: UnattributedList = {};
let isFollowing = false;

export class RequestWatch {
  /** A request with a later time has begun during this call. */
  private readonly begunAt = logicalTime;
  private readonly keys: string[];
  private readonly outer: RequestWatch | undefined = watches.getStore();
  private readonly writes: Exchange[] = [];
  private readonly reads: Exchange[] = [];
  /** The writes that have followed a rejected read in this iteration of the event loop. */
  private readonly writesAfterRejectedRead: Exchange[] = [];
  private unattributed: UnattributedList = endOfUnattributed;
  private isOpen = true;
  /** Gets each write of the call itself, once the code that has begun it has set its headers. */
  onWrite: ((write: Exchange) => void) | undefined;

  /** @param keys the call's idempotency keys */
  constructor(...keys: string[]) {
    this.keys = keys;
    RequestWatch.follow();
  }

  /** Begins to see the requests of this thread. Further calls change nothing. */
  static follow(): void {
    if (isFollowing) return;
    isFollowing = true;
    followRequests(RequestWatch.begin);
  }

  /**
   * Adds a key to the running call, for example that of an inner tool without a watch of its own.
   */
  static addKey(key: string): void {
    watches.getStore()?.keys.push(key);
  }

  /** Runs Triad's own code inside a call, so that its requests don't count as those of the call. */
  static ignore<T>(code: () => T): T {
    return watches.exit(code);
  }

  /** The writes that the running try has begun so far. */
  static listWrites(): readonly Exchange[] {
    return watches.getStore()?.writes ?? [];
  }

  /** The running call will run again, so it repeats the writes that lack its idempotency key. */
  static noteRepeatedWrites(): void {
    for (const write of watches.getStore()?.writes ?? []) {
      write.refresh?.();
      if (!write.hasKey) noteUnrecordedWrite(write);
    }
  }

  private static begin(target: Target): Exchange | undefined {
    const watch = watches.getStore();
    if (watch?.isOpen) {
      const exchange = watch.add(new Exchange(target, watch.keys));
      if (exchange.isWrite) queueMicrotask(() => watch.onWrite?.(exchange));
      return exchange;
    }
    // Triad's own calls, such as those of models, have no watch.
    if (watch === undefined && journalOfRunningCall.getStore() !== undefined) return undefined;
    const write = new Exchange(target, []);
    if (!write.isWrite) return undefined;
    if (watch === undefined) noteUnrecordedWrite(write);
    return addUnattributed(write);
  }

  run<T>(call: () => T): T {
    return watches.run(this, call);
  }

  private add(exchange: Exchange): Exchange {
    if (this.outer?.isOpen) this.outer.add(exchange);
    if (!exchange.isWrite) return keepLatest(this.reads, exchange, READS_KEPT);
    this.writes.push(exchange);
    if (this.reads.slice(-1).some(isRefusal)) {
      this.writesAfterRejectedRead.push(exchange);
      CLOCK.immediate(() => this.writesAfterRejectedRead.shift());
    }
    return exchange;
  }

  /** Whether the call has open writes, and all of them may be error reports. */
  hasOnlyOpenErrorReports(doesPersonDecide: boolean): boolean {
    const open = this.writes.filter(({ isOpen }) => isOpen);
    const mayBeReport = (write: Exchange): boolean =>
      !write.hasKey && (!doesPersonDecide || this.followsRejection(write));
    return open.length > 0 && open.every(mayBeReport);
  }

  /**
   * Whether the write may be the report of a rejection. A write to the rejected URL is a retry
   * instead. A rejected read may only have shown that the payment is still due, so it counts only
   * if no timer can have fired between the read and the write.
   */
  private followsRejection(write: Exchange): boolean {
    const rejected = this.writes.filter(
      (earlier) => isRefusal(earlier) && (earlier.answeredAt ?? 0) < write.begunAt,
    );
    if (rejected.length === 0) return this.writesAfterRejectedRead.includes(write);
    return rejected.every(({ label }) => label !== write.label);
  }

  /** Waits up to two seconds for the responses to the open writes. */
  async awaitErrorReports(): Promise<void> {
    this.stopAdding();
    for (let waitedMs = 0; waitedMs < ERROR_REPORT_WAIT_MS; waitedMs += POLL_MS) {
      if (!this.writes.some(({ isOpen }) => isOpen)) return;
      await pause(CLOCK, POLL_MS);
    }
  }

  /**
   * Counts the unattributed writes with an unclear end as this call's own, unless a rejection
   * already explains the call's error.
   */
  adoptUnattributed(): void {
    if (this.writes.some(isRefusal)) return;
    this.writes.push(...this.listUnattributed().filter((one) => !one.isOpen && isUnclear(one)));
  }

  /** Lists the unattributed writes that have begun during the call. Call this before `close`. */
  listUnattributed(): readonly Exchange[] {
    const unattributed: Exchange[] = [];
    for (let { next } = this.unattributed; next !== undefined; next = next.rest.next)
      unattributed.push(next.write);
    return unattributed
      .slice(-UNATTRIBUTED_KEPT)
      .filter((write) => write.begunAt > this.begunAt && !this.writes.includes(write));
  }

  close(): SeenRequests {
    this.stopAdding();
    this.unattributed = {};
    this.onWrite = undefined;
    const writes = this.writes.splice(0);
    const successes = writes.filter(({ status }) => status !== undefined && status < 400);
    return {
      requests: writes.map(({ answer, hasKey }) => ({ answer, hasKey })),
      successes: [...new Set(successes.map(({ label }) => label))].slice(0, WRITES_KEPT),
      exchanges: [...writes, ...this.reads.splice(0)],
    };
  }

  /**
   * Later requests count as unattributed. A timer that the call has started keeps the call's async
   * context, and may send requests for ever.
   */
  private stopAdding(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    for (const write of this.writes) {
      if (write.isOpen && !write.hasKey) addUnattributed(write);
    }
  }
}

function addUnattributed(write: Exchange): Exchange {
  const rest: UnattributedList = {};
  endOfUnattributed.next = { write, rest };
  endOfUnattributed = rest;
  return write;
}

function keepLatest(list: Exchange[], exchange: Exchange, countMax: number): Exchange {
  if (list.push(exchange) > countMax) list.shift();
  return exchange;
}
