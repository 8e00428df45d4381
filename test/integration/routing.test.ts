/** The routing agent, as a user meets it. The team runs in this process, with simulated models. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startTriad, type Triad } from "@triad/cli/start";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";

const folder = mkdtempSync(join(tmpdir(), "triad-routing-"));
let triad: Triad;
beforeAll(async () => {
  triad = await startTriad({ team: new URL("routing/team.ts", import.meta.url), folder });
});
afterAll(async () => {
  await triad.close();
  rmSync(folder, { recursive: true });
});

async function run(input: string, more: object = {}) {
  const { task, output, steps } = await (await triad.submit({ input, ...more })).result();
  const { effects = [] } = await triad.client.step(task, 1);
  return {
    task,
    output,
    agents: steps.map(({ agent }) => agent),
    calls: effects.map(({ name }) => name),
    costUsd: steps[0]?.usage.costUsd,
  };
}

test("the built-in vectors decide if the embedding model is late", async () => {
  expect((await run("HANG flights and hotels")).agents).toEqual(["triad-router", "trips"]);
});

test("the embedding model decides a clear text, and finds it again", async () => {
  const conversation = "c_recall";
  expect(await run("zorb", { conversation })).toMatchObject({
    agents: ["triad-router", "money"],
    calls: ["turn.compare"],
  });
  expect((await run("quux", { conversation })).agents).toEqual(["triad-router", "trips"]);
  expect(await run("find invoice", { conversation, to: "money" })).toMatchObject({
    agents: ["money"],
    output: "zorb",
  });
});

test("a model chooses if it is close, in a recorded call that the task pays", async () => {
  expect(await run("SAY spirT")).toMatchObject({
    agents: ["triad-router", "trips"],
    calls: ["turn.compare", "generate"],
    costUsd: 2,
  });
  expect((await run("SAY yenom")).agents).toEqual(["triad-router", "money"]);
});

test("the user is asked if the model finds no agent or fails, and the answer teaches", async () => {
  const answered = async (input: string, answer: string) => {
    const { id, conversation } = await triad.submit({ input });
    await expect
      .poll(async () => (await triad.client.task(id)).status, { timeout: 20_000 })
      .toBe("waiting");
    return run(answer, { conversation });
  };
  expect(await answered("SAY enon", "none of these")).toMatchObject({
    agents: ["triad-router"],
    output: expect.stringContaining("Sorry"),
  });
  const text = "green ideas sleep";
  expect(await answered(text, "Trips")).toMatchObject({
    agents: ["triad-router", "trips"],
    calls: ["turn.compare", "generate", "ask"],
  });
  const again = await run(text);
  expect(again.agents).toEqual(["triad-router", "trips"]);
  await triad.client.feedback(again.task, { agent: "money" });
  expect((await run(text)).agents).toEqual(["triad-router", "money"]);
  await expect(triad.client.feedback(again.task, { agent: "nobody" })).rejects.toMatchObject({
    code: "TRIAD_AGENT_UNKNOWN",
  });
});

test("the cluster says so while many messages are in a language that the router can't read", async () => {
  const team = new URL("routing/plain-team.ts", import.meta.url);
  const own = mkdtempSync(join(tmpdir(), "triad-unread-"));
  const plain = await startTriad({ team, folder: own });
  onTestFinished(async () => {
    await plain.close();
    rmSync(own, { recursive: true });
  });
  const countUnread = async (length: number, input: string): Promise<object | undefined> => {
    await Promise.all(Array.from({ length }, async () => (await plain.submit({ input })).result()));
    return (await plain.client.cluster()).unreadTexts;
  };
  expect(await countUnread(20, "who won the football match")).toBeUndefined();
  expect(await countUnread(20, "где моя посылка")).toEqual({ unread: 20, routed: 40 });
  expect(await countUnread(91, "where is my parcel")).toBeUndefined();
});
