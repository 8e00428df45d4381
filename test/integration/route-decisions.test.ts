/** Runs the subscriber of docs/agents/routing.md, and reads the capability matrix as Prometheus does. */
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { TestCluster } from "@triad/testkit";
import { expect, it } from "vitest";
import { START_MS, teamFile } from "./support/orders-cluster.ts";

const ROOT = join(import.meta.dirname, "../..");

it("a subscriber gets the decisions, and Prometheus the matrix", {
  timeout: 2 * START_MS,
}, async () => {
  await using cluster = await TestCluster.start({
    team: teamFile("racing"),
    coordinators: 1,
    workers: 1,
  });
  const page = readFileSync(join(ROOT, "docs/agents/routing.md"), "utf8");
  const [, program = ""] = /\/\/ decisions\.mjs\n(.*?)\n```/s.exec(page) ?? [];
  using subscriber = spawn(process.execPath, ["--input-type=module", "--eval", program], {
    cwd: ROOT,
    env: { NATS_URL: cluster.natsOf("coordinator"), CLUSTER: cluster.info.cluster },
    stdio: ["ignore", "pipe", "inherit"],
  });
  let printed = "";
  subscriber.stdout.on("data", (text) => {
    printed += text;
  });
  const routeTask = async (): Promise<string> => {
    await cluster.outcome((await cluster.submit({ to: "runner", input: "0" })).task);
    return printed;
  };
  await expect.poll(routeTask, { timeout: 60_000 }).toMatch(/^t-\w+ runner named$/m);
  expect((await cluster.ask("GET", "/metrics")).text).toContain(
    'triad_capability_success_ratio{agent="runner",skill="*"} 1',
  );
});
