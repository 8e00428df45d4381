/**
 * Three customers and five kinds of people share one cluster. Every route of /openapi.json is tried
 * with every key, on what is the caller's own and on what is another's. So a new route is tested
 * too.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import type { Right } from "@triad/protocol/words";
import { eventually, runCli } from "@triad/testkit";
import { pino } from "pino";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ClusterFiles } from "../../packages/cli/src/cluster/cluster-files.ts";
import { type OneProcess, startOneProcess } from "../../packages/cli/src/cluster/one-process.ts";
import { PEOPLE, signInSuite } from "./dashboard/sign-in.ts";
import { withoutRandomIds } from "./support/random-ids.ts";
import { type SignInProvider, startProvider } from "./support/sign-in-provider.ts";

const SPACES = ["acme", "beta", "gamma"] as const;
const KINDS: Readonly<Record<string, readonly Right[]>> = {
  customer: ["read"],
  web: ["submit", "read"],
  form: ["submit"],
  support: ["read", "answer"],
  admin: ["operate"],
};

interface Schema {
  readonly type?: string;
  readonly enum?: readonly unknown[];
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly examples?: readonly unknown[];
}
interface Operation {
  readonly operationId: string;
  readonly "x-right"?: Right;
  readonly "x-in-spaces"?: boolean;
  readonly requestBody?: {
    readonly content: Readonly<Record<string, { readonly schema: Schema }>>;
  };
}
interface Route extends Operation {
  readonly method: string;
  readonly path: string;
}

const TOKEN = "the-owners-token";
let folder = "";
let provider: SignInProvider;
let triad: OneProcess;
let owner: TriadClient;
let routes: readonly Route[];
const secrets = new Map<string, string>();
/** Space → its waiting task. */
const tasks = new Map<string, string>();

const TEAM = `import { defineTeam } from "@triad/agent-worker";
const prompt = { template: "x", version: 1 };
const step = async (turn) => turn.finish({ output: "heard " + (await turn.ask("May " + turn.input + "?")) + " in " + turn.conversation });
const caller = async (turn) => turn.finish({ output: (await turn.call("asker", { input: turn.input })).output });
const long = (turn) => turn.finish({ output: turn.input.repeat(20) });
export default defineTeam({ name: "t", agents: [{ name: "asker", prompt, step }, { name: "caller", prompt, step: caller }, { name: "long", prompt, step: long }] });
`;

