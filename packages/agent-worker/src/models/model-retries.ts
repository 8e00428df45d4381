/**
 * Sends the requests of one model call to one model of its list, and keeps their results. There is
 * one `ModelRetries` for each model. core/failures/policy.ts reads it to decide what comes next.
 *
 * - A *form* is a version of the request: "whole", or the index of one that leaves something out.
 * - A *probe* (`control`) is another request to the same model. If it succeeds while this request
 *   fails, this request gets a *strike*. After enough strikes it is *blamed*, which means that it
 *   counts as rejected (core/failures/fault.ts).
 */

import { type ModelLimits, messageOf, type TriadError } from "@triad/protocol";
import { nameService } from "@triad/protocol/internal";
import type { Price } from "../authoring/models/price.ts";
import { classifyFailure, type Failure } from "../core/failures/classify.ts";
import { needsSummary } from "../core/failures/fault.ts";
import {
  type CallState,
  computeSharedBackoffMs,
  isRefusal,
  type ModelState,
  type RequestForm,
  type Try,
} from "../core/failures/policy.ts";
import { markReached } from "../effects/retry/outages.ts";
import type { Model } from "../model.ts";
import { checkBudget } from "./budget.ts";
import { type ModelKey, sharesBackoff } from "./model-keys.ts";
import type { ModelPorts, Spent } from "./model-ports.ts";
import type { ProbeRoute } from "./probe-route.ts";
import { noteRouteWorks } from "./probes.ts";
import { type AdapterTry, adapterTry } from "./reductions.ts";
import { type HistoryCutter, RequestForms } from "./request-forms.ts";
import { SilenceWatch } from "./silence-watch.ts";
import { SuspectRequest } from "./suspect-request.ts";

export interface ListedModel {
  /** As declared by the agent. The model itself is loaded on the first call. */
  readonly declared: string | undefined;
  readonly price?: Price | undefined;
  readonly withinMs?: number | undefined;
  /** The author's code chose the model for this request. Only then are `limits` and `key` set. */
  readonly isPicked?: true;
  readonly limits?: ModelLimits | undefined;
  readonly key?: ModelKey | undefined;
  load(): Promise<Model>;
}

/** What a caller needs to send one request. */
export interface ModelTry<Cut = never> {
  readonly model: ListedModel;
  /** With this model's price, and this request's signal. */
  readonly ports: ModelPorts;
  /** The request with less history that must be sent, or undefined for the original. */
  readonly cut: Cut | undefined;
  /** The provider's error message, if it has rejected an earlier request. */
  readonly why: string | undefined;
  /**
   * Appended to the idempotency key. A gateway would answer the old key with the stored rejection.
   */
  readonly keySuffix: string;
  /** A fallback model follows this one. */
  readonly hasSpare: boolean;
  /** `withinMs` applies, so the response must be streamed: only a stream shows when it begins. */
  readonly isTimed: boolean;
  /** Call this before the request is sent. Without a route, no probes are sent for the request. */
  setRoute(route: ProbeRoute | undefined): void;
  /** Call this with each piece of the answer. */
  hear(isText: boolean): void;
  /** Streams a piece to users. For a reduced request, that waits until the response is accepted. */
  show(what: "answer" | "thought", pass: () => void): void;
}

/** An answer that may still be discarded. */
export interface Candidate<T> {
  readonly spent: Spent;
  accept(): T | Promise<T>;
}

export interface ListCall<T, Cut> {
  readonly models: readonly ListedModel[];
  send(request: ModelTry<Cut>): Promise<Candidate<T>>;
  readonly createCutter?: ((model: string | undefined) => HistoryCutter<Cut>) | undefined;
  /** Whether any model may be asked after this error. Default: always. */
  readonly mayRepeat?: ((error: unknown) => boolean) | undefined;
}

type FailedTry = Try & { readonly failure: Failure };

const REJECTION_LENGTH_MAX = 300;
/** A request of up to this size fits into any token rate limit from time to time. */
const SMALL_TOKENS_MAX = 2_048;

export class ModelRetries<T, Cut> implements ModelState {
  tries: Try[] = [];
  readonly service: string;
  /** Whether the cluster would let the step wait out an outage of this model. */
  readonly waiting: ModelState["waiting"];
  readonly waitsForAccess: boolean;
  readonly suspect: SuspectRequest;
  /** The latest error. The rejection of a reduced request does not replace an earlier error. */
  error: TriadError | undefined;
  /** The cost of a failed try was reported, so the usage has counted that try. */
  isBilled = false;
  readonly model: ListedModel;
  private readonly call: ListCall<T, Cut>;
  private readonly ports: ModelPorts;
  private readonly probePorts: ModelPorts;
  private readonly versions: RequestForms<Cut>;
  private readonly candidates = new Map<
    RequestForm,
    Candidate<T> & Pick<AdapterTry, "onAccepted">
  >();
  private rejectionMessage: string | undefined;
  private keyNumber = 1;
  private estimateTokens = (): number => 0;
  /** What the model's adapters have reported about the last failed try. */
  private adapters: AdapterTry | undefined;

