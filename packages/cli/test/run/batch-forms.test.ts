/**
 * Tests files of tasks as people and programs save them. Each gives the same tasks as a clean file,
 * or one sentence that says what to do.
 */
import { gzipSync } from "node:zlib";
import { SUBMIT_FIELDS, submitRefusal } from "@triad/coordinator/submit-check";
import { describe, expect, it } from "vitest";
import { type Batch, type BatchTask, readBatch } from "../../src/run/batch-file.ts";
import { checkBatch } from "../../src/run/checked-batch.ts";

const read = (name: string, file: string | Uint8Array): Batch =>
  readBatch(
    name,
    typeof file === "string" ? Buffer.from(file) : file,
    submitRefusal,
    SUBMIT_FIELDS,
  );
const tasksOf = (name: string, file: string | Uint8Array): readonly [number, BatchTask][] => {
  const batch = read(name, file);
  return batch.lines.map((line) => [line.line, batch.task(line)]);
};
const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, "utf16le");

const CLEAN = 'id,input,order\n007,hello,1234567890123456789\n2,"good, bye",\n';
const TASKS = [
  [2, { id: "007", body: { input: "hello", facts: { order: "1234567890123456789" } } }],
  [3, { id: "2", body: { input: "good, bye" } }],
];

describe("a table of tasks", () => {
  it.each([
    ["commas", CLEAN],
    ["a byte-order mark and Windows line ends", `\ufeff${CLEAN.replaceAll("\n", "\r\n")}`],
    ["carriage returns as line ends", CLEAN.replaceAll("\n", "\r")],
    ["UTF-16", utf16(CLEAN)],
    ["UTF-16 in big-endian order", utf16(CLEAN).swap16()],
    ["semicolons", 'id;input;order\n007;hello;1234567890123456789\n2;"good, bye";\n;;\n'],
    ["tabs", "id\tinput\torder\n007\thello\t1234567890123456789\n2\tgood, bye\n"],
    [
      "spaces and capital letters",
      'ID , Input, order\n007, hello , 1234567890123456789\n2, "good, bye",\n',
    ],
  ])("can have %s", (_how, file) => {
    expect(tasksOf("tasks.csv", file)).toEqual(TASKS);
    expect(read("tasks.csv", file).hash).toBe(read("tasks.csv", CLEAN).hash);
  });

  it("can have a title, empty rows and cells with several lines, and tasks keep their line numbers", () => {
    const file = 'Questions of May,,\n,,\nNr,input,requires.find\n\n1,"two\nlines",1\n2,last,0.5\n';
    expect(tasksOf("-", file)).toEqual([
      [5, { body: { input: "two\nlines", requires: { find: 1 }, facts: { Nr: "1" } } }],
      [7, { body: { input: "last", requires: { find: 0.5 }, facts: { Nr: "2" } } }],
    ]);
  });

  it("can be in Markdown", () => {
    const file = "| Nr | Input |\n|---:|:------|\n| 1 | hello |\n";
    expect(tasksOf("t.md", file)).toEqual([[3, { body: { input: "hello", facts: { Nr: "1" } } }]]);
  });

  it("sends the cells of a typed input as texts, also the empty ones", () => {
    const table = "Bills\nto;Input.euros;input.address.zip;note\nbiller;1,5;;x\n";
    const input = '{"input.euros":"1,5","input.address.zip":""}';
    expect(tasksOf("t.csv", table)).toEqual([
      [3, { body: { to: "biller", input, facts: { note: "x" } } }],
    ]);
    expect(tasksOf("files.txt", "input.pdf\nb.pdf\n")).toHaveLength(2);
  });

  it("can have a single column whose text contains commas", () => {
    expect(tasksOf("tasks.csv", "input\nwhat, now?\n").map(([, { body }]) => body)).toEqual([
      { input: "what, now?" },
    ]);
  });

  it.each([
    [
      "question,answer\nwhy,so\n",
      /^t\.csv has no column `input`: rename the column .* the first row is "question,answer"$/,
    ],
    ["id,input\n1,why, oh why\n", /^t\.csv: line 2: cell 3 has no column name; .*quotes/],
    ["input,input.euros\na,5\n", /^t\.csv has a column `input`, and columns for its fields/],
    ["to,input.euros\nbiller,\n", /^t\.csv: line 2: `input` is missing/],
    ["input,Input\na,b\n", /^t\.csv has two columns named Input: rename one/],
    ['id,input\n1,"open\n', /^t\.csv: line 2: a cell starts with a quote that is never closed/],
    ["input,deadlineMs\na,soon\n", /^t\.csv: line 2: deadlineMs: /],
    [
      "input;Deadline ms\na;5.000\n",
      /^t\.csv: line 2: deadlineMs: must be a number, not a string "5\.000"/,
    ],
    [
      "input;budgetUsd\na;0,5\n",
      /^t\.csv: line 2: budgetUsd: must be a number, not a string "0,5" \(write 0\.5\); nothing/,
    ],
    ["input,euros\nTea,2\nTotal,2 EUR\n", /^t\.csv: line 3: has totals \("Total"\), not a task/],
    ["to,input.name,input.euros\nbiller,a,10\nbiller,Total,10\n", /^t\.csv: line 3: has totals/],
    ["id;input\n1;Tea\nSumme:;\n", /^t\.csv: line 3 looks like a total .*, and has no input/],
    ["```\nid,input\n1,Tea\n```\n", /^t\.csv: line 4 looks like a Markdown fence, and has no/],
    ["input;deadlineMs\na;60,000\n", /not a string "60,000"; nothing/],
    [
      "input,price,weight\n,EUR,[kg]\nTea,2,0.5\n",
      /^t\.csv: line 2: has units \("EUR", "\[kg\]"\)/,
    ],
    ["input.item,input.price\n,€\nTea,2\n", /^t\.csv: line 2: has units \("€"\), not a task/],
  ])("is refused with a solution in one sentence: %j", (file, why) => {
    expect(() => read("t.csv", file)).toThrow(why);
  });
});

