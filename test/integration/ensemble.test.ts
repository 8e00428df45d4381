/**
 * Tests ensembles with real processes. An ensemble ends as soon as its result is certain, and names
 * the missing members if a deadline ended it. It also copes with a member that fails or loses its
 * worker.
 */
import { writeFileSync } from "node:fs";
import type { Joiner, Verdict } from "@triad/protocol";
import { eventually, type TaskView, type TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Ledger } from "./support/ledger.ts";
import {
  START_MS,
  type StepDetail,
  startOrders,
  stepsOf,
  teamFile,
} from "./support/orders-cluster.ts";
import { scrape } from "./support/prometheus.ts";
import type { PanelOrder } from "./teams/panel.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startOrders({ team: teamFile("panel"), coordinators: 1 });
}, START_MS);

afterAll(() => cluster?.[Symbol.asyncDispose](), START_MS);

interface Panel {
  readonly aggregate?: "first" | "majority" | "weighted" | "judge" | "merge";
  readonly by?: Joiner;
  readonly quorum?: number;
  readonly deadlineMs?: number;
}

async function submit(
  order: PanelOrder,
  { aggregate = "majority", quorum, deadlineMs, by }: Panel = {},
): Promise<string> {
  const strategy = {
    kind: "ensemble",
    agents: 3,
    aggregate,
    ...(quorum === undefined ? {} : { quorum }),
    ...(by === undefined ? {} : { by }),
  };
  const body = {
    input: JSON.stringify(order),
    requires: { judging: 1 },
    strategy,
    ...(deadlineMs === undefined ? {} : { deadlineMs }),
  };
  return (await cluster.submit(body)).task;
}

type Outcome = TaskView & {
  readonly partial?: { readonly missing: readonly number[] };
  readonly verdict?: Verdict;
};
const run = async (order: PanelOrder, panel: Panel = {}): Promise<Outcome> =>
  cluster.outcome(await submit(order, panel));

const membersOf = (task: TaskView): NonNullable<StepDetail["members"]> =>
  stepsOf(task)[0]?.members ?? [];
const outcomes = (task: TaskView): Readonly<Record<string, string>> =>
  Object.fromEntries(membersOf(task).map(({ agent, outcome }) => [agent, outcome]));

/**
 * Number of an agent's failed attempts. Every coordinator counts what it has applied, so the
 * highest count is the newest.
 */
async function failuresOf(agent: string): Promise<number> {
  const counts = await Promise.all(
    cluster.info.http.map(async (url) =>
      (await scrape(url)).sum("triad_steps_total", { agent, outcome: "failed" }),
    ),
  );
  return Math.max(...counts);
}

