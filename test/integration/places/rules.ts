/** The rows of the table. To test a new rule in every place, add a program and a row. */
import { mkdtempSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "vitest";
import type { Cell } from "./cell.ts";
import { findLockFile, type ProgramName } from "./programs.ts";

export const LOCKS: string = mkdtempSync(join(tmpdir(), "triad-places-"));

const STEPS =
  "step instructed attempt retried wrapped handoff subagent member generate unrecorded-tool".split(
    " ",
  );
/** An ordinary tool has no effects inside it, and a chat agent has no questions, signals or undos. */
const WITH_EFFECTS = [...STEPS, "chat", "chat-tool", "chat-inner-tool"];
const WITH_WAITS = [...STEPS, "tool"];

export interface Rule {
  readonly title: string;
  readonly program: ProgramName;
  readonly places: readonly string[];
  /** What happens to the server while the program waits. */
  readonly disruption?: "kill" | "deploy";
  prepare?(cell: Cell): void;
  check(cell: Cell): Promise<void>;
}

async function expectFinished(cell: Cell): Promise<void> {
  expect(cell.questions.map(({ waiting }) => waiting.question)).toEqual([]);
  expect(await cell.readResult()).toContain("finished");
  expect(cell.listWrites("pay")).toHaveLength(1);
}

async function expectDelivery(cell: Cell): Promise<void> {
  await expectFinished(cell);
  expect(cell.listWrites("deliver")).toHaveLength(1);
}

async function expectStop(cell: Cell): Promise<void> {
  expect([cell.listWrites("pay").length, cell.listWrites("deliver").length]).toEqual([1, 0]);
  if (!cell.isChat) return expect(cell.questions[0]?.waiting.stop).toBeDefined();
  const expected = cell.place === "chat" ? "TRIAD_EFFECT_MISMATCH" : "The outcome is unknown";
  expect(await cell.readResult()).toContain(expected);
}

async function expectFailure(cell: Cell, message: string): Promise<void> {
  await cell.until("ends", () => cell.hasEnded);
  expect(await cell.readResult()).toContain(message);
  expect(cell.listWrites("pay")).toEqual([]);
}

/** Says yes to each question, and returns their texts. */
async function agree(cell: Cell): Promise<readonly string[]> {
  const texts: string[] = [];
  await cell.settle();
  while (texts.length < 5 && cell.questions.some(({ waiting }) => waiting.stop === undefined))
    texts.push(await cell.answer("yes"));
  return texts;
}

const edit = { places: WITH_EFFECTS, disruption: "deploy", check: expectStop } as const;
const crash = { places: WITH_EFFECTS, disruption: "kill", check: expectDelivery } as const;

export const RULES: readonly Rule[] = [
  {
    ...edit,
    title: "a renamed write stops, and continues after `keep`",
    program: "renamed",
    async check(cell) {
      await expectStop(cell);
      if (cell.isChat) return;
      await cell.answer("keep");
      await expectDelivery(cell);
    },
  },
  { ...edit, title: "a split write stops", program: "split" },
  { ...edit, title: "a write that moves behind the wait stops", program: "moved" },
  { ...edit, title: "an early return stops", program: "endsEarly" },
  { ...edit, title: "a write with another input stops", program: "otherInput" },
  { ...edit, title: "a harmless edit continues", program: "harmlessEdit", check: expectDelivery },
  {
    ...edit,
    title: "a patch keeps the old code",
    program: "patched",
    places: STEPS,
    check: expectDelivery,
  },
  {
    ...edit,
    title: "a research whose prompt was edited completes",
    program: "research",
    places: ["chat-tool", "chat-inner-tool"],
    async check(cell) {
      await expectDelivery(cell);
      expect(cell.listWrites("search")).toHaveLength(2);
    },
  },
  {
    ...edit,
    title: "a shutdown aborts a tool, and the next worker resumes it",
    program: "holdsLock",
    places: ["chat-tool", "chat-inner-tool"],
    async check(cell) {
      await expectDelivery(cell);
      expect(readFileSync(findLockFile(cell.id, LOCKS), "utf8")).toBe("released");
    },
  },
  {
    ...edit,
    title: "a chat agent waits for a branch that reaches its recorded write late",
    program: "lateBranch",
    places: ["chat", "chat-tool", "chat-inner-tool"],
    check: expectDelivery,
  },
  {
    ...crash,
    title: "a write whose input differs in each run is not repeated",
    program: "liveInput",
    // A second attempt asks before the crash.
    places: WITH_EFFECTS.filter((place) => place !== "attempt"),
    async check(cell) {
      expect(cell.listWrites("pay")).toEqual([{ euros: "100" }]);
      const report = cell.questions[0]?.waiting.question ?? (await cell.readResult());
      expect(report).toMatch(/already made|another input|does not match its record/);
    },
  },
  { ...crash, title: "the time and random ids are no change", program: "clockAndRandom" },
  { ...crash, title: "an error is the same in a replay", program: "caughtError" },
  {
    ...crash,
    title: "a Response keeps its status",
    program: "response",
    prepare: (cell) => Object.assign(cell.statuses, { quote: () => 402 }),
    async check(cell) {
      await expectDelivery(cell);
      expect(cell.listWrites("pay")).toEqual([{ status: 402 }]);
    },
  },
  {
    title: "a changed question is asked again",
    program: "livePrice",
    places: WITH_WAITS,
    prepare: (cell) => Object.assign(cell, { priceMax: 2 }),
    async check(cell) {
      expect((await agree(cell)).at(-1)).toContain("200 euros");
      expect(cell.listWrites("pay")).toEqual([{ euros: "200" }]);
    },
  },
  {
    title: "a question that keeps changing pays nothing",
    program: "livePrice",
    places: WITH_WAITS,
    async check(cell) {
      expect((await agree(cell)).length).toBeLessThanOrEqual(3);
      expect(cell.listWrites("pay")).toEqual([]);
      if (cell.questions.length === 0) await expectFailure(cell, "give it an `id`");
    },
  },
  {
    title: "the time and random ids don't change a question",
    program: "randomQuestion",
    places: WITH_WAITS,
    async check(cell) {
      expect(await agree(cell)).toHaveLength(1);
      await expectFinished(cell);
    },
  },
  {
    title: 'the question about an "ask" call outlives its task',
    program: "atMostOnce",
    places: WITH_EFFECTS.filter((place) => place !== "chat"),
    prepare: (cell) => Object.assign(cell.statuses, { pay: () => 504 }),
    async check(cell) {
      await cell.until("asks", () => cell.questions.length > 0);
      await cell.cancel();
      await cell.until("ends", () => cell.hasEnded);
      expect([cell.questions.length, cell.listWrites("pay").length]).toEqual([1, 1]);
    },
  },
  {
    title: 'the undo of an "ask" call gets one try',
    program: "undoneOnce",
    places: STEPS,
    prepare: (cell) => Object.assign(cell.statuses, { refund: () => 504 }),
    async check(cell) {
      // In the place `retried`, the task's failure begins the undo.
      if (cell.place !== "retried") await cell.reachWait().then(() => cell.cancel());
      await cell.until("asks", () => cell.questions.length > 0);
      expect(cell.listWrites("refund")).toHaveLength(1);
    },
  },
  {
    title: "a read is retried after a transient error",
    program: "read",
    places: WITH_EFFECTS,
    prepare: (cell) => Object.assign(cell.statuses, { price: (n: number) => (n < 3 ? 503 : 200) }),
    async check(cell) {
      await cell.settle();
      expect(cell.listWrites("pay")).toEqual([{ euros: "300" }]);
    },
  },
  {
    title: "a second wait for the same signal fails",
    program: "signalTwice",
    places: WITH_WAITS,
    async check(cell) {
      await cell.reachWait();
      await cell.endWait();
      await expectFailure(cell, cell.id);
    },
  },
  {
    title: "a question that is never awaited fails",
    program: "unawaited",
    places: WITH_WAITS,
    check: (cell) => expectFailure(cell, "await"),
  },
];
