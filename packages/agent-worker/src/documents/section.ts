/** The types for the text extracted from a document. */

/** A sheet, a slide or a page. */
export interface Section {
  readonly kind?: "Sheet" | "Slide" | "Page";
  readonly name?: string;
  readonly text: string;
  readonly isHidden?: boolean;
  /** What has no place in the text, such as the chart of a sheet. */
  readonly notes?: readonly string[];
}

/** `plain` is for programs: the cells of a sheet have no units and no marks. */
export type CellForm = "shown" | "plain";
