/**
 * The recipes of docs/agents/loop-control.md, one agent each. Their simulated models are pure functions of the
 * request. Each recipe has a call that needs an approval, so a test can crash the cluster in the
 * middle of it.
 */
import { hash } from "node:crypto";
import { defineAgent, defineTeam, defineTool } from "@triad/agent-worker";
import { hasToolCall } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { z } from "zod";

const INPUTS: Readonly<Record<string, object>> = {
  transfer_to_billing: { reason: "charged twice" },
  ask_manager: { input: "Pay." },
  ask_caller: { input: "Call." },
};

/**
 * It calls the forced tool, or else the first one that it has not called. Then it says what it has
 * read.
 */
function simulated(modelId: string): MockLanguageModelV4 {
  return new MockLanguageModelV4({
    modelId,
    async doGenerate({ prompt, tools = [], toolChoice }) {
      const parts = prompt.flatMap(({ content }) =>
        typeof content === "string" ? [] : [...content],
      );
      const called = parts.flatMap((part) => (part.type === "tool-call" ? [part.toolName] : []));
      const toolName =
        toolChoice?.type === "tool"
          ? toolChoice.toolName
          : tools.find(({ name }) => !called.includes(name))?.name;
      const read = parts.flatMap((part) => {
        if (part.type === "tool-result")
          return [
            `${part.toolName}: ${JSON.stringify("value" in part.output ? part.output.value : null)}`,
          ];
        if (part.type === "tool-call") return Object.values(part.input as object);
        return part.type === "text" ? [part.text.replace(/<triad>.*?<\/triad>/gs, "").trim()] : [];
      });
      const input = JSON.stringify(INPUTS[toolName ?? ""] ?? {});
      const text = [modelId, ...read.filter((one) => one !== "")].join(" | ");
      return {
        content: [
          toolName === undefined
            ? { type: "text", text }
            : { type: "tool-call", toolCallId: `call${called.length}`, toolName, input },
        ],
        finishReason: { unified: "stop", raw: "stop" },
        usage: {
          inputTokens: { total: 2, noCache: 2, cacheRead: 0, cacheWrite: 0 },
          outputTokens: { total: 1, text: 1, reasoning: 0 },
        },
        warnings: [],
      };
    },
  });
}

const [cheap, strong] = [simulated("cheap"), simulated("strong")];
const about = { description: "Does what its name says.", inputSchema: z.object({}) };
const refund = defineTool({ ...about, needsApproval: true, execute: () => "paid" });
const findOrder = defineTool({ ...about, execute: () => "order 7" });
const reply = defineTool({ ...about, execute: () => "It is paid back." });
const convert = defineTool({ ...about, execute: () => Promise.reject(new Error("no such unit")) });
const verify = defineTool({
  ...about,
  execute(_input, { facts }) {
    facts["verified"] = true;
    return "verified";
  },
});
/** A result is stored in clear, so it has only a digest of the token. */
export const digestOf = (token: unknown): string => hash("sha256", String(token)).slice(0, 8);
const callApi = defineTool({
  ...about,
  needsApproval: true,
  answeredBy: "anyone",
  execute: (_input, { runtimeContext }) => digestOf(runtimeContext["token"]),
});

export default defineTeam({
  name: "controls",
  model: cheap,
  agents: [
    defineAgent({
      name: "forced",
      instructions: "Refund.",
      tools: { refund, findOrder },
      prepareStep: ({ stepNumber }) =>
        stepNumber === 0 ? { toolChoice: { type: "tool", toolName: "findOrder" } } : {},
    }),
    defineAgent({
      name: "stops",
      instructions: "Refund.",
      tools: { refund, reply, findOrder },
      stopWhen: hasToolCall("reply"),
    }),
    defineAgent({
      name: "escalates",
      instructions: "Refund.",
      tools: { convert, refund },
      model: [cheap, strong],
      prepareStep: ({ steps }) =>
        steps.some(({ content }) => content.some(({ type }) => type === "tool-error"))
          ? { model: strong }
          : {},
    }),
    defineAgent({
      name: "verifies",
      instructions: "Refund.",
      tools: { refund, verify },
      prepareStep: ({ facts }) => (facts["verified"] === true ? {} : { activeTools: ["verify"] }),
    }),
    defineAgent({
      name: "hands",
      instructions: "Hand off.",
      handoffs: [{ to: "billing", inputSchema: z.object({ reason: z.string() }) }],
    }),
    defineAgent({ name: "billing", instructions: "Refund.", tools: { refund } }),
    defineAgent({
      name: "redacts",
      instructions: "Refund.",
      tools: { refund },
      guardrails: [(turn) => ({ text: turn.input.replace(/\b\d(?:[ -]?\d){12,18}\b/g, "[card]") })],
    }),
    defineAgent({ name: "caller", instructions: "Call the API.", tools: { callApi } }),
    defineAgent({
      name: "manager",
      instructions: "Refund.",
      tools: { refund: { ...refund, answeredBy: "staff" } },
    }),
    defineAgent({ name: "defers", instructions: "Ask.", calls: ["manager"] }),
    defineAgent({ name: "delegates", instructions: "Ask.", calls: ["caller"] }),
    defineAgent({
      name: "plain",
      step: (turn) => turn.finish({ output: digestOf(turn.runtimeContext["token"]) }),
    }),
  ],
});

/** In pieces, because the data folder keeps the code of the team. */
export const TOKEN: string = ["a-token", "of-the-user"].join("-");

/** By agent: the message, and the output after one approval. */
export const RECIPES: readonly (readonly [agent: string, input: string, output: string])[] = [
  ["forced", "Go.", 'cheap | Go. | findOrder: "order 7" | refund: "paid"'],
  ["stops", "Go.", "It is paid back."],
  ["escalates", "Go.", 'strong | Go. | convert: {"error":"no such unit"} | refund: "paid"'],
  ["verifies", "Go.", 'cheap | Go. | verify: "verified" | refund: "paid"'],
  [
    "hands",
    "Go.",
    'cheap | Go. | charged twice | transfer_to_billing: {"assistant":"billing"} | refund: "paid"',
  ],
  ["redacts", "My card is 4111 1111 1111 1111.", 'cheap | My card is [card]. | refund: "paid"'],
  ["caller", "Go.", `cheap | Go. | callApi: "${digestOf(TOKEN)}"`],
];
