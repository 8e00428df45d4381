/**
 * The agents in LangGraph.js, made by LangChain's `createAgent`. Each checkpoint is on disk before
 * the next node begins, as in Triad. Plain JavaScript, because the workspace does not have these
 * packages.
 */
import { RemoveMessage } from "@langchain/core/messages";
import { Command, interrupt, REMOVE_ALL_MESSAGES } from "@langchain/langgraph";
import { SqliteSaver } from "@langchain/langgraph-checkpoint-sqlite";
import { ChatOpenAI } from "@langchain/openai";
import { createAgent, createMiddleware, tool } from "langchain";
import { NodeSqlite } from "../../peers/node-sqlite.mjs";
import { AGENTS } from "../workload.ts";
import { serveChats } from "./chat-server.ts";
import { shortened } from "./history.ts";

const checkpointer = new SqliteSaver(new NodeSqlite("langgraph.db", "FULL"));
const model = new ChatOpenAI({
  model: "simulated",
  apiKey: "simulated",
  configuration: { baseURL: process.env.BENCH_MODEL_URL },
  useResponsesApi: false,
});

const shortening = createMiddleware({
  name: "shortening",
  beforeModel(state) {
    const messages = shortened(state.messages, ({ type }) => type === "ai");
    return messages === undefined
      ? undefined
      : { messages: [new RemoveMessage({ id: REMOVE_ALL_MESSAGES }), ...messages] };
  },
});

function agentOf({ instructions, tools }, middleware) {
  const wrapped = tools.map(({ name, description, schema, needsApproval, run }) =>
    tool((input) => (needsApproval && !interrupt(name) ? "refused" : run(input)), {
      name,
      description,
      schema,
    }),
  );
  return createAgent({
    model,
    checkpointer,
    middleware,
    systemPrompt: instructions,
    tools: wrapped,
  });
}

// The middleware is one more node and checkpoint in each round. A chat is short, and does without
// it.
const agents = { support: agentOf(AGENTS.support, []), coder: agentOf(AGENTS.coder, [shortening]) };

serveChats(async ({ to, conversation, input }, onText) => {
  const stream = await agents[to].stream(
    input === undefined
      ? new Command({ resume: true })
      : { messages: [{ role: "user", content: input }] },
    {
      configurable: { thread_id: conversation },
      durability: "sync",
      recursionLimit: Number.MAX_SAFE_INTEGER,
      streamMode: ["updates", "messages"],
    },
  );
  let output;
  for await (const [mode, data] of stream) {
    if (mode === "updates")
      output =
        "__interrupt__" in data ? undefined : (data.model_request?.messages.at(-1).text ?? output);
    else if (data[0].type === "ai" && data[0].text !== "") onText(data[0].text);
  }
  return output;
});
