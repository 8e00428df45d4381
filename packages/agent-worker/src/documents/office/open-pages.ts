/**
 * Collects the headers and footers (here called margins) of an OpenDocument file. They belong to
 * page styles, and those of a style that no page uses are marked as hidden.
 */
import { markRun } from "../marks.ts";
import type { XmlElement } from "./xml.ts";

const isSwitchedOn = (margin: XmlElement): boolean => margin.get("style:display") !== "false";

export class OpenPages {
  private readonly styles = new Map<string | undefined, XmlElement>();
  private readonly usedStyles = new Set<XmlElement>();

  add(style: XmlElement): void {
    this.styles.set(style.get("style:name") ?? "", style);
  }

  /** A paragraph or a table names this style. A text that begins without one has the default. */
  use(name: string | undefined): void {
    let style = this.styles.get(name);
    if (this.usedStyles.size === 0)
      style ??= this.styles.get("Standard") ?? [...this.styles.values()][0];
    while (style !== undefined && !this.usedStyles.has(style)) {
      this.usedStyles.add(style);
      style = this.styles.get(style.get("style:next-style-name"));
    }
  }

  /** @param kind "header" or "footer" */
  readMargins(kind: string): readonly string[] {
    return [...this.styles.values()].flatMap((style) =>
      style.children
        .filter(({ name, text }) => name.includes(kind) && text.trim() !== "")
        .map((margin) => {
          const isShown = this.usedStyles.has(style) && isSwitchedOn(margin);
          return markRun(margin.text.trim(), { isHidden: !isShown });
        }),
    );
  }

  readSheetMargins(style: string | undefined): readonly string[] {
    const margins = this.styles.get(style)?.children ?? [];
    return margins.filter(isSwitchedOn).map(({ text }) => text);
  }
}
