/** One approval allows one try, and a model reads the true state of each call. */
import { beforeEach, describe, expect, test } from "vitest";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import { Shop } from "./shop.ts";

beforeEach(() => virtualTime()[Symbol.dispose]);

const APPROVED = { needsApproval: true } as const;
const ensemble = (aggregate: string) => ({
  strategy: { kind: "ensemble", agents: 2, aggregate },
  requires: { help: 1 },
});

describe.each(["crash", "timeout"] as const)("after a %s, an approved call", (fault) => {
  const forms = [
    ["that the model repeats", { once: true }, [["pay"], ["pay"]]],
    ["that fails its step", { onError: "fail" }, [["pay"]]],
    ["with an effect inside", { effect: false }, [["pay"]]],
  ] as const;

  test.each(forms)("%s needs a yes for each try, and keeps its key", async (_, options, rounds) => {
    const shop = new Shop({ pay: { ...APPROVED, ...options, faults: [fault] } });
    const task = await shop.order(rounds);
    await shop.answer("pay");
    const [key] = shop.getKeys("pay");
    expect(shop.getKeys("pay")).toEqual([key]);
    await shop.answer("outcome unknown");
    expect(shop.getKeys("pay")).toEqual([key, key]);
    expect(shop.cluster.task(task).status).toBe("completed");
  });

  test.each(forms)("%s stays unknown after a no", async (_, options, rounds) => {
    const shop = new Shop({ pay: { ...APPROVED, ...options, faults: [fault] } });
    await shop.order(rounds);
    await shop.answer("pay");
    await shop.answer("pay", "no");
    expect(shop.payments).toHaveLength(1);
    expect(shop.lastRequest).toContain("The outcome is unknown");
  });

  test.each([{ onDoubt: "sameKey" }, { readOnly: true }])("with %j is repeated", async (option) => {
    const shop = new Shop({ pay: { ...APPROVED, ...option, faults: [fault] } });
    await shop.order([["pay"]]);
    await shop.answer("pay");
    expect([shop.payments.length, shop.cluster.questions()]).toEqual([2, []]);
  });
});

test("the approval of another try shows the call, and takes no other arguments", async () => {
  const shop = new Shop({ pay: { ...APPROVED, onError: "fail", faults: ["crash"] } });
  await shop.order([["pay"]]);
  const [first] = shop.cluster.questions();
  await shop.answer("pay");
  const [second] = shop.cluster.questions();
  expect(second?.tool).toMatchObject({ name: "pay", arguments: first?.tool?.arguments });
  expect(second?.tool?.schema).toEqual({ const: first?.tool?.arguments });
});

test("an open approval warns of an equal call while that is running", async () => {
  const texts: string[] = [];
  const readQuestions = (): void =>
    void texts.push(...shop.cluster.questions().map(({ text }) => text));
  const shop: Shop = new Shop({ pay: { ...APPROVED, changeFacts: readQuestions } });
  await shop.order([["pay"]]);
  await shop.order([["pay"]]);
  await shop.answer("pay");
  expect(texts).toEqual([expect.stringContaining("begun")]);
});

test("a lost answer inside a tool reads as unknown, and its repeat keeps the key", async () => {
  const shop = new Shop({ pay: { effect: false, faults: ["timeout", "timeout"] } });
  await shop.order([["pay"], ["pay"]]);
  expect([shop.payments.length, new Set(shop.getKeys("pay")).size]).toEqual([3, 1]);
  expect(shop.lastRequest).toContain("The outcome is unknown");
});

test("an approval shows an earlier result with a date as JSON", async () => {
  const shop = new Shop({ pay: { ...APPROVED, execute: () => ({ total: 42, at: new Date(0) }) } });
  await shop.order([["pay"], ["pay"]]);
  await shop.answer("pay");
  expect(shop.cluster.questions()[0]?.text).toContain(
    '{"total":42,"at":"1970-01-01T00:00:00.000Z"}',
  );
});

