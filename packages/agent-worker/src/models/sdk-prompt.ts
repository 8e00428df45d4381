/**
 * Reads the prompts that a step sends through `turn.model`, and fits them into the token budget.
 * The AI SDK creates all messages anew for each round. So this file recognizes a message that an
 * earlier prompt had at the same position, and does not convert, count, cut or hash it again.
 */
import type { LanguageModelV4CallOptions, LanguageModelV4Message } from "@ai-sdk/provider";
import { countTokens, garbledAt, textsIn } from "../core/index.ts";
import type { InputPart } from "../effects/call.ts";
import { stringifyWithBytes } from "../tools/json-value.ts";
import type { EndedCall } from "./dropped-calls.ts";
import {
  FILE_TOKENS,
  type Output,
  type OutputContent,
  readOutputContent,
  replaceOutputContent,
} from "./output-size.ts";
import { copyPlainValue, isSame } from "./plain-copy.ts";
import {
  countPartTokens,
  type FittedRound,
  fitRounds,
  type PlacedRound,
  type ResponsePart,
  type SizedRound,
  truncateParts,
} from "./round-budget.ts";

type Message = LanguageModelV4Message;

/**
 * How many different messages are remembered for each position. Loops that run side by side need
 * one each.
 */
const VARIANTS_MAX = 32;
/** Searching a longer tool message for times and random values would block the thread. */
const SEARCHED_LENGTH_MAX = 262_144;

export interface ReadPrompt {
  /** What identifies the call in a replay, with one item for each message. */
  readonly parts: readonly InputPart[];
  /** The messages that were read in the wrong encoding. */
  readonly garbled: readonly unknown[];
  /** The prompt within the budget. */
  fitted(): Message[];
  fittedAsJson(): readonly unknown[];
}

export class SdkPrompts {
  /** The names of the tools that `turn.tools` has got with `readOnly`. */
  readonly readOnlyTools: Set<string> = new Set();
  /**
   * The messages of earlier prompts, by their position. The latest at each position comes first.
   */
  private readonly messagesByPosition: KnownMessage[][] = [];
  private tools: { readonly copy: unknown; readonly tokens: number } = {
    copy: undefined,
    tokens: 0,
  };

  read(options: LanguageModelV4CallOptions, tokensMax: number): ReadPrompt {
    const messages = options.prompt.map((message, at) => this.recognizeMessage(message, at));
    let fittedMessages: readonly (KnownMessage | undefined)[] | undefined;
    const fitToBudget = (): readonly (KnownMessage | undefined)[] => {
      fittedMessages ??= messages.some(({ copy }) => copy.role === "tool")
        ? fitMessages(messages, this.countToolTokens(options), tokensMax, this.readOnlyTools)
        : messages;
      return fittedMessages;
    };
    return {
      parts: messages.map(({ part }) => part),
      garbled: messages.filter(({ isGarbled }) => isGarbled).map(({ part }) => part.value),
      // A model may modify the prompt that it gets, so it never gets the cached copies themselves.
      fitted: () =>
        fitToBudget().flatMap(
          (known, at) =>
            (known === messages[at] ? options.prompt[at] : copyPlainValue(known?.copy)) ?? [],
        ),
      fittedAsJson: () => fitToBudget().flatMap((known) => known?.part.value ?? []),
    };
  }

  private recognizeMessage(message: Message, at: number): KnownMessage {
    const variants = this.messagesByPosition[at] ?? [];
    const known =
      variants.find(({ copy }) => isSame(copy, message)) ??
      new KnownMessage(copyPlainValue(message));
    if (variants[0] !== known)
      this.messagesByPosition[at] = [known, ...variants.filter((other) => other !== known)].slice(
        0,
        VARIANTS_MAX,
      );
    return known;
  }

  private countToolTokens({ tools, responseFormat }: LanguageModelV4CallOptions): number {
    const definitions = [tools, responseFormat];
    if (!isSame(this.tools.copy, definitions))
      this.tools = {
        copy: copyPlainValue(definitions),
        tokens: countTokens(JSON.stringify(definitions)),
      };
    return this.tools.tokens;
  }
}

/** A copy of a message, which caches its serialized form and its token count. */
class KnownMessage {
  readonly copy: Message;
  readonly part: InputPart;
  readonly isGarbled: boolean;
  /** The round that this message ends, and its messages. */
  ends: { readonly messages: readonly KnownMessage[]; readonly round: SizedRound } | undefined;
  private cachedTokens: number | undefined;

  constructor(copy: Message) {
    const text = stringifyWithBytes(copy);
    const value = JSON.parse(text) as unknown;
    this.copy = copy;
    this.part = { value, isExact: copy.role === "tool" && text.length > SEARCHED_LENGTH_MAX };
    this.isGarbled = garbledAt(textsIn(value)) >= 0;
  }

