/**
 * Fits the rounds of a tool loop into the token budget of a request. A round is a model's response
 * with the results of its tool calls. Each round is counted and cut only once. Pure.
 *
 * - B1: A request only grows at its end until it no longer fits. So a provider's prompt cache
 *   serves all of it except the newest round.
 * - B2: Then one cut frees a lot of room: the newest rounds stay whole, older ones keep the
 *   beginning of their results, and the oldest are left out.
 * - B3: The cuts follow from the rounds alone, so every start of a step makes the same cuts.
 * - B4: A model imitates its earlier calls. So the arguments of a call are shortened only if their
 *   round does not fit by itself.
 */
import { beginningWithin, countTokens, fits } from "../core/index.ts";
import { DROPPED_CALLS_TOKENS, describeDroppedCalls, type EndedCall } from "./dropped-calls.ts";
import type { OutputContent } from "./output-size.ts";
import { countResultTokens, truncateResults, truncateToMinimum } from "./shown-text.ts";

/** After a cut, the rounds that stay whole take up to this share of the room for all rounds. */
const WHOLE_SHARE = 1 / 3;
/** The share of the room that is used after a cut. */
const KEPT_SHARE = 0.6;
/** The share of the room that older rounds get even if the newest round is very large. */
const OLDER_SHARE = 1 / 8;
/**
 * The least room for rounds, however long the rest of the request is. Without it, a model would
 * forget each call at once.
 */
const ROOM_SHARE_MIN = 1 / 4;
/** The tokens that a provider adds around a tool call and its result. */
const CALL_TOKENS = 40;
/** The tokens that are reserved for the note about rounds that are left out. */
const NOTE_TOKENS = 16;

/** A part of a model's answer, in the AI SDK's format. */
export interface ResponsePart {
  readonly type: string;
  readonly text?: string;
  readonly toolName?: string;
  readonly toolCallId?: string;
  readonly input?: unknown;
}

export interface SizedRound {
  /** The tokens of the model's answer. */
  readonly said: number;
  /** The round's tool calls, except those of `readOnly` tools. */
  readonly calls: readonly EndedCall[];
  readonly results: readonly OutputContent[];
}

/** A round, with the token counts that apply at its position in the request. */
export interface PlacedRound {
  /** Must be the same object in each request, because its cut versions are cached by identity. */
  readonly round: SizedRound;
  /** The tokens of everything that is never cut, up to the beginning of the next round. */
  readonly fixed: number;
  /** Each result may take a quarter of this. */
  readonly resultTokens: number;
}

/** What the model gets of a round. It is the same object until the round is cut. */
export interface FittedRound {
  /** The same objects where a result is shown in full. */
  readonly results: readonly OutputContent[];
  /** The token limit for the model's response, if that is too long. See `truncateParts`. */
  readonly responseTokensMax?: number;
  readonly tokens: number;
}

/** Returns undefined for each round that is left out. @param tokensMax for the whole request */
export function fitRounds(
  placed: readonly PlacedRound[],
  tokensMax: number,
): readonly (FittedRound | undefined)[] {
  const fitted: (FittedRound | undefined)[] = [];
  let tokens = 0;
  for (const { round, fixed, resultTokens } of placed) {
    const tokenBudget =
      Math.max(tokensMax - fixed, Math.floor(tokensMax * ROOM_SHARE_MIN)) - NOTE_TOKENS;
    const newest = memoize(round, `${tokenBudget} ${resultTokens}`, () =>
      fitNewestRound(round, tokenBudget, resultTokens),
    );
    fitted.push(newest);
    tokens += newest.tokens;
    const noteTokens = fitted[0] === undefined ? DROPPED_CALLS_TOKENS : 0;
    if (tokens + noteTokens > tokenBudget) tokens = compactRounds(fitted, placed, tokenBudget);
  }
  const firstWithResults = fitted.findIndex(
    (round) => round !== undefined && round.results.length > 0,
  );
  const droppedCount = fitted.findIndex((round) => round !== undefined);
  if (droppedCount > 0 && firstWithResults !== -1)
    fitted[firstWithResults] = addOmissionNote(
      fitted[firstWithResults] as FittedRound,
      placed.slice(0, droppedCount),
    );
  return fitted;
}

