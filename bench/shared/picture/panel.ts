/** The content of a picture as data: panels with lines or bars. draw-picture.ts draws them. */

export interface Axis {
  readonly label: string;
  readonly scale?: "linear" | "log";
  /**
   * The ends of the axis. Default: the range of the data, from 0 on a linear axis. Values outside
   * are cut off.
   */
  readonly from?: number;
  readonly to?: number;
  /** The numbers to show on the axis. Default: round numbers. */
  readonly ticks?: readonly number[];
}

export interface Point {
  readonly x: number;
  readonly y: number;
  /** The ends of an interval, drawn as a band around a line or as a whisker at a dot. */
  readonly low?: number;
  readonly high?: number;
}

export interface Series {
  readonly name: string;
  readonly points: readonly Point[];
  /** Default: "line". */
  readonly as?: "line" | "dashes" | "dots";
}

/** A labelled line across the panel, for example a theoretical value or a budget. */
export interface Mark {
  readonly at: number;
  readonly axis: "x" | "y";
  readonly text: string;
}

export interface LinePanel {
  readonly kind: "lines";
  readonly title: string;
  readonly x: Axis;
  readonly y: Axis;
  readonly series: readonly Series[];
  readonly marks?: readonly Mark[];
}

export interface Bar {
  /** Determines the colour, which is the same in every group. */
  readonly name: string;
  readonly value: number;
  readonly low?: number;
  readonly high?: number;
}

export interface BarPanel {
  readonly kind: "bars";
  readonly title: string;
  readonly y: Axis;
  readonly groups: readonly { readonly name: string; readonly bars: readonly Bar[] }[];
  readonly marks?: readonly Mark[];
}

export type Panel = LinePanel | BarPanel;

export interface Picture {
  readonly title: string;
  /** The description for readers who can't see the picture. */
  readonly description: string;
  /** One line below the picture: how it was measured, and its limits. */
  readonly caption: string;
  readonly panels: readonly Panel[];
}
