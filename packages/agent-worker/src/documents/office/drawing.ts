/**
 * Converts DrawingML to text for a model: the slides of PowerPoint, and the shapes, pictures and
 * charts of Word and Excel. What text can't show becomes a placeholder such as `[picture not
 * shown]` (`markMissing`), so that the model knows of it.
 *
 * A `Part` is one XML file of the archive, and `part.follow` opens a file that it links to. `a:p`
 * is a paragraph, `a:r` a run of formatted text, `a:t` its text, `a:fld` a field, `a:blip` an
 * image, and `sp` a shape. The prefix `m:` marks a formula.
 */
import { decodeSymbols, joinRuns, markLink, markMissing, markRun } from "../marks.ts";
import { writeRow } from "./cells.ts";
import { readChart } from "./chart.ts";
import { renderFormula } from "./formula.ts";
import { writeListNumber } from "./list-numbers.ts";
import type { Part } from "./part.ts";
import type { XmlElement } from "./xml.ts";

/** `mc:Fallback` repeats the content before it for older programs. */
const SKIPPED: ReadonlySet<string> = new Set(["mc:Fallback"]);
/** How each numbering style writes 1, which tells `writeListNumber` the style. */
const FIRST_NUMBERS = { alphaLc: "a", alphaUc: "A", romanLc: "i", romanUc: "I" };

/** By text box: the last number of each level. */
const listCounts = new WeakMap<XmlElement, number[]>();

export function readDrawing(part: Part): XmlElement {
  return part.read({
    skipped: SKIPPED,
    takesText: ({ name }) => name === "a:t" || name === "m:t",
    render: (element) => renderDrawing(element, part),
  });
}

/**
 * Returns the text of an element. Its children have been rendered already, and `element.text` has
 * their joined text.
 */
export function renderDrawing(element: XmlElement, part: Part): string {
  const { name, text } = element;
  switch (name) {
    case "a:r":
      return renderRun(element, part);
    case "a:br":
      return "\n";
    case "a:fld":
      return element.get("type") === "slidenum" ? "" : text;
    case "a:p":
      return text === "" ? "" : `${numberParagraph(element)}${joinRuns(text)}\n`;
    case "a:tr":
      return writeRow(element.findAll("a:tc").map((cell) => cell.text.trim()));
    case "c:chart":
      return readChart(part.follow(element.get("r:id")));
    case "dgm:relIds":
      return `${markMissing("layout of a diagram")}\n${readDrawing(part.follow(element.get("r:dm"))).text}`;
    case "pic:pic":
      return markMissing(
        "picture",
        element.closest("a:graphic")?.parent?.child("wp:docPr")?.get("descr"),
      );
    case "p:oleObj":
      return markMissing("embedded object", element.get("progId"));
    case "p:bg":
      return element.find("a:blip") === undefined ? "" : `${markMissing("background picture")}\n`;
    case "a:graphicData":
    case "p:contentPart":
      return text.trim() === "" ? markMissing("drawing") : text;
    default:
      if (/^(?:p|xdr):(?:sp|pic|grpSp|graphicFrame)$/.test(name)) return renderShape(element, part);
      return name.startsWith("m:") ? renderFormula(element) : text;
  }
}

function renderShape(shape: XmlElement, part: Part): string {
  const properties = shape.find("p:cNvPr") ?? shape.find("xdr:cNvPr");
  const isPicture =
    shape.name.endsWith(":pic") || (shape.name.endsWith(":sp") && shape.find("a:blip"));
  const mediaFile = shape.find("a:videoFile") ?? shape.find("a:audioFile");
  const picture = isPicture
    ? markMissing(mediaFile ? "film or sound" : "picture", properties?.get("descr"))
    : "";
  const address = part.getAddress(properties?.child("a:hlinkClick")?.get("r:id"));
  const text = markLink(picture + shape.text.trimEnd(), address);
  return text && `${markRun(text, { isHidden: properties?.isTrue("hidden") === true })}\n`;
}

function renderRun(run: XmlElement, part: Part): string {
  const format = run.child("a:rPr");
  // The symbol font (`a:sym`) applies only to the characters from U+F020 to U+F0FF. The others use
  // the Latin font.
  const getFont = (name: string): string | undefined => format?.child(name)?.get("typeface");
  const decodedText = run.text.replace(/[\uf020-\uf0ff]+|[^\uf020-\uf0ff]+/g, (piece) =>
    decodeSymbols(piece, (piece >= "\uf020" && getFont("a:sym")) || getFont("a:latin")),
  );
  const marked = markRun(decodedText, {
    rise: Number.parseFloat(format?.get("baseline") ?? "0"),
    isStruck: (format?.get("strike") ?? "noStrike") !== "noStrike",
  });
  return markLink(marked, part.getAddress(format?.child("a:hlinkClick")?.get("r:id")));
}

/**
 * Advances the list counters of the paragraph's text box, and returns its indent and its number,
 * such as `(a) `.
 */
function numberParagraph(paragraph: XmlElement): string {
  const box = paragraph.parent ?? paragraph;
  const format = paragraph.child("a:pPr");
  const level = Number(format?.get("lvl") ?? 0);
  const indent = "  ".repeat(level);
  const numbering = format?.child("a:buAutoNum");
  // Deeper levels restart. A paragraph without a number also restarts its own level.
  const counts = listCounts.get(box)?.slice(0, numbering === undefined ? level : level + 1) ?? [];
  listCounts.set(box, counts);
  if (numbering === undefined) return indent;

  counts[level] = Math.max((counts[level] ?? 0) + 1, Number(numbering.get("startAt") ?? 1));
  const type = numbering.get("type") ?? "";
  const [, first = "1"] =
    Object.entries(FIRST_NUMBERS).find(([kind]) => type.startsWith(kind)) ?? [];
  const [prefix, suffix] = [
    type.endsWith("ParenBoth") ? "(" : "",
    type.includes("Paren") ? ")" : ".",
  ];
  return `${indent}${prefix}${writeListNumber(counts[level], first)}${suffix} `;
}
