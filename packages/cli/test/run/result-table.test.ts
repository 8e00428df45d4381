/**
 * Tests results as a table: spreadsheets can open it, and a run can resume from it even after a
 * person has edited it.
 */
import {
  appendFileSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "csv-parse/sync";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type Batch, readBatch } from "../../src/run/batch-file.ts";
import type { LineResult } from "../../src/run/result.ts";
import { openResults } from "../../src/run/result-file.ts";

let folder = "";
let out = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "triad tables "));
  out = join(folder, "results.csv");
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const batchOf = (text: string): Batch =>
  readBatch("in", new TextEncoder().encode(text), () => undefined);
const batch = batchOf('id,input\r\n007,größe\r\nb,"two, three"\r\nc,four\r\n');
const taskOf = (line: number): string => `t-${String(line).padStart(26, "0")}`;
const result = (line: number, more: Partial<LineResult> = {}): string =>
  JSON.stringify({
    line,
    task: taskOf(line),
    conversation: "c-1",
    status: "completed",
    output: `answer ${line}`,
    ms: 7,
    ...more,
  });

async function add(results: readonly string[], retryFailed = false): Promise<readonly number[]> {
  const opened = await openResults(out, batch, false, retryFailed);
  try {
    for (const one of results) await opened.append(one);
    return [...opened.before.keys()];
  } finally {
    await opened.close();
  }
}

const table = (delimiter = ","): Record<string, string>[] =>
  parse(readFileSync(out), { columns: true, bom: true, delimiter });

describe("a table of results", () => {
  it("has a header, the input next to the answer, and a byte order mark for spreadsheet programs", async () => {
    const error = { code: "TRIAD_STEP_FAILED", message: "the endpoint is down" };
    await add([
      result(2, { id: "007" }),
      result(3, { id: "b", status: "failed", output: null, error }),
    ]);
    expect(readFileSync(out).subarray(0, 3)).toEqual(Buffer.from([0xef, 0xbb, 0xbf]));
    const same = { conversation: "c-1", ms: "7" };
    expect(table()).toEqual([
      {
        ...same,
        line: "2",
        id: "007",
        input: "größe",
        output: "answer 2",
        status: "completed",
        error: "",
        task: taskOf(2),
      },
      {
        ...same,
        line: "3",
        id: "b",
        input: "two, three",
        output: "",
        status: "failed",
        error: "TRIAD_STEP_FAILED: the endpoint is down",
        task: taskOf(3),
      },
    ]);
  });

  it("marks text that starts like a formula as text, and keeps line breaks within a cell", async () => {
    const texts = ["=1+1", "+49 30 1", "-2+3", "@SUM(A1)", "a\r\nb", 'say "no"; or yes'];
    await add(texts.map((output, i) => result(2, { line: i + 2, output })));
    expect(table().map(({ output }) => output)).toEqual([
      "'=1+1",
      "'+49 30 1",
      "'-2+3",
      "'@SUM(A1)",
      "a\nb",
      'say "no"; or yes',
    ]);
  });

  it("has the separator of the input, or tabs if its name ends with .tsv", async () => {
    const german = batchOf("id;input\r\n1;eins\r\n");
    for (const [name, delimiter] of [
      ["results.csv", ";"],
      ["results.tsv", "\t"],
    ] as const) {
      const opened = await openResults(join(folder, name), german, false);
      await opened.append(result(2));
      await opened.close();
      expect(readFileSync(join(folder, name), "utf8")).toContain(
        ["input", "output", "status"].join(delimiter),
      );
    }
  });

  it("is not written as a workbook or over a file that triad run did not write", async () => {
    await expect(openResults(join(folder, "out.xlsx"), batch, false)).rejects.toThrow(
      /is a workbook: choose a \.csv file/,
    );
    writeFileSync(out, "name,price\r\ntea,3\r\n");
    for (const fresh of [false, true])
      await expect(openResults(out, batch, fresh)).rejects.toThrow(
        /not a results file of triad run/,
      );
    expect([readFileSync(out, "utf8"), existsSync(`${out}.run`)]).toEqual([
      "name,price\r\ntea,3\r\n",
      false,
    ]);
  });

  it("is continued as JSON Lines if an earlier version has written those", async () => {
    await add([]);
    writeFileSync(out, `${result(2)}\n`);
    expect(await add([result(3)])).toEqual([2]);
    expect(readFileSync(out, "utf8")).toBe(`${result(2)}\n${result(3)}\n`);
  });
});

