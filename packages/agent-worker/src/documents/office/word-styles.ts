/**
 * Resolves the styles of a .docx file while it is converted to text. It marks the formats that
 * change a text's meaning, and computes list numbers such as "2.1", which Word does not store.
 *
 * `w:rPr` has the properties of a run of text, and `w:pPr` those of a paragraph. A paragraph names
 * a list (`w:num`) and a nesting level (`w:ilvl`). The list refers to a shared definition
 * (`w:abstractNum`), and may override its levels (`w:lvl`).
 */
import { decodeSymbols, markRun } from "../marks.ts";
import { countItem, writeListNumber } from "./list-numbers.ts";
import type { Part } from "./part.ts";
import type { XmlElement } from "./xml.ts";

type Index = ReadonlyMap<string | undefined, XmlElement>;

/** How each number format writes 1, which tells `writeListNumber` the format. */
const FIRST_NUMBERS: Readonly<Record<string, string>> = {
  lowerLetter: "a",
  upperLetter: "A",
  lowerRoman: "i",
  upperRoman: "I",
  decimalZero: "01",
  none: "",
};
const RISES: Readonly<Record<string, number>> = { superscript: 1, subscript: -1 };
/**
 * The vertical offset, in half points, from which text counts as a superscript or a subscript.
 * Smaller offsets only align it.
 */
const RISE_MIN = 5;

export const readValue = (element: XmlElement | undefined, child: string): string | undefined =>
  element?.child(child)?.get("w:val");

export const isOn = (property: XmlElement | undefined): boolean =>
  property !== undefined && !["0", "false", "off"].includes(property.get("w:val") ?? "");

export class WordStyles {
  private readonly styles: Index;
  private readonly lists: Index;
  private readonly definitions: Index;
  /**
   * The current number at each level. The key is a definition, because all its lists share their
   * counters.
   */
  private readonly counts = new Map<XmlElement, number[]>();
  /** The `w:startOverride` elements that have restarted their list. Each one does so only once. */
  private readonly usedOverrides = new Set<XmlElement>();

  constructor(document: Part) {
    const numbering = document.followType("numbering").read();
    this.styles = document.followType("styles").read().index("w:style", "w:styleId");
    this.lists = numbering.index("w:num", "w:numId");
    this.definitions = numbering.index("w:abstractNum", "w:abstractNumId");
  }

  /**
   * Adds markup to a run's text. The run's own properties take precedence over its style, and that
   * over its paragraph's style.
   */
  formatText(text: string, run: XmlElement): string {
    const sources = [
      run,
      ...this.listStyleChain(readValue(run.child("w:rPr"), "w:rStyle")),
      ...this.listStyleChain(readValue(run.closest("w:p")?.child("w:pPr"), "w:pStyle")),
    ].map((source) => source.child("w:rPr"));
    const find = (name: string): XmlElement | undefined =>
      sources.find((source) => source?.child(name))?.child(name);
    const position = Math.trunc(Number(find("w:position")?.get("w:val") ?? 0) / RISE_MIN);
    return markRun(decodeSymbols(text, find("w:rFonts")?.get("w:ascii")), {
      rise: RISES[find("w:vertAlign")?.get("w:val") ?? ""] ?? position,
      isStruck: isOn(find("w:strike")) || isOn(find("w:dstrike")),
      isHidden: isOn(find("w:vanish")),
    });
  }

  /** Counts the paragraph. Returns its number or bullet, if it has one. */
  numberParagraph(paragraph: XmlElement): string {
    const style = readValue(paragraph.child("w:pPr"), "w:pStyle");
    const sources = [paragraph, ...this.listStyleChain(style)].map((source) =>
      source.child("w:pPr")?.child("w:numPr"),
    );
    const find = (name: string): string | undefined =>
      sources.map((source) => readValue(source, name)).find(Boolean);
    const list = this.lists.get(find("w:numId"));
    const definition = this.findDefinition(list);
    if (list === undefined || definition === undefined) return "";

    const levels = new Map([
      ...definition.index("w:lvl", "w:ilvl"),
      ...list.index("w:lvl", "w:ilvl"),
    ]);
    const styleLevel =
      style && [...levels.keys()].find((key) => readValue(levels.get(key), "w:pStyle") === style);
    const depth = Number(find("w:ilvl") ?? styleLevel ?? 0);
    const level = levels.get(String(depth));
    if (level === undefined) return "";
    const counts = this.advanceCounters(list, definition, levels, depth);
    const template = readValue(level, "w:lvlText") ?? "";
    if (readValue(level, "w:numFmt") === "bullet")
      return `${"  ".repeat(depth)}${decodeSymbols(template, level.find("w:rFonts")?.get("w:ascii"))} `;
    // The template, such as `%1.%2)`, has a placeholder for each level. Legal numbering (`w:isLgl`)
    // shows all levels as digits.
    const label = template.replace(/%(\d)/g, (_whole, place: string) => {
      const levelIndex = Number(place) - 1;
      const numberFormat = isOn(level.child("w:isLgl"))
        ? ""
        : readValue(levels.get(String(levelIndex)), "w:numFmt");
      return writeListNumber(counts[levelIndex] ?? 1, FIRST_NUMBERS[numberFormat ?? ""] ?? "1");
    });
    return label && `${label} `;
  }

  private advanceCounters(
    list: XmlElement,
    definition: XmlElement,
    levels: Index,
    depth: number,
  ): readonly number[] {
    const overrides = list.index("w:lvlOverride", "w:ilvl");
    const findRestart = (level: number): XmlElement | undefined =>
      overrides.get(String(level))?.child("w:startOverride");
    const getStart = (level: number): number =>
      Number(
        findRestart(level)?.get("w:val") ?? readValue(levels.get(String(level)), "w:start") ?? 0,
      );
    const previousCounts = this.counts.get(definition) ?? [];
    const restart = findRestart(depth);
    const beginsAnew = restart !== undefined && !this.usedOverrides.has(restart);
    if (beginsAnew) this.usedOverrides.add(restart);
    const counts = previousCounts.slice(0, beginsAnew ? depth : undefined);
    countItem(counts, depth, getStart);
    // `countItem` has reset all deeper levels. Restore those that, by their `w:lvlRestart`, don't
    // restart after this level.
    previousCounts.forEach((count, level) => {
      const restartsBelow = Number(readValue(levels.get(String(level)), "w:lvlRestart") ?? level);
      if (level > depth && depth >= restartsBelow) counts[level] = count;
    });
    this.counts.set(definition, counts);
    return counts;
  }

  /**
   * A definition with `w:numStyleLink` is only a reference to the one that has the same
   * `w:styleLink`.
   */
  private findDefinition(list: XmlElement | undefined): XmlElement | undefined {
    const definition = this.definitions.get(readValue(list, "w:abstractNumId"));
    const style = readValue(definition, "w:numStyleLink");
    if (style === undefined) return definition;
    return [...this.definitions.values()].find(
      (other) => readValue(other, "w:styleLink") === style,
    );
  }

  /** The style, and those that it is based on. */
  private listStyleChain(id: string | undefined): readonly XmlElement[] {
    const chain: XmlElement[] = [];
    let style = this.styles.get(id);
    while (style !== undefined && !chain.includes(style)) {
      chain.push(style);
      style = this.styles.get(readValue(style, "w:basedOn"));
    }
    return chain;
  }
}
