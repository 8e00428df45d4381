/**
 * Resolves the styles of an OpenDocument file while it is converted to text. It marks the formats
 * that change a text's meaning (superscript, struck, hidden), and computes the numbers of lists and
 * headings, such as "2.1", from their styles.
 */
import { decodeSymbols, markRun } from "../marks.ts";
import { countItem, writeListNumber } from "./list-numbers.ts";
import type { XmlElement } from "./xml.ts";

export class OpenStyles {
  private readonly styles = new Map<string | undefined, XmlElement>();
  private readonly listStyles = new Map<string | undefined, XmlElement>();
  /** The style that numbers headings. */
  private outline: XmlElement | undefined;
  /**
   * Each list's counters, one for each nesting level. The same array is stored under the list's
   * element, its id and its style, because a later list may continue it by id or by style.
   */
  private readonly counts = new Map<XmlElement | string | undefined, number[]>();

  /** Registers a style. A file declares its styles before the text that uses them. */
  add(style: XmlElement): void {
    const name = style.get("style:name") ?? "";
    if (style.name === "text:outline-style") this.outline = style;
    (style.name === "style:style" ? this.styles : this.listStyles).set(name, style);
  }

  /** A property of the style, or of one that it is based on. */
  find(name: string | undefined, property: string): string | undefined {
    let style = this.styles.get(name);
    // The limit on the depth ends a cycle of parent styles.
    for (let depth = 0; style !== undefined && depth < this.styles.size; depth++) {
      const value =
        style.get(property) ?? style.children.find((group) => group.get(property))?.get(property);
      if (value !== undefined) return value;
      style = this.styles.get(style.get("style:parent-style-name"));
    }
    return undefined;
  }

  formatText(text: string, style: string | undefined): string {
    if (style === undefined) return text;
    const position = this.find(style, "style:text-position") ?? "0";
    // A font that is declared twice gets a numeric suffix, as in `Symbol1`, which is removed here.
    const font = this.find(style, "style:font-name")?.replace(/(?<=\S)\d$/, "");
    return markRun(decodeSymbols(text, font), {
      rise: Number.parseFloat(position.replace("super", "1").replace("sub", "-1")),
      isStruck: (this.find(style, "style:text-line-through-style") ?? "none") !== "none",
      isHidden: this.find(style, "text:display") === "none",
    });
  }

  /** Counts the paragraph or heading. Returns its number or bullet, if it has one. */
  numberParagraph(paragraph: XmlElement): string {
    const item = paragraph.parent;
    // Only an item's first paragraph gets a label. The parser adds a child to its parent after
    // rendering it, so `children` has only the earlier siblings.
    const beginsListItem =
      item?.name === "text:list-item" &&
      item.children.every(({ name }) => !/^text:[ph]$/.test(name));
    if (!beginsListItem && paragraph.name !== "text:h") return "";
    const paragraphListStyle = this.find(paragraph.get("text:style-name"), "style:list-style-name");
    if (!beginsListItem) {
      if (
        this.outline === undefined ||
        paragraphListStyle === "" ||
        paragraph.isTrue("text:is-list-header")
      )
        return "";
      const depth = Number(paragraph.get("text:outline-level") ?? 1) - 1;
      return buildNextLabel(
        this.outline,
        this.getOrCreateCounters(this.outline, undefined),
        depth,
        paragraph,
      );
    }
    const lists: XmlElement[] = [];
    for (let list = item.closest("text:list"); list; list = list.closest("text:list"))
      lists.unshift(list);
    const [outermost = item] = lists;
    const style = this.listStyles.get(
      item.get("text:style-override") ?? outermost.get("text:style-name") ?? paragraphListStyle,
    );
    return style === undefined
      ? "• "
      : buildNextLabel(style, this.getOrCreateCounters(outermost, style), lists.length - 1, item);
  }

  private getOrCreateCounters(list: XmlElement, style: XmlElement | undefined): number[] {
    const continuedListKey =
      list.get("text:continue-list") ??
      (list.isTrue("text:continue-numbering") ? style : undefined);
    const counts = this.counts.get(list) ?? this.counts.get(continuedListKey) ?? [];
    for (const key of [list, list.get("xml:id"), style])
      if (key !== undefined) this.counts.set(key, counts);
    return counts;
  }
}

/**
 * Advances `counts` for an item, and returns its bullet or its number.
 * @param depth the nesting level from 0. The file counts levels from 1
 */
function buildNextLabel(
  style: XmlElement,
  counts: number[],
  depth: number,
  item: XmlElement,
): string {
  const getOption = (level: number, name: string): string | undefined =>
    style.children.find((one) => Number(one.get("text:level")) === level + 1)?.get(name);
  countItem(counts, depth, (level) => Number(getOption(level, "text:start-value") ?? 1));
  counts[depth] = Number(item.get("text:start-value") ?? counts[depth]);
  if (getOption(depth, "style:num-format") === undefined) {
    // A private-use character (`\p{Co}`) means nothing without its font, so it becomes a plain
    // bullet.
    const bullet = getOption(depth, "text:bullet-char")?.replace(/\p{Co}/u, "•") ?? "•";
    return item.name === "text:h" ? "" : `${"  ".repeat(depth)}${bullet} `;
  }
  const numbers = counts.map((count, level) =>
    writeListNumber(count, getOption(level, "style:num-format") ?? ""),
  );
  const displayedNumbers = numbers
    .slice(-Number(getOption(depth, "text:display-levels") ?? 1))
    .filter(Boolean);
  // LibreOffice may give a template such as `%1%.%2%)`, with a placeholder for each level.
  const label =
    getOption(depth, "loext:num-list-format")?.replace(
      /%(\d+)%/g,
      (_whole, place) => numbers[place - 1] ?? "",
    ) ??
    [
      getOption(depth, "style:num-prefix"),
      displayedNumbers.join("."),
      getOption(depth, "style:num-suffix"),
    ].join("");
  return label && `${label} `;
}
