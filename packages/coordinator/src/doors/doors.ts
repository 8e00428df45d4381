/** Opens the doors: the protocols beside Triad's own. Each one is loaded with its first request. */
import type { OpenDoor } from "../api/http/routes/door-routes.ts";
import type { DoorPorts } from "./door-ports.ts";

export function createDoors(ports: DoorPorts): OpenDoor {
  const doors = {
    "ai-sdk": async () => (await import("./ai-sdk/chat-door.ts")).aiSdkDoor(ports),
    openai: async () => (await import("./openai/openai-door.ts")).openAiDoor(ports),
    mcp: async () => (await import("./mcp/mcp-door.ts")).mcpDoor(ports),
    a2a: async () => (await import("./a2a/a2a-door.ts")).a2aDoor(ports),
    tasks: async () => (await import("./parts/parts-door.ts")).partsDoor(ports),
  };
  const open = new Map<keyof typeof doors, ReturnType<OpenDoor>>();
  return (name) => {
    const door = open.get(name) ?? doors[name]();
    open.set(name, door);
    return door;
  };
}
