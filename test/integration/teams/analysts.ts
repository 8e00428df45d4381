/**
 * A research team with a simulated model, for the tests and the picture of a run's tree. The desk
 * hands off to the analyst, who calls the researcher, who calls searchers. One search fails.
 */
import { existsSync, writeFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { defineAgent, defineTeam, defineTool } from "@triad/agent-worker";
import { simulateStreamingMiddleware, wrapLanguageModel } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { z } from "zod";

type Request = Parameters<MockLanguageModelV4["doGenerate"]>[0];

/** The usual time of a call. */
const CALL_MS = Number(process.env["CALL_MS"] ?? 0);
/** If this file is missing, the report's model call writes it, and waits for its worker's death. */
const HELD_FILE = process.env["HELD_FILE"];
const FINDINGS: Readonly<Record<string, string>> = {
  prices: "Cells cost a third less than two years ago.",
  makers: "Four makers have pilot lines.",
};
const REPORT = "Prices fall, and four makers lead.";

function decide({ prompt, tools = [] }: Request): string | readonly [tool: string, input: object] {
  const has = (tool: string): boolean => tools.some(({ name }) => name === tool);
  const [all, last] = [JSON.stringify(prompt), JSON.stringify(prompt.at(-1))];
  if (has("transfer_to_analyst")) return ["transfer_to_analyst", {}];
  if (has("sendReport")) {
    if (last.includes("sendReport")) return "The board has the report.";
    return last.includes("ask_researcher")
      ? ["sendReport", { to: "board" }]
      : ["ask_researcher", { input: "Solid-state batteries" }];
  }
  if (!has("webSearch"))
    return all.includes("List the topics") ? "prices, makers, patents" : REPORT;
  const [topic = ""] = /prices|makers|patents/.exec(all) ?? [];
  if (prompt.at(-1)?.role !== "tool") return ["webSearch", { query: topic }];
  if (!all.includes("Save a note")) return FINDINGS[topic] ?? "I found nothing.";
  return last.includes("saveNote") ? "The note is saved." : ["saveNote", {}];
}

const simulated = new MockLanguageModelV4({
  provider: "simulated",
  modelId: "mini",
  async doGenerate(request) {
    const answer = decide(request);
    const [sent, written] = [JSON.stringify(request.prompt).length, JSON.stringify(answer).length];
    await pause((CALL_MS * written) / 40);
    if (answer === REPORT && HELD_FILE !== undefined && !existsSync(HELD_FILE)) {
      writeFileSync(HELD_FILE, "");
      await Promise.withResolvers().promise;
    }
    const isText = typeof answer === "string";
    return {
      content: [
        isText
          ? { type: "text", text: answer }
          : {
              type: "tool-call",
              toolCallId: crypto.randomUUID(),
              toolName: answer[0],
              input: JSON.stringify(answer[1]),
            },
      ],
      finishReason: { unified: isText ? "stop" : "tool-calls", raw: undefined },
      usage: {
        inputTokens: { total: sent, noCache: sent, cacheRead: 0, cacheWrite: 0 },
        outputTokens: { total: written, text: written, reasoning: 0 },
      },
      warnings: [],
    };
  },
});

const webSearch = defineTool({
  description: "Searches the web.",
  inputSchema: z.object({ query: z.string() }),
  readOnly: true,
  async execute({ query }) {
    await pause(query === "makers" ? 2 * CALL_MS : CALL_MS);
    if (FINDINGS[query] === undefined) throw new Error("The search quota is used up");
    return FINDINGS[query];
  },
});
const saveNote = defineTool({
  description: "Saves a note.",
  inputSchema: z.object({}),
  execute: () => "saved",
});
const sendReport = defineTool({
  description: "Sends the report.",
  inputSchema: z.object({ to: z.string() }),
  needsApproval: true,
  execute: () => pause(CALL_MS, "sent"),
});

export default defineTeam({
  name: "research",
  model: wrapLanguageModel({ model: simulated, middleware: simulateStreamingMiddleware() }),
  price: { inputUsdPerMillion: 2, outputUsdPerMillion: 8 },
  agents: [
    defineAgent({
      name: "desk",
      description: "Takes requests to research a market or a technology, such as batteries.",
      instructions: "Pass research on to the analyst.",
      handoffs: ["analyst"],
    }),
    defineAgent({
      name: "analyst",
      instructions: "Have the question researched, and send the report.",
      internal: true,
      calls: ["researcher"],
      tools: { sendReport },
    }),
    defineAgent({
      name: "researcher",
      description: "Researches a question.",
      internal: true,
      async step(turn) {
        const plan = await turn.generate({ prompt: `List the topics of: ${turn.input}` });
        const notes = await turn.fanOut(
          plan.text.split(", ").map((input) => ({ to: "searcher", input })),
        );
        const { text } = await turn.generate({
          system: "Write a report from these notes.",
          prompt: notes.map(({ output }) => output).join("\n"),
        });
        return turn.finish({ output: text });
      },
    }),
    defineAgent({
      name: "searcher",
      instructions: "Find the facts on this topic.",
      internal: true,
      tools: { webSearch, saveNote },
    }),
    defineAgent({
      name: "survey",
      description: "Counts the pages of a questionnaire.",
      async step(turn) {
        const count = Number(turn.input);
        await turn.fanOut(
          Array.from({ length: count }, (_, n) => ({
            to: "searcher",
            input: `${n === count - 10 ? "patents" : "prices"} ${n}`,
          })),
        );
        return turn.finish({ output: "Done." });
      },
    }),
    defineAgent({
      name: "travel",
      description: "Books flights and hotels.",
      retry: { attempts: 1 },
      async step(turn) {
        await turn.effect("book", "flight", () => "booked", { undo: () => undefined });
        throw new Error("No hotel is free.");
      },
    }),
  ],
});