  constructor(model: ListedModel, call: ListCall<T, Cut>, ports: ModelPorts) {
    this.model = model;
    this.call = call;
    const { price, key, limits } = model;
    // Only the last model of the list shares its backoff. Otherwise other calls would wait in this
    // model's queue, although their fallback is free.
    const getSharedBackoffMs = (error: unknown): number =>
      model === call.models.at(-1) && sharesBackoff(key) ? computeBackoffAfter(error, 0) : 0;
    this.probePorts = { ...ports, price, key, limits, getSharedBackoffMs, reserve: undefined };
    this.ports = {
      ...ports,
      price,
      key,
      limits,
      reportUnrecordedCost: (queue, usage) => {
        this.isBilled = true;
        ports.reportUnrecordedCost(queue, usage);
        this.suspect.notePaid(usage.costUsd);
      },
      budgetLeftUsd: () => {
        const leftUsd = ports.budgetLeftUsd();
        return leftUsd === undefined ? undefined : leftUsd - this.suspect.chargedUsd;
      },
      onRequest: (estimate) => {
        this.estimateTokens = estimate;
      },
    };
    this.service = nameService(model.declared ?? "the model");
    // A local model runs in this process, so it has no outages. If it is silent, it is slow.
    this.waiting = this.service.startsWith("local:")
      ? "declined"
      : ports.outages.judge(this.service);
    if (key !== undefined && this.waiting === "allowed")
      this.waiting = ports.outages.judge(key.service);
    // An operator can't fix the API key of a model that the agent's code has chosen.
    this.waitsForAccess = key === undefined && this.waiting === "allowed";
    this.suspect = new SuspectRequest(this.service, ports);
    this.versions = new RequestForms(call.createCutter?.(model.declared));
  }

  /** The service that the step waits for: the model, or a customer's own rate-limited key. */
  get awaitedService(): string {
    const { key } = this.model;
    const isCustomersKey = key?.owner === "customer" || key?.owner === "unknown";
    return isCustomersKey && this.tries.at(-1)?.failure?.isOfAccount ? key.service : this.service;
  }

  get reductionCount(): number {
    return this.versions.reductionCount;
  }

  get canShorten(): boolean {
    return this.versions.canShorten;
  }

  get summarizableForm(): number | undefined {
    return this.versions.summarizableForm;
  }

  get hasProbes(): boolean {
    return this.suspect.route !== undefined;
  }

  get strikes(): number {
    return this.suspect.suspicion.strikes;
  }

  get isBlamed(): boolean {
    return this.suspect.blamedFor !== undefined;
  }

  /** A request with documents counts as large, because the token estimate omits their pages. */
  get isLarge(): boolean {
    return this.adapters?.shortened !== undefined || this.estimateTokens() > SMALL_TOKENS_MAX;
  }

