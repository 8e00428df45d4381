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

export async function readOffice(bytes: Uint8Array, form: CellForm): Promise<readonly Section[]> {
  const parts = await xmlParts(bytes);
  if (parts.has("xl/workbook.xml")) return readWorkbook(new Part(parts, "xl/workbook.xml"), form);
  if (parts.has("ppt/presentation.xml")) return readSlides(new Part(parts, "ppt/presentation.xml"));
  const main = [...parts.keys()].find((path) => /^word\/document\d*\.xml$/.test(path));
  if (main !== undefined) return readWord(parts, main);
  if (parts.get("META-INF/manifest.xml")?.includes("encryption-data") === true)
    throw new Unreadable("it has a password");
  if (parts.has("content.xml")) return readOpenDocument(parts, form);
  throw new Unreadable(
    "it is a ZIP archive, and no document of Word, Excel, PowerPoint or LibreOffice",
  );
}
