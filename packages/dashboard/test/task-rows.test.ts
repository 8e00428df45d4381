/**
 * Tests the rows of the task list: none moves under the mouse, none is shown twice, and only a
 * limited number is drawn.
 */
import type { TaskRow } from "@triad/protocol/words";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  bufferUpdates,
  fits,
  NO_ROWS,
  type Rows,
  showNewTasks,
  withPage,
  withUpdates,
} from "../page/task-rows.ts";
import { windowOf } from "../page/virtual-rows.ts";

const ALL = { status: [], agent: "", q: "" };
const rowOf = (n: number, status: TaskRow["status"] = "running"): TaskRow => ({
  task: `t-${n}`,
  conversation: `c-${n}`,
  status,
  queued: false,
  input: `input ${n}`,
  firstAgent: "a",
  lastAgent: "b",
  steps: 0,
  handoffs: 0,
  openedAt: new Date(n * 1000).toISOString(),
});
/** A list whose only page is complete. */
const listOf = (rows: readonly TaskRow[]): Rows => withPage(NO_ROWS, rows, true, [], ALL);
const ids = (rows: readonly TaskRow[]): readonly string[] => rows.map(({ task }) => task);

describe("the rows of the task list", () => {
  it("change in place after news, and new tasks are held back until the user wants them", () => {
    const some = fc.uniqueArray(fc.nat(30), { maxLength: 15 });
    fc.assert(
      fc.property(some, some, (shown, news) => {
        const before = listOf(shown.map((n) => rowOf(n)));
        const after = withUpdates(
          before,
          news.map((n) => rowOf(n, "completed")),
          ALL,
        );
        expect(ids(after.shown)).toEqual(ids(before.shown));
        for (const row of after.shown)
          expect(row.status).toBe(
            news.includes(Number(row.task.slice(2))) ? "completed" : "running",
          );
        expect([...ids(after.waiting)].sort()).toEqual(
          news
            .filter((n) => !shown.includes(n))
            .map((n) => `t-${n}`)
            .sort(),
        );
        const all = showNewTasks(after);
        expect(new Set(ids(all.shown)).size).toBe(all.shown.length);
        expect(all.waiting).toEqual([]);
      }),
    );
  });

  it("contain no task twice after another page was loaded", () => {
    const rows = withUpdates(listOf([rowOf(1)]), [rowOf(3)], ALL);
    expect(ids(withPage(rows, [rowOf(1), rowOf(2), rowOf(3)], true, [], ALL).shown)).toEqual([
      "t-1",
      "t-2",
    ]);
  });

  it("keep news that arrived while a page was being loaded", () => {
    const heard = bufferUpdates(new Map([["t-1", rowOf(1)]]), [rowOf(1, "completed"), rowOf(9)]);
    const rows = withPage(NO_ROWS, [rowOf(2), rowOf(1)], true, [...heard.values()], ALL);
    expect(rows.shown.map(({ status }) => status)).toEqual(["running", "completed"]);
    expect(ids(rows.waiting)).toEqual(["t-9"]);
  });

  it("don't count a task as new that belongs to a page which is not loaded yet", () => {
    const first = withPage(NO_ROWS, [rowOf(9), rowOf(8)], false, [], ALL);
    const ended = { ...rowOf(3, "failed"), endedAt: new Date(50_000).toISOString() };
    expect(ids(withUpdates(first, [rowOf(2), rowOf(10), ended], ALL).waiting)).toEqual(["t-10"]);
    const among = withPage(
      first,
      [{ ...ended, task: "t-0", endedAt: new Date(40_000).toISOString() }],
      false,
      [],
      ALL,
    );
    expect(
      ids(
        withUpdates(
          among,
          [ended, { ...ended, task: "t-4", endedAt: new Date(30_000).toISOString() }],
          ALL,
        ).waiting,
      ),
    ).toEqual(["t-3"]);
  });

  it("are marked as incomplete if there are more than the list can hold", () => {
    const many = Array.from({ length: 501 }, (_, n) => rowOf(n));
    expect(withUpdates(listOf([]), many.slice(1), ALL)).toMatchObject({
      isBehind: false,
      waiting: { length: 500 },
    });
    expect(showNewTasks(withUpdates(listOf([]), many, ALL))).toMatchObject({
      isBehind: true,
      shown: { length: 500 },
    });
    expect(
      withPage(NO_ROWS, [], true, [...bufferUpdates(new Map(), many).values()], ALL).isBehind,
    ).toBe(true);
  });

  it("are filtered by status, by first or last agent, and by text", () => {
    expect(fits(rowOf(1), { status: ["failed"], agent: "", q: "" })).toBe(false);
    expect(fits(rowOf(1), { status: ["running"], agent: "b", q: "INPUT 1" })).toBe(true);
    expect(fits(rowOf(1), { ...ALL, agent: "c" })).toBe(false);
  });
});

describe("the visible part of the task list", () => {
  it("includes all rows in sight and a limited number around them, and keeps the list's height", () => {
    fc.assert(
      fc.property(
        fc.nat(10_000),
        fc.integer({ min: 10, max: 100 }),
        fc.nat(1_000_000),
        fc.integer({ min: 0, max: 2_000 }),
        (count, row, scrolled, height) => {
          const { first, end, roomAbove, roomBelow } = windowOf(count, row, scrolled, height);
          expect(roomAbove + (end - first) * row + roomBelow).toBe(count * row);
          expect(end - first).toBeLessThanOrEqual(Math.ceil(height / row) + 18);
          for (const at of [scrolled, scrolled + height - 1]) {
            const place = Math.floor(at / row);
            if (place >= 0 && place < count && height > 0)
              expect(place >= first && place < end).toBe(true);
          }
        },
      ),
    );
  });
});
