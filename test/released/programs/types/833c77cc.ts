/** Uses of the types that compiled with 833c77cc, and that a comparison of declarations can't check. Only the compiler reads this file. Never change a line. */
import { type AgentConfig, defineTeam, defineTool, type TeamConfig, type ToolCallOptions, type ToolConfig, type Turn } from "triad";

export function counted<T>(tool: ToolConfig<T>, count: () => void): ToolConfig<T> {
  return {
    ...tool,
    execute(input, call) {
      count();
      return tool.execute(input, call);
    },
  };
}

export const withKey = <T>(tool: Parameters<typeof defineTool<T>>[0], key: string): unknown =>
  defineTool({ ...tool, execute: (input: T, call: ToolCallOptions) => tool.execute(input, { ...call, key }) });

export const functionOf = (tool: ToolConfig<number>): ((input: number, call: ToolCallOptions) => unknown) => tool.execute;

export const approvals = ({ needsApproval }: ToolConfig<number>, amounts: number[]): unknown =>
  typeof needsApproval === "function" ? amounts.filter((amount) => needsApproval(amount)) : [];

export function timed(team: Parameters<typeof defineTeam>[0], extra: AgentConfig): unknown {
  const templates: string[] = team.agents.map(({ prompt }) => prompt.template);
  const agents = team.agents.map((agent) => ({ ...agent, step: async (turn: Turn) => await agent.step(turn) }));
  return [templates, defineTeam({ ...team, agents: [...agents, extra] })];
}

export const teams = (configs: TeamConfig[]): unknown => configs.map(defineTeam);

export const words = async (turn: Turn): Promise<number[]> =>
  (await Promise.all(turn.transcript.map(turn.read))).flatMap((text) => text.split(" ").map((word) => word.length));
