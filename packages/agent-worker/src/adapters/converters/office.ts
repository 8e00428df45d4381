/**
 * Reads the documents of Microsoft Office and LibreOffice. An archive's parts tell what it is,
 * because its name and its first bytes may not.
 */
import { posix } from "node:path";
import { stringify } from "csv-stringify/sync";
import type { Section } from "./section.ts";
import { Unreadable } from "./unreadable.ts";
import { attributesOf, cellsWithoutValue, xmlSections } from "./xml-text.ts";
import { xmlParts } from "./zip-parts.ts";

type Parts = ReadonlyMap<string, Buffer>;

export async function officeSections(bytes: Uint8Array): Promise<readonly Section[]> {
  const parts = await xmlParts(bytes);
  if (parts.has("xl/workbook.xml")) return sheetsOf(bytes, parts);
  if (parts.has("ppt/presentation.xml")) return slidesOf(parts);
  const main = [...parts.keys()].find((path) => /^word\/document\d*\.xml$/.test(path));
  if (main !== undefined) return wordSections(main, parts);
  if (parts.get("META-INF/manifest.xml")?.includes("encryption-data") === true)
    throw new Unreadable("it has a password");
  if (parts.has("content.xml")) return xmlSections(parts.get("content.xml"));
  throw new Unreadable(
    "it is a ZIP archive, and no document of Word, Excel, PowerPoint or LibreOffice",
  );
}

const textOf = (xml: Buffer | undefined): string =>
  xmlSections(xml)
    .map(({ text }) => text)
    .join("")
    .trim();

function wordSections(main: string, parts: Parts): readonly Section[] {
  const more = ["header", "footer", "footnotes", "endnotes", "comments"].flatMap((kind) => {
    const texts = [...parts].flatMap(([path, xml]) =>
      new RegExp(`^word/${kind}\\d*\\.xml$`).test(path) ? textOf(xml) || [] : [],
    );
    return texts.length === 0
      ? []
      : [
          {
            text: `# ${kind[0]?.toUpperCase()}${kind.slice(1)}\n${[...new Set(texts)].join("\n")}`,
          },
        ];
  });
  return [{ text: textOf(parts.get(main)) }, ...more];
}

/** The paths that a part refers to, by the ids of the references. */
function linksOf(path: string, parts: Parts): ReadonlyMap<string, string> {
  const { dir, base } = posix.parse(path);
  const links = attributesOf(parts.get(`${dir}/_rels/${base}.rels`), "Relationship");
  return new Map(
    links.map(({ Id = "", Target = "" }) => [Id, posix.resolve("/", dir, Target).slice(1)]),
  );
}

/** In the order of the presentation, which the names of the parts don't have. */
function slidesOf(parts: Parts): readonly Section[] {
  const links = linksOf("ppt/presentation.xml", parts);
  return attributesOf(parts.get("ppt/presentation.xml"), "p:sldId").map((slide, i) => {
    const path = links.get(slide["r:id"] ?? "") ?? "";
    const notes = textOf(
      parts.get(
        [...linksOf(path, parts).values()].find((link) => link.includes("notesSlide")) ?? "",
      ),
    );
    return {
      kind: "Slide",
      name: String(i + 1),
      text: textOf(parts.get(path)) + (notes === "" ? "" : `\nNotes: ${notes}`),
    };
  });
}

async function sheetsOf(bytes: Uint8Array, parts: Parts): Promise<readonly Section[]> {
  const { default: readSheets } = await import("read-excel-file/node");
  const sheets = await readSheets(Buffer.from(bytes), { trim: false });
  const links = linksOf("xl/workbook.xml", parts);
  const paths = new Map(
    attributesOf(parts.get("xl/workbook.xml"), "sheet").map((one) => [
      one["name"],
      links.get(one["r:id"] ?? ""),
    ]),
  );
  return sheets.map(({ sheet, data }) => {
    const rows = data.map((row) => row.map(cellOf));
    for (const { row, column, text } of cellsWithoutValue(parts.get(paths.get(sheet) ?? ""))) {
      while (rows.length <= row) rows.push([]);
      (rows[row] as string[])[column] = text;
    }
    return { kind: "Sheet", name: sheet, text: stringify(rows) };
  });
}

const DAY_MS = 86_400_000;
/** Excel counts days from here. A time without a day lies before the first one. */
const FIRST_DAY_MS = Date.UTC(1899, 11, 31);

function cellOf(cell: unknown): string {
  // Excel shows 15 digits. Further ones are the noise of binary fractions.
  if (typeof cell === "number")
    return String(Number.isInteger(cell) ? cell : Number(cell.toPrecision(15)));
  if (!(cell instanceof Date)) return String(cell ?? "");
  const ms = Math.round(cell.getTime() / 1_000) * 1_000;
  const [day = "", time = ""] = new Date(ms).toISOString().slice(0, -5).split("T");
  if (ms < FIRST_DAY_MS) return time;
  return ms % DAY_MS === 0 ? day : `${day} ${time}`;
}
