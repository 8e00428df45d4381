/** The agent without Triad, for comparison. */
import { createOpenAICompatible } from "@ai-sdk/openai-compatible";
import { run } from "@openai/agents";
import { aisdk } from "@openai/agents-extensions/ai-sdk";
import { approvedInTerminal, MODEL_NAME, MODEL_URL } from "../airline.ts";
import { agent } from "./agent.ts";

agent.model = aisdk(createOpenAICompatible({ name: "own", baseURL: MODEL_URL })(MODEL_NAME));
let result = await run(agent, "Seat 12A, please");
while (result.interruptions.length > 0) {
  for (const call of result.interruptions)
    result.state[(await approvedInTerminal()) ? "approve" : "reject"](call);
  result = await run(agent, result.state);
}
process.stdout.write(`${result.finalOutput}\n`);
