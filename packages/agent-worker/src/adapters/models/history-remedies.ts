/**
 * Works around the rules that some providers have about a message history, and that can't be known
 * beforehand. For example, Mistral's models accept no user message right after a tool result. If a
 * rejection names such a rule, the request is sent once more in a form that follows it. A thread
 * remembers what a model needs, so the rejection comes only once.
 */
import {
  APICallError,
  type LanguageModelV4CallOptions,
  type LanguageModelV4Message,
} from "@ai-sdk/provider";
import { BoundedMap } from "@triad/protocol";
import type { LanguageModelMiddleware } from "ai";
import { findThought, withoutThinking } from "./signed-thinking.ts";
import { inlineStoredItems } from "./stored-items.ts";

type Options = LanguageModelV4CallOptions;
type Said = Extract<LanguageModelV4Message, { role: "assistant" }>;

interface Remedy {
  /** Matches the message of the rejection. */
  readonly says: RegExp;
  /** Another status that the rejection may have, besides the usual ones. */
  readonly status?: number;
  /** Returns the same request if it already follows the rule. */
  mend(params: Options): Options;
  /** The remedy is not remembered, because the fault is in this history and not in the model. */
  readonly isOnce?: true;
}

function eachAnswer(params: Options, change: (said: Said) => Said): Options {
  const prompt = params.prompt.map((message) =>
    message.role === "assistant" ? change(message) : message,
  );
  return prompt.every((message, i) => message === params.prompt[i])
    ? params
    : { ...params, prompt };
}

const hasReasoning = ({ content, providerOptions }: Said): boolean =>
  content.some((part) => part.type === "reasoning" && part.text !== "") ||
  providerOptions?.["openaiCompatible"]?.["reasoning_content"] !== undefined;

const NO_FIELD =
  /unsupported|not (?:supported|permitted|allowed)|unknown|unrecognized|unexpected|extra/i;

const REMEDIES: readonly Remedy[] = [
  {
    says: /\bitems?\b.*(?:not found|expired)/i,
    status: 404,
    isOnce: true,
    mend: (params) => eachAnswer(params, inlineStoredItems),
  },
  {
    says: /signature|thinking/i,
    isOnce: true,
    mend: (params) => (params.prompt.some(findThought) ? withoutThinking(params) : params),
  },
  // Some endpoints send reasoning, but reject it in a later request.
  {
    says: new RegExp(`^(?=.*reasoning)(?=.*(?:${NO_FIELD.source}))`, "is"),
    mend: (params) =>
      eachAnswer(params, (said) =>
        hasReasoning(said)
          ? { role: "assistant", content: said.content.filter(({ type }) => type !== "reasoning") }
          : said,
      ),
  },
  // DeepSeek wants the field in every answer, also in those of other models and of earlier
  // releases.
  {
    says: new RegExp(`^(?=.*reasoning_content)(?!.*(?:${NO_FIELD.source}))`, "is"),
    mend: (params) =>
      eachAnswer(params, (said) =>
        hasReasoning(said)
          ? said
          : {
              ...said,
              providerOptions: {
                ...said.providerOptions,
                openaiCompatible: { reasoning_content: "" },
              },
            },
      ),
  },
  // Mistral's models take no message of a user right after a tool's result.
  {
    says: /after role|must alternate|role.*order/i,
    mend: (params) => {
      const prompt = params.prompt.flatMap((message, i): LanguageModelV4Message[] =>
        message.role === "user" && params.prompt[i - 1]?.role === "tool"
          ? [{ role: "assistant", content: [{ type: "text", text: "Noted." }] }, message]
          : [message],
      );
      return prompt.length === params.prompt.length ? params : { ...params, prompt };
    },
  },
  // A history may have calls of tools that only another agent has, so these are declared too. A new
  // call of such a tool gets an error as its result.
  {
    says: /^(?=.*(?:tool|function))(?=.*(?:declar|defin|not found|unknown|not in|no such|must be provided|required|without))/is,
    mend: (params) => {
      const { prompt, tools = [] } = params;
      const called = prompt.flatMap(({ role, content }) =>
        role === "tool"
          ? content.flatMap((part) => (part.type === "tool-result" ? [part.toolName] : []))
          : [],
      );
      const missing = [...new Set(called)].filter(
        (name) => !tools.some((tool) => tool.name === name),
      );
      const about = {
        type: "function",
        description: "Not available to you. Do not call it.",
        inputSchema: { type: "object", properties: {} },
      } as const;
      return missing.length === 0
        ? params
        : { ...params, tools: [...tools, ...missing.map((name) => ({ ...about, name }))] };
    },
  },
];

const MODELS_KEPT = 1_024;
const REFUSED: ReadonlySet<number | undefined> = new Set([400, 422, 500]);
/** By the model's label. A step may make a new object of the same model for each call. */
const needed = new BoundedMap<readonly Remedy[]>(MODELS_KEPT);

/** A changed request must not reuse the idempotency key of the rejected one. */
function withoutKey(params: Options): Options {
  const { "idempotency-key": _, ...headers } = params.headers ?? {};
  return { ...params, headers };
}

/** @param label names the model */
export function historyRemedies(label: string): LanguageModelMiddleware {
  const ask = async <T>(params: Options, call: (params: Options) => PromiseLike<T>): Promise<T> => {
    const known = needed.get(label) ?? [];
    const used = [...known];
    for (let sent = known.reduce((repaired, { mend }) => mend(repaired), params); ; ) {
      try {
        const answer = await call(sent);
        if (used.length > known.length)
          needed.set(
            label,
            used.filter(({ isOnce }) => isOnce !== true),
            1,
          );
        return answer;
      } catch (error) {
        if (!APICallError.isInstance(error)) throw error;
        const { statusCode = 0 } = error;
        const refused = sent;
        const remedy = REMEDIES.find(
          (one) =>
            (REFUSED.has(statusCode) || statusCode === one.status) &&
            !used.includes(one) &&
            one.says.test(error.message) &&
            one.mend(refused) !== refused,
        );
        if (remedy === undefined) throw error;
        used.push(remedy);
        sent = withoutKey(remedy.mend(refused));
      }
    }
  };
  return {
    specificationVersion: "v4",
    wrapGenerate: ({ model, params }) => ask(params, (own) => model.doGenerate(own)),
    wrapStream: ({ model, params }) => ask(params, (own) => model.doStream(own)),
  };
}
