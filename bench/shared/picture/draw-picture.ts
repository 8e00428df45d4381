/**
 * Draws a picture as SVG, with panels side by side and a caption below. It follows the reader's
 * light or dark theme, is readable without colours (dashes, dots and names), and has a title and a
 * description for screen readers. The same picture always gives the same bytes.
 */
import type { Bar, BarPanel, LinePanel, Mark, Panel, Picture, Point, Series } from "./panel.ts";
import { label, type Scale, scaleOf } from "./scale.ts";

const WIDTH = 460;
const HEIGHT = 250;
const LEFT = 54;
const RIGHT = 12;
const TOP = 30;
const BOTTOM = 38;
const HEAD = 34;
const PANEL_GAP = 10;
const COLUMNS = 2;
const LINE_HEIGHT = 14;
/** The width of the legend's columns. */
const LEGEND_COLUMN = 196;
const CAPTION_LINE_CHARACTERS = 165;
const CHARACTER_WIDTH = 6;
/** Colours that colour-blind people can distinguish (Okabe and Ito), for light and dark themes. */
const COLOURS: readonly (readonly [light: string, dark: string])[] = [
  ["#0072b2", "#56b4e9"],
  ["#d55e00", "#ff8a3d"],
  ["#009e73", "#2fd0a2"],
  ["#b0568f", "#e29ac6"],
  ["#a67400", "#f0b93a"],
  ["#333333", "#dddddd"],
  ["#6a51a3", "#b3a2e6"],
  ["#7f7f7f", "#9a9a9a"],
];
const DASHES = ["", "6 3", "2 3", "8 3 2 3"];

const STYLE = [
  "text{fill:#222}.quiet{fill:#595959}.axis{stroke:#777;fill:none}.grid{stroke:#e4e4e4}.mark{stroke:#8a1c1c;stroke-dasharray:4 3}.markword{fill:#8a1c1c}.paper{fill:#fff}",
  ...COLOURS.map(([light], i) => `.s${i}{stroke:${light}}.f${i}{fill:${light}}`),
  "@media(prefers-color-scheme:dark){text{fill:#e8e8e8}.quiet{fill:#b5b5b5}.axis{stroke:#999}.grid{stroke:#333}.mark{stroke:#ff9d9d}.markword{fill:#ff9d9d}.paper{fill:#161616}",
  ...COLOURS.map(([, dark], i) => `.s${i}{stroke:${dark}}.f${i}{fill:${dark}}`),
  "}",
].join("");

