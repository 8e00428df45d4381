/** A simulated bank over HTTP. Like Stripe, it stores the answer for each idempotency key. */
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { onTestFinished } from "vitest";

/**
 * The first four take the money, and lose the answer. 402 and 500 take none, and are stored. The
 * last four only turn the request away.
 */
export type BankFault = "silence" | "reset" | "cut" | 504 | 402 | 500 | 409 | 429 | 503 | 529;

export class HttpBank {
  /** The path of each request that has moved money. */
  readonly payments: string[] = [];
  /** The key of each request. */
  readonly keys: string[] = [];
  /** It holds for all requests until it is changed, because clients retry by themselves. */
  fault: BankFault | undefined;
  /** Each of the next requests takes one of these in place of `fault`. */
  readonly next: (BankFault | undefined)[] = [];
  retryAfter: string | undefined;
  port = 0;
  private readonly stored = new Map<string, number>();

  /** It stops with the test. */
  static async start(fault?: BankFault): Promise<HttpBank> {
    const bank = new HttpBank();
    const server = createServer((request, response) => {
      request.resume().on("end", () => bank.answer(request, response));
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => server.close().closeAllConnections());
    return Object.assign(bank, { fault, port: (server.address() as AddressInfo).port });
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  /** Pays as the manual's samples do. */
  async pay(key: string, path = "/refunds"): Promise<unknown> {
    const response = await fetch(this.url + path, {
      method: "POST",
      headers: { "Idempotency-Key": key },
    });
    if (!response.ok) throw new Error(`the bank says ${response.status}`);
    return response.json();
  }

  private answer({ headers, url = "" }: IncomingMessage, response: ServerResponse): void {
    const fault = this.next.length > 0 ? this.next.shift() : this.fault;
    const key = String(headers["idempotency-key"]);
    this.keys.push(key);
    if (fault === 409 || fault === 429 || fault === 503 || fault === 529) {
      if (this.retryAfter !== undefined) response.setHeader("retry-after", this.retryAfter);
      response.writeHead(fault).end(JSON.stringify({ error: { message: "busy" } }));
      return;
    }

    const status = this.stored.get(key) ?? (fault === 402 || fault === 500 ? fault : 200);
    if (status === 200 && !this.stored.has(key)) this.payments.push(url);
    this.stored.set(key, status);

    response.setHeader("content-type", "application/json");
    const body = status === 200 ? { id: "receipt" } : { error: { message: "declined" } };
    if (fault === "reset") response.destroy();
    else if (fault === "cut") response.write("{", () => response.destroy());
    else if (fault === 504) response.writeHead(504).end("<html>Gateway Timeout</html>");
    else if (fault !== "silence") response.writeHead(status).end(JSON.stringify(body));
  }
}
