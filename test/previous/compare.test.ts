import type { Json } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { type Correction, compareRuns, type Runs } from "./compare.ts";
import { CORRECTIONS } from "./corrections.ts";
import type { Program } from "./program.ts";
import { formatDifference } from "./report.ts";
import type { Observation } from "./trace.ts";
import { listUndocumented, readPreviousRelease } from "./upgrading.ts";

type Case = [what: string, kind: Observation["kind"], before: Json, after: Json];

const program: Program = { seed: 17, defaults: "0.9", kind: "step", part: { kind: "fact" } };

const runsOf = (kind: Observation["kind"], before: Json, after: Json): Runs => ({
  program,
  before: [{ kind, name: "pay", value: before }],
  after: [{ kind, name: "pay", value: after }],
});

const correction: Correction = {
  name: "the right status",
  upgrading: "now fails",
  changes: "value",
  explains: ({ path }) => path === "task.status",
};

describe("the comparison", () => {
  it.each<Case>([
    ["a new field of a view", "task", { steps: [{ n: 1 }] }, { steps: [{ n: 1, isNew: true }] }],
    ["a reworded error", "error", { code: "A", message: "old" }, { code: "A", message: "new" }],
    ["a reworded question of Triad", "reply", { question: "May it?" }, { question: "Allow it?" }],
    ["a reworded row", "tree", { kind: "attempt", text: "old" }, { kind: "attempt", text: "new" }],
    ["another timestamp", "task", { endedAt: "10:00" }, { endedAt: "10:01" }],
    [
      "another time in a note",
      "tree",
      { note: "next try at 2030-01-01T00:00:06.008Z" },
      { note: "next try at 2030-01-01T00:00:05.997Z" },
    ],
    ["other positions in the log", "step", { fences: [256] }, { fences: [512] }],
  ])("accepts %s", (_what, ...values) => {
    expect(compareRuns(runsOf(...values), []).difference).toBeUndefined();
  });

  it.each<Case>([
    ["request.key", "request", { key: "a" }, { key: "b" }],
    ["model.system", "model", {}, { system: "A new note." }],
    ["model.error", "model", { error: "old" }, { error: "new" }],
    ["result", "result", [], {}],
    ["error.code", "error", { code: "A" }, { code: "B" }],
    ["error.message", "error", { message: "Shop: closed" }, { message: "failed" }],
    ["reply.question", "reply", { question: "Confirm 200." }, { question: "Confirm 250." }],
    ["reply.chunks[1]", "reply", { chunks: [1] }, { chunks: [1, 2] }],
    ["tree.note", "tree", { note: "next try" }, { note: "last try" }],
    ["task.error", "task", { error: "old" }, {}],
    ["tree.text", "tree", { kind: "model", text: "old" }, { kind: "model", text: "new" }],
  ])("finds a change of %s", (path, ...values) => {
    expect(compareRuns(runsOf(...values), []).difference?.path).toBe(path);
  });

  it("finds an added, a missing and a replaced observation", () => {
    const pay: Observation = { kind: "request", name: "pay", value: null };
    for (const after of [[pay, pay], [], [{ ...pay, name: "refund" }]])
      expect(compareRuns({ program, before: [pay], after }, []).difference?.path).toBe("");
  });

  it("fails if a program can't run on either version", () => {
    expect(compareRuns(runsOf("exception", null, null), []).difference).toBeDefined();
  });

  it("prints the seed, the path, the end of a long text and the program", () => {
    const text = "word ".repeat(500);
    const runs = runsOf("model", { prompt: [`${text}old`] }, { prompt: [`${text}new`] });
    expect(formatDifference(compareRuns(runs, []).difference!, runs)).toMatch(
      /^SEED=17, defaults 0\.9, .*model\.prompt\[0\].*before: ….*old".*after: .*new".*kind: fact/s,
    );
  });
});

describe("a correction", () => {
  const runs = runsOf("task", { status: "completed", steps: 1 }, { status: "failed", steps: 2 });
  const ofRest: Correction = { ...correction, changes: "rest of the run" };

  it("of a value hides no later difference", () => {
    expect(compareRuns(runs, [correction]).difference?.path).toBe("task.steps");
  });

  it("of the rest of a run hides later differences, but no earlier one", () => {
    expect(compareRuns(runs, [ofRest])).toEqual({ corrections: new Set([ofRest]) });
    const earlier = runsOf("task", { steps: 1, status: "a" }, { steps: 2, status: "b" });
    expect(compareRuns(earlier, [ofRest]).difference?.path).toBe("task.steps");
  });

  it.each([
    ["- A task [now fails](tasks.md).", []],
    ["- Something else.", [correction]],
    ["- A task now fails.\n- A chat now fails.", [correction]],
    ["**Before you set newer defaults**\n- A task now fails.", [correction]],
    ["## From 1.9.0\n- A task now fails.", [correction]],
  ])("needs exactly one line for all teams: %j", (section, undocumented) => {
    const table = "| 2.1.0 | this version |\n| 2.0.0 | `abc123` |\n| 1.9.0 | `def456` |";
    const release = readPreviousRelease(`${table}\n## From 2.0.0\n${section}`);
    expect(release.commit).toBe("abc123");
    expect(listUndocumented([correction], release)).toEqual(undocumented);
  });

  it("of our list has its line in Upgrading", () => {
    expect(listUndocumented(CORRECTIONS, readPreviousRelease())).toEqual([]);
  });
});
