/**
 * Tests results and run records on disk: torn lines, foreign files, changed inputs, and two runs at
 * once.
 */
import {
  appendFileSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type Batch, readBatch } from "../../src/run/batch-file.ts";
import { cutTornLine, LineAppender, readLines } from "../../src/run/line-file.ts";
import { openResults } from "../../src/run/result-file.ts";
import { lineKey, runOfInput } from "../../src/run/run-record.ts";

let folder = "";
let out = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "triad results "));
  out = join(folder, "out.jsonl");
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const batchOf = (text: string): Batch =>
  readBatch("in", new TextEncoder().encode(text), () => undefined);
const batch = batchOf('{"input":"a"}\n{"input":"b"}\n{"input":"c"}\n');
const result = (line: number): string =>
  JSON.stringify({ line, task: `t-${line}`, status: "completed" });

async function leave(lines: readonly number[]): Promise<string> {
  const results = await openResults(out, batch, false);
  for (const line of lines) {
    await results.accepted(line, `t-${line}`);
    await results.append(result(line));
  }
  await results.close();
  return results.run;
}

describe("openResults", () => {
  it("continues an earlier run with its results and accepted tasks", async () => {
    const run = await leave([2]);
    const again = await openResults(out, batch, false);
    expect([again.run, [...again.before], [...again.tasks]]).toEqual([
      run,
      [[2, "completed"]],
      [[2, "t-2"]],
    ]);
    await again.close();
  });

  it("removes an incomplete last line of the results and of the run's record", async () => {
    await leave([1]);
    const whole = [readFileSync(out, "utf8"), readFileSync(`${out}.run`, "utf8")];
    appendFileSync(out, '{"line":2,"task":"t-2","status":"comp');
    appendFileSync(`${out}.run`, '{"line":2,"ta');
    const again = await openResults(out, batch, false);
    expect([[...again.before.keys()], [...again.tasks.keys()]]).toEqual([[1], [1]]);
    expect([readFileSync(out, "utf8"), readFileSync(`${out}.run`, "utf8")]).toEqual(whole);
    await again.append(result(2));
    await again.close();
    expect(readFileSync(out, "utf8")).toBe(`${result(1)}\n${result(2)}\n`);
  });

  it("refuses a changed input, unless a new run without the old results is requested", async () => {
    const run = await leave([1, 3]);
    const other = batchOf('{"input":"other"}\n');
    await expect(openResults(out, other, false)).rejects.toThrow(
      /input has changed since this run began \(3 tasks then, 1 now\).*--fresh/,
    );
    expect(readFileSync(out, "utf8")).toContain('"line":3');
    const fresh = await openResults(out, other, true);
    expect([fresh.run === run, fresh.before.size, fresh.tasks.size, statSync(out).size]).toEqual([
      false,
      0,
      0,
      0,
    ]);
    await fresh.close();
  });

  it("accepts results and tasks that another program has saved again as UTF-8", async () => {
    const run = await leave([1, 2]);
    const clean = readFileSync(out, "utf8");
    const windows = batchOf('\ufeff{"input":"a"}\r\n{"input":"b"}\r\n{"input":"c"}\r\n\r\n');
    for (const text of [
      `${clean}\n`,
      `\ufeff${clean}`,
      clean.replaceAll("\n", "\r\n"),
      clean.trimEnd(),
    ]) {
      writeFileSync(out, text);
      const again = await openResults(out, windows, false);
      expect([again.run, [...again.before.keys()]]).toEqual([run, [1, 2]]);
      await again.append(result(3));
      await again.close();
      const last = await openResults(out, batch, false);
      expect([...last.before.keys()]).toEqual([1, 2, 3]);
      await last.close();
    }
    writeFileSync(out, Buffer.from(`\ufeff${clean}`, "utf16le"));
    await expect(openResults(out, batch, false)).rejects.toThrow(
      /is UTF-16: save it again as UTF-8/,
    );
  });

  it("removes results of lines that did not complete if they are to run again", async () => {
    await leave([1, 3]);
    appendFileSync(out, `${JSON.stringify({ line: 2, task: "t-2", status: "failed" })}\n`);
    const again = await openResults(out, batch, false, true);
    expect([[...again.before.keys()], readFileSync(out, "utf8")]).toEqual([
      [1, 3],
      `${result(1)}\n${result(3)}\n`,
    ]);
    await again.close();
  });

  it("refuses a file that triad run did not write, also for a new run", async () => {
    for (const text of [
      "a letter to a friend\n",
      "a letter without a newline",
      '{"input":"a task"}\n',
      `${result(1)}\nnotes\n`,
    ]) {
      writeFileSync(out, text);
      for (const fresh of [false, true])
        await expect(openResults(out, batch, fresh)).rejects.toThrow(
          /not a result(s file)? of triad run/,
        );
      expect([readFileSync(out, "utf8"), existsSync(`${out}.run`)]).toEqual([text, false]);
    }
  });

  it("refuses results without the run's record, because their tasks would run again", async () => {
    await leave([1]);
    rmSync(`${out}.run`);
    await expect(openResults(out, batch, false)).rejects.toThrow(/its record .* is missing/);
  });

  it("refuses a file to which another run is writing", async () => {
    const first = await openResults(out, batch, false);
    await expect(openResults(out, batch, false)).rejects.toThrow(
      new RegExp(`process ${process.pid}\\) is writing to`),
    );
    await first.close();
    await (await openResults(out, batch, false)).close();
  });

  it("says why a file can't be written", async () => {
    await expect(openResults(join(folder, "none", "out"), batch, false)).rejects.toThrow(
      /--out .* can't be written: ENOENT/,
    );
    await expect(openResults(folder, batch, false)).rejects.toThrow(/is not a file/);
  });
});

