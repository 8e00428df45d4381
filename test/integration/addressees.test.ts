import type { WaitingView } from "@triad/client";
import { eventually, runCli } from "@triad/testkit";
import OpenAI from "openai";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { House, TOKEN } from "./protocols/house.ts";
import { Site, StoredPage } from "./protocols/stored-page.ts";

beforeAll(() => void vi.stubEnv("TRIAD_CONTEXT_KEY", "k".repeat(32)));
afterAll(() => void vi.unstubAllEnvs());
const house = new House({ team: "bank.ts" });
const OVER = { code: "TRIAD_EFFECT_NOT_WAITING" };

const triad = (...args: readonly string[]) =>
  runCli(args, {
    cwd: house.folder,
    env: { ...process.env, TRIAD_URL: house.url, TRIAD_API_TOKEN: TOKEN } as Record<string, string>,
    timeoutMs: 120_000,
  });
const getStatus = async (task: string) => (await house.owner.task(task)).status;

async function waitForQuestion(task: string, words = ""): Promise<WaitingView> {
  let found: WaitingView | undefined;
  await eventually(`the task asks ${words}`, async () => {
    found = (await house.owner.task(task)).waitingFor?.find(({ question }) =>
      question?.includes(words),
    );
    return found !== undefined;
  });
  return found as WaitingView;
}

function post(path: string, body: object, key: string = house.keys.full): Promise<Response> {
  const headers = {
    "content-type": "application/json",
    accept: "application/json, text/event-stream",
    "triad-user": "ada",
  };
  return house.fetchWith(key)(house.url + path, {
    method: "POST",
    headers,
    body: JSON.stringify(body),
  });
}

async function sendByA2a(text: string, more: object = {}) {
  const message = {
    kind: "message",
    messageId: crypto.randomUUID(),
    role: "user",
    parts: [{ kind: "text", text }],
    ...more,
  };
  return (
    await post("/a2a", { jsonrpc: "2.0", id: 1, method: "message/send", params: { message } })
  ).json();
}

describe("an answer counts only for its own question", () => {
  it("in the client and on the command line", async () => {
    const { id } = await house.owner.submit({ input: "refund 5, refund 5000" });
    const first = await waitForQuestion(id);
    await house.owner.answer(id, "yes", first);
    const second = await waitForQuestion(id, "5000");
    await expect(house.owner.answer(id, "yes", first)).rejects.toMatchObject(OVER);
    expect(
      (await triad("tasks", "answer", id, "yes", "--question", first.questionId ?? "")).stderr,
    ).toContain(OVER.code);
    expect(
      (await triad("tasks", "answer", id, "no", "--question", second.questionId ?? "")).code,
    ).toBe(0);
  });

  it("in A2A", async () => {
    const { result } = await sendByA2a("refund 5, refund 5000");
    const answer = { taskId: result.id, metadata: result.status.message.metadata };
    expect(JSON.stringify(await sendByA2a("yes", answer))).toContain("5000");
    expect((await sendByA2a("yes", answer)).error.message).toContain("not open");
  });

  it("if it is typed into a page that shows an earlier question", async () => {
    const page = new StoredPage(new Site(house, "ada"), "stale", "all");
    await page.type("refund 5, refund 5000");
    await house.owner.answer(page.task, "yes");
    await waitForQuestion(page.task, "5000");
    expect(await page.type("yes")).toContain("question that is over");
    expect(await page.type("yes")).toContain("paid 5000");
  });
});

