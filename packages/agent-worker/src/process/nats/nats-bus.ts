/**
 * Implements the Bus port over NATS. Incoming frames are validated here. Invalid ones are counted,
 * logged and dropped. While disconnected, nothing is passed to the NATS client, because it would
 * queue old messages and deliver them after the reconnect.
 */

import type { Msg, NatsConnection } from "@nats-io/transport-node";
import {
  decodeMessage,
  encodeMessage,
  frameFor,
  limits,
  type Message,
  maxPayloadError,
  pause,
  takesFrames,
} from "@triad/protocol";
import { REFUSAL_MESSAGE, RefusalWatch } from "@triad/protocol/internal";
import { getRequestFailure, newInbox, type ServerSearch } from "@triad/protocol/nats";
import type { Logger } from "pino";
import { CLOCK } from "../../clock.ts";
import type { Bus, Reply } from "../../ports.ts";

export interface NatsBusOptions {
  readonly connection: NatsConnection;
  readonly log: Logger;
  /** Moves the connection to another server if no coordinator hears this worker's heartbeats. */
  readonly search?: ServerSearch;
  frameDropped(): void;
}

export class NatsBus implements Bus {
  private readonly connection: NatsConnection;
  private readonly options: NatsBusOptions;
  /** Detects that the server rejects this worker's credentials. */
  readonly refusal: RefusalWatch = new RefusalWatch(() => CLOCK.monotonicMs());
  private up = true;
  /** Where the server reports that nobody listens to the heartbeats. */
  private readonly noRespondersInbox: string;
  /** False if NATS has reported "no responders" since the last heartbeat was sent. */
  private isHeard = true;

  constructor(options: NatsBusOptions) {
    this.connection = options.connection;
    this.options = options;
    this.noRespondersInbox = newInbox(options.connection);
    void this.watch();
    if (options.search === undefined) return;
    this.connection.subscribe(this.noRespondersInbox, {
      callback: () => {
        this.isHeard = false;
      },
    });
  }

  get connected(): boolean {
    // After a reconnect, the server may have a max_payload that is too small, so that publish would
    // throw. Until that is fixed, it counts as disconnected.
    return this.up && !this.connection.isClosed() && takesFrames(this.connection.info);
  }

  publish(subject: string, message: Message): void {
    if (!this.connected) return;
    const isHeartbeat = message.kind === "heartbeat" && this.options.search !== undefined;
    if (isHeartbeat) {
      this.reportReachability(this.isHeard);
      this.isHeard = true;
    }
    this.connection.publish(
      subject,
      frameFor(this.connection, message),
      isHeartbeat ? { reply: this.noRespondersInbox } : {},
    );
  }

  /**
   * Lets `search` fail over to another NATS server if no coordinator can be reached through this
   * one.
   */
  private reportReachability(isReached: boolean): void {
    const abandonedServer = this.options.search?.turn(isReached, CLOCK.monotonicMs());
    if (abandonedServer !== undefined)
      this.options.log.warn(
        { server: abandonedServer },
        "no coordinator is reached through this nats-server; trying the others",
      );
  }

  async request(subject: string, message: Message, timeoutMs: number): Promise<Reply> {
    if (!this.connected) return { kind: "disconnected" };
    const bytes = frameFor(this.connection, message);
    try {
      const reply = await this.connection.request(subject, bytes, { timeout: timeoutMs });
      const decoded = this.decode(reply);
      // An invalid reply counts as silence: the sender repeats its request.
      return decoded === undefined ? { kind: "silent" } : { kind: "reply", message: decoded };
    } catch (error) {
      const kind = getRequestFailure(error);
      if (kind !== undefined) return { kind };
      if (this.connection.isClosed()) return { kind: "disconnected" };
      throw error;
    }
  }

  /**
   * Scatter-gather: returns the replies that arrive within `waitMs`, and passes later ones to
   * `onLateReply`.
   */
  async gather(
    subject: string,
    message: Message,
    waitMs: number,
    onLateReply: (reply: Message) => void,
  ): Promise<readonly Message[]> {
    if (!this.connected) return [];
    const replies: Message[] = [];
    let onReply = (reply: Message): void => void replies.push(reply);
    const inbox = newInbox(this.connection);
    const subscription = this.connection.subscribe(inbox, {
      callback: (error, received) => {
        const decoded = error ? undefined : this.decode(received);
        if (decoded !== undefined) onReply(decoded);
      },
    });
    this.connection.publish(subject, encodeMessage(message), { reply: inbox });
    await pause(CLOCK, waitMs);
    onReply = (reply) => {
      this.reportReachability(true);
      onLateReply(reply);
    };
    CLOCK.scheduleUnref(limits.LATE_ANSWER_MS, () => subscription.unsubscribe());
    this.reportReachability(replies.length > 0);
    return replies;
  }

  subscribe(subject: string, receive: (message: Message) => void): () => void {
    const subscription = this.connection.subscribe(subject, {
      callback: (error, received) => {
        if (error)
          return this.options.log.warn(
            { subject, error: error.message },
            "a NATS subscription failed",
          );
        const decoded = this.decode(received);
        if (decoded !== undefined) receive(decoded);
      },
    });
    return () => subscription.unsubscribe();
  }

  async close(): Promise<void> {
    if (this.connection.isClosed()) return;
    try {
      await this.connection.flush();
    } finally {
      await this.connection.close();
    }
  }

  private decode(received: Msg): Message | undefined {
    // "No responders" arrives as an empty message with a status. `request` sees it as an error, and
    // `gather` finds nothing.
    if (received.data.length === 0) return undefined;
    try {
      return decodeMessage(received.data).message;
    } catch (error) {
      this.options.frameDropped();
      this.options.log.warn(
        {
          subject: received.subject,
          error: error instanceof Error ? error.message : String(error),
        },
        "an invalid message was dropped",
      );
      return undefined;
    }
  }

  private async watch(): Promise<void> {
    let lastChange = "";
    for await (const status of this.connection.status()) {
      if (this.refusal.note(status))
        this.options.log.error({ code: "TRIAD_NATS_UNAUTHORIZED" }, REFUSAL_MESSAGE);
      // Each rejected connection attempt ends with another disconnect, so only changes are logged.
      const isNew = status.type !== lastChange;
      if (status.type === "disconnect" || status.type === "staleConnection") this.up = false;
      else if (status.type === "reconnect") this.up = true;
      if (isNew && (status.type === "disconnect" || status.type === "reconnect")) {
        lastChange = status.type;
        this.options.log.warn({ server: status.server }, `NATS: ${status.type}`);
      }
      if (status.type === "reconnect" && !takesFrames(this.connection.info))
        this.options.log.error(
          maxPayloadError(status.server, this.connection.info?.max_payload).message,
        );
    }
  }
}
