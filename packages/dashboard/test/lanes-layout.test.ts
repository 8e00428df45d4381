/**
 * Tests the picture of a conversation: it keeps the log's order, shows every step once, and draws
 * hand-offs between the right bars.
 */
import type { TaskTimelineView, TimelineView } from "@triad/protocol/words";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { layOut } from "../page/lanes-layout.ts";

const iso = (ms: number): string => new Date(ms).toISOString();

interface StepPlan {
  readonly agent: string;
  readonly waitsMs: number;
  readonly tookMs: number;
  /** Failed starts before the one that was committed. */
  readonly lost: number;
}

/** A task with these consecutive steps, starting at `from`. With `open`, it has no end. */
function taskOf(
  task: string,
  from: number,
  plan: readonly StepPlan[],
  open = false,
): TaskTimelineView & { readonly until: number } {
  let at = from;
  let fence = 1;
  const starts: TaskTimelineView["starts"][number][] = [];
  const steps: TaskTimelineView["steps"][number][] = [];
  plan.forEach(({ agent, waitsMs, tookMs, lost }, i) => {
    const isLast = i === plan.length - 1;
    for (let start = 0; start <= lost; start++) {
      at += waitsMs;
      starts.push({
        step: i + 1,
        member: 0,
        agent,
        worker: "w1",
        attempt: start + 1,
        fence: fence++,
        at: iso(at),
      });
    }
    const startedAt = iso(at);
    if (open && isLast) return;
    at += tookMs;
    const outcome = isLast ? "finish" : "handoff";
    steps.push({
      n: i + 1,
      agent,
      worker: "w1",
      attempt: 1,
      starts: lost + 1,
      outcome,
      startedAt,
      finishedAt: iso(at),
      facts: ["a"],
    });
  });
  const end = open ? {} : { endedAt: iso(at) };
  return {
    task,
    status: open ? "running" : "completed",
    queued: false,
    input: "",
    openedAt: iso(from),
    ...end,
    steps,
    starts,
    stepsLeftOut: 0,
    until: at,
  };
}

const stepPlan = fc.record({
  agent: fc.constantFrom("a", "b", "c"),
  waitsMs: fc.oneof(fc.constant(0), fc.nat(100_000)),
  tookMs: fc.oneof(fc.constant(0), fc.nat(60_000)),
  lost: fc.nat(2),
});

function timelineOf(plans: readonly (readonly StepPlan[])[], isOpen: boolean): TimelineView {
  let at = 1_000;
  const tasks = plans.map((plan, i) => {
    const task = taskOf(`t${i}`, at, plan, isOpen && i === plans.length - 1);
    at = task.until + 20_000;
    return task;
  });
  return { conversation: "c", tasks, tasksLeftOut: 0 };
}

describe("the picture of a conversation", () => {
  it("shows every step once, in the order of the log and wide enough to click", () => {
    fc.assert(
      fc.property(
        fc.array(fc.array(stepPlan, { minLength: 1, maxLength: 6 }), { maxLength: 5 }),
        fc.boolean(),
        (plans, isOpen) => {
          const { bars, arrows, agents, width, marks } = layOut(timelineOf(plans, isOpen));
          expect(bars.map(({ task, step }) => `${task}/${step}`)).toEqual(
            plans.flatMap((plan, i) => plan.map((_, n) => `t${i}/${n + 1}`)),
          );
          for (const [i, bar] of bars.entries()) {
            expect(bar.width).toBeGreaterThan(25.9); // 26, minus rounding errors
            expect(bar.x + bar.width).toBeLessThan(width + 0.1);
            expect(agents[bar.lane - 1]).toBe(bar.agent);
            const next = bars[i + 1];
            if (next !== undefined) expect(next.x).toBeGreaterThan(bar.x + bar.width - 0.1);
            // The starts fill the whole bar.
            expect(bar.starts.reduce((sum, start) => sum + start.width, 0)).toBeCloseTo(
              bar.width,
              6,
            );
          }
          for (const arrow of arrows) expect(arrow.toX).toBeGreaterThan(arrow.fromX);
          expect(arrows.filter(({ kind }) => kind === "handoff").length).toBe(
            plans.reduce((sum, plan) => sum + plan.length - 1, 0),
          );
          expect(marks.filter(({ kind }) => kind === "opened").length).toBe(plans.length);
          expect(bars.filter(({ state }) => state === "running").length).toBe(
            isOpen && plans.length > 0 ? 1 : 0,
          );
        },
      ),
    );
  });

  it("shows the length of a long pause between tasks, and the members of an ensemble side by side", () => {
    const [first, second] = timelineOf(
      [
        [{ agent: "a", waitsMs: 0, tookMs: 5, lost: 0 }],
        [{ agent: "b", waitsMs: 0, tookMs: 5, lost: 0 }],
      ],
      false,
    ).tasks;
    if (first === undefined || second === undefined) throw new Error("two tasks were asked for");
    const [start] = second.starts;
    if (start === undefined) throw new Error("a start was asked for");
    const both = { ...second, starts: [start, { ...start, member: 1, agent: "c", fence: 99 }] };
    const { pauses, bars } = layOut({ conversation: "c", tasks: [first, both], tasksLeftOut: 0 });
    expect(pauses.map(({ ms }) => ms)).toEqual([20_000]);
    const members = bars.filter(({ task }) => task === "t1");
    expect(members.map(({ agent, state }) => `${agent} ${state}`)).toEqual([
      "b committed",
      "c other",
    ]);
    expect(members[0]?.x).toBe(members[1]?.x);
  });

  it("shows overlapping calls in separate rows within their step", () => {
    const [task] = timelineOf([[{ agent: "a", waitsMs: 0, tookMs: 50, lost: 0 }]], false).tasks;
    if (task === undefined) throw new Error("a task was asked for");
    const from = Date.parse(task.openedAt);
    const call = {
      task: "t9",
      conversation: "c9",
      status: "completed",
      agent: "b",
      costUsd: 0,
    } as const;
    const away = [
      [0, 50],
      [0, 20],
      [30, 50],
    ].map(([begun = 0, ended = 0], i) => {
      return {
        step: 1,
        member: 0,
        n: i + 1,
        startedAt: iso(from + begun),
        endedAt: iso(from + ended),
        call,
      };
    });
    const { agents, bars, branches } = layOut({
      conversation: "c",
      tasks: [{ ...task, away }],
      tasksLeftOut: 0,
    });
    expect([agents, branches.map(({ lane, fromLane, row }) => [lane, fromLane, row])]).toEqual([
      ["a", "b"],
      [
        [2, 1, 0],
        [2, 1, 1],
        [2, 1, 1],
      ],
    ]);
    for (const { x, width } of branches) {
      expect(x).toBeGreaterThan(bars[0]?.x ?? 0);
      expect(x + width).toBeLessThan((bars[0]?.x ?? 0) + (bars[0]?.width ?? 0));
    }
  });
});
