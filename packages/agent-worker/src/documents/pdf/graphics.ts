/** What a page of a PDF draws beside its text: pictures, curves, and lines that strike text out. */
import { type getDocumentProxy, getResolvedPDFJS } from "unpdf";
import { joinRuns, markRun } from "../marks.ts";
import type { Piece } from "./layout.ts";

export type PdfPage = Awaited<ReturnType<Awaited<ReturnType<typeof getDocumentProxy>>["getPage"]>>;
export type Box = readonly [left: number, bottom: number, right: number, top: number];

export interface Graphics {
  pictures: number;
  /** PDF.js leaves out the text of a font that it can't load. */
  hasBrokenFont: boolean;
  /** Thin horizontal lines. */
  readonly rules: Box[];
  /** By font and character. */
  readonly widths: Map<string, number>;
  /** How many paths are neither an upright line nor a rectangle. */
  shapes: number;
}

const RULE_HEIGHT_MAX = 2;
/** The numbers that PDF.js needs for a path through four to six points. */
const RECTANGLE_LENGTH = { least: 12, most: 19 };
const IDENTITY = [1, 0, 0, 1, 0, 0];

export const createGraphics = (): Graphics => ({
  pictures: 0,
  hasBrokenFont: false,
  rules: [],
  widths: new Map(),
  shapes: 0,
});

export async function readGraphics(page: PdfPage): Promise<Graphics> {
  const { OPS, Util, AnnotationMode } = await getResolvedPDFJS();
  const { fnArray, argsArray } = await page.getOperatorList({
    annotationMode: AnnotationMode.DISABLE,
  });
  const graphics = createGraphics();
  let state = { matrix: IDENTITY, font: "" };
  const saved: (typeof state)[] = [];
  for (const [i, operator] of fnArray.entries()) {
    const args = argsArray[i];
    switch (operator) {
      case OPS.save:
      case OPS.paintFormXObjectBegin:
        saved.push(state);
        state = { ...state, matrix: Util.transform(state.matrix, args?.[0] ?? IDENTITY) };
        break;
      case OPS.restore:
      case OPS.paintFormXObjectEnd:
        state = saved.pop() ?? state;
        break;
      case OPS.transform:
        state.matrix = Util.transform(state.matrix, args);
        break;
      case OPS.setFont:
        state.font = args[0];
        graphics.hasBrokenFont ||= state.font === "g_font_error";
        break;
      case OPS.showText:
        for (const glyph of args[0])
          graphics.widths.set(`${state.font} ${glyph?.unicode}`, glyph?.width);
        break;
      case OPS.paintImageXObject:
      case OPS.paintInlineImageXObject:
      case OPS.paintImageMaskXObject:
        graphics.pictures++;
        break;
      case OPS.constructPath: {
        const [paint, [path], bounds] = args;
        if (paint !== OPS.endPath && bounds)
          addPath(graphics, transformBox(bounds, state.matrix), path?.length);
        break;
      }
      default:
    }
  }
  return graphics;
}

function addPath(graphics: Graphics, box: Box, length = 0): void {
  const [left, bottom, right, top] = box;
  const isRectangle = length >= RECTANGLE_LENGTH.least && length <= RECTANGLE_LENGTH.most;
  if (top - bottom <= RULE_HEIGHT_MAX) graphics.rules.push(box);
  else if (right - left > RULE_HEIGHT_MAX && !isRectangle) graphics.shapes++;
}

function transformBox(
  [left, bottom, right, top]: Box,
  [a = 1, b = 0, c = 0, d = 1, e = 0, f = 0]: readonly number[],
): Box {
  const xs = [a * left + c * bottom + e, a * right + c * top + e];
  const ys = [b * left + d * bottom + f, b * right + d * top + f];
  return [Math.min(...xs), Math.min(...ys), Math.max(...xs), Math.max(...ys)];
}

/** The piece's text, with a mark around the characters that a line goes through. */
export function markStruck(
  { text, x, y, width, size }: Piece,
  font: string,
  { rules, widths }: Graphics,
): string {
  const crossing = rules.filter(([left, bottom, right, top]) => {
    const height = ((bottom + top) / 2 - y) / size;
    // A line that goes far beyond both ends belongs to a chart or a table.
    const isGrid = left < x - 4 * size && right > x + width + 4 * size;
    // A strikethrough lies between 15 and 50 % of the font size above the baseline.
    return height > 0.15 && height < 0.5 && !isGrid;
  });
  if (crossing.length === 0) return text;
  // Glyph widths are in thousandths of the font size. An unknown glyph gets a typical width.
  const measure = (character: string): number =>
    widths.get(`${font} ${character}`) ?? (character === " " ? 280 : 500);
  const scale = width / [...text].reduce((sum, character) => sum + measure(character), 0);
  let end = x;
  const marked = [...text].map((character) => {
    const middle = end + (scale * measure(character)) / 2;
    end += scale * measure(character);
    return markRun(character, {
      isStruck: crossing.some(([left, , right]) => left < middle && middle < right),
    });
  });
  return joinRuns(marked.join("")).replaceAll("</s> <s>", " ");
}
