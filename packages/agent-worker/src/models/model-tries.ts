/** Sends the requests of one call to one model of its list, and keeps what came of them. */
import { messageOf, type TriadError } from "@triad/protocol";
import type { Price } from "../authoring/price.ts";
import { classifyFailure, type Failure } from "../core/failures/classify.ts";
import {
  type CallState,
  computeSharedPauseMs,
  isRefusal,
  type ModelState,
  type RequestForm,
  type Try,
} from "../core/failures/policy.ts";
import { markReached, nameService } from "../effects/outages.ts";
import type { Model } from "../model.ts";
import { checkBudget, type ModelPorts, type Spent } from "./ask-model.ts";
import { type AdapterTry, adapterTry } from "./reductions.ts";
import { type HistoryCutter, RequestForms } from "./request-forms.ts";
import { SilenceWatch } from "./silence-watch.ts";

export interface ListedModel {
  /** As declared by the agent. The model itself is loaded on the first call. */
  readonly declared: string | undefined;
  readonly price: Price;
  readonly withinMs?: number | undefined;
  load(): Promise<Model>;
}

/** What a caller needs to send one request. */
export interface ModelTry<Cut = never> {
  readonly model: ListedModel;
  /** With this model's price, and this request's signal. */
  readonly ports: ModelPorts;
  readonly cut: Cut | undefined;
  /** The provider's words, if it has refused an earlier request. */
  readonly why: string | undefined;
  /** For the idempotency key. A gateway would answer the old key with the stored refusal. */
  readonly keySuffix: string;
  readonly hasSpare: boolean;
  /** The answer must be streamed, because only a stream tells when a model has begun. */
  readonly isTimed: boolean;
  /** Call this with each piece of the answer. */
  hear(isText: boolean): void;
  /** Passes a piece on to people. For a reduced request, that waits until its answer counts. */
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

const WHY_LENGTH_MAX = 300;

export class ModelTries<T, Cut> implements ModelState {
  tries: Try[] = [];
  readonly service: string;
  readonly waiting: ModelState["waiting"];
  /** The latest error, except that the refusal of a reduced request does not replace one. */
  error: TriadError | undefined;
  /** The cost of a failed try was reported, so the usage has counted that try. */
  isBilled = false;
  private readonly model: ListedModel;
  private readonly call: ListCall<T, Cut>;
  private readonly ports: ModelPorts;
  private readonly forms: RequestForms<Cut>;
  private readonly candidates = new Map<
    RequestForm,
    Candidate<T> & Pick<AdapterTry, "onAccepted">
  >();
  private why: string | undefined;
  private keyNumber = 1;

  constructor(model: ListedModel, call: ListCall<T, Cut>, ports: ModelPorts) {
    this.model = model;
    this.call = call;
    this.ports = {
      ...ports,
      price: model.price,
      paidApart: (line, usage) => {
        this.isBilled = true;
        ports.paidApart(line, usage);
      },
    };
    this.service = nameService(model.declared ?? "the model");
    // A model in this process is never away. If it is silent, it is slow.
    this.waiting = this.service.startsWith("local:")
      ? "declined"
      : ports.outages.judge(this.service);
    this.forms = new RequestForms(call.createCutter?.(model.declared));
  }

  get reductionCount(): number {
    return this.forms.reductionCount;
  }

  get canShorten(): boolean {
    return this.forms.canShorten;
  }

  /** @throws only errors that are not the model's */
  async ask(form: RequestForm, hasSpare: boolean, { pauses, waitedMs }: CallState): Promise<void> {
    const { model, ports, why } = this;
    checkBudget(ports);
    const { cut, reduction } = this.forms.get(form);
    const adapters: AdapterTry = { reduction, why, offered: [], onAccepted: [] };
    const wasLate = this.tries.some(({ failure }) => failure?.kind === "late");
    const withinMs = hasSpare && !wasLate ? model.withinMs : undefined;
    const limits = {
      withinMs,
      limitsPausesInText: ports.limitsPausesInText,
      mayWait: this.waiting !== "declined",
    };
    const silence = new SilenceWatch(this.service, limits, ports.clock, ports.signal());
    const { signal } = silence;
    const sharePause = (error: unknown): number => {
      // Other calls would wait in this model's line, although its spare is free.
      const failure = hasSpare ? undefined : classifyFailure(error);
      return failure === undefined ? 0 : computeSharedPauseMs(failure, pauses);
    };
    let isShown = false;
    const request: ModelTry<Cut> = {
      model,
      ports: { ...ports, signal: () => signal, sharePause },
      cut,
      why,
      keySuffix: this.keyNumber === 1 ? "" : `-${this.keyNumber}`,
      hasSpare,
      isTimed: withinMs !== undefined,
      hear: (isText) => silence.hear(isText),
      show(what, pass) {
        if (form !== "whole") adapters.onAccepted.push(pass);
        else if (silence.failure === undefined) {
          isShown ||= what === "answer";
          pass();
        }
      },
    };
    if (form !== "whole") this.keyNumber++;

    try {
      const candidate = await silence.run(() => adapterTry.run(adapters, this.call.send, request));
      this.candidates.set(form, { ...candidate, onAccepted: adapters.onAccepted });
      this.tries.push({ form, waitedMs });
    } catch (error) {
      const failure = silence.failure ?? classifyFailure(error, this.waiting === "allowed");
      if (failure === undefined || ports.signal().aborted || this.call.mayRepeat?.(error) === false)
        throw error;
      await this.noteFailure({ form, waitedMs, isShown, failure }, error as TriadError, adapters);
    }
  }

  shorten(): void {
    this.discardAnswers();
    this.forms.shorten();
    this.tries = [];
  }

  async accept(form: RequestForm): Promise<T> {
    const candidate = this.candidates.get(form);
    if (candidate === undefined) throw new Error(`the request ${form} has no answer`);
    this.candidates.delete(form);
    markReached(this.service);
    for (const run of candidate.onAccepted) run();
    return candidate.accept();
  }

  /** Answers that don't count are paid for all the same. */
  discardAnswers(): void {
    for (const { spent } of this.candidates.values()) this.ports.paidApart(this.service, spent);
    this.candidates.clear();
  }

  private async noteFailure(
    ended: Try & { readonly failure: Failure },
    error: TriadError,
    adapters: AdapterTry,
  ): Promise<void> {
    const { form, failure } = ended;
    // Waiting loses nothing, so it comes before going on without a summary.
    const canWait = this.waiting === "allowed" && failure.kind !== "unknown";
    const mayBeRefusal =
      failure.isCertain !== true &&
      (adapters.offered.length > 0 || (!canWait && (await this.forms.isDispensable(form))));
    const noted = { ...ended, mayBeRefusal };
    this.tries.push(noted);
    if (form === "whole" || !isRefusal(noted)) this.error = error;
    if (form !== "whole" || !isRefusal(noted)) return;
    this.keyNumber++;
    this.why ??= messageOf(error).slice(0, WHY_LENGTH_MAX).toWellFormed();
    await this.forms.plan(failure, adapters);
  }
}
