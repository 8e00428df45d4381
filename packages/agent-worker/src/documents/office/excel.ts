/**
 * Reads the sheets of an .xlsx file as CSV. Each cell keeps its row and its column. A `Part` is one
 * XML file of the archive. In SpreadsheetML, `c` is a cell, `v` its value, `f` its formula, `si` a
 * shared string, `is` an inline string, `r` a run of formatted text, and `t` its text.
 */
import { stringify } from "csv-stringify/sync";
import { format, getFormatFromId } from "numfmt";
import {
  decodeSymbols,
  joinRuns,
  markBox,
  markComment,
  markLink,
  markMissing,
  markRun,
  type RunFormat,
} from "../marks.ts";
import type { CellForm, Section } from "../section.ts";
import {
  compileFormat,
  describeLayout,
  HIDDEN_ROW,
  markHiddenColumns,
  type WriteNumber,
} from "./cells.ts";
import { readDrawing } from "./drawing.ts";
import type { Part } from "./part.ts";
import type { XmlElement, XmlReader } from "./xml.ts";

interface CellStyle {
  readonly pattern: string;
  readonly writeNumber: WriteNumber;
  readonly font: Font;
}

interface Font extends RunFormat {
  readonly name: string | undefined;
}

interface Workbook {
  readonly form: CellForm;
  readonly strings: readonly string[];
  readonly styles: readonly CellStyle[];
}

const GENERAL: CellStyle = {
  pattern: "",
  writeNumber: compileFormat("", "plain"),
  font: { name: undefined },
};

const RICH_TEXT = {
  // `rPh` has the pronunciation of Japanese text.
  skipped: new Set(["rPh", "mc:Fallback"]),
  flattened: new Set(["si", "row"]),
  takesText: ({ name }) => /^(?:[tvf]|xm:sqref|(?:odd|even|first)(?:Head|Foot)er)$/.test(name),
  render(element) {
    const { name, text } = element;
    if (name === "t")
      return text.replace(/_x([\dA-F]{4})_/gi, (_whole, hex: string) =>
        String.fromCharCode(Number(`0x${hex}`)),
      );
    if (name !== "r") return name === "si" || name === "is" ? joinRuns(text) : text;
    const font = readFont(element.child("rPr"));
    return markRun(decodeSymbols(text, font.name), font);
  },
} satisfies XmlReader;

export function readWorkbook(part: Part, form: CellForm): readonly Section[] {
  const root = part.read();
  const workbook: Workbook = {
    form,
    strings: part
      .followType("sharedStrings")
      .read(RICH_TEXT)
      .findAll("si")
      .map(({ text }) => text),
    styles: readStyles(
      part.followType("styles").read(),
      form,
      root.find("workbookPr")?.isTrue("date1904"),
    ),
  };
  return root.findAll("sheet").map((sheet) => ({
    kind: "Sheet",
    name: sheet.get("name") ?? "",
    isHidden: /hidden/i.test(sheet.get("state") ?? ""),
    ...readSheet(part.follow(sheet.get("r:id")), workbook),
  }));
}

function readFont(font: XmlElement | undefined): Font {
  const position = font?.child("vertAlign")?.get("val");
  const strike = font?.child("strike");
  return {
    name: (font?.child("name") ?? font?.child("rFont"))?.get("val"),
    rise: Number(position === "superscript") - Number(position === "subscript"),
    isStruck: strike !== undefined && (strike.get("val") === undefined || strike.isTrue("val")),
  };
}

function readStyles(styles: XmlElement, form: CellForm, countsFrom1904 = false): CellStyle[] {
  const patterns = styles.find("numFmts")?.index("numFmt", "numFmtId");
  const fonts = styles.find("fonts")?.children ?? [];
  return (styles.find("cellXfs")?.children ?? []).map((style) => {
    const id = style.get("numFmtId") ?? "0";
    const pattern = patterns?.get(id)?.get("formatCode") ?? getFormatFromId(Number(id));
    const font = readFont(fonts[Number(style.get("fontId"))]);
    return { pattern, font, writeNumber: compileFormat(pattern, form, countsFrom1904) };
  });
}

/** Counted from 0. Of a range, its first cell. */
function parseReference(reference = ""): { row: number; column: number } | undefined {
  const [, letters, digits] = /^([A-Z]{1,3})([1-9]\d{0,6})\b/.exec(reference) ?? [];
  if (letters === undefined) return undefined;
  const column = [...letters].reduce(
    (sum, letter) => sum * 26 + Number.parseInt(letter, 36) - 9,
    0,
  );
  return { row: Number(digits) - 1, column: column - 1 };
}

function readSheet(part: Part, workbook: Workbook): Pick<Section, "text" | "notes"> {
  if (!part.exists) return { text: "", notes: [markMissing("damaged sheet")] };
  const rows: string[][] = [];
  const hiddenRows = new Set<number>();
  let row = -1;
  const sheet = part.read({
    ...RICH_TEXT,
    render(element) {
      if (element.name !== "row") return RICH_TEXT.render(element);
      row =
        parseReference(element.child("c")?.get("r"))?.row ??
        Number(element.get("r") ?? row + 2) - 1;
      const cells = readRow(element, workbook);
      if (cells.length === 0) return "";
      rows[row] = cells;
      if (element.isTrue("hidden")) hiddenRows.add(row);
      return "";
    },
  });

  const isShown = workbook.form === "shown";
  const notes = describeSheet(sheet, part);
  for (const [reference, addMark] of listCellMarks(sheet, part)) {
    const { row = -1, column = 0 } = parseReference(reference) ?? {};
    const cells = rows[row];
    if (isShown && cells !== undefined) cells[column] = addMark(cells[column] ?? "");
    else notes.push(addMark(reference));
  }
  if (!isShown && hiddenRows.size > 0)
    notes.unshift(`[hidden rows: ${[...hiddenRows].map((one) => one + 1).join(", ")}]`);
  const width = rows.reduce((most, { length }) => Math.max(most, length), 0);
  const table = Array.from(rows, (cells: string[] = [], i) => {
    cells.length = width;
    return isShown && hiddenRows.has(i) ? [...cells, HIDDEN_ROW] : cells;
  });
  return { text: stringify(table), notes };
}

