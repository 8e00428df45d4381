import { costWords, sumUsage, type TaskRow } from "@triad/protocol/words";
import { expect, test } from "vitest";
import { indentJson } from "../page/indent-json.ts";
import { NO_ROWS, withPage } from "../page/task-rows.ts";
import { formatMinimum } from "../page/tasks/ranking.ts";

test("JSON is indented, and nothing else changes", () => {
  const value = { a: [1, {}, []], b: ' {"x": [1, 2]}\\', c: { d: null } };
  expect(indentJson(JSON.stringify(value))).toBe(JSON.stringify(value, undefined, 2));
  expect(indentJson("[12345678901234567891]")).toBe("[\n  12345678901234567891\n]");
  expect(indentJson("[URGENT] a, b")).toBe("[URGENT] a, b");
});

test.each([
  [[1, 2], "$3.00"],
  [[0, 1, 2], "≥ $3.00"],
  [[0, 0], "unknown cost"],
])("calls that cost %j add up to %s", (costs, words) => {
  const calls = costs.map((costUsd) => ({ tokensIn: 1, tokensOut: 1, costUsd }));
  expect(costWords(calls.reduce(sumUsage))).toBe(words);
});

test("the dearest tasks of all pages stay, and later pages must beat the last one", () => {
  const filter = { status: [], agent: "", q: "", order: "dearest" } as const;
  const createPage = (first: number): TaskRow[] =>
    Array.from(
      { length: 100 },
      (_, n) => ({ task: `${first + 2 * n}`, usage: { costUsd: first + 2 * n } }) as TaskRow,
    );
  const { shown } = [0, 1].reduce(
    (rows, first) => withPage(rows, createPage(first), false, [], filter),
    NO_ROWS,
  );
  expect([shown.length, shown[0]?.task, shown.at(-1)?.task]).toEqual([100, "199", "100"]);
  expect(formatMinimum(shown, "dearest")).toBe("&costUsdMin=100.000000001");
});
