/** A run's tree shows each time that a call was made, whatever made the step call it again. */
import { expandTries } from "@triad/protocol/internal";
import type { TreeRow } from "@triad/protocol/words";
import type { Turn } from "triad";
import { expect, test } from "vitest";
import { readRunTree } from "../../packages/coordinator/src/api/views/run-tree/run-tree.ts";
import { failAtFirst, runEffect, runJob } from "./failing-calls.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

const listCalls = (rows: readonly TreeRow[]): readonly string[] =>
  expandTries(rows)
    .filter(({ effect }) => effect !== undefined)
    .map(({ name, state, text }) => `${name}: ${state} ${text}`.trim());

test("in further attempts, and counts each failure once", async () => {
  const { rows } = await runEffect(failAtFirst(new TypeError("a bug"), 2).call);
  expect(listCalls(rows)).toEqual(["pay: done {}", "try 1: failed a bug", "try 2: failed a bug"]);
  expect(rows[0]?.failures).toBe(2);
});

test("in retries and further attempts together, in their order", async () => {
  const busy = Object.assign(new Error("busy"), { status: 503 });
  const errors = [busy, new TypeError("a bug"), busy];
  const { rows } = await runEffect(() => {
    if (errors.length > 0) throw errors.shift();
  });
  const expected = [
    "pay: done {}",
    "try 1: failed busy",
    "try 2: failed a bug",
    "try 3: failed busy",
  ];
  expect(listCalls(rows)).toEqual(expected);

  // A test skips the backoff, so the first two tries may end in the same millisecond.
  const endMs = rows.find(({ text }) => text === "busy")!.endMs!;
  const tiedRows = rows.map(({ earlierTries, ...row }) =>
    earlierTries ? { ...row, earlierTries: earlierTries.map((one) => ({ ...one, endMs })) } : row,
  );
  expect(listCalls(tiedRows)).toEqual(expected);
});

test("after a person has allowed a repeat", async () => {
  const { call, keys } = failAtFirst(new Error("The line broke"), 1);
  const step = async (turn: Turn) =>
    turn.finish({ output: await turn.effect("pay", {}, call, { onDoubt: "ask" }) });
  const cluster = new SmallCluster(teamOf(["job"], step));
  cluster.open("task", "Go.");
  await cluster.settle("task");
  cluster.decide(cluster.questions()[0]!, { kind: "repeat" });
  await cluster.settle("task");
  const { rows } = await readRunTree(cluster.state, cluster.task("task"), async () => "", 0);
  expect(keys).toHaveLength(2);
  expect(listCalls(rows)).toEqual(["pay: done {}", "try 1: unknown The line broke"]);
});

test("but not for a replay that reuses the result", async () => {
  const { rows } = await runJob(async (turn) => {
    await turn.effect("pay", {}, () => "paid");
    if (turn.attempt < 3) throw new Error("The mail server is down");
  });
  expect(listCalls(rows)).toEqual(["pay: done {}"]);
});