  /**
   * Sends one version of the request, and adds the result to `tries`.
   * @throws only errors that are not the model's
   */
  async ask(
    form: RequestForm,
    hasSpare: boolean,
    { pauses, waitedMs, isProbe }: CallState,
  ): Promise<void> {
    const { model, ports, rejectionMessage: why, suspect } = this;
    checkBudget(model.declared ?? "the model", ports);
    const { cut, reduction } = this.versions.get(form);
    const adapters: AdapterTry = {
      reduction,
      why,
      offered: [],
      onAccepted: [],
      ...(model.isPicked && { secrets: ports.stepTurn.runtimeContext }),
    };
    const wasLate = this.tries.some(({ failure }) => failure?.kind === "late");
    const withinMs = hasSpare && !wasLate ? model.withinMs : undefined;
    const limits = { withinMs, mayWait: this.waiting !== "declined" };
    const idleTimeout = new SilenceWatch(this.service, limits, ports.clock, ports.signal());
    const { signal } = idleTimeout;
    const isFirstTry = !isProbe && this.error === undefined;
    const getSharedBackoffMs = (error: unknown): number => {
      if (!sharesBackoff(model.key)) return 0;
      // A request that fails again may itself be at fault. So it makes other calls back off only if
      // probes fail too.
      const isSuspect = !isFirstTry && this.hasProbes && this.waiting !== "declined";
      return hasSpare || (isSuspect && !suspect.isCleared) ? 0 : computeBackoffAfter(error, pauses);
    };
    const beganAtMs = ports.nowMs();
    let isShown = false;
    const request: ModelTry<Cut> = {
      model,
      ports: { ...ports, signal: () => signal, getSharedBackoffMs },
      cut,
      why,
      keySuffix: this.keyNumber === 1 ? "" : `-${this.keyNumber}`,
      hasSpare,
      isTimed: withinMs !== undefined,
      setRoute(route) {
        suspect.route = route;
      },
      hear: (isText) => idleTimeout.hear(isText),
      show(what, pass) {
        if (form !== "whole" || suspect.isNearBlame) adapters.onAccepted.push(pass);
        else if (idleTimeout.failure === undefined) {
          isShown ||= what === "answer";
          pass();
        }
      },
    };
    if (form !== "whole") this.keyNumber++;

    try {
      const candidate = await idleTimeout.run(() =>
        adapterTry.run(adapters, this.call.send, request),
      );
      this.candidates.set(form, { ...candidate, onAccepted: adapters.onAccepted });
      this.tries.push({ form, waitedMs });
      if (isFirstTry) suspect.noteFirstTry("answered", beganAtMs);
    } catch (error) {
      const failure =
        idleTimeout.failure ?? classifyFailure(error, this.waiting === "allowed", this.hasProbes);
      if (failure === undefined || ports.signal().aborted || this.call.mayRepeat?.(error) === false)
        throw error;
      if (isFirstTry && failure.isCertain !== true) suspect.noteFirstTry("failed", beganAtMs);
      const ended = { form, waitedMs, isShown, failure: suspect.reclassify(failure) };
      await this.recordFailure(ended, error as TriadError, adapters);
    }
  }

  /** Runs a probe, and adds its result to the last try. */
  async control(): Promise<void> {
    const last = this.tries.at(-1) as FailedTry;
    const control = await this.suspect.control(
      last.failure,
      this.model.declared ?? this.service,
      this.probePorts,
    );
    this.tries = this.tries.with(-1, { ...last, control });
    if (!needsSummary(this.strikes, last.failure)) return;
    this.saveRejectionMessage();
    await this.versions.planSummary();
  }

  /** Blames the request for its failure, which counts as a rejection from now on. */
  async blame(): Promise<void> {
    const { failure, waitedMs } = this.tries.at(-1) as FailedTry;
    this.suspect.blame(failure);
    this.discardAnswers();
    this.versions.discardPlan();
    this.tries = [];
    const refusal = { form: "whole", waitedMs, failure: this.suspect.reclassify(failure) } as const;
    await this.recordFailure(refusal, this.error as TriadError, this.adapters as AdapterTry);
    await this.versions.planSummary();
  }

  shorten(): void {
    this.discardAnswers();
    this.versions.shorten();
    this.tries = [];
  }

  async accept(form: RequestForm): Promise<T> {
    const candidate = this.candidates.get(form);
    if (candidate === undefined) throw new Error(`the request ${form} has no answer`);
    this.candidates.delete(form);
    markReached(this.service);
    if (this.suspect.route !== undefined) noteRouteWorks(this.suspect.route);
    for (const run of candidate.onAccepted) run();
    return candidate.accept();
  }

  /**
   * Discards the responses that were not accepted, and reports their cost, which is still billed.
   */
  discardAnswers(): void {
    for (const { spent } of this.candidates.values())
      this.ports.reportUnrecordedCost(this.service, spent);
    this.candidates.clear();
  }

  private async recordFailure(
    ended: FailedTry,
    error: TriadError,
    adapters: AdapterTry,
  ): Promise<void> {
    const { form, failure } = ended;
    this.adapters = adapters;
    // Waiting loses nothing, so a call that can wait does not skip a failed request for a summary.
    const canWait = this.waiting === "allowed" && failure.kind !== "unknown";
    const mayBeRefusal =
      failure.isCertain !== true &&
      (adapters.offered.length > 0 || (!canWait && (await this.versions.canBeSkipped(form))));
    const failedTry = { ...ended, mayBeRefusal };
    this.tries.push(failedTry);
    if (form === "whole" || !isRefusal(failedTry)) this.error = error;
    if (form !== "whole" || !isRefusal(failedTry)) return;
    this.keyNumber++;
    this.saveRejectionMessage();
    await this.versions.planAfterRejection(failure, adapters);
  }

  private saveRejectionMessage(): void {
    this.rejectionMessage ??= messageOf(this.error).slice(0, REJECTION_LENGTH_MAX).toWellFormed();
  }
}

function computeBackoffAfter(error: unknown, pauses: number): number {
  const failure = classifyFailure(error);
  return failure === undefined ? 0 : computeSharedBackoffMs(failure, pauses);
}
