/**
 * Seeded requests start, cancel, fail, retry and delete background tasks in a real cluster, while its
 * worker and its leader are killed. `SEED` and `COUNT` draw other requests.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import fc from "fast-check";
import { expect, it, onTestFinished } from "vitest";
import { OWNER_TOKEN, startCluster } from "../stories/deployments.ts";
import type { Job, Plan } from "./teams/background.ts";

const WAIT = { timeout: 60_000, interval: 200 };

function drawPlans(folder: string): readonly Plan[] {
  const job = fc.record({
    place: fc.constantFrom<Job["place"]>("step", "effect", "subagent"),
    course: fc.constantFrom<Job["course"]>("completes", "completes", "fails", "cancelled"),
  });
  const plan = fc.record({
    jobs: fc.array(job, { minLength: 1, maxLength: 5 }),
    fails: fc.boolean(),
  });
  return fc.sample(plan, Number(process.env["COUNT"] ?? 12)).map(({ jobs, fails }, p) => ({
    folder,
    fails,
    jobs: jobs.map((one, j) => ({ ...one, name: `job${p}x${j}` })),
  }));
}

it("each background task runs once and reports once", { timeout: 600_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "triad-background-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const team = join(import.meta.dirname, "teams/background.ts");
  const deployment = await startCluster({}, { team, workers: 1 });
  onTestFinished(() => deployment.stop());
  const client = await TriadClient.connect({ urls: deployment.urls, token: OWNER_TOKEN });
  const listTasks = async () => (await client.tasks({ limit: 200 })).tasks;
  const listJobs = async () => (await listTasks()).filter(({ startedBy }) => startedBy);
  const countOpen = async (): Promise<number> =>
    (await listTasks()).filter(({ endedAt }) => endedAt === undefined).length;
  const plans = drawPlans(folder);
  const jobs = plans.flatMap((plan) => plan.jobs);

  // 1. The worker dies after all starts, and before the effects around them are recorded.
  const owners = await Promise.all(plans.map((input) => client.submit({ to: "planner", input })));
  await expect.poll(listJobs, WAIT).toHaveLength(jobs.length);
  await deployment.disrupt("killWorker");
  writeFileSync(join(folder, "started"), "");

  // 2. The owners that fail cancel their tasks, and their retries resume them.
  const readOwners = () => Promise.all(owners.map(({ id }) => client.task(id)));
  const statuses = plans.map(({ fails }) => ({ status: fails ? "failed" : "completed" }));
  await expect.poll(readOwners, WAIT).toMatchObject(statuses);
  writeFileSync(join(folder, "fixed"), "");
  await Promise.all(owners.flatMap(({ id }, p) => (plans[p]?.fails ? client.retry(id) : [])));
  await expect.poll(readOwners, WAIT).toMatchObject(plans.map(() => ({ status: "completed" })));

  // 3. The leader dies while the tasks work and report. Then the failed ones are retried.
  await client.signal("work", {});
  await deployment.disrupt("killLeader");
  await expect.poll(countOpen, WAIT).toBe(0);
  for (const { name } of jobs) writeFileSync(join(folder, `fixed-${name}`), "");
  for (const { task, status } of await listJobs())
    if (status === "failed") await client.retry(task);
  await expect.poll(countOpen, WAIT).toBe(0);

  const ledger = new Set(readFileSync(join(folder, "ledger"), "utf8").split("\n"));
  for (const [p, { id, conversation }] of owners.entries()) {
    const { events } = await client.conversation(conversation, { verify: true });
    const notes = events.flatMap(({ type, by, text }) =>
      type === "opened" && by !== "user" ? text.split("\n") : [],
    );
    const started = await Promise.all(
      ((await client.task(id)).started ?? []).map((task) => client.task(task)),
    );
    const found = started.map(({ task, input = "", status }) => {
      const { name } = JSON.parse(input) as Job;
      const reports = notes.filter((note) => note.includes(task));
      const keys = [...ledger].filter((line) => line.startsWith(`${name} `)).length;
      return { name, status, keys, reports: reports.map((note) => /has (\w+)/.exec(note)?.[1]) };
    });
    const EXPECTED = {
      completes: { status: "completed", keys: 1, reports: ["completed"] },
      fails: { status: "completed", keys: 1, reports: ["failed", "completed"] },
      cancelled: { status: "cancelled", keys: 0, reports: [] },
    };
    expect(found.sort((a, b) => a.name.localeCompare(b.name))).toEqual(
      plans[p]?.jobs.map(({ name, course }) => ({ name, ...EXPECTED[course] })),
    );
  }

  // 4. The deletion of the owners' conversations leaves no task.
  await Promise.all(owners.map(({ conversation }) => client.removeConversation(conversation)));
  await expect.poll(listTasks, WAIT).toEqual([]);
});
