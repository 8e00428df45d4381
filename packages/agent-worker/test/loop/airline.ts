/**
 * A small team of agents with instructions, and short ways to script its model and to read what the
 * model got.
 */
import { z } from "zod";
import {
  defineAgent,
  defineTeam,
  defineTool,
  type StepAgentOptions,
  type TeamDefinition,
  type TeamOptions,
} from "../../src/index.ts";
import type { AgentRequest, ScriptedAnswer } from "../../src/testing.ts";

export const call = (
  name: string,
  input: Record<string, string | number> = {},
): ScriptedAnswer => ({ calls: [{ name, input }] });

interface Part {
  readonly text?: string;
  readonly toolName?: string;
  readonly input?: unknown;
  readonly output?: { readonly value?: unknown };
}

/** One line for each message. */
export function lines(request: AgentRequest | undefined): readonly string[] {
  const said = ({ text, toolName, input, output }: Part): string =>
    text ??
    (output === undefined ? `${toolName}(${JSON.stringify(input)})` : JSON.stringify(output.value));
  const messages = (request?.messages ?? []) as unknown as readonly {
    role: string;
    content: string | readonly Part[];
  }[];
  return messages.map(
    ({ role, content }) =>
      `${role}: ${typeof content === "string" ? content : content.map(said).join(" ")}`,
  );
}

export interface Airline {
  readonly team: TeamDefinition;
  /** What the tools did, in order. */
  readonly world: string[];
}

export function airline(
  team: Partial<TeamOptions> = {},
  seats: Partial<StepAgentOptions> = {},
): Airline {
  const world: string[] = [];
  const findTrip = defineTool({
    description: "Finds the user's trip.",
    inputSchema: z.object({}),
    execute(_input, { facts, user }) {
      facts["flight"] = "LH400";
      return { booking: "K7Q", user: user ?? null };
    },
  });
  const holdSeat = defineTool({
    description: "Holds a seat.",
    inputSchema: z.object({ seat: z.string() }),
    execute({ seat }, { facts }) {
      facts["seat"] = seat;
      world.push(`hold ${seat} on ${String(facts["flight"])}`);
      return { seat };
    },
    undo: ({ seat }) => void world.push(`free ${seat}`),
  });
  const pay = defineTool({
    description: "Pays for the seat.",
    inputSchema: z.object({}),
    needsApproval: true,
    execute: (_input, { facts }) => world.push(`pay ${String(facts["seat"])}`),
  });
  const agents = [
    defineAgent({
      name: "triage",
      instructions: "Find the booking.",
      tools: { findTrip },
      handoffs: ["seats"],
    }),
    defineAgent({
      name: "seats",
      description: "Changes seats.",
      instructions: "Ask which seat.",
      tools: { holdSeat, pay },
      handoffs: ["triage"],
      ...seats,
    } as StepAgentOptions),
  ];
  return {
    team: defineTeam({
      name: "airline",
      model: "openai:any",
      entry: "triage",
      agents,
      ...team,
    }),
    world,
  };
}
