/**
 * Tests what people see of waiting, queued and failed tasks, and how they answer or change them: in
 * a terminal, over HTTP and with the client.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TaskEvent, TriadClient } from "@triad/client";
import { eventually, TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { START_MS, teamFile } from "./support/orders-cluster.ts";

let cluster: TestCluster;
let client: TriadClient;
let folder = "";

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "triad desk "));
  cluster = await TestCluster.start({
    team: teamFile("desk"),
    coordinators: 1,
    workers: 1,
    env: { INTEGRATION_DESK: folder },
  });
  await cluster.steady();
  client = await TriadClient.connect({ urls: cluster.info.http });
}, START_MS);
afterAll(async () => {
  await client?.close();
  await cluster?.[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
}, START_MS);

const submit = (input: string, skill: string, conversation?: string) =>
  client.submit({
    input,
    requires: { [skill]: 1 },
    ...(conversation === undefined ? {} : { conversation }),
  });

const triad = async (...args: readonly string[]): Promise<string> => {
  const ran = await cluster.cli([...args, "--data-dir", cluster.dataDir]);
  expect([args.join(" "), ran.code, ran.stderr]).toEqual([args.join(" "), 0, ""]);
  return ran.stdout;
};

const statusIs = (task: string, status: string) =>
  eventually(`it is ${status}`, async () => (await client.task(task)).status === status);

describe("a question of an agent", () => {
  it("is shown with its text, can be answered on the command line, and names who answered", async () => {
    const task = await submit("order 18", "approving");
    const held = await cluster.ask("GET", `/v1/tasks/${task.id}?wait=60s&until=question`);
    expect(held.json).toMatchObject({
      status: "waiting",
      waitingFor: [{ question: "Refund order 18?" }],
    });
    const asked = await new Promise<TaskEvent>((resolve) => {
      void (async () => {
        for await (const event of task.events())
          if (event.event === "waiting") return resolve(event);
      })();
    });
    expect(asked.data).toMatchObject({
      question: "Refund order 18?",
      n: 1,
      effect: "ask",
      agent: "approver",
    });
    expect(await triad("tasks", "list", "--status", "waiting")).toContain(
      "approver asks: Refund order 18?",
    );
    expect(await triad("tasks", "show", task.id)).toContain(`triad tasks answer ${task.id} ANSWER`);
    expect(await triad("tasks", "answer", task.id, "yes", "--by", "ann")).toContain(task.id);
    expect((await task.result()).output).toBe('heard "yes"');
    expect(await triad("tasks", "show", task.id)).toMatch(
      /question, .*\n.*asked: Refund order 18\?\n.*answered by ann \(unchecked\): yes/,
    );
    const late = await cluster.ask("POST", `/v1/tasks/${task.id}/effects/1`, {
      body: { answer: "no" },
    });
    expect(late).toMatchObject({
      status: 409,
      json: { error: { code: "TRIAD_EFFECT_NOT_WAITING", details: { answeredBy: "ann" } } },
    });
  });
});

describe("a question in a conversation", () => {
  it("is answered by the next message without a new task, and a repeated message changes nothing", async () => {
    const asking = await submit("a table", "waiting", "dinner");
    await statusIs(asking.id, "waiting");
    const other = await submit("order 9", "approving", "dinner");
    await statusIs(other.id, "waiting");
    const message = { input: "Three", conversation: "dinner", idempotencyKey: "said once" };
    const answer = await client.submit(message);
    expect([answer.id, (await answer.result()).output]).toEqual([asking.id, "a table for three"]);
    expect((await client.submit(message)).id).toBe(asking.id);
    const { events, tasks } = await client.conversation("dinner", { verify: true });
    expect(tasks.map(({ task }) => task)).toEqual([asking.id, other.id]);
    const chat = events.filter(({ type }) => type === "observed").map(({ by, text }) => [by, text]);
    expect(chat).toEqual([
      ["waiter", "For how many?"],
      ["user", "Three"],
    ]);
    await client.cancel(other.id);
  });
});

describe("a failed task", () => {
  it("shows its effects, and a retry continues without repeating them", async () => {
    const task = await submit("buy", "charging");
    expect((await task.ended()).status).toBe("failed");
    const failed = await client.step(task.id, 1);
    const effects = [{ name: "charge", state: "done", output: 4711 }];
    expect(failed).toMatchObject({
      outcome: "failed",
      effects,
      failedAttempts: [{ attempt: 1, agent: "cashier" }],
    });
    const shown = await triad("tasks", "show", task.id);
    for (const words of [
      "What step 1 did (cashier",
      "gave: 4711",
      "attempt 1 failed",
      `triad tasks retry ${task.id}`,
    ])
      expect(shown).toContain(words);
    writeFileSync(join(folder, "mended"), "");
    expect(await triad("tasks", "retry", task.id)).toContain(task.id);
    expect((await task.result()).output).toBe("paid, number 4711");
    expect(readFileSync(join(folder, "ledger"), "utf8")).toBe("charged\n");
    expect(await cluster.ask("POST", `/v1/tasks/${task.id}/retry`, { body: {} })).toMatchObject({
      status: 409,
      json: { error: { code: "TRIAD_TASK_NOT_RETRYABLE" } },
    });
  });
});

describe("a queued task", () => {
  it("names the task that it waits for, and has the status running for old clients that wait for it", async () => {
    const first = await submit("sleep", "sleeping", "bedtime");
    await statusIs(first.id, "running");
    const second = await submit("and then", "sleeping", "bedtime");
    expect(await client.task(second.id)).toMatchObject({
      status: "queued",
      queuedBehind: first.id,
    });
    expect(await triad("tasks", "show", second.id)).toContain(`queued behind ${first.id}`);
    expect((await cluster.ask("GET", `/v1/tasks/${second.id}?wait=100ms`)).json).toMatchObject({
      status: "running",
      queuedBehind: first.id,
    });
    expect(await triad("conversations", "list")).toMatch(/^bedtime +queued/m);
    expect(await triad("tasks", "cancel", second.id)).toContain("cancelled");
    writeFileSync(join(folder, "awake"), "");
    expect((await first.result()).output).toBe("awake");
  });
});

describe("a new message in a busy conversation", () => {
  it("is queued, rejected or interrupts the running task, as requested", async () => {
    rmSync(join(folder, "awake"), { force: true });
    const first = await submit("sleep", "sleeping", "chat");
    const queued = await submit("and then", "sleeping", "chat");
    const say = (whenBusy: "interrupt" | "reject") =>
      client.submit({ input: "order 3", to: "approver", conversation: "chat", whenBusy });
    await expect(say("reject")).rejects.toMatchObject({
      code: "TRIAD_CONVERSATION_BUSY",
      details: { task: first.id },
    });
    const third = await say("interrupt");
    for (const before of [first, queued])
      expect(await before.ended()).toMatchObject({
        status: "cancelled",
        error: { code: "TRIAD_INTERRUPTED" },
      });
    await statusIs(third.id, "waiting");
    await client.answer(third.id, "yes");
    expect((await third.result()).output).toBe('heard "yes"');
  });
});

describe("a task with a start time", () => {
  const submitIn = async (
    time: string,
  ): Promise<{ readonly id: string; readonly startAt: string }> => {
    const [id = "", word = ""] = (
      await triad("submit", "order 4", "--to", "approver", "--start-at", time)
    ).split(" begins at ");
    return { id, startAt: word.trim() };
  };

  it("is queued until then, and shows the time", async () => {
    const { id, startAt } = await submitIn("1h");
    expect(await client.task(id)).toMatchObject({ status: "queued", startAt });
    expect(await triad("tasks", "show", id)).toContain(`the task begins at ${startAt}`);
    await client.cancel(id);
  });

  it("starts at that time", async () => {
    const { id, startAt } = await submitIn("3s");
    await statusIs(id, "waiting");
    const [step] = (await client.task(id)).waitingFor ?? [];
    expect(step).toMatchObject({ agent: "approver" });
    expect(Date.now()).toBeGreaterThanOrEqual(Date.parse(startAt));
    expect(await triad("tasks", "cancel", id)).toContain("cancelled");
  });

  it("is refused if the time or another field is invalid, with the name of the field", async () => {
    const refused = async (body: object) =>
      (await cluster.ask("POST", "/v1/tasks", { body: { input: "x", ...body } })).json;
    const error = (code: string, message: string) => ({
      error: { code, message: expect.stringContaining(message) },
    });
    expect(await refused({ startAt: "tomorrow" })).toMatchObject(
      error("TRIAD_BAD_REQUEST", "startAt: must be a time from now"),
    );
    expect(await refused({ startAt: "2030-02-30T08:00:00Z" })).toMatchObject(
      error("TRIAD_BAD_REQUEST", "startAt"),
    );
    expect(await refused({ startAt: "2h", whenBusy: "reject" })).toMatchObject(
      error("TRIAD_BAD_REQUEST", "whenBusy"),
    );
    expect(await refused({ notBefore: "2h" })).toMatchObject(
      error("TRIAD_BAD_REQUEST", "notBefore: unknown field; known fields are input"),
    );
    expect(await refused({ startat: "2h" })).toMatchObject(
      error("TRIAD_BAD_REQUEST", "did you mean `startAt`?"),
    );
    expect(await refused({ to: "aprover" })).toMatchObject(
      error("TRIAD_AGENT_UNKNOWN", 'did you mean "approver"?'),
    );
    expect(await refused({ to: "nobody" })).toMatchObject(error("TRIAD_AGENT_UNKNOWN", "nobody"));
    expect(await refused({ to: "approver", strategy: { kind: "ensemble" } })).toMatchObject(
      error("TRIAD_BAD_REQUEST", "to: names one agent"),
    );
  });
});

describe("a schedule", () => {
  it("can be added, listed with its next time, and removed, and an invalid one is refused", async () => {
    const words = [
      "0 8 * * 1-5",
      "order 5",
      "--zone",
      "Europe/Berlin",
      "--id",
      "morning",
      "--to",
      "approver",
    ];
    expect(await triad("schedule", "add", ...words)).toMatch(
      /^morning begins at \d{4}-\d\d-\d\d 08:00\n$/,
    );
    expect(await triad("schedule", "list")).toMatch(/^morning +0 8 \* \* 1-5 .* 08:00 .*order 5$/m);
    expect(await client.schedules()).toMatchObject([
      { id: "morning", zone: "Europe/Berlin", to: "approver", missed: 0 },
    ]);
    const other = { id: "morning", cron: "0 * * * *", task: { input: "another" } };
    await expect(client.addSchedule(other)).rejects.toMatchObject({
      code: "TRIAD_SCHEDULE_EXISTS",
    });
    await expect(client.addSchedule({ ...other, cron: "0 8" })).rejects.toThrow(
      /cron: "0 8" must be five fields/,
    );
    await expect(client.addSchedule({ ...other, zone: "Berlin" })).rejects.toThrow(
      /zone: "Berlin" is not a time zone/,
    );
    const busy = ["--conversation", "mornings", "--when-busy", "reject"];
    expect(
      await triad(
        "schedule",
        "add",
        "0 9 * * *",
        "order 6",
        "--id",
        "morning",
        "--replace",
        ...busy,
      ),
    ).toMatch(/ 09:00\n$/);
    expect(await client.schedules()).toMatchObject([
      { id: "morning", zone: "UTC", input: "order 6", whenBusy: "reject" },
    ]);
    expect(await client.schedule("morning")).toMatchObject({ id: "morning", input: "order 6" });
    expect(await triad("schedule", "remove", "morning")).toBe("morning is removed\n");
    await expect(client.schedule("morning")).rejects.toMatchObject({
      code: "TRIAD_SCHEDULE_NOT_FOUND",
      status: 404,
    });
    expect(await triad("schedule", "list")).toBe("there are no schedules\n");
    await expect(client.removeSchedule("morning")).rejects.toMatchObject({
      code: "TRIAD_SCHEDULE_NOT_FOUND",
    });
  });
});

describe("a client of OpenAI's API", () => {
  const model = "triad/approver";
  const ask = (path: string, body: object, headers: Record<string, string> = {}) =>
    cluster.ask("POST", path, { body, headers });
  const contentOf = ({ json }: { readonly json?: unknown }): string =>
    (json as { readonly choices: readonly { readonly message: { readonly content: string } }[] })
      .choices[0]?.message.content ?? "";

  it("gets a question as text, answers it with its next message, and stays with the same task", async () => {
    const messages = [{ role: "user", content: "order 77" }];
    const asked = contentOf(await ask("/v1/chat/completions", { model, messages }));
    expect(asked).toBe("Refund order 77?");
    const said = [
      ...messages,
      { role: "assistant", content: asked },
      { role: "user", content: "gladly" },
    ];
    expect(contentOf(await ask("/v1/chat/completions", { model, messages: said }))).toBe(
      'heard "gladly"',
    );
    const again = await ask(
      "/v1/chat/completions",
      { model, messages: said },
      { "x-stainless-retry-count": "1" },
    );
    expect(contentOf(again)).toBe('heard "gladly"');
    expect((await client.tasks({ q: "order 77" })).tasks).toHaveLength(1);
  });

  it("gets one task for a repeated request, and one for each request that is none", async () => {
    const body = { model, input: "order 78" };
    const ids = [];
    for (const headers of [{}, {}, { "x-stainless-retry-count": "1" }])
      ids.push(((await ask("/v1/responses", body, headers)).json as { id: string }).id);
    expect(ids[2]).toBe(ids[1]);
    expect(new Set(ids).size).toBe(2);
    for (const id of ids.slice(0, 2)) {
      const answered = await ask("/v1/responses", {
        model,
        input: "yes",
        previous_response_id: id,
      });
      expect(answered.json).toMatchObject({
        status: "completed",
        output: [{ type: "message", content: [{ text: 'heard "yes"' }] }],
      });
    }
  });

  it("is refused in OpenAI's form", async () => {
    const wrong = await ask("/v1/chat/completions", {
      model: "gpt-4o",
      messages: [{ role: "user", content: "hi" }],
    });
    expect(wrong).toMatchObject({
      status: 404,
      json: { error: { type: "invalid_request_error", param: "model" } },
    });
    const tools = await ask("/v1/responses", {
      model,
      input: "hi",
      tools: [{ type: "function", name: "f" }],
      tool_choice: "required",
    });
    expect(tools).toMatchObject({ status: 400, json: { error: { param: "tools" } } });
  });
});

describe("an agent that called other agents and sleeps", () => {
  it("shows its calls and until when it sleeps, and does not count as waiting for a person", async () => {
    const task = await submit("a party", "hosting");
    await eventually(
      "it sleeps",
      async () => (await client.task(task.id)).sleepsUntil !== undefined,
    );
    const { sleepsUntil = "", status, waitingFor } = await client.task(task.id);
    expect([status, waitingFor]).toEqual(["waiting", []]);
    expect(Date.parse(sleepsUntil) - Date.now()).toBeGreaterThan(47 * 3_600_000);
    await expect(client.resolveEffect(task.id, 3, { answer: "wake up" })).rejects.toMatchObject({
      code: "TRIAD_EFFECT_NOT_WAITING",
    });
    const { effects = [] } = await client.step(task.id, 1);
    const calls = effects.flatMap(({ call }) => call ?? []);
    expect(calls).toMatchObject(
      [1, 2].map(() => ({ agent: "guest", status: "completed", costUsd: 0 })),
    );
    expect((await client.task(calls[0]?.task ?? "")).calledBy).toEqual({
      task: task.id,
      step: 1,
      conversation: task.conversation,
    });
    const shown = await triad("tasks", "show", task.id);
    expect(shown).toContain(`the task sleeps until ${sleepsUntil}`);
    expect(shown).toMatch(
      /call of guest, .*\n.*task t-\w+: completed\n.*with: ann\n.*gave: ann is here/,
    );
    expect(await triad("tasks", "show", calls[1]?.task ?? "")).toContain(
      `called by step 1 of ${task.id}`,
    );
    expect(await triad("tasks", "list", "--status", "waiting")).toMatch(
      new RegExp(`${task.id} +sleeps until`),
    );
    const { json } = await cluster.ask("GET", `/v1/conversations/${task.conversation}/timeline`);
    const away = [
      { call: { agent: "guest" } },
      { call: { agent: "guest" } },
      { n: expect.any(Number) },
    ];
    expect(json).toMatchObject({ tasks: [{ sleepsUntil, away }] });
    expect((json as { tasks: { asked?: unknown }[] }).tasks[0]?.asked).toBeUndefined();
    const waiting = async (): Promise<string> => {
      const metrics = await fetch(`${cluster.info.http[0]}/metrics`);
      return /^triad_tasks_waiting\{for="person"\} (\d+)/m.exec(await metrics.text())?.[1] ?? "";
    };
    await eventually("no person is waited for", async () => (await waiting()) === "0", {
      withinMs: 5_000,
    });
    await client.cancel(task.id);
  });
});
