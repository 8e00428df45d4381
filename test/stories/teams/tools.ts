/** Builds the tools of a story, for an agent in its space. */
import { tool as defineSdkTool } from "ai";
import { defineTool, type Tool, type Turn } from "triad";
import { z } from "zod";
import { findJob, SENDER_TOOL, type Sender, type Setup } from "../world/contract.ts";
import { createPayingTool, inputSchema, requireApproval } from "./paying-tool.ts";
import { get, VERSION } from "./settings.ts";

/** What a chat agent can provide too. */
export type AnyTurn = Pick<Turn, "task" | "step" | "agent" | "user" | "conversation" | "input"> &
  Partial<Pick<Turn, "mcp">>;

const setups = new Map<string, Setup>();

/** The id of a conversation ends with its space. */
export const toSender = ({ task, step, agent, user, conversation, input }: AnyTurn): Sender => ({
  space: conversation.split("@").at(-1)!,
  task,
  step,
  agent: findJob(agent),
  version: VERSION,
  user,
  // Enough for the first job that a report names.
  input: input.slice(0, 130),
});

export async function readSetup({ space }: Sender): Promise<Setup> {
  const setup: Setup = setups.get(space) ?? JSON.parse(await get(space, "setup"));
  setups.set(space, setup);
  return setup;
}

const browserTool = defineSdkTool({
  description: "Runs in the page.",
  inputSchema,
  outputSchema: z.string(),
});

export async function createTools(turn: AnyTurn): Promise<Record<string, Tool>> {
  const sender = toSender(turn);
  const setup = await readSetup(sender);
  const tools: Record<string, Tool> = {
    [SENDER_TOOL]: defineTool({
      description: JSON.stringify(sender),
      inputSchema,
      execute: () => "",
    }),
    ...(setup.mcpUrl !== undefined && (await turn.mcp?.(setup.mcpUrl))),
  };
  for (const [name, traits] of Object.entries(setup.tools)) {
    if (traits.kind === "mcp") tools[name] = { ...tools[name]!, ...requireApproval(traits) };
    else if (traits.kind === "browser") tools[name] = browserTool as Tool;
    else tools[name] = createPayingTool(sender, name, traits, setup.hasLargeValues);
  }
  return tools;
}
