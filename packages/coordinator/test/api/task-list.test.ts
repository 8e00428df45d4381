/**
 * Paging through tasks: every task appears once and in order, whatever the page size. Also tests
 * the filters and the limit of work per page.
 */
import { idIn, type TaskListView, TriadError } from "@triad/protocol";
import fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import type { TaskListQuery } from "../../src/api/reads/api.ts";
import { TaskList } from "../../src/api/reads/task-list.ts";
import { LiveIndex } from "../../src/leader/live/live-index.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import { finished, openTask, pick, registerTeam, registerWorker } from "../state/memory-state.ts";
import { ObservedState, turnsOf } from "./observed-state.ts";

/** Opens tasks at the given times. Those with an end are cancelled then. */
function stateOf(
  tasks: readonly { readonly openedAt: number; readonly endsAfter: number | undefined }[],
): ObservedState {
  const state = new ObservedState();
  state.one(registerTeam(), 1);
  const moves = tasks.flatMap(({ openedAt, endsAfter }, i) => [
    {
      at: 10 + openedAt,
      run: () => state.one(openTask(`t-${i}`, { input: `number ${i}` }), 10 + openedAt),
    },
    ...(endsAfter === undefined
      ? []
      : [
          {
            at: 10 + openedAt + endsAfter,
            run: () =>
              state.one(
                {
                  type: "EndTask",
                  task: `t-${i}`,
                  status: "cancelled",
                  error: { code: "TRIAD_CANCELLED", message: "" },
                  assign: [],
                },
                10 + openedAt + endsAfter,
              ),
          },
        ]),
  ]);
  for (const { run } of moves.sort((a, b) => a.at - b.at)) run();
  return state;
}

async function everyPage(list: TaskList, query: TaskListQuery): Promise<readonly string[]> {
  const found: string[] = [];
  let after: string | undefined;
  do {
    const page = await list.page(after === undefined ? query : { ...query, after });
    expect(page.tasks.length).toBeLessThanOrEqual(query.limit);
    found.push(...page.tasks.map(({ task }) => task));
    after = page.next;
  } while (after !== undefined);
  return found;
}

