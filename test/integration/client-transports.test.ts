/**
 * Tests the client on a real cluster, with the same list of tests over HTTP and over NATS. Tests
 * for only one of them are at the end.
 */
import { randomUUID } from "node:crypto";
import {
  type ConnectOptions,
  type Task,
  type TaskEvent,
  TaskFailedError,
  TriadClient,
  TriadError,
} from "@triad/client";
import { decodeMessage, encodeMessage, limits, subjectsOf } from "@triad/protocol";
import { eventually, NatsServer, strike, TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Gate } from "./support/gate.ts";
import { largeText } from "./support/large-text.ts";
import { START_MS, teamFile } from "./support/orders-cluster.ts";
import { PlainNats } from "./support/plain-nats.ts";
import type { Errand } from "./teams/errands.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start({ team: teamFile("errands"), workers: 1 });
  await cluster.steady();
}, START_MS);
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
}, START_MS);

const WAYS: Readonly<Record<string, () => ConnectOptions>> = {
  HTTP: () => ({ urls: cluster.info.http }),
  NATS: () => ({ servers: cluster.natsOf("client") }),
};

/**
 * Also the client's limit for the handshake with the nats-server, so it must outlast a stall of the
 * machine.
 */
const unreachableMs = 3_000;

const errand = (what: Errand): string => JSON.stringify(what);

async function errorOf(promise: Promise<unknown>): Promise<TriadError> {
  try {
    await promise;
  } catch (error) {
    if (error instanceof TriadError) return error;
    throw error;
  }
  throw new Error("nothing was thrown");
}

async function all(
  task: Task,
  each: (event: TaskEvent) => Promise<void> | void = () => undefined,
): Promise<TaskEvent[]> {
  const events: TaskEvent[] = [];
  for await (const event of task.events()) {
    events.push(event);
    await each(event);
  }
  return events;
}

/** Checks that the committed events are complete and in order: none is missing or repeated. */
function expectWhole(events: readonly TaskEvent[], steps: number): void {
  const committed = events.filter(({ id }) => id !== undefined);
  expect(committed.map(({ id }) => Number(id))).toEqual(committed.map((_, index) => index + 1));
  expect(committed.filter(({ event }) => event === "step")).toHaveLength(steps);
  expect(committed.at(-1)?.event).toBe("completed");
}

/**
 * Opens a task's stream after the step's text, but before the step's end. Returns the live events
 * as one text.
 */
async function readAfterItSpoke(client: TriadClient, follow: boolean): Promise<string> {
  using gate = new Gate();
  // This listens at the nats-server, because a first stream at the coordinator would take the kept
  // events.
  await using nats = await PlainNats.connect(cluster.info.nats);
  const spoken = new Map<string, string>();
  nats.subscribe(`triad.${cluster.info.cluster}.task.*.events`, ({ data }) => {
    const { message } = decodeMessage(data);
    if (message.kind === "live" && message.event === "delta")
      spoken.set(message.task, (spoken.get(message.task) ?? "") + message.text);
  });
  await nats.flush();
  const task = await client.submit(
    { input: errand({ kind: "relay", hops: 1, waitMs: 0, waitFor: gate.file }) },
    { follow },
  );
  await eventually("the step has spoken", () => spoken.get(task.id)?.endsWith("speaks"));
  const live = (await all(task, () => gate.open())).filter(
    ({ event }) => event === "delta" || event === "started",
  );
  return live.map(({ data }) => (data as { text?: string }).text ?? "started:").join("");
}

