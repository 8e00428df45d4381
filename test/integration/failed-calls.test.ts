/** An operator finds a broken tool, model and worker, although every task completes. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import { TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, expect, it } from "vitest";
import { START_MS, teamFile } from "./support/orders-cluster.ts";
import {
  keepScreenshot,
  openPage,
  startBrowser,
  violations,
  WIDE,
} from "./support/page-browser.ts";

const ORDER = "987654321";
let cluster: TestCluster;
let client: TriadClient;

const readLog = (): string => readFileSync(join(cluster.dataDir, "logs", "w1.log"), "utf8");

beforeAll(async () => {
  cluster = await TestCluster.start({ team: teamFile("broken-shop"), coordinators: 1, workers: 1 });
  await cluster.steady();
  client = await TriadClient.connect({ urls: cluster.info.http });
  for (const user of ["ada", "bo", "cy"]) {
    await (await client.submit({ to: "orders", user, input: `Where is order ${ORDER}?` })).result();
    await (await client.submit({ to: "greeter", user, input: "Hello" })).result();
  }
}, START_MS);
afterAll(async () => {
  await client?.close();
  await cluster?.[Symbol.asyncDispose]();
}, START_MS);

it("counts the failed calls in the usage, and finds their tasks", async () => {
  expect((await client.usage()).tools).toMatchObject([
    { name: "findOrder", agent: "orders", calls: 3, failedCalls: 3 },
  ]);
  expect((await client.usage({ agent: "greeter" })).total).toMatchObject({
    calls: 6,
    failedCalls: 3,
  });
  expect((await client.usage({ space: "other" })).tools).toBeUndefined();
  const count = async (filter: Parameters<typeof client.tasks>[0]): Promise<number> =>
    (await client.tasks(filter)).tasks.length;
  expect(await count({ failedCall: "any" })).toBe(6);
  expect(await count({ failedCall: "tool:findOrder" })).toBe(3);
  expect(await count({ failedCall: "tool", agent: "greeter" })).toBe(0);
  expect(await count({ q: "too many connections" })).toBe(3);
  await expect(count({ failedCall: "findOrder" })).rejects.toMatchObject({
    code: "TRIAD_BAD_REQUEST",
  });
});

it("gives Prometheus the calls of each tool and model", async () => {
  const { workers } = await client.cluster();
  const metrics = await (await fetch(`${workers[0]?.http}/metrics`)).text();
  expect(metrics).toContain('triad_tool_calls_total{tool="findOrder",outcome="failed"} 3');
  expect(metrics).toContain('triad_tool_seconds_count{tool="findOrder"} 3');
  expect(metrics).toMatch(/triad_model_calls_total\{model=".*revoked",outcome="failed"\} 3/);
  // The series that began at 0 is the one that counts.
  expect(metrics.match(/^triad_model_calls_total.*revoked",outcome="failed"/gm)).toHaveLength(1);
});

it("logs the error with its cause and its line, and without the input", async () => {
  await expect
    .poll(readLog, { timeout: START_MS })
    .toMatch(/params: \[input\].*too many connections/);
  expect(readLog()).toContain("broken-shop.ts:");
  expect(readLog()).not.toContain(ORDER);
});

it("shows each cause on the first page, and its conversation after two clicks", async () => {
  await using browser = await startBrowser();
  await using one = await openPage(browser, cluster.info.http[0] ?? "");
  const { page } = one;
  const look = async (name: string): Promise<void> => {
    expect(await violations(page)).toEqual([]);
    await keepScreenshot(page, name, WIDE);
  };
  await page.getByRole("heading", { name: "Degraded" }).waitFor();
  await page.getByText(/Incorrect API key/).waitFor();
  await page.getByText(/too many connections/).waitFor();
  await look("failed-overview");

  await page.getByRole("link", { name: /tool findOrder failed in 3 of 3 calls/ }).press("Enter");
  await page.getByText("3 tasks, all shown").waitFor();
  const row = page
    .getByRole("row")
    .filter({ has: page.getByRole("link", { name: "ada", exact: true }) });
  expect(await row.textContent()).toContain(`I can't find order ${ORDER}.`);
  await look("failed-tasks");

  await row.getByRole("link", { name: /Where is order/ }).click();
  await page.getByText(/In step 1, the tool findOrder failed.*too many connections/).waitFor();
  await look("failed-conversation");

  await page.getByRole("link", { name: "Overview" }).click();
  await cluster.killWorker("w1");
  await page.getByText("1 worker crashed or stopped answering: w1").waitFor();
  await page.getByRole("link", { name: "Log of w1" }).press("Enter");
  await page
    .getByText(/too many connections/)
    .first()
    .waitFor();
  expect(one.mistakes).toEqual([]);
});

it("counts a call as failed if its input does not fit the schema", async () => {
  await (await client.submit({ to: "archive", input: `Where is order ${ORDER}?` })).result();
  expect((await client.usage({ agent: "archive" })).tools).toMatchObject([
    { name: "findOrder", calls: 1, failedCalls: 1 },
  ]);
  const { tasks } = await client.tasks({ failedCall: "tool:findOrder", agent: "archive" });
  expect(tasks).toHaveLength(1);
  await expect.poll(readLog).toContain("does not fit its schema");
  expect(readLog()).not.toContain(ORDER);
});
