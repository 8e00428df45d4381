/**
 * Tests the page in a real Chromium in unusual situations: failed requests, answers of another
 * kind, empty results, and news that arrive while someone reads or types. A fake coordinator
 * produces each case. dashboard.test.ts tests the page on a real cluster.
 */
import {
  type LiveEventView,
  type StepDetailView,
  type TaskRow,
  type TaskTimelineView,
  TriadError,
} from "@triad/protocol";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import type { Harness } from "../../packages/coordinator/test/http/harness.ts";
import { openPage, startBrowser, type WatchedPage } from "./support/page-browser.ts";
import { overviewOf, played } from "./support/played-coordinator.ts";

let browser: Browser;

beforeAll(async () => {
  browser = await startBrowser();
});

afterAll(async () => {
  await browser?.close();
});

const AT = "2026-01-01T00:00:00.000Z";

const rowOf = (n: number): TaskRow => ({
  task: `t-${n}`,
  conversation: `c-${n}`,
  status: "running",
  queued: false,
  input: `number ${n}`,
  firstAgent: "hotels",
  lastAgent: "hotels",
  steps: 1,
  handoffs: 0,
  openedAt: AT,
});

const timelineOf = (n: number): TaskTimelineView => ({
  task: `t-${n}`,
  status: "running",
  queued: false,
  input: `number ${n}`,
  openedAt: AT,
  steps: [],
  starts: [],
  stepsLeftOut: 0,
});

const named = (h: Harness, at: number, cluster: string): LiveEventView =>
  overviewOf(h, at, { cluster });

const stepOf = (h: Harness, agent: string): StepDetailView => {
  const [step] = h.api.addTask("t-1").steps;
  if (step === undefined) throw new Error("the task has no step");
  const view = {
    factTokens: 1,
    textTokens: 1,
    factsShown: 0,
    factsLeftOut: 0,
    eventsShown: 0,
    eventsLeftOut: 0,
  };
  const more = { requires: {}, view, fences: [1], starts: 1, seq: 1, before: {}, input: "hi" };
  return { ...step, ...more, agent, task: "t-1", conversation: "c-1" };
};

const open = async (h: Harness, hash: string): Promise<WatchedPage> =>
  openPage(browser, `${await h.open()}/${hash}`);

/** From now on, every request for this path fails with an internal error. */
async function refuse(page: Page, path: string): Promise<void> {
  const error = { code: "TRIAD_INTERNAL", message: `no ${path} today`, retryable: true };
  await page.route(
    (url) => url.pathname === path,
    (route) => route.fulfill({ status: 500, json: { error } }),
  );
}

describe("the list of tasks", () => {
  it("is not marked as out of date when the stream of events begins", async () => {
    await using h = played();
    h.api.list = { tasks: [rowOf(1), rowOf(2)] };
    await using one = await open(h, "#/tasks");
    await one.page.getByText("live, from c1").waitFor();
    await one.page.getByText("2 tasks, all shown").waitFor();
    expect(await one.page.getByRole("button", { name: /out of date/ }).count()).toBe(0);
    expect(one.mistakes).toEqual([]);
  });

  it("searches on by itself after pages without any match, also when it is read again", async () => {
    await using h = played();
    const found = [rowOf(1)];
    h.api.tasks = async ({ after = "0" }) =>
      after === "4"
        ? { tasks: found }
        : { tasks: after === "1" ? [rowOf(9)] : [], next: `${Number(after) + 1}` };
    await using one = await open(h, "#/tasks?q=number");
    const { page } = one;
    await page.getByText("live, from c1").waitFor();
    await page.getByText("2 tasks, all shown").waitFor();
    h.observer.tell({ event: "tasks", data: { tasks: [rowOf(1)], more: true } });
    found.push(rowOf(2));
    await page.getByRole("button", { name: /out of date/ }).click();
    await page.getByText("3 tasks, all shown").waitFor();
    expect(one.mistakes).toEqual([]);
  });

  it("is where it was after a look at a task, and cancels exactly the tasks that it has counted", async () => {
    await using h = played();
    const tasks = Array.from({ length: 250 }, (_, n) => rowOf(n));
    h.api.list = { tasks };
    const changes = vi.spyOn(h.api, "changeTasks");
    await using one = await open(h, "#/tasks?agent=hotels");
    const { page } = one;
    // The list is read again when the stream begins, and it is not kept while it is being read.
    await page.getByText("live, from c1").waitFor();
    await page.getByText("250 tasks, all shown").waitFor();
    const box = page.getByLabel("List of tasks, scrolls");
    await box.evaluate((element) => element.scrollTo(0, 3_000));
    await page.getByRole("link", { name: "number 70" }).click();
    await box.waitFor({ state: "detached" });
    await page.goBack();
    expect(
      await box.evaluate((element) => [element.scrollTop, document.activeElement?.textContent]),
    ).toEqual([3_000, "number 70"]);
    await page.getByRole("button", { name: "Cancel all" }).click();
    await page.getByText("250 tasks found.").waitFor();
    expect(h.api.queries.findLast(({ status }) => status !== undefined)).toMatchObject({
      agent: "hotels",
      status: ["queued", "running", "waiting"],
    });
    h.api.list = { tasks: [rowOf(999), ...tasks] };
    await page.getByRole("button", { name: "Cancel 250 tasks" }).click();
    await page.getByText("250 tasks cancelled.").waitFor();
    expect(changes.mock.calls.flatMap(([, ids]) => ids)).toEqual(tasks.map(({ task }) => task));
    expect(one.mistakes).toEqual([]);
  });

  it("does not reopen if the user leaves while typing, and shows the search text of the address", async () => {
    await using h = played();
    await using one = await open(h, "#/tasks?q=number");
    const { page } = one;
    const text = page.getByPlaceholder("Text, answer, fact, id or error");
    await text.waitFor();
    await page.evaluate(() => {
      location.hash = "#/tasks?q=other";
    });
    await page.waitForFunction(
      () => document.querySelector<HTMLInputElement>("input[type=search]")?.value === "other",
    );
    await text.fill("typed");
    await page.getByRole("link", { name: "Try", exact: true }).click();
    await page.getByRole("heading", { name: "Try" }).waitFor();
    // Timers fire in order. If the page's own timer were still active, it would fire before this
    // one.
    await page.evaluate(() => new Promise((resolve) => setTimeout(resolve, 300)));
    expect(new URL(page.url()).hash).toBe("#/try");
    expect(one.mistakes).toEqual([]);
  });
});