describe("a run that continues a table of results", () => {
  it("removes an incomplete last row, wherever it was cut", async () => {
    await add([result(2, { output: "first\nsecond" })]);
    const whole = readFileSync(out);
    await add([result(3, { output: 'a "quoted"\nanswer' })]);
    const torn = readFileSync(out);
    for (let length = whole.length + 1; length < torn.length; length++) {
      writeFileSync(out, torn.subarray(0, length));
      // An editor may drop the last row's line ending.
      const isWhole = length === torn.length - 2;
      expect([length, await add([])]).toEqual([length, isWhole ? [2, 3] : [2]]);
      expect(readFileSync(out).equals(isWhole ? torn : whole)).toBe(true);
    }
  });

  it("accepts a table that a spreadsheet program has saved with other separators, columns and line ends", async () => {
    await add([result(2, { output: "=1", id: "007" })]);
    const saved = [
      `Status;line;checked by;output;Task\r\ncompleted;2;Ada;"'=1";${taskOf(2)}\r\n`,
      `\ufeffstatus\tline\ttask\toutput\ncompleted\t2\t${taskOf(2)}\tx\n\t\t\t\n`,
      `line,status,output,task\n2,completed,x,${taskOf(2)}`,
    ];
    for (const text of saved) {
      writeFileSync(out, text);
      expect(await add([result(3)])).toEqual([2]);
      expect(await add([])).toEqual([2, 3]);
      const delimiter = text.includes(";") ? ";" : text.includes("\t") ? "\t" : ",";
      const rows = table(delimiter).filter(({ line, Line }) => (line ?? Line) !== "");
      expect(rows.map(({ line, output }) => `${line} ${output}`).at(-1)).toBe("3 answer 3");
    }
  });

  it("refuses a table that can't be read reliably, and does not change it", async () => {
    await add([result(2), result(3), result(4)]);
    const clean = readFileSync(out, "utf8");
    const cases: readonly (readonly [string | Buffer, RegExp])[] = [
      [
        Buffer.from(clean.slice(1).replace("answer 2", "größer"), "latin1"),
        /is not UTF-8: save it again as CSV UTF-8/,
      ],
      [clean.replace("answer 3", '"answer 3'), /can't be read after row 2/],
      [clean.replace("answer 2", '"answer 2'), /has a row without a valid line number or status/],
      [clean.replace("\n2,", "\ntwo,"), /has a row without a valid line number or status \("two /],
    ];
    for (const [bytes, problem] of cases) {
      writeFileSync(out, bytes);
      await expect(openResults(out, batch, false)).rejects.toThrow(problem);
      expect(readFileSync(out).equals(Buffer.from(bytes))).toBe(true);
    }
  });

  it("removes rows that did not complete if they are to run again, and keeps a person's columns", async () => {
    await add([]);
    writeFileSync(
      out,
      `line,status,note,task\r\n2,completed,"=A1, kept",${taskOf(2)}\r\n3,failed,,${taskOf(3)}\r\n`,
    );
    expect(await add([result(3)], true)).toEqual([2]);
    expect(table()).toEqual([
      { line: "2", status: "completed", note: "=A1, kept", task: taskOf(2) },
      { line: "3", status: "completed", note: "", task: taskOf(3) },
    ]);
    appendFileSync(out, "\r\n");
    expect(await add([])).toEqual([2, 3]);
  });
});