/** Makes the cut of rule B2 in this file's header. Returns the tokens of the rounds that remain. */
function compactRounds(
  fitted: (FittedRound | undefined)[],
  placed: readonly PlacedRound[],
  tokenBudget: number,
): number {
  let tokens = fitted.at(-1)?.tokens ?? 0;
  const keptMax = Math.min(
    tokenBudget,
    Math.max(tokenBudget * KEPT_SHARE, tokens + tokenBudget * OLDER_SHARE),
  );
  let staysWhole = true;
  for (let i = fitted.length - 2; fitted[i] !== undefined; i--) {
    const [before, { round }] = [fitted[i] as FittedRound, placed[i] as PlacedRound];
    staysWhole &&= tokens + before.tokens <= tokenBudget * WHOLE_SHARE;
    const after = staysWhole
      ? before
      : memoize(round, `brief ${before.responseTokensMax}`, () =>
          measureRound(round, truncateToMinimum(round.results), before.responseTokensMax),
        );
    if (tokens + after.tokens > keptMax) {
      fitted.fill(undefined, 0, i + 1);
      break;
    }
    fitted[i] = after;
    tokens += after.tokens;
  }
  return tokens;
}

function fitNewestRound(round: SizedRound, tokenBudget: number, resultTokens: number): FittedRound {
  const usual = measureRound(round, truncateResults(round.results, resultTokens));
  if (usual.tokens <= tokenBudget) return usual;
  const responseTokensMax = round.said > tokenBudget / 2 ? Math.floor(tokenBudget / 2) : undefined; // B4
  // Reserve room for the beginning of each result, which is shown even if the budget is used up.
  const minimumTokens = measureRound(
    round,
    truncateToMinimum(round.results),
    responseTokensMax,
  ).tokens;
  return measureRound(
    round,
    truncateResults(
      round.results,
      Math.max(0, Math.min(resultTokens, tokenBudget - minimumTokens)),
    ),
    responseTokensMax,
  );
}

function measureRound(
  { said: responseTokens }: SizedRound,
  results: readonly OutputContent[],
  responseTokensMax?: number,
): FittedRound {
  const tokens = results.reduce(
    (sum, result) => sum + countResultTokens(result),
    responseTokensMax ?? responseTokens,
  );
  return { results, tokens, ...(responseTokensMax === undefined ? {} : { responseTokensMax }) };
}

/**
 * Says which rounds were left out. The note is put into a tool result, because some providers
 * reject two messages of the same role in a row.
 */
function addOmissionNote(fitted: FittedRound, dropped: readonly PlacedRound[]): FittedRound {
  const droppedCount = dropped.length;
  return memoize(fitted, `after ${droppedCount}`, () => {
    const calls = describeDroppedCalls(dropped.flatMap(({ round }) => round.calls));
    const [{ text, files }, ...others] = fitted.results as readonly [
      OutputContent,
      ...OutputContent[],
    ];
    return {
      ...fitted,
      results: [
        { text: `[Earlier rounds (${droppedCount}) are no longer shown.${calls}]\n${text}`, files },
        ...others,
      ],
    };
  });
}

const versions = new WeakMap<object, Map<string, FittedRound>>();

function memoize(owner: object, name: string, make: () => FittedRound): FittedRound {
  const cache = versions.get(owner) ?? new Map<string, FittedRound>();
  const version = cache.get(name) ?? make();
  versions.set(owner, cache.set(name, version));
  return version;
}

const getPartText = ({ type, text = "", input }: ResponsePart): string =>
  type === "tool-call" ? (JSON.stringify(input) ?? "") : text;

const countCallOverhead = ({ type, toolName, toolCallId }: ResponsePart): number =>
  type === "tool-call" ? CALL_TOKENS + countTokens(`${toolName} ${toolCallId} ${toolCallId}`) : 0;

/** The size of a text, of reasoning, or of a tool call with its arguments. */
export const countPartTokens = (part: ResponsePart): number =>
  countTokens(getPartText(part)) + countCallOverhead(part);

/**
 * Shortens the texts and arguments of an answer. Reasoning stays, because providers check it
 * against its signature.
 */
export function truncateParts<T extends ResponsePart>(parts: readonly T[], tokensMax: number): T[] {
  const isTruncatable = ({ type }: ResponsePart): boolean =>
    type === "text" || type === "tool-call";
  const fixed = parts.reduce(
    (sum, part) => sum + (isTruncatable(part) ? countCallOverhead(part) : countPartTokens(part)),
    0,
  );
  const tokensPerPart = Math.max(
    NOTE_TOKENS,
    Math.floor((tokensMax - fixed) / parts.filter(isTruncatable).length),
  );
  const note = (missing: number): string => `\n[${missing} more characters are no longer shown.]`;
  return parts.map((part) => {
    const text = getPartText(part);
    if (!isTruncatable(part) || fits(text, tokensPerPart)) return part;
    if (part.type === "text") return { ...part, text: beginningWithin(text, tokensPerPart, note) };
    // Arguments must stay an object. Inside a string, their escaped quotes take twice the tokens.
    return {
      ...part,
      input: { beginning: beginningWithin(text, Math.floor(tokensPerPart / 2), note) },
    };
  });
}
