/** A sheet, a slide or a page. */
export interface Section {
  readonly kind?: "Sheet" | "Slide" | "Page";
  readonly name?: string;
  readonly text: string;
}