beforeAll(async () => {
  folder = mkdtempSync(join(import.meta.dirname, ".access-"));
  writeFileSync(join(folder, "team.ts"), TEAM);
  provider = await startProvider(PEOPLE);
  const signIn = {
    issuer: provider.issuer,
    clientId: "triad",
    scope: "openid email",
    rightsClaim: "roles",
    spaceClaim: "org",
  };
  triad = await startOneProcess({
    files: new ClusterFiles(join(folder, "data")),
    team: join(folder, "team.ts"),
    host: "127.0.0.1",
    port: 0,
    threads: 1,
    trustedOrigins: [],
    token: TOKEN,
    coordinator: { signIn },
    log: pino({ level: "silent" }),
    onFatal: (error) => {
      throw error;
    },
  });
  provider.open(`${triad.url}/`);
  owner = await TriadClient.connect({ url: triad.url, token: TOKEN });
  const document = await (
    await fetch(`${triad.url}/openapi.json`, { headers: { authorization: `Bearer ${TOKEN}` } })
  ).json();
  routes = Object.entries(document.paths as Record<string, Record<string, Operation>>).flatMap(
    ([path, methods]) =>
      Object.entries(methods).map(([method, operation]) => ({
        ...operation,
        path,
        method: method.toUpperCase(),
      })),
  );
  for (const space of SPACES) {
    for (const [name, can] of Object.entries(KINDS))
      secrets.set(`${name}@${space}`, (await owner.addKey({ name, can, space })).secret);
    const body = {
      input: `secret-of-${space}`,
      conversation: "chat",
      to: "asker",
      idempotencyKey: "same",
    };
    const made = await send(`web@${space}`, "POST", "/v1/tasks", body);
    tasks.set(space, (await made.json()).task);
    const schedule = { id: "daily", cron: "0 8 * * *", task: { input: `secret-of-${space}` } };
    expect((await send(`web@${space}`, "POST", "/v1/schedules", schedule)).status).toBe(201);
  }
  await eventually(
    "all tasks ask",
    async () => (await owner.tasks({ status: ["waiting"] })).tasks.length === SPACES.length,
  );
});
afterAll(async () => {
  await owner?.close();
  await triad?.close();
  await provider?.[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
});

function send(key: string, method: string, path: string, body?: unknown): Promise<Response> {
  return fetch(`${triad.url}${path}`, {
    method,
    headers: {
      authorization: `Bearer ${secrets.get(key)}`,
      ...(body === undefined ? {} : { "content-type": "application/json" }),
    },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    signal: AbortSignal.timeout(20_000),
  });
}

/** The answer's text, or what arrives of a stream within a moment. */
async function textOf(answer: Response): Promise<string> {
  if (!answer.headers.get("content-type")?.startsWith("text/event-stream")) return answer.text();
  const reader = answer.body?.getReader();
  const pause = new Promise<undefined>((resolve) => setTimeout(resolve, 100));
  const first = await Promise.race([reader?.read(), pause]);
  await reader?.cancel();
  return Buffer.from(first?.value ?? "").toString();
}

/** The smallest body that a schema describes. */
function sample(schema: Schema): unknown {
  const { type, properties = {}, examples, items } = schema;
  if (examples !== undefined) return examples[0];
  if (schema.enum !== undefined) return schema.enum[0];
  const [choice] = schema.oneOf ?? schema.anyOf ?? [];
  if (type === "array") return [sample(items ?? {})];
  if (type === "object" || schema.properties !== undefined) {
    const required = [...(schema.required ?? []), ...(choice?.required ?? [])];
    return Object.fromEntries(required.map((name) => [name, sample(properties[name] ?? {})]));
  }
  if (choice !== undefined) return sample(choice);
  return type === "number" || type === "integer" ? 1 : type === "boolean" ? true : "x";
}

/** What a route is sent for the thing with this id, of the kind that the path names. */
function requestFor(
  { path, requestBody }: Route,
  space: string,
  isFull: boolean,
): readonly [path: string, body: unknown] {
  const names: Readonly<Record<string, string>> = {
    conversations: "chat",
    schedules: "daily",
    keys: "customer",
    spaces: space,
  };
  const kind = /^\/v1\/(\w+)\//.exec(path)?.[1] ?? "";
  const name = kind === "tasks" ? (tasks.get(space) ?? "") : (names[kind] ?? "x");
  const id = isFull && !name.includes("@") && kind !== "spaces" ? `${name}@${space}` : name;
  const schema = Object.values(requestBody?.content ?? {})[0]?.schema;
  return [
    path.replace("{id}", encodeURIComponent(id)).replace("{n}", "1"),
    schema === undefined ? undefined : sample(schema),
  ];
}

/** Everything that the owner sees of a space, without times. */
async function stateOf(space: string): Promise<string> {
  const task = await owner.task(tasks.get(space) ?? "");
  const schedules = (await owner.schedules()).filter(({ id }) => id.endsWith(`@${space}`));
  const keys = (await owner.keys()).filter(({ key }) => key.endsWith(`@${space}`));
  const { tasks: list } = await owner.tasks({ space });
  return JSON.stringify([task, schedules, keys, list.map(({ task: id, status }) => [id, status])]);
}

describe("every route", () => {
  it("says which right it needs", () => {
    expect(routes.length).toBeGreaterThan(40);
    const open = routes.filter((route) => route["x-right"] === undefined).map(({ path }) => path);
    expect(open.filter((path) => path.startsWith("/v1/"))).toEqual(["/v1/sign-in"]);
  });

  it("about the whole cluster needs operate, unless the manual lets a reader see it", () => {
    const weaker = routes.filter(
      (route) => route["x-in-spaces"] === false && route["x-right"] !== "operate",
    );
    expect(weaker.map(({ method, path }) => `${method} ${path}`).sort()).toEqual([
      ...[
        "GET /metrics",
        "GET /v1/agents",
        "GET /v1/agents/{id}",
        "GET /v1/agents/{id}/history",
        "GET /v1/cluster",
      ],
      ...[
        "GET /v1/coordinators",
        "GET /v1/history",
        "GET /v1/metrics/targets",
        "GET /v1/variants",
        "GET /v1/versions",
        "GET /v1/waiting-steps",
        "POST /v1/routing/explain",
        "POST /v1/waiting-steps/read",
      ],
    ]);
  });

  it("refuses keys that lack its right, and keys of a space if it is about the whole cluster", async () => {
    for (const route of routes) {
      const right = route["x-right"];
      if (right === undefined) continue;
      const [path, body] = requestFor(
        { ...route, path: route.path.replace("{id}", "nothing") },
        "acme",
        false,
      );
      for (const [kind, can] of Object.entries(KINDS)) {
        const isAllowed =
          (can.includes(right) || can.includes("operate")) && route["x-in-spaces"] === true;
        const answer = await send(`${kind}@acme`, route.method, path, body);
        const text = await textOf(answer);
        const place = `${kind}: ${route.method} ${path} → ${answer.status} ${text.slice(0, 200)}`;
        expect(
          answer.status === 403 && /TRIAD_FORBIDDEN|needs the permission/.test(text),
          place,
        ).toBe(!isAllowed);
        expect(answer.status, place).not.toBe(401);
        expect(answer.status, place).not.toBe(500);
      }
    }
  });

  it("shows and changes nothing of another space", async () => {
    const before = await stateOf("beta");
    for (const route of routes) {
      const [path, body] = requestFor(route, "beta", true);
      for (const kind of Object.keys(KINDS)) {
        const text = await textOf(await send(`${kind}@acme`, route.method, path, body));
        // An error may repeat the path, but nothing else.
        const seen = text.replaceAll(path, "").replaceAll(decodeURIComponent(path), "");
        expect(withoutRandomIds(seen), `${kind}: ${route.method} ${path}`).not.toMatch(
          /secret-of-beta|@beta|gamma/,
        );
      }
    }
    expect(await stateOf("beta")).toBe(before);
  });
});

describe("a space", () => {
  it("learns only the status of a task that it may change, but not read", async () => {
    const { secret } = await owner.addKey({ name: "reviewer", can: ["answer"], space: "reviews" });
    const form = await owner.addKey({ name: "form", can: ["submit"], space: "reviews" });
    secrets.set("reviewer@reviews", secret).set("form@reviews", form.secret);
    const body = { input: "a private matter", to: "asker" };
    expect((await send("form@reviews", "POST", "/v1/tasks?wait=1s", body)).status).toBe(403);
    const { task } = await (await send("form@reviews", "POST", "/v1/tasks", body)).json();
    await eventually("the task asks", async () => (await owner.task(task)).status === "waiting");
    const responses = [
      await send("reviewer@reviews", "POST", `/v1/tasks/${task}/effects/1`, { answer: "yes" }),
      await send("form@reviews", "DELETE", `/v1/tasks/${task}`),
    ];
    for (const response of responses) {
      const text = await response.text();
      expect([response.status, JSON.parse(text).task]).toEqual([200, task]);
      expect(text).not.toContain("private");
    }
  });

  it("has its own names, and its agents stay in it", async () => {
    for (const space of SPACES) {
      const conversation = await (
        await send(`web@${space}`, "GET", "/v1/conversations/chat")
      ).json();
      expect(conversation.conversation).toBe(`chat@${space}`);
      expect(JSON.stringify(conversation)).toContain(`secret-of-${space}`);
    }
    const called = await (
      await send("web@gamma", "POST", "/v1/tasks", { input: "call", to: "caller" })
    ).json();
    const calls = () => owner.tasks({ space: "gamma", q: "call", status: ["waiting"] });
    await eventually("the called agent asks", async () =>
      (await calls()).tasks.some(({ task }) => task !== called.task),
    );
    expect(
      (await owner.tasks({ q: "call" })).tasks.every(({ task }) => task.endsWith("@gamma")),
    ).toBe(true);
    // A correction would change where the texts of all spaces go.
    expect(
      (await send("web@gamma", "POST", `/v1/tasks/${called.task}/feedback`, { agent: "caller" }))
        .status,
    ).toBe(403);
  });

  it("sees its tasks and questions live, and no sign of another space", async () => {
    const stream = await send("support@acme", "GET", "/v1/events");
    let seen = "";
    const reading = (async () => {
      for await (const piece of stream.body?.pipeThrough(new TextDecoderStream()) ?? []) {
        seen += piece;
        if (/event: space\n.*May live-acme/.test(seen) && seen.includes("event: tasks")) return;
      }
    })();
    for (const space of ["beta", "acme"] as const)
      await send(`web@${space}`, "POST", "/v1/tasks", {
        input: `live-${space}`,
        conversation: "live",
        to: "asker",
      });
    await reading;
    expect(seen).toContain("May secret-of-acme?");
    expect(seen).toContain("live-acme");
    expect(withoutRandomIds(seen)).not.toMatch(/beta|gamma|event: overview/);
    expect(/"samples":(.*?)}/.exec(seen)?.[1]).toBe("[]");
  });

  it("reaches no other space by a filter or a list of ids", async () => {
    const read = async (path: string) => (await send("web@acme", "GET", path)).json();
    const foreign = await owner.submit({
      input: "count me",
      conversation: "sum@beta",
      to: "caller",
    });
    await eventually(
      "the called agent asks",
      async () => (await owner.questions({ task: foreign.id })).total === 1,
    );
    expect((await read(`/v1/questions?space=beta&task=${foreign.id}`)).total).toBe(0);
    const changed = await send("web@acme", "POST", "/v1/task-changes", {
      change: "cancel",
      tasks: [foreign.id],
    });
    expect((await changed.json()).tasks).toMatchObject([
      { error: { code: "TRIAD_TASK_NOT_FOUND" } },
    ]);
    await owner.answer(
      (await owner.questions({ task: foreign.id })).questions[0]?.task ?? "",
      "yes",
    );
    await foreign.result();
    const again = { input: "count me", to: "caller", fromStep: { task: foreign.id, step: 1 } };
    expect((await send("web@acme", "POST", "/v1/tasks", again)).status).toBe(404);
    expect((await send("form@acme", "POST", "/v1/tasks", again)).status).toBe(403);
    expect((await owner.usage({ space: "beta", agent: "caller" })).total.steps).toBe(1);
    expect((await read("/v1/usage?space=beta&agent=caller")).total.steps).toBe(0);
    const open = await owner.submit({ input: "end me", to: "asker" });
    const words = ["tasks", "cancel", "--all", "--find", "END ME", "--url", triad.url];
    expect(
      await runCli(words, { cwd: folder, env: { TRIAD_API_TOKEN: TOKEN }, timeoutMs: 30_000 }),
    ).toMatchObject({
      code: 0,
      stdout: "1 task cancelled\n",
    });
    expect(await owner.changeTasks("retry", [open.id])).toMatchObject([
      { error: { message: expect.stringContaining("it is cancelled") } },
    ]);
  });

  it("keeps the whole of a name with @", async () => {
    const opened: { task: string; conversation: string }[] = [];
    for (const conversation of ["7@east", "7@west", "7", "7@east@acme", "eve+1@example.org"])
      opened.push(
        await (
          await send("web@acme", "POST", "/v1/tasks", { input: "go", to: "asker", conversation })
        ).json(),
      );
    const ids = ["7@east@acme", "7@west@acme", "7@acme", "7@east@acme", "eve+1@example.org@acme"];
    expect(opened.map(({ conversation }) => conversation)).toEqual(ids);
    const last = opened.at(-1)?.task ?? "";
    await eventually("the agent asks", async () => (await owner.task(last)).status === "waiting");
    expect((await send("web@acme", "GET", "/v1/conversations/eve%2B1%40example.org")).status).toBe(
      200,
    );
    for (const path of ["conversations/7@beta", "schedules/daily@beta", "keys/customer@beta"])
      expect((await send("admin@acme", "DELETE", `/v1/${path}`)).status, path).toBe(404);
    const schedule = { id: "daily@east", cron: "0 9 * * *", task: { input: "x" } };
    expect(await (await send("web@acme", "POST", "/v1/schedules", schedule)).json()).toMatchObject({
      id: "daily@east@acme",
    });
    expect((await send("web@acme", "DELETE", "/v1/schedules/daily@east")).ok).toBe(true);
    for (const { task } of opened) await send("web@acme", "DELETE", `/v1/tasks/${task}`);
  });

  it("keeps the limits that `triad spaces limit` does not name", async () => {
    await owner.limitSpace("delta", { usdPerMonth: 200, tasks: 5 });
    const flags = ["--steps", "8", "--tasks", "none", "--json", "--url", triad.url];
    const options = { cwd: folder, env: { TRIAD_API_TOKEN: TOKEN }, timeoutMs: 30_000 };
    const { stdout } = await runCli(["spaces", "limit", "delta", ...flags], options);
    expect(JSON.parse(stdout).limits).toEqual({ usdPerMonth: 200, steps: 8 });
  });

  it("has limits, and a refusal names them", async () => {
    await owner.limitSpace("gamma", { tasksPerMinute: 0 });
    const refused = await send("web@gamma", "POST", "/v1/tasks", { input: "one more" });
    expect([refused.status, (await refused.json()).error.code]).toEqual([429, "TRIAD_SPACE_LIMIT"]);
    await owner.limitSpace("gamma", { usdPerMonth: 0 });
    const spent = await send("web@gamma", "POST", "/v1/tasks", { input: "one more" });
    const { retryAt } = (await spent.json()).error.details;
    expect(Date.now() + 1_000 * Number(spent.headers.get("retry-after"))).toBeGreaterThanOrEqual(
      retryAt,
    );
    const messages = [{ id: "m", role: "user", parts: [{ type: "text", text: "one more" }] }];
    const shown = await send("web@gamma", "POST", "/v1/chat", { id: "limited", messages });
    expect([shown.headers.get("triad-error-code"), await shown.text()]).toEqual([
      "TRIAD_SPACE_LIMIT",
      expect.not.stringContaining("gamma"),
    ]);
    expect(
      (await send("web@acme", "POST", "/v1/tasks", { input: "one more", to: "asker" })).status,
    ).toBe(202);
  });
});