test("a call reads as undone only when it is, and each change is told once", async () => {
  const shop = new Shop({
    card: { hasUndo: true },
    seat: { hasUndo: true, faults: ["timeout"] },
    confirm: APPROVED,
  });
  await shop.cancel(await shop.order([["card"], ["seat"], ["confirm"]]));
  await shop.order([]);
  expect(shop.undone).toEqual(["receipt of card"]);
  expect(shop.lastRequest).not.toMatch(/The use of seat[^}]*\}. This was undone|goes on by itself/);
  await shop.order([]);
  await shop.answer("seat");
  await shop.order([]);
  expect(shop.undone).toEqual(["receipt of card"]);
  expect(
    shop.lastRequest.match(/(?<=The use of card[^}]*\}. )(is being|This was) undone/g),
  ).toEqual(["This was undone"]);
});

test("the model learns what a called agent has paid between two waits", async () => {
  const shop = new Shop({ first: APPROVED, pay: {}, second: APPROVED });
  await shop.order([[{ clerk: [["first"], ["pay"], ["second"]] }]]);
  await shop.order([]);
  await shop.answer("first");
  await shop.order([]);
  expect(shop.lastRequest).toContain("first (done), pay (done), second (not called yet)");
  expect(shop.lastRequest).not.toContain("receipt");
});

describe("a call that two agents share through `once`", () => {
  async function share(reuserEnd: readonly (readonly string[])[]) {
    const shop = new Shop({
      book: { once: true, hasUndo: true },
      maker: APPROVED,
      reuser: APPROVED,
      last: APPROVED,
    });
    const maker = { clerk: [["book"], ["maker"], ["fail"]] };
    const task = await shop.order([
      [maker, { clerk: [["reuser"], ["book"], ...reuserEnd] }],
      ["last"],
    ]);
    await shop.answer("reuser");
    await shop.answer("maker");
    expect([shop.getKeys("book").length, shop.undone]).toEqual([1, []]);
    return { shop, task };
  }

  test("stays if its maker fails, and is undone once if the caller is cancelled", async () => {
    const { shop, task } = await share([]);
    await shop.cancel(task);
    expect(shop.undone).toEqual(["receipt of book"]);
  });

  test("is undone when the other agent fails too", async () => {
    const { shop } = await share([["last"], ["fail"]]);
    await shop.answer("last");
    expect(shop.undone).toEqual(["receipt of book"]);
  });
});

test("an ensemble that completes keeps the work of its stopped member's clerk", async () => {
  const shop = new Shop({ book: { hasUndo: true }, confirm: APPROVED });
  const task = await shop.order([[{ clerk: [["book"], ["confirm"]] }]], ensemble("first"));
  await shop.answer("confirm");
  expect([shop.cluster.task(task).status, shop.undone, shop.cluster.questions()]).toEqual([
    "completed",
    [],
    [],
  ]);
});

test("the conversation goes on while the last member of an ensemble waits", async () => {
  const shop = new Shop({ confirm: APPROVED });
  await shop.order([["confirm"]], ensemble("majority"));
  await shop.answer("confirm");
  expect(shop.cluster.task(await shop.order([])).status).toBe("completed");
  expect(shop.cluster.questions()).toHaveLength(1);
});

test.each([
  ["has", []],
  ["lacks", [() => undefined]],
])("a note %s the reason for a denial, with the guardrails %j", async (verb, guardrails) => {
  const byUser = { ...APPROVED, answeredBy: "anyone" } as const;
  const shop = new Shop({ pay: byUser, send: byUser }, { guardrails });
  const task = await shop.order([["pay", "send"]]);
  await shop.answer("pay", { no: "my own words" });
  await shop.cancel(task);
  await shop.order([]);
  expect(shop.lastRequest).toContain("The answer was");
  expect(shop.lastRequest.includes("my own words")).toBe(verb === "has");
});