describe("the keys of a batch's tasks", () => {
  it("depend only on run, line and task, and without a results file the run depends on the input", () => {
    const run = runOfInput(batch, false);
    expect(runOfInput(batchOf('{"input":"a"}\n{"input":"b"}\n{"input":"c"}\n'), false)).toBe(run);
    expect(runOfInput(batch, true)).not.toBe(run);
    const keys = [
      lineKey(run, { line: 1, place: 1 }, { input: "a" }),
      lineKey(run, { line: 2, place: 2 }, { input: "a" }),
      lineKey(run, { line: 1, place: 1 }, { input: "b" }),
      lineKey("r", { line: 1, place: 1 }, { input: "a" }),
    ];
    expect(new Set(keys).size).toBe(keys.length);
    expect(lineKey(run, { line: 1, place: 1 }, { input: "a" })).toBe(keys[0]);
  });
});

describe("a file of lines", () => {
  it("returns all lines that were appended at the same time, and loses only an incomplete last line", async () => {
    const line = fc.string({ unit: "grapheme" }).filter((text) => !text.includes("\n"));
    await fc.assert(
      fc.asyncProperty(fc.array(line, { maxLength: 30 }), line, async (lines, torn) => {
        const file = join(folder, "lines");
        rmSync(file, { force: true });
        const appender = await LineAppender.open(file, { sync: false });
        await Promise.all(lines.map((text) => appender.append(text)));
        await appender.close();
        appendFileSync(file, torn);
        const found: string[] = [];
        const whole = readLines(file, (text) => found.push(text));
        const decoded = (text: string): string => Buffer.from(text).toString("utf8");
        expect(found).toEqual(lines.map(decoded));
        expect(cutTornLine(file, whole)).toBe(Buffer.byteLength(torn));
        expect(statSync(file).size).toBe(whole);
      }),
      { numRuns: 40 },
    );
  });

  it("accepts no further lines after a failed write", async () => {
    const appender = await LineAppender.open("/dev/full", { sync: false });
    await expect(appender.append("a")).rejects.toThrow(/ENOSPC/);
    await expect(appender.append("b")).rejects.toThrow(/ENOSPC/);
    await expect(appender.close()).rejects.toThrow(/ENOSPC/);
  });

  it("can have lines that are longer than the read buffer", () => {
    const file = join(folder, "long");
    const long = "ä".repeat(1_500_000);
    writeFileSync(file, `${long}\nshort\n${long}\ntorn`);
    const found: number[] = [];
    readLines(file, (text, line) => found.push(line, text.length));
    expect(found).toEqual([1, long.length, 2, 5, 3, long.length]);
  });
});