function readRow(row: XmlElement, workbook: Workbook): string[] {
  const cells: string[] = [];
  let column = -1;
  for (const cell of row.children) {
    column = parseReference(cell.get("r"))?.column ?? column + 1;
    const style = workbook.styles[Number(cell.get("s") ?? 0)] ?? GENERAL;
    const value = readValue(cell, style, workbook);
    if (value === "") continue;
    if (workbook.form === "plain") {
      cells[column] = value;
      continue;
    }
    const address = /^HYPERLINK\("([^"]+)"[,)]/.exec(cell.child("f")?.text ?? "")?.[1];
    // Runs with formats of their own replace that of the cell.
    const hasRuns = /<\/s(?:u[bp])?>/.test(value);
    cells[column] = markLink(
      hasRuns ? value : markRun(decodeSymbols(value, style.font.name), style.font),
      address,
    );
  }
  return cells;
}

function readValue(
  cell: XmlElement,
  { pattern, writeNumber }: CellStyle,
  { strings, form }: Workbook,
): string {
  // The types are n (number), b (boolean), d (date), e (error), s (index of a shared string) and
  // str (a formula's text result).
  const type = cell.get("t") ?? "n";
  const value = (cell.child("is") ?? cell.child("v"))?.text ?? "";
  if (value === "") {
    // A program has written the formula, and nobody has computed it.
    const formula = type === "str" && cell.child("v") ? undefined : cell.child("f");
    return formula === undefined ? "" : `=${formula.text || markMissing("formula")}`;
  }
  if (type === "n") return Number.isFinite(Number(value)) ? writeNumber(Number(value)) : value;
  if (type === "b") return String(value === "1" || value === "true");
  if (type === "d") return value.replace(/(?:T00:00:00)?(?:\.0+)?Z?$/, "").replace("T", " ");
  if (type === "e")
    return value === "#VALUE!" && cell.get("vm") ? markMissing("picture or data") : value;
  const text = type === "s" ? (strings[Number(value)] ?? markMissing("damaged text")) : value;
  if (form === "plain" || !/.@|@./.test(pattern)) return text;
  return format(pattern, text, { throws: false, invalid: text, nbsp: false }).trim();
}

/** Links and comments, each with its cell. */
function* listCellMarks(
  sheet: XmlElement,
  part: Part,
): Generator<[string, (text: string) => string]> {
  for (const link of sheet.findAll("hyperlink")) {
    const address = part.getAddress(link.get("r:id"));
    if (address !== undefined) yield [link.get("ref") ?? "", (text) => markLink(text, address)];
  }
  for (const comment of part.followType("comments").read(RICH_TEXT).findAll("comment"))
    yield [comment.get("ref") ?? "", (text) => text + markComment(comment.text)];
}

/** What a sheet has beside its cells. */
function describeSheet(sheet: XmlElement, part: Part): string[] {
  const hidden = sheet.findAll("col").filter((columns) => columns.isTrue("hidden"));
  const merged = sheet.findAll("mergeCell").flatMap((range) => range.get("ref") ?? []);
  const conditional = ["conditionalFormatting", "x14:conditionalFormatting"]
    .flatMap((name) => sheet.findAll(name))
    .flatMap((rules) => rules.get("sqref") ?? rules.child("xm:sqref")?.text ?? []);
  const margins = sheet.find("headerFooter")?.children.map(readHeaderOrFooter) ?? [];
  const controls = sheet.findAll("control").map((control) => {
    const state = part.follow(control.get("r:id")).read().child("formControlPr");
    if (!/CheckBox|Radio/.test(state?.get("objectType") ?? ""))
      return markMissing("control", control.get("name"));
    return `${markBox(state?.get("checked") === "Checked")} ${control.get("name")}`;
  });
  return [
    ...hidden.map((columns) =>
      markHiddenColumns(Number(columns.get("min")), Number(columns.get("max"))),
    ),
    ...describeLayout({ merged, conditional, margins }),
    readDrawing(part.followType("drawing")).text.trim(),
    ...controls,
    ...sheet
      .findAll("oleObject")
      .map((object) => markMissing("embedded object", object.get("progId"))),
  ].filter((note) => note !== "");
}

/** A header or footer, without the codes for fonts, places and page numbers. */
function readHeaderOrFooter({ name, text, parent }: XmlElement): string {
  const setting = name.startsWith("first") ? "differentFirst" : "differentOddEven";
  const isHidden = !name.startsWith("odd") && !parent?.isTrue(setting);
  const words = text.replace(/&(?:&|"[^"]*"|K\w{6}|\d+|[A-Z])/g, (code) =>
    code === "&&" ? "&" : " ",
  );
  return markRun(words.trim(), { isHidden });
}
