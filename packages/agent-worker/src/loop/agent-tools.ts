/**
 * The tools of a round: the agent's own, and those with which its model hands off to another agent,
 * or calls one.
 */

import {
  ASK,
  type Dispatch,
  hasPrivateCalls,
  type Json,
  type ToolCall,
  TRANSFER,
  TriadError,
} from "@triad/protocol";
import type { ModelMessage } from "ai";
import { z } from "zod";
import type { AgentDefinition } from "../authoring/definition.ts";
import { CANCEL_TOOL } from "../authoring/instructed-fields.ts";
import type { NamedSkills } from "../authoring/routing/skill-names.ts";
import { findToolProblem, isBrowserTool, omitAbsentTools } from "../authoring/tool-fields.ts";
import type { Tool, Turn } from "../authoring/turn.ts";
import { markPrivate } from "../effects/call-marks.ts";
import { skillTools } from "../effects/enclosing-tool.ts";
import type { ToolResult } from "../models/run-tools.ts";
import { addNote } from "../tools/result-notes.ts";
import { withWorkspaceTools } from "../workspace/workspace-tools.ts";
import { fitHistory } from "./fit.ts";
import type { History } from "./history.ts";
import type { ToolSet } from "./round-context.ts";
import { describeRequest } from "./subagent-request.ts";
import type { Transfer, TransferContext, Transfers } from "./transfer-input.ts";

const EMPTY_SCHEMA = z.object({});
const CANCEL_SCHEMA = z.object({ task: z.string().describe("The id of the task.") });

type Team = ReadonlyMap<string, Pick<AgentDefinition, "description" | "input">>;

const DESCRIPTIONS_MAX = 3;

/** Describes an agent. For a skill, it joins the descriptions of the first agents that have it. */
function describeAgent(team: Team, name: string, skills: NamedSkills | undefined): string {
  const agents = skills?.get(name) ?? [name];
  const descriptions = new Set(agents.flatMap((agent) => team.get(agent)?.description ?? []));
  return [...descriptions].slice(0, DESCRIPTIONS_MAX).join(" ");
}

/** Creates the `transfer_to_NAME` tools. They never run: `splitHandoffs` answers their calls. */
export function createHandoffTools(
  { agent, team }: TransferContext,
  transfers: Transfers,
): ToolSet {
  const { handoffSkills } = agent;
  const tools = [...transfers].map(([to, { schema: inputSchema = EMPTY_SCHEMA }]) => {
    const description =
      `Hands the conversation over to the agent ${to}. ${describeAgent(team, to, handoffSkills)}`.trim();
    return [TRANSFER + to, { description, inputSchema, execute: () => to }] as const;
  });
  return Object.fromEntries(tools);
}

/**
 * Creates the `ask_NAME` tools, with which the model calls other agents.
 * @param getEffectId returns the id of a call within its step, given the model's id for it
 */
export function createAgentTools(
  agent: Pick<AgentDefinition, "calls" | "backgroundCalls" | "callSkills">,
  team: Team,
  turn: Turn,
  getEffectId: (toolCallId: string) => string | undefined,
): ToolSet {
  const callReports = new Map<string, string | undefined>();
  // Only the model gets the report, because the result may become the task's answer.
  const toModelOutput = ({
    toolCallId,
    output,
  }: {
    toolCallId: string;
    output: unknown;
  }): unknown =>
    addNote(
      { type: typeof output === "string" ? "text" : "json", value: output },
      callReports.get(toolCallId),
    );
  const tools = (agent.calls ?? []).map((to) => {
    const isSkill = agent.callSkills?.has(to) === true;
    const [firstAgent = to] = agent.callSkills?.get(to) ?? [];
    const request = describeRequest(team.get(firstAgent)?.input);
    const isBackground = agent.backgroundCalls?.includes(to) === true;
    const action = isBackground
      ? `Starts a task of the agent ${to} in the background, and returns its id at once. A later note brings you its result, so don't wait for it.`
      : `Gives the agent ${to} a task, and returns its answer.`;
    const tool: Tool = {
      description: `${action} ${describeAgent(team, to, agent.callSkills)}`.trim(),
      inputSchema: request.schema,
      effect: false,
      toModelOutput,
      async execute(args: unknown, { toolCallId }) {
        const input = request.readInput(args);
        const id = getEffectId(toolCallId);
        const callee = isSkill ? { requires: { [to]: 1 } } : to;
        const options = id === undefined ? { input } : { input, id };
        if (isBackground)
          return { started: await turn.start(callee, { ...options, report: true }) };
        const called = await turn.call(callee, options);
        callReports.set(toolCallId, called.callReport);
        return called.output;
      },
    };
    if (isSkill) skillTools.add(tool);
    return [ASK + to, tool] as const;
  });
  const cancelTool = agent.backgroundCalls && { [CANCEL_TOOL]: createCancelTool(turn) };
  return { ...Object.fromEntries(tools), ...cancelTool };
}

