/** What A2A's clients read of cards, streams and lists, at the level of JSON. */
import { EventSourceParserStream } from "eventsource-parser/stream";
import { expect, it } from "vitest";
import type { House } from "./house.ts";

interface Task {
  readonly id: string;
  readonly status: { readonly state: string };
  readonly artifacts?: readonly { readonly parts: readonly { readonly text: string }[] }[];
}
interface Result {
  readonly task: Task;
  readonly statusUpdate?: Pick<Task, "status">;
  readonly artifactUpdate?: object;
  readonly tasks: readonly Task[];
  readonly nextPageToken: string;
  readonly totalSize: number;
}

let messages = 0;
const say = (text: string, more: object = {}): object => ({
  message: { messageId: `detail-${++messages}`, parts: [{ text }], ...more },
});

function card(house: House, path: string, headers: Record<string, string> = {}): Promise<Response> {
  return fetch(`${house.url}${path}/.well-known/agent-card.json`, {
    headers: { "a2a-version": "1.0", ...headers },
  });
}

function callsOf(house: House) {
  const post = (
    agent: string,
    method: string,
    params: object,
    key = house.keys.full,
  ): Promise<Response> => {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
    return house.fetchWith(key)(`${house.url}${agent && `/agents/${agent}`}/a2a`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body,
    });
  };
  const call = async (...request: Parameters<typeof post>) =>
    (await (await post(...request)).json()) as { result: Result; error?: object };
  async function* stream(...request: Parameters<typeof post>): AsyncGenerator<Result> {
    const events = (await post(...request)).body
      ?.pipeThrough(new TextDecoderStream())
      .pipeThrough(new EventSourceParserStream());
    for await (const { data } of events ?? []) yield JSON.parse(data).result;
  }
  const send = async (agent: string, params: object, key?: string): Promise<Task> =>
    (await call(agent, "SendMessage", params, key)).result.task;
  return { call, stream, send };
}

