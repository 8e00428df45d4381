/**
 * Random answers with nested loops are reloaded, stopped and restarted at random moments, and then
 * compared with the AI SDK alone. One restart hits many answers. `SEED` and `COUNT` draw others.
 */
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import { strike } from "@triad/testkit";
import fc from "fast-check";
import { expect, it, onTestFinished } from "vitest";
import { OWNER_TOKEN, startCluster, startServer } from "../stories/deployments.ts";
import { serveBackends } from "./chat-interruptions/backend.ts";
import { Scene, scripts } from "./chat-interruptions/scene.ts";

serveBackends();
const TEAM = join(import.meta.dirname, "teams/research-app.ts");
const COUNT = Number(process.env["COUNT"] ?? 20);

/** The cluster takes the worker's answers away, and the worker lives to see that. */
async function freezeWorker(client: TriadClient): Promise<void> {
  const listRunning = async () =>
    (await client.cluster()).workers.filter(({ state }) => state === "up");
  const [{ pid } = { pid: null }] = await listRunning();
  expect(strike(pid as number, "SIGSTOP")).toBe(true);
  await expect
    .poll(listRunning)
    .toEqual([])
    .finally(() => strike(pid as number, "SIGCONT"));
}

async function playAll(
  scenes: readonly Scene[],
  play: (scene: Scene) => Promise<void>,
): Promise<void> {
  const playOne = (scene: Scene): Promise<void> =>
    play(scene).catch((error: Error) => {
      error.message += `\nin ${JSON.stringify(scene.script)}`;
      throw error;
    });
  await Promise.all(scenes.map(playOne));
}

it.each([
  ["one process", startServer, [["kill"], ["deploy"]]],
  ["a cluster", startCluster, [["killLeader", "killWorker"], ["freezeWorker"]]],
] as const)("equals the AI SDK in %s", { timeout: 600_000 }, async (_name, start, rounds) => {
  const deployment = await start({}, { team: TEAM, workers: 1 });
  onTestFinished(() => deployment.stop());
  const client = await TriadClient.connect({ urls: deployment.urls, token: OWNER_TOKEN });

  const drawn = fc.sample(scripts, rounds.length * COUNT);
  for (const disruptions of rounds) {
    const scenes = drawn.splice(0, COUNT).map((script) => new Scene(client, script));
    await playAll(scenes, (scene) => scene.begin());
    for (const how of disruptions) {
      await (how === "freezeWorker" ? freezeWorker(client) : deployment.disrupt(how));
    }
    await playAll(scenes, (scene) => scene.check());
  }
});
