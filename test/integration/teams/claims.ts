/**
 * An insurer's team with simulated models, for what the dashboard says about a run: subagents that
 * ask, retries, failures, and an edit that stops tasks.
 */
import { defineAgent, defineChatAgent, defineTeam, defineTool } from "@triad/agent-worker";
import {
  convertToModelMessages,
  generateText,
  simulateStreamingMiddleware,
  stepCountIs,
  streamText,
  wrapLanguageModel,
} from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { z } from "zod";

/** It calls each of its tools until that succeeds, and then answers. */
function createModel(modelId: string) {
  const model = new MockLanguageModelV4({
    provider: "simulated",
    modelId,
    async doGenerate({ prompt, tools = [] }) {
      const results = prompt.filter(
        (message) => message.role === "tool" && !JSON.stringify(message).includes("timed out"),
      );
      const tool = tools[results.length];
      const call = tool && { toolName: tool.name, input: '{"claim":7}' };
      return {
        content: [
          call
            ? { type: "tool-call", toolCallId: crypto.randomUUID(), ...call }
            : { type: "text", text: "Claim 7 is covered." },
        ],
        finishReason: { unified: call ? "tool-calls" : "stop", raw: undefined },
        usage: {
          inputTokens: { total: 900, noCache: 900, cacheRead: 0, cacheWrite: 0 },
          outputTokens: { total: 100, text: 100, reasoning: 0 },
        },
        warnings: [],
      };
    },
  });
  return wrapLanguageModel({ model, middleware: simulateStreamingMiddleware() });
}

const inputSchema = z.object({ claim: z.number() });
let lookups = 0;
const findPolicy = defineTool({
  description: "Finds a policy.",
  inputSchema,
  readOnly: true,
  execute() {
    if (++lookups % 3 !== 0) throw new Error("The archive timed out");
    return "covered";
  },
});
const pay = defineTool({
  description: "Pays a claim.",
  inputSchema,
  needsApproval: true,
  execute: () => "paid",
});

const assistant = defineChatAgent({
  name: "assistant",
  async chat({ messages, turn }) {
    const investigate = {
      inputSchema,
      async execute() {
        const { text } = await generateText({
          model: turn.model(createModel("small"), { id: "inner" }),
          tools: turn.tools({ findPolicy: { inputSchema, execute: () => "covered" } }),
          prompt: "Check the policy.",
          stopWhen: stepCountIs(3),
        });
        return text;
      },
    };
    return streamText({
      model: turn.model(createModel("large")),
      tools: turn.tools({
        investigate,
        pay: { inputSchema, needsApproval: true, execute: () => "paid" },
      }),
      messages: await convertToModelMessages(messages),
      stopWhen: stepCountIs(3),
    }).toUIMessageStream();
  },
});

export function createTeam(isEdited: boolean) {
  return defineTeam({
    name: "claims",
    skills: ["mail"],
    model: createModel("large"),
    price: { inputUsdPerMillion: 2, outputUsdPerMillion: 8 },
    agents: [
      defineAgent({
        name: "cashier",
        async step(turn) {
          const pay = (): Promise<string> => Promise.reject(new Error("The line broke"));
          return turn.finish({ output: await turn.effect("pay", {}, pay, { onDoubt: "ask" }) });
        },
      }),
      defineAgent({
        name: "intake",
        async step(turn) {
          const { output } = await turn.call("assessor", { input: turn.input });
          return turn.finish({ output });
        },
      }),
      defineAgent({
        name: "assessor",
        async step(turn) {
          const input = { claim: 7, customer: { name: "<b>Ada</b>", city: "Leeds" } };
          const { output } = await turn.call("reviewer", { input });
          return turn.finish({ output });
        },
      }),
      defineAgent({
        name: "reviewer",
        input: inputSchema,
        async step(turn, { claim }) {
          const answer = await turn.ask(`Is claim ${claim} genuine?`, {
            choices: ["yes", "no"],
            deadline: "3d",
          });
          return turn.finish({ output: String(answer) });
        },
      }),
      defineAgent({ name: "payer", instructions: "Pay the claim.", tools: { pay } }),
      defineAgent({ name: "archivist", instructions: "Find the policy.", tools: { findPolicy } }),
      defineAgent({
        name: "mailer",
        capabilities: { mail: 0.9 },
        retry: { attempts: 3 },
        step(turn) {
          if (turn.attempt < (turn.input === "once retried" ? 4 : 3) || turn.input === "never")
            throw new Error("The mail server is down");
          return turn.finish({ output: "Sent." });
        },
      }),
      defineAgent({
        name: "writer",
        async step(turn) {
          const { text } = await turn.generate({
            system: `You write letters for an insurer.\nUse at most ${isEdited ? 80 : 200} words, and say "thank you".\nSign as the claims team.`,
            prompt: turn.input,
          });
          await turn.effect("post", { text }, () => "posted");
          await turn.waitFor("delivered");
          return turn.finish({ output: text });
        },
      }),
      defineAgent({
        name: "accountant",
        input: z.object({
          claim: z.number(),
          amount: isEdited ? z.int().transform((euros) => 100 * euros) : z.number(),
        }),
        async step(turn, { amount }) {
          await turn.effect("book", { amount }, () => "booked");
          await turn.waitFor("delivered");
          return turn.finish({ output: "Booked." });
        },
      }),
      defineAgent({
        name: "refunder",
        async step(turn) {
          await turn.effect(isEdited ? "transfer" : "refund", { claim: turn.input }, () => "paid");
          await turn.waitFor("confirmed");
          return turn.finish({ output: "Refunded." });
        },
      }),
      defineAgent({
        name: "clerk",
        capabilities: { mail: 0.2 },
        async step(turn) {
          await turn.start("mailer", { input: "once retried" });
          return turn.finish({ output: "The letter is on its way." });
        },
      }),
      assistant,
    ],
  });
}
