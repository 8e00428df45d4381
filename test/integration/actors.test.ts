/** Actors from outside: the API, the client, permissions, a user's data, the CLI and backups. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type KeyRequest, type Task, TriadClient } from "@triad/client";
import {
  type CliResult,
  eventually,
  freePorts,
  ModelServer,
  runCli,
  TestCluster,
} from "@triad/testkit";
import { afterAll, beforeAll, expect, expectTypeOf, it } from "vitest";
import { cleanEnvironment, ENTRY } from "../../packages/cli/test/run-triad.ts";
import { cart, concierge, shelf, vault } from "./teams/actors.ts";

const TEAM = join(import.meta.dirname, "teams/actors.ts");
const token = "a-token-for-this-test-0123456789abcdef";
const folder = mkdtempSync(join(tmpdir(), "triad-actors-"));

let model: ModelServer;
let server: ChildProcess;
let env: Record<string, string>;
let url: string;
let client: TriadClient;

beforeAll(async () => {
  model = await ModelServer.start(["Welcome."]);
  const port = await freePorts(2);
  url = `http://127.0.0.1:${port}`;
  env = { MODEL_URL: model.url };
  server = spawn(process.execPath, [ENTRY, "start", TEAM, "--http", `${port}`], {
    cwd: folder,
    env: cleanEnvironment({ ...env, TRIAD_API_TOKEN: token, TRIAD_WORKER_PORT: `${port + 1}` }),
  });
  let log = "";
  server.stderr?.on("data", (text) => (log += text));
  await eventually("Triad is ready", () => {
    if (server.exitCode !== null) throw new Error(log);
    return log.includes('"msg":"ready"');
  });
  client = await TriadClient.connect({ url, token });
});

afterAll(async () => {
  if (server.kill("SIGKILL")) await once(server, "close");
  await model[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
});

const runTriad = (...args: readonly string[]): Promise<CliResult> =>
  runCli(args, {
    cwd: folder,
    env: cleanEnvironment({ TRIAD_URL: url, TRIAD_API_TOKEN: token }),
    timeoutMs: 120_000,
  });

async function triad(...args: readonly string[]): Promise<CliResult> {
  const result = await runTriad(...args);
  expect(result.code, result.stderr).toBe(0);
  return result;
}

async function request(method: string, path: string, body?: object, headers: object = {}) {
  const response = await fetch(url + path, {
    method,
    headers: { authorization: `Bearer ${token}`, "content-type": "application/json", ...headers },
    ...(body && { body: JSON.stringify(body) }),
  });
  return { status: response.status, text: await response.text() };
}

const connectWithKey = async (key: KeyRequest): Promise<TriadClient> =>
  TriadClient.connect({ url, token: (await client.addKey(key)).secret });

const tellClerk = (input: string, fields: object = {}): Promise<Task> =>
  client.submit({ input, to: "clerk", ...fields });

const untilWaiting = (task: Task): Promise<void> =>
  expect.poll(async () => (await task.view()).status).toBe("waiting");

const rejection = (code: string) => ({ code });
const KEYS = [
  "a@b.c",
  "/",
  "a/b/",
  ".",
  "..",
  "~.",
  "~~..",
  "~a",
  "%",
  "%2e",
  "?#; +",
  "🛒".repeat(64),
];

async function expectEveryKey(to: TriadClient, space: string): Promise<void> {
  for (const key of KEYS) {
    const actor = to.actor(cart, key, { space });
    expect([await actor.add({ item: key }), await actor.state()]).toEqual([1, { items: [key] }]);
  }
  const first = await to.actors.list({ space, limit: 7 });
  const second = await to.actors.list({ space, after: first.next });
  const keys = [...first.actors, ...second.actors].map(({ key }) => key);
  expect([keys.sort(), second.next]).toEqual([KEYS.toSorted(), undefined]);
}

it("calls, sends to, reads and deletes an actor, with its types", async () => {
  const actor = client.actor(shelf, "typed");
  expectTypeOf(actor.echo).returns.resolves.toEqualTypeOf<string>();
  expectTypeOf(actor.state).returns.resolves.toEqualTypeOf<{ items: string[] }>();
  expect(await actor.state()).toEqual({ items: [] });
  expect(await client.actor({ name: "shelf" }, "typed").state()).toEqual({});

  expect(await actor.add({ item: "tea" })).toBe(1);
  expect(await (await actor.send.add({ item: "jam" })).result()).toMatchObject({
    output: "2",
    actor: { name: "shelf", key: "typed", handler: "add" },
  });
  const large = "x".repeat(300_000);
  expect((await actor.echo({ item: large })) === large).toBe(true);
  await expect(actor.fail()).rejects.toThrow("the shelf is broken");
  expect(await client.actor(concierge, "typed").ask("Hello")).toBe("Welcome.");
  await actor.delete();
  expect([await actor.state(), await actor.add({ item: "new" })]).toEqual([{ items: [] }, 1]);
});

it("takes any text as a key", () => expectEveryKey(client, "keys"));

it("counts a message once for its idempotency key, and rejects another one", async () => {
  const options = { idempotencyKey: "once" };
  const actor = client.actor(shelf, "once", options);
  expect([await actor.add({ item: "tea" }), await actor.add({ item: "tea" })]).toEqual([1, 1]);
  const conflict = rejection("TRIAD_IDEMPOTENCY_CONFLICT");
  await expect(actor.add({ item: "jam" })).rejects.toMatchObject(conflict);
  const other = client.actor(shelf, "other", options);
  await expect(other.add({ item: "tea" })).rejects.toMatchObject(conflict);
});

it.each([
  ["shelf/x/add?wait=30s", { input: { item: "tea" } }, 200, '"result":1'],
  ["shelf/x/add?wait=30s", { input: { item: 7 } }, 200, "TRIAD_INPUT_INVALID"],
  ["shelf/y/hold?wait=1ms", {}, 202, '"task"'],
  ["shelf/x/fail", undefined, 202, '"status":"accepted"'],
  ["shelff/x/add", {}, 404, "id you mean"],
  ["clerk/x/ask", { input: "Hi" }, 404, "TRIAD_AGENT_UNKNOWN"],
  ["shelf/x/ad", {}, 400, "but only add, echo"],
  ["concierge/x/ask", { input: {} }, 400, "takes a text"],
  [`shelf/${"x".repeat(129)}/add`, {}, 400, "1 to 128 characters"],
  ["shelf/x/add", { conversation: "c" }, 400, "TRIAD_BAD_REQUEST"],
])("POST /v1/actors/%s with %j", async (path, body, status, text) => {
  const response = await request("POST", `/v1/actors/${path}`, body);
  expect(response).toEqual({ status, text: expect.stringContaining(text) });
});

it("shows what waits for a busy actor, and deletes it only with --cancel", async () => {
  const held = await client.actor(shelf, "busy").send.hold();
  await untilWaiting(held);
  const caller = await tellClerk("call busy");
  await expect.poll(async () => (await client.actors.get("shelf", "busy")).queued).toBe(1);
  await client.actor(shelf, "busy").send.add({ item: "\u001b[2J\u009b" });
  expect(await client.actors.get("shelf", "busy")).toMatchObject({
    running: { task: held.id },
    queued: 2,
    queue: [{ calledBy: { task: caller.id } }, { waits: [{ kind: "queue", name: held.id }] }],
  });

  const [task, shown, refused] = await Promise.all([
    triad("tasks", "show", caller.id),
    triad("actors", "show", "shelf", "busy"),
    runTriad("actors", "delete", "shelf", "busy"),
  ]);
  expect(task.stdout).toContain(`waits for the actor shelf "busy", which is busy with ${held.id}`);
  expect(shown.stdout).toMatch(new RegExp(`${held.id} +waiting`));
  expect(["\u001b", "\u009b"].filter((control) => shown.stdout.includes(control))).toEqual([]);
  expect(refused.stderr).toContain("TRIAD_CONVERSATION_BUSY");
  await triad("actors", "delete", "shelf", "busy", "--cancel");
  expect((await client.actors.get("shelf", "busy")).conversation).toBeUndefined();
});

it("has all views of tasks without a transcript, and replays none of them", async () => {
  const caller = await (await tellClerk("call views")).result();
  const sender = await (await tellClerk("send views")).result();
  await client.actor(shelf, "views").add({ item: "last" });
  const { conversation = "" } = await client.actors.get("shelf", "views");
  const { tasks, actor } = await client.conversation(conversation, { verify: true });
  expect(actor).toEqual({ name: "shelf", key: "views" });
  expect(await client.task(tasks[1]?.task ?? "")).toMatchObject({ sentBy: sender.task });

  const ids = [caller.task, ...tasks.map(({ task }) => task)];
  const paths = ids.flatMap((id) =>
    ["tree", "steps/1", "events", "parts?all=true"].map((view) => `/v1/tasks/${id}/${view}`),
  );
  for (const path of [...paths, `/v1/conversations/${conversation}/timeline`])
    expect(await request("GET", path), path).toMatchObject({ status: 200 });
  for (const id of ids)
    expect(await client.recording(id)).toMatchObject({ obstacle: expect.stringMatching(/actor$/) });
  await expect(client.removeConversation(conversation)).rejects.toThrow("by its name and key");
});

it("sends and lists from the command line", async () => {
  const [sent, queued, failed] = await Promise.all([
    triad("actors", "send", "cart", "cli", "add", '{"item":"tea"}', "--space", "cli"),
    triad("actors", "send", "concierge", "cli", "ask", "42", "--no-wait", "--json"),
    runTriad("actors", "send", "shelf", "cli", "fail", "--json"),
  ]);
  expect(sent.stdout).toBe("1\n");
  expect(await client.task(JSON.parse(queued.stdout).task)).toMatchObject({ input: "42" });
  expect([failed.code, JSON.parse(failed.stdout).status]).toEqual([1, "failed"]);
  expect((await triad("actors", "--name", "cart")).stdout).toMatch(/^cli +cart +cli +0$/m);
});

it("keeps tenants apart, and lets only agents give messages to an internal actor", async () => {
  const acme = await connectWithKey({ name: "app", can: ["submit", "read"], space: "acme" });
  await client.actor(shelf, "same").add({ item: "ours" });
  expect(await acme.actor(shelf, "same", { space: "" }).add({ item: "theirs" })).toBe(1);
  expect(await acme.actor(shelf, "same", { space: "" }).state()).toEqual({ items: ["theirs"] });
  const { actors } = await acme.actors.list({ space: "keys", after: "/" });
  expect(actors).toMatchObject([{ space: "acme", key: "same" }]);
  const forbidden = rejection("TRIAD_FORBIDDEN");
  await expect(acme.actor(shelf, "same").delete()).rejects.toMatchObject(forbidden);
  const writer = await connectWithKey({ name: "writer", can: ["submit"] });
  await writer.actor(shelf, "same").send.add({ item: "sent" });
  await expect(writer.actor(shelf, "same").add({ item: "x" })).rejects.toMatchObject(forbidden);

  const gold = client.actor(vault, "1");
  await expect(gold.add()).rejects.toMatchObject(rejection("TRIAD_AGENT_UNKNOWN"));
  await (await tellClerk("vault 1")).result();
  expect(await gold.state()).toEqual({ items: ["gold"] });
  await gold.delete();
  expect(await gold.state()).toEqual({ items: [] });
});

it("lets a chat user reach no actor, but answer the question of one that was called", async () => {
  const { secret } = await client.addKey({ name: "page", can: ["chat"] });
  const headers = { authorization: `Bearer ${secret}`, "triad-user": "eve" };
  const asEve = (method: string, path: string, body?: object) =>
    request(method, path, body, headers);
  for (const route of ["GET /", "GET /cart/eve", "DELETE /cart/eve", "POST /cart/eve/add"]) {
    const [method = "", path] = route.split(" ");
    expect(await asEve(method, `/v1/actors${path}`), route).toMatchObject({ status: 403 });
  }

  await (await tellClerk("send eves", { user: "eve" })).result();
  await (await tellClerk("call eves", { user: "eve" })).result();
  const asking = await client.actor(shelf, "eves", { user: "eve" }).send.confirm();
  await untilWaiting(asking);
  const { tasks } = await client.conversation(asking.conversation);
  expect(tasks).toHaveLength(3);
  for (const { task } of tasks) {
    const responses = await Promise.all([
      asEve("GET", `/v1/tasks/${task}`),
      asEve("GET", `/v1/tasks/${task}/parts`),
      asEve("DELETE", `/v1/tasks/${task}`),
      asEve("POST", `/v1/tasks/${task}/feedback`, { quality: 1 }),
    ]);
    expect(responses.map(({ status }) => status)).toEqual([404, 404, 404, 404]);
  }
  const yes = { answer: "yes" };
  const [question] = (await asking.view()).waitingFor ?? [];
  expect(await asEve("POST", `/v1/tasks/${asking.id}/effects/${question?.n}`, yes)).toMatchObject({
    status: 404,
  });
  const listTasks = { jsonrpc: "2.0", id: 1, method: "ListTasks", params: {} };
  const listed = await request("POST", "/a2a", listTasks, { ...headers, "a2a-version": "1.0" });
  expect(JSON.parse(listed.text).result.tasks).toHaveLength(2);
  const intruder = { input: "Hi", conversation: asking.conversation };
  const opened = JSON.parse((await asEve("POST", "/v1/tasks", intruder)).text);
  expect(opened.conversation).toMatch(/^u\w+\./);

  const own = await tellClerk("confirm eves", { user: "eve" });
  const page = await TriadClient.connect({
    url,
    fetch: (to, init) => fetch(to, { ...init, headers: { ...init?.headers, ...headers } }),
  });
  for await (const part of (await page.follow(own.id)).parts())
    if (part.type === "question")
      expect(await page.answer(part.task, "yes", part)).toMatchObject({ task: own.id });
  expect((await own.result()).output).toBe("confirmed");
});

it("exports and deletes a user's own actors, and only the user's messages in others", async () => {
  const [ada, bob] = [{ user: "ada" }, { user: "bob" }];
  await client.actor(shelf, "shared", bob).add({ item: "bobs-secret" });
  await client.actor(cart, "bob", bob).add({ item: "bobs-secret" });
  await client.actor(concierge, "lobby", bob).ask("bobs-secret");
  await client.actor(concierge, "lobby", ada).ask("adas-greeting");
  await client.actor(cart, "bob", ada).addLater({ item: "adas-gift", startAt: "1h" });
  // No task of her own actor names her.
  await client.actor(cart, "ada").add({ item: "adas-tea" });
  await client.actor(cart, "ada").addLater({ item: "adas-jam", startAt: "1h" });
  await (await tellClerk("remind adas-pills", ada)).result();
  await (await tellClerk("send shared adas-parcel", ada)).result();
  const caller = await (await tellClerk("call shared adas-book", ada)).result();
  await untilWaiting(await tellClerk("wait shared adas-loan", ada));

  const [ofUser, ofCaller, refused] = await Promise.all([
    triad("data", "export", "--user", "ada"),
    triad("data", "export", "--conversation", caller.conversation),
    runTriad("data", "delete", "--user", "ada"),
  ]);
  for (const text of ["greeting", "gift", "tea", "jam", "parcel", "book"])
    expect(ofUser.stdout).toContain(`adas-${text}`);
  expect(ofUser.stdout).toMatch(/"timers":\[\{"name":"pills"/);
  expect(ofCaller.stdout).toContain('"actor":{"name":"shelf","key":"shared","handler":"add"}');
  expect(ofUser.stdout + ofCaller.stdout).not.toContain("bobs-secret");
  expect(refused.stderr).toContain("Nothing was deleted");

  await triad("data", "delete", "--conversation", caller.conversation);
  const { stdout } = await triad("data", "delete", "--user", "ada", "--cancel", "--json");
  const { actors, sparedActors } = JSON.parse(stdout);
  expect(actors).toEqual([{ name: "cart", key: "ada" }]);
  expect(sparedActors.map(({ key }: { key: string }) => key).sort()).toEqual([
    "bob",
    "lobby",
    "shared",
  ]);
  expect((await client.tasks(ada)).tasks).toEqual([]);
  expect((await client.tasks(bob)).tasks).toHaveLength(3);
  expect(await client.actors.get("cart", "ada")).toMatchObject({ state: {}, timers: [] });
  // The cancelled task has taken its item back.
  const { items } = await client.actor(shelf, "shared").state();
  expect(items).toEqual(["bobs-secret", "adas-parcel", "adas-book"]);
  const [timer] = (await client.actors.get("cart", "bob")).timers;
  expect(timer).toEqual({
    name: "later",
    at: timer?.at,
    handler: "add",
    input: { item: "adas-gift" },
  });
});

it("restores an actor whose timer then fires, and serves it over NATS", async () => {
  const saved = client.actor(cart, "saved");
  await saved.add({ item: "tea" });
  // The timer repeats, so the backup has it however long the backup takes.
  await saved.tick();
  await triad("backup", "all.triad");
  const dataDir = join(folder, "restored");
  await triad("restore", "all.triad", "--data-dir", dataDir, "--coordinators", "1");

  const args = ["--data-dir", dataDir];
  await using cluster = await TestCluster.start({
    team: TEAM,
    coordinators: 1,
    workers: 1,
    env,
    args,
  });
  const restored = await TriadClient.connect({ servers: cluster.natsOf("client") });
  try {
    const actor = restored.actor(cart, "saved");
    const { items } = await actor.state();
    expect(items[0]).toBe("tea");
    await expect.poll(async () => (await actor.state()).items.length).toBeGreaterThan(items.length);
    await expectEveryKey(restored, "nats");
  } finally {
    await restored.close();
  }
});
