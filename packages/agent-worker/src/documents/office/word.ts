/**
 * Converts a .docx file to text, with its tracked changes accepted. A paragraph becomes a line, and
 * a table becomes CSV. An unknown element within a run becomes a placeholder (`markMissing`), so
 * that the model knows that something is missing.
 *
 * A `Part` is one XML file of the archive. `w:p` is a paragraph, `w:r` a run of formatted text,
 * `w:t` its text, and a name that ends in `Pr` holds properties.
 */
import { decodeSymbols, joinRuns, markBox, markLink, markMissing, markRun } from "../marks.ts";
import type { Section } from "../section.ts";
import { writeRow } from "./cells.ts";
import { renderDrawing } from "./drawing.ts";
import type { Part } from "./part.ts";
import { isOn, readValue, WordStyles } from "./word-styles.ts";
import type { XmlElement } from "./xml.ts";

const TEXTS: ReadonlySet<string> = new Set(["w:t", "w:instrText", "a:t", "m:t"]);
const SKIPPED: ReadonlySet<string> = new Set(["w:del", "w:moveFrom", "w:tabs", "mc:Fallback"]);
/** The parser drops the children of these elements once they are rendered, to save memory. */
const FLATTENED: ReadonlySet<string> = new Set(["w:p", "w:tr"]);
const CHARACTER_ELEMENTS: ReadonlyMap<string, string> = new Map([
  ["w:br", "\n"],
  ["w:cr", "\n"],
  ["w:tab", "\t"],
  ["w:ptab", "\t"],
  ["w:noBreakHyphen", "-"],
]);
/** The children of a run that have no content, and so need no placeholder. */
const TEXTLESS_ELEMENT =
  /^w:(?:rPr|softHyphen|lastRenderedPageBreak|pgNum|\w*[sS]eparator|\w+Ref)$/;
/** Fields that Word computes when it shows them, and whose result it does not save. */
const COMPUTED_FIELD = /^\s*(?:EQ|SYMBOL|MACROBUTTON|AUTONUM\w*|LISTNUM|DISPLAYBARCODE)\b/i;

export function readWord(document: Part): readonly Section[] {
  const reader = new WordReader(new WordStyles(document));
  const sections = [{ text: reader.read(document) }];
  const hiddenPaths = findHiddenHeadersAndFooters(document, reader.pageSetups);
  const readPart = (part: Part): string =>
    markRun(reader.read(part), { isHidden: hiddenPaths.has(part.path) });
  for (const title of ["Header", "Footer", "Footnotes", "Endnotes", "Comments"]) {
    const parts = document.followAll(title.toLowerCase());
    const texts = new Set(parts.flatMap((part) => readPart(part) || []));
    if (texts.size > 0) sections.push({ text: [`# ${title}`, ...texts].join("\n") });
  }
  return sections;
}

/** The paths of headers and footers for first or even pages that no section shows. */
function findHiddenHeadersAndFooters(
  document: Part,
  pageSetups: readonly XmlElement[],
): ReadonlySet<string> {
  const hasEven = isOn(document.followType("settings").read().find("w:evenAndOddHeaders"));
  const [referencedPaths, visiblePaths] = [new Set<string>(), new Set<string>()];
  // A section inherits the headers and footers that it does not set from the previous section.
  const activeLinks = new Map<string, XmlElement>();
  for (const setup of pageSetups) {
    // Matches `w:headerReference` and `w:footerReference`.
    for (const link of setup.children.filter(({ name }) => name.endsWith("erReference")))
      activeLinks.set(`${link.name} ${link.get("w:type")}`, link);
    for (const link of activeLinks.values()) {
      const { path } = document.follow(link.get("r:id"));
      const type = link.get("w:type");
      const isShown =
        type === "first" ? isOn(setup.child("w:titlePg")) : type !== "even" || hasEven;
      referencedPaths.add(path);
      if (isShown) visiblePaths.add(path);
    }
  }
  return new Set([...referencedPaths].filter((path) => !visiblePaths.has(path)));
}

class WordReader {
  /** One for each section of the document. */
  readonly pageSetups: XmlElement[] = [];
  private readonly styles: WordStyles;
  /** By kind and id: the numbers of footnotes, endnotes and comments, in the order of the text. */
  private readonly notes = new Map<string, Map<string | undefined, number>>();
  /** The stack of fields, such as hyperlinks or page references, that have begun and not ended. */
  private openFields: { code: string; hasResult: boolean }[] = [];

  constructor(styles: WordStyles) {
    this.styles = styles;
  }

  read(part: Part): string {
    this.openFields = [];
    const { text } = part.read({
      skipped: SKIPPED,
      flattened: FLATTENED,
      takesText: ({ name }) => TEXTS.has(name),
      render: (element) => this.render(element, part),
    });
    return text.trim();
  }

