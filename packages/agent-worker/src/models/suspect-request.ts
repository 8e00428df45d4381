/**
 * Collects the evidence that one request, and not the service, causes the failures at one model.
 * The evidence is kept over all starts of the step.
 *
 * A probe is another request to the same model. If it succeeds while this request fails, this
 * request gets a strike. After enough strikes it is blamed, which means that it counts as rejected
 * (core/failures/fault.ts).
 */

import { STRIKES_TO_BLAME, type Suspicion } from "@triad/protocol/internal";
import type { Failure } from "../core/failures/classify.ts";
import { addProbe, type ProbeResult } from "../core/failures/fault.ts";
import { type ModelPorts, NOTHING_SPENT } from "./model-ports.ts";
import type { ProbeRoute } from "./probe-route.ts";
import { Probes } from "./probes.ts";

/**
 * The least time between two starts of a step. A start accepts no older request as its probe, so
 * the same request never serves as the probe of two starts.
 */
const BETWEEN_STARTS_MS = 1_000;

export class SuspectRequest {
  route: ProbeRoute | undefined;
  /** The evidence so far. The cluster passes it on to the next start of the step. */
  suspicion: Suspicion;
  /** The failure for which the request was blamed. */
  blamedFor: Failure | undefined;
  /** What this start has added to the task's spent budget. */
  chargedUsd = 0;
  private probedAtMs: number;
  private firstTryAtMs: number | undefined;
  private readonly ports: ModelPorts;

  constructor(service: string, ports: ModelPorts) {
    this.suspicion = ports.outages.findSuspicion(service);
    this.ports = ports;
    this.probedAtMs = ports.nowMs() - BETWEEN_STARTS_MS;
  }

  /** If the next try fails, a reduced request may follow. So its text must not be streamed yet. */
  get isNearBlame(): boolean {
    return this.suspicion.strikes >= STRIKES_TO_BLAME - 1;
  }

  /**
   * The latest probe has failed, so this request is not at fault. The age of that probe does not
   * matter: after a 429, the next probe may wait for minutes behind other calls.
   */
  get isCleared(): boolean {
    return this.route !== undefined && Probes.of(this.route).hasFailed(this.firstTryAtMs);
  }

  /** The first try of this request serves as a probe for other requests. */
  noteFirstTry(result: ProbeResult, beganAtMs: number): void {
    if (this.route !== undefined) Probes.of(this.route).note(result, beganAtMs);
    this.probedAtMs = beganAtMs;
    this.firstTryAtMs = beganAtMs;
  }

  /** Runs a probe, and updates the strikes with its result. */
  async control(failure: Failure, queue: string, ports: ModelPorts): Promise<ProbeResult> {
    const route = this.route as ProbeRoute;
    const result = await Probes.of(route).check(route, queue, this.probedAtMs, ports);
    this.probedAtMs = ports.nowMs();
    this.suspicion = addProbe(this.suspicion, result, failure);
    return result;
  }

  /** The cost of failed tries counts against the budget only once the request has been blamed. */
  notePaid(costUsd: number): void {
    this.suspicion = { ...this.suspicion, paidUsd: this.suspicion.paidUsd + costUsd };
    if (this.blamedFor !== undefined) this.chargeBudget();
  }

  blame(failure: Failure): void {
    this.blamedFor = failure;
    this.chargeBudget();
  }

  /** Once the request has been blamed, another failure of the same kind counts as a rejection. */
  reclassify(failure: Failure): Failure {
    const { kind, isOverload } = this.blamedFor ?? {};
    const isSame = failure.kind === kind && failure.isOverload === isOverload;
    const isOfAccess = failure.kind === "denied" && failure.mayBeContent !== true;
    return isSame ? { kind: "refused", isCertain: true, isOfAccess } : failure;
  }

  private chargeBudget(): void {
    const { service, paidUsd } = this.suspicion;
    if (paidUsd === 0) return;
    this.ports.reportUnrecordedCost(service, { ...NOTHING_SPENT, costUsd: paidUsd }, "blame");
    this.chargedUsd += paidUsd;
    this.suspicion = { ...this.suspicion, paidUsd: 0 };
  }
}
