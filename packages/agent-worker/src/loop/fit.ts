/**
 * Selects the part of a history that goes into a request. If the whole history fits into the token
 * budget, that is all of it. Otherwise it is the oldest part, and the request asks the model to
 * summarize it. Pure.
 */
import {
  buildPrompt,
  type Dispatch,
  type FactsDelta,
  findParts,
  isShared,
  type LeftOut,
  limits,
  type Piece,
  type PromptMessage,
  redactForUser,
  renderEvents,
  renderOpening,
  type Selection,
} from "@triad/protocol";
import {
  CALL_REPORT_START,
  insertMemoryNotes,
  isReadersRound,
  type MemoryNote,
} from "@triad/protocol/internal";
import { beginningWithin, countTokens, fits } from "../core/index.ts";
import { countMessageTokens } from "../models/output-size.ts";
import type { Entry, History } from "./history.ts";
import type { ShownFacts } from "./remembered.ts";

/**
 * The largest shares of the history's token budget for one event and for a summary. So the newest
 * event and a summary always fit together.
 */
export const EVENT_SHARE = 0.7;
const SUMMARY_SHARE = 0.25;
/** The share of the budget for the newest events, which a summary does not cover. */
const KEPT_SHARE = 1 / 3;

/** What a smaller request leaves out, after the provider has rejected the whole one. */
export interface Omissions {
  readonly events: readonly LeftOut[];
  /** The last event whose thoughts are left out. */
  readonly thoughtsUpTo?: number;
  /** In place of `contextTokens`. */
  readonly tokens?: number;
  /** With `none`, the request never asks for a summary, whatever its size. */
  readonly summary?: "short" | "none";
}

export interface FittedHistory {
  readonly messages: PromptMessage[];
  readonly selection: Selection;
  /** The notes about the user, if the request has any. See `SentRequest`. */
  readonly known: string | undefined;
  /** The first event of those that a summary should leave as they are. */
  readonly keptFrom: number;
}

interface SizedEvent {
  readonly seq: number;
  readonly tokens: number;
}

type HistoryReader = Pick<
  Dispatch,
  "agent" | "task" | "steered" | "called" | "user" | "userFacts"
> &
  Pick<Selection, "omittedCalls"> &
  Partial<Pick<ShownFacts, "factChanges">>;

/** @param tokenBudget the tokens that the history may have */
export function fitHistory(
  history: History,
  reader: HistoryReader,
  model: string | undefined,
  tokenBudget: number,
  omitted?: Omissions,
): FittedHistory {
  const { selection, pieces, known, notes, opening, openingTokens } = measureHistory(
    history,
    reader,
    model,
    tokenBudget,
    omitted,
  );
  const end =
    omitted?.summary === "none" ? undefined : findSummaryEnd(pieces, tokenBudget, openingTokens);
  if (end === undefined)
    return {
      messages: buildPrompt(
        opening,
        insertMemoryNotes(pieces, notes, history.entries, selection),
        {},
      ),
      selection:
        notes.length === 0
          ? selection
          : { ...selection, memoryNotes: notes.map(({ after }) => after) },
      known: notes.length === 0 ? known : [known, ...notes.map(({ text }) => text)].join("\n"),
      keptFrom: 0,
    };
  // If an answer stays outside the summary, so does the hidden round before it, because the answer
  // is measured by that round. See `measureEvents`.
  const isHiddenRound = (seq: number): boolean =>
    history.entries.some(
      (entry) => entry.seq === seq && entry.type === "round" && entry.by === reader.agent,
    ) &&
    history.entries.some((entry) => entry.seq === seq + 1 && entry.type === "step") &&
    !pieces.some((piece) => piece.seq === seq);
  const summaryUpTo = isHiddenRound(end - 1) ? end - 1 : end;
  // A summary of several users' messages is shown to all of them, so it omits all private parts.
  const user = isShared(history.entries) ? undefined : selection.user;
  const summarySelection: Selection = {
    ...selection,
    user,
    summaryUpTo,
    ...(omitted?.summary === "short" ? { isShort: true } : {}),
  };
  const entries = redactForUser(history.entries, user);
  // Without the user's facts, because the summary stays in a conversation that other people may
  // share.
  const messages = buildPrompt(
    renderOpening(undefined, entries, summarySelection),
    user === selection.user ? pieces : renderEvents(entries, summarySelection),
    summarySelection,
  );
  return {
    messages,
    selection: summarySelection,
    known: undefined,
    keptFrom: pieces[countOverflow(pieces, tokenBudget * KEPT_SHARE)]?.seq ?? summaryUpTo,
  };
}