describe("a question for the staff", () => {
  it.each(["stored", "sent"] as const)(
    "reaches no page with %s history, whatever its key may do",
    async (history) => {
      const site = new Site(house, "ada", history === "stored" ? { history } : {});
      const page = new StoredPage(site, `staff-${history}`, "all");
      await page.type("discount 1");
      const { task } = page;
      expect(await page.type("half")).toContain("It has begun, and waits");
      expect(
        JSON.stringify([page.messages, history === "stored" && (await site.open(page.id))]),
      ).not.toContain("margin");
      await house.owner.answer(task, "none", await waitForQuestion(task, "margin"));
    },
  );

  it("is only a notice in OpenAI's API, A2A and MCP", async () => {
    const openai = new OpenAI({ baseURL: `${house.url}/v1`, apiKey: house.keys.full });
    const ask = async (...messages: OpenAI.ChatCompletionMessageParam[]) =>
      (await openai.chat.completions.create({ model: "triad", messages })).choices[0]?.message
        .content ?? "";
    const request = { role: "user", content: "discount 2" } as const;
    const notice = await ask(request);
    expect(
      await ask(request, { role: "assistant", content: notice }, { role: "user", content: "half" }),
    ).toContain("It has begun, and waits");
    const { result } = await sendByA2a("discount 3");
    expect((await sendByA2a("half", { taskId: result.id })).error.message).toContain(
      "asks nothing",
    );
    const mcp = await post("/mcp", {
      jsonrpc: "2.0",
      id: 1,
      method: "tools/call",
      params: { name: "ask", arguments: { message: "discount 4" } },
    });
    for (const text of [notice, JSON.stringify(result), await mcp.text()]) {
      expect(text).toContain("waits for a decision of the staff");
      expect(text).not.toContain("margin");
    }
  });

  it("is closed to a person with the rights chat and answer", async () => {
    const { secret } = await house.owner.addKey({
      name: "person",
      space: "acme",
      can: ["chat", "answer"],
    });
    const { task } = await (await post("/v1/tasks", { input: "credit 9" }, secret)).json();
    const { n } = await waitForQuestion(task);
    const view = await house.fetchWith(secret)(`${house.url}/v1/tasks/${task}`, {
      headers: { "triad-user": "ada" },
    });
    expect(await view.json()).toMatchObject({ status: "waiting", waitingFor: [] });
    expect((await post(`/v1/tasks/${task}/effects/${n}`, { answer: "yes" }, secret)).status).toBe(
      403,
    );
  });
});

it("only the user answers a question for the user, and needs no right for it", async () => {
  const page = new StoredPage(
    new Site(house, "ada", { history: "stored", token: house.keys.web }),
    "order",
  );
  await page.type("order 3, order 3");
  await expect(house.owner.answer(page.task, "yes", { by: "clerk" })).rejects.toMatchObject({
    code: "TRIAD_FORBIDDEN",
  });
  expect(JSON.stringify(await house.owner.questions())).not.toContain(page.task);
  await page.click(true);
  expect(JSON.stringify(page.messages)).toMatch(/paid 3.*The same call has already run/);
});

it.each([
  ["ada", "new"],
  ["bob", "old"],
])("after an answer of %s, Ada's task has the %s token", async (user, token) => {
  const conversation = `thread-${user}`;
  const task = await house.owner.submit({
    conversation,
    user: "ada",
    input: "token 1",
    runtimeContext: { token: "old" },
  });
  await waitForQuestion(task.id);
  await house.owner.submit({
    conversation,
    user,
    input: "Monday",
    runtimeContext: { token: "new" },
  });
  await expect
    .poll(async () => (await house.owner.task(task.id)).output)
    .toContain(`Monday ${token}`);
});

describe.each(["stored", "sent"] as const)("an edit with %s history", (history) => {
  const openPage = (user: string, id: string) =>
    new StoredPage(
      new Site(house, user, history === "stored" ? { history } : {}),
      `${id}-${history}`,
      "all",
    );

  it("cancels only what it replaces, and tells the model what stays done", async () => {
    const page = openPage("ada", "edit");
    await page.type("credit 1");
    const kept = page.task;
    await page.type("pay 20, refund 500");
    const replaced = page.task;
    expect(await page.type("Never mind.", 2)).toMatch(/another version.*pay, with.*done.*paid 20/);
    expect([await getStatus(kept), await getStatus(replaced)]).toEqual(["waiting", "cancelled"]);
  });

  it("takes the message out of `recall`", async () => {
    const page = openPage(`cleo-${history}`, "colour");
    await page.type("my colour is red");
    await page.type("my colour is green", 0);
    const recalled = await openPage(`cleo-${history}`, "other").type("recall 1");
    expect([recalled.includes("is green"), recalled.includes("is red")]).toEqual([true, false]);
  });
});

