/**
 * `triad run FILE`: runs a batch of tasks from JSON lines or a table, and writes one result per
 * line. Every line is checked before the first one is submitted. The first Ctrl-C stops submitting
 * and waits for running tasks; the second one exits at once.
 *
 * An interrupted batch resumes in two ways. Lines that have a result in `--out` are skipped
 * (`counts.before`). The others are submitted with the same idempotency key as before, so the
 * cluster returns a task that already exists (`counts.earlier`).
 */
import { readFileSync, realpathSync, statSync } from "node:fs";
import { resolve } from "node:path";
import type { TriadClient } from "@triad/client";
import { messageOf, plural, TriadError, withoutEchoes } from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import { watchAwaitedPeople } from "../../run/awaited-people.ts";
import { BATCH_BYTES_MAX, type Batch, PROBLEMS_SHOWN_MAX } from "../../run/batch-file.ts";
import { type BatchProgress, batchProgress, countDone } from "../../run/batch-progress.ts";
import { type BatchCounts, type BatchOptions, BatchRunner } from "../../run/batch-runner.ts";
import { checkBatch } from "../../run/checked-batch.ts";
import { chooseStdoutRunId } from "../../run/earlier-run.ts";
import {
  acceptCorrections,
  openResults,
  type Results,
  resultsOnStdout,
} from "../../run/result-file.ts";
import { isTable } from "../../run/result-table.ts";
import { restoreLineNumbers } from "../../run/run-record.ts";
import { parseIntegerInRange } from "../../settings/values.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { json, note, shown } from "../../terminal/output.ts";

/** Each line in progress holds a request open at the cluster. */
const CONCURRENCY_MAX = 1_024;
const CONCURRENCY_DEFAULT = 32;
/** A batch may run unattended for hours, so it must survive a restart of the whole cluster. */
const RECONNECT_OPTIONS = { unreachableMs: 60_000, retryMs: 60_000 } as const;

export interface RunFlags extends ClusterFlags {
  readonly concurrency?: string;
  readonly encoding?: string;
  readonly out?: string;
  readonly fresh?: boolean;
  readonly retryFailed?: boolean;
  readonly json?: boolean;
}

export async function runRun(file: string, flags: RunFlags): Promise<number> {
  const concurrency = parseIntegerInRange(
    flags.concurrency ?? String(CONCURRENCY_DEFAULT),
    1,
    CONCURRENCY_MAX,
  );
  if (!concurrency.ok) throw new TriadError("TRIAD_USAGE", `--concurrency ${concurrency.problem}`);
  const out = flags.out === undefined ? undefined : resolve(flags.out);
  if (flags.out === "") throw new TriadError("TRIAD_USAGE", "--out must be a path");
  if (out !== undefined && sameFile(file, out))
    throw new TriadError("TRIAD_USAGE", "--out is the input itself: choose another file");
  if (out !== undefined) isTable(out); // throws if it is a workbook
  const retryFailed = flags.retryFailed === true;
  if (retryFailed && (out === undefined || flags.fresh === true))
    throw new TriadError(
      "TRIAD_USAGE",
      "--retry-failed requires --out and can't be combined with --fresh",
    );
  const name = file === "-" ? "stdin" : file;
  const inputBatch = await checkBatch(name, await readInput(file), flags.encoding);
  for (const warning of inputBatch.notes) note(shown(`warning: ${warning}`));
  if (inputBatch.sameId !== undefined) note(shown(`warning: ${inputBatch.sameId}; both run`));
  for (const warning of inputBatch.warnings.slice(0, PROBLEMS_SHOWN_MAX))
    note(shown(`warning: ${warning}; it runs as a task`));
  if (inputBatch.warnings.length > PROBLEMS_SHOWN_MAX)
    note(`warning: ${inputBatch.warnings.length} rows in total may not be tasks`);
  const client = await connectCluster(flags, RECONNECT_OPTIONS);
  const resumes = out !== undefined && flags.fresh !== true;
  if (resumes) await acceptCorrections(out, inputBatch, client);
  // A line's idempotency key contains its number, so a resumed batch must keep the old numbers.
  const batch = resumes ? restoreLineNumbers(out, inputBatch) : inputBatch;
  const results =
    out === undefined
      ? resultsOnStdout(await chooseStdoutRunId(batch, client, flags.fresh === true))
      : await openResults(out, batch, flags.fresh === true, retryFailed);
  const startedAt = performance.now();
  try {
    const counts = await runWithProgress(batch, client, results, {
      concurrency: concurrency.value,
      retryFailed,
    });
    return report(counts, results, {
      name,
      out: flags.out,
      json: flags.json === true,
      ms: performance.now() - startedAt,
    });
  } finally {
    await results.close();
  }
}

async function readInput(file: string): Promise<Uint8Array> {
  const tooLarge = (): TriadError =>
    new TriadError(
      "TRIAD_USAGE",
      `the input is larger than ${BATCH_BYTES_MAX / 1024 / 1024} MiB: split it into several files`,
    );
  if (file === "-") {
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > BATCH_BYTES_MAX) throw tooLarge();
      chunks.push(chunk);
    }
    return Buffer.concat(chunks);
  }
  try {
    if (statSync(file).size > BATCH_BYTES_MAX) throw tooLarge();
    return readFileSync(file);
  } catch (cause) {
    if (cause instanceof TriadError) throw cause;
    throw new TriadError("TRIAD_USAGE", `${file} can't be read: ${messageOf(cause)}`, undefined, {
      cause,
    });
  }
}

