/**
 * The text of documents. LibreOffice 7.4 has saved those in fixtures/documents, and ReportLab has
 * written form.pdf.
 */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { documentText } from "../../src/documents/document-text.ts";
import { layOut } from "../../src/documents/pdf/layout.ts";
import { decodeFont } from "../../src/documents/pdf/symbols.ts";
import { toText } from "../../src/shell/to-text.ts";
import { docx, links, mainPart, paragraph, zip } from "../support/documents.ts";

const load = (name: string): Buffer =>
  readFileSync(new URL(`../fixtures/documents/${name}`, import.meta.url));

const DOSE = [
  "5 μg",
  "2. Wait",
  "3. Rinse",
  "H<sub>2</sub>O per 10<sup>-3</sup> l for <s>40</s>",
  /3\p{Pd}4 hours/u,
  "[picture not shown]",
  "Prices without tax",
];
const EDITABLE_DOSE = [...DOSE, "<hidden> Secret</hidden>", "Both days,,30", "Too cheap"];
const COSTS = [
  ...[
    "2.5 kg [comment: Net]",
    "12.3% (0.12345)",
    '[price](https://shop.example/price),"1,234.50 €"',
  ],
  ...["loss,7 (-7)", "2.0 M (2000000)", "00042", "shift,42:00", "01:04.8", "day,2026-03-01", "😀"],
  ...[
    "<hidden>9</hidden>",
    "<s>5</s>",
    /gone,6,+\[hidden row/,
    "[hidden column C]",
    "Old (hidden)",
  ],
  ...[/\[chart\W+Weights/, "[picture not shown"],
];
const ROOMS = ["m<sup>2</sup>", /\[chart.*Hall.*120/s, "[picture not shown", "Slide 2 (hidden)"];

test.each([
  ["dose.docx", [...EDITABLE_DOSE, "(1/(2^(8)))"]],
  ["dose.odt", [...EDITABLE_DOSE, "{1} over {{2} ^ {8}}"]],
  ["dose.pdf", DOSE],
  ["costs.xlsx", COSTS],
  ["costs.ods", COSTS],
  ["rooms.pptx", ROOMS],
  ["rooms.odp", ROOMS],
  [
    "form.pdf",
    [/Sum +\[815\]\nPaid +☒\nSent +☐/, "总计 300 元", "# Page 2\n[this page has no text"],
  ],
])("%s reads as it looks", async (name, facts) => {
  const text = await documentText(name.endsWith("pdf") ? "pdf" : "office", load(name));
  for (const fact of facts) expect(text).toMatch(fact);
});

test.each(["costs.xlsx", "costs.ods"])("to-text gives the plain numbers of %s", async (name) => {
  const { stdout, stderr } = await toText(load(name), "Costs");
  expect(stdout.split("\n", 7).map((row) => Number(row.split(",")[1]))).toEqual([
    2.5, 0.12345, 1234.5, -7, -7, 2e6, 42,
  ]);
  expect(stdout).not.toMatch(/[[<]/);
  expect(stderr).toContain("hidden row");
});

test("a value in a PDF stays below its heading, and columns of prose follow each other", async () => {
  const lines = (await documentText("pdf", load("dose.pdf"))).split("\n");
  const findColumn = (word: string) => lines.find((line) => line.endsWith(word))?.indexOf(word);
  expect(findColumn("12")).toBe(findColumn("Out") ?? -1);
  const prose = [0, 300].flatMap((x) =>
    Array.from({ length: 12 }, (_, i) => ({
      text: `line ${i} of the column that begins at ${x}`,
      x,
      y: -12 * i,
      width: 250,
      size: 10,
    })),
  );
  expect(layOut(prose).split("\n")).toEqual(prose.map(({ text }) => text));
});

test("what is unknown in Word leaves a mark, and no column moves", async () => {
  const row = `<w:tr><w:trPr><w:gridBefore w:val="2"/></w:trPr><w:tc>${paragraph("7")}</w:tc></w:tr>`;
  const run =
    '<w:r><w:t>1</w:t><w:novelty/><w:t>2&#x1F600;</w:t><w:sym w:font="Symbol" w:char="F0B1"/></w:r>';
  expect(
    await documentText("office", docx(`<w:p>${run}</w:p><w:altChunk/><w:tbl>${row}</w:tbl>`)),
  ).toBe("1[element not shown: w:novelty]2😀±\n[embedded document not shown]\n,,7\n");
});

test("Word's lists count by level, and begin anew where they say so", async () => {
  const level = (n: number, kind: string, text: string): string =>
    `<w:lvl w:ilvl="${n}"><w:start w:val="1"/><w:numFmt w:val="${kind}"/><w:lvlText w:val="${text}"/></w:lvl>`;
  const list = (id: number, more = ""): string =>
    `<w:num w:numId="${id}"><w:abstractNumId w:val="0"/>${more}</w:num>`;
  const items = ["10", "11", "11", "10", "11", "20", "20"].map(
    ([id, depth]) =>
      `<w:p><w:pPr><w:numPr><w:ilvl w:val="${depth}"/><w:numId w:val="${id}"/></w:numPr></w:pPr></w:p>`,
  );
  const document = zip({
    ...mainPart("word/document.xml"),
    "word/document.xml": `<w:document>${items.join("")}</w:document>`,
    "word/numbering.xml": `<w:numbering>
      <w:abstractNum w:abstractNumId="0">${level(0, "upperRoman", "%1.")}${level(1, "lowerLetter", "%1(%2)")}</w:abstractNum>
      ${list(1)}${list(2, '<w:lvlOverride w:ilvl="0"><w:startOverride w:val="9"/></w:lvlOverride>')}
    </w:numbering>`,
  });
  expect((await documentText("office", document)).replaceAll("\n", "")).toBe(
    "I. I(a) I(b) II. II(a) IX. X.",
  );
});

test("a workbook may have prefixes, cells without references, and dates from 1904", async () => {
  const namespace = 'xmlns:x="http://schemas.openxmlformats.org/spreadsheetml/2006/main"';
  const workbook = zip({
    ...mainPart("xl/workbook.xml"),
    "xl/workbook.xml": `<x:workbook ${namespace}><x:workbookPr date1904="1"/><x:sheet name="A" r:id="a"/></x:workbook>`,
    "xl/_rels/workbook.xml.rels":
      '<Relationships><Relationship Id="a" Target="/xl/a.xml"/></Relationships>',
    "xl/styles.xml": '<styleSheet><cellXfs><xf/><xf numFmtId="14"/></cellXfs></styleSheet>',
    "xl/a.xml": `<x:worksheet ${namespace}><x:row><x:c/><x:c s="1"><x:v>44620</x:v></x:c></x:row></x:worksheet>`,
  });
  expect(await documentText("office", workbook)).toBe("# Sheet A\n,2026-03-01\n");
});

test.each([
  [
    "Excel",
    '<workbook><sheet name="Stock" r:id="r0"/></workbook>',
    "worksheet",
    "<worksheet><row><c><v>4711</v></c></row></worksheet>",
    "# Sheet Stock\n4711\n",
  ],
  [
    "Word",
    `<w:document>${paragraph("Offer")}</w:document>`,
    "footer",
    `<w:ftr>${paragraph("Draft")}</w:ftr>`,
    "Offer\n\n# Footer\nDraft\n",
  ],
  [
    "PowerPoint",
    '<p:presentation><p:sldId r:id="r0"/></p:presentation>',
    "slide",
    "<p:sld><a:p><a:t>Plan</a:t></a:p></p:sld>",
    "# Slide 1\nPlan\n",
  ],
])("the parts of %s are found by their relationships", async (_name, main, type, other, text) => {
  for (const folder of ["", "any/folder/"]) {
    const document = zip({
      ...mainPart(`/${folder}main.xml`),
      [`${folder}main.xml`]: main,
      [`${folder}_rels/main.xml.rels`]: links(["other.xml"], type),
      [`${folder}other.xml`]: other,
    });
    expect(await documentText("office", document)).toBe(text);
  }
});

test.each([
  ["ABCDEF+SymbolMT", "5 m\uf0b3×", 576, "5 μ≥×"],
  ["Wingdings-Regular", "\uf0fe\uf0a8", 890, "🗹🞎"],
  ["ABCDEF+OpenSymbol", "\uf0fe\uf0a8", 890, "🗹🞎"],
  ["OpenSymbol", "W", 768, "[symbol not shown: perhaps Ω or"],
  ["SegoeUISymbol", "5 mg", 576, "5 mg"],
])("the signs of the font %s in a PDF are read or marked", (font, text, width, shown) => {
  expect(decodeFont(text, font, () => width)).toContain(shown);
});

test.each([
  ["", "<hidden>Draft</hidden>"],
  ["<w:titlePg/>", "Draft"],
])("a first page's header that a section with %j inherits reads %s", async (setting, shown) => {
  const first = '<w:sectPr><w:headerReference w:type="first" r:id="a"/></w:sectPr>';
  const document = zip({
    ...mainPart("word/document.xml"),
    "word/document.xml": `<w:document><w:p><w:pPr>${first}</w:pPr></w:p><w:sectPr>${setting}</w:sectPr></w:document>`,
    "word/_rels/document.xml.rels":
      '<Relationships><Relationship Id="a" Type="/header" Target="header1.xml"/></Relationships>',
    "word/header1.xml": `<w:hdr>${paragraph("Draft")}</w:hdr>`,
  });
  expect(await documentText("office", document)).toContain(`# Header\n${shown}`);
});

test.each(["layout.ods", "layout.xlsx"])(
  "%s names its merges, header and conditions",
  async (name) => {
    const text = await documentText("office", load(name));
    expect(text).toContain("[merged cells: B4:B6]");
    expect(text).toContain("[header and footer: R&D only]");
    expect(text).toContain("[conditional formats not shown: A1 may show another unit");
  },
);

test("the header of a page style that no page has is hidden", async () => {
  const pages = ["Standard", "First"].map(
    (name) =>
      `<style:master-page style:name="${name}"><style:header><text:p>${name}</text:p></style:header></style:master-page>`,
  );
  const document = zip({
    "styles.xml": `<office:master-styles>${pages.join("")}</office:master-styles>`,
    "content.xml": "<office:text><text:p>Hello</text:p></office:text>",
  });
  expect(await documentText("office", document)).toContain("Standard\n<hidden>First</hidden>");
});
