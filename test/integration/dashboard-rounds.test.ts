/**
 * Rounds and refusals as operators see them: in views, metrics, the command line and the dashboard.
 */
import type { TaskView } from "@triad/client";
import type { TimelineView } from "@triad/protocol";
import { runCli } from "@triad/testkit";
import type { Request } from "playwright-core";
import { beforeAll, describe, expect, it } from "vitest";
import { House, TOKEN } from "./protocols/house.ts";
import {
  keepScreenshot,
  openPage,
  startBrowser,
  violations,
  WIDE,
} from "./support/page-browser.ts";

const ROUNDS = 70;

const house = new House({ team: "rounds.ts" });

describe("rounds and refusals", () => {
  let long: TaskView;
  let typed: TaskView;
  let refused: TaskView;
  let last = 0;

  beforeAll(async () => {
    long = await (
      await house.owner.submit({ input: "go", to: "counter", facts: { left: ROUNDS } })
    ).ended();
    typed = await (await house.owner.submit({ input: "go", to: "typist" })).ended();
    refused = await (
      await house.owner.submit({ input: "forbidden fruit", conversation: typed.conversation })
    ).ended();
    last = long.steps.at(-1)?.n ?? 0;
  });

  async function triad(...args: readonly string[]): Promise<string> {
    const env = { ...process.env, TRIAD_API_TOKEN: TOKEN };
    const { code, stdout, stderr } = await runCli([...args, "--url", house.url], {
      cwd: house.folder,
      env,
      timeoutMs: 120_000,
    });
    expect(code, stderr).toBe(0);
    return stdout + stderr;
  }

  it("are one entry of a task's view, and one bar of its timeline", async () => {
    const joined = { joined: { from: 1 }, agent: "counter", outcome: "finish" };
    expect(long).toMatchObject({
      rounds: ROUNDS,
      facts: { left: 0 },
      steps: [{ ...joined, usage: long.usage, agreement: 1 }],
    });
    const { tasks } = await house.get<TimelineView>(
      `/v1/conversations/${long.conversation}/timeline`,
    );
    expect(tasks).toMatchObject([
      {
        steps: [{ ...joined, n: last, facts: ["left"] }],
        starts: [{ step: last }],
        stepsLeftOut: 0,
      },
    ]);
    expect(await house.owner.step(long.task, 2)).toMatchObject({
      outcome: "continue",
      seq: 3,
      before: { left: ROUNDS - 1 },
    });
  });

  it("are read in pages of the transcript", async () => {
    const page = await house.owner.conversation(long.conversation, { last: 3, verify: true });
    expect(page).toMatchObject({ eventsTotal: last + 2, eventsLeftOut: last - 1, verified: true });
    const earlier = await house.owner.conversation(long.conversation, { last: 2, before: last });
    expect([...earlier.events, ...page.events].map(({ seq }) => seq - last)).toEqual([
      -2, -1, 0, 1, 2,
    ]);
    await expect(house.owner.conversation(long.conversation, { last: 0 })).rejects.toMatchObject({
      code: "TRIAD_BAD_REQUEST",
    });
  });

  it("are found and counted if a guardrail refused", async () => {
    const { tasks } = await house.owner.tasks({ refusal: "any" });
    expect(tasks[0]).toMatchObject({ task: refused.task, refusal: "input" });
    expect((await house.owner.tasks({ refusal: "output" })).tasks).toEqual([]);
    const metrics = await (await house.fetchWith(TOKEN)(`${house.url}/metrics`)).text();
    expect(metrics).toContain(`triad_guardrail_refusals_total{refusal="input"} ${tasks.length}\n`);
  });

  it("keep the text that a user saw before Stop", async () => {
    const told = await house.owner.submit({ input: "tell" });
    let seen = "";
    for await (const event of told.events()) {
      if (event.event === "delta") seen += event.data.text;
      if (seen === "Once upon a time") break;
    }
    await house.owner.cancel(told.id);
    const { conversation } = await house.owner.task(told.id);
    const { output } = await (await house.owner.submit({ input: "repeat", conversation })).ended();
    expect(JSON.parse(output ?? "")).toEqual([{ type: "text", text: seen }]);
  });

  it("show their requests", async () => {
    const { effects = [] } = await house.owner.step(typed.task, 2);
    expect(effects[0]?.request).toMatchObject({
      instructions: expect.stringContaining("You are typist."),
      tools: [{ name: "findTrip", description: "Finds a trip." }],
      messages: [{ role: "user", content: "go" }, { role: "assistant" }, { role: "tool" }],
    });
    expect(await triad("tasks", "show", typed.task)).toMatch(
      /system: +You are typist\..*tools: +findTrip/s,
    );
  });

  it("are shown in words on the command line", async () => {
    const [streamed, task, conversation, list] = await Promise.all([
      triad("submit", "find Ada", "--stream", "--when-busy", "steer"),
      triad("tasks", "show", typed.task),
      triad("conversations", "show", typed.conversation, "--last", "6"),
      triad("tasks", "list", "--refused", "--limit", "1"),
    ]);
    expect(streamed).toBe("Looking.\nAda flies with LH400.\n");
    expect(task).toMatch(
      /^1–2 +typist.*spare in place of .*busy.*changed facts: \{"flight":"LH400"\}/ms,
    );
    expect(conversation).toMatch(
      /round +typist +Looking\. findTrip\(\{"name":"Ada"\}\) → \{"flight":"LH400"\}/,
    );
    expect(list).toContain("completed, refused");
  });

  it("are shown in words in the dashboard", async () => {
    await using browser = await startBrowser();
    await using one = await openPage(
      browser,
      `${house.url}/#/conversations/${typed.conversation}?task=${typed.task}&step=1`,
    );
    const { page, mistakes } = one;
    await page.getByLabel("Token").fill(TOKEN);
    await page.keyboard.press("Enter");
    expect(await page.locator(".event.is-round").first().textContent()).toMatch(
      /Looking\..*called findTripnameAdareturned/,
    );
    await page.getByText("A guardrail refused the message.").waitFor();
    await page
      .getByRole("complementary", { name: /Step 1/ })
      .getByText(/spare in place of .*busy/)
      .waitFor();
    await page
      .getByRole("treeitem", { name: /busy retried/ })
      .first()
      .waitFor();
    expect(await page.locator("main").textContent()).toMatch(
      /You are typist\..*Finds a trip\.|Finds a trip\..*You are typist\./s,
    );
    expect(await page.getByLabel("Facts changed by this call").textContent()).toBe("flight LH400");
    expect(await violations(page)).toEqual([]);
    await keepScreenshot(page, "round", WIDE);

    const checks = new Set<Request>();
    page.on(
      "request",
      (request) =>
        void (request.url().includes(`${long.conversation}?verify=true`) && checks.add(request)),
    );
    // The page repeats a request that a stall has made fail.
    page.on("requestfailed", (request) => void checks.delete(request));
    await page.goto(`${house.url}/#/conversations/${long.conversation}`);
    await page.getByText(`transcript intact, ${last + 2} events`).waitFor();
    await page.getByRole("treeitem", { name: /\d+ more/ }).waitFor();
    await page
      .getByRole("link", { name: /^summary, step/ })
      .first()
      .waitFor();
    await keepScreenshot(page, "rounds", WIDE);
    await page.getByRole("button", { name: "First" }).click();
    await page.getByRole("link", { name: "round, step 1", exact: true }).waitFor();
    // A check reads all events, so another page of the transcript causes none.
    expect(checks.size).toBe(1);

    await page.goto(`${house.url}/#/tasks`);
    await page.getByText("only refused").click();
    await page.locator(`[data-task="${long.task}"]`).waitFor({ state: "detached" });
    await page.locator(`[data-task="${refused.task}"]`).getByText("refused").waitFor();
    await page.goto(`${house.url}/#/agents/triage`);
    expect(await page.getByRole("region", { name: "Prompt" }).first().textContent()).toContain(
      "You are triage.",
    );
    expect(mistakes).toEqual([]);
  });
});
