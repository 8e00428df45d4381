/** Plays the bank in the test kit, which needs no cluster and skips time. */
import { testConversation } from "triad/testing";
import { expect, test } from "vitest";
import team, { account } from "../team.ts";

async function openBank() {
  const chat = testConversation(team);
  const [ada, bob] = [chat.actor(account, "ada"), chat.actor(account, "bob")];
  await ada.deposit({ euros: 5_000 });
  const readBalances = async () => [(await ada.state()).balance, (await bob.state()).balance];
  return { chat, ada, readBalances };
}

test("a transfer without cover sends nothing", async () => {
  const { chat, readBalances } = await openBank();
  const transfer = chat.actor(account, "bob").transfer({ to: "ada", euros: 1 });
  await expect(transfer).rejects.toThrow("The balance is 0 euros.");
  expect(await readBalances()).toEqual([5_000, 0]);
});

test("a large transfer waits for its approval, and a small one passes it", async () => {
  const { chat, ada, readBalances } = await openBank();
  expect((await ada.send.transfer({ to: "bob", euros: 2_000 })).status).toBe("waiting");
  expect(await ada.transfer({ to: "bob", euros: 10 })).toBe(4_990);
  await chat.answer("yes");
  expect(await readBalances()).toEqual([2_990, 2_010]);
});

test("a standing order pays until it is ended", async () => {
  const { chat, ada, readBalances } = await openBank();
  await ada.setStandingOrder({ to: "bob", euros: 100, every: "1 day" });
  await chat.wait("3 days");
  await ada.endStandingOrder({ to: "bob" });
  await chat.wait("3 days");
  expect(await readBalances()).toEqual([4_700, 300]);
});

test.each([
  ["yes", 4_950],
  ["no", 5_000],
])("the cash machine's answer %s leaves %i euros", async (answer, balance) => {
  const { chat, readBalances } = await openBank();
  await chat.say(JSON.stringify({ account: "ada", euros: 50 }), { to: "cash-machine" });
  expect(await readBalances()).toEqual([4_950, 0]);
  await chat.answer(answer);
  expect(await readBalances()).toEqual([balance, 0]);
});