function sameFile(file: string, out: string): boolean {
  try {
    return file !== "-" && realpathSync(file) === realpathSync(out);
  } catch {
    return false; // one of the files does not exist
  }
}

/** Runs the batch with a progress bar, and handles both Ctrl-C. */
async function runWithProgress(
  batch: Batch,
  client: TriadClient,
  results: Results,
  options: Pick<BatchOptions, "concurrency" | "retryFailed">,
): Promise<Readonly<BatchCounts>> {
  const now = (): number => performance.now();
  const progress: BatchProgress = batchProgress(process.stderr, now);
  const forceExit = new AbortController();
  const resultsWithBar: Results = {
    ...results,
    append: (text) => progress.around(() => results.append(text)),
  };
  let latest: Readonly<BatchCounts> | undefined;
  const runner = new BatchRunner(batch, client, resultsWithBar, {
    ...options,
    signal: forceExit.signal,
    now,
    startedAtMs: Date.now(),
    changed: (counts) => {
      latest = counts;
      progress.update(counts);
    },
  });
  let isStopRequested = false;
  // Under systemd, one SIGTERM can arrive twice. `withoutEchoes` drops the duplicate.
  const onSignal = withoutEchoes(() => {
    if (isStopRequested) {
      forceExit.abort();
      return;
    }
    isStopRequested = true;
    progress.note(
      `no more tasks are submitted; waiting for ${plural(latest?.running ?? 0, "running task")} (press Ctrl-C again to exit at once)`,
    );
    runner.stop();
  });
  process.on("SIGINT", onSignal).on("SIGTERM", onSignal);
  const ended = new AbortController();
  // Counts and prints the tasks that wait for a person.
  const questionWatch = {
    running: () => runner.tasks,
    counted: runner.countWaiting.bind(runner),
    say: (text: string) => progress.note(shown(text)),
  };
  void watchAwaitedPeople(client, questionWatch, ended.signal);
  try {
    return await runner.run();
  } catch (error) {
    throw addProgressToError(error, latest, batch);
  } finally {
    process.off("SIGINT", onSignal).off("SIGTERM", onSignal);
    ended.abort();
    progress.end();
  }
}

/**
 * Adds to the error how many lines have a result. A retryable error means that the cluster accepted
 * nothing for the whole retry time: it is reported as unreachable.
 */
function addProgressToError(
  error: unknown,
  counts: Readonly<BatchCounts> | undefined,
  batch: Batch,
): unknown {
  if (!(error instanceof TriadError)) return error;
  const done = counts === undefined ? 0 : countDone(counts);
  const code = error.retryable ? "TRIAD_CLUSTER_UNREACHABLE" : error.code;
  const message = `${error.message.replace(/\.$/, "")}; ${done} of ${plural(batch.lines.length, "line has", "lines have")} a result, and the same command continues from there`;
  return new TriadError(code, message, error.details, { cause: error });
}

interface ReportOptions {
  readonly name: string;
  readonly out: string | undefined;
  readonly json: boolean;
  readonly ms: number;
}

function report(
  counts: Readonly<BatchCounts>,
  results: Results,
  { name, out, json: asJson, ms }: ReportOptions,
): number {
  const skippedStatuses = [...results.before.values()];
  const completed =
    counts.completed + skippedStatuses.filter((status) => status === "completed").length;
  const refused = counts.refused + skippedStatuses.filter((status) => status === "refused").length;
  const done = countDone(counts);
  const failed = done - completed - refused;
  const remaining = counts.total - done;
  const summary = {
    file: name,
    out: out ?? null,
    lines: counts.total,
    skipped: counts.before,
    completed,
    failed,
    refused,
    left: remaining,
  };
  // Without --out the results go to stdout, and a summary there would look like one more result.
  if (asJson && out !== undefined) json({ ...summary, ms: Math.round(ms) });
  note(
    [
      `${plural(counts.total, "line")}: ${completed} completed, ${failed} failed, ${refused} refused`,
      ...(remaining === 0 ? [] : [`${remaining} left: the same command continues with them`]),
      ...(failed + refused === 0 || out === undefined
        ? []
        : [
            "the same command with --retry-failed runs the failed lines again, and you may first correct a rejected input",
          ]),
      ...(counts.before === 0 ? [] : [`${counts.before} already had a result`]),
      // Without --out, nothing else tells the user that these are results of an earlier run. They
      // may have wanted a new one.
      ...(counts.earlier === 0 || out !== undefined
        ? []
        : [
            `${plural(counts.earlier, "result comes", "results come")} from an earlier run of this input (--fresh starts new tasks)`,
          ]),
      `${(ms / 1_000).toFixed(1)} s`,
    ].join("; "),
  );
  return completed === counts.total ? EXIT.done : EXIT.failed;
}
