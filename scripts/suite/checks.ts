import type { Ran } from "./outside-project.ts";

/**
 * Runs named checks and prints each with its time, and the error if it failed. A check passes if it
 * does not throw.
 */
export class Checks {
  passed = 0;
  failed = 0;

  /** Returns true if the check passed. */
  async check(name: string, run: () => Promise<void>): Promise<boolean> {
    const start = performance.now();
    let problem: unknown;
    try {
      await run();
      this.passed++;
    } catch (error) {
      problem = error;
      this.failed++;
    }
    const seconds = ((performance.now() - start) / 1000).toFixed(1);
    process.stdout.write(`${problem === undefined ? "ok    " : "FAILED"} ${name} (${seconds} s)\n`);
    if (problem !== undefined)
      process.stdout.write(`${problem instanceof Error ? problem.message : String(problem)}\n`);
    return problem === undefined;
  }
}

export function assert(condition: boolean, what: string, ran?: Ran): asserts condition {
  if (!condition)
    throw new Error(
      ran === undefined
        ? what
        : `${what}: exit ${ran.code}\n${ran.out.slice(-2000)}\n${ran.err.slice(-2000)}`,
    );
}
