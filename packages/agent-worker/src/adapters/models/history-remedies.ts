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
type AssistantMessage = Extract<LanguageModelV4Message, { role: "assistant" }>;

interface Remedy {
  /** Matches the message of the rejection. */
  readonly says: RegExp;
  /** Another status that the rejection may have, besides the usual ones. */
  readonly status?: number;
  /** Returns the same request if it already follows the rule. */
  repair(params: Options): Options;
  /** The remedy is not remembered, because the fault is in this history and not in the model. */
  readonly isOnce?: true;
}

function mapAssistantMessages(
  params: Options,
  change: (said: AssistantMessage) => AssistantMessage,
): Options {
  const prompt = params.prompt.map((message) =>
    message.role === "assistant" ? change(message) : message,
  );
  return prompt.every((message, i) => message === params.prompt[i])
    ? params
    : { ...params, prompt };
}

const hasReasoning = ({ content, providerOptions }: AssistantMessage): boolean =>
  content.some((part) => part.type === "reasoning" && part.text !== "") ||
  providerOptions?.["openaiCompatible"]?.["reasoning_content"] !== undefined;

const UNSUPPORTED_FIELD =
  /unsupported|not (?:supported|permitted|allowed)|unknown|unrecognized|unexpected|extra/i;

const REMEDIES: readonly Remedy[] = [
  // The provider has deleted a stored item to which the history refers.
  {
    says: /\bitems?\b.*(?:not found|expired)/i,
    status: 404,
    isOnce: true,
    repair: (params) => mapAssistantMessages(params, inlineStoredItems),
  },
  // The provider rejects the signature of earlier reasoning.
  {
    says: /signature|thinking/i,
    isOnce: true,
    repair: (params) => (params.prompt.some(findThought) ? withoutThinking(params) : params),
  },
  // Some endpoints send reasoning, but reject it in a later request.
  {
    says: new RegExp(`^(?=.*reasoning)(?=.*(?:${UNSUPPORTED_FIELD.source}))`, "is"),
    repair: (params) =>
      mapAssistantMessages(params, (message) =>
        hasReasoning(message)
          ? {
              role: "assistant",
              content: message.content.filter(({ type }) => type !== "reasoning"),
            }
          : message,
      ),
  },
  // DeepSeek wants the field in every answer, also in those of other models and of earlier
  // releases.
  {
    says: new RegExp(`^(?=.*reasoning_content)(?!.*(?:${UNSUPPORTED_FIELD.source}))`, "is"),
    repair: (params) =>
      mapAssistantMessages(params, (message) =>
        hasReasoning(message)
          ? message
          : {
              ...message,
              providerOptions: {
                ...message.providerOptions,
                openaiCompatible: { reasoning_content: "" },
              },
            },
      ),
  },
  // Mistral's models take no message of a user right after a tool's result.
  {
    says: /after role|must alternate|role.*order/i,
    repair: (params) => {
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
    repair: (params) => {
      const { prompt, tools = [] } = params;
      const calledNames = prompt.flatMap(({ role, content }) =>
        role === "tool"
          ? content.flatMap((part) => (part.type === "tool-result" ? [part.toolName] : []))
          : [],
      );
      const missing = [...new Set(calledNames)].filter(
        (name) => !tools.some((tool) => tool.name === name),
      );
      const placeholderTool = {
        type: "function",
        description: "Not available to you. Do not call it.",
        inputSchema: { type: "object", properties: {} },
      } as const;
      return missing.length === 0
        ? params
        : {
            ...params,
            tools: [...tools, ...missing.map((name) => ({ ...placeholderTool, name }))],
          };
    },
  },
];

const CACHED_MODELS_MAX = 1_024;
const REJECTION_STATUSES: ReadonlySet<number | undefined> = new Set([400, 422, 500]);
/** By the model's label. A step may make a new object of the same model for each call. */
const remediesByModel = new BoundedMap<readonly Remedy[]>(CACHED_MODELS_MAX);

/** A changed request must not reuse the idempotency key of the rejected one. */
function withoutKey(params: Options): Options {
  const { "idempotency-key": _, ...headers } = params.headers ?? {};
  return { ...params, headers };
}

/** @param label names the model */
export function historyRemedies(label: string): LanguageModelMiddleware {
  const sendWithRemedies = async <T>(
    params: Options,
    call: (params: Options) => PromiseLike<T>,
  ): Promise<T> => {
    const cachedRemedies = remediesByModel.get(label) ?? [];
    const appliedRemedies = [...cachedRemedies];
    for (
      let request = cachedRemedies.reduce((repaired, { repair }) => repair(repaired), params);
      ;
    ) {
      try {
        const response = await call(request);
        if (appliedRemedies.length > cachedRemedies.length)
          remediesByModel.set(
            label,
            appliedRemedies.filter(({ isOnce }) => isOnce !== true),
            1,
          );
        return response;
      } catch (error) {
        if (!APICallError.isInstance(error)) throw error;
        const { statusCode = 0 } = error;
        const rejectedRequest = request;
        const remedy = REMEDIES.find(
          (candidate) =>
            (REJECTION_STATUSES.has(statusCode) || statusCode === candidate.status) &&
            !appliedRemedies.includes(candidate) &&
            candidate.says.test(error.message) &&
            candidate.repair(rejectedRequest) !== rejectedRequest,
        );
        if (remedy === undefined) throw error;
        appliedRemedies.push(remedy);
        request = withoutKey(remedy.repair(rejectedRequest));
      }
    }
  };
  return {
    specificationVersion: "v4",
    wrapGenerate: ({ model, params }) => sendWithRemedies(params, (own) => model.doGenerate(own)),
    wrapStream: ({ model, params }) => sendWithRemedies(params, (own) => model.doStream(own)),
  };
}
