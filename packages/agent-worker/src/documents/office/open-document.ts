/**
 * Converts OpenDocument files (.odt, .ods and .odp) to text. Each sheet or slide becomes a
 * `Section`, and tables become CSV. The `mark…` functions add markup, or a placeholder for what
 * text can't show.
 *
 * The `CellForm` "shown" gives cells as the sheet displays them. "plain" gives bare values for
 * programs, so comments and hints go into the sheet's notes instead.
 */
import { posix } from "node:path";
import { joinRuns, markBox, markComment, markLink, markMissing, markRun } from "../marks.ts";
import type { CellForm, Section } from "../section.ts";
import {
  addExactValue,
  describeLayout,
  HIDDEN_ROW,
  markHiddenColumns,
  nameColumn,
  writeRow,
} from "./cells.ts";
import { OpenPages } from "./open-pages.ts";
import { OpenStyles } from "./open-styles.ts";
import type { Parts } from "./part.ts";
import { readXml, type XmlElement } from "./xml.ts";

/** Deleted text, saved numbers of lists and pages, and what no page shows. */
const SKIPPED: ReadonlySet<string> = new Set([
  "text:tracked-changes",
  "table:tracked-changes",
  "text:number",
  "text:page-number",
  "table:content-validations",
]);
/** The parser drops the children of these elements once they are rendered, to save memory. */
const FLATTENED: ReadonlySet<string> = new Set(["text:p", "table:table-row"]);
const DESCRIPTIONS: ReadonlySet<string> = new Set(["svg:title", "svg:desc"]);
/**
 * Limits the expansion of a repeated empty row. A sheet often ends with one that is repeated a
 * million times.
 */
const EMPTY_ROWS_MAX = 1_024;

export function readOpenDocument(parts: Parts, form: CellForm): readonly Section[] {
  const reader = new OpenReader(parts, form);
  reader.read("styles.xml");
  const { text } = reader.read("content.xml");
  if (reader.sections.length > 0) return reader.sections;
  const headersAndFooters = ["Header", "Footer"].flatMap((title) => {
    const texts = new Set(reader.pages.readMargins(title.toLowerCase()));
    return texts.size === 0 ? [] : { text: [`# ${title}`, ...texts].join("\n") };
  });
  return [{ text }, ...headersAndFooters];
}

/**
 * Whether the characters inside this element are document text. That is so in paragraphs and
 * headings, and in the spans and fields within them.
 */
function isInline({ name, parent }: XmlElement): boolean {
  if (name === "text:p" || name === "text:h") return true;
  return /^(?:text|loext):/.test(name) && parent !== undefined && isInline(parent);
}

const countColumns = (element: XmlElement): number =>
  Number(element.get("table:number-columns-repeated") ?? 1);
const isCollapsed = (element: XmlElement): boolean =>
  (element.get("table:visibility") ?? "visible") !== "visible";
const isInSheet = (element: XmlElement): boolean =>
  element.closest("office:spreadsheet") !== undefined;

class OpenReader {
  readonly sections: Section[] = [];
  readonly pages = new OpenPages();
  private readonly parts: Parts;
  private readonly form: CellForm;
  private readonly styles = new OpenStyles();
  private readonly controls = new Map<string | undefined, XmlElement>();
  /** These three fields belong to the sheet that is being read. `addSheet` resets them. */
  private readonly notes: string[] = [];
  private readonly mergedRanges: string[] = [];
  private rowsRead = 0;

  constructor(parts: Parts, form: CellForm) {
    this.parts = parts;
    this.form = form;
  }

  read(path: string): XmlElement {
    return readXml(this.parts.get(path), {
      skipped: SKIPPED,
      flattened: FLATTENED,
      takesText: (element) =>
        isInline(element) ||
        (DESCRIPTIONS.has(element.name) && element.parent?.name === "draw:frame"),
      render: (element) => this.moveOutOfCells(element, this.render(element)),
    });
  }

  /**
   * A drawing is anchored in a cell, but is not part of its value. So its text goes into the
   * sheet's notes.
   */
  private moveOutOfCells(element: XmlElement, text: string): string {
    const isOverlay =
      element.name.startsWith("draw:") ||
      (element.name === "office:annotation" && this.form === "plain");
    if (!isOverlay || !element.parent?.name.startsWith("table:") || !isInSheet(element))
      return text;
    this.notes.push(text.trim() || markMissing("drawing"));
    return "";
  }

