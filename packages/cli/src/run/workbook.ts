/** Reads tasks from the sheet of a workbook that has a column `input`. Each task has the number of its row. */
import { TriadError } from "@triad/protocol/words";
import { parse } from "csv-parse/sync";
import { findHeaderRow, noHeaderError, TableReader, type TableRow } from "./table.ts";

export interface Sheet {
  readonly name?: string;
  /** CSV with one record for each row, also for an empty one. */
  readonly text: string;
  readonly isHidden?: boolean;
  readonly notes?: readonly string[];
}

/** The notes of a sheet that say why its tasks may differ from what the user sees. */
const LAYOUT_NOTE = /^\[((?:hidden rows|merged cells).*)\]$/;
const NOTE_LENGTH_MAX = 200;

/**
 * Undefined unless the file is a ZIP archive, the container of .xlsx and .ods.
 * @throws TriadError TRIAD_USAGE
 */
export async function readSheets(
  name: string,
  file: Uint8Array,
): Promise<readonly Sheet[] | undefined> {
  if (Buffer.from(file.subarray(0, 4)).toString("latin1") !== "PK\x03\x04") return undefined;
  const { readSections, whyUnreadable } = await import("@triad/agent-worker/documents");
  const sections = await readSections("office", file, "plain").catch((cause: unknown) => {
    const message = `${name} can't be read, because ${whyUnreadable(cause)}`;
    throw new TriadError("TRIAD_USAGE", message, undefined, { cause });
  });
  const sheets = sections.filter(({ kind }) => kind === "Sheet");
  if (sheets.length === 0)
    throw new TriadError("TRIAD_USAGE", `${name} is a document without sheets, not a workbook`);
  return sheets;
}

/** @throws TriadError TRIAD_USAGE unless exactly one visible sheet has tasks */
export function readWorkbook(
  name: string,
  sheets: readonly Sheet[],
  fields: readonly string[],
): { readonly rows: readonly TableRow[]; readonly notes: readonly string[] } {
  const visible = sheets.filter(({ isHidden, text }) => !isHidden && text.trim() !== "");
  const tables = visible.flatMap((sheet) => {
    const records = parse(sheet.text, { relax_column_count: true, record_delimiter: "\n" });
    const headerIndex = findHeaderRow(records);
    return headerIndex === undefined ? [] : [{ sheet, records, headerIndex }];
  });
  const [table, ...others] = tables;
  if (table === undefined) throw noHeaderError(name, visible[0]?.text ?? "");
  if (others.length > 0)
    throw new TriadError(
      "TRIAD_USAGE",
      `${name} has tasks in several sheets (${tables.map(({ sheet }) => sheet.name).join(", ")}): hide all but one of them`,
    );

  const { sheet, records, headerIndex } = table;
  const reader = new TableReader(name, "row", fields);
  for (const [index, cells] of records.entries())
    if (index >= headerIndex)
      reader.add(
        index + 1,
        cells.map((cell) => cell.trim()),
      );
  const notes = (sheet.notes ?? [])
    .flatMap((note) => LAYOUT_NOTE.exec(note)?.[1]?.slice(0, NOTE_LENGTH_MAX) ?? [])
    .map(
      (layout) => `every row of ${name} runs with only its own cells, although it has ${layout}`,
    );
  return { rows: reader.rows, notes };
}
