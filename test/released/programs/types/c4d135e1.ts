/** Uses of the types that compiled with c4d135e1, and that a comparison of declarations can't check. Only the compiler reads this file. Never change a line. */
import { defineAgent, defineTeam, defineTool, type ToolConfig, type ToolContext, type Turn } from "triad";
import { z } from "zod";

const audit = (call: ToolContext): string => `${call.user} ${call.turn.agent}`;

export const hold: ToolConfig<{ seat: string }, { held: string }> = {
  description: "Holds a seat.",
  inputSchema: z.object({ seat: z.string() }),
  needsApproval: ({ seat }, { user, facts }) => user === undefined || facts["seat"] !== seat,
  execute({ seat }, { facts, turn, ...rest }) {
    facts["seat"] = seat;
    return { held: `${seat} ${turn.input} ${rest.key}` };
  },
  undo: ({ held }) => held.length,
};

export const audited = <T, R>(tool: ToolConfig<T, R>): ToolConfig<T, R> => ({
  ...tool,
  execute: (input, call) => tool.execute(input, { ...call, key: audit(call) }),
});

export const typed: ToolConfig<{ seat: string }> = { ...hold, undo: () => 0, execute: (_input, call: ToolContext) => audit(call) };
export const userOf = (call: Parameters<ToolConfig<number>["execute"]>[1]): string | undefined => call.user;
export const asks = (call: ToolContext): unknown => typeof hold.needsApproval === "function" && hold.needsApproval({ seat: "3A" }, call);

const book = defineTool({
  description: "Books.",
  inputSchema: z.object({ seat: z.string() }),
  execute: async ({ seat }, { user }) => ({ ticket: `${user} ${seat}` }),
  undo: ({ ticket }) => ticket.length,
});

const renamed = (team: Parameters<typeof defineTeam>[0]): unknown =>
  defineTeam({ ...team, agents: team.agents.map((agent) => ({ ...agent, handoffs: (agent.handoffs ?? []).map((name) => name.trim()) })) });

export const team = renamed({
  name: "airline",
  agents: [
    defineAgent({ name: "seats", instructions: "Book.", tools: { book, hold: defineTool(audited(hold)) } }),
    { name: "rules", instructions: ({ user }) => `Help ${user}.`, tools: (turn) => (turn.input === "" ? {} : { book }) },
    { name: "own", instructions: "Answer.", step: (turn) => turn.finish() },
    { name: "echo", prompt: { template: "" }, step: (turn) => turn.finish() },
  ],
});

export const streams = (turn: Turn): Promise<ReadableStream<Uint8Array>[]> => Promise.all(turn.files.map(turn.read));
export const textOf = async (turn: Turn, id: string): Promise<string> => new Response(await turn.read(id)).text();
