/**
 * Stores the results of `triad run`, in a file or on stdout. The file also lets a later invocation
 * resume an interrupted batch. A second file, the record (run-record.ts), has the run's identity
 * and the tasks that the cluster has accepted.
 *
 * - R1: A line that has a result is not run again, unless `fresh` or `retryFailed` removes the
 *   result, or the line was rejected and has been corrected.
 * - R2: A file that this command did not create is never written to, whatever the flags.
 * - R3: An editor may have saved the results again: a byte-order mark, other line endings and empty
 *   lines are accepted.
 */
import {
  appendFileSync,
  closeSync,
  existsSync,
  openSync,
  readSync,
  rmSync,
  statSync,
} from "node:fs";
import { takeProcessLock } from "@triad/coordinator/process-lock";
import { messageOf, TriadError } from "@triad/protocol/words";
import { writeFileAtomically } from "../files/durable-file.ts";
import type { Batch } from "./batch-file.ts";
import type { TaskReader } from "./corrected-lines.ts";
import { cutTornLine, LineAppender, readLines } from "./line-file.ts";
import { type LineResult, parseResult } from "./result.ts";
import { isTable, ResultTable } from "./result-table.ts";
import {
  hasChangedLines,
  openRecord,
  recordCorrections,
  recordFileOf,
  removeRecord,
} from "./run-record.ts";

export interface Results {
  /** The run's identity, for idempotency keys. */
  readonly run: string;
  /** The statuses of the results that previous invocations have stored, by line (R1). */
  readonly before: ReadonlyMap<number, string>;
  /** The ids of the tasks that previous invocations have submitted, by line. */
  readonly tasks: ReadonlyMap<number, string>;
  /** The ids of the rejected tasks of corrected lines, by line. */
  readonly replaced?: ReadonlyMap<number, string>;
  /** Records that the cluster has accepted this line as this task. */
  accepted(line: number, task: string): Promise<void>;
  /** Takes a result as JSON, and resolves when it is stored. */
  append(text: string): Promise<void>;
  close(): Promise<void>;
}

export function resultsOnStdout(run: string): Results {
  return {
    run,
    before: new Map(),
    tasks: new Map(),
    accepted: () => Promise.resolve(),
    append: (text) =>
      new Promise((resolve, reject) =>
        process.stdout.write(`${text}\n`, (error) => (error ? reject(error) : resolve())),
      ),
    close: () => Promise.resolve(),
  };
}

/**
 * Opens or creates a run's results. `fresh` first removes the results of an earlier run;
 * `retryFailed` removes those of lines that did not complete.
 */
export async function openResults(
  out: string,
  batch: Batch,
  fresh: boolean,
  retryFailed: boolean = false,
): Promise<Results> {
  const lock = lockRun(out);
  try {
    const { size, table, before, wholeBytes } = await readEarlierResults(out, batch);
    if (fresh) {
      rmSync(out, { force: true });
      removeRecord(out);
      before.clear();
    } else if (before.size > 0 && !existsSync(recordFileOf(out))) {
      throw new TriadError(
        "TRIAD_USAGE",
        `${out} has results, but its record ${recordFileOf(out)} is missing: choose another --out, or start over with --fresh`,
      );
    }
    const record = await openRecord(out, batch);
    if (!fresh && size > 0) cutTornLine(out, wholeBytes);
    if (retryFailed) {
      const failed = [...before].filter(([, status]) => status !== "completed");
      await removeResults(
        out,
        failed.map(([line]) => line),
        before,
        table,
      );
    }
    if (fresh || size === 0) table?.begin();
    const appender = await LineAppender.open(out, { sync: true });
    const formatResult = (result: string): string =>
      table?.row(JSON.parse(result) as LineResult) ?? result;
    return {
      run: record.run,
      before,
      tasks: record.tasks,
      replaced: record.replaced,
      accepted: record.accepted,
      append: (result) => appendResult(out, appender, formatResult(result)),
      close: async () => {
        try {
          await Promise.all([record.close(), appender.close()]);
        } finally {
          lock[Symbol.dispose]();
        }
      },
    };
  } catch (error) {
    lock[Symbol.dispose]();
    throw error;
  }
}

/**
 * Lets the run continue with the corrections of its rejected lines, and removes their results.
 * @throws TriadError TRIAD_USAGE if another line has changed
 */
export async function acceptCorrections(
  out: string,
  batch: Batch,
  client: TaskReader,
): Promise<void> {
  if (!hasChangedLines(out, batch)) return;
  using _lock = lockRun(out);
  const { size, table, before, wholeBytes } = await readEarlierResults(out, batch);
  // The record comes first, because a rejection may be known only from its result.
  const corrected = await recordCorrections(out, batch, before, client);
  if (size > 0) cutTornLine(out, wholeBytes);
  await removeResults(
    out,
    [...corrected].filter((line) => before.has(line)),
    before,
    table,
  );
}

