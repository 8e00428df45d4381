/** A parcel service with memory. Its simulated model says which files and facts it got. */
import { createHash } from "node:crypto";
import { simulateReadableStream } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { defineAgent, defineTeam, defineTool, recall, remember } from "triad";
import { z } from "zod";

type Request = Parameters<MockLanguageModelV4["doStream"]>[0];
type Answer = { readonly text: string } | { readonly tool: string; readonly input: object };

export const markOf = (bytes: Uint8Array): string =>
  createHash("sha256").update(bytes).digest("hex").slice(0, 8);

function decide({ prompt, tools = [] }: Request): Answer {
  const parts = prompt.flatMap((message) => (message.role === "user" ? message.content : []));
  const texts = parts.flatMap((part) =>
    part.type === "text" && !part.text.startsWith("Its text") ? [part.text] : [],
  );
  const words =
    texts
      .map((text) => text.replace(/<triad(-file)?>.*?<\/triad(-file)?>/gs, "").trim())
      .findLast((text) => text !== "") ?? "";
  const files = parts.flatMap((part) =>
    part.type === "file" && part.data.type === "data"
      ? [{ type: part.mediaType, bytes: Buffer.from(part.data.data as string, "base64") }]
      : [],
  );
  const last = prompt.findLast(({ role }) => role !== "user");
  const result =
    last?.role === "tool" && !JSON.stringify(last).includes("transfer_to")
      ? JSON.stringify(last.content)
      : undefined;
  const wants = (word: string, tool: string): boolean =>
    words.includes(word) && result === undefined && tools.some(({ name }) => name === tool);
  if (wants("claim", "transfer_to_claims")) return { tool: "transfer_to_claims", input: {} };
  if (wants("claim", "pay")) return { tool: "pay", input: {} };
  if (wants("prefer", "remember"))
    return { tool: "remember", input: { name: "delivery", value: "back door" } };
  if (wants("earlier", "recall")) return { tool: "recall", input: { query: "dented parcels" } };
  if (words.includes("earlier")) return { text: `I found ${result}` };
  if (words.includes("know"))
    return {
      text: `I know ${/back door|neighbour/.exec(JSON.stringify(prompt))?.[0] ?? "nothing"}.`,
    };
  return {
    text: `I see ${files.map(({ type, bytes }) => `${type} ${markOf(bytes)}`).join(", ") || "nothing"}.`,
  };
}

const usage = {
  inputTokens: { total: 0, noCache: 0, cacheRead: 0, cacheWrite: 0 },
  outputTokens: { total: 0, text: 0, reasoning: 0 },
};

const model = new MockLanguageModelV4({
  provider: "simulated",
  modelId: "parcels",
  // Asked for the summary of a long conversation.
  doGenerate: async () => ({
    content: [{ type: "text", text: "Photos." }],
    finishReason: { unified: "stop", raw: undefined },
    usage,
    warnings: [],
  }),
  async doStream(request) {
    const answer = decide(request);
    const parts =
      "tool" in answer
        ? [
            {
              type: "tool-call",
              toolCallId: crypto.randomUUID(),
              toolName: answer.tool,
              input: JSON.stringify(answer.input),
            } as const,
          ]
        : ([
            { type: "text-start", id: "a" },
            { type: "text-delta", id: "a", delta: answer.text },
            { type: "text-end", id: "a" },
          ] as const);
    const finish = {
      type: "finish",
      finishReason: { unified: "tool" in answer ? "tool-calls" : "stop", raw: undefined },
      usage,
    } as const;
    return { stream: simulateReadableStream({ chunks: [...parts, finish] }) };
  },
});

const pay = defineTool({
  description: "Pays a claim, and makes a receipt.",
  inputSchema: z.object({}),
  needsApproval: true,
  execute: (_input, { turn }) => turn.file("<script>alert(1)</script> 40 euros", "receipt.html"),
});

export default defineTeam({
  name: "parcels",
  model,
  entry: "desk",
  memory: true,
  agents: [
    defineAgent({
      name: "desk",
      instructions: "Help with parcels.",
      tools: { remember, recall },
      handoffs: ["claims"],
    }),
    defineAgent({
      name: "claims",
      description: "Pays claims.",
      instructions: "Pay claims.",
      tools: { pay },
    }),
    defineAgent({
      name: "porter",
      description: "Asks for a photo.",
      prompt: { template: "{{input:text}}" },
      step: async (turn) =>
        turn.finish({
          output: `You said: ${await turn.ask("A photo, please?", { inChat: true })}`,
        }),
    }),
  ],
});