  /** Don't use this for a tool message, whose results are counted after they have been cut. */
  get tokens(): number {
    const { content } = this.copy;
    this.cachedTokens ??=
      typeof content === "string"
        ? countTokens(content)
        : (content as readonly ResponsePart[]).reduce(
            (sum, part) => sum + countPromptPart(part),
            0,
          );
    return this.cachedTokens;
  }
}

function countPromptPart(part: ResponsePart & { readonly output?: Output }): number {
  if (part.type.endsWith("file")) return FILE_TOKENS;
  if (part.output === undefined) return countPartTokens(part);
  // The result of a tool that the provider has run.
  const { text, files } = readOutputContent(part.output);
  return countTokens(text) + files * FILE_TOKENS;
}

/**
 * For each message: itself, a shorter one, or undefined if it is left out. A round is an answer and
 * the tool messages after it.
 */
function fitMessages(
  messages: readonly KnownMessage[],
  toolTokens: number,
  tokensMax: number,
  readOnlyTools: ReadonlySet<string>,
): readonly (KnownMessage | undefined)[] {
  const rounds: (PlacedRound & {
    fixed: number;
    readonly from: number;
    readonly own: readonly KnownMessage[];
  })[] = [];
  // The tokens of the messages outside of rounds, which are never cut.
  let fixed = 0;
  for (let from = 0; from < messages.length; ) {
    const first = messages[from] as KnownMessage;
    let end = from + 1;
    if (first.copy.role === "assistant") while (messages[end]?.copy.role === "tool") end++;
    const roundMessages = messages.slice(from, end);
    if (roundMessages.at(-1)?.copy.role === "tool")
      rounds.push({
        from,
        own: roundMessages,
        round: measureRound(roundMessages, readOnlyTools),
        fixed,
        resultTokens: Math.max(0, tokensMax - fixed),
      });
    else fixed += first.tokens;
    const newest = rounds.at(-1);
    if (newest !== undefined) newest.fixed = fixed + toolTokens;
    from = end;
  }
  const fitted: (KnownMessage | undefined)[] = [...messages];
  for (const [i, version] of fitRounds(rounds, tokensMax).entries()) {
    const { from, own: roundMessages, round } = rounds[i] as (typeof rounds)[number];
    fitted.splice(
      from,
      roundMessages.length,
      ...(version === undefined
        ? roundMessages.map(() => undefined)
        : truncateRound(roundMessages, round, version)),
    );
  }
  return fitted;
}

function readCalls({ copy }: KnownMessage): readonly EndedCall[] {
  if (copy.role !== "tool") return [];
  return copy.content.flatMap((part) => {
    if (part.type !== "tool-result") return [];
    const hasReturned = ["text", "json", "content"].includes(part.output.type);
    return { name: part.toolName, error: hasReturned ? undefined : JSON.stringify(part.output) };
  });
}

const readResults = ({ copy }: KnownMessage): readonly OutputContent[] =>
  copy.role === "tool"
    ? copy.content.flatMap((part) =>
        part.type === "tool-result" ? [readOutputContent(part.output)] : [],
      )
    : [];

function measureRound(
  messages: readonly KnownMessage[],
  readOnlyTools: ReadonlySet<string>,
): SizedRound {
  const last = messages.at(-1) as KnownMessage;
  if (
    last.ends?.messages.length !== messages.length ||
    last.ends.messages.some((message, i) => message !== messages[i])
  ) {
    const responseTokens = messages.reduce(
      (sum, message) => sum + (message.copy.role === "tool" ? 0 : message.tokens),
      0,
    );
    last.ends = {
      messages,
      round: {
        said: responseTokens,
        results: messages.flatMap(readResults),
        calls: messages.flatMap(readCalls).filter(({ name }) => !readOnlyTools.has(name)),
      },
    };
  }
  return last.ends.round;
}

const truncationCache = new WeakMap<FittedRound, readonly KnownMessage[]>();

function truncateRound(
  messages: readonly KnownMessage[],
  round: SizedRound,
  fitted: FittedRound,
): readonly KnownMessage[] {
  const cached = truncationCache.get(fitted);
  if (cached !== undefined) return cached;
  let at = 0;
  const truncated = messages.map((known) => {
    const { copy } = known;
    if (copy.role === "assistant" && fitted.responseTokensMax !== undefined)
      return new KnownMessage({
        ...copy,
        content: truncateParts(copy.content, fitted.responseTokensMax),
      });
    if (copy.role !== "tool") return known;
    const content = copy.content.map((part) => {
      if (part.type !== "tool-result") return part;
      const result = fitted.results[at] as OutputContent;
      return result === round.results[at++]
        ? part
        : { ...part, output: replaceOutputContent(part.output, result) as typeof part.output };
    });
    return content.every((part, i) => part === copy.content[i])
      ? known
      : new KnownMessage({ ...copy, content });
  });
  truncationCache.set(fitted, truncated);
  return truncated;
}
