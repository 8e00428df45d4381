/** The numbers that a chart of Microsoft Office has saved, as CSV. */
import { markMissing } from "../marks.ts";
import { compileFormat, writeRow } from "./cells.ts";
import type { Part } from "./part.ts";
import type { XmlElement } from "./xml.ts";

/** More numbers would crowd out the document. */
const LENGTH_MAX = 4_000;

export function readChart(part: Part): string {
  const chart = part.read({
    takesText: ({ name }) => ["a:t", "c:v", "c:formatCode"].includes(name),
  });
  const titles = chart
    .findAll("c:title")
    .flatMap(({ text }) => text || [])
    .join("; ");
  let rows = "";
  let lastHeading = "\n";
  for (const series of chart.findAll("c:ser")) {
    const values = readPoints(series.child("c:val") ?? series.child("c:yVal"));
    if (values.length === 0) continue;
    const heading = writeRow(["", ...readPoints(series.child("c:cat") ?? series.child("c:xVal"))]);
    if (heading !== lastHeading) rows += heading;
    lastHeading = heading;
    rows += writeRow([series.child("c:tx")?.text, ...values]);
    const sizes = readPoints(series.child("c:bubbleSize"));
    if (sizes.length > 0) rows += writeRow(["size", ...sizes]);
  }
  return rows === "" || rows.length > LENGTH_MAX
    ? markMissing("chart", titles)
    : `[chart${titles && `: ${titles}`}]\n${rows}`;
}

function readPoints(data: XmlElement | undefined): string[] {
  const pattern = data?.find("c:formatCode")?.text;
  const write = pattern === undefined ? undefined : compileFormat(pattern, "shown");
  const points: string[] = [];
  for (const point of data?.findAll("c:pt") ?? []) {
    const index = Number(point.get("idx"));
    const isNumber = point.text !== "" && Number.isFinite(Number(point.text));
    const text = write !== undefined && isNumber ? write(Number(point.text)) : point.text;
    // Categories may have several levels, of which the innermost comes first.
    points[index] = `${text} ${points[index] ?? ""}`.trim();
  }
  return points;
}
