/**
 * Tests restarts of a cluster on the same data: after a power cut, and with an edited team. Each
 * test begins with the cluster that the previous one left.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually, strike, type TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Gate } from "./support/gate.ts";
import { Ledger } from "./support/ledger.ts";
import { Orders, START_MS, startOrders } from "./support/orders-cluster.ts";

let folder: string;
let cluster: TestCluster;
let orders: Orders;
const conversation = "over-all-of-it";

const teamFile = (): string => join(folder, "team.ts");

/** Writes a user's team file outside of any checkout. The tests edit its template and version. */
function writeTeam(template: string, version: number): void {
  writeFileSync(
    teamFile(),
    `import { appendFileSync, existsSync } from "node:fs";
import { defineAgent, defineTeam } from "@triad/agent-worker";

export default defineTeam({
  name: "scribes",
  agents: [
    defineAgent({
      name: "scribe",
      prompt: { template: ${JSON.stringify(template)}, version: ${version} },
      capabilities: { writing: 0.7 },
      async step(turn) {
        const { ledger, waitFor } = JSON.parse(turn.input);
        if (ledger) appendFileSync(ledger, JSON.stringify({ agent: turn.agent, event: "start", key: turn.idempotencyKey, attempt: turn.attempt, pid: process.pid }) + "\\n");
        while (waitFor && !existsSync(waitFor)) await new Promise((resolve) => setTimeout(resolve, 20));
        return turn.finish({ output: turn.prompt().split("\\n")[0], facts: { written: (turn.facts.written ?? 0) + 1 } });
      },
    }),
  ],
});
`,
  );
}

interface Scribe {
  readonly prompt: { readonly template: string; readonly version: number };
  readonly capabilities: {
    readonly writing: { readonly samples: number; readonly quality: number };
  };
}
const scribe = async (): Promise<Scribe> =>
  ((await cluster.ask("GET", "/v1/agents/scribe")).json as { readonly triple: Scribe }).triple;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "triad scribes "));
  writeTeam("First edition.\nTask: {{input:text:required}}", 1);
  // One coordinator: no other copy of the log could hide what it lost.
  cluster = await startOrders({ team: teamFile(), coordinators: 1, workers: 1 });
  orders = new Orders(cluster);
}, START_MS);

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
}, START_MS);

describe("a cluster that starts again on its data", { timeout: START_MS }, () => {
  it("has all acknowledged tasks after a power cut, and repeats running steps in the same attempt with the same key", async () => {
    using ledger = new Ledger();
    using gate = new Gate();
    const before = await orders.run("writing", {}, { conversation });
    expect([before.status, before.output]).toEqual(["completed", "First edition."]);
    const running = await orders.submit(
      "writing",
      { ledger: ledger.file, waitFor: gate.file },
      { conversation },
    );
    await eventually("the step runs", () => ledger.count("start") === 1);
    const waiting = await orders.submit("writing", {}, { conversation });
    // A power cut ends all processes at once. The supervisor is killed first, because it would
    // restart the others.
    const { supervisor, nats, coordinators, workers } = cluster.info.pids;
    for (const pid of [supervisor, nats, ...coordinators, ...workers]) strike(pid, "SIGKILL");
    await eventually("nothing runs any more", () => cluster.processes().length === 0);
    await cluster.up();
    gate.open();
    expect(await orders.task(before.task)).toMatchObject({
      status: "completed",
      output: "First edition.",
    });
    const ended = await cluster.outcome(running.task);
    expect([ended.status, ended.steps?.[0]?.attempt]).toEqual(["completed", 1]);
    expect([ledger.count("start"), new Set(ledger.lines.map(({ key }) => key)).size]).toEqual([
      2, 1,
    ]);
    expect((await cluster.outcome(waiting.task)).status).toBe("completed");
    expect(await orders.conversation(conversation)).toMatchObject({
      verified: true,
      facts: { written: 3 },
    });
  });

  it("uses the edited prompt of its team, and keeps learned capabilities and the conversation's facts", async () => {
    const before = await scribe();
    expect([before.prompt.version, before.capabilities.writing.samples]).toEqual([1, 3]);
    expect((await cluster.down()).code).toBe(0);
    // The template changed, but not its version number.
    writeTeam("Second edition.\nTask: {{input:text:required}}", 1);
    await cluster.up();
    await cluster.steady();
    const after = await scribe();
    expect(after.prompt).toEqual({
      template: "Second edition.\nTask: {{input:text:required}}",
      version: 1,
    });
    expect(after.capabilities).toEqual(before.capabilities);
    const next = await orders.run("writing", {}, { conversation });
    expect([next.status, next.output, next.facts]).toEqual([
      "completed",
      "Second edition.",
      { written: 4 },
    ]);
  });
});
