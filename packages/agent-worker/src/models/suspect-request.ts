/** Collects the evidence against one request to one model, over all starts of its step. */
import { STRIKES_TO_BLAME, type Suspicion } from "@triad/protocol/internal";
import type { Failure } from "../core/failures/classify.ts";
import { type ControlResult, countStrikes } from "../core/failures/fault.ts";
import { type ModelPorts, NOTHING } from "./ask-model.ts";
import { type ControlRoute, Controls } from "./controls.ts";

/** The least time between two starts. So no request is the control of both. */
const BETWEEN_STARTS_MS = 1_000;

export class SuspectRequest {
  route: ControlRoute | undefined;
  strikes: number;
  /** The failure for which the request was blamed. */
  blamedFor: Failure | undefined;
  /** What this start has added to the task's spent budget. */
  chargedUsd = 0;
  private paidUsd: number;
  private controlledAtMs: number;
  private readonly service: string;
  private readonly ports: ModelPorts;

  constructor(service: string, ports: ModelPorts) {
    const past = ports.outages.findSuspicion(service);
    this.service = service;
    this.ports = ports;
    this.strikes = past.strikes;
    this.paidUsd = past.paidUsd;
    this.controlledAtMs = ports.nowMs() - BETWEEN_STARTS_MS;
  }

  /** For the next start. */
  get suspicion(): Suspicion {
    return { service: this.service, strikes: this.strikes, paidUsd: this.paidUsd };
  }

  /** If the next try fails, one with less may follow. So people must not see its text before. */
  get isNearBlame(): boolean {
    return this.strikes >= STRIKES_TO_BLAME - 1;
  }

  /** A first try is the control of other requests. */
  noteFirstTry(result: ControlResult, beganAtMs: number): void {
    if (this.route !== undefined) Controls.of(this.route.model).note(result, beganAtMs);
    this.controlledAtMs = beganAtMs;
  }

  async control(line: string, ports: ModelPorts): Promise<ControlResult> {
    const route = this.route as ControlRoute;
    const result = await Controls.of(route.model).check(route, line, this.controlledAtMs, ports);
    this.controlledAtMs = ports.nowMs();
    this.strikes = countStrikes(this.strikes, result);
    if (result === "failed") this.paidUsd = 0;
    return result;
  }

  /** Failed tries count against the budget only once the fault is the request's. */
  notePaid(costUsd: number): void {
    this.paidUsd += costUsd;
    if (this.blamedFor !== undefined) this.chargeBudget();
  }

  blame(failure: Failure): void {
    this.blamedFor = failure;
    this.chargeBudget();
  }

  /** After the blame, a failure of the same sort is a refusal. */
  reclassify(failure: Failure): Failure {
    const { kind, isOverload } = this.blamedFor ?? {};
    const isSame = failure.kind === kind && failure.isOverload === isOverload;
    return isSame ? { kind: "refused", isCertain: true } : failure;
  }

  private chargeBudget(): void {
    if (this.paidUsd === 0) return;
    this.ports.paidApart(this.service, { ...NOTHING, costUsd: this.paidUsd }, "blame");
    this.chargedUsd += this.paidUsd;
    this.paidUsd = 0;
  }
}
