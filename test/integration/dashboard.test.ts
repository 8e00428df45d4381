/**
 * Tests the page in a real Chromium on a running cluster: every view shows the cluster's data,
 * hostile text stays text, and the page switches to another coordinator when its own is killed.
 * Each view is accessible and fits both widths, in light and dark mode.
 * KEEP_SCREENSHOTS=1 keeps screenshots in .screenshots.
 */
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { dashboardFolder } from "@triad/dashboard";
import { eventually, strike, type TestCluster } from "@triad/testkit";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { harness } from "../../packages/coordinator/test/http/harness.ts";
import { peopleSuite } from "./dashboard/people.ts";
import { START_MS, startOrders, teamFile } from "./support/orders-cluster.ts";
import {
  keepScreenshot,
  LOOKS,
  openPage,
  overflow,
  startBrowser,
  violations,
  WIDE,
} from "./support/page-browser.ts";
import { proxyBelow } from "./support/proxy-below.ts";
import { HOSTILE } from "./teams/sights.ts";

const HOPS = 200;
const PAGE_BYTES_MAX = 150 * 1024;

let cluster: TestCluster;
let browser: Browser;
let url: string;
/** A shorter conversation, for checks that look at every element. */
let stroll: { readonly task: string; readonly conversation: string };
let walk: { readonly task: string; readonly conversation: string };
let hostile: { readonly task: string; readonly conversation: string };
let parked: { readonly task: string; readonly conversation: string };

const requires = (skill: string) => ({ requires: { [skill]: 1 } });

beforeAll(async () => {
  // It grows for the last tests. Until then, further coordinators would only use processor time.
  [cluster, browser] = await Promise.all([
    startOrders({ team: teamFile("sights"), coordinators: 1 }),
    startBrowser(),
  ]);
  [url = ""] = cluster.info.http;
  walk = await cluster.submit({
    input: JSON.stringify({ hops: HOPS }),
    ...requires("walking-east"),
    maxTransitions: HOPS,
  });
  stroll = await cluster.submit({
    input: JSON.stringify({ hops: 9 }),
    ...requires("walking-east"),
  });
  hostile = await cluster.submit({ input: HOSTILE, ...requires("rooms") });
  parked = await cluster.submit({ input: "pay for it", ...requires("asking") });
  const failing = await cluster.submit({ input: "be nice", ...requires("failing") });
  const short = await Promise.all(
    Array.from({ length: 120 }, (_, i) =>
      cluster.submit({ input: `sight number ${i}`, ...requires("sights") }),
    ),
  );
  for (const { task } of [walk, stroll, hostile, failing, ...short]) await cluster.outcome(task);
  await eventually("a task waits for a person", async () => {
    const { json } = await cluster.ask("GET", `/v1/tasks/${parked.task}`);
    return (json as { status: string }).status === "waiting";
  });
}, START_MS + 60_000);

afterAll(async () => {
  await browser?.close();
  await cluster?.[Symbol.asyncDispose]();
}, START_MS);

const open = (hash: string, at = url, look = WIDE) => openPage(browser, `${at}/${hash}`, look);

