/**
 * The settings of the MCP server. They are set through the environment only, and are the same for
 * all coordinators.
 */
import type { Setting } from "./configuration.ts";
import { parseSwitch } from "./settings.ts";

/** Rejects requests that lack what the MCP specification demands. */
export const mcpStrict: Setting<boolean> = {
  flag: "TRIAD_MCP_STRICT",
  env: "TRIAD_MCP_STRICT",
  key: "mcpStrict",
  fallback: false,
  parse: parseSwitch,
};

/** Lets the model of a client approve tools. */
export const mcpModelApproves: Setting<boolean> = {
  flag: "TRIAD_MCP_MODEL_APPROVES",
  env: "TRIAD_MCP_MODEL_APPROVES",
  key: "mcpModelApproves",
  fallback: false,
  parse: parseSwitch,
};
