/** Long ids on their way from a simulated model to a simulated MCP server. */
import { expect, test, vi } from "vitest";
import { defineAgent, defineTeam } from "../../src/index.ts";
import { testConversation } from "../../src/testing.ts";
import { MCP_URL, simulateMcpServer, simulateModel } from "../faults/simulated-services.ts";

test.each([
  ["1000000000000000001", "1000000000000000001 would lose digits"],
  ["[1234567890123456800]", "has lost digits"],
  ['"1234567890123456789"', "noted"],
  ["2500000000000000000", "noted"],
  ["0.12345678901234567", "noted"],
])("after a call with %s, the model reads %j", async (id, words) => {
  const onCall = vi.fn();
  using _server = vi
    .spyOn(globalThis, "fetch")
    .mockImplementation(simulateMcpServer(onCall, () => undefined));
  const call = { id: "c", function: { name: "crm_note", arguments: `{"id":${id}}` } };
  const model = simulateModel("m", ({ messages }) =>
    messages.at(-1)?.role === "tool"
      ? String(messages.at(-1)?.content)
      : Response.json({ choices: [{ message: { tool_calls: [call] } }] }),
  );
  const agents = [
    defineAgent({
      name: "clerk",
      instructions: "Note.",
      settings: { stream: false },
      tools: (turn) => turn.mcp(MCP_URL),
    }),
  ];
  const { output } = await testConversation(defineTeam({ name: "desk", model, agents })).say(
    "Note it.",
  );
  expect(output).toContain(words);
  expect(onCall).toHaveBeenCalledTimes(words === "noted" ? 1 : 0);
});
