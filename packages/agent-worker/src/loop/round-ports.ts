/** What a round needs of its step. */
import type { Dispatch } from "@triad/protocol";
import type { AgentDefinition } from "../authoring/define.ts";
import type { Situation } from "../authoring/instructed-agent.ts";
import type { Tool, Turn } from "../authoring/turn.ts";
import type { GenerationPorts } from "../models/call-model.ts";
import type { ServerNews } from "../ports.ts";
import type { History } from "./history.ts";

/** An MCP server. A model knows it only by the names of its tools. */
export interface UsedServer extends ServerNews {
  readonly tools: readonly string[];
}

export interface RoundPorts {
  readonly turn: Turn;
  readonly dispatch: Dispatch;
  readonly definition: AgentDefinition;
  readonly team: ReadonlyMap<string, AgentDefinition>;
  readonly generation: GenerationPorts;
  instructions(): Promise<string>;
  history(): Promise<History>;
  /** Those whose tools the step has listed so far. */
  servers(): readonly UsedServer[];
}

/** What a request is made of. */
export interface RoundGiven {
  readonly dispatch: Dispatch;
  readonly definition: AgentDefinition;
  readonly instructions: string;
  /** What MCP servers add to the instructions. */
  readonly ofServers: string;
  readonly tools: Readonly<Record<string, Tool>>;
  readonly history: History;
  readonly contextTokens: number;
  readonly situation: Situation;
}