describe("an ensemble", () => {
  it("completes as soon as its answer is certain, and aborts the step of the remaining member", async () => {
    using ledger = new Ledger();
    const judges = {
      ada: { answer: "left" },
      ben: { answer: " left\n" },
      cyd: { answer: "right", waitMs: 50_000 },
    };
    const task = await run({ ledger: ledger.file, judges });
    expect([task.status, task.output?.trim(), task.partial]).toEqual([
      "completed",
      "left",
      undefined,
    ]);
    expect(outcomes(task)).toMatchObject({ cyd: "voided" });
    expect(Object.values(outcomes(task)).toSorted()).toEqual(["agreed", "voided", "won"]);
    await eventually("the third judge is told to stop", () =>
      ledger.lines.some(({ agent, event }) => agent === "cyd" && event === "aborted"),
    );
  });

  it("waits for members that may add facts, and keeps the facts of all that agree", async () => {
    const said = (name: string, waitMs: number) => ({
      answer: "left",
      waitMs,
      facts: { by: name, [name]: "yes" },
    });
    const judges = { ada: said("ada", 300), ben: said("ben", 0), cyd: said("cyd", 150) };
    const task = await run({ judges });
    expect(task.facts).toEqual({ by: "ada", ada: "yes", ben: "yes", cyd: "yes" });
    expect(task.verdict).toEqual({
      aggregate: "majority",
      votes: 3,
      of: 3,
      majority: true,
      contradictions: ["by"],
    });
  });

  it("repeats the judge's step when its worker is killed, and returns the chosen answer with the reason", async () => {
    using ledger = new Ledger();
    const waitFor = `${ledger.file}.go`;
    const judges = { ada: { answer: "left" }, ben: { answer: " right\n" }, cyd: { answer: "up" } };
    const chair = { says: { answer: "ben", why: "it is shorter" }, waitFor };
    const id = await submit(
      { ledger: ledger.file, judges, chair },
      { aggregate: "judge", by: { requires: { chairing: 1 } } },
    );
    const starts = (): readonly { readonly pid: number }[] =>
      ledger.lines.filter(({ agent }) => agent === "eve");
    await eventually("the chair has the answers", () => starts().length === 1);
    const holder = (await cluster.view()).workers.find(({ pid }) => pid === starts()[0]?.pid);
    await cluster.killWorker(holder?.id);
    await eventually("another worker has them", () => starts().length === 2);
    writeFileSync(waitFor, "");
    const task: Outcome = await cluster.outcome(id);
    expect([task.status, task.output]).toEqual(["completed", " right\n"]);
    expect(task.verdict).toEqual({ aggregate: "judge", chosen: "ben", why: "it is shorter" });
    expect(
      stepsOf(task).map(({ agent, members = [] }) => [agent === "eve", members.length]),
    ).toEqual([
      [false, 3],
      [true, 0],
    ]);
    await cluster.steady();
  });

  it("fails if the judge's choice is invalid, and gives the merging agent all answers in full", async () => {
    const judges = {
      ada: { answer: "left" },
      ben: { answer: "right" },
      cyd: { answer: "up", times: 100_000 },
    };
    const bad = await run(
      { judges, chair: { says: "the second" } },
      { aggregate: "judge", by: { to: "eve" } },
    );
    expect([bad.status, bad.error?.code]).toEqual(["failed", "TRIAD_CHOICE_INVALID"]);
    expect(bad.error?.message).toMatch(/finishes with \{ answer, why \}.*it said "the second"/);
    const merged = await run({ judges }, { aggregate: "merge", by: { to: "eve" } });
    const parts = (merged.output ?? "").split(", ").sort();
    expect(parts).toEqual(["ada: left", "ben: right", `cyd: ${"up".repeat(100_000)}`]);
  });

  it("returns a partial answer at its deadline if it has a quorum, and names the missing members", async () => {
    const judges = {
      ada: { answer: "left" },
      ben: { answer: "right" },
      cyd: { answer: "right", waitMs: 50_000 },
    };
    const task = await run({ judges }, { quorum: 2, deadlineMs: 5_000 });
    expect(task.status).toBe("completed");
    const missing = membersOf(task).findIndex(({ agent }) => agent === "cyd");
    expect(task.partial).toEqual({ missing: [missing] });
  });

  it("expires at its deadline if it has no quorum", async () => {
    const judges = {
      ada: { answer: "left" },
      ben: { answer: "right" },
      cyd: { answer: "right", waitMs: 50_000 },
    };
    const task = await run({ judges }, { deadlineMs: 1_000 });
    expect([task.status, task.error?.code, task.steps]).toEqual(["expired", "TRIAD_DEADLINE", []]);
  });

  it("completes without a member that fails, and fails with their error if all members fail", async () => {
    using ledger = new Ledger();
    const goOn = `${ledger.file}.go`;
    // Two equal answers decide at once, so the second one waits until the third member has failed.
    const before = await failuresOf("ada");
    const task = await submit({
      judges: {
        ada: { does: "throw" },
        ben: { answer: "right" },
        cyd: { answer: "right", waitMs: 50, waitFor: goOn },
      },
    });
    await eventually("ada has failed", async () => (await failuresOf("ada")) > before);
    writeFileSync(goOn, "");
    const one = await cluster.outcome(task);
    expect([one.status, one.output, outcomes(one)["ada"]]).toEqual([
      "completed",
      "right",
      "failed",
    ]);
    const all = await run({
      judges: { ada: { does: "throw" }, ben: { does: "throw" }, cyd: { does: "throw" } },
    });
    expect([all.status, all.error?.code]).toEqual(["failed", "TRIAD_STEP_FAILED"]);
    expect(JSON.stringify(all.error)).toMatch(/(ada|ben|cyd) cannot judge/);
  });

  it("fails if its members hand off instead of finishing", async () => {
    const task = await run({
      judges: { ada: { does: "handoff" }, ben: { does: "handoff" }, cyd: { does: "handoff" } },
    });
    expect([task.status, task.error?.code]).toEqual(["failed", "TRIAD_STEP_INVALID"]);
  });

  it("repeats only the steps that were on a killed worker, with the same keys", async () => {
    using ledger = new Ledger();
    const waitMs = 4_000;
    const judges = {
      ada: { answer: "left", waitMs },
      ben: { answer: "right", waitMs },
      cyd: { answer: "left", waitMs },
    };
    const task = await submit({ ledger: ledger.file, judges });
    await eventually("all three judge", () => ledger.count("start") === 3);
    const killed = await cluster.killWorker();
    const ended = await cluster.outcome(task);
    expect([ended.status, ended.output]).toEqual(["completed", "left"]);
    const starts = ledger.lines.filter(({ event }) => event === "start");
    const lost = new Set(starts.filter(({ pid }) => pid === killed).map(({ agent }) => agent));
    expect(lost.size).toBeGreaterThan(0);
    for (const agent of ["ada", "ben", "cyd"]) {
      const own = starts.filter((line) => line.agent === agent);
      expect([own.length, new Set(own.map(({ key }) => key)).size]).toEqual([
        lost.has(agent) ? 2 : 1,
        1,
      ]);
    }
    expect(starts.every(({ attempt }) => attempt === 1)).toBe(true);
    await cluster.steady();
  });
});
