/** The formats and list numbers of Word, which text mostly gets through its styles. */
import { decodeSymbols, markRun } from "../marks.ts";
import { countItem, writeListNumber } from "./list-numbers.ts";
import type { Part } from "./part.ts";
import type { XmlElement } from "./xml.ts";

type Index = ReadonlyMap<string | undefined, XmlElement>;

const FIRST_NUMBERS: Readonly<Record<string, string>> = {
  lowerLetter: "a",
  upperLetter: "A",
  lowerRoman: "i",
  upperRoman: "I",
  decimalZero: "01",
  none: "",
};
const RISES: Readonly<Record<string, number>> = { superscript: 1, subscript: -1 };
/** In half points. Text that is moved by less has only been aligned. */
const RISE_MIN = 5;

export const readValue = (element: XmlElement | undefined, child: string): string | undefined =>
  element?.child(child)?.get("w:val");

export const isOn = (property: XmlElement | undefined): boolean =>
  property !== undefined && !["0", "false", "off"].includes(property.get("w:val") ?? "");

export class WordStyles {
  private readonly styles: Index;
  private readonly lists: Index;
  private readonly definitions: Index;
  /** Lists of one definition count on together. */
  private readonly counts = new Map<XmlElement, number[]>();
  private readonly usedOverrides = new Set<XmlElement>();

  constructor(document: Part) {
    const numbering = document.followType("numbering").read();
    this.styles = document.followType("styles").read().index("w:style", "w:styleId");
    this.lists = numbering.index("w:num", "w:numId");
    this.definitions = numbering.index("w:abstractNum", "w:abstractNumId");
  }

  /** @param text of this run */
  formatText(text: string, run: XmlElement): string {
    const sources = [
      run,
      ...this.listStyles(readValue(run.child("w:rPr"), "w:rStyle")),
      ...this.listStyles(readValue(run.closest("w:p")?.child("w:pPr"), "w:pStyle")),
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
    const sources = [paragraph, ...this.listStyles(style)].map((source) =>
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
    const label = template.replace(/%(\d)/g, (_whole, place: string) => {
      const outer = Number(place) - 1;
      const kind = isOn(level.child("w:isLgl"))
        ? ""
        : readValue(levels.get(String(outer)), "w:numFmt");
      return writeListNumber(counts[outer] ?? 1, FIRST_NUMBERS[kind ?? ""] ?? "1");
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
    previousCounts.forEach((count, level) => {
      const restartsBelow = Number(readValue(levels.get(String(level)), "w:lvlRestart") ?? level);
      if (level > depth && depth >= restartsBelow) counts[level] = count;
    });
    this.counts.set(definition, counts);
    return counts;
  }

  private findDefinition(list: XmlElement | undefined): XmlElement | undefined {
    const definition = this.definitions.get(readValue(list, "w:abstractNumId"));
    const style = readValue(definition, "w:numStyleLink");
    if (style === undefined) return definition;
    return [...this.definitions.values()].find(
      (other) => readValue(other, "w:styleLink") === style,
    );
  }

  /** The style, and those that it is based on. */
  private listStyles(id: string | undefined): readonly XmlElement[] {
    const chain: XmlElement[] = [];
    let style = this.styles.get(id);
    while (style !== undefined && !chain.includes(style)) {
      chain.push(style);
      style = this.styles.get(readValue(style, "w:basedOn"));
    }
    return chain;
  }
}
