/**
 * Converts the text of a PDF's symbol fonts to Unicode. For such a font, a PDF often stores the key
 * that the author typed instead of the glyph that is drawn: "m" for "μ".
 */
import { decodeSymbols, markMissing } from "../marks.ts";

/** The font Symbol has no such glyphs, so these characters must be typed keys. */
const TYPED_CHARACTER = /[A-Za-z£¥§¨³´¸¹º»À-ÖØ-öø-ÿ\uf021-\uf0ff]/g;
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
  // Drop the subset prefix and the style suffix, and write "Wingdings2" as "Wingdings 2".
  const family = font.replace(/^[A-Z]{6}\+|(?:MT)?(?:[-,]\D*)?$/g, "").replace(/[- ]?(\d)$/, " $1");
  if (family === "Symbol")
    return text.replace(TYPED_CHARACTER, (key) => decodeSymbols(key, family));
  if (/^W(?:ing|eb)dings/.test(family)) return decodeSymbols(text, family);
  if (family !== "OpenSymbol") return text;
  return text.replace(TYPED_CHARACTER, (key) => decodeSubstitute(key, measure(key)));
}

/**
 * LibreOffice draws all symbol fonts that it lacks with OpenSymbol. The width of a common sign
 * tells which font was meant.
 */
function decodeSubstitute(character: string, width = Number.NaN): string {
  // Symbol fonts may use the private range from U+F000, whose low byte is the typed key.
  const key = String.fromCharCode(character.charCodeAt(0) % 256);
  // In Wingdings, "s" and "w" are narrow too.
  if (key === "·" || (/[a-rt-vx-z°±£³´¹]/.test(key) && width < NARROW_MAX))
    return decodeSymbols(key, "Symbol");
  if ((/[o-rx¨üýþ]/.test(key) && width > WIDE_MIN) || (key === "§" && width < NARROW_MAX))
    return decodeSymbols(key, "Wingdings");
  const candidates = ["Symbol", "Wingdings", "Wingdings 2"]
    .map((font) => decodeSymbols(key, font))
    .filter((sign) => sign !== markMissing("symbol"));
  return markMissing("symbol", `perhaps ${candidates.join(" or ")}`);
}
