/** What the dashboard and the terminal say about runs that wait, were retried, failed or stopped. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { startTriad, type Triad } from "triad";
import { afterAll, beforeAll, expect, it } from "vitest";
import { runTriad } from "../../packages/cli/test/run-triad.ts";
import { START_MS } from "./support/orders-cluster.ts";
import {
  keepScreenshot,
  LOOKS,
  openPage,
  overflow,
  startBrowser,
  violations,
} from "./support/page-browser.ts";

const folder = mkdtempSync(join(import.meta.dirname, "teams/.dev-"));
let triad: Triad;
let browser: Browser;

async function deploy(isEdited: boolean): Promise<void> {
  const team = join(folder, "team.ts");
  const source = `import { createTeam } from "../claims.ts";\nexport default createTeam(${isEdited});`;
  writeFileSync(team, source);
  triad = await startTriad({ team, folder: join(folder, "data"), threads: 1, log: "error" });
}

const open = (path: string) => openPage(browser, `${triad.url}/#/${path}`);

/** Checks the page in each look. The last one is narrow, and stays. */
async function checkLooks(page: Page, name: string): Promise<void> {
  for (const look of LOOKS) {
    await page.setViewportSize(look);
    await page.emulateMedia({ colorScheme: look.scheme });
    await keepScreenshot(page, name, look);
    expect(await violations(page, look)).toEqual([]);
    expect(await overflow(page)).toBeLessThanOrEqual(0);
  }
}

const expectFocusIn = (page: Page, selector: string): Promise<void> =>
  page.locator(`${selector}:focus-within`).waitFor();