const createCancelTool = (turn: Turn): Tool => ({
  description: "Cancels a background task, and returns its status.",
  inputSchema: CANCEL_SCHEMA,
  execute: ({ task }: z.output<typeof CANCEL_SCHEMA>) => turn.cancel(task),
});

/** The agent's tools, without those for other agents. @throws TriadError TRIAD_STEP_INVALID */
export async function loadOwnTools(agent: AgentDefinition, turn: Turn): Promise<ToolSet> {
  if (agent.toolsOf === undefined) return withWorkspaceTools(agent.tools ?? {}, agent);
  const tools = (await agent.toolsOf(turn)) as ToolSet;
  const isGroup = typeof tools === "object" && tools !== null && !Array.isArray(tools);
  const [problem] = isGroup
    ? Object.entries(omitAbsentTools(tools)).flatMap(
        ([name, tool]) => findToolProblem(name, tool, true) ?? [],
      )
    : ["it must return tools by name"];
  if (problem !== undefined)
    throw new TriadError("TRIAD_STEP_INVALID", `\`tools\` of agent "${agent.name}": ${problem}`);
  return withWorkspaceTools(omitAbsentTools(tools), agent);
}

/**
 * What a tool gets as `messages`: the history as the model reads it, uncut, and without what is
 * remembered about the user.
 */
export function copyMessagesForTool(
  history: History,
  reader: Dispatch,
  model: string,
): ModelMessage[] {
  if (hasPrivateCalls(history.entries)) markPrivate();
  const { messages } = fitHistory(
    history,
    { ...reader, userFacts: {} },
    model,
    Number.POSITIVE_INFINITY,
  );
  return structuredClone(messages) as ModelMessage[];
}

export function omitBrowserTools(tools: ToolSet): ToolSet {
  return Object.fromEntries(Object.entries(tools).filter(([, tool]) => !isBrowserTool(tool)));
}

interface SplitCalls {
  /** The first valid hand-off. */
  handoff?: { readonly to: string; readonly input: Json; readonly transfer: Transfer };
  readonly handoffResults: ToolResult[];
  readonly otherCalls: ToolCall[];
}

export function splitHandoffs(transfers: Transfers, calls: readonly ToolCall[]): SplitCalls {
  const split: SplitCalls = { handoffResults: [], otherCalls: [] };
  for (const call of calls) {
    const { id, name, input, problem, isVoid } = call;
    // A team's own tool may be named `transfer_to_human_agents`.
    const found = [...transfers].find(([agent]) => name === TRANSFER + agent);
    const hasInput = found?.[1].schema !== undefined;
    if (found === undefined || isVoid === true || (hasInput && problem !== undefined)) {
      split.otherCalls.push(call);
      continue;
    }
    const [to, transfer] = found;
    const value =
      split.handoff === undefined ? { assistant: to } : { error: "only the first transfer counts" };
    split.handoff ??= { to, input, transfer };
    split.handoffResults.push({
      call: { name, input, result: value },
      toolCallId: id,
      value,
      modelOutput: null,
    });
  }
  return split;
}
