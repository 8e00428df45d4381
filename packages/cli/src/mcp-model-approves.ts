/** The setting that lets the model of an MCP client approve tools. It is set through the environment only, and is the same for all coordinators. */
import type { Setting } from "./configuration.ts";
import { parseSwitch } from "./settings.ts";

export const mcpModelApproves: Setting<boolean> = {
  flag: "TRIAD_MCP_MODEL_APPROVES",
  env: "TRIAD_MCP_MODEL_APPROVES",
  key: "mcpModelApproves",
  fallback: false,
  parse: parseSwitch,
};
