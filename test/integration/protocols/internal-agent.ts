/** An internal agent is neither listed nor reached through any protocol. */
import type { AgentView } from "@triad/protocol";
import { expect, it } from "vitest";
import type { House } from "./house.ts";

export function internalAgentSuite(house: House): void {
  const send = async (path: string, body?: object): Promise<string> => {
    const headers = {
      "content-type": "application/json",
      accept: "application/json, text/event-stream",
      "a2a-version": "1.0",
    };
    const init = body === undefined ? {} : { method: "POST", headers, body: JSON.stringify(body) };
    return (await house.fetchWith(house.keys.full)(`${house.url}${path}`, init)).text();
  };
  const rpc = (method: string, params: object): object => ({
    jsonrpc: "2.0",
    id: 1,
    method,
    params,
  });

  it("is in no list but Triad's own", async () => {
    const lists = [
      send("/v1/models"),
      send("/mcp", rpc("tools/list", {})),
      send("/a2a", rpc("GetExtendedAgentCard", {})),
    ];
    for (const list of await Promise.all(lists))
      expect([list.includes("clerk"), list.includes("vault")], list).toEqual([true, false]);
    expect(await house.get<AgentView>("/v1/agents/vault")).toMatchObject({
      internal: true,
      handoffs: ["clerk"],
    });
  });

  it("is reached by a call, and by no request", async () => {
    const text = house.input();
    const answers = [
      send("/v1/tasks", { input: text, to: "vault" }),
      send("/v1/chat/completions", {
        model: "triad/vault",
        messages: [{ role: "user", content: text }],
      }),
      send("/v1/chat", {
        id: "vault",
        model: "vault",
        messages: [{ id: "m", role: "user", parts: [{ type: "text", text }] }],
      }),
      send(
        "/mcp",
        rpc("tools/call", { name: "ask", arguments: { message: text, agent: "vault" } }),
      ),
      send(
        "/a2a?agent=vault",
        rpc("SendMessage", {
          message: { messageId: "vault", role: "ROLE_USER", parts: [{ text }] },
        }),
      ),
    ];
    for (const answer of await Promise.all(answers)) expect(answer).toContain("is internal");
    expect(await house.statuses(text)).toEqual([]);
    expect(
      await send("/v1/chat/completions", {
        model: "triad/teller",
        messages: [{ role: "user", content: text }],
      }),
    ).toContain("Opened.");
  });
}
