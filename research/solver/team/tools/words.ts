/** Reads number words, articles, plurals and lists in questions. */
const NUMBER_WORDS: readonly string[] =
  "zero one two three four five six seven eight nine ten eleven twelve thirteen fourteen fifteen sixteen seventeen eighteen nineteen twenty".split(
    " ",
  );
const ORDINALS: readonly string[] =
  "first second third fourth fifth sixth seventh eighth ninth tenth".split(" ");

/** `three`, `3`, `a`; undefined if the word is not a number. */
export function countOf(word: string): number | undefined {
  const lower = word.toLowerCase();
  if (lower === "a" || lower === "an") return 1;
  if (/^\d+$/.test(lower)) return Number(lower);
  const place = NUMBER_WORDS.indexOf(lower);
  return place < 0 ? undefined : place;
}

/** `third` → 3. */
export function ordinalOf(word: string): number | undefined {
  const place = ORDINALS.indexOf(word.toLowerCase());
  return place < 0 ? undefined : place + 1;
}

/** The possible singular forms of a noun, including the noun itself. */
export function singulars(noun: string): readonly string[] {
  const forms = [noun];
  if (noun.endsWith("ies")) forms.push(`${noun.slice(0, -3)}y`);
  if (noun.endsWith("ves")) forms.push(`${noun.slice(0, -3)}f`, `${noun.slice(0, -3)}fe`);
  if (noun.endsWith("es")) forms.push(noun.slice(0, -2));
  if (noun.endsWith("s")) forms.push(noun.slice(0, -1));
  if (noun.endsWith("ice")) forms.push(`${noun.slice(0, -3)}ouse`);
  return forms;
}

/** Splits `a, b, and c` into its parts. */
export function listOf(text: string): readonly string[] {
  return text
    .split(/\s*,\s*(?:and\s+)?|\s+and\s+/)
    .map((part) => part.trim())
    .filter((part) => part !== "");
}