beforeAll(async () => {
  [browser] = await Promise.all([startBrowser(), deploy(false)]);
}, START_MS);
afterAll(async () => {
  await browser?.close();
  await triad?.[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
}, START_MS);

it("shows a run as waiting while a subagent of its subagent asks", async () => {
  await using one = await open("tasks");
  const { page } = one;
  await page.getByText("No tasks yet").waitFor();
  const task = await triad.submit({ to: "intake", input: "My bike was stolen" });
  await page.getByRole("button", { name: "1 new task" }).click();
  await page.getByText("A subagent is waiting for a person").waitFor();
  expect(await task.view()).toMatchObject({ status: "running", waitsForPerson: true });
  await page.goto(`${triad.url}/#/tasks?status=running`);
  await page.getByText("No tasks found").waitFor();
  await page.goto(`${triad.url}/#/tasks?status=waiting`);
  await page.getByRole("link", { name: "My bike was stolen" }).waitFor();

  await page.goto(`${triad.url}/#/inbox`);
  const listed = page.getByRole("list", { name: "Open questions" }).getByRole("button");
  expect(await listed.textContent()).toMatch(/^Is claim 7 genuine\?.*claim: 7.*in 3 d$/);
  await page.locator(".question dd").getByText("<b>Ada</b>").waitFor();
  await expect
    .poll(() => page.locator(".event-head strong").allInnerTexts())
    .toEqual(["user", "intake", "assessor"]);

  await page.goto(`${triad.url}/#/conversations/${task.conversation}`);
  await page.locator(".view-head").getByText("waiting for a person").waitFor();
  await page.getByRole("button", { name: "yes" }).press("Enter");
  await page.locator(".view-head").getByText("completed").waitFor();
  expect(one.mistakes).toEqual([]);
});

it.each([
  ["archivist", "Is claim 7 covered?", "completed", ["2 retries"]],
  ["mailer", "Send it", "completed", ["2 retries"]],
  ["mailer", "never", "failed", ["1 failure", "2 retries"]],
])("leads with the outcome, and counts retries: %s, %s", async (to, input, status, buttons) => {
  const task = await triad.submit({ to, input });
  await task.ended();
  await using one = await open(`conversations/${task.conversation}`);
  const { page } = one;
  await page.getByRole("treeitem").first().waitFor();
  expect(await page.locator(".view-head .badge").allInnerTexts()).toEqual([status]);
  const texts = await page.locator(".tree-tools button").allInnerTexts();
  expect(texts.map((text) => text.trim())).toEqual(buttons);
  expect((await page.locator(".run-tree .tone-bad").count()) > 0).toBe(status === "failed");
  // The API counts all of them as before.
  const [root] = (await triad.client.tree(task.id)).rows;
  expect(root?.failures).toBe(status === "failed" ? 3 : 2);
});

it("counts the retries of a tool in the list of tasks", async () => {
  const { tasks } = await triad.client.tasks({ failedCall: "tool:findPolicy" });
  const error = "The archive timed out";
  expect(tasks[0]?.failedCalls).toEqual([
    { kind: "tool", name: "findPolicy", agent: "archivist", step: 2, error, count: 2, retries: 2 },
  ]);
});

it("shows a chat agent's inner calls, and the approval that it has asked for", async () => {
  const messages = [{ id: "m1", role: "user", parts: [{ type: "text", text: "Claim 7?" }] }];
  await Array.fromAsync(await triad.client.runChat({ id: "c1", user: "ada", messages }));
  const [{ task = "" } = {}] = (await triad.client.tasks({ agent: "assistant" })).tasks;
  await (await triad.client.follow(task)).ended();
  const { rows } = await triad.client.tree(task);
  expect(
    rows.filter(({ kind }) => kind !== "model").map(({ depth, name }) => [depth, name]),
  ).toEqual([
    [0, "task"],
    [1, "assistant"],
    [2, "investigate"],
    [3, "findPolicy"],
    [2, "approval of pay"],
  ]);

  await triad.client.chats.change("c1", { title: "<b>Ada's</b> claim" }, { user: "ada" });
  await using one = await open(`conversations/${(await triad.client.task(task)).conversation}`);
  await one.page.getByRole("heading", { name: "<b>Ada's</b> claim" }).waitFor();
  await expect.poll(() => one.page.title()).toContain("<b>Ada's</b> claim · Triad");
});

it("draws cost and tasks by agent", async () => {
  await using one = await open("usage?days=90");
  const { page } = one;
  const findSum = (chart: string, agent: string): Promise<string | null> =>
    page.getByLabel(chart).getByRole("listitem").filter({ hasText: agent }).textContent();
  // The archivist's four rounds are one task, and the mailer's failed task counts too.
  expect(await findSum("Tasks per day", "archivist")).toBe("archivist1");
  expect(await findSum("Tasks per day", "mailer")).toBe("mailer2");
  expect(await findSum("Cost per day", "archivist")).toMatch(/\$0\.01$/);
  await page.getByRole("heading", { name: "Cost per day (UTC)" }).waitFor();
  await checkLooks(page, "usage");
});

it("draws usage by the hour, with each model's latency, and by the day for a coordinator of 1.0", async () => {
  await using one = await open("usage?days=2");
  const { page } = one;
  const archivist = page
    .getByLabel("Tasks per hour")
    .getByRole("listitem")
    .filter({ hasText: "archivist" });
  expect(await archivist.textContent()).toBe("archivist1");
  const latency = page.getByRole("table", { name: "Latency by model" });
  expect(await latency.getByRole("row", { name: /simulated:small/ }).textContent()).toMatch(
    /([\d.]+ m?s){3}2$/,
  );
  expect(await violations(page)).toEqual([]);

  const readColor = (): Promise<string | null> =>
    page
      .locator(".usage-legend li", { hasText: "mailer" })
      .first()
      .locator("span")
      .getAttribute("style");
  const color = await readColor();
  const error = { code: "TRIAD_BAD_REQUEST", message: 'Unrecognized key: "hourly"' };
  await page.route(/hourly=true/, (route) => route.fulfill({ status: 400, json: { error } }));
  await page.goto(`${triad.url}/#/usage?days=2&agent=mailer`);
  await page.getByLabel("Tasks per day").waitFor();
  expect(await readColor()).toBe(color);
  expect(one.mistakes).toEqual([]);
});

it("counts an agent's tasks above the list of their steps", async () => {
  await using one = await open("agents/archivist");
  await one.page.getByText(/^1 task done;/).waitFor();
  const steps = one.page.getByRole("table", { name: "Recent steps" }).getByRole("link");
  await expect.poll(() => steps.count()).toBe(4);
});

it("lists schedules with their last and their next run", async () => {
  await using one = await open("schedules");
  const { page } = one;
  await page.getByText("No schedules yet").waitFor();
  const task = { to: "mailer", input: "<b>Season's</b> greetings" };
  const added = await triad.client.addSchedule({ id: "greetings", cron: "0 8 29 2 *", task });
  await page.reload();
  const listed = page.getByRole("list", { name: "Schedules" }).getByRole("listitem");
  expect(await listed.textContent()).toMatch(
    /<b>Season's<\/b> greetingsLast runnone yetNext runin .* \d{4}, /,
  );

  // A real run would take up to a minute to come, so the response names an earlier task.
  const [failed] = (await triad.client.tasks({ agent: "mailer", status: ["failed"] })).tasks;
  const { task: id, status, conversation, openedAt: at } = failed!;
  const lastError = { code: "TRIAD_STEP_FAILED", message: "The mail server is down" };
  const schedules = [{ ...added, last: { at, task: id, status, conversation }, lastError }];
  await page.route("**/v1/schedules", (route) => route.fulfill({ json: { schedules } }));
  await page.reload();
  await listed.getByText(lastError.message).waitFor();
  await checkLooks(page, "schedules");
  await listed.getByRole("link", { name: /ago|just now/ }).click();
  await page.getByRole("heading", { level: 1, name: "never" }).waitFor();
  expect(one.mistakes).toEqual([]);
});

it("takes the answer about a payment whose task was cancelled", async () => {
  const task = await triad.submit({ to: "cashier", input: "Pay claim 7" });
  await expect.poll(() => task.view()).toMatchObject({ status: "waiting" });
  await triad.client.cancel(task.id);
  const { out } = await runTriad(["tasks", "show", task.id, "--url", triad.url]);
  expect(out).toContain("the answer is only recorded");

  await using one = await open("inbox");
  const { page } = one;
  await page.getByText("your answer is only recorded").waitFor();
  expect(await page.getByRole("button", { name: "Call it again" }).count()).toBe(0);
  await page.getByRole("button", { name: "It failed" }).press("Enter");
  await expect.poll(() => triad.client.questions()).toMatchObject({ total: 0 });
  expect(await task.view()).toMatchObject({ status: "cancelled" });
  expect(one.mistakes).toEqual([]);
});

it("keeps the focus in a panel that covers the page, and asks before it cancels", async () => {
  const task = await triad.submit({ to: "payer", input: "Pay claim 8" });
  await using one = await open(`conversations/${task.conversation}`);
  const { page } = one;
  await page.getByRole("button", { name: "yes" }).waitFor();
  await checkLooks(page, "cancel-button");
  await page.getByRole("treeitem").filter({ hasText: "payer" }).click();
  await page.getByRole("heading", { name: "Why this agent" }).waitFor();
  await expectFocusIn(page, ".step-panel");
  expect(await page.getByRole("button", { name: "Cancel" }).count()).toBe(0);
  await page.keyboard.press("Tab");
  await expectFocusIn(page, ".step-panel .panel-head");
  await page.keyboard.press("Escape");
  await expectFocusIn(page, ".run-tree");

  await page.locator(".view-head").getByRole("button", { name: "Cancel" }).press("Enter");
  await page.getByRole("dialog").getByText("Pay claim 8").waitFor();
  await checkLooks(page, "cancel-dialog");
  expect(await task.view()).toMatchObject({ status: "waiting" });
  await page.getByRole("button", { name: "Cancel the task" }).press("Enter");
  await page.locator(".question").getByText("The task was cancelled.").waitFor();
  await page.keyboard.press("Escape");
  await page.locator("dialog").waitFor({ state: "detached" });
  await expectFocusIn(page, ".badges");
  await keepScreenshot(page, "cancelled", LOOKS[2]!);
  expect(one.mistakes).toEqual([]);
});

it("shows the scores of all candidates for a step that has failed", async () => {
  const task = await triad.submit({ input: "never", requires: { mail: 1 } });
  await task.ended();
  await using one = await open(`conversations/${task.conversation}`);
  const { page } = one;
  await page.getByRole("treeitem").filter({ hasText: "router:" }).click();
  const scores = page.getByLabel("Candidates, scrolls");
  await expect.poll(() => scores.getByRole("link").count()).toBe(2);
  expect(await scores.evaluate((box) => box.scrollWidth - box.clientWidth)).toBe(0);
  await scores.scrollIntoViewIfNeeded();
  await checkLooks(page, "scores");
});

it("counts a background task as a call, and shows its status after a retry", async () => {
  const task = await triad.submit({ to: "clerk", input: "Write to Ada" });
  await using one = await open(`conversations/${task.conversation}`);
  const { page } = one;
  const findLink = (status: string) =>
    page.getByRole("treeitem", { name: `started mailer ${status}` });
  await findLink("failed").waitFor();
  const [link] = (await triad.client.tree(task.id)).rows.flatMap(({ links }) => links ?? []);
  await triad.client.retry(link!.task);
  await findLink("completed").waitFor();
  await page.goto(`${triad.url}/#/agents`);
  await page.getByText("The same as a table").click();
  await page.getByRole("row", { name: "clerk mailer 1 call" }).waitFor();
  await checkLooks(page, "background-call");
});

it("keeps the focus nearby after Retry, and after the last answer in the inbox", async () => {
  const task = await triad.submit({ to: "mailer", input: "once retried" });
  await using one = await open(`conversations/${task.conversation}`);
  const { page } = one;
  const retry = page.getByRole("button", { name: "Retry", exact: true });
  await retry.waitFor();
  await checkLooks(page, "retry-button");
  await retry.press("Enter");
  await page.locator(".view-head").getByText("completed").waitFor();
  await expectFocusIn(page, ".badges");

  await triad.submit({ to: "payer", input: "Pay claim 9" });
  await page.goto(`${triad.url}/#/inbox`);
  await page.getByRole("button", { name: "yes" }).press("Enter");
  await page.getByText("No open questions").waitFor();
  await expectFocusIn(page, ".inbox");
});

it("shows what an edit has changed in a prompt and in a typed input", async () => {
  await triad.submit({ to: "writer", input: "Accept claim 7" });
  await triad.submit({ to: "accountant", input: { claim: 7, amount: 40 } });
  for (const input of ["A-1", "A-2", "A-3"]) await triad.submit({ to: "refunder", input });
  await expect.poll(() => triad.client.cluster()).toMatchObject({ awaitingSignals: 5 });
  await triad[Symbol.asyncDispose]();
  await deploy(true);
  await triad.client.signal("delivered", true);
  await expect.poll(() => triad.client.cluster()).toMatchObject({ stoppedTasks: 2 });

  const { out } = await runTriad(["stops", "--url", triad.url]);
  expect(out).toContain('- system: Use at most 200 words, and say "thank you".\n  + system: Use');
  expect(out).toContain("- amount: 40\n  + amount: 4000\n");
  await using one = await open("inbox?agent=writer");
  const diff = one.page.getByLabel("What has changed");
  await diff.waitFor();
  expect(await diff.locator("del, ins").allInnerTexts()).toEqual(["200", "80"]);
  expect(await violations(one.page)).toEqual([]);
});

// The deployment of the test above has renamed the payment.
it("shows which payments repeat before it answers `redo` for all stops", async () => {
  const countStops = async (): Promise<number> =>
    (await triad.client.questions({ agent: "refunder" })).total;
  await triad.client.signal("confirmed", true);
  await expect.poll(countStops).toBe(3);
  await using one = await open("inbox?agent=refunder");
  const { page } = one;
  await page.getByText("Answer all 3 equal stops").click();
  await page.getByRole("button", { name: "redo for all" }).click();
  const calls = page.getByRole("dialog").getByRole("listitem").filter({ hasText: "A-2" });
  expect(await calls.locator("dt, dd").allInnerTexts()).toEqual([
    "Already made",
    'refund {"claim":"A-2"}',
    "Would be made",
    'transfer {"claim":"A-2"}',
  ]);
  await checkLooks(page, "redo");
  expect(await countStops()).toBe(3);
  await page.getByRole("button", { name: "Answer “redo” for 3 tasks" }).click();
  await page.getByText("3 stops answered.").waitFor();
  expect(await countStops()).toBe(0);
  expect(one.mistakes).toEqual([]);
});
