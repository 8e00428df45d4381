/** An operator finds a broken tool and a broken model, although every task completes. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startTriad, type Triad } from "triad";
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
const folder = mkdtempSync(join(tmpdir(), "triad-failed-calls-"));
let triad: Triad;

beforeAll(async () => {
  triad = await startTriad({ team: teamFile("broken-shop"), folder });
  for (const user of ["ada", "bo", "cy"]) {
    await (await triad.submit({ to: "orders", user, input: `Where is order ${ORDER}?` })).result();
    await (await triad.submit({ to: "greeter", user, input: "Hello" })).result();
  }
}, START_MS);
afterAll(async () => {
  await triad?.close();
  rmSync(folder, { recursive: true, force: true });
});

it("counts the failed calls in the usage, and finds their tasks", async () => {
  const { client } = triad;
  expect((await client.usage()).tools).toMatchObject([
    { name: "findOrder", agent: "orders", calls: 3, failedCalls: 3 },
  ]);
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
  const { workers } = await triad.client.cluster();
  const metrics = await (await fetch(`${workers[0]?.http}/metrics`)).text();
  expect(metrics).toContain('triad_tool_calls_total{tool="findOrder",outcome="failed"} 3');
  expect(metrics).toContain('triad_tool_seconds_count{tool="findOrder"} 3');
  expect(metrics).toMatch(/triad_model_calls_total\{model=".*revoked",outcome="failed"\} 3/);
});

it("logs the error with its cause and its line, and without the input", async () => {
  const readLog = (): string => readFileSync(join(folder, "logs", "dev.log"), "utf8");
  await expect
    .poll(readLog, { timeout: START_MS })
    .toMatch(/params: \[input\].*too many connections/);
  expect(readLog()).toContain("broken-shop.ts:");
  expect(readLog()).not.toContain(ORDER);
});

it("shows each cause on the first page, and its conversation after two clicks", async () => {
  await using browser = await startBrowser();
  await using one = await openPage(browser, triad.url);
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
  expect(one.mistakes).toEqual([]);
});