export function drawPicture({ title, description, caption, panels }: Picture): string {
  const columns = Math.min(COLUMNS, Math.max(1, panels.length));
  const legendLines = Math.max(
    0,
    ...panels.map((panel) => Math.ceil(namesOf(panel).length / legendColumns())),
  );
  const panelHeight = HEIGHT + legendLines * LINE_HEIGHT + PANEL_GAP;
  const captionLines = wrapped(caption, Math.floor((CAPTION_LINE_CHARACTERS * columns) / COLUMNS));
  const width = columns * WIDTH;
  // Ids must be unique if a page contains several pictures.
  const id = title.toLowerCase().replace(/[^a-z0-9]+/g, "-");
  const below = HEAD + Math.ceil(panels.length / columns) * panelHeight;
  const height = below + captionLines.length * LINE_HEIGHT + 12;
  const drawn = panels.map((panel, i) => {
    const at = `translate(${(i % columns) * WIDTH} ${HEAD + Math.floor(i / columns) * panelHeight})`;
    return `<g transform="${at}">${panel.kind === "lines" ? lines(panel) : bars(panel)}</g>`;
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-labelledby="${id}-title ${id}-description" font-family="system-ui,sans-serif" font-size="11">`,
    `<title id="${id}-title">${escaped(title)}</title>`,
    `<desc id="${id}-description">${escaped(description)}</desc>`,
    `<style>${STYLE}</style>`,
    `<rect class="paper" width="${width}" height="${height}"/>`,
    `<text x="10" y="19" font-size="14" font-weight="600">${escaped(title)}</text>`,
    ...drawn,
    ...captionLines.map(
      (line, i) =>
        `<text class="quiet" x="10" y="${below + 8 + i * LINE_HEIGHT}">${escaped(line)}</text>`,
    ),
    "</svg>\n",
  ].join("\n");
}

function namesOf(panel: Panel): readonly string[] {
  const names =
    panel.kind === "lines"
      ? panel.series.map(({ name }) => name)
      : panel.groups.flatMap(({ bars: all }) => all.map(({ name }) => name));
  return [...new Set(names)];
}

function legendColumns(): number {
  return Math.max(1, Math.floor((WIDTH - LEFT) / LEGEND_COLUMN));
}

interface Frame {
  readonly x: (share: number) => number;
  readonly y: Scale & { readonly at: (value: number) => number };
}

function frameOf(panel: Panel, values: readonly number[]): Frame {
  const marked = (panel.marks ?? []).filter(({ axis }) => axis === "y").map(({ at }) => at);
  const scale = scaleOf(panel.y, [...values, ...marked]);
  return {
    x: (share) => LEFT + share * (WIDTH - LEFT - RIGHT),
    y: {
      ...scale,
      at: (value) => round(HEIGHT - BOTTOM - scale.place(value) * (HEIGHT - TOP - BOTTOM)),
    },
  };
}

function lines(panel: LinePanel): string {
  const points = panel.series.flatMap((series) => series.points);
  const markedX = (panel.marks ?? []).filter(({ axis }) => axis === "x").map(({ at }) => at);
  const x = scaleOf(panel.x, [...points.map((point) => point.x), ...markedX]);
  const frame = frameOf(
    panel,
    points.flatMap(({ y, low, high }) => [y, low ?? y, high ?? y]),
  );
  const atX = (value: number): number => round(frame.x(x.place(value)));
  return [
    head(panel, frame),
    ...x.ticks.map((tick) => text(atX(tick), HEIGHT - BOTTOM + 14, label(tick), "middle", "quiet")),
    text(frame.x(0.5), HEIGHT - BOTTOM + 29, panel.x.label, "middle", "quiet"),
    ...panel.series.map((series, i) => curve(series, i, atX, frame.y.at)),
    ...marksOf(panel.marks ?? [], atX, frame),
    legend(
      panel.series.map(({ name }) => name),
      (i) => panel.series[i]?.as ?? "line",
    ),
  ].join("");
}

function curve(
  series: Series,
  i: number,
  atX: (value: number) => number,
  atY: (value: number) => number,
): string {
  const colour = i % COLOURS.length;
  const shown = series.points.filter(({ x, y }) => Number.isFinite(x) && Number.isFinite(y));
  if (series.as === "dots") return shown.map((point) => dot(point, colour, atX, atY)).join("");
  const banded = shown.filter(
    (point): point is Point & { low: number; high: number } =>
      point.low !== undefined && point.high !== undefined,
  );
  const edge = [
    ...banded.map(({ x, high }) => `${atX(x)},${atY(high)}`),
    ...banded.toReversed().map(({ x, low }) => `${atX(x)},${atY(low)}`),
  ];
  const band =
    banded.length > 1
      ? `<polygon class="f${colour}" fill-opacity=".16" points="${edge.join(" ")}"/>`
      : "";
  const dashes =
    series.as === "dashes" ? DASHES[1] : DASHES[Math.floor(i / COLOURS.length) % DASHES.length];
  const pattern = dashes === "" ? "" : ` stroke-dasharray="${dashes}"`;
  return `${band}<polyline class="s${colour}" fill="none" stroke-width="1.7"${pattern} points="${shown.map(({ x, y }) => `${atX(x)},${atY(y)}`).join(" ")}"/>`;
}

function dot(
  { x, y, low, high }: Point,
  colour: number,
  atX: (value: number) => number,
  atY: (value: number) => number,
): string {
  const whisker =
    low === undefined || high === undefined
      ? ""
      : `<path class="s${colour}" d="M${atX(x)} ${atY(low)}V${atY(high)}"/>`;
  return `${whisker}<circle class="f${colour}" cx="${atX(x)}" cy="${atY(y)}" r="2.4"/>`;
}

function bars(panel: BarPanel): string {
  const names = namesOf(panel);
  const all = panel.groups.flatMap((group) => group.bars);
  const frame = frameOf(
    panel,
    all.flatMap(({ value, low, high }) => [value, low ?? value, high ?? value]),
  );
  const slot = 1 / Math.max(1, panel.groups.length);
  const groups = panel.groups.map((group, g) => {
    const wide = (slot * 0.8) / Math.max(1, group.bars.length);
    const drawn = group.bars.map((bar, b) =>
      barOf(bar, names.indexOf(bar.name), frame, slot * (g + 0.1) + wide * b, wide),
    );
    const words = wrapped(
      group.name,
      Math.floor((slot * (WIDTH - LEFT - RIGHT)) / CHARACTER_WIDTH),
    );
    const named = words.map((line, i) =>
      text(
        frame.x(slot * (g + 0.5)),
        HEIGHT - BOTTOM + 14 + i * LINE_HEIGHT,
        line,
        "middle",
        "quiet",
      ),
    );
    return [...drawn, ...named].join("");
  });
  return [
    head(panel, frame),
    ...groups,
    ...marksOf(panel.marks ?? [], () => Number.NaN, frame),
    legend(names, () => "bar"),
  ].join("");
}

function barOf(
  { value, low, high }: Bar,
  place: number,
  frame: Frame,
  share: number,
  wide: number,
): string {
  if (!Number.isFinite(value)) return "";
  const colour = place % COLOURS.length;
  const [left, width] = [round(frame.x(share)), round(frame.x(wide * 0.92) - frame.x(0))];
  // Bars start at zero, or at the end of the axis if zero is not on it (log axis).
  const foot = frame.y.at(Math.max(frame.y.from, Math.min(frame.y.to, 0)));
  const [top, bottom] = [Math.min(frame.y.at(value), foot), Math.max(frame.y.at(value), foot)];
  const middle = round(left + width / 2);
  const whisker =
    low === undefined || high === undefined
      ? ""
      : `<path class="axis" d="M${middle} ${frame.y.at(low)}V${frame.y.at(high)}"/>`;
  return `<rect class="f${colour}" x="${left}" y="${top}" width="${width}" height="${round(bottom - top)}"/>${whisker}`;
}

/** Draws the title, the grid, both axes and the numbers on the left axis. */
function head(panel: Panel, frame: Frame): string {
  const right = WIDTH - RIGHT;
  return [
    text(LEFT, TOP - 16, panel.title, "start", undefined, ' font-weight="600"'),
    text(LEFT, TOP - 4, panel.y.label, "start", "quiet"),
    ...frame.y.ticks.map(
      (tick) =>
        `<path class="grid" d="M${LEFT} ${frame.y.at(tick)}H${right}"/>${text(LEFT - 5, frame.y.at(tick) + 4, label(tick), "end", "quiet")}`,
    ),
    `<path class="axis" d="M${LEFT} ${TOP}V${HEIGHT - BOTTOM}H${right}"/>`,
  ].join("");
}

function marksOf(
  marks: readonly Mark[],
  atX: (value: number) => number,
  frame: Frame,
): readonly string[] {
  return marks.map((mark, i) => {
    if (mark.axis === "y") {
      const y = frame.y.at(mark.at);
      return `<path class="mark" d="M${LEFT} ${y}H${WIDTH - RIGHT}"/>${text(WIDTH - RIGHT - 3, y - 4, mark.text, "end", "markword")}`;
    }
    const x = atX(mark.at);
    // Puts neighbouring labels below each other, so that they do not overlap.
    const y = TOP + 10 + (i % 4) * 12;
    const anchor = x > WIDTH - 110 ? "end" : "start";
    return `<path class="mark" d="M${x} ${TOP}V${HEIGHT - BOTTOM}"/>${text(x + (anchor === "end" ? -4 : 4), y, mark.text, anchor, "markword")}`;
  });
}

function legend(
  names: readonly string[],
  kindOf: (i: number) => "line" | "dashes" | "dots" | "bar",
): string {
  return names
    .map((name, i) => {
      const x = LEFT + (i % legendColumns()) * LEGEND_COLUMN;
      const y = HEIGHT + 4 + Math.floor(i / legendColumns()) * LINE_HEIGHT;
      const colour = i % COLOURS.length;
      const kind = kindOf(i);
      const sample =
        kind === "dots" || kind === "bar"
          ? `<circle class="f${colour}" cx="${x + 8}" cy="${y - 4}" r="3"/>`
          : `<path class="s${colour}" stroke-width="2"${kind === "dashes" ? ` stroke-dasharray="${DASHES[1]}"` : ""} d="M${x} ${y - 4}h16"/>`;
      return `${sample}${text(x + 20, y, name, "start")}`;
    })
    .join("");
}

function text(
  x: number,
  y: number,
  words: string,
  anchor: string,
  kind?: string,
  more = "",
): string {
  return `<text x="${round(x)}" y="${round(y)}" text-anchor="${anchor}"${kind === undefined ? "" : ` class="${kind}"`}${more}>${escaped(words)}</text>`;
}

function wrapped(words: string, characters: number): readonly string[] {
  const found: string[] = [];
  let line = "";
  for (const word of words.split(" ")) {
    if (line !== "" && line.length + word.length >= characters) {
      found.push(line);
      line = word;
    } else line = line === "" ? word : `${line} ${word}`;
  }
  return line === "" ? found : [...found, line];
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}

function escaped(words: string): string {
  return words
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;");
}