describe("the page", () => {
  it("has at most 150 KiB, and is drawn before the cluster has answered", async () => {
    const zipped = readdirSync(dashboardFolder).filter((name) => name.endsWith(".gz"));
    expect(zipped.length).toBeGreaterThanOrEqual(3);
    expect(
      zipped.reduce((sum, name) => sum + statSync(join(dashboardFolder, name)).size, 0),
    ).toBeLessThanOrEqual(PAGE_BYTES_MAX);
    await using one = await open("#/experiments");
    const { page } = one;
    // Requests to the API get no answer.
    await page.route("**/v1/**", () => undefined);
    await page.goto(`${url}/#/`);
    await page.reload();
    await page.getByText("Loading the cluster").waitFor();
    await page.getByRole("link", { name: "Tasks", exact: true }).waitFor();
  });

  it("shows the tasks that need a person", async () => {
    await using one = await open("#/");
    const { page } = one;
    await page.getByText(/2 workers, 1 task waiting for a person/).waitFor();
    await page.getByRole("link", { name: "pay for it" }).waitFor();
    await page.getByRole("link", { name: /1 task failed in the last ten minutes/ }).waitFor();
    expect(one.mistakes).toEqual([]);
  });

  it("works behind a proxy under a path, with its events", async () => {
    await using proxy = await proxyBelow("/triad/", url);
    await using one = await open("#/", `${proxy.url}/triad`);
    await one.page.getByText(/live, from c1/).waitFor();
    await one.page.goto(`${proxy.url}/triad/#/tasks?status=failed`);
    await one.page.getByText("1 task, all shown").waitFor();
    expect(proxy.strayed).toEqual([]);
    expect(one.mistakes).toEqual([]);
  });

  it("filters tasks by its address, renders only visible rows, and keeps their place when new tasks arrive", async () => {
    await using one = await open("#/tasks");
    const { page } = one;
    // The list is read again when the stream begins. A task that came before the end of that would
    // be a row, and no news.
    await page.getByText("live, from c1").waitFor();
    await page
      .getByText(/12\d tasks, all shown/)
      .or(page.getByText(/tasks, more below/).getByRole("button", { name: "Load more" }))
      .first()
      .waitFor();
    expect(await page.locator("tr[data-task]").count()).toBeLessThan(50);
    const first = await page.locator("tr[data-task]").first().getAttribute("data-task");
    const added = await cluster.submit({ input: "a new sight", ...requires("sights") });
    await page.getByRole("button", { name: /1 new task/ }).waitFor();
    expect(await page.locator("tr[data-task]").first().getAttribute("data-task")).toBe(first);
    await page.getByRole("button", { name: /1 new task/ }).click();
    expect(await page.locator("tr[data-task]").first().getAttribute("data-task")).toBe(added.task);
    await page.getByRole("checkbox", { name: "failed" }).check();
    await page.getByText("1 task, all shown").waitFor();
    expect(new URL(page.url()).hash).toBe("#/tasks?status=failed");
    await page.goto(`${url}/#/tasks?status=completed&agent=guide&q=number+7`);
    await page.getByText("11 tasks, all shown").waitFor(); // 7 and 70 to 79
    await page.goto(`${url}/#/tasks?q=nobody+asked+this`);
    await page.getByText("No tasks found").waitFor();
    expect(one.mistakes).toEqual([]);
  });

  it("shows a conversation of 200 hops with its hand-offs, the checked chain, and what a step's prompt had room for", async () => {
    await using one = await open(`#/conversations/${walk.conversation}`);
    const { page } = one;
    await page.getByText(/transcript intact, 202 events/).waitFor();
    await page.getByRole("treeitem", { name: `${HOPS - 6} more` }).click();
    await page.getByRole("tree").evaluate((box) => box.scrollTo(0, box.scrollHeight / 2));
    await page.locator(`[data-key="${walk.task}/100/0"]`).getByText("hand-off from").click();
    await page.getByRole("heading", { name: /Step 100/ }).waitFor();
    expect(new URL(page.url()).hash).toBe(
      `#/conversations/${walk.conversation}?task=${walk.task}&step=100`,
    );
    await page.getByText(/^Facts: \d+ shown in \d+ tokens/).waitFor();
    const walked = page
      .getByLabel("Facts changed by this step, scrolls")
      .getByRole("row", { name: /^walked/ });
    expect(await walked.getByRole("cell").allTextContents()).toEqual(["99", "100"]);
    // The arrow keys move from step to step.
    await page.getByRole("tree").press("ArrowDown");
    await page.getByRole("heading", { name: /Step 101/ }).waitFor();
    await page.getByRole("link", { name: "Close the step" }).click();
    await page.getByRole("heading", { name: /Step 101/ }).waitFor({ state: "detached" });
    await keepScreenshot(page, "conversation-of-200-hops", WIDE);
    expect(one.mistakes).toEqual([]);
  });

  it("shows hostile input as text and never runs it", async () => {
    await using one = await open(
      `#/conversations/${hostile.conversation}?task=${hostile.task}&step=1`,
    );
    const { page } = one;
    await page
      .getByRole("figure", { name: "Output" })
      .getByText(HOSTILE, { exact: true })
      .waitFor();
    for (const hash of [
      "#/tasks?q=hostile",
      "#/agents/innkeeper",
      `#/conversations/${hostile.conversation}`,
    ]) {
      await page.goto(`${url}/${hash}`);
      await page.getByRole("heading", { level: 1 }).waitFor();
    }
    await page.getByRole("heading", { name: "Transcript" }).waitFor();
    expect(await page.locator("#hostile, img[src='x']").count()).toBe(0);
    expect(await page.evaluate(() => (window as { hostile?: number }).hostile)).toBeUndefined();
    expect(one.mistakes).toEqual([]);
  });

  it("shows the capability matrix, and an agent's recent steps", async () => {
    await using one = await open("#/agents");
    const { page } = one;
    const matrix = page.getByRole("table", { name: "Capability matrix" });
    await matrix.waitFor();
    expect(await matrix.getByRole("link").count()).toBe(7);
    await matrix.getByRole("link", { name: "guide" }).click();
    await page.getByRole("heading", { name: "guide", level: 1 }).waitFor();
    const row = page
      .getByRole("table", { name: "Capability matrix" })
      .getByRole("row", { name: /^sights/ });
    await row.getByText("100 %").waitFor();
    // They come with another request.
    await expect
      .poll(() => page.getByRole("table", { name: "Recent steps" }).getByRole("row").count())
      .toBeGreaterThan(20);
    expect(one.mistakes).toEqual([]);
  });

  it("shows which agent would take the typed input, and streams the answer", async () => {
    await using one = await open("#/try");
    const { page } = one;
    await page.getByLabel("Input of the task").fill("what museums are there");
    await page.getByText(/guide: /).waitFor();
    await page.getByLabel("Input of the task").press("Control+Enter");
    await page
      .getByRole("figure", { name: "Answer" })
      .getByText("There is a museum in the west.")
      .waitFor();
    await page.getByText("guide · step 1").waitFor();
    await page.getByRole("link", { name: "See its conversation" }).click();
    await page.getByText(/transcript intact, 3 events/).waitFor();
    expect(one.mistakes).toEqual([]);
  });

  it("shows the results of the experiments, or that there are none yet", async () => {
    await using one = await open("#/experiments");
    await one.page.getByRole("article").or(one.page.getByText("No results yet")).first().waitFor();
    expect(one.mistakes).toEqual([]);
  });

  it("has no accessibility violations and no overflow, at both widths, in light and dark mode", {
    timeout: 300_000,
  }, async () => {
    const views = {
      overview: "#/",
      tasks: "#/tasks",
      conversation: `#/conversations/${stroll.conversation}?task=${stroll.task}&step=5`,
      agents: "#/agents",
      agent: "#/agents/guide",
      try: "#/try",
      usage: "#/usage",
      history: "#/history",
      experiments: "#/experiments",
    };
    const found: string[] = [];
    for (const [width, looks] of Map.groupBy(LOOKS, (look) => look.width)) {
      await using one = await open("#/", url, looks[0]);
      const { page } = one;
      for (const [name, hash] of Object.entries(views)) {
        await page.goto(`${url}/${hash}`);
        await page.getByRole("heading", { level: 1 }).waitFor();
        await page.locator(".state.is-loading").first().waitFor({ state: "detached" });
        if (name === "try")
          await page.getByLabel("Input of the task").fill("a cheap hotel in the north");
        if (name === "try") await page.getByRole("table").waitFor();
        const wide = await overflow(page);
        if (wide > 0) found.push(`${name} at ${width}: ${wide} pixels too wide`);
        for (const look of looks) {
          await page.emulateMedia({ colorScheme: look.scheme });
          for (const violation of await violations(page, look))
            found.push(`${name} ${width} ${look.scheme}: ${violation}`);
          await keepScreenshot(page, name, look);
        }
      }
      expect(one.mistakes).toEqual([]);
    }
    expect(found).toEqual([]);
  });
});

