/**
 * Wraps a function that answers a whole request as a model of the AI SDK. The function may run a
 * local model file, look up recorded answers, or follow the script of a test.
 */
import type {
  LanguageModelV4CallOptions,
  LanguageModelV4Content,
  LanguageModelV4GenerateResult,
  LanguageModelV4Prompt,
  SharedV4ProviderMetadata,
} from "@ai-sdk/provider";
import type { Json, ModelAnswer } from "@triad/protocol";
import type { Asked, CallOptions, Model, ModelRequest } from "../model.ts";
import type { ToolRound } from "../tool-round.ts";
import { stringifyWithBytes } from "../tools/json-value.ts";
import { toStreamParts } from "./stream-answer.ts";

export const OWN_PROVIDER = "triad";

export type AnswerRequest = (asked: Asked, signal: AbortSignal) => Promise<ModelAnswer>;

export function answeringModel(label: string, answer: AnswerRequest): Model {
  const doGenerate = async (options: CallOptions): Promise<LanguageModelV4GenerateResult> =>
    toSdkResult(
      await answer(getModelCall(options), options.abortSignal ?? new AbortController().signal),
      options,
    );
  return {
    label,
    sdk: {
      specificationVersion: "v4",
      provider: OWN_PROVIDER,
      modelId: label,
      doGenerate,
      // Claims to support every URL, so that the SDK downloads no file for this model.
      supportedUrls: { "*": [/^/] },
      doStream: async (options) => ({
        stream: ReadableStream.from(toStreamParts(await doGenerate(options))),
      }),
    },
  };
}

/** Wraps a function that does not stream, so that its whole text is passed on as one piece. */
export function inOnePiece(answer: AnswerRequest): AnswerRequest {
  return async (asked, signal) => {
    const response = await answer(asked, signal);
    asked.onText?.(response.text);
    return response;
  };
}

/**
 * Triad's own calls carry their request in `asked`. For other calls, it is rebuilt from the
 * options.
 */
export const getModelCall = (options: CallOptions): Asked =>
  options.asked?.() ?? { request: toModelRequest(options) };

/** What `jsonSchema(…)` of the AI SDK returns. This file must not load the SDK. */
const wrapJsonSchema = (jsonSchema: object): object => ({
  [Symbol.for("vercel.ai.schema")]: true,
  jsonSchema,
  validate: undefined,
});

/**
 * The user's last message is the prompt. What the model said and called after it becomes the
 * rounds.
 */
function toModelRequest(options: LanguageModelV4CallOptions): ModelRequest {
  const { prompt, tools = [], toolChoice, responseFormat, temperature, maxOutputTokens } = options;
  const last = prompt.findLastIndex(({ role }) => role === "user");
  const schema =
    responseFormat?.type === "json"
      ? `Answer with JSON alone, by this JSON Schema: ${JSON.stringify(responseFormat.schema ?? {})}`
      : "";
  const system = [...prompt.filter(({ role }) => role === "system").map(getMessageText), schema]
    .filter((text) => text !== "")
    .join("\n\n");
  const conversation = prompt.slice(0, last + 1).filter(({ role }) => role !== "system");
  const specs = tools.flatMap((tool) =>
    tool.type === "function"
      ? [
          {
            name: tool.name,
            description: tool.description ?? "",
            inputSchema: wrapJsonSchema(tool.inputSchema),
          },
        ]
      : [],
  );
  const text = last === -1 ? "" : getMessageText(prompt[last] as LanguageModelV4Prompt[number]);
  return {
    prompt: text,
    key: text,
    ...(conversation.length > 1
      ? { messages: JSON.parse(stringifyWithBytes(conversation)) as readonly Json[] }
      : {}),
    ...(system === "" ? {} : { system }),
    ...(specs.length === 0 ? {} : { tools: specs, rounds: toToolRounds(prompt.slice(last + 1)) }),
    ...(toolChoice?.type === "none" ? { toolsOver: true } : {}),
    ...(temperature === undefined ? {} : { temperature }),
    ...(maxOutputTokens === undefined ? {} : { outputTokensMax: maxOutputTokens }),
  };
}

function getMessageText({ content }: LanguageModelV4Prompt[number]): string {
  return typeof content === "string"
    ? content
    : content.map((part) => ("text" in part ? part.text : "")).join("");
}

function toToolRounds(messages: LanguageModelV4Prompt): readonly ToolRound[] {
  const results = new Map<string, Json>();
  for (const message of messages) {
    if (message.role !== "tool") continue;
    for (const part of message.content) {
      if (part.type === "tool-result")
        results.set(part.toolCallId, "value" in part.output ? (part.output.value as Json) : null);
    }
  }
  return messages.flatMap((message): ToolRound[] => {
    if (message.role !== "assistant") return [];
    const calls = message.content.flatMap((part) =>
      part.type === "tool-call"
        ? [{ id: part.toolCallId, name: part.toolName, input: part.input as Json }]
        : [],
    );
    return [
      {
        text: getMessageText(message),
        calls,
        results: calls.map(({ id }) => results.get(id) ?? null),
      },
    ];
  });
}

const FINISH = { length: "length", filter: "content-filter" } as const;

function toSdkResult(answer: ModelAnswer, options: CallOptions): LanguageModelV4GenerateResult {
  const { calls = [], tokensIn, tokensOut, tokensInCached, tokensInCacheWrite, cutShort } = answer;
  const unified =
    cutShort === undefined ? (calls.length === 0 ? "stop" : "tool-calls") : FINISH[cutShort];
  return {
    content: toSdkContent(answer, options),
    finishReason: { unified, raw: undefined },
    usage: {
      inputTokens: {
        total: tokensIn,
        noCache: undefined,
        cacheRead: tokensInCached,
        cacheWrite: tokensInCacheWrite,
      },
      outputTokens: { total: tokensOut, text: undefined, reasoning: undefined },
    },
    warnings: [],
  };
}

/**
 * Only the reasoning is taken from a script's `parts`. Text and tool calls have their own fields.
 */
function toSdkContent(
  { text, calls = [], parts }: ModelAnswer,
  { tools = [], asked }: CallOptions,
): LanguageModelV4Content[] {
  const scriptParts = (Array.isArray(parts) ? parts : []) as readonly {
    readonly type: string;
    readonly text: string;
    readonly providerOptions?: SharedV4ProviderMetadata;
  }[];
  return [
    ...scriptParts.flatMap(({ type, text: thought, providerOptions }) =>
      type === "reasoning"
        ? [
            {
              type,
              text: thought,
              ...(providerOptions && { providerMetadata: providerOptions }),
            } as const,
          ]
        : [],
    ),
    ...(text === "" ? [] : [{ type: "text", text } as const]),
    ...calls.map(({ id, name, input, sent = input, problem: givenProblem }) => {
      // Files of recorded answers contain this exact message.
      const problem =
        givenProblem ??
        (tools.some((tool) => tool.name === name) ? undefined : `there is no tool "${name}"`);
      const metadata =
        problem === undefined || asked === undefined
          ? {}
          : { providerMetadata: { [OWN_PROVIDER]: { problem } } };
      return {
        type: "tool-call",
        toolCallId: id,
        toolName: name,
        input: JSON.stringify(sent),
        ...metadata,
      } as const;
    }),
  ];
}
