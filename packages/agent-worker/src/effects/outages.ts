/**
 * Decides whether a failed call makes its step wait for a service. The code that knows the service
 * marks the error. The journal then suspends the step, whose code never gets that error.
 */
import { type Dispatch, isStoreOutage, limits, messageOf, type Outage } from "@triad/protocol";
import { callMarks } from "./call-marks.ts";

type MarkedOutage = Omit<Outage, "reason" | "waitMs">;

const STORE_OUTAGE: MarkedOutage = {
  kind: "files",
  services: ["file store"],
  reached: ["file store"],
};

const marked = new WeakMap<object, MarkedOutage>();
const serverCalls = new WeakSet<object>();

/** The name under which the cluster knows a service. */
export function nameService(label: string): string {
  return label.slice(-limits.SERVICE_LENGTH_MAX).toWellFormed();
}

/** Says that this error passes when a service is back. Returns the same error. */
export function markOutage<E extends object>(error: E, outage: MarkedOutage): E {
  marked.set(error, outage);
  return error;
}

export function readOutage(error: unknown): MarkedOutage | undefined {
  return isStoreOutage(error) ? STORE_OUTAGE : marked.get(error as object);
}

/** Says that a service has answered the running call. */
export function markReached(service: string): void {
  const marks = callMarks.getStore();
  if (marks !== undefined) marks.reached = service;
}

/**
 * Says that a tool's `execute` does nothing but call its server. An author's function around it may
 * have done more before the server failed, so that one is not called again.
 */
export function markServerCall<F extends object>(execute: F): F {
  serverCalls.add(execute);
  return execute;
}

export function isServerCall(execute: object | undefined): boolean {
  return execute !== undefined && serverCalls.has(execute);
}

/** What one start of a step may wait for. */
export class OutageWaits {
  /** 0 if the step waits for nothing. */
  readonly waitMs: number;
  readonly past: Dispatch["pastWaits"];

  /** @param waitMs the agent's `outageWaitMs` */
  constructor({ undoes, pastWaits }: Pick<Dispatch, "undoes" | "pastWaits">, waitMs: number) {
    this.waitMs = undoes !== true ? waitMs : 0;
    this.past = pastWaits;
  }

  get hasExpired(): boolean {
    return this.past?.ended.some(({ why }) => why === "expired") === true;
  }

  /** Whether the cluster would let the step wait for this service. */
  judge(service: string): "allowed" | "declined" | "expired" {
    if (this.waitMs === 0) return "declined";
    return this.past?.ended.find((ended) => ended.service === service)?.why ?? "allowed";
  }

  /** Undefined if the step's code is to get the error. */
  findOutage(error: unknown): Outage | undefined {
    const outage = readOutage(error);
    const services = outage?.services.filter((service) => this.judge(service) === "allowed") ?? [];
    if (outage === undefined || services.length === 0) return undefined;
    const reason = messageOf(error)
      .slice(0, limits.OUTAGE_REASON_LENGTH_MAX)
      .replaceAll(/\s+/g, " ")
      .toWellFormed();
    return { ...outage, services, reason, waitMs: this.waitMs };
  }
}