signInSuite(() => ({ url: triad.url, owner }));

describe("a key", () => {
  it("names its maker, expires with it, and is revoked with it", async () => {
    const maker = await owner.addKey({ name: "brief", can: ["operate"], lifetimeMs: 600_000 });
    secrets.set("brief", maker.secret);
    const made = await (
      await send("brief", "POST", "/v1/keys", { name: "heir", can: ["read"] })
    ).json();
    secrets.set("heir", made.secret);
    expect([maker, made]).toMatchObject([
      { madeBy: "owner" },
      { madeBy: "brief", expiresAt: maker.expiresAt },
    ]);
    expect((await send("heir", "GET", "/v1/me")).status).toBe(200);
    await owner.removeKey("brief");
    expect((await send("heir", "GET", "/v1/me")).status).toBe(401);
  });

  it("is refused once it is revoked or has expired, and what it did stays known", async () => {
    const task = tasks.get("acme") ?? "";
    expect(
      (await send("support@acme", "POST", `/v1/tasks/${task}/effects/1`, { answer: "yes" })).status,
    ).toBe(200);
    await owner.removeKey("support@acme");
    expect((await send("support@acme", "GET", "/v1/me")).status).toBe(401);
    const short = await owner.addKey({ name: "short", can: ["read"], lifetimeMs: 1 });
    secrets.set("short", short.secret);
    await eventually(
      "the key has expired",
      async () => (await send("short", "GET", "/v1/me")).status === 401,
    );
    const deeds = (await owner.auditLog()).map(({ who, did, on }) => `${who} ${did} ${on}`);
    expect(deeds).toEqual(
      expect.arrayContaining([
        `support@acme EffectResolved ${task}`,
        "owner RemoveKey support@acme",
      ]),
    );
  });
});

