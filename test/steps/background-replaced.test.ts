/** A task cancels one background task and starts another, and then does not complete. */
import { defineAgent, defineTool, NonRetryableError, type Turn } from "triad";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { call, openBank } from "./actors/bank.ts";
import { defineDeskTeam, listTasks } from "./background-cluster.ts";
import { SmallCluster } from "./small-cluster.ts";

/** "go" starts the first task. Each later message cancels the newest one, and may start another. */
async function openReminders(work?: (turn: Turn) => unknown, context?: string) {
  let isBroken = true;
  const started: string[] = [];
  const desk = async (turn: Turn): Promise<void> => {
    const { input } = turn;
    if (input !== "go")
      await turn.cancel(
        await turn.effect("find", {}, () => started.at(-1) ?? "", { readOnly: true }),
      );
    if (input !== "drop") {
      const id = await turn.start("worker", {
        input,
        ...(work === undefined && { startAt: "1d" }),
      });
      if (!started.includes(id)) started.push(id);
    }
    if (input === "go") return;
    await turn.waitFor(`end ${input}`);
    if (isBroken) throw new NonRetryableError("broken");
  };
  const cluster = new SmallCluster(defineDeskTeam(desk, work));
  cluster.open("go", "go", { conversation: "chat", user: "ada", ...(context && { context }) });
  await cluster.rest();
  const listOpen = (): readonly unknown[] =>
    listTasks(cluster, "started")
      .filter(({ phase }) => phase !== "ended")
      .map(({ id }) => cluster.state.input(id)?.input)
      .sort();
  const rest = async (): Promise<readonly unknown[]> => {
    await cluster.rest();
    return listOpen();
  };
  return {
    cluster,
    rest,
    fix: () => (isBroken = false),
    findTask: (input: string): string =>
      listTasks(cluster, "started").find(({ id }) => cluster.state.input(id)?.input === input)
        ?.id ?? "",
    readLastNote: () =>
      cluster.events("chat").findLast(({ text }) => text.startsWith("These"))?.text,
    say(input: string) {
      cluster.open(input, input, { conversation: "chat", user: "ada", to: "desk" });
      return rest();
    },
    stop(task: string) {
      cluster.apply({ type: "EndTask", task, status: "cancelled", assign: [] });
      return rest();
    },
    end(task: string) {
      cluster.signal(`end ${task}`);
      return rest();
    },
    retry(task: string, request = "1") {
      cluster.apply({ type: "RetryTask", task, request, assign: [] });
      return rest();
    },
  };
}

describe("a background task that another has replaced", () => {
  test("comes back at Stop with its start time, and the model is told", async () => {
    const { cluster, say, stop, findTask, readLastNote } = await openReminders();
    const { startAt } = cluster.task(findTask("go"));
    expect([await say("move"), await stop("move")]).toEqual([["move"], ["go"]]);
    expect(cluster.task(findTask("go"))).toMatchObject({ status: "queued", startAt });
    expect(readLastNote()).toBe(
      `These background tasks are cancelled, and send no result: ${findTask("move")}\n` +
        `These background tasks are running again: ${findTask("go")}`,
    );
  });

  test("comes back at each failure, and is cancelled again by each retry", async () => {
    const { cluster, say, end, retry, fix, findTask, readLastNote } = await openReminders();
    await say("move");
    expect([await end("move"), await retry("move")]).toEqual([["go"], ["go"]]);
    fix();
    expect(await retry("move", "2")).toEqual(["move"]);
    expect(cluster.task("move").status).toBe("completed");
    expect(readLastNote()).toContain(`are cancelled, and send no result: ${findTask("go")}`);
    expect(listTasks(cluster, "report")).toEqual([]);
  });

  test("stays cancelled if nothing was started", async () => {
    const { say, end, retry } = await openReminders();
    expect([await say("drop"), await end("drop"), await retry("drop")]).toEqual([[], [], []]);
  });

  test("stays cancelled if its replacement has completed", async () => {
    const { say, stop } = await openReminders((turn) => turn.input === "go" && turn.waitFor("x"));
    expect([await say("move"), await stop("move")]).toEqual([[], []]);
  });

  test("stays cancelled if an operator has cancelled it too", async () => {
    const { say, stop, findTask } = await openReminders();
    await say("move");
    await stop(findTask("go"));
    expect(await stop("move")).toEqual([]);
  });

  test("stays cancelled if it had a runtimeContext, and its replacement has none", async () => {
    const { say, stop, readLastNote } = await openReminders(undefined, "sealed");
    await say("move");
    expect(await stop("move")).toEqual([]);
    expect(readLastNote()).not.toContain("running again");
  });

  test("is cancelled through the id of its replacement, and can come back once more", async () => {
    const { say, stop, end, retry, fix } = await openReminders();
    await say("move");
    await end("move");
    expect([await say("again"), await stop("again")]).toEqual([["again"], ["go"]]);
    fix();
    expect([await retry("move"), await say("drop")]).toEqual([["go"], []]);
  });

  test.each(["go", "inner"])("comes back after the slow undo of %s", async (slow) => {
    const undo = Promise.withResolvers<void>();
    const { cluster, rest } = await openReminders(async (turn) => {
      await turn.effect("book", {}, () => 1, { undo: () => turn.input === slow && undo.promise });
      if (turn.input === "go") await turn.start("worker", { input: "inner" });
      await turn.waitFor("never");
    });
    cluster.open("move", "move", { conversation: "chat", user: "ada", to: "desk" });
    await expect.poll(() => cluster.task("move").status).toBe("waiting");
    cluster.apply({ type: "EndTask", task: "move", status: "cancelled", assign: [] });
    undo.resolve();
    expect(await rest()).toEqual(["go", "inner"]);
  });
});

test("a tool that keeps the reminder's id in a fact has one reminder at each point", async () => {
  const remind = defineTool({
    description: "Sets the reminder, or moves it.",
    inputSchema: z.object({ startAt: z.string() }),
    async execute({ startAt }, { turn, facts }) {
      if (facts["reminder"]) await turn.cancel(String(facts["reminder"]));
      facts["reminder"] = await turn.start("timer", { input: startAt, startAt });
    },
  });
  const confirm = defineTool({
    description: "Waits for a person.",
    inputSchema: z.object({}),
    needsApproval: true,
    execute: () => "ok",
  });
  const move = (startAt: string) => call("remind", { startAt });
  const { chat, leader } = openBank(
    [
      defineAgent({ name: "secretary", instructions: "Help.", tools: { remind, confirm } }),
      defineAgent({ name: "timer", internal: true, step: (turn) => turn.finish() }),
    ],
    { model: [move("1h"), "Set.", move("2h"), call("confirm"), move("3h"), "Moved."] },
  );
  const listReminders = (): readonly unknown[] =>
    leader.openTasks().map(({ id }) => leader.state.input(id)?.input);
  await chat.say("Remind me.");
  await chat.say("Make it two hours.");
  await chat.cancel();
  expect(listReminders()).toEqual(["1h"]);
  await chat.say("Make it three hours.");
  expect(listReminders()).toEqual(["3h"]);
});