describe.each(Object.keys(WAYS))("the client over %s", (way) => {
  let client: TriadClient;
  beforeAll(async () => {
    client = await TriadClient.connect(WAYS[way]!());
  });
  afterAll(() => client?.close());

  it("keeps the chats of two users apart, and passes their context on", async () => {
    const id = randomUUID();
    const messages = [{ id: "m", role: "user", parts: [{ type: "text", text: "Hello" }] }];
    for (const user of ["ada", "zoë"]) {
      const stream = await client.runChat({ id, user, messages, runtimeContext: { user } });
      expect(await Array.fromAsync(stream)).toEqual([{ type: "data-context", data: { user } }]);
      await client.chats.change(id, { title: user }, { user });
    }
    expect((await client.chats.get(id, { user: "ada" })).title).toBe("ada");
    expect((await errorOf(client.chats.get(id))).code).toBe("TRIAD_CHAT_NOT_FOUND");
  });

  it("submits one task per idempotency key and returns its result", async () => {
    const user = `ada over ${way}`;
    const request = {
      input: errand({ kind: "relay", hops: 3, waitMs: 0 }),
      idempotencyKey: randomUUID(),
      user,
    };
    const task = await client.submit(request);
    expect((await client.submit(request)).id).toBe(task.id);
    const other = await errorOf(client.submit({ ...request, input: "{}" }));
    expect([other.code, other.retryable, other.status]).toEqual([
      "TRIAD_IDEMPOTENCY_CONFLICT",
      false,
      409,
    ]);
    const result = await task.result();
    expect(result).toMatchObject({ status: "completed", output: "hop 3", user });
    expect((await client.tasks({ user })).tasks.map((row) => [row.task, row.user])).toEqual([
      [task.id, user],
    ]);
    expect(result.steps?.map(({ agent }) => agent)).toHaveLength(3);
    expect((await (await client.follow(task.id)).result()).output).toBe("hop 3");
  });

  it("streams committed and live events in order, and continues after a given event", async () => {
    using gate = new Gate();
    const task = await client.submit({
      input: errand({ kind: "relay", hops: 3, waitMs: 100, waitFor: gate.file }),
    });
    // The later hops speak only when the stream is open.
    const events = await all(task, () => gate.open());
    expectWhole(events, 3);
    expect(events.filter(({ event }) => event === "delta").length).toBeGreaterThan(0);
    // Read again from the beginning, and then from after an event.
    expectWhole(await all(task), 3);
    const last = events.filter(({ id }) => id !== undefined).at(-2)?.id ?? "";
    const rest: TaskEvent[] = [];
    for await (const event of task.events({ lastEventId: last })) rest.push(event);
    expect(rest.map(({ event }) => event)).toEqual(["completed"]);
  });

  it("keeps the first live events for a caller that submits with follow, and only then", async () => {
    expect(await readAfterItSpoke(client, true)).toMatch(/^started:(?:left|right) speaks$/);
    expect(await readAfterItSpoke(client, false)).toBe("");
  });

  it("throws errors with the code, status and details of the API", async () => {
    const bad = await errorOf(client.submit({ input: "", deadlineMs: -1 }));
    expect([bad.code, bad.retryable, bad.status]).toEqual(["TRIAD_BAD_REQUEST", false, 400]);
    expect(bad.details).toMatchObject([{ path: "input" }, { path: "deadlineMs" }]);
    expect((await errorOf(client.task("t-nobody"))).code).toBe("TRIAD_TASK_NOT_FOUND");
    expect((await errorOf(client.conversation("c-nobody"))).code).toBe(
      "TRIAD_CONVERSATION_NOT_FOUND",
    );
    expect((await errorOf(client.submit({ input: "x", budgetUsd: -1 }))).retryable).toBe(false);
    expect((await errorOf(client.submit({ input: "x".repeat(5_000_000) }))).code).toBe(
      "TRIAD_BODY_TOO_LARGE",
    );
  });

  it("throws the error of a failed task as a TaskFailedError", async () => {
    const task = await client.submit({ input: errand({ kind: "fail" }) });
    const error = await errorOf(task.result());
    expect(error).toBeInstanceOf(TaskFailedError);
    expect(error.code).toBe("TRIAD_BODY_INVALID");
  });

  it("cancels a task, and does not cancel it when only the wait for its result is aborted", async () => {
    const task = await client.submit({ input: errand({ kind: "wait" }) });
    const stop = new AbortController();
    const waiting = task.result({ signal: stop.signal });
    stop.abort(new Error("enough"));
    await expect(waiting).rejects.toThrow("enough");
    expect((await task.view()).status).toBe("running");
    expect((await client.cancel(task.id)).status).toBe("cancelled");
    expect((await errorOf(task.result())).code).toBe("TRIAD_CANCELLED");
  });

  it("answers questions, gives feedback, explains routing, lists agents and verifies conversations", async () => {
    const task = await client.submit({ input: errand({ kind: "ask" }) });
    const asked = await eventually(
      "the task waits",
      async () => (await task.view()).waitingFor?.[0],
    );
    await client.resolveEffect(task.id, asked.n, { done: "this" });
    expect((await task.result()).output).toBe("heard this");
    await client.feedback(task.id, { quality: 1 });
    expect(
      (await client.explain({ input: "run an errand", requires: { errands: 1 } })).candidates,
    ).toHaveLength(2);
    expect((await client.agents()).map(({ id }) => id).sort()).toEqual([
      "greeter",
      "left",
      "right",
    ]);
    expect((await client.agent("left")).id).toBe("left");
    expect(await client.conversation(task.conversation, { verify: true })).toMatchObject({
      verified: true,
    });
    expect((await client.cluster()).coordinators).toHaveLength(3);
  });

  it("may do what its key allows, in its own space, until the key is revoked", async () => {
    const { key, secret } = await client.addKey({
      name: `for-${way}`,
      can: ["submit", "read"],
      space: way,
    });
    const mine = await TriadClient.connect({ ...WAYS[way]!(), token: secret });
    try {
      const task = await mine.submit({ input: errand({ kind: "relay", hops: 1, waitMs: 0 }) });
      expect(task.id).toMatch(new RegExp(`^t-\\w+@${way}$`));
      expect((await task.result()).conversation).toMatch(new RegExp(`@${way}$`));
      expect((await mine.tasks()).tasks.map((row) => row.task)).toEqual([task.id]);
      expect((await errorOf(mine.cluster())).code).toBe("TRIAD_FORBIDDEN");
      await client.removeKey(key);
      // A follower may apply the change a moment after the leader has answered.
      const headers = { authorization: `Bearer ${secret}` };
      for (const url of cluster.info.http) {
        const readStatus = async (): Promise<number> =>
          (await fetch(`${url}/v1/tasks`, { headers })).status;
        await expect.poll(readStatus, { timeout: START_MS }).toBe(401);
      }
      expect((await errorOf(mine.tasks())).code).toBe("TRIAD_UNAUTHORIZED");
    } finally {
      await mine.close();
    }
  });

  it("returns an output of 2 MB unchanged", async () => {
    const task = await client.submit({
      input: errand({ kind: "large", seed: way, bytes: 2_000_000 }),
    });
    const { output } = await task.result();
    expect(output.length).toBe(largeText(way, 2_000_000).length);
    expect(output === largeText(way, 2_000_000)).toBe(true);
  });

  it("runs 40 tasks at the same time", async () => {
    const tasks = await Promise.all(
      Array.from({ length: 40 }, () =>
        client.submit({ input: errand({ kind: "relay", hops: 2, waitMs: 0 }) }),
      ),
    );
    const outputs = await Promise.all(tasks.map(async (task) => (await task.result()).output));
    expect(new Set(outputs)).toEqual(new Set(["hop 2"]));
  });

  it("continues a stream of events, and a wait for the result, at another coordinator when its own is killed", async () => {
    const fresh = await TriadClient.connect(WAYS[way]!());
    try {
      const task = await fresh.submit({ input: errand({ kind: "relay", hops: 8, waitMs: 250 }) });
      let killed = false;
      const following = all(task, async ({ event }) => {
        if (event !== "step" || killed) return;
        killed = true;
        // The client stays with the first coordinator that answers, which is the first address.
        const first = (await cluster.view()).coordinators.find(({ id }) => id === "c1");
        expect(strike(first?.pid ?? 0, "SIGKILL")).toBe(true);
      });
      const [events, result] = await Promise.all([following, task.result()]);
      expect(killed).toBe(true);
      expectWhole(events, 8);
      expect(result.output).toBe("hop 8");
      await cluster.steady();
    } finally {
      await fresh.close();
    }
  });
});

