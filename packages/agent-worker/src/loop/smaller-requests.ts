/**
 * Builds versions of a round's request with less history, for a model that has rejected the whole
 * request. core/failures/policy.ts decides which one is sent. What the accepted version has left
 * out is stored with the round, because the request for every later message would be rejected too.
 */
import type { LeftOut, Selection } from "@triad/protocol";
import { hasThoughts } from "@triad/protocol/internal";
import type { HistoryCutter } from "../models/request-forms.ts";
import type { BuildRequest, BuiltRequest } from "./build-request.ts";
import type { Omissions } from "./fit.ts";
import type { History } from "./history.ts";

/**
 * The share of a model's limit to aim for. Tokens are only estimated, and the response needs room.
 */
const SAFE_SHARE = 0.75;
/**
 * The lowest limit that is guessed, so that a wrong guess does not make each round need a summary.
 */
const GUESSED_TOKENS_MIN = 2_048;

type ModelName = string | undefined;

export class SmallerRequests {
  private readonly wholeRequests = new Map<ModelName, Promise<BuiltRequest>>();
  private readonly build: BuildRequest;
  private readonly history: History;
  private readonly isLastChance: boolean;
  private readonly task: string;

  /** @param isLastChance if the call fails, so does the task */
  constructor(build: BuildRequest, history: History, isLastChance: boolean, task: string) {
    this.task = task;
    this.build = build;
    this.history = history;
    this.isLastChance = isLastChance;
  }

  buildWhole(model: ModelName): Promise<BuiltRequest> {
    const request = this.wholeRequests.get(model) ?? this.build(model);
    this.wholeRequests.set(model, request);
    return request;
  }

  /**
   * In these callbacks, `cut` is a request that is already smaller, or undefined for the original.
   * `plan.less` says what a request leaves out, and `plan.request` is its digest.
   */
  createCutter(model: ModelName): HistoryCutter<BuiltRequest> {
    const getRequestOrOriginal = async (cut?: BuiltRequest): Promise<BuiltRequest> =>
      cut ?? this.buildWhole(model);
    return {
      shorten: async (cut, tokensMax) =>
        this.shorten(model, await getRequestOrOriginal(cut), tokensMax),
      summarize: async (cut) => this.summarize(model, await getRequestOrOriginal(cut)),
      suggestsTooLarge: ({ plan }) => plan.less?.tokens !== undefined,
      reduce: async (cut, keepsTask) =>
        this.reduce(model, await getRequestOrOriginal(cut), keepsTask),
      // If the provider is down, the request without the summary fails too, and nothing is lost.
      canBeSkipped: async (cut) =>
        this.isLastChance && (await getRequestOrOriginal(cut)).plan.summaryUpTo !== undefined,
    };
  }

  /**
   * For a request that was too long: builds it with a token budget below the provider's limit, or
   * with half its size if that limit is unknown. Undefined if that changes nothing.
   */
  private async shorten(
    model: ModelName,
    rejected: BuiltRequest,
    tokensMax: number | undefined,
  ): Promise<BuiltRequest | undefined> {
    const size = rejected.tokens();
    const tokens = tokensMax === undefined ? size / 2 : Math.min(tokensMax, size) * SAFE_SHARE;
    const shorter = await this.build(model, { events: [], tokens: Math.floor(tokens) });
    return shorter.plan.request === rejected.plan.request ? undefined : shorter;
  }

  /**
   * Lowers the token budget so that the request asks for a summary of the history. Undefined if no
   * such request is smaller without truncating more messages.
   */
  private async summarize(
    model: ModelName,
    rejected: BuiltRequest,
  ): Promise<BuiltRequest | undefined> {
    for (const share of [0.5, SAFE_SHARE]) {
      const tokens = Math.max(GUESSED_TOKENS_MIN, Math.floor(rejected.tokens() * share));
      const summary = await this.build(model, { events: [], tokens });
      const isSmaller =
        summary.plan.summaryUpTo !== undefined && summary.tokens() < rejected.tokens();
      if (isSmaller && countTruncatedEvents(summary) <= countTruncatedEvents(rejected))
        return summary;
    }
    return undefined;
  }

  /**
   * For a rejection with an unknown cause: lists requests that leave out more and more of the
   * history.
   * @param keepsTask leave out only events from before the current task
   */
  private async reduce(
    model: ModelName,
    rejected: BuiltRequest,
    keepsTask: boolean,
  ): Promise<readonly BuiltRequest[]> {
    const seenDigests = new Set([rejected.plan.request]);
    const requests: BuiltRequest[] = [];
    const taskStartSeq = this.history.entries.find(({ task }) => task === this.task)?.seq ?? 0;
    const all = [
      ...omitThoughts(this.history, rejected, taskStartSeq),
      ...listOmissions(this.history, rejected),
    ];
    const omissions = keepsTask ? all.map((one) => limitToEventsBefore(one, taskStartSeq)) : all;
    for (const omitted of omissions) {
      const request = await this.build(model, omitted);
      const key = request.plan.request;
      // The smallest request must be the last one, even if it equals an earlier one.
      const isSmallest =
        omitted === omissions.at(-1) && key !== (requests.at(-1) ?? rejected).plan.request;
      if (!seenDigests.has(key) || isSmallest) requests.push(request);
      seenDigests.add(key);
    }
    return requests;
  }
}

