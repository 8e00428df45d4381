/**
 * The markup that the text of all document formats uses for what plain text can't show, such as
 * superscripts, links and comments. Pure.
 */
import { codePoint } from "dingbat-to-unicode";

/** The formats of a run of text that change its meaning. */
export interface RunFormat {
  /** Above 0 for a superscript, and below for a subscript. */
  readonly rise?: number;
  readonly isStruck?: boolean;
  readonly isHidden?: boolean;
}

export function markRun(text: string, { rise = 0, isStruck, isHidden }: RunFormat): string {
  const tags = [rise > 0 && "sup", rise < 0 && "sub", isStruck && "s", isHidden && "hidden"];
  return tags.reduce<string>(
    (inner, tag) => (tag && text.trim() !== "" ? `<${tag}>${inner}</${tag}>` : inner),
    text,
  );
}

/** Editors split a word into runs at will. */
export const joinRuns = (text: string): string => text.replace(/<\/(sup|sub|s|hidden)><\1>/g, "");

export const markMissing = (what: string, description?: string): string =>
  `[${what} not shown${description ? `: ${description}` : ""}]`;

export const markLink = (text: string, address: string | undefined): string =>
  !address || address.startsWith("#") || address === text ? text : `[${text}](${address})`;

export const markComment = (text: string, author?: string): string =>
  ` [comment${author ? ` by ${author}` : ""}: ${text.trim().replaceAll("\n", " ")}]`;

export const markBox = (isTicked: boolean): string => (isTicked ? "☒" : "☐");

/** In the font Symbol, "m" shows as "μ". Such fonts also have their signs from U+F000 on. */
export function decodeSymbols(text: string, font = ""): string {
  const isSymbolFont = /^(?:symbol|w(?:ing|eb)dings)(?: \d)?$/i.test(font);
  return text.replace(
    isSymbolFont ? /[!-ÿ\uf020-\uf0ff]/g : /[\uf020-\uf0ff]/g,
    (sign) => codePoint(font, sign.charCodeAt(0) % 256)?.string ?? markMissing("symbol"),
  );
}
