/** The time axis and the folds of a run's tree. */
import { linkRows, listLines } from "@triad/protocol/internal";
import type { TreeRow } from "@triad/protocol/words";
import { expect, it } from "vitest";
import { createAxis } from "../page/tree/time-axis.ts";

const DAY_MS = 86_400_000;

function createRow(
  kind: TreeRow["kind"],
  startMs: number,
  endMs: number,
  more: Partial<TreeRow> = {},
): TreeRow {
  const place = { task: "t", step: 1, member: 0, depth: kind === "task" ? 0 : 1 };
  return { ...place, kind, name: kind, text: "", state: "done", startMs, endMs, ...more };
}

it("draws calls to scale, and shrinks a day's wait for a person", () => {
  const { locate, waits } = createAxis(
    [
      createRow("task", 0, DAY_MS + 14_000),
      createRow("model", 0, 400),
      createRow("question", 400, DAY_MS),
      createRow("tool", DAY_MS, DAY_MS + 14_000),
    ],
    0,
  );
  expect((1 - locate(DAY_MS)) / locate(400)).toBeCloseTo(35);
  expect(waits).toMatchObject([{ ms: DAY_MS - 400, width: 0.12 }]);
});

it("shrinks the time between messages, but neither a step's own code nor a wait beside work", () => {
  const { waits } = createAxis(
    [
      createRow("task", 0, 60_000),
      createRow("wait", 0, 20_000),
      createRow("tool", 0, 20_000),
      createRow("task", DAY_MS, DAY_MS + 10),
    ],
    0,
  );
  expect(waits.map(({ ms }) => ms)).toEqual([DAY_MS - 60_000]);
});

it("folds 10,000 calls around the failed one and the chosen one, and loses none", () => {
  const usage = { tokensIn: 1, tokensOut: 0, costUsd: 0 };
  const calls = Array.from({ length: 10_000 }, (_, i) =>
    createRow("tool", i, i + 1, {
      name: `${i}`,
      effect: i + 1,
      usage,
      ...(i === 7_000 && { failures: 1 }),
    }),
  );
  const branches = linkRows([createRow("task", 0, 10_000), ...calls]);
  const lines = listLines(branches, new Map(), branches[101]);
  expect(lines.slice(5).map(({ row }) => row.name)).toEqual([
    "4",
    "95 more",
    "100",
    "6,899 more",
    "7000",
    "2,998 more",
    "9999",
  ]);
  expect(lines.reduce((sum, { row }) => sum + (row.usage?.tokensIn ?? 0), 0)).toBe(10_000);
  expect(listLines(branches, new Map(lines.map(({ key }) => [key, true])))).toHaveLength(10_001);
});
