/** Gives a chat UI the types of an agent's tools. */
import type { UIDataTypes, UIMessage } from "ai";
import type { AgentOptions } from "../agent-options.ts";
import type { Instructions } from "../instructed-agent.ts";
import type { InputOf, OutputOf } from "./sdk-types.ts";

/**
 * What `defineAgent` returns for `AgentOptions`. `InferAgentUIMessage` reads the parameter. Agents
 * with different tools still fit one list.
 */
export interface AgentWithTools<_Tools> extends AgentOptions {
  /** What the model is told to do. A system message of the AI SDK has become its text. */
  readonly instructions: Instructions;
}

/** The tools of an agent, or of a union of agents, as the third parameter of `UIMessage`. */
export type InferAgentUITools<Agent> = {
  [Entry in ToolEntries<Agent> as Entry["name"]]: {
    input: InputOf<Entry["tool"]>;
    output: OutputOf<Entry["tool"]>;
  };
};

type ToolEntries<Agent> =
  Agent extends AgentWithTools<infer Tools>
    ? {
        [Name in keyof Tools & string]: { name: Name; tool: NonNullable<Tools[Name]> };
      }[keyof Tools & string]
    : never;

/**
 * The message type of a chat UI that talks to this agent: `useChat<InferAgentUIMessage<typeof
 * agent>>()`.
 */
export type InferAgentUIMessage<
  Agent,
  Metadata = unknown,
  Data extends UIDataTypes = UIDataTypes,
> = UIMessage<Metadata, Data, InferAgentUITools<Agent>>;
