/** Kills real processes during the answers of a chat agent. One kill hits many pages. */
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import fc from "fast-check";
import { expect, it, onTestFinished } from "vitest";
import { OWNER_TOKEN, startCluster, startServer } from "../stories/deployments.ts";
import { AppPage } from "./chat-agent/app-page.ts";
import { holdNestedLoops, nestedScene } from "./chat-agent/nested-kills.ts";
import { serveWorlds } from "./chat-agent/world.ts";
import { PROVIDERS } from "./teams/chat-app.ts";

serveWorlds();
const TEAM = join(import.meta.dirname, "teams/chat-app.ts");

/** Brings a page to its moment, and returns the check for afterwards. */
type Scene = (page: AppPage) => Promise<() => Promise<void>>;

const listRuns = ({ world }: AppPage): string => world.runs.map(({ name }) => name).join();

const inText: Scene = async (page) => {
  const [held, saying] = [page.world.hold("text 2"), page.say("write+card")];
  await held;
  await expect.poll(() => page.texts[1]).toContain("is ");
  return async () => {
    await saying;
    expect(page.texts.map((text) => text.replace(/<.*>/, ""))).toEqual([
      "Answer 1 is here 🙂",
      "Answer 2 is ",
      "Answer 3 is here 🙂",
    ]);
    expect([listRuns(page), page.calls.length]).toEqual(["write", 2]);
    expect(JSON.stringify(page.chat.lastMessage)).not.toContain("streaming");
    expect(JSON.stringify(page.world.saved)).not.toContain("Answer 2");
  };
};

const inTool =
  (tool: string): Scene =>
  async (page) => {
    const held = page.world.hold(tool);
    let saying = page.say(tool);
    if (tool === "pay") {
      await saying;
      await page.click();
      saying = page.chat.sendMessage();
    }
    await held;
    return async () => {
      await saying;
      const [first] = page.world.runs;
      expect(page.world.runs).toEqual(tool === "write" ? [first, first] : [first]);
      expect(JSON.stringify(page.calls)).toContain(
        tool === "write" ? "receipt" : "outcome is unknown",
      );
      expect([page.world.bodies.length, page.texts.length]).toEqual([2, 2]);
    };
  };

/** The page and the database then have different ids for the same question. */
const afterQuestion: Scene = async (page) => {
  const [held, saying] = [page.world.hold("save"), page.say("pay")];
  await held;
  await expect.poll(() => page.calls[0]?.state).toBe("approval-requested");
  return async () => {
    await saying;
    expect(page.world.bodies).toHaveLength(1);
    const clicked = await page.click();
    page.reload([...clicked.slice(0, 1), ...page.world.saved.slice(-1)]);
    for (const messages of [await page.click(), clicked]) {
      expect(JSON.stringify(await page.request(messages))).toContain("receipt 10");
    }
    expect(listRuns(page)).toBe("pay");
  };
};

const SCENES = [inText, inTool("write"), inTool("mail"), inTool("pay"), afterQuestion];

it.each([
  ["one process", startServer, ["kill"]],
  ["a cluster", startCluster, ["killLeader", "killWorker"]],
] as const)("repeats no recorded call in %s", { timeout: 600_000 }, async (_name, start, kills) => {
  const deployment = await start({}, { team: TEAM, workers: 1 });
  onTestFinished(() => deployment.stop());
  const client = await TriadClient.connect({ urls: deployment.urls, token: OWNER_TOKEN });

  const checks: (() => Promise<void>)[] = [];
  const count = Number(process.env["COUNT"] ?? 4);
  const nestedScenes = fc.sample(nestedScene, 2 * PROVIDERS.length * count);
  for (const version of [6, 7] as const) {
    for (const provider of PROVIDERS) {
      const open = (): AppPage =>
        new AppPage(client, { version, provider, has: ["database", "saves"] });
      checks.push(...(await Promise.all(SCENES.map((scene) => scene(open())))));
      const holding = nestedScenes
        .splice(0, count)
        .map((scene) => holdNestedLoops(client, { version, provider }, scene));
      checks.push(...(await Promise.all(holding)));
    }
  }
  for (const kill of kills) {
    await deployment.disrupt(kill);
  }
  await Promise.all(checks.map((check) => check()));
});

it("saves an answer that is stopped just after a restart", { timeout: 600_000 }, async () => {
  const deployment = await startServer({}, { team: TEAM, workers: 1 });
  onTestFinished(() => deployment.stop());
  const client = await TriadClient.connect({ urls: deployment.urls, token: OWNER_TOKEN });
  const page = new AppPage(client, { version: 7, has: ["saves"] });
  const [held, saying] = [page.world.hold("text 2"), page.say("write")];
  await held;
  await expect.poll(() => page.texts[1]).toContain("is ");
  void page.world.hold("text 3");

  await deployment.disrupt("kill");
  await Promise.all([client.chats.stop(page.chat.id, { user: page.user }), saying]);
  await expect.poll(() => JSON.stringify(page.world.saved)).toContain("receipt 10");
  expect(listRuns(page)).toBe("write");
});