/** For a step that writes no summaries: the newest events that fit. */
export function selectNewestMessages(
  history: History,
  reader: HistoryReader,
  model: string | undefined,
  tokenBudget: number,
): PromptMessage[] {
  const { selection, pieces, known, opening, openingTokens } = measureHistory(
    history,
    reader,
    model,
    tokenBudget,
  );
  const first = countOverflow(pieces, tokenBudget - openingTokens);
  return buildPrompt(
    first === 0 ? opening : renderOpening(known, history.entries, { ...selection, isCut: true }),
    pieces.slice(first),
    {},
  );
}

/**
 * Renders the history and counts its tokens. Each of the `pieces` has the messages of one event,
 * and `opening` has the notes that come before them.
 *
 * The message of the running task is never cut. It counts only up to its share, or every round
 * would need a summary.
 */
function measureHistory(
  { entries, summary, isCut, markers }: History,
  {
    agent,
    task,
    steered,
    called,
    user,
    userFacts = {},
    factChanges = [],
    omittedCalls,
  }: HistoryReader,
  model: string | undefined,
  tokenBudget: number,
  { events: leftOut, thoughtsUpTo }: Omissions = { events: [] },
) {
  const [tokensMax, openingMax] = [
    Math.floor(tokenBudget * EVENT_SHARE),
    Math.floor(tokenBudget * SUMMARY_SHARE),
  ];
  const tooLong = entries.filter(
    (entry) => entry.tokens > tokensMax && !(entry.type === "opened" && entry.task === task),
  );
  const isSummaryCut =
    summary !== undefined && !fits(summary.text + (summary.request ?? ""), openingMax);
  const cuts = [
    ...tooLong.map((entry) => [entry.seq, findLengthPerText(entry, tokensMax)] as const),
    ...(isSummaryCut ? [[summary.seq, findFittingLength(summary.text, openingMax)] as const] : []),
  ];
  const selection: Selection = {
    agent,
    model,
    task,
    from: entries[0]?.seq ?? 1,
    to: entries.at(-1)?.seq ?? 0,
    ...(called === true ? { called: task } : {}),
    ...(markers && steered && { steered }),
    ...(entries.some(({ messages }) => messages.some(({ memoryOf }) => memoryOf !== undefined))
      ? { user }
      : {}),
    ...(cuts.length === 0 ? {} : { cuts: Object.fromEntries(cuts) }),
    ...(isCut ? { isCut } : {}),
    ...(leftOut.length === 0 ? {} : { leftOut }),
    ...(thoughtsUpTo !== undefined && { thoughtsUpTo }),
    ...(omittedCalls && { omittedCalls }),
  };
  const rendered = renderEvents(entries, selection);
  const sizes = measureEvents(entries, rendered, agent);
  const pieces: readonly (Piece & SizedEvent)[] = rendered.map((piece) => ({
    ...piece,
    tokens: Math.min(
      tokensMax,
      piece.isChanged === true ? countMessageTokens(piece.messages) : (sizes.get(piece.seq) ?? 0),
    ),
  }));
  const { known, notes } = describeMemory({ userFacts, factChanges }, openingMax);
  const opening = renderOpening(known, entries, selection);
  const openingTokens = opening.reduce(
    (sum, { content }) => sum + Math.min(openingMax, countTokens(content as string)),
    countNoteTokens(notes),
  );
  return { selection, pieces, known, notes, opening, openingTokens };
}

/**
 * Finds the rounds that are too long, and have a list of a subagent's calls. Cutting their texts may
 * remove that list, so they count as omitted. Only the rounds of other agents or models are cut.
 */
export function listCutReports(
  { entries }: History,
  reader: { readonly agent: string; readonly model: string },
  tokenBudget: number,
): readonly number[] {
  const hasReport = ({ messages }: Entry): boolean =>
    findParts(messages, "tool-result").some(({ output }) =>
      JSON.stringify(output.value ?? null).includes(CALL_REPORT_START),
    );
  return entries
    .filter((entry) => entry.tokens > Math.floor(tokenBudget * EVENT_SHARE))
    .filter((entry) => !isReadersRound(entry, reader) && hasReport(entry))
    .map(({ seq }) => seq);
}

const describeCut = (count: number): string => `… [${count} more characters are not shown]`;

