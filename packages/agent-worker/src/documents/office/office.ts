/**
 * Reads the documents of Microsoft Office and LibreOffice. An archive's parts tell what it is,
 * because its name and its first bytes may not.
 */
import type { CellForm, Section } from "../section.ts";
import { Unreadable } from "../unreadable.ts";
import { readWorkbook } from "./excel.ts";
import { readOpenDocument } from "./open-document.ts";
import { Part } from "./part.ts";
import { readSlides } from "./powerpoint.ts";
import { readWord } from "./word.ts";
import { xmlParts } from "./zip-parts.ts";

/** The readers of Microsoft's formats, by the root element of the main part. */
const READERS = new Map<string, (main: Part, form: CellForm) => readonly Section[]>([
  ["workbook", readWorkbook],
  ["p:presentation", readSlides],
  ["w:document", readWord],
]);

export async function readOffice(bytes: Uint8Array, form: CellForm): Promise<readonly Section[]> {
  const parts = await xmlParts(bytes);
  // The main part may have any path. The archive's own relationships, `_rels/.rels`, lead to it.
  const main = new Part(parts, "").followType("officeDocument");
  const [root] = main.read({ skipped: new Set(READERS.keys()) }).children;
  const read = READERS.get(root?.name ?? "");
  if (read !== undefined) return read(main, form);
  if (parts.get("META-INF/manifest.xml")?.includes("encryption-data") === true)
    throw new Unreadable("it has a password");
  if (parts.has("content.xml")) return readOpenDocument(parts, form);
  throw new Unreadable(
    "it is a ZIP archive, and no document of Word, Excel, PowerPoint or LibreOffice",
  );
}
