/**
 * The team of `triad init` in the dashboard: somebody tries it, refuses a refund with a reason, and
 * looks at its agents.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startTriad } from "triad";
import { expect, it, onTestFinished } from "vitest";
import {
  keepScreenshot,
  openPage,
  startBrowser,
  violations,
  WIDE,
} from "./support/page-browser.ts";

const TEAM = join(import.meta.dirname, "..", "..", "packages", "cli", "template", "team.ts");
const REASON = "We refund at most 30 euros.";

it("shows tool calls, what an approver must know, and the hand-offs that happened", async () => {
  const folder = mkdtempSync(join(tmpdir(), "triad shop "));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  await using triad = await startTriad({ team: TEAM, folder });
  await using browser = await startBrowser();
  await using one = await openPage(browser, `${triad.url}/#/try`);
  const { page, mistakes } = one;
  const view = (name: RegExp) =>
    page.getByRole("navigation", { name: "Views" }).getByRole("link", { name }).click();
  const look = async (name: string): Promise<void> => {
    expect(await violations(page)).toEqual([]);
    await keepScreenshot(page, name, WIDE);
  };

  await page.getByLabel("Facts").fill("tier = gold");
  await page
    .getByLabel("Input of the task")
    .fill("My order 7 arrived broken. I want my money back.");
  await page.keyboard.press("Enter");
  await page.getByText("Order 7 is a kettle for 40 euros").first().waitFor();
  await page.getByLabel("Reason for no").waitFor();
  expect(await page.locator(".cluster-name").textContent()).toBe("shop");

  await view(/^Inbox/);
  const context = page.getByRole("region", { name: "Conversation and facts" });
  await context.getByText("transfer_to_refunds").waitFor();
  expect(await context.textContent()).toMatch(
    /tiergold.*My order 7 arrived broken.*findOrder.*kettle for 40 euros/,
  );
  const task = (await triad.client.questions()).questions[0]?.task ?? "";
  await expect(triad.client.answer(task, { no: "x".repeat(1_001) })).rejects.toMatchObject({
    code: "TRIAD_ANSWER_INVALID",
  });
  await page.getByLabel("Reason for no").fill(REASON);
  await look("team-inbox");
  await page.getByRole("button", { name: "no", exact: true }).press("Enter");
  await page.getByText(`no: ${REASON}`).waitFor();

  await view(/^Try/);
  await page.locator(".is-round").getByText(`The reason: ${REASON}`).waitFor();
  await look("team-try");

  await view(/^Agents/);
  await expect
    .poll(() => page.locator(".team-edge").allTextContents())
    .toEqual(["1 hand-off", "hand-off"]);
  await look("team-graph");
  await page.getByRole("link", { name: "refunds in the graph" }).click();
  await page.getByRole("row", { name: "refund asks for approval Pays an order back." }).waitFor();
  expect(await page.locator("main").textContent()).toMatch(
    /Pays orders back\.Model.*simulated.*Hands off toorders/,
  );
  await look("team-agent");
  expect(mistakes).toEqual([]);
});

it("shows an answer as Markdown that neither runs nor loads anything, with the model's thoughts and sources", async () => {
  const folder = mkdtempSync(join(tmpdir(), "triad studio "));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  await using triad = await startTriad({
    team: join(import.meta.dirname, "teams/studio.ts"),
    folder,
  });
  await using browser = await startBrowser();
  await using one = await openPage(browser, `${triad.url}/#/try`);
  const { page, mistakes } = one;
  const send = async (text: string): Promise<void> => {
    await page.getByLabel("Input of the task").fill(text);
    await page.keyboard.press("Enter");
  };
  await send("write");
  const answer = page.getByRole("figure", { name: "Answer", exact: true });
  await answer.getByRole("cell", { name: "Monday" }).waitFor();
  expect(await answer.locator("ol strong").textContent()).toBe("ferry");
  expect(await answer.getByRole("link").allTextContents()).toEqual([
    "the pier",
    "[picture: a map]",
  ]);
  expect(await answer.locator("img").count()).toBe(0);
  expect(await answer.textContent()).toContain('<img src="https://example.com/spy.png"');
  await send("When?");
  await page.getByText("Thoughts").click();
  await page.getByText("The timetable says.").waitFor();
  expect(
    await page.getByRole("list", { name: "Sources" }).getByRole("listitem").allTextContents(),
  ).toEqual(["Timetable", "Plan"]);
  expect(await violations(page)).toEqual([]);
  await keepScreenshot(page, "markdown", WIDE);

  const { tasks } = await triad.client.tasks();
  await page.goto(`${triad.url}/#/conversations/${tasks[0]?.conversation}`);
  const transcript = page.getByRole("region", { name: "Transcript", exact: true });
  await transcript.getByRole("cell", { name: "Monday" }).waitFor();
  expect(await transcript.locator("img, a[href^=javascript]").count()).toBe(0);
  expect(mistakes).toEqual([]);
});
