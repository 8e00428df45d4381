/**
 * Finds out whether a model responds to other requests after one request has failed. If it does,
 * the failed request is probably at fault, and the service is not down (core/failures/fault.ts).
 * The other request is called a probe. The code refers to these rules by their labels:
 *
 * - C1: Another real request of this thread serves as the probe. It has the same settings and the
 *   same API key. A request of another worker might have another key.
 * - C2: If there is no such request, a tiny one is sent. It has the settings of the failed request,
 *   and none of its content.
 * - C3: The leader limits the rate of tiny requests for the whole cluster, and the usage lists them
 *   separately.
 * - C4: If tiny requests keep failing while real ones succeed, only the real ones count.
 * - C5: Settings that are rejected and have never worked may be mistyped. A second probe without
 *   the settings shows whether they are.
 */

import { BoundedMap } from "@triad/protocol";
import type { TokenCounts } from "../authoring/models/price.ts";
import { classifyFailure, type Failure } from "../core/failures/classify.ts";
import type { ProbeResult } from "../core/failures/fault.ts";
import { letModelCallFinish } from "../effects/journal/hand-over.ts";
import type { Model } from "../model.ts";
import { createCallLimiter } from "../tools/call-limits.ts";
import { type MeteredRequest, sendMeteredRequest } from "./ask-model.ts";
import { type ModelPorts, NOTHING_SPENT } from "./model-ports.ts";
import type { ProbeRoute } from "./probe-route.ts";
import { SilenceWatch } from "./silence-watch.ts";

export const PROBES_PER_MINUTE = 120;
const PROBE_LIMITS = { withinMs: 30_000, mayWait: true };
/** The result of a failed probe is reused for this long, so that an outage causes few probes. */
const FAILURE_TTL_MS = 20_000;

/** After this many contradictions, a recent real response overrules a failed probe (rule C4). */
const CONTRADICTIONS_MAX = 3;
const SUCCESS_TTL_MS = 60_000;
const ROUTES_KEPT = 4_096;

/** The models and settings with which this thread has got a response (rule C5). */
const provenRoutes = new BoundedMap<true>(ROUTES_KEPT);
const nameRoute = ({ model, settingsDigest = "" }: ProbeRoute): string =>
  `${model.label} ${settingsDigest}`;

export function noteRouteWorks(route: ProbeRoute): void {
  if (route.sendPlain !== undefined) provenRoutes.set(nameRoute(route), true, 1);
}

/**
 * The probe results for one model with one set of settings. Metrics and usage call a probe
 * "control".
 */
export class Probes {
  private static readonly byModel = new WeakMap<Model, BoundedMap<Probes>>();
  private latest: { readonly result: ProbeResult; readonly beganAtMs: number } | undefined;
  private failsUntilMs = Number.NEGATIVE_INFINITY;
  private pendingProbe: Promise<ProbeResult> | undefined;

  /** How often a real request has succeeded right after a tiny one had failed (rule C4). */
  private contradictions = 0;
  private answeredAtMs = Number.NEGATIVE_INFINITY;

  static of({ model, settingsDigest = "" }: ProbeRoute): Probes {
    const bySettings = Probes.byModel.get(model) ?? new BoundedMap<Probes>(ROUTES_KEPT);
    const probes = bySettings.get(settingsDigest) ?? new Probes();
    bySettings.set(settingsDigest, probes, 1);
    Probes.byModel.set(model, bySettings);
    return probes;
  }

  /**
   * Whether the latest probe has failed.
   * @param ownAtMs when the caller's own request began. A request can't serve as its own probe
   */
  hasFailed(ownAtMs: number | undefined): boolean {
    return this.latest?.result === "failed" && this.latest.beganAtMs !== ownAtMs;
  }

  /** Notes the result of a real request that was not under suspicion, as a probe (rule C1). */
  note(result: ProbeResult, beganAtMs: number): void {
    this.latest = { result, beganAtMs };
    if (result === "failed") {
      this.contradictions = 0;
      return;
    }
    if (Number.isFinite(this.failsUntilMs)) this.contradictions++;
    this.answeredAtMs = beganAtMs;
    this.failsUntilMs = Number.NEGATIVE_INFINITY;
  }

