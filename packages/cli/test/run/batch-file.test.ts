/**
 * Tests parsing a batch: every problem is reported with its line and field, and nothing unchecked
 * is submitted.
 */
import { submitRefusal } from "@triad/coordinator/submit-check";
import { TriadError } from "@triad/protocol/words";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type Batch, PROBLEMS_SHOWN_MAX, readBatch } from "../../src/run/batch-file.ts";

const read = (text: string): Batch =>
  readBatch("tasks.jsonl", new TextEncoder().encode(text), submitRefusal);
function problemOf(text: string | Uint8Array): string {
  try {
    readBatch(
      "tasks.jsonl",
      typeof text === "string" ? new TextEncoder().encode(text) : text,
      submitRefusal,
    );
  } catch (error) {
    if (error instanceof TriadError && error.code === "TRIAD_USAGE") return error.message;
    throw error;
  }
  throw new Error("it was taken");
}

describe("readBatch", () => {
  it("numbers lines like an editor, and accepts blank lines, CRLF, a byte order mark and a missing last newline", () => {
    const batch = read(
      '\ufeff{"input":"a"}\r\n\n   \n{"input":"b","conversation":"c-1","id":7}\n{"input":"c","id":"mine"}',
    );
    expect(batch.lines.map(({ line, conversation }) => [line, conversation])).toEqual([
      [1, undefined],
      [4, "c-1"],
      [5, undefined],
    ]);
    expect(batch.lines.map((line) => batch.task(line))).toEqual([
      { body: { input: "a" } },
      { id: 7, body: { input: "b", conversation: "c-1" } },
      { id: "mine", body: { input: "c" } },
    ]);
  });

  it.each([
    ['{"input":"a"}\n{"input":"a","deadlineMs":0}', /^tasks\.jsonl: line 2: deadlineMs: /],
    ['{"input":"a","deadline":5}', /line 1: deadline: unknown field/],
    ['{"input":""}', /line 1: input: must not be empty/],
    ['{"input":"a","requires":{"x":-1}}', /line 1: requires\.x: /],
    ['{"input":"a","conversation":"a b"}', /line 1: conversation: must be an id/],
    ['{"input":"a","id":{}}', /line 1: id: must be a number, or a string/],
    ['nonsense\n{"input":"a"}', /line 1: is not JSON/],
    ['{"input":"a"}\n[]', /line 2: is not a JSON object/],
    ["[]", /contains no tasks/],
    [
      '{"input":"a","facts":{"n":[1,{"order":9007199254740993}]}}',
      /line 1: facts\.n\.1\.order: 9007199254740993 would lose digits/,
    ],
    ["\n\n", /contains no tasks/],
    ["", /contains no tasks/],
  ])("refuses invalid tasks with line and field: %j", (text, why) => {
    expect(problemOf(text)).toMatch(why);
  });

  it("names two lines with the same id, and runs both", () => {
    const batch = read(
      '{"input":"a","id":"x"}\n{"input":"b","id":1}\n{"input":"c","id":"x"}\n{"input":"d","id":1}',
    );
    expect([batch.sameId, batch.lines.length]).toEqual(['lines 1 and 3 have the same id "x"', 4]);
  });

  it("refuses bytes that are no text", () => {
    expect(problemOf(new Uint8Array(100))).toMatch(/^no text encoding was detected in tasks/);
  });

  it("lists at most ten problems and counts the others", () => {
    const message = problemOf("{x\n".repeat(5_000));
    expect(message.match(/line \d+: is not JSON/g)).toHaveLength(PROBLEMS_SHOWN_MAX);
    expect(message).toMatch(/and 4990 more lines; nothing was submitted$/);
  });

  it("returns every task as it was written", () => {
    const task = fc.record(
      { id: fc.integer(), input: fc.string({ minLength: 1, unit: "grapheme" }) },
      { requiredKeys: ["input"] },
    );
    fc.assert(
      fc.property(
        fc.array(task, { minLength: 1 }),
        fc.constantFrom("\n", "\r\n", "\n\n"),
        (tasks, end) => {
          const batch = read(tasks.map((one) => JSON.stringify(one)).join(end));
          expect(batch.lines.map((line) => batch.task(line))).toEqual(
            tasks.map(({ input, ...rest }) => ({ ...rest, body: { input } })),
          );
        },
      ),
    );
  });
});
