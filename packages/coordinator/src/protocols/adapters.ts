/**
 * Loads the protocol adapters, which serve other protocols than Triad's own. Each adapter is
 * imported on its first request, so a coordinator does not load those that nobody uses.
 */
import type { OpenAdapter } from "../api/http/routes/protocol-routes.ts";
import type { AdapterPorts } from "./adapter-ports.ts";

export function createAdapters(ports: AdapterPorts): OpenAdapter {
  const adapters = {
    "ai-sdk": async () => (await import("./ai-sdk/chat-adapter.ts")).aiSdkAdapter(ports),
    chats: async () => (await import("./ai-sdk/stored/chats-adapter.ts")).chatsAdapter(ports),
    openai: async () => (await import("./openai/openai-adapter.ts")).openAiAdapter(ports),
    mcp: async () => (await import("./mcp/mcp-adapter.ts")).mcpAdapter(ports),
    a2a: async () => (await import("./a2a/a2a-adapter.ts")).a2aAdapter(ports),
    tasks: async () => (await import("./parts/parts-adapter.ts")).partsAdapter(ports),
  };
  const open = new Map<keyof typeof adapters, ReturnType<OpenAdapter>>();
  return (name) => {
    const adapter = open.get(name) ?? adapters[name]();
    open.set(name, adapter);
    return adapter;
  };
}