describe("a table in a code page", () => {
  const file = Buffer.from("id,input\n1,Schöne Grüße\n", "latin1");

  it("is read, and the guessed encoding is named", async () => {
    expect(tasksOf("t.csv", file)).toEqual([[2, { id: "1", body: { input: "Schöne Grüße" } }]]);
    expect((await checkBatch("t.csv", file)).notes).toEqual([
      expect.stringMatching(/^t\.csv is not Unicode, and was read as Windows-125\d; .*--encoding/),
    ]);
  });

  it("is read in the encoding that the user names", async () => {
    const batch = await checkBatch("t.csv", file, "windows-1251");
    expect(batch.lines.map((line) => batch.task(line).body.input)).toEqual(["Schцne GrьЯe"]);
    expect(batch.notes).toEqual([]);
  });

  it.each([
    ["utf-8", /^t\.csv: line 2: is not valid utf-8/],
    ["western", /^--encoding western is not known/],
  ])("is refused with --encoding %s", async (encoding, why) => {
    await expect(checkBatch("t.csv", file, encoding)).rejects.toThrow(why);
  });
});

describe("a file of tasks in another format", () => {
  it("can be a JSON array, a JSON object, text with one input per line, or JSON Lines in UTF-16", () => {
    const both = [
      [1, { body: { input: "a" } }],
      [2, { body: { input: "b" } }],
    ];
    expect(
      tasksOf("t.json", JSON.stringify([{ input: "a" }, { input: "b" }], undefined, 2)),
    ).toEqual(both);
    expect(tasksOf("t.json", '["a","b"]')).toEqual(both);
    expect(tasksOf("t.json", '{\n  "input": "a"\n}\n')).toEqual(both.slice(0, 1));
    expect(tasksOf("t.json", '{"tasks":[{"input":"a"},"b"]}\n')).toEqual(both);
    expect(tasksOf("t.json", JSON.stringify({ items: ["a", "b"] }, undefined, 2))).toEqual(both);
    expect(tasksOf("t.txt", "a\r\nb\r\n")).toEqual(both);
    expect(tasksOf("t.jsonl", utf16('{"input":"a"}\r\n{"input":"b"}\r\n'))).toEqual(both);
  });

  it.each([
    [
      "t.jsonl",
      "What is this?\nAnd that?\n",
      /^t\.jsonl has none of the formats that triad run reads: .*a \.txt file/,
    ],
    [
      "t.json",
      '{\n"input": "a"\n}\n{\n"input": "b"\n}\n',
      /JSON values that span several lines; .*: `jq -c \. FILE \| triad run -`/,
    ],
    [
      "t.json",
      '[{"input": "a"},\n{"input": "b"},\n]',
      /^t\.json starts like a JSON array but is not valid JSON/,
    ],
    [
      "t.json",
      '[{"input":"a"},{"input":"b","facts":{"order":9007199254740993}}]',
      /task 2: facts\.order: 9007199254740993 would lose digits/,
    ],
    ["t.json", '[{"input":"a"},{"input":""}]', /task 2: input: must not be empty/],
    ["t.xls", Buffer.from("d0cf11e0a1b11ae1", "hex"), /save it as \.xlsx, without a password/],
    ["t.jsonl.gz", gzipSync("{}"), /is compressed: `gunzip/],
  ])("is refused with a solution if it is unusable: %s %j", (name, file, why) => {
    expect(() => read(name, file)).toThrow(why);
  });
});

it.each([
  ["a.csv", "input,language\nTea,de\nTotal,de\n", ['line 3 looks like a total ("Total")']],
  ["a.csv", "id;input\n1;Tea\nSumme:;Add 2 and 3\n", ['line 3 looks like a total ("Summe:")']],
  ["a.csv", "input,euros\nTea,free\n42,2\n", []],
  ["a.md", "```csv\ninput,euros\nTea,2\n```\n", ["line 4 looks like a Markdown fence"]],
  ["a.txt", "Tea\n~~~\n", ["line 2 looks like a Markdown fence"]],
  ["a.csv", "input\nTea\ninput\n", ["line 3 looks like another header"]],
  ["a.csv", "input,kind\nTea,total\nTotal of my order?,sum\n", []],
])("warns of the rows of %s that may be no tasks, and keeps them: %j", (name, file, warnings) => {
  expect(read(name, file)).toMatchObject({ warnings, lines: [{}, {}] });
});

it("a text file may begin with a tag, and a broken list in it is still refused", () => {
  expect(tasksOf("mails.txt", "[URGENT] Help\nHello\n").map(([, { body }]) => body.input)).toEqual([
    "[URGENT] Help",
    "Hello",
  ]);
  expect(() => read("mails.txt", '[{"input": "Help"},')).toThrow(/not valid JSON/);
});
