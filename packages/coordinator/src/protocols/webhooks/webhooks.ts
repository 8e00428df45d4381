/**
 * Webhooks: tells other systems when a task waits for a person, and how it ended. Only the leader sends. The outbox is in the log (rules/state/outbox.ts), so none
 * is lost, and each is repeated until it is accepted. Its id comes from the task's event, so a receiver recognises a repetition.
 */
import { limits, loginOf, messageOf, TriadError } from "@triad/protocol";
import type { Logger } from "pino";
import type { Reads } from "../../api/reads/reads.ts";
import type { Commands } from "../../api/requests/commands.ts";
import { streamEvent } from "../../api/views/task-event-view.ts";
import type { Replica } from "../../leader/replica.ts";
import type { Clock, HistoryReader, Sha256 } from "../../ports.ts";
import { AddressQueue } from "./address-queue.ts";
import { keyOf, signedHeaders } from "./signature.ts";

export interface WebhookOptions {
  readonly urls: readonly string[];
  /** `whsec_…` */
  readonly secret: string;
}

export interface WebhookParts {
  readonly replica: Pick<Replica, "leads">;
  readonly state: HistoryReader;
  readonly reads: Pick<Reads, "task">;
  readonly commands: Pick<Commands, "write">;
  readonly clock: Clock;
  readonly sha256: Sha256;
  readonly log: Logger;
}

const PASS_MS = 200;
const ANSWER_MS = 15_000;
/** Longer outputs are cut. The receiver can read the whole task. */
const OUTPUT_LENGTH_MAX = 64 * 1_024;

export class Webhooks {
  private readonly parts: WebhookParts;
  private readonly key: Buffer;
  /** Digest → address. */
  private readonly urls: ReadonlyMap<string, string>;
  private queues = new Map<string, AddressQueue>();
  private readonly stopping = new AbortController();
  private cancel: (() => void) | undefined;
  private writing = false;

  constructor(parts: WebhookParts, { urls, secret }: WebhookOptions) {
    const key = urls.length === 0 ? Buffer.alloc(0) : keyOf(secret);
    if (key === undefined)
      throw new TriadError("TRIAD_CONFIG_INVALID", "TRIAD_WEBHOOK_SECRET must be `whsec_` and 16 to 64 random bytes in base64.");
    this.parts = parts;
    this.key = key;
    this.urls = new Map(urls.map((url) => [parts.sha256(Buffer.from(url)), url]));
    this.schedule();
  }

  stop(): void {
    this.cancel?.();
    this.stopping.abort();
  }

  private schedule(): void {
    this.cancel = this.parts.clock.schedule(PASS_MS, () => {
      this.pass();
      this.schedule();
    });
  }

  private pass(): void {
    const { replica, state, clock } = this.parts;
    if (!replica.leads) {
      this.queues.clear();
      return;
    }
    const outbox = state.outbox();
    const known = Object.keys(outbox?.addresses ?? {});
    if (known.length !== this.urls.size || known.some((digest) => !this.urls.has(digest))) {
      this.write({ type: "SetNoticeAddresses", addresses: [...this.urls.keys()] });
      return;
    }
    for (const [digest, url] of this.urls) {
      const position = outbox?.addresses[digest] ?? 0;
      const queue = this.queues.get(digest) ?? new AddressQueue(clock, position, (n) => this.deliver(url, n));
      this.queues.set(digest, queue);
      queue.pass(outbox?.first ?? 0, outbox?.next ?? 0);
      if (queue.position > position) this.write({ type: "NoticesSent", address: digest, next: queue.position });
    }
  }

  private write(command: Parameters<Commands["write"]>[0]): void {
    if (this.writing) return;
    this.writing = true;
    this.parts.commands
      .write(command)
      .catch((error: unknown) =>
        this.parts.log.warn({ error: messageOf(error) }, "webhooks: the log did not take a change; it is repeated"),
      )
      .finally(() => {
        this.writing = false;
      });
  }

  private async deliver(address: string, n: number): Promise<boolean> {
    const { url, headers: login } = loginOf(new URL(address));
    const { log, clock } = this.parts;
    try {
      const message = await this.messageOf(n);
      // Its task was removed, by its retention or on request.
      if (message === undefined) return true;
      const headers = {
        "content-type": "application/json",
        ...login,
        ...signedHeaders(this.key, message.id, clock.wallMs(), message.body),
      };
      const signal = AbortSignal.any([this.stopping.signal, AbortSignal.timeout(ANSWER_MS)]);
      const answer = await fetch(url, { method: "POST", headers, body: message.body, redirect: "manual", signal });
      await answer.body?.cancel();
      if (answer.ok) return true;
      log.warn({ to: new URL(url).host, id: message.id, status: answer.status }, "a webhook was refused; it is repeated");
    } catch (error) {
      if (!this.stopping.signal.aborted) log.warn({ to: new URL(url).host, error: messageOf(error) }, "a webhook failed; it is repeated");
    }
    return false;
  }

  private async messageOf(n: number): Promise<{ readonly id: string; readonly body: string } | undefined> {
    const { state, reads } = this.parts;
    const message = state.outboxMessage(n);
    const record = message === undefined ? undefined : state.taskEvent(message.task, message.event);
    if (message === undefined || record === undefined || state.task(message.task) === undefined) return undefined;
    const { steps: _steps, awaits: _awaits, output, ...task } = await reads.task(message.task);
    const { data, event } = streamEvent(state, message.task, record);
    const isOver = event !== "waiting" && output !== undefined;
    const told = { ...task, ...(isOver ? { output: output.slice(0, OUTPUT_LENGTH_MAX) } : {}), event: data };
    const body = { type: `task.${event}`, timestamp: new Date(record.at).toISOString(), data: told };
    return { id: `${message.task}.${message.event}`.slice(0, limits.KEY_LENGTH_MAX), body: JSON.stringify(body) };
  }
}
