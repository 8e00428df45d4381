/** The agent without Triad, for comparison. */
import { createOpenAICompatible } from "@ai-sdk/openai-compatible";
import { Mastra } from "@mastra/core";
import { Agent } from "@mastra/core/agent";
import { InMemoryStore } from "@mastra/core/storage";
import { approvedInTerminal, MODEL_NAME, MODEL_URL } from "../airline.ts";
import { settings } from "./agent.ts";

const seats = new Agent({
  ...settings,
  model: createOpenAICompatible({ name: "own", baseURL: MODEL_URL })(MODEL_NAME),
});
const agent = new Mastra({ agents: { seats }, storage: new InMemoryStore() }).getAgent("seats");
let result = await agent.generate("Seat 12A, please");
while (result.finishReason === "suspended") {
  const call = { runId: result.runId ?? "", toolCallId: result.suspendPayload.toolCallId };
  result = await ((await approvedInTerminal())
    ? agent.approveToolCallGenerate(call)
    : agent.declineToolCallGenerate(call));
}
process.stdout.write(`${result.text}\n`);