interface EarlierResults {
  readonly size: number;
  readonly table: ResultTable | undefined;
  readonly before: Map<number, string>;
  /** Where the last complete line ends. The rest is a write that a crash has torn. */
  readonly wholeBytes: number;
}

async function readEarlierResults(out: string, batch: Batch): Promise<EarlierResults> {
  const size = checkFileAndGetSize(out);
  // Version 0.1 wrote JSON Lines whatever the file's name, and such a run can still be resumed.
  // Its first byte is `{` (0x7b).
  const table =
    isTable(out) && (size === 0 || firstBytes(out)[0] !== 0x7b)
      ? new ResultTable(out, batch)
      : undefined;
  if (size === 0) return { size, table, before: new Map(), wholeBytes: 0 };
  return { size, table, ...(await (table?.read() ?? readResults(out))) };
}

/** Removes the results of these lines from the file, and from `before`. */
async function removeResults(
  out: string,
  lines: readonly number[],
  before: Map<number, string>,
  table: ResultTable | undefined,
): Promise<void> {
  if (lines.length === 0) return;
  for (const line of lines) before.delete(line);
  if (table !== undefined) return table.keep(before);
  const keptLines: string[] = [];
  readLines(out, (text) => {
    if (before.has(parseResult(text)?.line ?? 0)) keptLines.push(`${text}\n`);
  });
  writeFileAtomically(out, keptLines.join(""), { sync: true });
}

/** A failed write ends the command. The next invocation resumes from the stored results. */
async function appendResult(out: string, appender: LineAppender, text: string): Promise<void> {
  try {
    await appender.append(text);
  } catch (cause) {
    throw new TriadError(
      "TRIAD_STORE_FAILED",
      `results can't be written to ${out}: ${messageOf(cause)}`,
      undefined,
      { cause },
    );
  }
}

/** Two runs with the same results file would write two results for every line. */
function lockRun(out: string): Disposable {
  const file = `${recordFileOf(out)}.lock`;
  try {
    return takeProcessLock(file, (pid) => {
      const who =
        pid === undefined ? "another `triad run`" : `another \`triad run\` (process ${pid})`;
      return new TriadError("TRIAD_USAGE", `${who} is writing to ${out}`);
    });
  } catch (error) {
    if (error instanceof TriadError) throw error;
    throw new TriadError(
      "TRIAD_USAGE",
      `--out ${out} can't be written: ${messageOf(error)}`,
      undefined,
      { cause: error },
    );
  }
}

function firstBytes(file: string): Uint8Array {
  const handle = openSync(file, "r");
  try {
    const bytes = new Uint8Array(4);
    return bytes.subarray(0, readSync(handle, bytes));
  } finally {
    closeSync(handle);
  }
}

/**
 * R3: an editor may drop the last newline. Without it, a complete result would be taken for a torn
 * line and removed.
 */
function endLastLine(out: string): void {
  const completeBytes = readLines(out, () => undefined);
  const { size } = statSync(out);
  if (completeBytes === size) return;
  const handle = openSync(out, "r");
  const rest = Buffer.alloc(size - completeBytes);
  try {
    readSync(handle, rest, 0, rest.length, completeBytes);
  } finally {
    closeSync(handle);
  }
  if (parseResult(rest.toString("utf8")) !== undefined) appendFileSync(out, "\n");
}

/** 0 if the file does not exist. Throws TRIAD_USAGE if it can't be a results file. */
function checkFileAndGetSize(out: string): number {
  const stats = statSync(out, { throwIfNoEntry: false });
  if (stats === undefined) return 0;
  if (!stats.isFile()) throw new TriadError("TRIAD_USAGE", `--out ${out} is not a file`);
  // Results are appended as UTF-8. In UTF-16, their first character has a null byte.
  if (firstBytes(out).includes(0))
    throw new TriadError(
      "TRIAD_USAGE",
      `--out ${out} is UTF-16: save it again as UTF-8, then run the same command again`,
    );
  return stats.size;
}

/** Reads the earlier results. Throws if the file is not a results file of this command (R2). */
function readResults(out: string): { before: Map<number, string>; wholeBytes: number } {
  const before = new Map<number, string>();
  endLastLine(out);
  const wholeBytes = readLines(out, (text, line) => {
    if (text.trim() === "") return; // R3; trim() removes the byte-order mark too
    const result = parseResult(text);
    if (result === undefined)
      throw new TriadError(
        "TRIAD_USAGE",
        `line ${line} of --out ${out} is not a result of triad run: choose another file`,
      );
    if (!before.has(result.line)) before.set(result.line, result.status);
  });
  if (wholeBytes === 0 && !existsSync(recordFileOf(out)))
    throw new TriadError(
      "TRIAD_USAGE",
      `--out ${out} is not a results file of triad run: choose another file`,
    );
  return { before, wholeBytes };
}
