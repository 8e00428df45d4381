/**
 * Sends webhooks, which tell other systems when a task waits for a person and how it has ended.
 * Only the leader sends. The outboxes are part of the replicated state
 * (rules/state/store/outbox.ts), so no message is lost, and each is retried until it is accepted.
 * Each tenant (`space`) has its own queue for each URL, so a failing queue holds up no other.
 */

import { limits, loginOf, messageOf, spaceOf } from "@triad/protocol";
import { IDS } from "@triad/protocol/internal";
import type { Logger } from "pino";
import { SharedSlots } from "../../api/http/shared-slots.ts";
import type { Metrics } from "../../api/metrics/metrics.ts";
import type { Commands } from "../../api/requests/commands.ts";
import type { Replica } from "../../leader/replica.ts";
import { schedulePass } from "../../passes.ts";
import type { Clock, HistoryReader, Sha256 } from "../../ports.ts";
import { keys } from "../../rules/state/records/keys.ts";
import { OWN_ADDRESS } from "../../rules/state/records/outbox-records.ts";
import { AddressQueue } from "./address-queue.ts";
import { keyOf, signedHeaders } from "./signature.ts";
import type { WebhookOptions } from "./webhook-options.ts";
import { buildWebhookPayload, type PayloadReads } from "./webhook-payload.ts";

export interface WebhookParts {
  readonly replica: Pick<Replica, "leads" | "onApplied">;
  readonly state: HistoryReader;
  readonly reads: PayloadReads;
  readonly commands: Pick<Commands, "write">;
  readonly clock: Clock;
  readonly sha256: Sha256;
  readonly log: Logger;
  readonly metrics: Pick<Metrics, "webhooks" | "webhooksPending">;
}

interface Receiver {
  readonly url: string;
  readonly keys: readonly Buffer[];
}

const POLL_INTERVAL_MS = 200;
export const RESPONSE_TIMEOUT_MS = 15_000;
/** The most concurrent requests, across all tenants and URLs. Each takes a socket. */
const REQUESTS_MAX = 512;
/**
 * A queue logs at most one warning in this time, because a receiver that is down fails thousands of
 * times. The metrics count every failure.
 */
const WARN_MS = 10_000;
/** The statuses whose `Retry-After` is about the receiver, and not about one message. */
const BUSY: ReadonlySet<number> = new Set([429, 503]);

export class Webhooks {
  private readonly parts: WebhookParts;
  private readonly isOrdered: boolean;
  /** The cluster's webhook URLs, by their digests. */
  private readonly receivers: ReadonlyMap<string, Receiver>;
  /**
   * The tenants that may have messages → address → queue. Undefined while another coordinator
   * leads.
   */
  private queuesByTenant: Map<string, Map<string, AddressQueue>> | undefined;
  private readonly requests = new SharedSlots(REQUESTS_MAX);
  private readonly stopping = new AbortController();
  private readonly stopListening: () => void;
  private cancel: (() => void) | undefined;
  /** The writes to the log that are in flight, by tenant and address. */
  private readonly writing = new Set<string>();

  constructor(parts: WebhookParts, { urls, signingKeys, isOrdered }: WebhookOptions) {
    this.parts = parts;
    this.isOrdered = isOrdered;
    this.receivers = new Map(
      urls.map((url) => [parts.sha256(Buffer.from(url)), { url, keys: signingKeys }]),
    );
    this.stopListening = parts.replica.onApplied(({ events }) => {
      if (!parts.replica.leads) this.closeQueues();
      else
        for (const event of events)
          if ("task" in event && event.task !== undefined) this.watch(spaceOf(event.task));
    });
    this.schedule();
  }

  stop(): void {
    this.cancel?.();
    this.stopListening();
    this.closeQueues();
    this.stopping.abort();
  }

  private watch(space: string): void {
    if (this.queuesByTenant?.has(space) === false) this.queuesByTenant.set(space, new Map());
  }

  private closeQueues(): void {
    if (this.queuesByTenant === undefined) return;
    for (const queues of this.queuesByTenant.values())
      for (const queue of queues.values()) queue.close();
    this.queuesByTenant = undefined;
    this.parts.metrics.webhooksPending.set(0);
  }

  private schedule(): void {
    this.cancel = schedulePass(this.parts.clock, POLL_INTERVAL_MS, () => {
      if (this.parts.replica.leads) this.pollOutboxes();
      else this.closeQueues();
      this.schedule();
    }).cancel;
  }

  private pollOutboxes(): void {
    const { state, metrics } = this.parts;
    const storedAddresses = Object.keys(state.outbox()?.addresses ?? {});
    if (
      storedAddresses.length !== this.receivers.size ||
      storedAddresses.some((digest) => !this.receivers.has(digest))
    ) {
      this.write("", { type: "SetNoticeAddresses", addresses: [...this.receivers.keys()] });
      return;
    }
    this.queuesByTenant ??= new Map(
      [...state.list(keys.spaceOutboxes).keys()].map((key) => [
        key.slice(keys.spaceOutboxes.length),
        new Map(),
      ]),
    );
    this.watch("");
    let pending = 0;
    for (const [space, queues] of this.queuesByTenant) {
      this.pollOutbox(space, queues);
      for (const { size } of queues.values()) pending += size;
      if (queues.size === 0) this.queuesByTenant.delete(space);
    }
    metrics.webhooksPending.set(pending);
  }

