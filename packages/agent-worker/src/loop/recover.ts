/**
 * Chooses what to ask a model that has refused a request. The same request would be refused again,
 * and so would that of every later message. So each try has less, and the first that works is
 * remembered with its round.
 */
import { type LeftOut, messageOf, TriadError } from "@triad/protocol";
import type { ListedModel } from "../models/model-list.ts";
import type { BuildRequest, BuiltRequest } from "./build-request.ts";
import type { Omissions } from "./fit.ts";
import type { History } from "./history.ts";

interface Refusal {
  readonly why: string;
  /**
   * The provider says that the request has too many tokens. `limit`: how many it takes, if it says
   * so.
   */
  readonly tooLong?: { readonly limit: number | undefined };
}

interface Tried extends Refusal {
  readonly prepared: BuiltRequest;
}

const REFUSED: ReadonlySet<unknown> = new Set([400, 413, 422]);
export const TOO_LONG: RegExp =
  /context.(?:length|window|size|limit)|(?:prompt|input) is too long|too many (?:\w+ )?tokens|token count|maximum prompt length/i;
const LIMIT = /(?:(?:length|window|size|limit|allowed)(?: is| of|:)? \(?|> ?)(\d{3,})/i;
const WHY_LENGTH_MAX = 300;

/**
 * Undefined if a smaller request would not help.
 * @param takesAny whether each failure of the model counts
 */
function refusalIn(error: unknown, takesAny: boolean): Refusal | undefined {
  if (!(error instanceof TriadError) || error.code !== "TRIAD_MODEL_FAILED") return undefined;
  const { status, cutShort, isUnsupported, isBadSummary } = (error.details ?? {}) as Readonly<
    Record<string, unknown>
  >;
  const why = messageOf(error).slice(0, WHY_LENGTH_MAX).toWellFormed();
  if (status !== 429 && TOO_LONG.test(why))
    return { why, tooLong: { limit: Number(LIMIT.exec(why)?.[1]) || undefined } };
  return takesAny ||
    REFUSED.has(status) ||
    cutShort === "filter" ||
    isUnsupported === true ||
    isBadSummary === true
    ? { why }
    : undefined;
}

interface Course {
  prepared: BuiltRequest;
  /** The keys of the refused requests. */
  readonly refused: Set<string>;
  tries?: ReturnType<typeof tries>;
  why?: string;
}

/** The requests of one round, for each model of a list. */
export class Tries {
  private readonly courses = new Map<string | undefined, Course>();
  private readonly prepare: BuildRequest;
  private readonly history: History;
  private readonly isLastAttempt: boolean;

  constructor(prepare: BuildRequest, history: History, isLastAttempt: boolean) {
    this.isLastAttempt = isLastAttempt;
    this.prepare = prepare;
    this.history = history;
  }

  async next(model: string | undefined): Promise<BuiltRequest> {
    const course = this.courses.get(model) ?? {
      prepared: await this.prepare(model),
      refused: new Set(),
    };
    this.courses.set(model, course);
    return course.prepared;
  }

  whyOf(model: string | undefined): { readonly why?: string } {
    const { why } = this.courses.get(model) ?? {};
    return why === undefined ? {} : { why };
  }

  /** Returns the models for which there is another try. */
  async after(
    failures: readonly (readonly [ListedModel, unknown])[],
  ): Promise<readonly ListedModel[]> {
    const models: ListedModel[] = [];
    for (const [model, error] of failures)
      if (await this.goesOn(model.declared, error)) models.push(model);
    return models;
  }

  private async goesOn(model: string | undefined, error: unknown): Promise<boolean> {
    const course = this.courses.get(model);
    // If the provider is down, the request without the summary fails too, and nothing is lost.
    const refusal = refusalIn(
      error,
      course?.prepared.plan.summaryUpTo !== undefined && this.isLastAttempt,
    );
    if (course === undefined || refusal === undefined) return false;
    course.refused.add(course.prepared.plan.request);
    course.why ??= refusal.why;
    course.tries ??= tries(this.history, { ...refusal, prepared: course.prepared });
    // A try that leaves out nothing new counts as refused.
    while (course.refused.has(course.prepared.plan.request)) {
      const next = course.tries.next({ ...refusal, prepared: course.prepared });
      if (next.done === true) return false;
      course.prepared = await this.prepare(model, next.value);
    }
    return true;
  }
}

const SHRINKS_MAX = 4;
/** Tokens are only estimated, and the answer needs room too. */
const SAFE_SHARE = 0.75;
/** One refusal by chance must not make every later round need a summary. */
const GUESSED_TOKENS_MIN = 2_048;

/** Each `yield` is a try, and returns how that try has failed. */
function* tries(history: History, first: Tried): Generator<Omissions, void, Tried> {
  let tried = first;
  let base: Omissions = { events: [] };
  for (let i = 0; tried.tooLong !== undefined && i < SHRINKS_MAX; i++) {
    const size = tried.prepared.tokens();
    const { limit = size / 2 / SAFE_SHARE } = tried.tooLong;
    base = { events: [], tokens: Math.floor(Math.min(limit, size) * SAFE_SHARE) };
    tried = yield base;
  }
  const { plan, keptFrom } = tried.prepared;
  if (plan.summaryUpTo !== undefined) {
    tried = yield { ...base, summary: "short" };
    // The earlier summary stays.
    base = { ...base, events: [{ from: 1, to: keptFrom - 1, what: "all" }] };
    tried = yield { ...base, summary: "none" };
  }
  const tokens =
    base.tokens ?? Math.max(GUESSED_TOKENS_MIN, Math.floor(tried.prepared.tokens() * SAFE_SHARE));
  for (const { events, isOfSize } of suspects(history))
    yield {
      ...base,
      ...(isOfSize === true ? { tokens } : {}),
      events: [...base.events, ...events],
      summary: "none",
    };
}

/** The smallest loss comes first. */
function suspects({
  entries,
}: History): readonly { readonly events: readonly LeftOut[]; readonly isOfSize?: true }[] {
  const [first, to] = [entries[0]?.seq ?? 1, entries.at(-1)?.seq ?? 0];
  // No model has read what came after the last answer, nor the results of the last round.
  const last = entries.findLast(
    ({ type, messages }) =>
      type === "step" || (type === "round" && messages.some(({ role }) => role === "assistant")),
  );
  const answered = last?.seq ?? first;
  const ended = entries.find(({ seq }) => seq === answered + 1)?.type === "ended" ? 1 : 0;
  const unread = last?.type === "step" ? answered + 1 + ended : answered;
  const allFiles: LeftOut = { from: first, to, what: "files" };
  const olderHalf: LeftOut = {
    from: first,
    to: Math.floor((first + answered - 1) / 2),
    what: "contents",
  };
  const newest: LeftOut = {
    from: last?.type === "step" ? answered - 1 : answered,
    to,
    what: "contents",
  };
  return [
    { events: [{ from: unread, to, what: "files" }] },
    // A model has taken these before. So if this works, the cause was the size.
    { events: [olderHalf], isOfSize: true },
    { events: [{ from: unread, to, what: "contents" }] },
    { events: [allFiles] },
    { events: [allFiles, newest] },
    { events: [allFiles, newest, olderHalf] },
    { events: [{ from: 0, to, what: "all" }] },
  ];
}
