/** For a sign of a symbol font, a PDF often has the key that was typed: "m" for "μ". Pure. */
import { decodeSymbols, markMissing } from "../marks.ts";

/** The font Symbol lacks these characters, so they are keys. */
const KEY = /[A-Za-z£¥§¨³´¸¹º»À-ÖØ-öø-ÿ\uf021-\uf0ff]/g;
/** In thousandths of the font's size: wider than a small Greek letter, narrower than a box. */
const NARROW_MAX = 720;
const WIDE_MIN = 770;

/**
 * @param font its name in the PDF, such as `ABCDEF+SymbolMT`
 * @param measure returns the width of a character, if that is known
 */
export function decodeFont(
  text: string,
  font: string,
  measure: (character: string) => number | undefined,
): string {
  const family = font.replace(/^[A-Z]{6}\+|(?:MT)?(?:[-,]\D*)?$/g, "").replace(/[- ]?(\d)$/, " $1");
  if (family === "Symbol") return text.replace(KEY, (key) => decodeSymbols(key, family));
  if (/^W(?:ing|eb)dings/.test(family)) return decodeSymbols(text, family);
  if (family !== "OpenSymbol") return text;
  return text.replace(KEY, (key) => decodeSubstitute(key, measure(key)));
}

/**
 * LibreOffice draws all symbol fonts that it lacks with OpenSymbol. The width of a common sign
 * tells which font was meant.
 */
function decodeSubstitute(character: string, width = Number.NaN): string {
  const key = String.fromCharCode(character.charCodeAt(0) % 256);
  // In Wingdings, "s" and "w" are narrow too.
  if (key === "·" || (/[a-rt-vx-z°±£³´¹]/.test(key) && width < NARROW_MAX))
    return decodeSymbols(key, "Symbol");
  if ((/[o-rx¨üýþ]/.test(key) && width > WIDE_MIN) || (key === "§" && width < NARROW_MAX))
    return decodeSymbols(key, "Wingdings");
  const readings = ["Symbol", "Wingdings", "Wingdings 2"]
    .map((font) => decodeSymbols(key, font))
    .filter((sign) => sign !== markMissing("symbol"));
  return markMissing("symbol", `perhaps ${readings.join(" or ")}`);
}
