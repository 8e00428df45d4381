/**
 * The interface of a model, and the types of a request to it. A model is a `LanguageModelV4` of the
 * AI SDK. Triad also has its own forms of a request and a response, because the log stores them and
 * the scripts of tests get them.
 */

import type {
  LanguageModelV4,
  LanguageModelV4CallOptions,
  LanguageModelV4StreamPart,
} from "@ai-sdk/provider";
import { type Json, TriadError } from "@triad/protocol";
import type { ModelSettings, ToolChoice } from "./authoring/instructed-agent.ts";
import type { EarlierRounds } from "./tool-round.ts";

/** A tool that the model may ask for. Whoever asked the model calls it. */
export interface ToolSpec {
  /** The name by which the model calls it, such as `refund` or `transfer_to_billing`. */
  readonly name: string;
  /** What the model reads of it. A function has already become its text. */
  readonly description: string;
  /** A zod schema, or `jsonSchema(…)` of the AI SDK. */
  readonly inputSchema: unknown;
  /**
   * Other options of an AI SDK tool that go to its provider, by the SDK's names. For a tool that
   * the provider defines: all of them.
   */
  readonly more?: Readonly<Record<string, unknown>>;
}

export interface ModelRequest extends ModelSettings, EarlierRounds {
  /** The text that is asked. In the rounds of an agent with instructions, the task's input. */
  readonly prompt: string;
  /** The system prompt, such as the agent's instructions. */
  readonly system?: string;
  /** Key under which a replay model finds its recorded answer. */
  readonly key: string;
  /**
   * The same if the call is repeated, so that an endpoint that supports it does not do the work
   * twice.
   */
  readonly idempotencyKey?: string;
  /** What the model may call. Hand-offs and subagents are tools too. */
  readonly tools?: readonly ToolSpec[];
  /** The last of `messages` asks for an answer that fits the schema, after an answer in prose. */
  readonly isAskedAgain?: boolean;
  /** The model must answer now, without calling tools. */
  readonly toolsOver?: boolean;
  /** As in the AI SDK. `toolsOver` wins. */
  readonly toolChoice?: ToolChoice;
  /**
   * Schema of the answer: a zod schema or another Standard Schema. The system prompt describes it
   * in words as well.
   */
  readonly schema?: unknown;
  /**
   * The conversation in the AI SDK's format, instead of a prompt. `prompt` is then its last text.
   */
  readonly messages?: readonly Json[];
}

/** Why the answer is incomplete: it reached the token limit, or the provider withheld the rest. */
export type CutShort = "length" | "filter";

/** Returns one vector for each text. @throws TriadError TRIAD_MODEL_FAILED */
export type Embed = (
  texts: readonly string[],
  idempotencyKey: string,
  signal: AbortSignal,
) => Promise<{
  readonly vectors: readonly Float32Array[];
  readonly tokensIn: number;
  readonly tokensOut: number;
}>;

export interface Model {
  /** Provider and model name, for metrics and messages. */
  readonly label: string;
  /** Its calls reject with TRIAD_MODEL_FAILED or TRIAD_REPLAY_MISS. */
  readonly sdk: LanguageModelV4;
  /** Absent if the model has no vectors. */
  readonly embed?: Embed;
  /**
   * The model looks up recorded answers by the tool results, in files that may be old. So it gets
   * all rounds, cut by `truncateResults`.
   */
  readonly findsByResults?: true;
  /** Its adapter adds the files that a request names. */
  readonly seesFiles?: true;
}

/** What Triad asks a model. */
export interface Asked {
  readonly request: ModelRequest;
  /** The same request as feature level 3 made it, for recorded answers. Only the loop has one. */
  readonly released?: (() => ModelRequest) | undefined;
  /** Triad has made all messages of the request, so they need no check. */
  readonly isBuilt?: true;
  /**
   * The request is from a member of an ensemble. `released` then gives its form in release 0.5.0.
   */
  readonly isMember?: boolean;
  /** Gets the text of the answer while it arrives. */
  readonly onText?: ((piece: string) => void) | undefined;
  /** Gets the thoughts that come before the text, while they arrive. */
  readonly onThought?: ((piece: string) => void) | undefined;
  /** Gets each part of a stream as the model has sent it. */
  readonly onPart?: ((part: LanguageModelV4StreamPart) => void) | undefined;
  /**
   * Called with each piece of a stream that the model has written: text, a thought, or a part of a
   * call.
   */
  readonly onPiece?: (() => void) | undefined;
}

/**
 * `asked` is absent if an author's code calls the model through the AI SDK. Providers ignore it.
 */
export interface CallOptions extends LanguageModelV4CallOptions {
  readonly asked?: () => Asked;
}

/** A model that has only vectors. */
export function embeddingModel(label: string, embed: Embed): Model {
  const answersNothing = async (): Promise<never> => {
    throw new TriadError(
      "TRIAD_MODEL_FAILED",
      `${label} is an embedding model, which gives no answers`,
      { retryable: false },
    );
  };
  const about = {
    specificationVersion: "v4",
    provider: "triad",
    modelId: label,
    supportedUrls: {},
  } as const;
  return { label, sdk: { ...about, doGenerate: answersNothing, doStream: answersNothing }, embed };
}
