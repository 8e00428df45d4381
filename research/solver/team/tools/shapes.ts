/**
 * Names the shape that an SVG path of straight lines and arcs draws, by its corners, sides and
 * angles.
 */
import { onlyOption, splitOptions } from "../questions/options.ts";

interface Point {
  readonly x: number;
  readonly y: number;
}

interface Path {
  /** The end points of all lines and arcs in order. The first point starts the path. */
  readonly points: readonly Point[];
  readonly lines: number;
  readonly arcs: readonly { readonly rx: number; readonly ry: number }[];
}

const POLYGONS: Readonly<Record<number, string>> = {
  3: "triangle",
  5: "pentagon",
  6: "hexagon",
  7: "heptagon",
  8: "octagon",
};
/** Relative to the longest side, because coordinates are rounded. */
const TOLERANCE = 0.02;

/** Parses commands with absolute coordinates; undefined if there are others. */
function parsePath(data: string): Path | undefined {
  const points: Point[] = [];
  const arcs: { rx: number; ry: number }[] = [];
  let lines = 0;
  for (const [, command = "", rest = ""] of data.matchAll(/([A-Za-z])([^A-Za-z]*)/g)) {
    const numbers = (rest.match(/-?\d+(?:\.\d+)?/g) ?? []).map(Number);
    const [x, y] = numbers.slice(-2);
    if (command === "Z" || command === "z") {
      if (points[0] !== undefined) points.push(points[0]);
      lines++;
      continue;
    }
    if (!"MLA".includes(command) || x === undefined || y === undefined) return undefined;
    points.push({ x, y });
    if (command === "L") lines++;
    if (command === "A") arcs.push({ rx: numbers[0] ?? 0, ry: numbers[1] ?? 0 });
  }
  return { points, lines, arcs };
}

const distance = (a: Point, b: Point): number => Math.hypot(a.x - b.x, a.y - b.y);

/**
 * The corners of a closed path. Lifting the pen and putting it down at the same point adds none.
 */
function cornersOf(points: readonly Point[]): readonly Point[] {
  const walk = points.filter((point, i) => i === 0 || distance(point, points[i - 1] ?? point) > 0);
  const [first, last] = [walk[0], walk.at(-1)];
  return first !== undefined && last !== undefined && walk.length > 1 && distance(first, last) === 0
    ? walk.slice(0, -1)
    : walk;
}

function quadrilateral(corners: readonly Point[]): string | undefined {
  const side = (i: number): number =>
    distance(corners[i % 4] ?? { x: 0, y: 0 }, corners[(i + 1) % 4] ?? { x: 0, y: 0 });
  const [a, b, c, d] = [side(0), side(1), side(2), side(3)];
  const same = (one: number, other: number): boolean =>
    Math.abs(one - other) <= TOLERANCE * Math.max(a, b, c, d);
  const [p, q, r, s] = corners;
  if (p === undefined || q === undefined || r === undefined || s === undefined) return undefined;
  // Equal opposite sides and equal diagonals make a rectangle. Two pairs of equal neighbouring
  // sides make a kite.
  if (same(a, c) && same(b, d) && same(distance(p, r), distance(q, s))) return "rectangle";
  return (same(a, b) && same(c, d)) || (same(b, c) && same(d, a)) ? "kite" : undefined;
}

function shapeOf({ points, lines, arcs }: Path): string | undefined {
  const [arc] = arcs;
  if (arc !== undefined) {
    if (lines > 0) return arcs.length === 1 && lines === 2 ? "sector" : undefined;
    return arc.rx === arc.ry ? "circle" : "ellipse";
  }
  const corners = cornersOf(points);
  if (corners.length === 2) return "line";
  return corners.length === 4 ? quadrilateral(corners) : POLYGONS[corners.length];
}

export function nameShape(text: string): string | undefined {
  const { body, options } = splitOptions(text);
  const data = /\bd="([^"]+)"/.exec(body)?.[1];
  const path = data === undefined ? undefined : parsePath(data);
  const shape = path === undefined ? undefined : shapeOf(path);
  return shape === undefined ? undefined : onlyOption(options, (option) => option === shape);
}
