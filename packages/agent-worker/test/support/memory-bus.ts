/** An in-memory bus. The test decides who answers and what is lost, and can cut the connection. */
import { encodeMessage, type Message } from "@triad/protocol";
import type { Bus, Reply } from "../../src/ports.ts";

/** "silent" and "noResponder" mean that no answer comes. A promise is a late answer. */
export type Responder = (message: Message) => Message | Promise<Message> | "silent" | "noResponder";

export class MemoryBus implements Bus {
  connected = true;
  readonly published: { readonly subject: string; readonly message: Message }[] = [];
  readonly requests: { readonly subject: string; readonly message: Message }[] = [];
  private readonly responders = new Map<string, Responder>();
  private readonly listeners = new Map<string, (message: Message) => void>();

  answer(subject: string, responder: Responder): void {
    this.responders.set(subject, responder);
  }

  deliver(subject: string, message: Message): void {
    this.listeners.get(subject)?.(message);
  }

  publish(subject: string, message: Message): void {
    if (this.connected) this.published.push({ subject, message });
  }

  async request(subject: string, message: Message): Promise<Reply> {
    if (!this.connected) return { kind: "disconnected" };
    encodeMessage(message); // Throws if the message does not fit a frame, like the real bus.
    this.requests.push({ subject, message });
    const answer = this.responders.get(subject)?.(message) ?? "noResponder";
    return typeof answer === "string" ? { kind: answer } : { kind: "reply", message: await answer };
  }

  async gather(
    subject: string,
    message: Message,
    _waitMs: number,
    late: (reply: Message) => void,
  ): Promise<readonly Message[]> {
    if (!this.connected) return [];
    const answer = this.responders.get(subject)?.(message) ?? "silent";
    if (answer instanceof Promise) void answer.then(late);
    return typeof answer === "string" || answer instanceof Promise ? [] : [answer];
  }

  subscribe(subject: string, receive: (message: Message) => void): () => void {
    this.listeners.set(subject, receive);
    return () => void this.listeners.delete(subject);
  }
}
