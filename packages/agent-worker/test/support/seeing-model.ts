/** A simulated model behind the adapter of real ones, so that it gets files. */
import {
  APICallError,
  type LanguageModelV4CallOptions,
  type LanguageModelV4FilePart,
} from "@ai-sdk/provider";
import { MockLanguageModelV4 } from "ai/test";

export interface Seen {
  readonly files: readonly LanguageModelV4FilePart[];
  /** All texts of the user's messages, with the notes about files. */
  readonly text: string;
  readonly tools: readonly string[];
  readonly results: readonly unknown[];
}

/** A text, the arguments of `read_file`, or a refusal. */
export type Move = string | { readonly read: object } | { readonly refuse: string };

function seenIn({ prompt, tools = [] }: LanguageModelV4CallOptions): Seen {
  const parts = prompt.flatMap((message) => (message.role === "user" ? message.content : []));
  const results = prompt.flatMap((message) => (message.role === "tool" ? message.content : []));
  return {
    files: parts.filter((part) => part.type === "file"),
    text: parts.flatMap((part) => (part.type === "text" ? [part.text] : [])).join("\n"),
    tools: tools.map(({ name }) => name),
    results: results.map((part) =>
      "output" in part && "value" in part.output ? part.output.value : null,
    ),
  };
}

export const bytesOf = ({ data }: LanguageModelV4FilePart): Buffer =>
  Buffer.from(data.type === "data" ? String(data.data) : "", "base64");

/** It does not stream. @param requests gets all that it has seen */
export function seeingModel(requests: Seen[], decide: (seen: Seen) => Move): MockLanguageModelV4 {
  return new MockLanguageModelV4({
    modelId: crypto.randomUUID(),
    async doGenerate(request) {
      const seen = seenIn(request);
      requests.push(seen);
      const move = decide(seen);
      const isText = typeof move === "string";
      if (!isText && "refuse" in move)
        throw new APICallError({
          message: move.refuse,
          statusCode: 400,
          url: "simulated",
          requestBodyValues: {},
        });
      const call = {
        type: "tool-call",
        toolCallId: `call-${requests.length}`,
        toolName: "read_file",
      } as const;
      return {
        content: [
          isText ? { type: "text", text: move } : { ...call, input: JSON.stringify(move.read) },
        ],
        finishReason: { unified: isText ? "stop" : "tool-calls", raw: undefined },
        usage: {
          inputTokens: { total: 1, noCache: 1, cacheRead: 0, cacheWrite: 0 },
          outputTokens: { total: 1, text: 1, reasoning: 0 },
        },
        warnings: [],
      };
    },
  });
}
