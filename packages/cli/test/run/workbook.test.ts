/** Tests workbooks as files of tasks. */
import { expect, it } from "vitest";
import {
  docx,
  mainPart,
  paragraph,
  xlsx,
  zip,
} from "../../../agent-worker/test/support/documents.ts";
import { checkBatch } from "../../src/run/checked-batch.ts";

const tasksOf = async (file: Uint8Array): Promise<readonly unknown[]> => {
  const batch = await checkBatch("t.xlsx", file);
  return batch.lines.map((line) => [line.line, batch.task(line).body]);
};

it("takes the sheet with a column `input`, and numbers the tasks by their rows", async () => {
  const workbook = xlsx({
    Notes: [["Ask Ann first"]],
    Tasks: [
      ["Questions of May"],
      [],
      ["Input", "due", "deadlineMs"],
      ['two\n"lines", here', [46082], 5000],
      [],
      ["last"],
    ],
  });
  expect(await tasksOf(workbook)).toEqual([
    [4, { input: 'two\n"lines", here', deadlineMs: 5000, facts: { due: "2026-03-01" } }],
    [6, { input: "last" }],
  ]);
});

it("counts the empty rows of a single column", async () => {
  expect(await tasksOf(xlsx({ A: [["input"], [], ["a, b"]] }))).toEqual([[3, { input: "a, b" }]]);
});

it("keeps the zeros of a code, skips a hidden sheet, and warns of hidden rows", async () => {
  const text = (value: string): string => `<c t="inlineStr"><is><t>${value}</t></is></c>`;
  const workbook = zip({
    ...mainPart("book.xml"),
    "book.xml":
      '<workbook><sheet name="A" r:id="a"/><sheet name="B" state="hidden" r:id="a"/></workbook>',
    "_rels/book.xml.rels": '<Relationships><Relationship Id="a" Target="a.xml"/></Relationships>',
    "styles.xml":
      '<styleSheet><numFmts><numFmt numFmtId="164" formatCode="00000"/></numFmts><cellXfs><xf/><xf numFmtId="164"/></cellXfs></styleSheet>',
    "a.xml": `<worksheet><row>${text("input")}${text("zip")}</row><row hidden="1">${text("a")}<c s="1"><v>2134</v></c></row></worksheet>`,
  });
  expect(await tasksOf(workbook)).toEqual([[2, { input: "a", facts: { zip: "02134" } }]]);
  expect((await checkBatch("t.xlsx", workbook)).notes).toEqual([
    expect.stringMatching(/hidden rows: 2$/),
  ]);
});

it.each([
  [/has tasks in several sheets \(A, B\)/, xlsx({ A: [["input"], ["a"]], B: [["input"], ["b"]] })],
  [/has no column `input`.* the first row is "question"$/, xlsx({ A: [["question"], ["a"]] })],
  [
    /row 2: deadlineMs: /,
    xlsx({
      A: [
        ["input", "deadlineMs"],
        ["a", "soon"],
      ],
    }),
  ],
  [
    /row 3: has totals/,
    xlsx({
      A: [
        ["input", "euros"],
        ["a", 2],
        ["Total", "=SUM(B2)"],
      ],
    }),
  ],
  [/is a document without sheets/, docx(paragraph("input"))],
  [/can't be read, because it is a ZIP archive/, zip({ "tasks.csv": "input" })],
  [/can't be read, because it is damaged/, Buffer.from("PK\u0003\u0004")],
])("refuses a file with %s", async (message, file) => {
  await expect(checkBatch("t.xlsx", file)).rejects.toMatchObject({
    code: "TRIAD_USAGE",
    message: expect.stringMatching(message),
  });
});
