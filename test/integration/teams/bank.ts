/**
 * A bank whose simulated model calls the tools that the user's last message names, such as `pay 5`.
 */
import { defineAgent, defineTeam, defineTool } from "@triad/agent-worker";
import { MockLanguageModelV4 } from "ai/test";
import { z } from "zod";

const fields = { description: "Pays.", inputSchema: z.object({ euros: z.number() }) };
const pay = defineTool({ ...fields, execute: ({ euros }) => `paid ${euros}` });
const tools = {
  pay,
  refund: { ...pay, needsApproval: true, answeredBy: "anyone" },
  order: { ...pay, needsApproval: true, answeredBy: "user" },
  credit: { ...pay, needsApproval: true, answeredBy: "staff" },
  discount: defineTool({
    ...fields,
    execute: (_input, { turn }) =>
      turn.ask("Our margin is 55 %. How much?", { answeredBy: "staff" }),
  }),
  token: defineTool({
    ...fields,
    execute: async (_input, { turn }) =>
      `${await turn.ask("When?", { inChat: true })} ${turn.runtimeContext["token"]}`,
  }),
  recall: defineTool({
    ...fields,
    readOnly: true,
    execute: (_input, { turn }) => turn.recall("my colour is", { of: "user" }),
  }),
  save: defineTool({
    ...fields,
    execute: (_input, { turn }) => turn.workspace.write("books/account.txt", "balance"),
  }),
} as const;

const model = new MockLanguageModelV4({
  async doGenerate({ prompt }) {
    const texts = prompt.map(({ role, content }) =>
      role === "user" ? JSON.stringify(content).replace(/.*<\/triad>|\\n/g, " ") : "",
    );
    const at = texts.findLastIndex((text) => /\w/.test(text));
    const results = prompt.slice(at).filter(({ role }) => role === "tool").length;
    const [, toolName, euros] = [...(texts[at] ?? "").matchAll(/([a-z]+) (\d+)/g)][results] ?? [];
    return {
      // Without a call to make, it answers with all that it has read.
      content: [
        toolName === undefined
          ? {
              type: "text",
              text: JSON.stringify(prompt.filter(({ role }) => role !== "assistant")).replaceAll(
                "triad>",
                "note>",
              ),
            }
          : {
              type: "tool-call",
              toolCallId: `call-${prompt.length}`,
              toolName,
              input: `{"euros":${euros}}`,
            },
      ],
      finishReason: { unified: "stop", raw: "stop" },
      usage: {
        inputTokens: { total: 1, noCache: 1, cacheRead: 0, cacheWrite: 0 },
        outputTokens: { total: 1, text: 1, reasoning: 0 },
      },
      warnings: [],
    };
  },
});

export default defineTeam({
  name: "bank",
  model,
  memory: true,
  userFileMib: 0.01,
  agents: [defineAgent({ name: "teller", instructions: "Help.", tools, workspace: {} })],
});
