/**
 * Lays out a PDF page as plain text, like `pdftotext -layout`. A PDF has only pieces of text with
 * coordinates. This file groups them into lines, and pads them with spaces, so that a model can
 * still see the columns of a table. Pure.
 */
import { joinRuns, markRun } from "../marks.ts";

/**
 * A piece of text with its position and font size, in points. `x` grows along its line, and `y`
 * upwards.
 */
export interface Piece {
  readonly text: string;
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly size: number;
  readonly isRightToLeft?: boolean;
}

/** Pieces that follow each other closely. */
interface Cell {
  readonly x: number;
  text: string;
}

/**
 * This threshold and the next five are fractions of the font size. A wider gap than this is a
 * space.
 */
const WORD_GAP = 0.12;
/** A wider gap begins a new cell. */
const COLUMN_GAP = 0.9;
/** The largest vertical distance between the pieces of one line. */
const SAME_LINE = 0.6;
/**
 * A piece is a superscript or a subscript if it is this far from the baseline, and smaller than
 * SCRIPT_SIZE. Larger text needs four times the distance.
 */
const SCRIPT_RISE = 0.07;
const SCRIPT_SIZE = 0.9;
const CHARACTER_WIDTH = { least: 0.3, most: 0.55 };
const INDENT_MAX = 400;
/** A column of prose has at least this many lines, of this many characters. */
const PROSE = { lines: 8, length: 30 };

/** @param pieces in the order in which the page draws them */
export function layOut(pieces: readonly Piece[]): string {
  return splitProseColumns(pieces).map(layOutBlock).join("\n");
}

const findMedian = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;

/** Columns of prose are read one after the other. Those of a table stay side by side. */
function splitProseColumns(pieces: readonly Piece[]): readonly Piece[][] {
  // A jump far up the page begins a new column.
  const runs: Piece[][] = [];
  for (const [i, piece] of pieces.entries()) {
    const previousPiece = pieces[i - 1];
    if (previousPiece === undefined || piece.y - previousPiece.y > PROSE.lines * piece.size)
      runs.push([]);
    runs.at(-1)?.push(piece);
  }
  const blocks: Piece[][][] = [];
  for (const [i, run] of runs.entries()) {
    const previousRun = runs[i - 1];
    if (previousRun === undefined || (isProse(previousRun) && isProse(run))) blocks.push([]);
    blocks.at(-1)?.push(run);
  }
  return blocks.map((block) => block.flat());
}

function isProse(pieces: readonly Piece[]): boolean {
  const lengths = groupLines(pieces)
    .flatMap(joinCells)
    .map(({ text }) => text.length);
  return lengths.length >= PROSE.lines && findMedian(lengths) >= PROSE.length;
}

function groupLines(pieces: readonly Piece[]): readonly Piece[][] {
  const lines: Piece[][] = [];
  let largest: Piece | undefined;
  for (const piece of pieces.toSorted((a, b) => b.y - a.y)) {
    const sizes = [piece.size, largest?.size ?? 0];
    // The smaller font size caps the tolerance, so that a drop cap does not merge the lines beside
    // it.
    const tolerance = Math.min(SAME_LINE * Math.max(...sizes), ...sizes);
    if (largest === undefined || largest.y - piece.y > tolerance) {
      lines.push([]);
      largest = piece;
    } else if (piece.size > largest.size) largest = piece;
    lines.at(-1)?.push(piece);
  }
  return lines.map((line) => line.sort((a, b) => a.x - b.x));
}

function joinCells(line: readonly Piece[]): readonly Cell[] {
  const groups: Piece[][] = [];
  for (const piece of line) {
    const previousPiece = groups.at(-1)?.at(-1);
    // Some programs make text bold by printing it twice.
    if (previousPiece?.text === piece.text && piece.x - previousPiece.x < piece.size / 10) continue;
    if (previousPiece === undefined || Math.abs(measureGap(previousPiece, piece)) > COLUMN_GAP)
      groups.push([]);
    groups.at(-1)?.push(piece);
  }
  return groups.map(joinPieces);
}

const measureGap = (left: Piece, right: Piece): number =>
  (right.x - left.x - left.width) / Math.max(left.size, right.size);

function joinPieces(pieces: readonly Piece[]): Cell {
  const base = pieces.reduce((largest, piece) => (piece.size > largest.size ? piece : largest));
  const hasRightToLeft = pieces.some(({ isRightToLeft }) => isRightToLeft);
  const runs: string[] = [];
  for (const [i, piece] of pieces.entries()) {
    const previousPiece = pieces[i - 1];
    const gap =
      previousPiece !== undefined && measureGap(previousPiece, piece) > WORD_GAP ? " " : "";
    const rise = (piece.y - base.y) / base.size;
    const isScript =
      Math.abs(rise) > (piece.size < SCRIPT_SIZE * base.size ? SCRIPT_RISE : 4 * SCRIPT_RISE);
    const text = isScript ? markRun(piece.text, { rise }) : piece.text;
    // Numbers and Latin words keep their order within Arabic or Hebrew.
    if (piece.isRightToLeft || previousPiece?.isRightToLeft) runs.push(gap, text);
    else runs.push((runs.pop() ?? "") + gap + text);
  }
  return {
    x: pieces[0]?.x ?? 0,
    text: joinRuns((hasRightToLeft ? runs.reverse() : runs).join("")),
  };
}

function layOutBlock(pieces: readonly Piece[]): string {
  const lines = groupLines(pieces).map(joinCells);
  const leftEdge = pieces.reduce((least, { x }) => Math.min(least, x), Number.POSITIVE_INFINITY);
  const characterWidth = chooseCharacterWidth(lines, findMedian(pieces.map(({ size }) => size)));
  const addCell = (line: string, { x, text }: Cell): string =>
    (line && `${line}  `).padEnd(
      Math.min(INDENT_MAX, Math.round((x - leftEdge) / characterWidth)),
    ) + text;
  return lines.map((cells) => cells.reduce(addCell, "")).join("\n");
}

/**
 * Chooses how many points one character of the output stands for. The scale is fine enough, within
 * limits, that no cell pushes the next one out of its column.
 */
function chooseCharacterWidth(lines: readonly (readonly Cell[])[], fontSize: number): number {
  let width = CHARACTER_WIDTH.most * fontSize;
  for (const cells of lines) {
    for (const [i, { x, text }] of cells.entries()) {
      const next = cells[i + 1];
      if (next !== undefined) width = Math.min(width, (next.x - x) / (text.length + 2));
    }
  }
  return Math.max(width, CHARACTER_WIDTH.least * fontSize);
}
