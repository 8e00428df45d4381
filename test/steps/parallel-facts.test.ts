/** No change of a fact is lost in silence. */
import { expect, test } from "vitest";
import { keys } from "../../packages/coordinator/src/rules/state/records/keys.ts";
import { Shop, type ToolTraits } from "./shop.ts";

const add: ToolTraits = {
  changeFacts(facts, item) {
    facts["cart"] = [...((facts["cart"] as string[] | undefined) ?? []), item];
  },
};
const count: ToolTraits = {
  changeFacts(facts) {
    facts["count"] = Number(facts["count"] ?? 0) + 1;
  },
};
const paint: ToolTraits = {
  changeFacts(facts, colour) {
    facts["colour"] = colour;
  },
};

test("parallel additions all count, also after a crash", async () => {
  const shop = new Shop({ add, other: { faults: ["crash"] } });
  await shop.order([["add lamp", "add lamp", "add sofa", "other"]]);
  expect(shop.cluster.facts("chat")).toEqual({ cart: ["lamp", "lamp", "sofa"] });
  expect(shop.lastRequest).not.toContain("could not be joined");
});

test("a waiting round whose records have no call order keeps its changes, and repeats no call", async () => {
  const shop = new Shop({ add, count, confirm: { needsApproval: true } });
  await shop.order([["add bed"]]);
  // Each such call has seen only the cart from before the round, and has added its own item.
  shop.cluster.asSent = (command) => {
    if (command.type !== "EffectDone" || command.outcome.kind !== "returned") return command;
    const { overwritten: _, ...outcome } = command.outcome;
    const cart = outcome.facts?.["cart"] as string[] | undefined;
    const facts = cart && { facts: { cart: ["bed", cart.at(-1) ?? ""] } };
    return { ...command, outcome: { ...outcome, ...facts } };
  };
  await shop.order([["add lamp", "add lamp", "add sofa", "count", "confirm"]]);
  shop.cluster.asSent = (command) => command;
  shop.cluster.lose();
  await shop.answer("confirm");
  expect(shop.cluster.facts("chat")).toEqual({ cart: ["bed", "lamp", "lamp", "sofa"], count: 1 });
  expect(shop.payments).toHaveLength(6);
});

test("of two calls that only set a fact, the later one wins, also if it sets the first value again", async () => {
  const shop = new Shop({ paint, confirm: { needsApproval: true } });
  await shop.order([["paint red"]]);
  await shop.order([["paint blue", "confirm"]]);
  await shop.order([["paint green"], ["paint red"]]);
  await shop.answer("confirm");
  expect(shop.cluster.facts("chat")).toEqual({ colour: "red" });
});

test("a change that has lost to a later message leaves the fact's version and origin unchanged", async () => {
  const shop = new Shop({ paint, confirm: { needsApproval: true } });
  const readColour = (): unknown => shop.cluster.state.get(keys.fact("chat", "colour"));
  await shop.order([["paint blue", "confirm"]]);
  await shop.order([["paint green"]]);
  const before = readColour();
  expect(before).toMatchObject({ value: "green", version: 1 });
  await shop.answer("confirm");
  expect(readColour()).toEqual(before);
});

test("nothing is lost if another message has set a fact back before the call changes it", async () => {
  const shop = new Shop({ paint, paintLater: { ...paint, needsApproval: true } });
  await shop.order([["paint red"]]);
  await shop.order([["paintLater blue"]]);
  await shop.order([["paint green"], ["paint red"]]);
  await shop.answer("paintLater");
  expect(shop.cluster.facts("chat")).toEqual({ colour: "blue" });
  expect(shop.lastRequest).not.toContain("could not be joined");
});

test("a call that is cut off by a crash sees the recorded changes, and leaves no doubt about the next", async () => {
  const shop = new Shop({
    count,
    crash: { ...count, faults: ["crash"] },
    careful: { ...count, onDoubt: "ask" },
  });
  await shop.order([["count", "crash", "careful"]]);
  expect(shop.cluster.facts("chat")).toEqual({ count: 3 });
});
