/** The forms in which one model can be asked the same thing: whole, shortened, or reduced. */
import type { Failure } from "../core/failures/classify.ts";
import type { RequestForm } from "../core/failures/policy.ts";
import type { AdapterTry, Reduction } from "./reductions.ts";

/**
 * Makes requests with less of a conversation's history, for one model. `cut` is one that it has
 * made before, or undefined for the first request.
 */
export interface HistoryCutter<Cut> {
  /** A request with fewer tokens, such as that for a summary. Undefined if there is none. */
  shorten(cut: Cut | undefined, tokensMax: number | undefined): Promise<Cut | undefined>;
  /** A smaller request for a summary, which cuts no message. Undefined if there is none. */
  summarize(cut: Cut | undefined): Promise<Cut | undefined>;
  /** Whether an answer to this reduced request suggests that the whole one is too large. */
  isOfSize(cut: Cut): boolean;
  /**
   * Requests that each leave something out, the smallest loss first.
   * @param keepsTask they leave out nothing of the running task, whose model might repeat its work
   */
  reduce(cut: Cut | undefined, keepsTask: boolean): Promise<readonly Cut[]>;
  /** Whether the task had better go on without this request than fail with it. */
  isDispensable(cut: Cut | undefined): Promise<boolean>;
}

export interface RequestShape<Cut> {
  readonly cut: Cut | undefined;
  readonly reduction: Reduction;
}

const SHORTENINGS_MAX = 4;

export class RequestForms<Cut> {
  private readonly cutter: HistoryCutter<Cut> | undefined;
  private whole: RequestShape<Cut> = { cut: undefined, reduction: {} };
  private shorter: RequestShape<Cut> | undefined;
  private reductions: readonly RequestShape<Cut>[] = [];
  private shortenings = 0;

  constructor(cutter: HistoryCutter<Cut> | undefined) {
    this.cutter = cutter;
  }

  get reductionCount(): number {
    return this.reductions.length;
  }

  get canShorten(): boolean {
    return this.shorter !== undefined;
  }

  get summarizableForm(): number | undefined {
    if (!this.canShorten || this.shortenings > 0) return undefined;
    const form = this.reductions.findIndex(
      ({ cut }) => cut !== undefined && this.cutter?.isOfSize(cut),
    );
    return form < 0 ? undefined : form;
  }

  get(form: RequestForm): RequestShape<Cut> {
    return form === "whole" ? this.whole : (this.reductions[form] as RequestShape<Cut>);
  }

  async isDispensable(form: RequestForm): Promise<boolean> {
    return (await this.cutter?.isDispensable(this.get(form).cut)) === true;
  }

  /** The shorter request is the whole one from now on. */
  shorten(): void {
    this.whole = this.shorter ?? this.whole;
    this.forgetPlan();
    this.shortenings++;
  }

  forgetPlan(): void {
    this.shorter = undefined;
    this.reductions = [];
  }

  /** Finds a shorter form for a request that may be too large, although nobody has said so. */
  async planSummary(): Promise<void> {
    if (this.shortenings >= SHORTENINGS_MAX) return;
    const cut = await this.cutter?.summarize(this.whole.cut);
    if (cut !== undefined) this.shorter = { ...this.whole, cut };
  }

  /** Finds the other forms, after the whole request was refused. */
  async plan(
    { kind, tokensMax, isOfAccess = false }: Failure,
    { offered, shortened }: AdapterTry,
  ): Promise<void> {
    const { cut, reduction } = this.whole;
    if (kind === "tooLong" && this.shortenings < SHORTENINGS_MAX)
      this.shorter = await this.findShorter(tokensMax, shortened);
    if (this.canShorten || this.reductionCount > 0) return;

    const mayBeHistory =
      kind === "refused" || kind === "tooLong" || (await this.isDispensable("whole"));
    const cuts = (mayBeHistory ? await this.cutter?.reduce(cut, isOfAccess) : undefined) ?? [];
    const least = offered.at(-1);
    this.reductions = [
      ...offered.map((one) => ({ cut, reduction: { ...reduction, ...one } })),
      ...cuts.map((one) => ({ cut: one, reduction })),
      ...(least === undefined ? [] : cuts.map((one) => ({ cut: one, reduction: least }))),
    ];
  }

  /** New documents come first, because the size of a history does not count their pages. */
  private async findShorter(
    tokensMax: number | undefined,
    ofFiles: Reduction | undefined,
  ): Promise<RequestShape<Cut> | undefined> {
    const { whole } = this;
    if (ofFiles !== undefined && whole.reduction.files === undefined)
      return { ...whole, reduction: ofFiles };
    const cut = await this.cutter?.shorten(whole.cut, tokensMax);
    return cut === undefined ? undefined : { ...whole, cut };
  }
}
