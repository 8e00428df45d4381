/** The graph without Triad, for comparison. */
import { ChatOpenAI } from "@langchain/openai";
import { approvedInTerminal, MODEL_NAME, MODEL_URL } from "../airline.ts";
import { runGraph, tools } from "./agent.ts";

const model = new ChatOpenAI({
  model: MODEL_NAME,
  apiKey: "none",
  configuration: { baseURL: MODEL_URL },
});
const ask = async (): Promise<string> => ((await approvedInTerminal()) ? "yes" : "no");
process.stdout.write(`${await runGraph("Seat 12A, please", { model, tools, ask })}\n`);
