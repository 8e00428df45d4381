/**
 * Reads the CSV or TSV results of `triad run` when the run is resumed. A last row that a crash left
 * incomplete (a torn write) is skipped. Other damage, as from editing by hand, is an error.
 */
import { createReadStream, statSync } from "node:fs";
import { appendFile, open } from "node:fs/promises";
import { pipeline } from "node:stream/promises";
import { TriadError } from "@triad/protocol/words";
import { CsvError, parse } from "csv-parse";

export interface ResultTableFormat {
  /** In lower case. */
  readonly columns: readonly string[];
  readonly delimiter: string;
  readonly rowEnd: "\r\n" | "\n";
}

const NEWLINE = 0x0a;
const TASK_ID = /^t-[0-9a-z]{26}$/;

export const refused = (out: string, why: string): TriadError =>
  new TriadError("TRIAD_USAGE", `--out ${out} ${why}`);

/**
 * Calls `onRow` with the cells of each complete row below the header, and repairs the file: if the
 * last row is complete but has no line ending, one is appended, so that further rows can follow.
 * @param out the path of the results file
 * @returns `wholeBytes`, the length of the complete rows. The caller truncates the file to it
 * @throws TriadError TRIAD_USAGE if a torn write can't explain the damage
 */
export async function readAndRepairRows(
  out: string,
  { columns, delimiter, rowEnd }: ResultTableFormat,
  onRow: (cells: readonly string[]) => void,
): Promise<{ readonly wholeBytes: number }> {
  const { size } = statSync(out);
  let [wholeBytes, rowCount, lastByte] = [0, 0, NEWLINE];
  let lastRow: readonly string[] | undefined;
  const parser = parse({
    delimiter,
    bom: true,
    record_delimiter: ["\r\n", "\n"],
    relax_column_count: true,
    relax_quotes: true,
    on_record: (cells: readonly string[], { bytes }) => {
      // The last row may lack its line ending, so it is held back until it is known to be complete.
      if (bytes === size) lastRow = cells;
      else wholeBytes = bytes;
      if (rowCount++ > 0 && lastRow === undefined && cells.some((cell) => cell !== ""))
        onRow(cells);
      return null;
    },
  });
  parser.resume();
  const validateUtf8 = async function* (
    source: AsyncIterable<Buffer>,
  ): AsyncGenerator<Buffer, void, undefined> {
    const decoder = new TextDecoder("utf-8", { fatal: true });
    for await (const chunk of source) {
      lastByte = chunk.at(-1) ?? lastByte;
      try {
        decoder.decode(chunk, { stream: true });
      } catch {
        throw refused(
          out,
          "is not UTF-8: save it again as CSV UTF-8, then run the same command again",
        );
      }
      yield chunk;
    }
  };
  try {
    await pipeline(createReadStream(out), validateUtf8, parser);
  } catch (cause) {
    if (!(cause instanceof CsvError)) throw cause;
    // A torn write may end inside a quoted cell.
    if (cause.code !== "CSV_QUOTE_NOT_CLOSED" || (await hasRowsAfter(out, wholeBytes, delimiter)))
      throw refused(out, `can't be read after row ${rowCount}: ${cause.message}`);
  }
  if (lastRow === undefined) return { wholeBytes };
  const isHeader = rowCount === 1;
  // Without a line ending, a row is known to be complete only if its last column has a full task
  // id.
  const isComplete =
    lastByte === NEWLINE ||
    isHeader ||
    (lastRow.length === columns.length &&
      columns.at(-1) === "task" &&
      TASK_ID.test(lastRow.at(-1) ?? ""));
  if (!isComplete) return { wholeBytes };
  if (!isHeader && lastRow.some((cell) => cell !== "")) onRow(lastRow);
  if (lastByte === NEWLINE) return { wholeBytes: size };
  await appendFile(out, rowEnd); // an editor dropped the last line ending
  return { wholeBytes: size + rowEnd.length };
}

/**
 * Whether more than the start of one row follows. Then a quote is missing earlier in the file, and
 * the rest must not be cut off.
 */
async function hasRowsAfter(out: string, start: number, delimiter: string): Promise<boolean> {
  const handle = await open(out);
  try {
    const rest = Buffer.alloc(statSync(out).size - start);
    await handle.read(rest, 0, rest.length, start);
    const text = rest.toString("utf8");
    // A row begins with its line number, which may be quoted.
    return text
      .split("\n")
      .some(
        (line, index) =>
          index > 0 &&
          /^"?\d+"?$/.test(line.split(delimiter, 1)[0] ?? "") &&
          line.includes(delimiter),
      );
  } finally {
    await handle.close();
  }
}
