/** Runs the demo's story as a user would, with and without a nats-server. */
import { execFile } from "node:child_process";
import { resolve } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";

const DEMO = resolve(import.meta.dirname, "../../../concierge/runner/demo.ts");
const STORY = [
  "The model is simulated",
  "The dashboard is at http://127.0.0.1:",
  "router +chooses orders",
  "orders +calls findOrder",
  "orders +hands off to refunds",
  "refunds +waits for a person",
  "refunds +calls refund",
  "kill -9",
  "continues the task",
  'refunds +"We have paid back 40 euros for order 7."',
  "has made 1 payment:",
];

describe("scripts/demo --story", () => {
  it.each([
    ["in a cluster", {}, "kills worker"],
    ["without a nats-server", { PATH: "", TRIAD_NATS_URL: undefined }, "kills the process"],
  ])("pays the refund once %s", async (_where, variables, kill) => {
    const env = { ...process.env, FORCE_COLOR: "0", ...variables };
    const { stdout } = await promisify(execFile)(process.execPath, [DEMO, "--story"], { env });
    expect(stdout).toMatch(new RegExp(STORY.join(".*"), "s"));
    expect(stdout).toContain(kill);
  });
});