describe("the task list", () => {
  it("returns every task once: open ones by their start, then ended ones by their end, newest first", async () => {
    const one = fc.record({
      openedAt: fc.nat(60),
      endsAfter: fc.option(fc.integer({ min: 1, max: 30 }), { nil: undefined }),
    });
    await fc.assert(
      fc.asyncProperty(
        fc.array(one, { maxLength: 25 }),
        fc.integer({ min: 1, max: 9 }),
        async (tasks, limit) => {
          const state = stateOf(tasks);
          const found = await everyPage(new TaskList(state, LiveIndex.of(state), async () => ""), {
            limit,
          });
          expect([...found].sort()).toEqual(tasks.map((_, i) => `t-${i}`).sort());
          const recordOf = (id: string) => {
            const record = state.tx.task(id);
            if (record === undefined) throw new Error(`no ${id}`);
            return record;
          };
          const order = found
            .map(recordOf)
            .map((task) => ({ open: task.phase !== "ended", at: task.endedAt ?? task.openedAt }));
          for (const [i, { open, at }] of order.entries()) {
            const next = order[i + 1];
            if (next === undefined) continue;
            expect(open || !next.open).toBe(true);
            if (open === next.open) expect(at).toBeGreaterThanOrEqual(next.at);
          }
        },
      ),
      { numRuns: 60 },
    );
  });

  it("finds tasks by status, agent, text and time, and shows the error of an ended task", async () => {
    const state = stateOf([
      { openedAt: 0, endsAfter: 5 },
      { openedAt: 1, endsAfter: undefined },
      { openedAt: 2, endsAfter: undefined },
    ]);
    const list = new TaskList(state, LiveIndex.of(state), async () => "");
    const ids = async (query: Partial<TaskListQuery>) =>
      (await list.page({ limit: 10, ...query })).tasks.map(({ task }) => task);
    expect(await ids({ status: ["cancelled"] })).toEqual(["t-0"]);
    expect(await ids({ status: ["running", "waiting"] })).toEqual(["t-2", "t-1"]);
    expect(await ids({ q: "NUMBER 1" })).toEqual(["t-1"]);
    expect(await ids({ q: "conversation-of-t-2" })).toEqual(["t-2"]);
    expect(await ids({ q: "triad_cancelled" })).toEqual(["t-0"]);
    expect(await ids({ agent: "nobody" })).toEqual([]);
    expect([
      await ids({ from: 11 }),
      await ids({ from: 11, to: 11 }),
      await ids({ to: 10 }),
    ]).toEqual([["t-2", "t-1"], ["t-1"], ["t-0"]]);
    const [row] = (await list.page({ limit: 10, status: ["cancelled"] })).tasks;
    expect(row).toMatchObject({
      status: "cancelled",
      error: { code: "TRIAD_CANCELLED" },
      steps: 0,
      input: "number 0",
    });
  });

  it("finds tasks by their output, and by facts that were given or set", async () => {
    const state = new ObservedState();
    state.apply([registerTeam(), registerWorker("w1", "b1")], 1);
    state.one(
      openTask("t-0", {
        facts: { order: "BK-20931" },
        assign: [pick(state, "t-0", 1, "alice", "w1")],
      }),
      10,
    );
    state.one(
      finished(state, "t-0", {
        output: "Refunded.",
        facts: { refund: { id: "rf_5066" } },
        next: { kind: "finish" },
        assign: [],
      }),
      20,
    );
    const list = new TaskList(state, LiveIndex.of(state), async () => "");
    for (const [q, found] of [
      ["refunded", 1],
      ["bk-20931", 1],
      ["rf_5066", 1],
      ["rf_5067", 0],
    ] as const)
      expect((await list.page({ limit: 10, q })).tasks, q).toHaveLength(found);
  });

  it("reads a limited number of tasks per page, and continues after them", async () => {
    const state = stateOf(
      Array.from({ length: 60 }, (_, i) => ({ openedAt: i, endsAfter: i < 20 ? undefined : 1 })),
    );
    const list = new TaskList(state, LiveIndex.of(state), async () => "", 8);
    state.gets = 0;
    const first = await list.page({ limit: 5, q: "nothing says this" });
    expect(first.tasks).toEqual([]);
    expect(first.next).toBeDefined();
    expect(state.gets).toBeLessThanOrEqual(8 * 2 + 1);
    const oldest = await everyPage(list, { limit: 5, q: "number 0" });
    expect(oldest).toEqual(["t-0"]);
  });

  /** An index with tens of thousands of open tasks. */
  function manyOpen() {
    const state = new ObservedState();
    state.one(registerTeam(), 1);
    state.one(openTask("t-0"), 10);
    const one = state.tx.task("t-0");
    if (one === undefined) throw new Error("no task");
    const tasks = new Map(
      Array.from({ length: 20_000 }, (_, i) => [
        `t-${i}`,
        { ...one, id: `t-${i}`, openedAt: (i * 7_919) % 20_011 },
      ]),
    );
    for (const [id, task] of tasks) {
      state.records.set(keys.task(id), task);
      state.records.set(keys.open(id), { openedAt: task.openedAt });
    }
    const index = LiveIndex.of(state);
    return { state, tasks, index };
  }

  it("returns no task twice if the index is reloaded meanwhile", async () => {
    const { state, index } = manyOpen();
    setImmediate(() => index.reload(state));
    const page = await new TaskList(state, index, async () => "").page({ limit: 200 });
    expect(new Set(page.tasks.map(({ task }) => task)).size).toBe(page.tasks.length);
  });

  it("yields to the event loop while it searches many open tasks, and returns the newest", async () => {
    const { state, tasks, index } = manyOpen();
    const { value: page, turns } = await turnsOf(
      new TaskList(state, index, async () => "").page({ limit: 3 }),
    );
    expect(turns).toBeGreaterThanOrEqual(4);
    const newest = [...tasks.values()].sort((a, b) => b.openedAt - a.openedAt).slice(0, 3);
    expect(page.tasks.map(({ task }) => task)).toEqual(newest.map(({ id }) => id));
  });

  it("refuses an invalid cursor", async () => {
    const list = new TaskList(new ObservedState(), new LiveIndex(), async () => "");
    for (const after of ["", "open", "open.x.t-1", "ended.1.", "ended.1.a/b", "else.1.t-1"]) {
      await expect(list.page({ limit: 1, after })).rejects.toThrow(TriadError);
    }
  });
});

it("the pages of a space are the same whatever other spaces do, also around the start of its own list of ends", async () => {
  const one = fc.record({
    space: fc.constantFrom("acme", "acme-2", ""),
    ends: fc.boolean(),
    pause: fc.nat(1),
  });
  type Opened = typeof one extends fc.Arbitrary<infer T> ? T : never;
  const pagesOf = async (
    tasks: readonly Opened[],
    withOthers: boolean,
    listedFrom: number | undefined,
  ): Promise<readonly TaskListView[]> => {
    const state = new ObservedState();
    state.one(registerTeam(), 1);
    let at = 10;
    for (const [i, { space, ends, pause }] of tasks.entries()) {
      at += pause;
      if (space !== "acme" && !withOthers) continue;
      const task = idIn(space, `t-${i}`);
      state.one(openTask(task, { conversation: `c-${task}` }), at);
      if (ends) state.one({ type: "EndTask", task, status: "cancelled", assign: [] }, at);
    }
    const get = state.get.bind(state);
    vi.spyOn(state, "get").mockImplementation((key) =>
      key === keys.spaceEndsFrom && listedFrom !== undefined
        ? { at: listedFrom, id: "" }
        : get(key),
    );
    const list = new TaskList(state, LiveIndex.of(state), async () => "", 2);
    const pages = [await list.page({ space: "acme", limit: 3 })];
    for (let after = pages[0]?.next; after !== undefined; after = pages.at(-1)?.next)
      pages.push(await list.page({ space: "acme", limit: 3, after }));
    return pages;
  };
  const property = fc.asyncProperty(
    fc.array(one, { maxLength: 30, size: "max" }),
    fc.integer({ min: 5, max: 25 }),
    async (tasks, listedFrom) => {
      const alone = await pagesOf(tasks, false, undefined);
      expect(alone.flatMap((page) => page.tasks)).toHaveLength(
        tasks.filter(({ space }) => space === "acme").length,
      );
      expect(await pagesOf(tasks, true, undefined)).toEqual(alone);
      expect(await pagesOf(tasks, true, listedFrom)).toEqual(alone);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 30 });
});