export function a2aDetailsSuite(house: House): void {
  cardSuite(house);
  const { call, stream, send } = callsOf(house);

  it("has the whole output in the last chunk", async () => {
    const { id } = await send("cashier", say("pay"));
    const chunks: object[] = [];
    for await (const { artifactUpdate } of stream(
      "",
      "SendStreamingMessage",
      say("yes", { taskId: id }),
    ))
      if (artifactUpdate) chunks.push(artifactUpdate);
    expect(chunks.at(-1)).toMatchObject({
      lastChunk: true,
      append: false,
      artifact: { parts: [{ text: "One moment. R-650" }] },
    });
  });

  it("begins a subscription with the current state, and keeps it open while people answer elsewhere", async () => {
    const { id } = await send("doubter", say("go"));
    const watch = async (): Promise<string> => {
      const states: string[] = [];
      for await (const { task, statusUpdate = task } of stream("", "SubscribeToTask", { id })) {
        const state = statusUpdate?.status.state.replace("TASK_STATE_", "");
        if (state !== undefined) states.push(state);
        if (state !== "INPUT_REQUIRED") continue;
        await house.owner.answer(id, "yes", (await house.owner.task(id)).waitingFor?.[0]);
      }
      return states.join();
    };
    expect(await watch()).toBe("INPUT_REQUIRED,WORKING,INPUT_REQUIRED,WORKING,COMPLETED");
    expect(await watch()).toBe("COMPLETED,COMPLETED");
  });

  it("lists tasks by their last change, filters before paging, and counts all", async () => {
    const { secret: key } = await house.owner.addKey({
      name: "lister",
      space: "lists",
      can: ["operate"],
    });
    const ids: string[] = [];
    for (const agent of ["broken", "clerk", "greeter", "greeter"])
      ids.unshift((await send(agent, say("Close"), key)).id);
    const list = async (params: object): Promise<Result> =>
      (await call("", "ListTasks", params, key)).result;
    const first = await list({ pageSize: 3 });
    const second = await list({ pageSize: 3, pageToken: first.nextPageToken });
    expect([...first.tasks, ...second.tasks].map(({ id }) => id)).toEqual(ids);
    expect([
      first.totalSize,
      second.totalSize,
      second.nextPageToken,
      first.tasks[0]?.artifacts,
    ]).toEqual([4, 4, "", undefined]);
    expect(await list({ pageSize: 1, status: "TASK_STATE_FAILED" })).toMatchObject({
      tasks: [{ id: ids[3] }],
      totalSize: 1,
    });
    expect((await list({ pageSize: 1, includeArtifacts: true })).tasks[0]?.artifacts).toMatchObject(
      [{ parts: [{ text: "Hello." }] }],
    );
    for (const params of [{ status: "DANCING" }, { pageToken: "nonsense" }])
      expect((await call("", "ListTasks", params, key)).error).toMatchObject({
        code: -32_602,
        data: [{ reason: "INVALID_PARAMS" }],
      });
  });

  it("gives the agent the user, the metadata and the tasks of its space that a message refers to", async () => {
    const [own, foreign] = [
      await send("greeter", say("mine")),
      await send("greeter", say("theirs"), house.keys.stranger),
    ];
    const first = {
      messageId: "referring",
      referenceTaskIds: [own.id, foreign.id],
      metadata: { user: "ada", trace: 1 },
    };
    const task = await send("witness", say("look", first));
    const seen = task.artifacts?.[0]?.parts[0]?.text;
    expect(seen).toMatch(
      /^\["ada",\{"metadata":\{.*"trace":1.*Its request: mine.*Hello\..*not known here/,
    );
    expect(seen).not.toContain("theirs");
    expect((await send("witness", say("look", { ...first, metadata: { trace: 2 } }))).id).toBe(
      task.id,
    );
  });

  it("gives each user a task of their own, although they number their messages alike", async () => {
    const from = async (user: string, text: string): Promise<string> =>
      (await send("clerk", say(text, { messageId: "1", metadata: { user } }))).id;
    const tasks = [
      await from("ada", "Hello"),
      await from("bob", "Hello"),
      await from("cy", "Good day"),
    ];
    expect([new Set(tasks).size, await from("bob", "Hello")]).toEqual([3, tasks[1]]);
  });

  it("answers a question in the chat with a message that has metadata", async () => {
    const { id } = await send("clerk", say("Close", { contextId: "closing" }));
    expect(
      await send("", say("yes", { contextId: "closing", metadata: { trace: 1 } })),
    ).toMatchObject({ id });
  });
}

function cardSuite(house: House): void {
  it("describes an agent at an address of its own, to whoever has a key", async () => {
    const key = { authorization: `Bearer ${house.keys.full}` };
    expect(await (await card(house, "/agents/greeter", key)).json()).toMatchObject({
      description: "Says hello.",
      skills: [{ description: "Says hello." }],
      supportedInterfaces: [{ url: `${house.url}/agents/greeter/a2a` }, {}],
    });
    expect(
      await (await card(house, "/agents/greeter", { authorization: "Bearer wrong" })).text(),
    ).not.toContain("Says hello.");
    const unknown = [
      await card(house, "/agents/nobody", key),
      await card(house, "/agents/vault", key),
      await card(house, "/agents/nobody"),
    ];
    expect(unknown.map(({ status }) => status)).toEqual([404, 404, 200]);
  });

  it("lets a client keep the card", async () => {
    const { headers } = await card(house, "");
    expect(headers.get("cache-control")).toContain("max-age");
    const known = { "if-none-match": headers.get("etag") ?? "" };
    expect([
      (await card(house, "", known)).status,
      (await card(house, "/agents/greeter", known)).status,
    ]).toEqual([304, 200]);
  });
}

export function signInCardSuite(house: House): void {
  it("has the team's description, and says where people sign in", async () => {
    const signIn = {
      openIdConnectSecurityScheme: {
        openIdConnectUrl: expect.stringMatching(/openid-configuration$/),
      },
    };
    expect(await (await card(house, "")).json()).toMatchObject({
      description: "Paints and pays.",
      securitySchemes: { bearer: {}, signIn },
    });
  });
}
