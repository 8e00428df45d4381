/** What steps use of other protocols and libraries. Each is loaded when a step first needs it. */
import type { SdkPorts } from "../services/ports.ts";

export const LAZY_SDK: SdkPorts = {
  asModel: async (model) => (await import("./models/as-sdk-model.ts")).asSdkModel(model),
  mcp: async (server) => (await import("./mcp/mcp-tools.ts")).mcpLink(server),
  a2a: async (...link) => new (await import("./a2a/a2a-link.ts")).A2aLink(...link),
};