  /**
   * Called when an element closes, after its children. Returns its text, or "" if the element is
   * only stored for later, such as a style.
   */
  private render(element: XmlElement): string {
    const { name, text } = element;
    switch (name) {
      case "style:style":
      case "text:list-style":
      case "text:outline-style":
        this.styles.add(element);
        return "";
      case "style:master-page":
        this.pages.add(element);
        return "";
      case "text:s":
        return " ".repeat(Number(element.get("text:c") ?? 1));
      case "text:sheet-name":
      case "text:page-count":
        // In the header of a sheet, these hold only placeholders.
        return element.closest("style:master-page") === undefined ? text : "";
      case "text:tab":
        return "\t";
      case "text:line-break":
        return "\n";
      case "text:span":
        return this.styles.formatText(text, element.get("text:style-name"));
      case "text:p":
      case "text:h":
        return this.renderParagraph(element);
      case "text:a":
        return this.form === "plain" && isInSheet(element)
          ? text
          : markLink(text, element.get("xlink:href"));
      case "text:note":
        return `[${element.get("text:note-class")} ${element.children.map((one) => one.text.trim()).join(": ")}]`;
      case "text:ruby-text":
        return `(${text})`;
      case "text:section":
      case "text:hidden-text":
        return markRun(text, {
          isHidden: element.get("text:display") === "none" || element.isTrue("text:is-hidden"),
        });
      case "office:annotation":
      case "officeooo:annotation":
        return markComment(text);
      case "field:fieldmark":
        return readFormField(element);
      case "form:form":
        for (const control of element.children)
          this.controls.set(control.get("form:id") ?? control.get("xml:id"), control);
        return "";
      case "draw:control":
        return readControl(this.controls.get(element.get("draw:control")));
      case "draw:frame":
        return this.renderFrame(element);
      case "draw:custom-shape":
        return element.closest("text:p") === undefined
          ? text
          : `\n${text.trim() || markMissing("drawing")}\n`;
      case "presentation:notes":
        return text.trim() && `Notes: ${text}`;
      case "table:table-row":
        return this.renderRow(element);
      case "table:table":
        this.pages.use(this.findPageStyle(element));
        return element.parent?.name === "office:spreadsheet" ? this.addSheet(element) : text;
      case "draw:page":
        return this.addSlide(element);
      default:
        return text;
    }
  }

  private findPageStyle(element: XmlElement): string | undefined {
    const style = element.get("text:style-name") ?? element.get("table:style-name");
    return this.styles.find(style, "style:master-page-name");
  }

  private renderParagraph(paragraph: XmlElement): string {
    // In slides and shapes, only spans format text.
    const isInText = paragraph.closest("office:text") !== undefined;
    if (isInText) this.pages.use(this.findPageStyle(paragraph));
    const text = this.styles.formatText(
      joinRuns(paragraph.text),
      isInText ? paragraph.get("text:style-name") : undefined,
    );
    return `${text === "" && !isInText ? "" : this.styles.numberParagraph(paragraph)}${text}\n`;
  }

  /**
   * A frame's first child is its content. Further children are fallbacks, such as a preview image.
   */
  private renderFrame(frame: XmlElement): string {
    const [content] = frame.children;
    if (content === undefined) return "";
    const isInParagraph = frame.closest("text:p") !== undefined;
    if (content.name === "draw:text-box" || content.name === "table:table")
      return (isInParagraph ? "\n" : "") + content.text;
    const description = (frame.child("svg:desc") ?? frame.child("svg:title"))?.text;
    const object =
      content.name === "draw:object" ? this.readObject(content.get("xlink:href") ?? "") : undefined;
    const placeholder = markMissing(
      content.name === "draw:image" ? "picture" : "embedded object",
      description,
    );
    return (object ?? placeholder) + content.text.trim() + (isInParagraph ? "" : "\n");
  }

  /** Undefined unless it is a chart or a formula. */
  private readObject(folder: string): string | undefined {
    const path = posix.join(folder, "content.xml");
    if (path === "content.xml") return undefined;
    const object = readXml(this.parts.get(path));
    const formula = object.child("math")?.find("annotation");
    if (formula !== undefined) return `[formula: ${formula.text}]`;
    if (object.find("office:chart") === undefined) return undefined;
    return `[chart]\n${new OpenReader(this.parts, "plain").read(path).text}`;
  }

