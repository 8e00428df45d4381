/**
 * Uses examples/chat in a real browser. The example of a release has a page without stored chats.
 */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, existsSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { TriadClient } from "@triad/client";
import { eventually, freePorts, TestCluster } from "@triad/testkit";
import type { Page } from "playwright-core";
import type { Checks } from "./checks.ts";
import { withExample } from "./installed-example.ts";
import type { Part } from "./part.ts";

export const chatExample: Part = {
  name: "chat",
  does: "only if named: installs examples/chat and uses it in Chromium",
  onRequest: true,
  run: (root) =>
    withExample(root, "chat", (folder, checks, isToday) =>
      useExample(root, folder, checks, isToday),
    ),
};

async function useExample(
  root: string,
  folder: string,
  checks: Checks,
  isToday: boolean,
): Promise<void> {
  const { openPage, startBrowser } = await import("../../test/integration/support/page-browser.ts");
  const hasStoredChats = existsSync(join(folder, "page/thread.tsx"));
  // The simulated model of 0.6.0 takes the note about a refund for a request, also on 0.6.0 itself.
  if (hasStoredChats)
    copyFileSync(
      join(root, "examples/chat/simulated-model.ts"),
      join(folder, "simulated-model.ts"),
    );
  const { holdResearch, useResearch } = await import("./chat-research.ts");
  if (isToday) holdResearch(folder);
  await using cluster = await TestCluster.start({
    team: join(folder, "team.ts"),
    coordinators: 3,
    workers: 1,
  });
  const env = {
    ...process.env,
    PORT: String(await freePorts(1)),
    TRIAD_URL: cluster.info.http.join(),
  };
  const preload = import.meta.resolve("./print-coordinator.ts");
  using server = spawn(process.execPath, ["--import", preload, "server.ts"], {
    cwd: folder,
    env,
    stdio: ["ignore", "pipe", "inherit"],
  });
  const [address] = await once(server.stdout, "data", { signal: AbortSignal.timeout(60_000) });
  let serving = "";
  createInterface(server.stdout).on("line", (line) => {
    serving = line;
  });
  const killServing = (): void => {
    const { pids, http } = cluster.info;
    const pid = pids.coordinators[http.indexOf(serving)];
    process.kill(pid ?? assert.fail(`"${serving}" is no coordinator`), "SIGKILL");
  };

  await using browser = await startBrowser();
  if (hasStoredChats) {
    const { useStoredChats } = await import("./chat-product.ts");
    const site = {
      browser,
      address: String(address).trim(),
      cluster,
      killServing,
      screenshots: join(root, ".screenshots"),
    };
    await useStoredChats(site, checks);
    if (isToday) {
      const { useReviews } = await import("./chat-reviews.ts");
      await useReviews(site, { root, folder }, checks);
      await useResearch(site, checks);
    }
    return;
  }
  const { page, mistakes } = await openPage(browser, String(address).trim());
  await chat(page, cluster, killServing, checks);
  await page.screenshot({ path: join(root, ".screenshots", "chat.png"), fullPage: true });
  await checks.check("the page had no errors", async () => assert.deepEqual(mistakes, []));
}

async function chat(
  page: Page,
  cluster: TestCluster,
  killServing: () => void,
  checks: Checks,
): Promise<void> {
  const click = (name: string): Promise<void> => page.getByRole("button", { name }).click();
  const answer = page.locator("article.assistant:last-child");
  const see = (text: string): Promise<void> => answer.getByText(text).waitFor();
  const say = async (text: string, begins: string): Promise<void> => {
    await page.getByLabel("Message").fill(text);
    await click("Send");
    await page.locator("article.user").getByText(text, { exact: true }).waitFor();
    await see(begins);
  };
  const isWhole = async (): Promise<void> => {
    await see("for a refund.");
    assert.match(
      (await answer.textContent()) ?? "",
      /^I am a simulated model, and I write slowly\. Reload[^.]+\. Then[^.]+\.$/,
    );
  };
  await checks.check("a reload in the middle of an answer", async () => {
    await say("Hello", "I am a");
    await page.reload();
    await isWhole();
  });
  await checks.check("a question, a reload and an approval", async () => {
    await say("I want a refund", "Which order");
    await click("lamp");
    await see("Allow");
    await page.reload();
    await click("Allow");
    await see("The lamp is paid back.");
    assert.equal(await answer.locator("p").count(), 6);
  });
  await checks.check("a coordinator is killed in the middle of an answer", async () => {
    await say("Hello again", "I am a");
    killServing();
    await click("Reload");
    await isWhole();
  });
  await checks.check("stop, and one conversation for the whole chat", async () => {
    await say("Goodbye", "I am a");
    await click("Stop");
    const client = await TriadClient.connect({ urls: cluster.info.http });
    await eventually(
      "the task is cancelled",
      async () => (await client.tasks({ status: ["cancelled"] })).tasks.length === 1,
    );
    const { tasks } = await client.tasks();
    assert.deepEqual(
      [
        tasks.length,
        new Set(tasks.map(({ conversation }) => conversation)).size,
        await page.locator("article").count(),
      ],
      [4, 1, 8],
    );
  });
}
