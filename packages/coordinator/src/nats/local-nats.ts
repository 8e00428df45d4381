/**
 * An in-process replacement for a nats-server, with the features that coordinators and workers use:
 * subjects with wildcards, requests, and the "no responders" error. A single process then needs no
 * server and still runs the same code as a cluster.
 *
 * L1: A message is delivered in a later iteration of the event loop, in the order of publishing, as
 * over a socket.
 */
import type { Msg, NatsConnection, Subscription } from "@nats-io/transport-node";
import { limits } from "@triad/protocol";

type Receive = (error: Error | null, message: Msg) => void;

interface Listener {
  readonly owner: LocalConnection;
  readonly subject: string;
  readonly receive: Receive;
}

/** With the name that the NATS client gives this error, which `getRequestFailure` reads. */
const createError = (name: string, message: string): Error =>
  Object.assign(new Error(message), { name });

export class LocalNats {
  /** By the subject or pattern that they listen to. */
  private readonly listeners = new Map<string, Set<Listener>>();
  /** The few subjects with wildcards. */
  private readonly patterns = new Map<string, RegExp>();
  private inboxes = 0;
  private pendingDeliveries: (() => void)[] = [];

  /** @param noEcho whether to hide this connection's own messages from its own subscriptions */
  connect(noEcho = false): NatsConnection {
    // Implements only the methods of NatsConnection that Triad calls.
    return new LocalConnection(this, noEcho) as unknown as NatsConnection;
  }

  newInbox(): string {
    return `_INBOX.${++this.inboxes}`;
  }

  listen(listener: Listener): () => void {
    const { subject } = listener;
    this.listeners.set(subject, (this.listeners.get(subject) ?? new Set<Listener>()).add(listener));
    if (/[*>]/.test(subject)) this.patterns.set(subject, compileWildcards(subject));
    return () => this.remove(listener);
  }

  private remove(listener: Listener): void {
    const others = this.listeners.get(listener.subject);
    if (others?.delete(listener) !== true || others.size > 0) return;
    this.listeners.delete(listener.subject);
    this.patterns.delete(listener.subject);
  }

  leave(owner: LocalConnection): void {
    for (const listeners of this.listeners.values())
      for (const listener of listeners) if (listener.owner === owner) this.remove(listener);
  }

  /** @returns the number of listeners */
  publish(
    from: LocalConnection,
    subject: string,
    data: Uint8Array,
    reply: string | undefined,
  ): number {
    let count = 0;
    const deliver = (listeners: ReadonlySet<Listener> | undefined): void =>
      listeners?.forEach((listener) => {
        if (listener.owner === from && from.noEcho) return;
        count++;
        this.soon(
          () =>
            listeners.has(listener) &&
            listener.receive(null, this.buildMessage(subject, data, reply)),
        );
      });
    deliver(this.listeners.get(subject));
    this.patterns.forEach((pattern, name) => {
      if (pattern.test(subject)) deliver(this.listeners.get(name));
    });
    return count;
  }

  /** Delivers in a later iteration of the event loop, in the order of publishing (L1). */
  private soon(run: () => void): void {
    this.pendingDeliveries.push(run);
    if (this.pendingDeliveries.length > 1) return;
    setImmediate(() => {
      const { pendingDeliveries: due } = this;
      this.pendingDeliveries = [];
      for (const next of due) next();
    });
  }

  private buildMessage(subject: string, data: Uint8Array, reply: string | undefined): Msg {
    const respond = (answer?: Uint8Array): boolean => {
      if (reply === undefined) return false;
      this.publish(REPLY_CONNECTION, reply, answer ?? new Uint8Array(0), undefined);
      return true;
    };
    return { subject, data, ...(reply === undefined ? {} : { reply }), respond } as unknown as Msg;
  }
}

class LocalConnection {
  readonly info: { readonly max_payload: number } = { max_payload: limits.FRAME_BYTES_MAX };
  /** Tells `frameFor` that messages stay within this process. */
  readonly isInProcess = true;
  readonly noEcho: boolean;
  private readonly bus: LocalNats;
  private readonly end: PromiseWithResolvers<undefined> = Promise.withResolvers<undefined>();
  private hasClosed = false;

  constructor(bus: LocalNats, noEcho: boolean) {
    this.bus = bus;
    this.noEcho = noEcho;
  }

  publish(
    subject: string,
    data: Uint8Array = new Uint8Array(0),
    { reply }: { readonly reply?: string } = {},
  ): void {
    if (!this.hasClosed) this.bus.publish(this, subject, data, reply);
  }

  subscribe(
    subject: string,
    { callback }: { readonly callback: Receive },
  ): Pick<Subscription, "unsubscribe"> {
    return { unsubscribe: this.bus.listen({ owner: this, subject, receive: callback }) };
  }

  request(
    subject: string,
    data: Uint8Array,
    { timeout }: { readonly timeout: number },
  ): Promise<Msg> {
    return new Promise((resolve, reject) => {
      const inbox = this.bus.newInbox();
      const timer = setTimeout(
        () => done(() => reject(createError("TimeoutError", "timeout"))),
        timeout,
      );
      const { unsubscribe } = this.subscribe(inbox, {
        callback: (_error, message) => done(() => resolve(message)),
      });
      const done = (settle: () => void): void => {
        clearTimeout(timer);
        unsubscribe();
        settle();
      };
      const hasResponders = this.bus.publish(this, subject, data, inbox) > 0;
      if (!hasResponders)
        done(() => reject(createError("NoResponders", `no responders: ${subject}`)));
    });
  }

  async *status(): AsyncGenerator<{ readonly type: "close" }> {
    await this.end.promise;
    yield { type: "close" };
  }

  isClosed(): boolean {
    return this.hasClosed;
  }

  flush(): Promise<void> {
    return new Promise((resolve) => setImmediate(resolve));
  }

  closed(): Promise<undefined> {
    return this.end.promise;
  }

  async close(): Promise<void> {
    this.hasClosed = true;
    this.bus.leave(this);
    this.end.resolve(undefined);
  }
}

/**
 * Publishes the answers to requests. It has no subscriptions of its own, so every listener gets
 * them.
 */
const REPLY_CONNECTION = new LocalConnection(new LocalNats(), false);

function compileWildcards(subject: string): RegExp {
  const tokens = subject
    .split(".")
    .map((token) =>
      token === ">" ? ".+" : token === "*" ? "[^.]+" : token.replace(/\W/g, "\\$&"),
    );
  return new RegExp(`^${tokens.join("\\.")}$`);
}
