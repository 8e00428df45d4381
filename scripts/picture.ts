/**
 * Makes the README's picture of the dashboard: `node scripts/picture.ts`. It runs the team of
 * `triad init` with its simulated model, and needs a Chromium.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { chromium } from "playwright-core";
import { startTriad, type Triad } from "triad";
import { findProgram } from "./suite/debian-package.ts";

const root = resolve(import.meta.dirname, "..");
const PICTURE = join(root, "docs", "dashboard.png");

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
const folder = mkdtempSync(join(tmpdir(), "triad-picture-"));
const triad = await startTriad({
  team: join(root, "packages", "cli", "template", "team.ts"),
  folder,
});
try {
  const conversation = await converse(triad);
  await using browser = await chromium.launch({
    executablePath,
    args: process.getuid?.() === 0 ? ["--no-sandbox"] : [],
  });
  const page = await browser.newPage({ viewport: { width: 1200, height: 720 } });
  await page.goto(`${triad.url}/#/conversations/${conversation}`);
  await page.getByText("We have paid back").first().waitFor();
  await page.screenshot({ path: PICTURE, animations: "disabled" });
  process.stdout.write(`${PICTURE}\n`);
} finally {
  await triad.close();
  rmSync(folder, { recursive: true, force: true });
}
