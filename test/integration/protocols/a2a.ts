/** The A2A server. */
import { writeFileSync } from "node:fs";
import { ListTasksRequest, type Part, SendMessageRequest, type Task, TaskState } from "@a2a-js/sdk";
import { type Client, ClientFactory, JsonRpcTransportFactory } from "@a2a-js/sdk/client";
import { LegacyJsonRpcTransport } from "@a2a-js/sdk/compat/v0_3/client";
import { expect, it } from "vitest";
import type { House } from "./house.ts";

let messages = 0;
const say = (text: string, more: object = {}): SendMessageRequest =>
  SendMessageRequest.fromJSON({
    message: { messageId: `m${++messages}`, role: "ROLE_USER", parts: [{ text }], ...more },
  });
const textOf = (parts: readonly Part[] = []): string =>
  parts.map(({ content }) => (content?.$case === "text" ? content.value : "")).join("");
const wordsOf = (reply: unknown): string =>
  textOf(((reply as Task).artifacts[0] ?? (reply as Task).status?.message)?.parts);

export function a2aSuite(house: House): void {
  const connect = (agent: string, key = house.keys.full): Promise<Client> =>
    new ClientFactory({
      transports: [new JsonRpcTransportFactory({ fetchImpl: house.fetchWith(key) })],
    }).createFromUrl(house.url, `/.well-known/agent-card.json?agent=${agent}`);
  const older = async (agent: string): Promise<LegacyJsonRpcTransport> =>
    new LegacyJsonRpcTransport({
      endpoint: `${house.url}/a2a?agent=${agent}`,
      fetchImpl: house.fetchWith(house.keys.full),
    });
  const versions = [["1.0", connect] as const, ["0.3", older] as const];

  it.each(versions)(
    "of %s answers questions, and a repeated message changes nothing",
    async (_version, open) => {
      const client = await open("foreman");
      const first = say("paint");
      const { id: taskId, status } = (await client.sendMessage(first)) as Task;
      expect(status?.state).toBe(TaskState.TASK_STATE_INPUT_REQUIRED);
      expect(await client.sendMessage(first)).toMatchObject({ id: taskId });
      const red = say("red", { taskId });
      expect([await client.sendMessage(red), await client.sendMessage(red)].map(wordsOf)).toEqual([
        "How many coats?",
        "How many coats?",
      ]);
      expect(
        wordsOf(await client.sendMessage(say("", { taskId, parts: [{ data: { coats: 2 } }] }))),
      ).toBe("red 2");
      await expect(client.sendMessage(say("more", { taskId }))).rejects.toThrow("asks nothing");
      await expect(client.cancelTask({ tenant: "", id: taskId, metadata: {} })).rejects.toThrow(
        "ended already",
      );
    },
  );

  it.each(versions)(
    "of %s gets a stream that takes back a failed attempt",
    async (_version, open) => {
      const input = house.input();
      let text = "";
      for await (const { payload } of (await open("waverer")).sendMessageStream(say(input))) {
        if (payload?.$case === "artifactUpdate")
          text = (payload.value.append ? text : "") + textOf(payload.value.artifact?.parts);
        if (text === "Perhaps") writeFileSync(input, "");
      }
      expect(text).toBe("Certainly.");
    },
  );

  it("repeats a message with a new key, but gets no other client's task for the same first message", async () => {
    const [old, renewed] = [await connect("doubter"), await connect("doubter", house.keys.renewed)];
    const first = say("go", { contextId: "renewal" });
    const { id: taskId } = (await old.sendMessage(first)) as Task;
    expect(await renewed.sendMessage(first)).toMatchObject({ id: taskId });
    const yes = say("yes", { taskId });
    expect([await old.sendMessage(yes), await renewed.sendMessage(yes)].map(wordsOf)).toEqual([
      "Really?",
      "Really?",
    ]);
    const loose = say("go");
    expect(((await old.sendMessage(loose)) as Task).id).not.toBe(
      ((await renewed.sendMessage(loose)) as Task).id,
    );
  });

  it("has its own contexts and tasks in each space", async () => {
    const [own, stranger] = [await connect("memory"), await connect("memory", house.keys.stranger)];
    const { id, contextId } = (await own.sendMessage(
      say("I am Ada", { contextId: "talk" }),
    )) as Task;
    expect((await stranger.listTasks(ListTasksRequest.fromJSON({}))).tasks).toEqual([]);
    expect((await own.listTasks(ListTasksRequest.fromJSON({ contextId }))).tasks).toMatchObject([
      { id, contextId: "talk" },
    ]);
    expect(wordsOf(await own.sendMessage(say("Who am I?", { contextId })))).toBe("You are Ada.");
    expect(wordsOf(await stranger.sendMessage(say("Who am I?", { contextId: "talk@acme" })))).toBe(
      "Who are you?",
    );
    await expect(stranger.getTask({ tenant: "", id })).rejects.toThrow("TRIAD_TASK_NOT_FOUND");
    await expect(
      (await connect("memory", house.keys.form)).getTask({ tenant: "", id }),
    ).rejects.toThrow("TRIAD_FORBIDDEN");
  });

  it("sees the agents only with a key", async () => {
    expect(await (await fetch(`${house.url}/.well-known/agent-card.json`)).text()).not.toMatch(
      /painter|protocols/,
    );
    expect((await (await connect("painter")).getAgentCard()).skills).toMatchObject([
      { id: "painter" },
    ]);
  });

  const rpc = (method: string, params?: unknown): string =>
    JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
  it.each([
    ["{", -32_700],
    ["[]", -32_600],
    [rpc("Dance"), -32_601],
    [rpc("SendMessage"), -32_602],
    [rpc("GetTask", { id: "a b" }), -32_001],
    [rpc("tasks/pushNotificationConfig/set"), -32_003],
    [rpc("SendMessage", { message: { messageId: "m", parts: [{ raw: "AA==" }] } }), -32_005],
  ])("gets the protocol's error for %s", async (body, code) => {
    const answer = await house.fetchWith(house.keys.full)(`${house.url}/a2a`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body,
    });
    expect(await answer.json()).toMatchObject({ jsonrpc: "2.0", error: { code } });
  });
}
