/** Texts in the encodings that spreadsheets and shells write. */
import fc from "fast-check";
import iconv from "iconv-lite";
import { expect, test } from "vitest";
import { decodeText } from "../../src/files/decode-text.ts";
import {
  FileReadings,
  type FileSource,
  pageAt,
  type TextReading,
} from "../../src/files/file-readings.ts";
import { findPageEncoding, pageOf } from "../../src/files/text-page.ts";

const TABLE = "name;owes\r\nMüller;4711 €\r\n";
const GERMAN =
  "Name;Frage\r\nMüller;Können Sie die Größe meiner Bestellung ändern? Schöne Grüße aus Köln\r\n";
const RUSSIAN = "имя;город;сумма\r\nИванов;Москва;4711\r\nПетрова;Новосибирск;12\r\n";
const POLISH =
  "imię;miasto;uwagi\r\nMichał;Białystok;zapłacił połowę należności\r\nMałgorzata;Łódź;prosi o przesłanie książki\r\n";
const JAPANESE = "名前,住所\r\n山田太郎,東京都に住んでいます\r\n";

test.each([
  ["utf-8", false],
  ["utf-8", true],
  ["utf-16le", true],
  ["utf-16le", false],
  ["utf-16be", true],
  ["utf-32le", true],
])("%s is read, and is no guess (byte-order mark: %s)", (encoding, addBOM) => {
  expect(decodeText(iconv.encode(TABLE, encoding, { addBOM }))).toMatchObject({
    text: TABLE,
    isGuess: false,
  });
});

test.each(["", "name;owes\n"])("ASCII is no guess: %j", (text) => {
  expect(decodeText(Buffer.from(text))).toEqual({ text, encoding: "utf-8", isGuess: false });
});

test.each([
  ["Windows-1252", GERMAN],
  ["Windows-1251", RUSSIAN],
  ["Windows-1250", POLISH],
  ["CP932", JAPANESE],
])("%s is read, and named as a guess", (encoding, text) => {
  expect(decodeText(iconv.encode(text, encoding))).toEqual({ text, encoding, isGuess: true });
});

test("a named encoding replaces the detection", () => {
  expect(decodeText(iconv.encode(GERMAN, "macintosh"), "macintosh")).toMatchObject({
    text: GERMAN,
    isGuess: false,
  });
});

test("binary data is no text", () => {
  for (const bytes of [
    Uint8Array.from({ length: 999 }, (_, i) => (i * 37) % 256),
    new Uint8Array(100),
  ])
    expect(decodeText(bytes)).toBeUndefined();
});

test("the pages of a text have each character once", () => {
  const texts = fc.string({
    unit: fc.constantFrom("a", "ü", "€", "😀", "\n", "\u0a00", "\u0100"),
    maxLength: 200,
    size: "max",
  });
  const encodings = fc.constantFrom("utf-8", "utf-16le", "utf-16be", "utf-32le", "utf-32be");
  fc.assert(
    fc.property(texts, encodings, fc.integer({ min: 8, max: 40 }), (rest, written, bytesMax) => {
      const text = TABLE + rest;
      const bytes = iconv.encode(text, written, { addBOM: true });
      const { encoding = "" } = findPageEncoding(bytes) ?? {};
      let read = "";
      for (let from: number | undefined = 0; from !== undefined; ) {
        const page = pageOf(bytes.subarray(from), encoding, from, bytesMax);
        read += page.text;
        from = page.next;
      }
      expect(read).toBe(text);
    }),
  );
});

test("a page names its code page if the file begins with ASCII", async () => {
  const head = "name;city\r\n".repeat(20);
  const file = iconv.encode(head + RUSSIAN, "windows-1251");
  const source: FileSource = {
    conversation: "c",
    part: async (_id, from) => ({
      bytes: file.subarray(from, from + head.length),
      type: "text/plain",
      total: file.length,
    }),
    bytes: () => expect.unreachable(),
    convert: () => expect.unreachable(),
    warn: () => expect.unreachable(),
  };
  const reading = (await new FileReadings().of(source, "f", true)) as TextReading;
  expect(reading.note).toBeUndefined();
  expect(await pageAt(source, "f", reading, head.length, 100)).toEqual({
    text: RUSSIAN,
    note: expect.stringContaining("read as Windows-1251"),
  });
});
