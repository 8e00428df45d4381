/** What retention and deletions leave of an actor. */
import { defineAgent } from "triad";
import { expect, test } from "vitest";
import { account, defineClerk, openBank } from "./bank.ts";

const TABLES = ["actor", "conv", "fact", "was", "event", "task", "input", "steps", "ctask"];

test("an actor keeps only its state, and goes once that is cleared", async () => {
  const { chat, expire, balanceOf, listKeys } = openBank();
  const ada = chat.actor(account, "ada");
  for (let count = 0; count < 5; count++) await ada.deposit({ euros: 1 });
  await expire();
  expect(TABLES.flatMap(listKeys).map((key) => key.split("/")[0])).toEqual([
    "actor",
    "conv",
    "fact",
  ]);
  expect(await balanceOf("ada")).toBe(5);
  await ada.close();
  await expire();
  expect(TABLES.flatMap(listKeys)).toEqual([]);
});

test("a deleted actor begins anew at once", async () => {
  const { chat, apply, find } = openBank();
  await chat.actor(account, "ada").deposit({ euros: 5 });
  await apply({ type: "ForgetConversation", conversation: find("account", "ada")?.id ?? "" });
  expect(await chat.actor(account, "ada").deposit({ euros: 1 })).toBe(1);
});

test("deleting a caller or a user removes their messages, and spares the actor", async () => {
  const clerk = defineClerk(async (turn) => {
    turn.actor(account, "shared").send.deposit({ euros: 1 });
    await turn.actor(account, "shared").deposit({ euros: 2 });
  });
  const { chat, leader, forget, find, balanceOf, listKeys } = openBank([clerk]);
  const { task } = await chat.say("go", { user: "ada" });
  const { conversation } = leader.task(task);
  chat.beginAnother();
  await chat.say("go", { user: "bob" });
  const id = find("account", "shared")?.id ?? "";
  const listUsers = () =>
    leader.state.conversationTasks(id).map((one) => leader.task(one.task).user);

  await forget(conversation);
  expect(listUsers()).toEqual(["ada", "bob", "bob"]);
  await forget(id, "ada");
  expect([listUsers(), await balanceOf("shared")]).toEqual([["bob", "bob"], 6]);
  expect(listKeys("wrote").filter((key) => key.endsWith(id))).toEqual([]);
});

test("a message can be undone although its caller has waited beyond the retention", async () => {
  const clerk = defineClerk(async (turn) => {
    await turn.actor(account, "ada").withdraw({ euros: 3 });
    await turn.ask("Go on?");
  });
  const { chat, apply, expire, balanceOf, listKeys } = openBank([clerk]);
  await chat.actor(account, "ada").deposit({ euros: 5 });
  const { task } = await chat.say("go");
  await expire();
  await apply({ type: "EndTask", task, status: "cancelled", assign: [] });
  expect(await balanceOf("ada")).toBe(5);
  await expire();
  expect(listKeys("task")).toEqual([]);
});

test("an agent with instructions drops the events that its summary covers, and remembers", async () => {
  const concierge = defineAgent({ name: "concierge", instructions: "Help.", contextTokens: 2_000 });
  const { chat, expire, forget, find, listKeys } = openBank([concierge], {
    model: () => "Rex is the dog.",
  });
  const counts: number[] = [];
  for (let day = 0; day < 40; day++) {
    await chat.actor(concierge, "ada").ask(`Day ${day}: ${"bees and birds ".repeat(60)}`);
    await expire();
    counts.push(listKeys("event").length);
  }
  expect(Math.max(...counts.slice(20))).toBeLessThanOrEqual(Math.max(...counts.slice(0, 20)));
  expect(JSON.stringify(chat.modelRequests.at(-1)?.messages)).toContain("A summary of the earlier");
  await forget(find("concierge", "ada")?.id ?? "");
  expect(TABLES.flatMap(listKeys)).toEqual([]);
});

test("deleting a user's messages from a shared conversation removes only that user's timers", async () => {
  const clerk = defineClerk((turn) => turn.setTimer(turn.input, { startAt: "1h" }));
  const { chat, leader, forget, listKeys } = openBank([clerk]);
  await chat.say("ada", { user: "ada" });
  const { conversation } = leader.task((await chat.say("bob", { user: "bob" })).task);
  await forget(conversation, "ada");
  expect(listKeys("timer")).toEqual([`timer/${conversation}/bob`]);
});

test("thousands of messages to an actor that the team has lost fail one by one", async () => {
  const clerk = defineClerk((turn) => {
    for (let n = 0; n < 100; n++) turn.actor(account, "ada").send.deposit({ euros: 1 });
  });
  const { chat, cluster, leader } = openBank([clerk]);
  const { task } = await chat.actor(account, "ada").send.ping({ path: [], signal: "never" });
  for (let count = 0; count < 20; count++) await chat.say("go");
  leader.edit(({ tx }) => tx.remove("agent/account"));
  leader.demand({ type: "EndTask", task, status: "cancelled", assign: [] });
  for (let open = 2_000; open > 0; open--) {
    const next = leader.state.get(
      `ctask/${leader.task(task).conversation}/${String(2_002 - open).padStart(16, "0")}`,
    );
    leader.demand({ type: "StartTask", task: next?.task ?? "", assign: [] });
  }
  await cluster.quiet();
  expect([leader.openTasks(), leader.state.meta().ended.failed]).toEqual([[], 2_000]);
});
