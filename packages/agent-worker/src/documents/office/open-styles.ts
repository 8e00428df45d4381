/** The formats and list numbers of LibreOffice's documents. */
import { decodeSymbols, markRun } from "../marks.ts";
import { countItem, writeListNumber } from "./list-numbers.ts";
import type { XmlElement } from "./xml.ts";

export class OpenStyles {
  private readonly styles = new Map<string | undefined, XmlElement>();
  private readonly listStyles = new Map<string | undefined, XmlElement>();
  private outline: XmlElement | undefined;
  /** The last number of each level: by a list, by its id, and by its style. */
  private readonly counts = new Map<XmlElement | string | undefined, number[]>();

  /** Styles come before the text that uses them. */
  add(style: XmlElement): void {
    const name = style.get("style:name") ?? "";
    if (style.name === "text:outline-style") this.outline = style;
    (style.name === "style:style" ? this.styles : this.listStyles).set(name, style);
  }

  /** A property of the style, or of one that it is based on. */
  find(name: string | undefined, property: string): string | undefined {
    let style = this.styles.get(name);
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
    // A font that is declared twice gets a number.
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
    const isItem =
      item?.name === "text:list-item" &&
      item.children.every(({ name }) => !/^text:[ph]$/.test(name));
    if (!isItem && paragraph.name !== "text:h") return "";
    const ownStyle = this.find(paragraph.get("text:style-name"), "style:list-style-name");
    if (!isItem) {
      if (this.outline === undefined || ownStyle === "" || paragraph.isTrue("text:is-list-header"))
        return "";
      const depth = Number(paragraph.get("text:outline-level") ?? 1) - 1;
      return writeLabel(this.outline, this.findCounts(this.outline, undefined), depth, paragraph);
    }
    const lists: XmlElement[] = [];
    for (let list = item.closest("text:list"); list; list = list.closest("text:list"))
      lists.unshift(list);
    const [outermost = item] = lists;
    const style = this.listStyles.get(
      item.get("text:style-override") ?? outermost.get("text:style-name") ?? ownStyle,
    );
    return style === undefined
      ? "• "
      : writeLabel(style, this.findCounts(outermost, style), lists.length - 1, item);
  }

  private findCounts(list: XmlElement, style: XmlElement | undefined): number[] {
    const continued =
      list.get("text:continue-list") ??
      (list.isTrue("text:continue-numbering") ? style : undefined);
    const counts = this.counts.get(list) ?? this.counts.get(continued) ?? [];
    for (const key of [list, list.get("xml:id"), style])
      if (key !== undefined) this.counts.set(key, counts);
    return counts;
  }
}

function writeLabel(style: XmlElement, counts: number[], depth: number, item: XmlElement): string {
  const getOption = (level: number, name: string): string | undefined =>
    style.children.find((one) => Number(one.get("text:level")) === level + 1)?.get(name);
  countItem(counts, depth, (level) => Number(getOption(level, "text:start-value") ?? 1));
  counts[depth] = Number(item.get("text:start-value") ?? counts[depth]);
  if (getOption(depth, "style:num-format") === undefined) {
    const bullet = getOption(depth, "text:bullet-char")?.replace(/\p{Co}/u, "•") ?? "•";
    return item.name === "text:h" ? "" : `${"  ".repeat(depth)}${bullet} `;
  }
  const numbers = counts.map((count, level) =>
    writeListNumber(count, getOption(level, "style:num-format") ?? ""),
  );
  const shown = numbers
    .slice(-Number(getOption(depth, "text:display-levels") ?? 1))
    .filter(Boolean);
  const label =
    getOption(depth, "loext:num-list-format")?.replace(
      /%(\d+)%/g,
      (_whole, place) => numbers[place - 1] ?? "",
    ) ??
    [
      getOption(depth, "style:num-prefix"),
      shown.join("."),
      getOption(depth, "style:num-suffix"),
    ].join("");
  return label && `${label} `;
}
