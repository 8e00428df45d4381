/**
 * Reads a results table back, row by row. It tells a last row that a crash left incomplete from
 * damage that a person did.
 */
import { createReadStream, statSync } from "node:fs";
import { appendFile, open } from "node:fs/promises";
import { pipeline } from "node:stream/promises";
import { TriadError } from "@triad/protocol/words";
import { CsvError, parse } from "csv-parse";

export interface TableForm {
  /** In lower case. */
  readonly columns: readonly string[];
  readonly delimiter: string;
  readonly rowEnd: "\r\n" | "\n";
}

const NEWLINE = 0x0a;
const TASK = /^t-[0-9a-z]{26}$/;

export const refused = (out: string, why: string): TriadError =>
  new TriadError("TRIAD_USAGE", `--out ${out} ${why}`);

/**
 * Calls `take` with the cells of each complete row below the header. Bytes after `wholeBytes` are
 * the start of one row that a crash left incomplete. Throws TRIAD_USAGE if they can't be that.
 */
export async function readRows(
  out: string,
  { columns, delimiter, rowEnd }: TableForm,
  take: (cells: readonly string[]) => void,
): Promise<{ readonly wholeBytes: number }> {
  const { size } = statSync(out);
  let [wholeBytes, rows, last] = [0, 0, NEWLINE];
  let held: readonly string[] | undefined;
  const parser = parse({
    delimiter,
    bom: true,
    record_delimiter: ["\r\n", "\n"],
    relax_column_count: true,
    relax_quotes: true,
    on_record: (cells: readonly string[], { bytes }) => {
      // The last row may lack its line ending, so it is held back until it is known to be complete.
      if (bytes === size) held = cells;
      else wholeBytes = bytes;
      if (rows++ > 0 && held === undefined && cells.some((cell) => cell !== "")) take(cells);
      return null;
    },
  });
  parser.resume();
  const checked = async function* (
    source: AsyncIterable<Buffer>,
  ): AsyncGenerator<Buffer, void, undefined> {
    const decoder = new TextDecoder("utf-8", { fatal: true });
    for await (const chunk of source) {
      last = chunk.at(-1) ?? last;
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
    await pipeline(createReadStream(out), checked, parser);
  } catch (cause) {
    if (!(cause instanceof CsvError)) throw cause;
    if (cause.code !== "CSV_QUOTE_NOT_CLOSED" || (await hasRowsAfter(out, wholeBytes, delimiter)))
      throw refused(out, `can't be read after row ${rows}: ${cause.message}`);
  }
  if (held === undefined) return { wholeBytes };
  const isHeader = rows === 1;
  const isWhole =
    last === NEWLINE ||
    isHeader ||
    (held.length === columns.length && columns.at(-1) === "task" && TASK.test(held.at(-1) ?? ""));
  if (!isWhole) return { wholeBytes };
  if (!isHeader && held.some((cell) => cell !== "")) take(held);
  if (last === NEWLINE) return { wholeBytes: size };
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
