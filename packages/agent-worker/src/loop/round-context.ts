/** What a round needs of its step. */

import type { Dispatch } from "@triad/protocol";
import type { AgentDefinition } from "../authoring/define.ts";
import type { Situation } from "../authoring/instructed-agent.ts";
import type { TURN } from "../authoring/sdk-agent/sdk-hooks.ts";
import type { Tool, Turn } from "../authoring/turn.ts";
import type { GenerationPorts } from "../models/call-model.ts";
import type { SessionInfo } from "../ports.ts";
import type { History } from "./history.ts";
import type { LoadOmittedCalls } from "./omitted-calls.ts";

/** An MCP server. A model knows it only by the names of its tools. */
export interface UsedServer extends SessionInfo {
  readonly tools: readonly string[];
}

export type ToolSet = Readonly<Record<string, Tool>>;

/**
 * Only the functions that run a whole round get this context. The others get just what they need.
 */
export interface RoundContext {
  readonly turn: Turn;
  readonly dispatch: Dispatch;
  readonly agent: AgentDefinition;
  readonly team: ReadonlyMap<string, AgentDefinition>;
  readonly generation: GenerationPorts;
  /** Set for a member of an ensemble: how many rounds and summaries it has made in this step. */
  readonly memberRound?: number;
  loadInstructions(): Promise<string>;
  loadHistory(): Promise<History>;
  /** The input that a hand-off passes on by default. */
  loadHandoffInput(): Promise<string>;
  readonly loadOmittedCalls: LoadOmittedCalls;
  /** Those whose tools the step has listed so far. */
  getServers(): readonly UsedServer[];
}

/** What a request is made of. */
export interface RequestInput {
  readonly dispatch: Dispatch;
  readonly agent: AgentDefinition;
  readonly instructions: string;
  /** What MCP servers add to the instructions. */
  readonly serverInstructions: string;
  readonly tools: ToolSet;
  readonly history: History;
  readonly loadOmittedCalls: LoadOmittedCalls;
  readonly contextTokens: number;
  readonly situation: Situation & { readonly [TURN]: Turn };
}