describe("a conversation", () => {
  const hash = "#/conversations/c-1?task=t-1&step=1";

  it("shows what could be loaded, with an error for the rest", async () => {
    await using h = played();
    await using one = await open(h, "#/");
    const { page } = one;
    await refuse(page, "/v1/conversations/c-1");
    h.api.step = async () => stepOf(h, "hotels");
    await page.goto(`${new URL(page.url()).origin}/${hash}`);
    await page.getByText("transcript not checked").waitFor();
    await page.getByText("no /v1/conversations/c-1 today").waitFor();
    await page.getByRole("heading", { name: "Step 1" }).waitFor();
  });

  it("retries no other task if a new one moves it below the mouse", async () => {
    await using h = played();
    const failed = (n: number): TaskTimelineView => ({ ...timelineOf(n), status: "failed" });
    const tasks = [failed(1), failed(2)];
    h.api.timeline = async (conversation) => ({ conversation, tasks, tasksLeftOut: 0 });
    await using one = await open(h, "#/conversations/c-1");
    const { page } = one;
    const retry = page.locator(".task-line").getByRole("button", { name: "Retry" });
    await retry.click({ trial: true });
    // The newest task comes first.
    tasks.push(failed(3));
    h.observer.tell({
      event: "tasks",
      data: { tasks: [{ ...rowOf(3), conversation: "c-1" }], more: false },
    });
    await page.getByText("number 3", { exact: true }).waitFor();
    await page.mouse.down();
    await page.mouse.up();
    await page.getByText("this click did not count").waitFor();
    expect(h.api.calls.filter(({ method }) => method === "retry")).toEqual([]);
    expect(one.mistakes).toEqual([]);
  });
});

describe("the frame of the page", () => {
  it("shows the coordinator's error if it refuses the stream of events", async () => {
    await using h = played();
    h.observer.live = () => {
      throw new TriadError(
        "TRIAD_OVERLOADED",
        "Too many pages look at this coordinator; repeat later.",
      );
    };
    await using one = await open(h, "#/");
    await one.page.getByText("Too many pages look at this coordinator").waitFor();
  });

  it("remains usable if a view can't be drawn", async () => {
    await using h = played();
    await using one = await open(h, "#/experiments");
    const { page } = one;
    await page.route("**/v1/agents?*", (route) => route.fulfill({ json: {} }));
    await page.getByRole("link", { name: "Agents", exact: true }).click();
    await page.getByText("This view can't be shown.").waitFor();
    expect(one.mistakes).toEqual([expect.stringMatching(/^TypeError: /)]);
    await page.getByRole("link", { name: "Try", exact: true }).click();
    await page.getByRole("heading", { name: "Try" }).waitFor();
  });
});

