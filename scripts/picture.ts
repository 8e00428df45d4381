/**
 * Makes the pictures of the dashboard: `node scripts/picture.ts`. It runs teams with simulated
 * models, and needs a Chromium.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { chromium, type Page } from "playwright-core";
import { startTriad, type Triad } from "triad";
import { findProgram } from "./suite/debian-package.ts";

const root = resolve(import.meta.dirname, "..");

/** Runs a refund with its approval, and returns its conversation. */
async function converse(triad: Triad): Promise<string> {
  const task = await triad.submit({
    input: "My order 7 arrived broken. I want my money back.",
    conversation: "ada",
  });
  for await (const { event } of task.events())
    if (event === "waiting") await triad.client.answer(task.id, "yes", { by: "Grace" });
  await task.result();
  return task.conversation;
}

const executablePath = findProgram("chromium-headless-shell") ?? findProgram("chromium");
if (executablePath === undefined)
  throw new Error("the picture needs a Chromium: sudo apt-get install chromium");
await using browser = await chromium.launch({
  executablePath,
  args: process.getuid?.() === 0 ? ["--no-sandbox"] : [],
});

/** @param prepare runs the team, and opens the page to show */
async function takePicture(
  name: string,
  team: string,
  prepare: (triad: Triad, page: Page) => Promise<void>,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "triad-picture-"));
  try {
    await using triad = await startTriad({ team: join(root, team), folder });
    await using page = await browser.newPage({ viewport: { width: 1200, height: 800 } });
    await prepare(triad, page);
    const path = join(root, "docs", name);
    await page.screenshot({ path, animations: "disabled" });
    process.stdout.write(`${path}\n`);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

await takePicture("dashboard.png", "packages/cli/template/team.ts", async (triad, page) => {
  await page.goto(`${triad.url}/#/conversations/${await converse(triad)}`);
  await page.getByText("We have paid back").first().waitFor();
});

await takePicture("overview.png", "test/integration/teams/broken-shop.ts", async (triad, page) => {
  for (let order = 1; order <= 12; order++) {
    await (await triad.submit({ to: "orders", input: `Where is order ${order}?` })).result();
    await (await triad.submit({ to: "greeter", input: "Hello" })).result();
  }
  await page.goto(triad.url);
  await page.getByText("24", { exact: true }).waitFor();
  await page.getByRole("link", { name: "greeter" }).waitFor();
});
