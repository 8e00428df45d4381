/** The services that programs call, with their faults. */
import { createServer, type ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { duplexPair } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { NonRetryableError } from "triad";
import { Client, fetch } from "undici";
import type { Fault, Service } from "../program.ts";
import type { Observe } from "../trace.ts";

export class ShopError extends Error {
  override readonly name: string = "ShopError";

  constructor(message: string, fields: object = {}) {
    super(`Shop: ${message}`);
    Object.assign(this, fields);
  }
}

export type Disruption = Extract<Fault, "worker crash" | "cancellation">;

export interface ServiceRequest {
  readonly name: string;
  readonly method: "GET" | "POST";
  readonly key: string;
  readonly input: unknown;
}

const ORIGIN = "http://localhost";

export class Services {
  /** Programs read it outside of an effect. It changes with each action of a person. */
  confirmationCode = 0;
  private readonly counts = new Map<string, number>();
  private readonly observe: Observe;
  private readonly disrupt: (disruption: Disruption) => void;

  constructor(observe: Observe, disrupt: Services["disrupt"]) {
    this.observe = observe;
    this.disrupt = disrupt;
  }

  /** Returns a receipt. */
  async send(service: Service, { name, method, key, input }: ServiceRequest): Promise<string> {
    const count = (this.counts.get(name) ?? 0) + 1;
    this.counts.set(name, count);
    const fault = count <= (service.fault?.times ?? 0) ? service.fault?.kind : undefined;
    this.observe("request", name, { key, input, fault });
    await sleep(service.ms);
    switch (fault) {
      case "database restart":
        throw new ShopError("the database system is starting up", { code: "57P03" });
      case "unrecognized error":
        throw new ShopError("out of stock");
      case "NonRetryableError":
        throw new NonRetryableError("Shop: no such order");
      case "worker crash":
        this.disrupt(fault);
        return new Promise<never>(() => undefined);
      case "cancellation":
        this.disrupt(fault);
        await sleep(service.ms);
    }

    const response = await fetch(`${ORIGIN}/${name}`, {
      method,
      headers: service.omitsKey ? {} : { "Idempotency-Key": key },
      dispatcher: connectInMemory(fault),
    });
    await response.text();
    if (!response.ok) throw new ShopError(`status ${response.status}`);
    return `receipt ${count} of ${name}`;
  }
}

/**
 * Triad classifies a failure by the HTTP requests that it has observed, so these are real ones.
 * They use no socket, because its timing would differ from run to run.
 */
function connectInMemory(fault: Fault | undefined): Client {
  const [near, far] = duplexPair();
  const respond = (_request: unknown, response: ServerResponse): void => {
    if (fault === "connection reset") near.destroy(createSystemError("read", "ECONNRESET"));
    else response.writeHead(typeof fault === "number" ? fault : 200, { connection: "close" }).end();
  };
  return new Client(ORIGIN, {
    headersTimeout: 0,
    bodyTimeout: 0,
    connect: (_options, connected) =>
      queueMicrotask(() => {
        if (fault === "connection refused")
          return connected(createSystemError("connect", "ECONNREFUSED"), null);
        createServer(respond).emit("connection", far);
        connected(null, near as Socket);
      }),
  });
}

const createSystemError = (syscall: string, code: string): Error =>
  Object.assign(new Error(`${syscall} ${code}`), { syscall, code });
