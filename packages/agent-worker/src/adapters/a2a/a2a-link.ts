/**
 * Talks to a remote agent with the A2A protocol over JSON-RPC: in version 1.0 if the agent's card
 * offers that, and otherwise in 0.3.
 */
import { limits, messageOf, TriadError } from "@triad/protocol";
import { z } from "zod";
import type { RemoteAgent, RemoteTask } from "../../ports.ts";
import { readTask } from "./remote-task.ts";

interface Endpoint {
  readonly url: URL;
  readonly isOlder: boolean;
  readonly tenant?: string | undefined;
}

const CARD_PATH = "/.well-known/agent-card.json";
const ANSWER_BYTES_MAX = 2 * limits.BODY_BYTES_MAX;
/** For requests that only read or cancel. A message may take as long as the step. */
const QUICK_MS = 20_000;
const QUOTED_LENGTH = 300;
/** The task is unknown, or has ended. */
const NOTHING_TO_CANCEL: readonly unknown[] = [-32_001, -32_002];

const card = z.object({
  supportedInterfaces: z
    .array(
      z.object({
        url: z.string(),
        protocolBinding: z.string(),
        protocolVersion: z.string().default("1.0"),
        tenant: z.string().optional(),
      }),
    )
    .default([]),
  url: z.string().optional(),
  preferredTransport: z.string().nullish(),
  additionalInterfaces: z.array(z.object({ url: z.string(), transport: z.string() })).nullish(),
});
const envelope = z.object({
  result: z.unknown().optional(),
  error: z.object({ code: z.number(), message: z.string() }).nullish(),
});

export class A2aLink implements RemoteAgent {
  private readonly address: URL;
  private readonly headers: Readonly<Record<string, string>>;
  private readonly signal: AbortSignal;
  private found: Endpoint | undefined;

  constructor(address: URL, headers: Readonly<Record<string, string>>, signal: AbortSignal) {
    this.address = address;
    this.headers = headers;
    this.signal = signal;
  }

  async send(messageId: string, text: string, to?: RemoteTask): Promise<RemoteTask> {
    const ids = { messageId, taskId: to?.id, contextId: to?.context || undefined };
    const params = (await this.endpoint()).isOlder
      ? {
          message: { kind: "message", ...ids, role: "user", parts: [{ kind: "text", text }] },
          configuration: { blocking: false },
        }
      : {
          message: { ...ids, role: "ROLE_USER", parts: [{ text }] },
          configuration: { returnImmediately: true },
        };
    return this.taskIn(await this.rpc("SendMessage", "message/send", params, this.signal));
  }

  async get(id: string): Promise<RemoteTask> {
    return this.taskIn(
      await this.rpc("GetTask", "tasks/get", { id, historyLength: 1 }, this.quick()),
    );
  }

  async cancel(id: string): Promise<void> {
    const answer = await this.rpc("CancelTask", "tasks/cancel", { id }, this.quick());
    if (!NOTHING_TO_CANCEL.includes(answer.error?.code)) this.taskIn(answer);
  }

  private taskIn({ result, error }: z.output<typeof envelope>): RemoteTask {
    if (error)
      throw this.failure(
        `refuses the request with ${error.code}: ${error.message.slice(0, QUOTED_LENGTH)}`,
      );
    const task = readTask(result);
    if (task === undefined)
      throw this.failure("answers with something that is no task and no message of A2A");
    return task;
  }

  private async rpc(
    method: string,
    older: string,
    params: object,
    signal: AbortSignal,
  ): Promise<z.output<typeof envelope>> {
    const { url, isOlder, tenant } = await this.endpoint();
    const body = JSON.stringify({
      jsonrpc: "2.0",
      id: 1,
      method: isOlder ? older : method,
      params: { ...params, tenant },
    });
    const headers = { "content-type": "application/json", "a2a-version": isOlder ? "0.3" : "1.0" };
    return (
      envelope.safeParse(await this.json(url, headers, { method: "POST", body, signal })).data ?? {}
    );
  }

  private async endpoint(): Promise<Endpoint> {
    if (this.found !== undefined) return this.found;
    const at = new URL(this.address);
    if (!at.pathname.endsWith(".json")) at.pathname = at.pathname.replace(/\/$/, "") + CARD_PATH;
    const { data } = card.safeParse(
      await this.json(at, { "a2a-version": "1.0" }, { signal: this.quick() }),
    );
    const offered =
      data?.supportedInterfaces.filter(({ protocolBinding }) => protocolBinding === "JSONRPC") ??
      [];
    const newer = offered.find(({ protocolVersion }) => protocolVersion.startsWith("1."));
    const older = [
      { url: data?.url, transport: data?.preferredTransport ?? "JSONRPC" },
      ...(data?.additionalInterfaces ?? []),
    ];
    const named = (newer ?? offered[0] ?? older.find(({ transport }) => transport === "JSONRPC"))
      ?.url;
    const url = named === undefined ? null : URL.parse(named, at.href);
    if (url === null) throw this.failure("has no agent card that offers JSON-RPC");
    if (url.username + url.password !== "")
      throw this.failure("names an address with a password in its card; pass it in `headers`");
    if (url.protocol !== "https:" && url.protocol !== at.protocol)
      throw this.failure(`names ${url.href} in its card, which lacks TLS`);
    this.found = { url, isOlder: newer === undefined, tenant: newer?.tenant || undefined };
    return this.found;
  }

  /** Follows no redirect, because the headers may hold keys. */
  private async json(
    url: URL,
    headers: Readonly<Record<string, string>>,
    init: RequestInit,
  ): Promise<unknown> {
    try {
      const response = await fetch(url, {
        ...init,
        headers: { ...headers, ...this.headers },
        redirect: "manual",
      });
      const { ok, status } = response;
      const text = await textOf(response);
      if (ok) return JSON.parse(text);
      throw Object.assign(
        new Error(`${url.pathname} has the status ${status}: ${text.slice(0, QUOTED_LENGTH)}`),
        { status },
      );
    } catch (error) {
      this.signal.throwIfAborted();
      throw this.failure(`gave no answer: ${messageOf((error as Error).cause ?? error)}`, error);
    }
  }

  private quick(): AbortSignal {
    return AbortSignal.any([this.signal, AbortSignal.timeout(QUICK_MS)]);
  }

  private failure(what: string, cause?: unknown): TriadError {
    return new TriadError(
      "TRIAD_CALL_FAILED",
      `the agent at ${this.address.href} ${what}`,
      undefined,
      { cause },
    );
  }
}

async function textOf({ body }: Response): Promise<string> {
  const pieces: Uint8Array[] = [];
  let bytes = 0;
  for await (const piece of body ?? []) {
    bytes += piece.length;
    if (bytes > ANSWER_BYTES_MAX)
      throw new Error(`the response has more than ${ANSWER_BYTES_MAX} bytes`);
    pieces.push(piece);
  }
  return Buffer.concat(pieces).toString();
}