it("a branch that is shown again learns of the other's calls, and Stop reaches both", async () => {
  const site = new Site(house, "ada");
  const page = new StoredPage(site, "both");
  await page.type("Hello.");
  await page.type("pay 30, credit 2", 0);
  await site.json("PATCH", "/both", { head: (await site.open("both")).versions[0]?.heads[0] });
  expect(await new StoredPage(site, "both").type("And now?")).toContain("paid 30");
  expect(await getStatus(page.task)).toBe("waiting");
  await site.request("POST", "/both/stop");
  expect(await getStatus(page.task)).toBe("cancelled");
});

it("an edit back to a cancelled message runs it again", async () => {
  const page = new StoredPage(new Site(house, "ada"), "back");
  await page.type("refund 1");
  for (const text of ["refund 2", "refund 1"]) await page.type(text, 0);
  await page.click(true);
  expect(page.text).toContain("paid 1");
});

it("quota, export and deletion know all files of a person", async () => {
  const scan = await house.owner.files.upload("a".repeat(6_000), "scan.txt", { user: "dora" });
  const second = (user: string) =>
    house.owner.files.upload("b".repeat(6_000), "second.txt", { user });
  await expect(second("dora")).rejects.toMatchObject({ code: "TRIAD_FILES_FULL" });
  await second("dora-2");
  await house.owner.files.upload("a form", "form.txt", { user: "dora-2" });
  const shared = await house.owner.files.upload("a form", "form.txt", { user: "dora" });
  await waitForQuestion((await house.owner.submit({ user: "dora", input: "save 1, refund 1" })).id);

  await house.restart(); // So that the lists are read from the disk.
  const { stdout } = await triad("data", "export", "--user", "dora");
  const lines = stdout
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  const [saved] = lines.flatMap((line) => line.workspace?.files ?? []);
  expect([saved.path, await (await house.owner.files.download(saved.id)).text()]).toEqual([
    "books/account.txt",
    "balance",
  ]);
  expect(lines.map((line) => line.file?.id)).toEqual(expect.arrayContaining([scan.id, saved.id]));

  expect((await triad("data", "delete", "--user", "dora")).stderr).toContain("add --cancel");
  expect((await triad("data", "delete", "--user", "dora", "--cancel")).stdout).toContain(
    "1 conversation, 2 uploads",
  );
  for (const { id } of [scan, saved])
    await expect(house.owner.files.download(id)).rejects.toMatchObject({
      code: "TRIAD_FILE_NOT_FOUND",
    });
  expect(await (await house.owner.files.download(shared)).text()).toBe("a form");
  await house.owner.files.upload("c".repeat(10_485), "all.txt", { user: "dora" });
});

it("a backup and a restore name context.key, and carry it if asked", async () => {
  await waitForQuestion(
    (await house.owner.submit({ input: "refund 1", runtimeContext: { token: "t" } })).id,
  );
  const env = { TRIAD_URL: house.url, TRIAD_API_TOKEN: TOKEN };
  expect(
    await runCli(["backup", "b.triad"], { cwd: house.folder, env, timeoutMs: 120_000 }),
  ).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/TRIAD_CONTEXT_KEY: .* is written, but 1 open task needs/),
  });
  expect((await triad("backup", "b.triad", "--context-key", "b.key")).stderr).toContain(
    "has the cluster's context.key",
  );
  const restore = (folder: string, ...more: string[]) =>
    runCli(["restore", "b.triad", "--data-dir", folder, "--coordinators", "1", ...more], {
      cwd: house.folder,
      env: {},
      timeoutMs: 120_000,
    });
  expect((await restore("without")).stderr).toContain(
    "1 open task needs the old cluster's context.key",
  );
  expect(await restore("with", "--context-key", "b.key")).toMatchObject({
    code: 0,
    stderr: expect.not.stringContaining("context.key"),
  });
});
