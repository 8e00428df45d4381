/**
 * Guesses the code page of a text with jschardet. Its models know one language each, so they
 * misjudge lists of Western names. Another code page than Windows-1252 therefore needs evidence.
 */

const SAMPLE_BYTES = 65_536;
const WESTERN = "windows-1252";
/** The names of jschardet, and those of TextDecoder. */
const CODE_PAGES: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    [874, 1250, 1251, 1252, 1253, 1254, 1255, 1256, 1257, 1258].map((n) => [
      `cp${n}`,
      `windows-${n}`,
    ]),
  ),
  ...Object.fromEntries([2, 5, 6, 7].map((n) => [`iso8859-${n}`, `iso-8859-${n}`])),
  cp866: "ibm866",
  "koi8-r": "koi8-r",
  cp932: "shift_jis",
  euc_jis_2004: "euc-jp",
  cp949: "euc-kr",
  gb18030: "gb18030",
  big5hkscs: "big5",
};
/** Western words have no four accents in a row, and no symbol between two letters. */
const NOT_WESTERN = /[À-ÿ]{4}|\p{L}[£¥³¹¿¯¾¼±¶º]\p{L}|[\u0080-\u009f]|[^\p{ASCII}]{5}/u;
/** In the West, only Icelandic and Faroese have these. */
const RARELY_WESTERN = /[ýþð]/i;
/** The letters beyond ASCII of each language that has another Latin code page. */
const ALPHABETS: readonly RegExp[] = [
  /[ąćęłóśźż]|ń(?![aeiouáéíóú])/giu, // Polish
  /[áäčďéěíĺľňóôřšťúůýž]/giu, // Czech and Slovak
  /[áéíóöőúüű]/giu, // Hungarian
  /[ăâîşţ]/giu, // Romanian
  /[čćđšž]/giu, // Croatian and Slovene
  /[âçğıİîöşûü]/giu, // Turkish
  /[āčēģīķļņšūž]/giu, // Latvian
  /[ąčęėįšųūž]/giu, // Lithuanian
];
/** The share of the letters that must belong to one alphabet. */
const ALPHABET_SHARE = 0.9;
/** How many times better than Windows-1252 another code page must fit. */
const CONFIDENCE_RATIO_MIN = 1.5;

/** A word in small letters, with a capital at its beginning, or in capitals. */
const USUAL_WORD = /^(?:[A-ZÀ-Ü]?[a-zß-öø-ÿœ]+|[A-ZÀ-Ü]+)$/;
/**
 * Small letters of Mac Roman whose bytes are capitals or signs in Windows, at a place where those
 * don't stand. The byte of "ü" is the Polish "ź", which follows a vowel or "d".
 */
const MAC_LETTER =
  /[A-Za-z][áàâäãåçéèêò][a-z]{2}|[A-Za-z][a-z][áàäãåçéèêò]|(?![aeiouyd])[A-Za-z]ü[a-z]{2}|für/;

/** Returns a name for TextDecoder. */
export async function guessCodePage(bytes: Uint8Array): Promise<string> {
  // ASCII says nothing about a code page, so the sample begins just before the first other byte.
  const start = Math.max(0, bytes.findIndex((byte) => byte > 127) - 100);
  const sample = bytes.subarray(start, start + SAMPLE_BYTES);
  if (isMacRoman(sample)) return "macintosh";
  const { chardet } = await import("jschardet");
  const options = {
    includeEncodings: Object.keys(CODE_PAGES),
    ignoreThreshold: true,
    compatNames: false,
  };
  const guesses = chardet.detectAll(sample, options);
  const best = CODE_PAGES[guesses[0]?.encoding ?? ""] ?? WESTERN;
  const asWestern = new TextDecoder(WESTERN).decode(sample);
  const asBest = new TextDecoder(best).decode(sample);
  if (asBest === asWestern) return WESTERN;
  if (NOT_WESTERN.test(asWestern)) return best;

  const westernConfidence = guesses.find(({ encoding }) => encoding === "cp1252")?.confidence ?? 0;
  const isClearlyBetter =
    (guesses[0]?.confidence ?? 0) > CONFIDENCE_RATIO_MIN * westernConfidence ||
    RARELY_WESTERN.test(asWestern);
  // Another script has whole words without ASCII.
  const isOtherScript = /(?<![a-z])[^\p{Script=Latin}\P{L}]{2,}(?![a-z])/iu.test(asBest);
  return isClearlyBetter && (isOtherScript || best === "windows-1258" || fitsOneAlphabet(asBest))
    ? best
    : WESTERN;
}

/** Excel writes it for "CSV (Macintosh)", often with a lone CR at the end of each line. */
function isMacRoman(sample: Uint8Array): boolean {
  const text = new TextDecoder("macintosh").decode(sample);
  const hasMacLines = text.includes("\r") && !text.includes("\n");
  if (!hasMacLines && !MAC_LETTER.test(text)) return false;
  const words = (text.match(/(?:[A-Za-z]|[^\p{ASCII}\s’“”–€])+/gu) ?? []).filter(
    (word) => word.length > 1 && /\P{ASCII}/u.test(word),
  );
  const usual = words.filter((word) => USUAL_WORD.test(word) && /[a-z]/i.test(word));
  return usual.length > ALPHABET_SHARE * words.length;
}

function fitsOneAlphabet(text: string): boolean {
  const count = (pattern: RegExp): number => text.match(pattern)?.length ?? 0;
  // A Western sign such as £ must not become a letter that stands alone.
  if (/(?<!\p{L})[ŁĄ](?!\p{L})/u.test(text)) return false;
  const letters = count(/[^\p{ASCII}\P{L}]/gu);
  return ALPHABETS.some((alphabet) => count(alphabet) > ALPHABET_SHARE * letters);
}