describe("the client over NATS only", () => {
  it("connects to a cluster by name, and throws if the name is unknown or there are several clusters", async () => {
    const named = await TriadClient.connect({
      servers: cluster.natsOf("client"),
      cluster: cluster.info.cluster,
    });
    await named.close();
    const error = await errorOf(
      TriadClient.connect({ servers: cluster.natsOf("client"), cluster: "another", unreachableMs }),
    );
    expect([error.code, error.message]).toEqual([
      "TRIAD_CLUSTER_UNREACHABLE",
      expect.stringContaining("another"),
    ]);
    const stranger = await PlainNats.connect(cluster.info.nats);
    const stop = stranger.subscribe("triad.discover", ({ reply }) => {
      const discovered = {
        kind: "discovered",
        cluster: "another",
        id: "c1",
        leader: "c1",
        term: 1,
        http: "",
      } as const;
      stranger.publish(reply, encodeMessage(discovered));
    });
    await stranger.flush();
    const ambiguous = await errorOf(TriadClient.connect({ servers: cluster.natsOf("client") }));
    expect(ambiguous.code).toBe("TRIAD_CLUSTER_AMBIGUOUS");
    stop();
    await stranger[Symbol.asyncDispose]();
  });

  it("fails at once when it is closed, and a coordinator stops sending an answer without acknowledgements", async () => {
    const client = await TriadClient.connect({ servers: cluster.natsOf("client") });
    const task = await client.submit({
      input: errand({ kind: "large", seed: "untaken", bytes: 3_000_000 }),
    });
    await task.result();
    await client.close();
    // A closed client fails at once and does not wait for a connection.
    expect(await errorOf(client.cluster())).toMatchObject({
      code: "TRIAD_BAD_REQUEST",
      retryable: false,
      message: "The client was closed.",
    });
    const reader = await PlainNats.connect(cluster.info.nats);
    let pieces = 0;
    reader.subscribe("_INBOX.untaken", () => {
      pieces++;
    });
    const request = {
      kind: "apiRequest",
      stream: "untaken",
      method: "GET",
      path: `/v1/tasks/${task.id}`,
      accept: "",
      lastEventId: "",
      body: "",
    } as const;
    reader.publish(
      subjectsOf(cluster.info.cluster).api("c2"),
      encodeMessage(request),
      "_INBOX.untaken",
    );
    await eventually(
      "as many as may be under way have come",
      () => pieces >= limits.API_PIECES_MAX,
    );
    await reader.flush();
    expect(pieces).toBe(limits.API_PIECES_MAX);
    await reader[Symbol.asyncDispose]();
  });

  it("throws TRIAD_NATS_UNAUTHORIZED for wrong credentials and for missing permissions", async () => {
    const config = `authorization { users: [
      { user: "ada", password: "right" }
      { user: "eve", password: "right", permissions: { publish: "elsewhere", subscribe: "_INBOX.>" } }
    ] }`;
    await using nats = await NatsServer.start({ config });
    const at = (secret: string) =>
      errorOf(
        TriadClient.connect({
          servers: nats.url.replace("nats://", `nats://${secret}@`),
          unreachableMs,
        }),
      );
    expect((await at("ada:wrong")).code).toBe("TRIAD_NATS_UNAUTHORIZED");
    expect((await at("eve:right")).code).toBe("TRIAD_NATS_UNAUTHORIZED");
    expect((await at("ada:right")).code).toBe("TRIAD_CLUSTER_UNREACHABLE");
  });

  it("completes a stream and a result while nats-server restarts, with minimal permissions", async () => {
    const ask = '"triad.discover", "triad.*.coordinator.*.api"';
    const config = `authorization { users: [
      { user: "op", password: "secret" }
      { user: "guest", password: "secret", permissions: { publish: [${ask}], subscribe: "_INBOX.>" } }
      { user: "mute", password: "secret", permissions: { publish: "triad.discover", subscribe: "_INBOX.>" } }
    ] }`;
    await using nats = await NatsServer.start({ config });
    const as = (user: string): string => nats.url.replace("nats://", `nats://${user}:secret@`);
    await using own = await TestCluster.start({
      team: teamFile("errands"),
      coordinators: 1,
      workers: 1,
      nats: as("op"),
    });
    expect((await errorOf(TriadClient.connect({ servers: as("mute") }))).code).toBe(
      "TRIAD_NATS_UNAUTHORIZED",
    );
    const client = await TriadClient.connect({ servers: as("guest") });
    const task = await client.submit({ input: errand({ kind: "relay", hops: 6, waitMs: 300 }) });
    const events = all(task);
    await nats.restart("SIGKILL");
    expectWhole(await events, 6);
    expect((await task.result()).output).toBe("hop 6");
    await client.close();
    await own.down();
  });
});
