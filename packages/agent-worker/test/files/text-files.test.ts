/** Texts in the encodings that spreadsheets and shells write. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { detectTextEncoding } from "../../src/files/text-encoding.ts";
import { pageOf } from "../../src/files/text-page.ts";

const TABLE = "name;owes\r\nMüller;4711 €\r\n";
const utf16 = (text: string): Buffer => Buffer.from(text, "utf16le");

/** In a code page with one byte for each character. */
function inCodePage(text: string, encoding: string): Buffer {
  const all = new TextDecoder(encoding).decode(Uint8Array.from({ length: 256 }, (_, byte) => byte));
  return Buffer.from([...text].map((character) => all.indexOf(character)));
}

const RUSSIAN = "имя;город;сумма\r\nИванов;Москва;4711\r\nПетрова;Новосибирск;12\r\n";
const POLISH =
  "imię;miasto;uwagi\r\nMichał;Białystok;zapłacił połowę należności\r\nMałgorzata;Łódź;prosi o przesłanie książki\r\n";

test.each([
  ["UTF-8 with a mark", Buffer.from(`\ufeff${TABLE}`), TABLE],
  ["UTF-16", utf16(`\ufeff${TABLE}`), TABLE],
  ["UTF-16 without a mark", utf16(TABLE), TABLE],
  ["UTF-16 with the high byte first", utf16(`\ufeff${TABLE}`).swap16(), TABLE],
  ["Windows-1252", inCodePage(TABLE, "windows-1252"), TABLE],
  ["Windows-1252 with a letter at its end", inCodePage("Café", "windows-1252"), "Café"],
  ["Mac Roman with its line ends", inCodePage("Ort\rKöln\r", "macintosh"), "Ort\rKöln\r"],
  ["Windows-1252 with such line ends", inCodePage("Ort\rKöln\r", "windows-1252"), "Ort\rKöln\r"],
  ["Windows-1251", inCodePage(RUSSIAN, "windows-1251"), RUSSIAN],
  ["Windows-1250", inCodePage(POLISH, "windows-1250"), POLISH],
  [
    "UTF-8 with a broken byte",
    Buffer.concat([Buffer.from(TABLE), Buffer.from([0xff, 10])]),
    `${TABLE}\ufffd\n`,
  ],
  ["a table with a stray zero", Buffer.from(`${TABLE}\0`), `${TABLE}\0`],
  ["a log with colours", Buffer.from("\x1b[31mfailed\x1b[0m\n"), "\x1b[31mfailed\x1b[0m\n"],
])("%s is read", async (_name, bytes, text) => {
  expect(pageOf(bytes, (await detectTextEncoding(bytes)) ?? "", 0, 1_000)).toEqual({ text });
});

test.each([
  ["windows-1252", "Muñoz;Málaga\nPeña;A Coruña"],
  ["windows-1252", "Lefèvre;Nîmes\nHélène;Orléans"],
  ["windows-1252", "Smith;£5\nO’Neil;20 m² at 5 °C"],
  ["windows-1252", "Þórður;Reykjavík\nGuðrún;Ísafjörður"],
  ["windows-1250", "Dvořák;Plzeň\nČerný;České Budějovice"],
  ["macintosh", "Müller;Köln\nWeiß;5 €"],
  ["macintosh", "Lefèvre;Nîmes\nMuñoz;Málaga"],
  ["windows-1250", "Woźniak;Łódź\nKuźma;Świnoujście"],
  ["windows-1251", "Шевченко;Київ\nБойко;Львів"],
  ["windows-1253", "Παπαδόπουλος;Αθήνα\nΝικολάου;Άρτα"],
  ["windows-1254", "Yılmaz;İzmir\nŞahin;Muğla"],
  ["windows-1257", "Kazlauskienė;Klaipėda\nPetrauskas;Šiauliai"],
])("a list of names in %s is recognized: %j", async (encoding, rows) => {
  expect(
    await detectTextEncoding(inCodePage(`name;city\n${`${rows}\n`.repeat(15)}`, encoding)),
  ).toBe(encoding);
});

test("binary data is no text", async () => {
  for (const bytes of [
    Uint8Array.from({ length: 999 }, (_, i) => (i * 37) % 256),
    new Uint8Array(100),
  ])
    expect(await detectTextEncoding(bytes)).toBeUndefined();
});

test("the pages of a text have each character once", () => {
  const texts = fc.string({
    unit: fc.constantFrom("a", "ü", "€", "😀", "\n", "\u0a00", "\u0100"),
    maxLength: 200,
    size: "max",
  });
  fc.assert(
    fc.property(texts, fc.boolean(), fc.integer({ min: 8, max: 40 }), (text, isWide, bytesMax) => {
      const bytes = isWide ? utf16(text) : Buffer.from(text);
      let read = "";
      for (let from: number | undefined = 0; from !== undefined; ) {
        const page = pageOf(bytes.subarray(from), isWide ? "utf-16le" : "utf-8", from, bytesMax);
        read += page.text;
        from = page.next;
      }
      expect(read).toBe(text);
    }),
  );
});