  private renderRow(row: XmlElement): string {
    const cells: string[] = [];
    let column = 0;
    for (const cell of row.children.filter(({ name }) => name.endsWith("table-cell"))) {
      const text = isInSheet(row) ? this.readCell(cell) : cell.text.trim();
      this.recordMergedRange(cell, column);
      const end = column + countColumns(cell);
      while (text !== "" && column < end) cells[column++] = text;
      column = end;
    }
    const repeats = Number(row.get("table:number-rows-repeated") ?? 1);
    this.rowsRead += repeats;
    if (cells.length === 0) return "\n".repeat(Math.min(repeats, EMPTY_ROWS_MAX));
    if (isCollapsed(row) && this.form === "shown") cells.push(HIDDEN_ROW);
    else if (isCollapsed(row)) this.notes.push(`${HIDDEN_ROW} ${cells.find(Boolean)}`);
    return writeRow(cells).repeat(repeats);
  }

  /** @param column counted from 0 */
  private recordMergedRange(cell: XmlElement, column: number): void {
    const columns = Number(cell.get("table:number-columns-spanned") ?? 1);
    const rows = Number(cell.get("table:number-rows-spanned") ?? 1);
    if (columns * rows <= 1) return;
    const first = `${nameColumn(column + 1)}${this.rowsRead + 1}`;
    this.mergedRanges.push(`${first}:${nameColumn(column + columns)}${this.rowsRead + rows}`);
  }

  private readCell(cell: XmlElement): string {
    const comment = cell.child("office:annotation")?.text ?? "";
    const displayText = cell.text.replace(comment, "").trim();
    const number =
      cell.get("calcext:value-type") === "error" ? undefined : cell.get("office:value");
    const rawValue = number ?? cell.get("office:date-value") ?? displayText;
    if (this.form === "plain") return rawValue;
    const isFormatted = number !== undefined && cell.child("text:p") !== undefined;
    const formattedValue = isFormatted ? addExactValue(displayText, Number(number)) : rawValue;
    // A number without a unit is given as its raw value, because its displayed separators depend on
    // the locale.
    const text = /^-?(?!0\d)[\d.,]+$/.test(formattedValue) ? rawValue : formattedValue;
    return this.styles.formatText(text, cell.get("table:style-name")) + comment;
  }

  private addSheet(table: XmlElement): string {
    let columnsRead = 0;
    for (const columns of table.findAll("table:table-column")) {
      if (isCollapsed(columns))
        this.notes.push(markHiddenColumns(columnsRead + 1, columnsRead + countColumns(columns)));
      columnsRead += countColumns(columns);
    }
    const isHidden = this.styles.find(table.get("table:style-name"), "table:display") === "false";
    const name = table.get("table:name") ?? "";
    const layout = describeLayout({
      merged: this.mergedRanges.splice(0),
      conditional: table.findAll("calcext:conditional-format").map(readTargetRanges),
      margins: this.pages.readSheetMargins(this.findPageStyle(table)),
    });
    this.rowsRead = 0;
    this.sections.push({
      kind: "Sheet",
      name,
      text: table.text,
      isHidden,
      notes: [...this.notes.splice(0), ...layout],
    });
    return "";
  }

  private addSlide(page: XmlElement): string {
    const isHidden =
      this.styles.find(page.get("draw:style-name"), "presentation:visibility") === "hidden";
    this.sections.push({
      kind: "Slide",
      name: String(this.sections.length + 1),
      text: page.text,
      isHidden,
    });
    return "";
  }
}

/** `Sheet.C7:Sheet.C7` becomes `C7`. */
function readTargetRanges(format: XmlElement): string {
  const address = format.get("calcext:target-range-address") ?? "";
  return address.replace(/(?:'(?:[^']|'')*'|[^\s:.']*)\./g, "").replace(/\b(\w+):\1\b/g, "$1");
}

/** A field of a form that comes from Word. */
function readFormField(field: XmlElement): string {
  const findValues = (name: string): readonly (string | undefined)[] =>
    field.children
      .filter((one) => one.get("field:name") === name)
      .map((one) => one.get("field:value"));
  if (field.get("field:type")?.endsWith("CHECKBOX"))
    return markBox(findValues("Checkbox_Checked")[0] === "true");
  return (
    findValues("Dropdown_ListEntry")[Number(findValues("Dropdown_Selected")[0])] ??
    markMissing("field")
  );
}

function readControl(control: XmlElement | undefined): string {
  const label = control?.get("form:label");
  if (control?.name === "form:checkbox" || control?.name === "form:radio") {
    const isTicked =
      control.get("form:current-state") === "checked" || control.isTrue("form:current-selected");
    return `${markBox(isTicked)} ${label ?? ""}`;
  }
  const selectedOption = control?.children.find((option) => option.isTrue("form:current-selected"));
  const value = control?.get("form:current-value") ?? selectedOption?.get("form:label") ?? label;
  return value === undefined ? markMissing("field") : `[${value}]`;
}
