/**
 * The tools of a round: the agent's own, and those with which its model hands off to another agent,
 * or calls one.
 */
import { ASK, TRANSFER, TriadError } from "@triad/protocol";
import { z } from "zod";
import { toolProblem } from "../authoring/tool-fields.ts";
import type { Tool, Turn } from "../authoring/turn.ts";
import { withWorkspaceTools } from "../workspace/workspace-tools.ts";
import type { RoundPorts } from "./round-ports.ts";

const NOTHING = z.object({});
const REQUEST = z.object({
  input: z.string().min(1).describe("What the agent should do or answer."),
});

type Team = ReadonlyMap<string, { readonly description?: string }>;

const about = (team: Team, name: string): string => team.get(name)?.description ?? "";

/** The round handles their calls itself. */
export function transferTools(
  { handoffs: names = [], handoffInputs = {} }: RoundPorts["definition"],
  team: Team,
): Readonly<Record<string, Tool>> {
  const tools = names.map((to) => {
    const description = `Hands the conversation over to the agent ${to}. ${about(team, to)}`.trim();
    const inputSchema = Object.hasOwn(handoffInputs, to) ? handoffInputs[to] : NOTHING;
    return [TRANSFER + to, { description, inputSchema, execute: () => to }] as const;
  });
  return Object.fromEntries(tools);
}

/** @param idOf the id of a call within its step, by the model's id for it */
export function askTools(
  names: readonly string[],
  team: Team,
  turn: Turn,
  idOf: (toolCallId: string) => string | undefined,
): Readonly<Record<string, Tool>> {
  const tools = names.map((to) => {
    const tool: Tool = {
      description:
        `Gives the agent ${to} a task, and returns its answer. ${about(team, to)}`.trim(),
      inputSchema: REQUEST,
      effect: false,
      async execute({ input }: z.infer<typeof REQUEST>, { toolCallId }) {
        const id = idOf(toolCallId);
        return (await turn.call(to, id === undefined ? { input } : { input, id })).output;
      },
    };
    return [ASK + to, tool] as const;
  });
  return Object.fromEntries(tools);
}

/** The agent's tools, without those for other agents. @throws TriadError TRIAD_STEP_INVALID */
export async function ownTools({
  turn,
  definition,
}: Pick<RoundPorts, "turn" | "definition">): Promise<Readonly<Record<string, Tool>>> {
  if (definition.toolsOf === undefined)
    return withWorkspaceTools(definition.tools ?? {}, definition.workspace);
  const tools = (await definition.toolsOf(turn)) as Readonly<Record<string, Tool>>;
  const isGroup = typeof tools === "object" && tools !== null && !Array.isArray(tools);
  const [problem] = isGroup
    ? Object.entries(tools).flatMap(([name, tool]) => toolProblem(name, tool, true) ?? [])
    : ["it must return tools by name"];
  if (problem !== undefined)
    throw new TriadError(
      "TRIAD_STEP_INVALID",
      `\`tools\` of agent "${definition.name}": ${problem}`,
    );
  return withWorkspaceTools(tools, definition.workspace);
}
