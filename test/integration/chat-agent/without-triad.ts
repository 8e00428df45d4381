/** A `turn` that passes everything on to the AI SDK, and sums the usage that the SDK itself sees. */
import type { ChatToolsOptions, ChatTurn } from "@triad/agent-worker";
import type * as ai from "ai";

type Model = Parameters<typeof ai.wrapLanguageModel>[0]["model"];

interface Usage {
  readonly inputTokens: { readonly total: number | undefined };
  readonly outputTokens: { readonly total: number | undefined };
}

export function createTurnWithoutTriad(sdk: typeof ai): ChatTurn {
  const sums: ReturnType<ChatTurn["usage"]> = {};
  function count(modelId: string, { inputTokens, outputTokens }: Usage): void {
    const { tokensIn = 0, tokensOut = 0 } = sums[modelId] ?? {};
    sums[modelId] = {
      tokensIn: tokensIn + (inputTokens.total ?? 0),
      tokensOut: tokensOut + (outputTokens.total ?? 0),
    };
  }
  const middleware: ai.LanguageModelMiddleware = {
    async wrapGenerate({ doGenerate, model }) {
      const result = await doGenerate();
      count(model.modelId, result.usage);
      return result;
    },
    async wrapStream({ doStream, model }) {
      const result = await doStream();
      const counter = new TransformStream({
        transform(part, controller) {
          if (part.type === "finish") count(model.modelId, part.usage);
          controller.enqueue(part);
        },
      });
      return { ...result, stream: result.stream.pipeThrough(counter) };
    },
  };

  const turn = {
    signal: new AbortController().signal,
    model: (model: Model) => sdk.wrapLanguageModel({ model, middleware }),
    tools(tools: object, options?: ChatToolsOptions) {
      Object.assign(turn, options);
      return tools;
    },
    effect: (_name: string, _input: unknown, run: () => unknown) => run(),
    usage: () => sums,
  };
  return turn as unknown as ChatTurn;
}