describe("the page of a cluster that requires a token", () => {
  it("asks for the token, rejects a wrong one, and keeps the right one for the tab only", async () => {
    await using h = harness({
      token: "a-long-secret",
      page: { folder: dashboardFolder, experimentsFolder: dashboardFolder, origins: [] },
      level: "silent",
    });
    const address = await h.open();
    await using one = await open("#/agents", address);
    const { page } = one;
    await page.getByLabel("Token").fill("wrong");
    await page.getByRole("button", { name: "Open" }).click();
    await page.getByText("The cluster rejected this token.").waitFor();
    expect(await violations(page)).toEqual([]);
    await page.getByLabel("Token").fill("a-long-secret");
    await page.getByRole("button", { name: "Open" }).click();
    await page.getByRole("table", { name: "Capability matrix" }).waitFor();
    await page.reload();
    await page.getByRole("table", { name: "Capability matrix" }).waitFor();
    expect(await page.evaluate(() => localStorage.length)).toBe(0);
    expect(one.mistakes).toEqual([]);
  });
});

describe("a person on the page", () => {
  beforeAll(() => cluster.ask("DELETE", `/v1/tasks/${parked.task}`));
  peopleSuite(() => ({ cluster, browser, url }));
});

describe("the page of three coordinators", () => {
  beforeAll(async () => {
    const { code, stderr } = await cluster.cli([
      "scale",
      "coordinators",
      "3",
      "--data-dir",
      cluster.dataDir,
    ]);
    expect(code, stderr).toBe(0);
    cluster.followMembers();
  }, START_MS);

  it("shows the state of the cluster, and is accessible and fits in every look", async () => {
    await using one = await open("#/cluster");
    const { page } = one;
    await page.getByText(/3 of 3 coordinators, 2 workers/).waitFor();
    for (const name of ["c1", "c2", "c3", "w1", "w2"])
      await page.getByRole("heading", { name, exact: true }).waitFor();
    await page.getByText(/live, from c1/).waitFor();
    for (const look of LOOKS) {
      await page.setViewportSize(look);
      await page.emulateMedia({ colorScheme: look.scheme });
      await eventually(
        `the page fits ${look.width} pixels`,
        async () => (await overflow(page)) <= 0,
      );
      expect(await violations(page, look)).toEqual([]);
    }
    expect(one.mistakes).toEqual([]);
  });

  it("switches to another coordinator when its own is killed or paused", async () => {
    await using one = await open("#/");
    const { page } = one;
    await page.getByText(/live, from c1/).waitFor();
    // The page shows data, and so has a time to show with it.
    await page.getByText(/3 of 3 coordinators/).waitFor();
    const pidOf = async (id: string | undefined) =>
      (await cluster.view()).coordinators.find((other) => other.id === id)?.pid ?? Number.NaN;
    process.kill(await pidOf("c1"), "SIGKILL");
    const told = page.getByText(/live, from c[23]/);
    await told.waitFor();
    const second = /c[23]/.exec((await told.textContent()) ?? "")?.[0];
    // The message is visible for only half a second, so polling could miss it.
    await page.evaluate(() => {
      const told: string[] = [];
      Object.assign(window, { told });
      new MutationObserver(() => told.push(document.body.textContent ?? "")).observe(
        document.body,
        {
          subtree: true,
          childList: true,
          characterData: true,
        },
      );
    });
    // The connection stays open, so the page must notice the silence.
    const still = await pidOf(second);
    expect(strike(still, "SIGSTOP")).toBe(true);
    try {
      await page.waitForFunction(() =>
        (window as unknown as { told: readonly string[] }).told.some((text) =>
          /reconnecting, data from \d\d:\d\d:\d\d/.test(text),
        ),
      );
      await page.getByText(`live, from ${second}`).waitFor({ state: "detached" });
      await page.getByText(/live, from c\d/).waitFor();
      await page.getByRole("link", { name: "Tasks", exact: true }).click();
      await page.locator("tr[data-task]").first().waitFor();
    } finally {
      strike(still, "SIGCONT");
    }
    expect(one.mistakes).toEqual([]);
  });
});

describe("the page of a coordinator that crashed and started again", () => {
  it("says so, and still knows the failures of the last ten minutes", async () => {
    await cluster.steady();
    await using one = await open("#/");
    const { page } = one;
    await page.getByText("live, from c1").waitFor();
    await page.getByText(/coordinators? crashed: c1/).waitFor();
    // One failed at the beginning, and two in the tests of people.
    await page.getByRole("link", { name: /3 tasks failed in the last ten minutes/ }).waitFor();
    await page.getByRole("link", { name: "History" }).click();
    await page
      .getByText("Coordinator c1 started again after a crash.")
      .getByRole("link", { name: "Log of c1" })
      .click();
    await page.getByText("coordinator is up").first().waitFor();
    expect((await cluster.ask("GET", "/v1/logs/w1")).status).toBe(200);
    expect((await cluster.ask("GET", "/v1/logs/nats")).status).toBe(404);
    expect(one.mistakes).toEqual([]);
  });
});
