/**
 * Converts each page of a PDF to text with PDF.js. It also reads the page's drawing operations (its
 * graphics), because only those show pictures, struck text and symbol fonts. A note tells the model
 * of whatever the text lacks.
 */
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { getDocumentProxy } from "unpdf";
import { markMissing } from "../marks.ts";
import type { Section } from "../section.ts";
import { type Annotation, describeAnnotation, readPlacedText } from "./annotations.ts";
import {
  createGraphics,
  type Graphics,
  markStruck,
  type PdfPage,
  readGraphics,
} from "./graphics.ts";
import { layOut, type Piece } from "./layout.ts";
import { decodeFont } from "./symbols.ts";

/**
 * Reading graphics is much slower than reading text. Beyond these limits, graphics are skipped, so
 * that there is time for the text of all pages.
 */
export const GRAPHICS = { pagesMax: 50, pixelsMax: 30_000_000, processorMsMax: 6_000 };
const FIELD_FONT_SIZE = 10;
/**
 * Control, private-use and replacement characters, which come from a font without a Unicode
 * mapping.
 */
const UNKNOWN_CHARACTER = /[\p{Cc}\p{Co}\ufffd]/gu;

export async function readPdf(bytes: Uint8Array): Promise<readonly Section[]> {
  const skipsPictures = countPixels(bytes) > GRAPHICS.pixelsMax;
  const pdf = await getDocumentProxy(new Uint8Array(bytes), {
    useSystemFonts: false,
    standardFontDataUrl: findPdfData("standard_fonts/"),
    // Chinese, Japanese and Korean fonts need these.
    cMapUrl: findPdfData("cmaps/"),
    cMapPacked: true,
    // For the names of fonts.
    fontExtraProperties: true,
    maxImageSize: skipsPictures ? 0 : -1,
  });
  const notes: string[] = [];
  if (skipsPictures) notes.push(markMissing("pictures of this document"));
  if (Object((await pdf.getMetadata()).info).IsXFAPresent) notes.push(markMissing("XFA form"));
  if (await pdf.getAttachments()) notes.push(markMissing("attached files"));

  const sections: Section[] = [];
  const start = process.cpuUsage();
  let readsGraphics = true;
  for (let n = 1; n <= pdf.numPages; n++) {
    if (
      readsGraphics &&
      (n > GRAPHICS.pagesMax || process.cpuUsage(start).user / 1_000 > GRAPHICS.processorMsMax)
    ) {
      readsGraphics = false;
      notes.push(
        "[from this page on, pictures and struck text have no marks, and a symbol may read as a letter]",
      );
    }
    const page = await pdf
      .getPage(n)
      .then((one) => readPage(one, readsGraphics))
      .catch((error: unknown) => ({
        text: "",
        notes: [markMissing("damaged page", String(error))],
      }));
    sections.push({
      kind: "Page",
      name: String(n),
      text: page.text,
      notes: [...page.notes, ...notes.splice(0)],
    });
  }
  return sections;
}

/**
 * A folder of pdfjs-dist. The published package has a copy beside this file,
 * because the rest of pdfjs-dist and its canvas would add 70 MB that are never loaded.
 */
function findPdfData(folder: string): string {
  const copy = join(import.meta.dirname, folder);
  if (existsSync(copy)) return copy;
  return join(dirname(createRequire(import.meta.url).resolve("pdfjs-dist/package.json")), folder);
}

/**
 * Estimates the pixels of all pictures without decoding them. Their headers are never compressed,
 * so the raw bytes can be searched. Summing (width² + height²) / 2 avoids having to pair the sides.
 */
function countPixels(bytes: Uint8Array): number {
  const sides = Buffer.from(bytes)
    .toString("latin1")
    .matchAll(/\/(?:Width|Height)\s+(\d+)/g);
  return [...sides].reduce((sum, [, side]) => sum + Number(side) ** 2 / 2, 0);
}

async function readPage(
  page: PdfPage,
  readsGraphics: boolean,
): Promise<{ text: string; notes: readonly string[] }> {
  const items = (await page.getTextContent()).items
    .filter((item) => "str" in item)
    .filter(({ str }) => str.trim() !== "");
  const annotations: readonly Annotation[] = await page.getAnnotations();
  const graphics = readsGraphics && items.length > 0 ? await readGraphics(page) : createGraphics();
  page.cleanup();

  const pieces = items.map((item) => placeText(decodeItem(item, page, graphics), graphics));
  for (const annotation of annotations) {
    const text = readPlacedText(annotation)?.replace(/[\r\n]+/g, " / ");
    const [left, bottom, right, top] = annotation.rect;
    // Estimate the baseline: the middle of a one-line field, or the first line of a taller one.
    const y = Math.max((bottom + top) / 2, top - 1.2 * FIELD_FONT_SIZE) - FIELD_FONT_SIZE / 3;
    if (text)
      pieces.push({ text, x: left, y, width: right - left, size: FIELD_FONT_SIZE, degrees: 0 });
  }
  const text = [...Map.groupBy(pieces, ({ degrees }) => degrees).values()].map(layOut).join("\n");
  const { pictures } = graphics;
  const notes = [
    items.length === 0 && "[this page has no text: it is empty, a scan or a picture]",
    pictures > 0 && markMissing(pictures === 1 ? "picture" : `${pictures} pictures`),
    graphics.shapes > 0 && markMissing("drawings"),
    (text.includes("\ufffd") || graphics.hasBrokenFont) &&
      "[some characters of this page can't be read]",
    ...annotations.map(describeAnnotation),
  ];
  return { text, notes: [...new Set(notes.flatMap((note) => note || []))] };
}

type TextItem = Extract<
  Awaited<ReturnType<PdfPage["getTextContent"]>>["items"][number],
  { str: string }
>;

/**
 * Translates the characters of symbol fonts. PDF.js knows a font's name only after it has read the
 * graphics of a page that uses it.
 */
function decodeItem(item: TextItem, { commonObjs }: PdfPage, { widths }: Graphics): TextItem {
  const font = commonObjs.has(item.fontName) ? commonObjs.get(item.fontName) : undefined;
  const measure = (character: string) => widths.get(`${item.fontName} ${character}`);
  return { ...item, str: decodeFont(item.str, font?.name ?? "", measure) };
}

/**
 * Rotates an item's coordinates so that it runs from left to right. The items of each angle are
 * laid out separately.
 */
function placeText(item: TextItem, graphics: Graphics): Piece & { readonly degrees: number } {
  const [a, b, c, d, x, y] = item.transform;
  const isVertical = item.dir === "ttb";
  const exactDegrees = (Math.atan2(b, a) * 180) / Math.PI - (isVertical ? 90 : 0);
  // Round to 15 degrees, because the lines of a scan are slightly skewed.
  const degrees = (Math.round(exactDegrees / 15) * 15 + 360) % 360;
  const [cos, sin] = [Math.cos((degrees * Math.PI) / 180), Math.sin((degrees * Math.PI) / 180)];
  const piece = {
    text: item.str.replaceAll("\uf0b7", "•").replace(UNKNOWN_CHARACTER, "\ufffd"),
    x: x * cos + y * sin,
    y: y * cos - x * sin,
    width: isVertical ? item.height : item.width,
    size: Math.hypot(c, d) || 1,
    isRightToLeft: item.dir === "rtl",
    degrees,
  };
  return degrees === 0 && !piece.isRightToLeft
    ? { ...piece, text: markStruck(piece, item.fontName, graphics) }
    : piece;
}
