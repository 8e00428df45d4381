import { expect, test } from "vitest";
import { endOfTurn } from "../../src/adapters/end-of-turn.ts";

test("callbacks of endOfTurn run together in order, before any microtask, and nested ones in the next turn", async () => {
  const order: string[] = [];
  await new Promise<void>((resolve) => {
    endOfTurn(() => {
      order.push("first");
      queueMicrotask(() => order.push("microtask"));
      endOfTurn(() => {
        order.push("next turn");
        resolve();
      });
    });
    endOfTurn(() => order.push("second"));
  });
  expect(order).toEqual(["first", "second", "microtask", "next turn"]);
});
