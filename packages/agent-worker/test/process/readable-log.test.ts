/** How `triad dev` shows a step's log. */
import { expect, test } from "vitest";
import { readableLine } from "../../src/process/threads/readable-log.ts";

test("a readable log line has the agent, the message and the line of the team's source, without control characters", () => {
  const stack = [
    "TypeError: no price",
    "    at parse (file:///shop/node_modules/zod/index.js:1:1)",
    "    at priceOf (file:///shop/a%20b/team.ts:2:73)",
    "    at Object.step (file:///shop/team.ts:4:175)",
  ].join("\n");
  expect(
    readableLine(
      JSON.stringify({ agent: "seller", msg: "the attempt failed: no price", stack }),
      "/shop",
    ),
  ).toBe("seller: the attempt failed: no price\n  at a b/team.ts:2 (priceOf)\n");
  expect(readableLine(JSON.stringify({ msg: "loaded\u001b[2J" }), "/shop")).not.toContain("\u001b");
});