  /**
   * Updates a tenant's queues from its outbox, and commits their progress to the log. The outbox
   * holds the messages numbered from `first` up to, but not including, `next`. `addresses` has each
   * receiver's cursor: the first message that it has not accepted. A receiver has a queue only
   * while it is behind.
   */
  private pollOutbox(space: string, queues: Map<string, AddressQueue>): void {
    const { first = 0, next = 0, addresses = {} } = this.parts.state.outbox(space) ?? {};
    for (const [address, queue] of queues) {
      if ((addresses[address] ?? next) < next) continue;
      queue.close();
      queues.delete(address);
    }
    for (const [address, position] of Object.entries(addresses)) {
      if (position >= next) continue;
      const queue = queues.get(address) ?? this.newQueue(space, address, position);
      queues.set(address, queue);
      queue.pass(first, next);
      if (queue.position > position)
        this.write(`${space} ${address}`, {
          type: "NoticesSent",
          address,
          next: queue.position,
          ...(space === "" ? {} : { space }),
        });
    }
  }

  private newQueue(space: string, address: string, position: number): AddressQueue {
    const { clock, log } = this.parts;
    let warnedAtMs = Number.NEGATIVE_INFINITY;
    const warn = (details: object, message: string): void => {
      if (this.stopping.signal.aborted || clock.monotonicMs() - warnedAtMs < WARN_MS) return;
      warnedAtMs = clock.monotonicMs();
      log.warn({ ...details, ...(space === "" ? {} : { space }) }, message);
    };
    const deliver = (n: number): Promise<true | number> => this.deliver(space, address, n, warn);
    return new AddressQueue(position, {
      clock,
      deliver,
      take: () => this.requests.take(space),
      random: IDS.random,
      ...(this.isOrdered && { findGroup: (n: number) => this.findConversation(space, n) }),
    });
  }

  private findConversation(space: string, n: number): string | undefined {
    const { state } = this.parts;
    const message = state.outboxMessage(n, space);
    return message && "task" in message ? state.task(message.task)?.conversation : undefined;
  }

  private write(name: string, command: Parameters<Commands["write"]>[0]): void {
    if (this.writing.has(name)) return;
    this.writing.add(name);
    this.parts.commands
      .write(command)
      .catch((error: unknown) =>
        this.parts.log.warn(
          { error: messageOf(error) },
          "webhooks: a change was not committed; retrying",
        ),
      )
      .finally(() => this.writing.delete(name));
  }

  /**
   * An address is the digest of one of the cluster's URLs, or OWN_ADDRESS for the tenant's own
   * webhook. While a tenant's secret is being rotated, both secrets sign.
   */
  private findReceiver(space: string, address: string): Receiver | undefined {
    const tenantWebhook = address === OWN_ADDRESS ? this.parts.state.webhook(space) : undefined;
    if (tenantWebhook === undefined) return this.receivers.get(address);
    const { url, secret, old } = tenantWebhook;
    const secrets =
      old !== undefined && old.until > this.parts.clock.wallMs() ? [secret, old.secret] : [secret];
    return { url, keys: secrets.flatMap((one) => keyOf(one) ?? []) };
  }

  /**
   * Tries once to send message `n`. Returns true if it was accepted or there is nothing to send.
   * Otherwise returns the delay in milliseconds that the receiver has asked for, or 0 if it has
   * asked for none.
   */
  private async deliver(
    space: string,
    address: string,
    n: number,
    warn: (details: object, message: string) => void,
  ): Promise<true | number> {
    const { state, reads, clock, metrics } = this.parts;
    const receiver = this.findReceiver(space, address);
    const message = state.outboxMessage(n, space);
    if (receiver === undefined || message === undefined) return true;
    const { url, headers: login } = loginOf(new URL(receiver.url));
    const to = new URL(url).host;
    try {
      const payload = await buildWebhookPayload(state, reads, message);
      if (payload === undefined) return true;
      const { id, body } = payload;
      const headers = {
        "content-type": "application/json",
        ...login,
        ...signedHeaders(receiver.keys, id, clock.wallMs(), body),
      };
      const signal = AbortSignal.any([
        this.stopping.signal,
        AbortSignal.timeout(RESPONSE_TIMEOUT_MS),
      ]);
      const response = await fetch(url, {
        method: "POST",
        headers,
        body,
        redirect: "manual",
        signal,
      });
      await response.body?.cancel();
      metrics.webhooks.inc({ outcome: response.ok ? "accepted" : "refused" });
      if (response.ok) return true;
      warn({ to, id, status: response.status }, "a webhook was rejected; retrying");
      return BUSY.has(response.status)
        ? retryAfterMs(response.headers.get("retry-after") ?? "", clock.wallMs())
        : 0;
    } catch (error) {
      metrics.webhooks.inc({ outcome: "failed" });
      warn({ to, error: messageOf(error) }, "a webhook failed; retrying");
      return 0;
    }
  }
}

/** @param retryAfter seconds, or a date */
function retryAfterMs(retryAfter: string, nowMs: number): number {
  const ms = /^\d+$/.test(retryAfter) ? Number(retryAfter) * 1_000 : Date.parse(retryAfter) - nowMs;
  return ms > 0 ? Math.min(ms, limits.RETRY_AFTER_MS_MAX) : 0;
}
