/**
 * The text in the XML of Word, PowerPoint and LibreOffice. A paragraph becomes a line, and a table
 * becomes CSV.
 */
import { stringify } from "csv-stringify/sync";
import { Parser } from "saxen";
import type { Section } from "./section.ts";

type Attributes = Readonly<Record<string, string>>;
type Role =
  | "text"
  | "paragraph"
  | "line"
  | "tab"
  | "space"
  | "cell"
  | "row"
  | "table"
  | "slide"
  | "hidden";

const ELEMENTS: Readonly<Record<Role, string>> = {
  text: "w:t a:t m:t",
  paragraph: "w:p a:p text:p text:h",
  line: "w:br w:cr a:br text:line-break",
  tab: "w:tab text:tab",
  space: "text:s",
  cell: "w:tc a:tc table:table-cell table:covered-table-cell",
  row: "w:tr a:tr table:table-row",
  table: "table:table",
  slide: "draw:page",
  // Formats, deleted text, the second form of a text box, and the number of a slide.
  hidden: "w:pPr w:del w:moveFrom mc:Fallback a:fld text:tracked-changes office:annotation",
};
const ROLES: ReadonlyMap<string, Role> = new Map(
  Object.entries(ELEMENTS).flatMap(([role, names]) =>
    names.split(" ").map((name) => [name, role as Role]),
  ),
);
const WRITTEN: Readonly<Partial<Record<Role, string>>> = { line: "\n", tab: "\t", space: " " };
/** A sheet of LibreOffice ends with a million empty rows, written as one. */
const REPEATS_MAX = 1_024;

interface Listener {
  open(name: string, attributes: () => Attributes): void;
  close?(): void;
  text?(text: string): void;
}

function walk(xml: Buffer | undefined, listener: Listener): void {
  if (xml === undefined) return;
  const parser = new Parser();
  parser.on("openTag", (name, attributes, decode) =>
    listener.open(name, () =>
      Object.fromEntries(Object.entries(attributes()).map(([key, value]) => [key, decode(value)])),
    ),
  );
  parser.on("closeTag", () => listener.close?.());
  parser.on("text", (text, decode) => listener.text?.(decode(text)));
  parser.parse(xml.toString());
}

export function attributesOf(xml: Buffer | undefined, element: string): readonly Attributes[] {
  const found: Attributes[] = [];
  walk(xml, { open: (name, attributes) => name === element && found.push(attributes()) });
  return found;
}

/** Counted from 0. */
interface Cell {
  readonly row: number;
  readonly column: number;
  readonly text: string;
}

/**
 * The errors in a sheet of Excel, and the formulas that a program has written and nobody has
 * computed. They must not look like empty cells.
 */
export function cellsWithoutValue(xml: Buffer | undefined): readonly Cell[] {
  if (xml === undefined || !['t="e"', "<f"].some((mark) => xml.includes(mark))) return [];
  const found: Cell[] = [];
  let cell = { attributes: {} as Attributes, f: "", v: "" };
  const open: string[] = [];
  walk(xml, {
    open(name, attributes) {
      open.push(name);
      if (name === "c") cell = { attributes: attributes(), f: "", v: "" };
    },
    text(text) {
      const name = open.at(-1);
      if (name === "f" || name === "v") cell[name] += text;
    },
    close() {
      if (open.pop() !== "c") return;
      const { r = "", t } = cell.attributes;
      const text =
        t === "e" ? cell.v : t !== "str" && cell.v === "" && cell.f !== "" ? `=${cell.f}` : "";
      const [, letters = "", row] =
        (text === "" ? null : /^([A-Z]{1,3})([1-9]\d{0,6})$/.exec(r)) ?? [];
      const column =
        [...letters].reduce((sum, letter) => sum * 26 + Number.parseInt(letter, 36) - 9, 0) - 1;
      if (row !== undefined) found.push({ row: Number(row) - 1, column, text });
    },
  });
  return found;
}

/** An element that is still open. */
interface Open {
  readonly role: Role | undefined;
  readonly attributes: Attributes;
  /** LibreOffice writes its text right into a paragraph. */
  readonly takesText: boolean;
  readonly isHidden: boolean;
  readonly cells: string[];
  text: string;
}

function repeatsOf({ attributes: given }: Open, isEmpty: boolean): number {
  const count = Number(
    given["table:number-columns-repeated"] ??
      given["table:number-rows-repeated"] ??
      given["text:c"] ??
      1,
  );
  return isEmpty ? Math.min(count, REPEATS_MAX) : count;
}

/** The value of a number or a date, because what a cell shows depends on its country. */
const cellOf = ({ attributes: given, text }: Open): string =>
  given["office:value"] ?? given["office:date-value"] ?? text.trim();

export function xmlSections(xml: Buffer | undefined): readonly Section[] {
  const root: Open = {
    role: undefined,
    attributes: {},
    takesText: false,
    isHidden: false,
    cells: [],
    text: "",
  };
  const open = [root];
  const sections: Section[] = [];
  const top = (): Open => open.at(-1) ?? root;
  let hasSheets = false;
  const close = (): void => {
    const one = open.pop() ?? root;
    const { role, cells, text } = one;
    if (one.isHidden) return;
    if (role === "cell") {
      const { cells: row } = open.findLast((outer) => outer.role === "row") ?? root;
      for (let left = repeatsOf(one, cellOf(one) === ""); left > 0; left--) row.push(cellOf(one));
    } else if (role === "row") {
      const filled = cells.slice(0, cells.findLastIndex((cell) => cell !== "") + 1);
      top().text += stringify([filled]).repeat(repeatsOf(one, filled.length === 0));
    } else if (role === "slide")
      sections.push({ kind: "Slide", name: String(sections.length + 1), text });
    else if (role === "table" && hasSheets)
      sections.push({ kind: "Sheet", name: one.attributes["table:name"] ?? "", text });
    else
      top().text +=
        role === "paragraph"
          ? `${text}\n`
          : ((role && WRITTEN[role]?.repeat(repeatsOf(one, true))) ?? text);
  };
  walk(xml, {
    open(name, attributes) {
      const role = ROLES.get(name);
      hasSheets ||= name === "office:spreadsheet";
      const takesText =
        role === "text" ||
        name === "text:p" ||
        name === "text:h" ||
        (top().takesText && name.startsWith("text:"));
      const isHidden = role === "hidden" || top().isHidden;
      open.push({
        role,
        attributes: /^(?:table|text):/.test(name) ? attributes() : {},
        takesText,
        isHidden,
        cells: [],
        text: "",
      });
    },
    close,
    text(text) {
      if (top().takesText) top().text += text;
    },
  });
  return sections.length > 0 ? sections : [{ text: root.text }];
}
