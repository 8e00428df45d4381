/** The recipes of docs/agents/loop-control.md on a cluster that is killed in the middle of each. */
import { globSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { chatHandler, TriadClient } from "@triad/client";
import { TestCluster } from "@triad/testkit";
import { expect, it } from "vitest";
import { Page } from "./protocols/page.ts";
import { digestOf, RECIPES, TOKEN } from "./teams/controls.ts";

it("the recipes survive kill -9, and nothing has the user's token in clear", async () => {
  const team = join(import.meta.dirname, "teams/controls.ts");
  await using cluster = await TestCluster.start({
    team,
    coordinators: 1,
    workers: 1,
    threads: 1,
    env: { TRIAD_LOG_LEVEL: "debug" },
  });
  const url = cluster.info.http[0] ?? "";
  const client = await TriadClient.connect({ url });
  const submit = async (to: string, input: string): Promise<string> => {
    const { task } = await cluster.submit({ input, to, runtimeContext: { token: TOKEN } });
    await expect.poll(async () => (await client.task(task)).status).toBe("waiting");
    return task;
  };
  const tasks = await Promise.all(RECIPES.map(([to, input]) => submit(to, input)));
  const renewed = await submit("caller", "Go.");
  await cluster.killWorker();
  await cluster.killLeader();
  await cluster.steady();
  for (const task of tasks) await client.answer(task, "yes");
  await client.answer(renewed, "yes", { runtimeContext: { token: `${TOKEN} anew` } });
  expect(
    await Promise.all(tasks.map(async (task) => (await cluster.outcome(task)).output)),
  ).toEqual(RECIPES.map(([, , output]) => output));
  expect((await cluster.outcome(renewed)).output).toContain(digestOf(`${TOKEN} anew`));

  // A reference of A2A does not bring back what a guardrail has redacted.
  const message = {
    messageId: "m",
    contextId: "referring",
    role: "ROLE_USER",
    parts: [{ text: "Hello." }],
    referenceTaskIds: [tasks[RECIPES.findIndex(([to]) => to === "redacts")]],
  };
  await cluster.ask("POST", "/agents/plain/a2a", {
    body: { jsonrpc: "2.0", id: 1, method: "SendMessage", params: { message } },
  });
  expect((await cluster.ask("GET", "/v1/conversations/referring")).text).toContain(
    "Its request: My card is [card].",
  );

  const handler = chatHandler({ url, agents: ["plain"], runtimeContext: () => ({ token: TOKEN }) });
  const messages = [{ id: "m1", role: "user", parts: [{ type: "text", text: "Hello." }] }];
  const body = JSON.stringify({ id: "chat", messages, runtimeContext: { token: "of the page" } });
  const headers = {
    "content-type": "application/json",
    "triad-runtime-context": '{"token":"of the page"}',
  };
  expect(
    await (
      await handler(new Request("http://127.0.0.1/api/chat", { method: "POST", headers, body }))
    ).text(),
  ).toContain(digestOf(TOKEN));

  const house = { url, keys: { full: "" }, fetchWith: () => fetch };
  const customer = new Page(house, "for-staff", "defers");
  expect([await customer.type("Go."), customer.tool()]).toEqual([
    "A reviewer is being asked.",
    undefined,
  ]);

  // The approval of a called agent is an approval for the page, which gets no result of its tool.
  for (const approved of [true, false]) {
    const page = new Page(house, `called-${approved}`, "delegates");
    await page.type("Go.");
    expect(page.tool()).toMatchObject({
      type: "tool-callApi",
      state: "approval-requested",
      input: {},
    });
    await page.addToolApprovalResponse({ id: page.tool()?.approval?.id ?? "", approved });
    await page.shows("ask_caller");
    expect(page.tool()).toMatchObject(
      approved ? { state: "output-available", output: null } : { state: "output-denied" },
    );
  }

  // The simulated model says all that it has read.
  const again = await client.submit({
    input: "Go.",
    to: "forced",
    fromStep: { task: tasks[0] ?? "", step: 3 },
  });
  expect((await cluster.outcome(again.id)).output).toBe(RECIPES[0]?.[2]);
  const { events, verified } = await client.conversation(again.conversation, { verify: true });
  expect([verified, events[1]?.content?.map(({ role }) => role)]).toEqual([
    true,
    ["assistant", "tool"],
  ]);

  const views = await Promise.all(
    tasks.flatMap((task) =>
      [`/v1/tasks/${task}`, `/v1/tasks/${task}/recording`].map((path) => fetch(url + path)),
    ),
  );
  for (const view of views)
    expect([view.status, await view.text()]).toEqual([200, expect.not.stringContaining(TOKEN)]);
  await cluster.down();
  const files = globSync(join(cluster.dataDir, "**")).filter((file) => statSync(file).isFile());
  expect(files.filter((file) => readFileSync(file).includes("order 7"))).not.toEqual([]);
  expect(files.filter((file) => readFileSync(file).includes(TOKEN))).toEqual([]);
});