/** Limits the omitted events to those before `seq`, and drops the lowered token budget. */
function limitToEventsBefore({ tokens: _, events, ...rest }: Omissions, seq: number): Omissions {
  const earlier = events.filter(({ from }) => from < seq);
  return { ...rest, events: earlier.map((one) => ({ ...one, to: Math.min(one.to, seq - 1) })) };
}

function countTruncatedEvents({ sent }: BuiltRequest): number {
  return Object.keys((JSON.parse(sent.selection) as Selection).cuts ?? {}).length;
}

/**
 * Leaving out the model's reasoning is the smallest loss, first that of earlier tasks. A provider
 * may bind reasoning to an account, and reject it with any error message.
 */
function omitThoughts(
  { entries }: History,
  { plan }: BuiltRequest,
  taskStartSeq: number,
): readonly Omissions[] {
  const seqs = entries.filter(hasThoughts).map(({ seq }) => seq);
  const ends = new Set([seqs.findLast((seq) => seq < taskStartSeq), seqs.at(-1)]);
  return [...ends]
    .filter((seq) => seq !== undefined)
    .map((thoughtsUpTo) => ({ events: [], ...plan.less, thoughtsUpTo }));
}

/** The smallest loss comes first. */
function listOmissions(history: History, rejected: BuiltRequest): readonly Omissions[] {
  const { less: currentOmissions = { events: [] }, summaryUpTo } = rejected.plan;
  const isSummary = summaryUpTo !== undefined;
  // If the rejected request asked for a summary, the alternative is to drop the events that it
  // would have covered. An earlier summary stays.
  const unsummarized: readonly LeftOut[] = isSummary
    ? [{ from: 1, to: rejected.keptFrom - 1, what: "all" }]
    : [];
  const withoutSummary: Omissions = { ...currentOmissions, events: unsummarized, summary: "none" };
  const tokens =
    currentOmissions.tokens ??
    Math.max(GUESSED_TOKENS_MIN, Math.floor(rejected.tokens() * SAFE_SHARE));
  const withoutSuspects = listSuspects(history).map(({ events, suggestsTooLarge }) => ({
    ...withoutSummary,
    ...(suggestsTooLarge && { tokens }),
    events: [...unsummarized, ...events],
  }));
  return isSummary
    ? [{ ...currentOmissions, summary: "short" }, withoutSummary, ...withoutSuspects]
    : withoutSuspects;
}

/** Lists the sets of events that may have caused the rejection. The smallest loss comes first. */
function listSuspects({
  entries,
}: History): readonly { readonly events: readonly LeftOut[]; readonly suggestsTooLarge?: true }[] {
  const [first, to] = [entries[0]?.seq ?? 1, entries.at(-1)?.seq ?? 0];
  // No model has read what came after the last answer, nor the results of the last round.
  const lastResponseEvent = entries.findLast(
    ({ type, messages }) =>
      type === "step" || (type === "round" && messages.some(({ role }) => role === "assistant")),
  );
  const lastAnswerSeq = lastResponseEvent?.seq ?? first;
  const endEventCount =
    entries.find(({ seq }) => seq === lastAnswerSeq + 1)?.type === "ended" ? 1 : 0;
  const firstUnreadSeq =
    lastResponseEvent?.type === "step" ? lastAnswerSeq + 1 + endEventCount : lastAnswerSeq;
  const allFiles: LeftOut = { from: first, to, what: "files" };
  const olderHalf: LeftOut = {
    from: first,
    to: Math.floor((first + lastAnswerSeq - 1) / 2),
    what: "contents",
  };
  const newest: LeftOut = {
    from: lastResponseEvent?.type === "step" ? lastAnswerSeq - 1 : lastAnswerSeq,
    to,
    what: "contents",
  };
  return [
    { events: [{ from: firstUnreadSeq, to, what: "files" }] },
    // A model has accepted these events before. So if this works, the cause was the size.
    { events: [olderHalf], suggestsTooLarge: true },
    { events: [{ from: firstUnreadSeq, to, what: "contents" }] },
    { events: [allFiles] },
    { events: [allFiles, newest] },
    // The provider may reject a tool call itself, and not only its result.
    { events: [{ ...newest, what: "all" }] },
    { events: [allFiles, newest, olderHalf] },
    { events: [{ from: 0, to, what: "all" }] },
  ];
}
