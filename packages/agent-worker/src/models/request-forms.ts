/**
 * Keeps the versions of a request that one model call can fall back on when the provider rejects
 * it. Without them, one oversized history or one unreadable file would fail every later message of
 * a conversation. This file only prepares the versions. core/failures/policy.ts decides which one
 * to send, and model-retries.ts sends it.
 *
 * - The *whole* request is the one that the call sends first.
 * - A *shorter* request has fewer tokens. For example, it asks for a summary of the history. It
 *   can replace the whole request for the rest of the call, up to SHORTENINGS_MAX times.
 * - A *reduction* leaves out a part that may have caused the rejection, such as one file. The
 *   policy names the reductions by their index, and the one that loses the least comes first.
 *
 * At first there is only the whole request. These methods change that:
 *
 * | method               | whole request       | shorter request     | reductions               |
 * | -------------------- | ------------------- | ------------------- | ------------------------ |
 * | `planAfterRejection` | stays               | set, if too long    | set, if neither exists   |
 * | `planSummary`        | stays               | set                 | stay                     |
 * | `shorten`            | becomes the shorter | dropped             | dropped                  |
 * | `discardPlan`        | stays               | dropped             | dropped                  |
 */
import type { Failure } from "../core/failures/classify.ts";
import type { RequestForm } from "../core/failures/policy.ts";
import type { AdapterTry, Reduction } from "./reductions.ts";

/**
 * Builds requests with less of a conversation's history, for one model. `Cut` is the type of such a
 * request. Each method starts from `cut`, which is a request that the cutter has returned before,
 * or undefined for the original request.
 */
export interface HistoryCutter<Cut> {
  /**
   * Returns a request with fewer tokens, which may be a request for a summary of the history.
   * Undefined if there is none.
   * @param tokensMax the model's limit, if the provider's error has named it
   */
  shorten(cut: Cut | undefined, tokensMax: number | undefined): Promise<Cut | undefined>;
  /** Returns a smaller request for a summary that truncates no message, if there is one. */
  summarize(cut: Cut | undefined): Promise<Cut | undefined>;
  /**
   * Returns requests that each leave something out, the one that loses the least first.
   * @param keepsTask leave out nothing of the running task, because the model might repeat its work
   */
  reduce(cut: Cut | undefined, keepsTask: boolean): Promise<readonly Cut[]>;
  /** Whether a response to this reduced request suggests that the whole one was just too large. */
  suggestsTooLarge(cut: Cut): boolean;
  /** Whether the task should go on without this request, such as a summary, rather than fail. */
  canBeSkipped(cut: Cut | undefined): Promise<boolean>;
}

/** One version of the request. It can differ from the original in two independent ways. */
export interface RequestVersion<Cut> {
  /** The request with less history. Undefined if it has all of it. */
  readonly cut: Cut | undefined;
  /** What the model's adapter leaves out when it sends the request, such as files. */
  readonly reduction: Reduction;
}

const SHORTENINGS_MAX = 4;

export class RequestForms<Cut> {
  /** Undefined if the request has no history to cut, like that for an embedding. */
  private readonly cutter: HistoryCutter<Cut> | undefined;
  private whole: RequestVersion<Cut> = { cut: undefined, reduction: {} };
  private shorter: RequestVersion<Cut> | undefined;
  private reductions: readonly RequestVersion<Cut>[] = [];
  private timesShortened = 0;

  constructor(cutter: HistoryCutter<Cut> | undefined) {
    this.cutter = cutter;
  }

  get reductionCount(): number {
    return this.reductions.length;
  }

  get canShorten(): boolean {
    return this.shorter !== undefined;
  }

  /**
   * The index of the reduction that only drops old messages. If the model accepts that one, the
   * policy shortens the request instead, because a summary keeps what those messages said.
   * Undefined if no shorter request is planned, or if the request was shortened before.
   */
  get summarizableForm(): number | undefined {
    if (!this.canShorten || this.timesShortened > 0) return undefined;
    const index = this.reductions.findIndex(
      ({ cut }) => cut !== undefined && this.cutter?.suggestsTooLarge(cut),
    );
    return index < 0 ? undefined : index;
  }

  get(form: RequestForm): RequestVersion<Cut> {
    return form === "whole" ? this.whole : (this.reductions[form] as RequestVersion<Cut>);
  }

  /** See `HistoryCutter.canBeSkipped`. */
  async canBeSkipped(form: RequestForm): Promise<boolean> {
    return (await this.cutter?.canBeSkipped(this.get(form).cut)) === true;
  }

  /**
   * Prepares other versions after the provider has rejected the whole request. Reductions that are
   * already planned stay as they are, because the policy remembers them by their index.
   * The second argument has what the model's adapters suggest leaving out.
   */
  async planAfterRejection(failure: Failure, { offered, shortened }: AdapterTry): Promise<void> {
    if (failure.kind === "tooLong" && this.timesShortened < SHORTENINGS_MAX) {
      this.shorter = await this.findShorter(failure.tokensMax, shortened);
    }
    if (this.canShorten || this.reductionCount > 0) return;
    this.reductions = await this.listReductions(failure, offered);
  }

  /** Prepares a summary for a request that may be too large, although no error has said so. */
  async planSummary(): Promise<void> {
    if (this.timesShortened >= SHORTENINGS_MAX) return;
    const cut = await this.cutter?.summarize(this.whole.cut);
    if (cut !== undefined) this.shorter = { ...this.whole, cut };
  }

  /** Makes the shorter request the whole one from now on. */
  shorten(): void {
    this.whole = this.shorter ?? this.whole;
    this.discardPlan();
    this.timesShortened++;
  }

  discardPlan(): void {
    this.shorter = undefined;
    this.reductions = [];
  }

  /**
   * Shortens new documents first, and the history only after that. The estimated size of a history
   * does not include the pages of documents, so those are the more likely cause.
   */
  private async findShorter(
    tokensMax: number | undefined,
    shortenedDocuments: Reduction | undefined,
  ): Promise<RequestVersion<Cut> | undefined> {
    const { whole } = this;
    if (shortenedDocuments !== undefined && whole.reduction.files === undefined) {
      return { ...whole, reduction: shortenedDocuments };
    }
    const cut = await this.cutter?.shorten(whole.cut, tokensMax);
    return cut === undefined ? undefined : { ...whole, cut };
  }

  /**
   * First come the adapters' suggestions, then the cuts of the history, and last each of those cuts
   * combined with the suggestion that leaves out the most.
   */
  private async listReductions(
    { kind, isOfAccess = false }: Failure,
    suggestions: readonly Reduction[],
  ): Promise<readonly RequestVersion<Cut>[]> {
    const { whole } = this;
    const mayCutHistory =
      kind === "refused" || kind === "tooLong" || (await this.canBeSkipped("whole"));
    // An error that speaks only of the API key or the credit is too weak a reason to hide the
    // running task's own work from the model.
    const keepsTask = isOfAccess;
    const cuts = mayCutHistory ? ((await this.cutter?.reduce(whole.cut, keepsTask)) ?? []) : [];
    const largest = suggestions.at(-1);
    return [
      ...suggestions.map((suggestion) => ({
        cut: whole.cut,
        reduction: { ...whole.reduction, ...suggestion },
      })),
      ...cuts.map((cut) => ({ cut, reduction: whole.reduction })),
      ...(largest === undefined ? [] : cuts.map((cut) => ({ cut, reduction: largest }))),
    ];
  }
}
