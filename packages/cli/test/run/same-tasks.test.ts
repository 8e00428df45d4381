/**
 * A batch is the same if its tasks are the same, however another program has written them. Runs
 * that an earlier release began go on.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { submitRefusal } from "@triad/coordinator/submit-check";
import { TriadError } from "@triad/protocol/words";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type Batch, readBatch } from "../../src/run/batch-file.ts";
import type { BatchClient } from "../../src/run/batch-runner.ts";
import { chooseStdoutRunId } from "../../src/run/earlier-run.ts";
import { openResults } from "../../src/run/result-file.ts";
import { earlierRunOfInput, lineKey, restoreLineNumbers } from "../../src/run/run-record.ts";

const read = (text: string): Batch =>
  readBatch("tasks.jsonl", new TextEncoder().encode(text), submitRefusal);
const first = read('{"input":"one","facts":{"a":1,"b":"ü"}}\n{"input":"two"}\n');
const forms = {
  "with spaces and other escapes":
    '{"input": "one", "facts": {"a": 1.0, "b": "\\u00fc"}}\n{"input": "two"}',
  "with its fields in another order": '{"facts":{"b":"ü","a":1},"input":"one"}\n{"input":"two"}',
  "indented, with empty lines":
    '  {"input":"one","facts":{"a":1,"b":"ü"}}\n\n\n  {"input":"two"}\n',
  "as a list": '[{"input":"one","facts":{"a":1,"b":"ü"}},{"input":"two"}]',
};

let out: string;
beforeEach(() => {
  out = join(mkdtempSync(join(tmpdir(), "triad-run-")), "out.jsonl");
});
afterEach(() => rmSync(join(out, ".."), { recursive: true }));

test.each(Object.entries(forms))(
  "a batch goes on if its file was written again %s",
  async (_how, text) => {
    const begun = await openResults(out, first, false);
    await begun.append(JSON.stringify({ line: 2, task: "t", status: "completed" }));
    await begun.close();
    const again = restoreLineNumbers(out, read(text));
    const results = await openResults(out, again, false);
    await results.close();
    const keysOf = (batch: Batch): readonly string[] =>
      batch.lines.map((line) => lineKey(results.run, line, batch.task(line).body));
    expect([results.run, [...results.before.keys()], keysOf(again)]).toEqual([
      begun.run,
      [2],
      keysOf(first),
    ]);
    expect(again.lines.map(({ line }) => line)).toEqual([1, 2]);
  },
);

test("its results keep the line numbers of its first start, and other tasks are refused", async () => {
  await (await openResults(out, read(forms["indented, with empty lines"]), false)).close();
  expect(restoreLineNumbers(out, first).lines.map(({ line }) => line)).toEqual([1, 4]);
  await expect(openResults(out, read('{"input":"one"}\n{"input":"two"}'), false)).rejects.toThrow(
    "the input has changed",
  );
});

test("a batch that an earlier release began keeps its identity and its keys", async () => {
  writeFileSync(
    `${out}.run`,
    `${JSON.stringify({ version: 1, run: "r", input: first.writtenHash, lines: 2 })}\n`,
  );
  const results = await openResults(out, restoreLineNumbers(out, first), false);
  await results.close();
  expect(results.run).toBe("r");
  // As that release computed it for this line.
  expect(lineKey("r", { line: 2, place: 2 }, { input: "two" })).toBe(
    "run-Z609OnZ1_MuQI9mfh2az8l2zw4VQWsRvAIgucCbWW8c",
  );
});

test("without a results file, the cluster is asked whether an earlier release began the batch", async () => {
  const known = new Set<string>();
  const submit = ((request: { readonly idempotencyKey: string }) => {
    const code = known.has(request.idempotencyKey)
      ? "TRIAD_IDEMPOTENCY_CONFLICT"
      : "TRIAD_AGENT_UNKNOWN";
    return Promise.reject(new TriadError(code, "refused"));
  }) as unknown as BatchClient["submit"];
  const run = await chooseStdoutRunId(first, { submit }, false);
  expect(await chooseStdoutRunId(read(forms["as a list"]), { submit }, false)).toBe(run);
  known.add(
    lineKey(
      earlierRunOfInput(first),
      { line: 1, place: 1 },
      { input: "one", facts: { a: 1, b: "ü" } },
    ),
  );
  expect(await chooseStdoutRunId(first, { submit }, false)).toBe(earlierRunOfInput(first));
  expect(await chooseStdoutRunId(first, { submit }, true)).not.toBe(earlierRunOfInput(first));
});

const rows = (...ids: readonly string[]): Batch =>
  read(ids.map((id) => `${JSON.stringify({ id, input: `to ${id}` })}\n`).join(""));

/** Starts the batch, gives each open line a result, and returns these lines as `ID:LINE`. */
async function runOpen(input: Batch, file: string = out): Promise<readonly string[]> {
  const batch = restoreLineNumbers(file, input);
  const results = await openResults(file, batch, false);
  const open = batch.lines
    .filter(({ line }) => !results.before.has(line))
    .map((one) => ({ line: one.line, id: batch.task(one).id }));
  for (const one of open)
    await results.append(JSON.stringify({ ...one, task: "t", status: "completed" }));
  await results.close();
  return open.map(({ id, line }) => `${id}:${line}`);
}

test("only added lines run, wherever they stand, and also a second line with the same task", async () => {
  await runOpen(rows("b", "d"));
  expect(await runOpen(rows("a", "b", "c", "d", "e"))).toEqual(["a:3", "c:4", "e:5"]);
  expect(await runOpen(rows("a", "b", "c", "d", "e"))).toEqual([]);
  expect(await runOpen(rows("e", "d", "c", "b", "a", "a"))).toEqual(["a:6"]);
  await expect(runOpen(rows("a", "a", "b", "c", "e", "f"))).rejects.toThrow(
    /line 2 was changed or removed.*every line runs again/,
  );
});

test("lines that were under way keep their tasks and their keys when lines are added", async () => {
  const before = rows("a", "b");
  const begun = await openResults(out, before, false);
  await begun.accepted(1, "t-a");
  await begun.close();
  const more = restoreLineNumbers(out, rows("new", "a", "b"));
  await (await openResults(out, more, false)).close();
  const results = await openResults(out, more, false);
  await results.close();
  const keysOf = (batch: Batch): readonly string[] =>
    batch.lines.map((line) => lineKey(results.run, line, batch.task(line).body));
  expect([results.run, [...results.tasks], keysOf(more).slice(1)]).toEqual([
    begun.run,
    [[1, "t-a"]],
    keysOf(before),
  ]);
});

test.each([
  ["hash", "jsonl"],
  ["writtenHash", "jsonl"],
  ["hash", "csv"],
] as const)(
  "a batch with the record of an earlier release (%s, %s) takes added lines",
  async (hash, ending) => {
    const file = `${out}.${ending}`;
    await runOpen(rows("a", "c"), file);
    const record = `${JSON.stringify({ version: 1, run: "r", input: rows("a", "c")[hash], lines: 2 })}\n`;
    writeFileSync(`${file}.run`, record);
    await expect(runOpen(rows("a", "b"), file)).rejects.toThrow("the input has changed");
    expect(restoreLineNumbers(file, rows("a", "c", "d")).lines.map(({ line }) => line)).toEqual([
      1, 2, 3,
    ]);
    expect(await runOpen(rows("a", "b", "c"), file)).toEqual(["b:3"]);
    expect(await runOpen(rows("a", "b", "c"), file)).toEqual([]);
  },
);
