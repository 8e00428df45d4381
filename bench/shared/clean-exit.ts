/**
 * Lets no process and no data outlive a benchmark. Its cluster runs detached, and gets no signal.
 */
import { randomUUID } from "node:crypto";
import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { marked, strike } from "@triad/testkit";

const MARK_VARIABLE = "BENCH_RUN";
const INTERRUPTED = 130;

/** Call this before anything is started. Processes are found only on Linux. */
export function cleanUpAtExit(): void {
  const mark = randomUUID();
  const folder = mkdtempSync(join(tmpdir(), "bench-"));
  // Under root, PostgreSQL runs as another user, who must reach its data below this folder.
  chmodSync(folder, 0o711);
  Object.assign(process.env, { [MARK_VARIABLE]: mark, TMPDIR: folder });
  // All of this is synchronous, so neither the benchmark nor a second signal gets in between.
  process.on("exit", () => {
    const findProcesses = (): readonly number[] => marked(mark, MARK_VARIABLE);
    for (let left = findProcesses(); left.length > 0; left = findProcesses())
      for (const pid of left) strike(pid, "SIGKILL");
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  });
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"])
    process.on(signal, () => process.exit(INTERRUPTED));
}