describe("the view of the agents", () => {
  it("repeats a request whose answer breaks off", async () => {
    await using h = played();
    let asked = 0;
    h.server.addHook("onRequest", (request, reply, done) => {
      if (!request.url?.startsWith("/v1/agents") || ++asked > 1) return done();
      reply.hijack();
      reply.raw.writeHead(200, { "content-type": "application/json", "content-length": 100 });
      reply.raw.write("{", () => reply.raw.destroy());
    });
    await using one = await open(h, "#/agents");
    await one.page.getByRole("table", { name: "Capability matrix" }).waitFor();
    expect(asked).toBeGreaterThanOrEqual(2);
    expect(one.mistakes).toEqual([]);
  });

  it("shows the first hundred agents of a large team, and finds others by name", async () => {
    await using h = played();
    const one = await h.api.agent("hotels");
    const names = Array.from({ length: 10_000 }, (_, n) => `agent-${n}`);
    h.api.agents = async ({ limit = names.length, like = "" } = {}) => {
      const found = names.filter((name) => name.includes(like));
      return { agents: found.slice(0, limit).map((id) => ({ ...one, id })), total: found.length };
    };
    await using opened = await open(h, "#/agents");
    const { page } = opened;
    await page.getByText("100 agents shown of 10,000").waitFor();
    await page.getByRole("searchbox", { name: "Name" }).fill("agent-9876");
    // News causes the list to be rendered again while someone types.
    const drawnAgain = page.waitForResponse((response) => response.url().includes("/v1/agents"));
    h.observer.tell({ event: "tasks", data: { tasks: [rowOf(1)], more: false } });
    await drawnAgain;
    await page.evaluate(() => new Promise((resolve) => setTimeout(resolve, 0)));
    await page.getByRole("searchbox", { name: "Name" }).press("Enter");
    await page.getByText("1 agent shown of 1", { exact: true }).waitFor();
    expect(await page.getByRole("rowheader", { name: "agent-9876" }).count()).toBe(1);
    await page.getByRole("searchbox", { name: "Name" }).fill("nobody");
    await page.getByRole("searchbox", { name: "Name" }).press("Enter");
    await page.getByText("No agent has “nobody” in its name").waitFor();
    expect(opened.mistakes).toEqual([]);
  });

  it("loads the agents again only after news", async () => {
    await using h = played();
    const asked = (): number => h.api.calls.filter(({ method }) => method === "agents").length;
    // The start of the stream would count as news if the view were there before it.
    await using one = await open(h, "#/experiments");
    const { page } = one;
    await page.getByText("live, from c1").waitFor();
    await page.getByRole("link", { name: "Agents", exact: true }).click();
    await page.getByRole("table", { name: "Capability matrix" }).waitFor();
    expect(asked()).toBe(1);
    // The first overview is news, because it names the workers.
    h.observer.tell(named(h, 1_000, "early"));
    await page.getByText("early").waitFor();
    await expect.poll(asked).toBe(2);
    h.observer.tell(named(h, 21_000, "late"));
    await page.getByText("late").waitFor();
    await page.evaluate(() => new Promise((resolve) => setTimeout(resolve, 0)));
    expect(asked()).toBe(2);
    h.observer.tell({ event: "tasks", data: { tasks: [rowOf(1)], more: false } });
    await expect.poll(asked).toBe(3);
    expect(one.mistakes).toEqual([]);
  });
});

describe("the view for trying a task", () => {
  it("works without a secure context and continues the conversation", async () => {
    await using h = played();
    await using one = await open(h, "#/try");
    const { page } = one;
    await page.evaluate(() => Object.defineProperty(crypto, "randomUUID", { value: undefined }));
    const feed = h.api.nextFeed();
    await page.getByLabel("Input of the task").fill("a hotel");
    await page.getByRole("button", { name: "Ask the team" }).click();
    await feed;
    await page.getByText("See its conversation").waitFor();
    await page.getByLabel("Input of the task").fill("a larger one");
    await expect
      .poll(() => h.api.calls.findLast(({ method }) => method === "explain")?.arguments[0])
      .toMatchObject({
        input: "a larger one",
        conversation: "c-t-1",
      });
    expect(one.mistakes).toEqual([]);
  });

  it("gives up with a message if the stream repeatedly ends before the task does", async () => {
    await using h = played();
    await using one = await open(h, "#/try");
    const { page } = one;
    const body = 'event: delta\ndata: {"text":"again"}\n\n';
    await page.route("**/v1/tasks/*/events", (route) =>
      route.fulfill({ contentType: "text/event-stream", body }),
    );
    await page.getByLabel("Input of the task").fill("a hotel");
    await page.getByRole("button", { name: "Ask the team" }).click();
    await page.getByText("The stream ended before the task did.").waitFor();
    expect(one.mistakes).toEqual([]);
  });

  it("says that a task was not accepted, with the code of the error", async () => {
    await using h = played();
    h.api.failures.set("submit", new TriadError("TRIAD_QUEUE_FULL"));
    await using one = await open(h, "#/try");
    await one.page.getByLabel("Input of the task").fill("a hotel");
    await one.page.getByRole("button", { name: "Ask the team" }).click();
    await one.page.getByText("not accepted").waitFor();
    await one.page.getByText("TRIAD_QUEUE_FULL").waitFor();
  });
});
