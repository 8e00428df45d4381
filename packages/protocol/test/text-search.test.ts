/** What a search of the tasks finds. */
import { expect, test } from "vitest";
import { textSearch } from "../src/words.ts";

const finds = (typed: string): boolean =>
  textSearch(typed)("t-7abc", [
    "Zoë MÜLLER, Hauptstraße 17 (c++)",
    "ΟΔΟΣ İzmir مُحَمَّد 王小明要退款 ＡＢ１ かぎ",
  ]);

test.each([
  "muller",
  "zoe\u0308",
  "STRASSE",
  "οδός",
  "izmir",
  "محمد",
  "退款 小明",
  "ab1",
  "izmir müller",
  '"zoe muller"',
  "(c++) zoe",
  "T-7a",
])("finds %s", (typed) => expect(finds(typed)).toBe(true));
test.each(["muller 7", '"muller zoe"', "muller berlin", "かき", ".* zoe"])(
  "does not find %s",
  (typed) => expect(finds(typed)).toBe(false),
);