describe("a person's data", () => {
  const run = (word: string, ...more: readonly string[]) =>
    runCli(["data", word, ...more, "--user", "ada", "--url", triad.url], {
      cwd: folder,
      env: { TRIAD_API_TOKEN: TOKEN },
      timeoutMs: 30_000,
    });

  it("can be exported and deleted, with the tasks that agents called", async () => {
    const order = { input: "call me Ada", to: "caller", user: "ada", conversation: "adas" };
    const { task } = await (await send("web@beta", "POST", "/v1/tasks", order)).json();
    const ofAda = async () => (await owner.tasks({ user: "ada" })).tasks;
    await eventually("the called agent asks", async () => (await ofAda()).length === 2);
    await send("web@beta", "POST", "/v1/schedules", {
      id: "adas",
      cron: "0 8 1 1 *",
      task: { input: "remind me", user: "ada" },
    });
    expect(await run("delete", "--space", "beta")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("TRIAD_CONVERSATION_BUSY"),
    });
    expect((await owner.schedules()).map(({ id }) => id)).toContain("adas@beta");
    const called = (await ofAda()).find((row) => row.task !== task);
    await owner.answer(called?.task ?? "", "yes, dear");
    await eventually("both have ended", async () =>
      (await ofAda()).every(({ status }) => status === "completed"),
    );
    const exported = await run("export", "--space", "beta");
    expect(exported.stdout.match(/yes, dear/g)?.length).toBeGreaterThan(1);
    expect(exported.stdout).toContain(called?.conversation);
    expect(await run("delete", "--space", "beta")).toMatchObject({ code: 0 });
    expect(await ofAda()).toEqual([]);
    expect((await send("web@beta", "GET", "/v1/conversations/adas")).status).toBe(404);
    expect((await owner.tasks({ q: "dear" })).tasks).toEqual([]);
  });

  it("is that of one space, and is in no later backup", async () => {
    for (const [conversation, word] of [
      ["hers@acme", "quince"],
      ["hers@beta", "medlar"],
      ["hers", "sloe"],
    ] as const) {
      const { id } = await owner.submit({
        input: `${word} `.repeat(4_000),
        to: "long",
        user: "ada",
        conversation,
      });
      await eventually("it has ended", async () => (await owner.task(id)).status === "completed");
    }
    const backup = async (): Promise<readonly string[]> => {
      const answer = await fetch(`${triad.url}/v1/backup`, {
        headers: { authorization: `Bearer ${TOKEN}` },
      });
      const bytes = Buffer.from(await answer.arrayBuffer());
      return ["quince", "medlar", "sloe"].filter((word) => bytes.includes(word));
    };
    expect(await backup()).toEqual(["quince", "medlar", "sloe"]);
    for (const word of ["export", "delete"])
      expect(await run(word)).toMatchObject({
        stdout: "",
        stderr: expect.stringContaining("--no-space, --space acme, --space beta"),
      });
    expect(await run("delete", "--space", "beta")).toMatchObject({ code: 0 });
    expect(await run("delete", "--no-space")).toMatchObject({ code: 0 });
    expect(await backup()).toEqual(["quince"]);
    expect((await owner.auditLog())[0]).toMatchObject({ who: "owner", did: "NoteBackup" });
  });
});
