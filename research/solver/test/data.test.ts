/**
 * Tests where questions come from, how they are split into halves, how recordings are read, and how
 * a question's kind is found.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { interleaved } from "../runner/lesson.ts";
import { OWN_QUESTIONS } from "../team/data/own-questions.ts";
import {
  BBH_SYSTEMS,
  DataFormatError,
  GSM8K_SYSTEMS,
  parseBbh,
  parseGsm8k,
  replayingAgent,
} from "../team/data/recorded.ts";
import { alternate, findQuestions } from "../team/data/source.ts";
import { finalNumber } from "../team/questions/final-number.ts";
import type { Kind } from "../team/questions/kinds.ts";
import { isRight } from "../team/questions/question.ts";
import { readKind } from "../team/questions/read-kind.ts";
import { TOOLS } from "../team/tools/index.ts";

const bbhLine = (id: number, task: string, input: string, target: string, cot: string): string =>
  JSON.stringify({
    id: `${task}/${id}`,
    task,
    input,
    target,
    recorded: { "codex-direct": { answer: "" }, "codex-cot": { answer: cot, text: "…" } },
  });
const gsmLine = (id: number, ground_truth: string, said: string): string =>
  JSON.stringify({
    id,
    question: `How many? ${id}`,
    ground_truth,
    answers: { "gpt-4-1106-preview": { text: said, ok: true } },
  });

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "triad-solver-"));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function write(name: string, file: string, lines: readonly string[]): void {
  mkdirSync(join(folder, name, file, ".."), { recursive: true });
  writeFileSync(join(folder, name, file), `${lines.join("\n")}\n`);
}

const lines = (first: number): readonly string[] =>
  [0, 1, 2, 3].map((i) =>
    bbhLine(first + i, "word_sorting", `List: b a ${first + i}`, "a b", "a b"),
  );

describe("the two halves of the questions", () => {
  it("alternate within each kind if there is one folder", () => {
    write("one", "bbh/dev/bbh.jsonl", lines(0));
    const { kind, halves } = findQuestions({ TRIAD_DATA_DIR: join(folder, "one") });
    expect([kind, halves.learn.map(({ id }) => id), halves.use.map(({ id }) => id)]).toEqual([
      "recorded",
      ["word_sorting/0", "word_sorting/2"],
      ["word_sorting/1", "word_sorting/3"],
    ]);
  });

  it("are the folders dev and test if both exist", () => {
    write("two", "bbh/dev/bbh.jsonl", lines(0));
    write("two", "bbh/test/bbh.jsonl", lines(4));
    write("two", "gsm8k_recorded/test/recorded.jsonl", [
      gsmLine(1, "A: 5", "5"),
      gsmLine(3, "A: 6", "6"),
    ]);
    const { halves } = findQuestions({ TRIAD_DATA_DIR: join(folder, "two") });
    expect(halves.learn.map(({ id }) => id)).toEqual([
      "word_sorting/0",
      "word_sorting/1",
      "word_sorting/2",
      "word_sorting/3",
      "gsm8k/1",
    ]);
    expect(halves.use.map(({ id }) => id)).toEqual([
      "word_sorting/4",
      "word_sorting/5",
      "word_sorting/6",
      "word_sorting/7",
      "gsm8k/3",
    ]);
  });

  it("consist of the project's own questions if there are no recordings", () => {
    const { kind, halves } = findQuestions({ TRIAD_DATA_DIR: join(folder, "nowhere") });
    expect(kind).toBe("own");
    expect(halves.learn.length + halves.use.length).toBe(OWN_QUESTIONS.length);
    expect(new Set(halves.use.map((question) => question.kind))).toEqual(
      new Set(TOOLS.map((tool) => tool.kind)),
    );
  });

  it("share no question, and have every kind spread evenly", () => {
    const kinds = fc.array(fc.constantFrom<Kind>("navigate", "word_sorting", "snarks"), {
      maxLength: 60,
    });
    fc.assert(
      fc.property(kinds, (drawn) => {
        const all = drawn.map((kind, i) => ({
          id: String(i),
          text: String(i),
          kind,
          gold: "",
          recorded: {},
        }));
        const { learn, use } = alternate(all);
        expect(new Set([...learn, ...use].map(({ id }) => id)).size).toBe(all.length);
        const mixed = interleaved(all);
        expect(mixed.map(({ id }) => id).toSorted()).toEqual(all.map(({ id }) => id).toSorted());
        for (const kind of new Set(drawn)) {
          const of = (some: readonly { readonly kind: Kind }[]): number =>
            some.filter((question) => question.kind === kind).length;
          const half = mixed.slice(0, Math.ceil(mixed.length / 2));
          expect(Math.abs(of(half) - of(mixed) / 2)).toBeLessThanOrEqual(1.5);
        }
      }),
    );
  });
});

describe("the recorded answers", () => {
  it("are listed by the name of the replaying agent, without empty ones", () => {
    const [question] = parseBbh(
      bbhLine(7, "tracking_shuffled_objects_five_objects", "Who?", "(B)", "(C)"),
      "bbh",
    );
    expect(question).toEqual({
      id: "tracking_shuffled_objects_five_objects/7",
      text: "Who?",
      kind: "tracking_shuffled_objects",
      gold: "(B)",
      recorded: { "codex-cot-replayed": "(C)" },
    });
  });

  it("to word problems are the last or the marked number", () => {
    const [question] = parseGsm8k(
      gsmLine(4, "3 * 4 = <<3*4=12>>12\nA: 1,012", "She has $1,012.00 left in 2 bags\n#### 1012"),
      "gsm8k",
    );
    expect([question?.gold, question?.recorded]).toEqual([
      "1012",
      { "gpt-4-1106-preview-replayed": "1012" },
    ]);
    expect(["none at all", "it is -3.50 then", "7 apples and 8"].map(finalNumber)).toEqual([
      undefined,
      "-3.5",
      "8",
    ]);
  });

  it("are refused with the number of the line if they are damaged", () => {
    const good = bbhLine(0, "snarks", "a", "(A)", "(A)");
    for (const bad of [
      "{",
      "[]",
      JSON.stringify({ id: "x" }),
      bbhLine(1, "unheard_of", "a", "b", "c"),
    ]) {
      expect(() => parseBbh(`${good}\n${bad}`, "bbh.jsonl")).toThrow(/^bbh\.jsonl, line 2: /);
      expect(() => parseBbh(bad, "bbh.jsonl")).toThrow(DataFormatError);
    }
  });
});

describe("the kind of a question", () => {
  it("is found for all of the project's own questions", () => {
    expect(OWN_QUESTIONS.map(({ text }) => readKind(text))).toEqual(
      OWN_QUESTIONS.map(({ kind }) => kind),
    );
  });

  it("is undefined for unknown words", () => {
    expect(["", "   ", "xyzzy plugh"].map(readKind)).toEqual([undefined, undefined, undefined]);
  });
});

const recorded = findQuestions();
const all = [...recorded.halves.learn, ...recorded.halves.use];

// Runs only if recordings are available. The limits are a little below the results in the README.
describe.runIf(recorded.kind === "recorded")(
  "the recorded questions (skipped without recordings)",
  () => {
    it("have their kind recognised in more than 97 %", () => {
      const right = all.filter(({ text, kind }) => readKind(text) === kind).length;
      expect(right / all.length).toBeGreaterThan(0.97);
    });

    it.each(TOOLS.map((tool) => [tool.name, tool] as const))(
      "are answered correctly by %s",
      (_name, { kind, answer }) => {
        const asked = all.filter((question) => question.kind === kind);
        const right = asked.filter(({ text, gold }) => isRight(answer(text), gold)).length;
        // In questions about shapes that offer "trapezoid", the gold answer for a rectangle is
        // "trapezoid".
        expect(right / asked.length).toBeGreaterThan(kind === "geometric_shapes" ? 0.7 : 0.95);
      },
    );

    it("have recorded answers of nearly every system, and the systems have different names", () => {
      const systems = [...BBH_SYSTEMS, ...GSM8K_SYSTEMS].map(replayingAgent);
      expect(new Set(systems).size).toBe(systems.length);
      for (const name of systems) {
        const own = all.filter(
          ({ kind }) =>
            (kind === "word_problem") === GSM8K_SYSTEMS.map(replayingAgent).includes(name),
        );
        expect(
          own.filter((question) => name in question.recorded).length / own.length,
        ).toBeGreaterThan(0.98);
      }
    });
  },
);