function findFittingLength(text: string, tokensMax: number): number {
  return fits(text, tokensMax)
    ? text.length
    : beginningWithin(text, tokensMax, describeCut).lastIndexOf("… [");
}

/**
 * Returns the length to which the long texts of an event are cut. The texts share the event's
 * budget, and what a short one does not need goes to the others.
 */
function findLengthPerText({ messages }: Entry, tokensMax: number): number {
  const texts = [
    ...[...findParts(messages, "text"), ...findParts(messages, "note")].map(({ text }) => text),
    ...findParts(messages, "tool-call").map(({ input }) => JSON.stringify(input)),
    ...findParts(messages, "tool-result").map(({ output }) => JSON.stringify(output.value ?? null)),
  ];
  const long = texts.filter((text) => !fits(text, tokensMax / texts.length));
  const remainingTokens = texts.reduce(
    (tokens, text) => tokens - (long.includes(text) ? 0 : countTokens(text)),
    tokensMax,
  );
  return Math.min(
    Number.MAX_SAFE_INTEGER,
    ...long.map((text) => findFittingLength(text, Math.floor(remainingTokens / long.length))),
  );
}

/** If the notes would crowd out the history, the newest values stand at the top instead. */
function describeMemory(
  { userFacts, factChanges }: ShownFacts,
  tokensMax: number,
): { readonly known: string | undefined; readonly notes: readonly MemoryNote[] } {
  const notes = factChanges.map(({ after, facts }) => ({
    after,
    text: `What is remembered about this user has changed. These values are new, and replace earlier ones: ${formatFacts(facts)}`,
  }));
  if (notes.length > 0 && countNoteTokens(notes) > tokensMax) {
    const newest = Object.assign({}, userFacts, ...factChanges.map(({ facts }) => facts));
    return describeMemory({ userFacts: newest, factChanges: [] }, tokensMax);
  }
  if (Object.keys(userFacts).length === 0) return { known: undefined, notes };
  const text = `What is remembered about this user: ${formatFacts(userFacts)}`;
  const known = fits(text, tokensMax) ? text : beginningWithin(text, tokensMax, describeCut);
  return { known, notes };
}

const countNoteTokens = (notes: readonly MemoryNote[]): number =>
  notes.reduce((sum, { text }) => sum + countTokens(text), 0);

function formatFacts(facts: FactsDelta): string {
  const names = Object.keys(facts).sort();
  return JSON.stringify(
    Object.fromEntries(
      names.map((name) => [name.slice(limits.USER_FACT_PREFIX.length), facts[name]]),
    ),
  );
}

/** How many of the oldest pieces must go so that the others fit. The newest one always stays. */
export function countOverflow(pieces: readonly SizedEvent[], tokensMax: number): number {
  let remainingTokens = tokensMax;
  const last = pieces.findLastIndex(({ tokens }) => {
    remainingTokens -= tokens;
    return remainingTokens < 0;
  });
  return Math.max(0, Math.min(pieces.length - 1, last + 1));
}

/**
 * Returns the first event that the next summary does not cover, or undefined if no summary is
 * needed. An agent with a small context window needs several summaries for a history that an agent
 * with a larger one has left.
 */
export function findSummaryEnd(
  pieces: readonly SizedEvent[],
  tokenBudget: number,
  openingTokens: number,
): number | undefined {
  if (pieces.reduce((sum, { tokens }) => sum + tokens, openingTokens) <= tokenBudget)
    return undefined;
  const fittingCount =
    pieces.length - countOverflow(pieces.toReversed(), tokenBudget - openingTokens);
  const coveredCount = Math.min(countOverflow(pieces, tokenBudget * KEPT_SHARE), fittingCount);
  return coveredCount === 0 ? undefined : pieces[coveredCount]?.seq;
}

/**
 * Returns the tokens of each event. A model gets its own earlier answer as a round, but the answer
 * of a fallback model as the step's text. Both are measured as the round, so that a summary comes
 * at the same point whichever model has answered.
 */
function measureEvents(
  entries: readonly Entry[],
  rendered: readonly Piece[],
  agent: string,
): ReadonlyMap<number, number> {
  const renderedSeqs = new Set(rendered.map(({ seq }) => seq));
  return new Map(
    entries.map(({ seq, type, by, tokens }, i) => {
      const round = entries[i - 1];
      const replacesRound =
        type === "step" && by === agent && round?.type === "round" && !renderedSeqs.has(round.seq);
      return [seq, replacesRound ? Math.max(tokens, round.tokens) : tokens];
    }),
  );
}
