/** A graph of LangGraph.js. It knows nothing of Triad. */
import type { BaseChatModel } from "@langchain/core/language_models/chat_models";
import type { AIMessage, BaseMessage } from "@langchain/core/messages";
import { type StructuredToolInterface, tool } from "@langchain/core/tools";
import {
  Command,
  END,
  interrupt,
  isInterrupted,
  MemorySaver,
  MessagesAnnotation,
  START,
  StateGraph,
} from "@langchain/langgraph";
import { ToolNode, toolsCondition } from "@langchain/langgraph/prebuilt";
import { changeSeat, chargeFee, INSTRUCTIONS, order } from "../airline.ts";

export const tools = [
  tool(chargeFee, { name: "charge_fee", description: "charges the fee", schema: order }),
  tool(changeSeat, { name: "change_seat", description: "changes the seat", schema: order }),
];

interface Parts {
  readonly model: Required<Pick<BaseChatModel, "bindTools">>;
  readonly tools: StructuredToolInterface[];
  ask(question: string): Promise<string>;
}
type State = typeof MessagesAnnotation.State;

function review({ messages }: State): Partial<State> | { messages: [string, string][] } {
  const changes = (messages.at(-1) as AIMessage).tool_calls?.some(
    ({ name }) => name === "change_seat",
  );
  return changes && interrupt("May the seat be changed?") !== "yes"
    ? { messages: [["ai", "A person did not allow it."]] }
    : {};
}

export async function runGraph(
  input: string | BaseMessage[],
  parts: Parts,
): Promise<string | undefined> {
  const model = parts.model.bindTools(parts.tools);
  const graph = new StateGraph(MessagesAnnotation)
    .addNode("think", async ({ messages }) => ({
      messages: [await model.invoke([["system", INSTRUCTIONS], ...messages])],
    }))
    .addNode("review", review)
    .addNode("tools", new ToolNode(parts.tools))
    .addEdge(START, "think")
    .addEdge("think", "review")
    .addConditionalEdges("review", toolsCondition, ["tools", END])
    .addEdge("tools", "think")
    .compile({ checkpointer: new MemorySaver() });
  const thread = { configurable: { thread_id: "1" } };
  let state = await graph.invoke(
    { messages: typeof input === "string" ? [["user", input]] : input },
    thread,
  );
  while (isInterrupted(state))
    state = await graph.invoke(
      new Command({ resume: await parts.ask(String(state.__interrupt__[0]?.value)) }),
      thread,
    );
  return state.messages.at(-1)?.text;
}
