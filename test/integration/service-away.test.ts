/** What people see of a task that waits for a simulated model, on a real cluster. */
import { join } from "node:path";
import { ModelServer, TestCluster } from "@triad/testkit";
import { expect, test } from "vitest";

test("a wait for a model is shown everywhere, and outlasts a restart", async () => {
  await using model = await ModelServer.start(["Done."]);
  await using cluster = await TestCluster.start({
    team: join(import.meta.dirname, "teams", "patient.ts"),
    coordinators: 1,
    workers: 1,
    env: { MODEL_URL: model.url },
  });
  const get = (path: string) => cluster.ask("GET", path);
  await cluster.outcome((await cluster.submit({ input: "Hello." })).task);
  model.isUnavailable = true;
  const { task, conversation } = await cluster.submit({ input: "My bags." });
  const outage = { kind: "model", services: [expect.stringContaining("#simulated")] };
  await expect
    .poll(async () => (await get(`/v1/tasks/${task}`)).json)
    .toMatchObject({ status: "running", outage });

  await cluster.down();
  await cluster.up();
  const next = await cluster.submit({ input: "Well?", conversation });
  expect((await get(`/v1/tasks/${next.task}`)).json).toMatchObject({ queuedBehind: task });
  await expect
    .poll(async () => (await get("/metrics")).text)
    .toContain('triad_tasks_waiting{for="service"} 1');
  const { stdout } = await cluster.cli(["status", "--data-dir", cluster.dataDir]);
  expect(stdout).toMatch(/SERVICE AWAY.*\n.*#simulated +1 .*status 502/);

  model.unavailableStatus = 401;
  await expect
    .poll(async () => (await get("/metrics")).text)
    .toContain('triad_tasks_waiting{for="operator"} 1');
  const refused = await cluster.cli(["status", "--data-dir", cluster.dataDir]);
  expect(refused.stdout).toMatch(/status 401.*access to .* is refused/s);
  expect((await get("/v1/usage")).text).toContain("simulated (control)");

  const messages = [{ id: "m", role: "user", parts: [{ type: "text", text: "My hat." }] }];
  const page = await fetch(`${cluster.info.http[0]}/v1/chat`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ id: "chat", messages }),
  });
  let shown = "";
  for await (const bytes of page.body ?? []) {
    shown += Buffer.from(bytes).toString();
    model.isUnavailable = !shown.includes("data-triad-outage");
  }
  expect(shown).toMatch(/outage","data":\{"kind":"model".*outage","data":null.*Done\./s);
  expect(shown).not.toContain("simulated");
  expect(await cluster.outcome(task)).toMatchObject({ status: "completed", output: "Done." });
});