  /** @param sinceMs only a request that has begun after this time counts */
  async check(
    route: ProbeRoute,
    queue: string,
    sinceMs: number,
    ports: ModelPorts,
  ): Promise<ProbeResult> {
    const resumeClock = ports.pause();
    try {
      // Wait for a probe that is under way. If it throws, the step that sent it gets the error.
      while (this.pendingProbe !== undefined) await Promise.allSettled([this.pendingProbe]);
      ports.signal().throwIfAborted();
      if (ports.nowMs() < this.failsUntilMs) return "failed";
      if (this.latest !== undefined && this.latest.beganAtMs > sinceMs) return this.latest.result;
      this.pendingProbe = this.send(route, queue, ports).finally(() => {
        this.pendingProbe = undefined;
      });
      return await this.pendingProbe;
    } finally {
      resumeClock();
    }
  }

  private async send(route: ProbeRoute, queue: string, ports: ModelPorts): Promise<ProbeResult> {
    const limits = {
      key: `controls of ${ports.key?.service ?? route.model.label.slice(-128)}`,
      perMinute: PROBES_PER_MINUTE,
    };
    const freeSlot = await createCallLimiter("control", limits, ports)?.(ports.signal()); // C3
    const beganAtMs = ports.nowMs();
    const isAnswered = await probe(route, queue, ports).finally(freeSlot);
    if (isAnswered) this.contradictions = 0;
    const isOverruled =
      this.contradictions >= CONTRADICTIONS_MAX && beganAtMs - this.answeredAtMs < SUCCESS_TTL_MS;
    const result = isAnswered || isOverruled ? "answered" : "failed";
    this.latest = { result, beganAtMs };
    this.failsUntilMs =
      result === "failed" ? ports.nowMs() + FAILURE_TTL_MS : Number.NEGATIVE_INFINITY;
    return result;
  }
}

/** Whether the service answers. */
async function probe(route: ProbeRoute, queue: string, ports: ModelPorts): Promise<boolean> {
  const failure = await sendTinyRequest(route, queue, ports);
  if (failure === undefined) return true;
  const { model, sendPlain } = route;
  // The settings may be mistyped, so try once more without them (rule C5).
  if (failure.kind !== "refused" || !sendPlain || provenRoutes.get(nameRoute(route))) return false;
  return (await sendTinyRequest({ model, send: sendPlain }, queue, ports)) === undefined;
}

/** Sends the tiny request of rule C2. Returns its failure, or undefined if it has succeeded. */
async function sendTinyRequest(
  { model, send }: ProbeRoute,
  queue: string,
  ports: ModelPorts,
): Promise<Failure | undefined> {
  // Calls of other steps may be waiting for this probe.
  letModelCallFinish();
  // The random number keeps a gateway from responding out of its cache.
  const text = `Reply with OK. (${Math.floor(ports.random() * 1e9)})`;
  const silence = new SilenceWatch(model.label, PROBE_LIMITS, ports.clock, ports.signal());
  const request: MeteredRequest<TokenCounts> = {
    label: `${model.label} (control)`,
    queue,
    content: text,
    outputTokensMax: undefined,
    signal: silence.signal,
    send: () => silence.run(() => send(text, silence.signal)),
    measure: (counts) => ({ counts, written: "OK", parts: [] }),
  };
  let billed = NOTHING_SPENT;
  const reportUnrecordedCost: ModelPorts["reportUnrecordedCost"] = (_queue, spent) => {
    billed = spent;
  };
  try {
    const { result: _, ...spent } = await sendMeteredRequest(request, {
      ...ports,
      reportUnrecordedCost,
    });
    ports.reportUnrecordedCost(`${queue} (control)`, spent, "control");
    return undefined;
  } catch (error) {
    const failure = classifyFailure(error);
    if (failure === undefined || ports.signal().aborted) throw error;
    ports.reportUnrecordedCost(`${queue} (control)`, billed);
    return failure;
  }
}