  private render(element: XmlElement, part: Part): string {
    const { name, text, parent = element } = element;
    switch (name) {
      case "w:t":
        return this.styles.formatText(text, parent);
      case "w:sym":
        return this.styles.formatText(readSymbol(element), parent);
      case "w:p":
        return this.renderParagraph(element);
      case "w:sectPr":
        if (parent.name !== "w:sectPrChange") this.pageSetups.push(element);
        return "";
      case "w:tr":
        return renderRow(element);
      case "w:hyperlink":
        return markLink(text, part.getAddress(element.get("r:id")));
      case "w:instrText":
      case "w:fldChar":
        return this.readFieldPart(element);
      case "w:fldSimple":
        return text + describeField(element.get("w:instr") ?? "", text !== "");
      case "w:footnoteReference":
      case "w:endnoteReference":
      case "w:commentReference":
        return this.labelNote(element);
      case "w:footnote":
      case "w:endnote":
      case "w:comment":
        return text.trim() && `${this.labelNote(element)} ${text.trim()}\n`;
      case "w:ruby":
        return `${element.child("w:rubyBase")?.text ?? ""}(${element.child("w:rt")?.text ?? ""})`;
      case "w:txbxContent":
        return `\n${text}`;
      case "v:textpath":
        return element.get("string") ?? "";
      case "v:imagedata":
        return markMissing("picture", parent.get("alt"));
      case "w:pict":
      case "w:drawing":
        return text || markMissing("drawing");
      case "w:object":
        return markMissing("embedded object", element.find("o:OLEObject")?.get("ProgID"));
      case "w:altChunk":
      case "w:subDoc":
        return `${markMissing("embedded document")}\n`;
      case "w16se:symEx":
        return String.fromCodePoint(Number.parseInt(element.get("w16se:char") ?? "fffd", 16));
      default:
        return this.renderOther(element, part);
    }
  }

  private renderOther(element: XmlElement, part: Part): string {
    const { name, text, parent } = element;
    if (parent?.name !== "w:r")
      return (
        CHARACTER_ELEMENTS.get(name) ??
        (name.startsWith("w:") ? text : renderDrawing(element, part))
      );
    const character = CHARACTER_ELEMENTS.get(name);
    if (character !== undefined) return this.styles.formatText(character, parent);
    return text !== "" || TEXTLESS_ELEMENT.test(name) ? text : markMissing("element", name);
  }

  private renderParagraph(paragraph: XmlElement): string {
    // A tracked deletion of a whole paragraph is stored on its paragraph mark. Such a paragraph
    // must not use up a list number.
    const paragraphMark = paragraph.child("w:pPr")?.child("w:rPr");
    const isRemoved =
      paragraph.text === "" &&
      (paragraphMark?.child("w:del") ?? paragraphMark?.child("w:moveFrom"));
    return isRemoved
      ? ""
      : `${this.styles.numberParagraph(paragraph)}${joinRuns(paragraph.text)}\n`;
  }

  private labelNote(element: XmlElement): string {
    const kind = element.name.replace(/^w:|Reference$/g, "");
    const numbers = this.notes.get(kind) ?? new Map<string | undefined, number>();
    const number = numbers.get(element.get("w:id")) ?? numbers.size + 1;
    this.notes.set(kind, numbers.set(element.get("w:id"), number));
    const author = element.get("w:author");
    return `[${kind} ${number}${author ? ` by ${author}` : ""}]`;
  }

  /** A field spans several runs: its beginning, its code, its result and its end. */
  private readFieldPart(element: XmlElement): string {
    const type = element.get("w:fldCharType");
    if (type === "begin") {
      this.openFields.push({ code: "", hasResult: false });
      return readFormField(element);
    }
    const field = type === "end" ? this.openFields.pop() : this.openFields.at(-1);
    if (field === undefined) return "";
    if (type === "end") return describeField(field.code, field.hasResult);
    field.code += element.text;
    field.hasResult ||= type === "separate";
    return "";
  }
}

function readSymbol(symbol: XmlElement): string {
  const character = String.fromCharCode(Number.parseInt(symbol.get("w:char") ?? "fffd", 16));
  return decodeSymbols(character, symbol.get("w:font"));
}

/** What a field adds to its result. */
function describeField(code: string, hasResult: boolean): string {
  const address = /^\s*HYPERLINK\s+"?([^"\s\\][^"]*)/i.exec(code)?.[1];
  if (address !== undefined) return ` (${address.trim()})`;
  return !hasResult && COMPUTED_FIELD.test(code) ? markMissing("field", code.trim()) : "";
}

function readFormField(field: XmlElement): string {
  const box = field.find("w:checkBox");
  if (box !== undefined) return markBox(isOn(box.child("w:checked") ?? box.child("w:default")));
  const list = field.find("w:ddList");
  const selectedIndex = Number(readValue(list, "w:result") ?? readValue(list, "w:default") ?? 0);
  return list?.findAll("w:listEntry")[selectedIndex]?.get("w:val") ?? "";
}

/** A merged cell has its text in its first column. */
function renderRow(row: XmlElement): string {
  const format = row.child("w:trPr");
  if (format?.child("w:del") !== undefined) return "";
  const cells: string[] = [];
  let column = Number(readValue(format, "w:gridBefore") ?? 0);
  for (const cell of row.findAll("w:tc")) {
    cells[column] = cell.text.trim();
    column += Number(readValue(cell.child("w:tcPr"), "w:gridSpan")) || 1;
  }
  return writeRow(cells);
}
