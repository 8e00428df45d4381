/**
 * Runs the parts of scripts/test, all of them even if some fail, and ends with a line that says how
 * many checks passed. `scripts/test lint types` runs only those two.
 */
import { randomUUID } from "node:crypto";
import { resolve } from "node:path";
import { marked, strike } from "@triad/testkit";
import {
  formatResult,
  type Part,
  type PartResult,
  RUN_VARIABLE,
  runInOwnProcess,
  timed,
} from "./part.ts";
import { PARTS } from "./parts.ts";
import { checkRelease } from "./release.ts";

const EXIT_FAILED = 1;
const EXIT_USAGE = 2;

const SLOW = "slow";
const RELEASE = "release";
const quickParts = PARTS.filter((part) => part.onRequest !== true && part.isSlow !== true);
const slowParts = PARTS.filter((part) => part.isSlow === true);
const namesOf = (parts: readonly Part[]): string => parts.map((part) => part.name).join(", ");

const USAGE = `Usage: scripts/test [${SLOW}] [PART]…
       scripts/test ${RELEASE} [PART]…

Runs the set-up, and then the named parts. Exits with 0 if all passed, with 1 if not, and with 2 after
wrong arguments. CI runs both of these:

  scripts/test        ${namesOf(quickParts)}; takes 5 to 15 minutes
  scripts/test ${SLOW}   ${namesOf(slowParts)}

\`scripts/test ${RELEASE}\` runs all parts, or the named ones, one after the other, and keeps their logs in
.release. It takes hours. If you run it again on the same commit, it skips the parts that have passed.

${PARTS.map((part) => `  ${part.name.padEnd(11)} ${part.does}`).join("\n")}

  --help      this text
`;

/** The parts that the arguments name, or a text that says what is wrong with them. */
function chosenParts(
  names: readonly string[],
  byDefault: readonly Part[],
): readonly Part[] | string {
  const unknown = names.find((name) => name !== SLOW && !PARTS.some((part) => part.name === name));
  if (unknown !== undefined)
    return `"${unknown}" is not a part of the tests; the parts are ${SLOW}, ${namesOf(PARTS)}`;
  if (names.length === 0) return byDefault;
  return PARTS.filter(
    (part) => names.includes(part.name) || (names.includes(SLOW) && slowParts.includes(part)),
  );
}

async function runParts(parts: readonly Part[], root: string): Promise<readonly PartResult[]> {
  const results: PartResult[] = [];
  const prepared = new Map(parts.map((part) => [part, part.prepare?.(root)]));
  // A failure is thrown where its part waits for it.
  void Promise.allSettled(prepared.values());
  const runHere = async (some: readonly Part[]): Promise<void> => {
    for (const part of some) {
      await prepared.get(part);
      const reason = part.leftOut?.(root);
      process.stdout.write(
        `\n== ${part.name}${reason === undefined ? "" : `: skipped, ${reason}`}\n`,
      );
      if (reason === undefined) results.push(await timed(part, root));
    }
  };
  const usual = parts.filter((part) => !part.onRequest);
  const background = usual.every((part) => part.inBackground)
    ? []
    : usual.filter((part) => part.inBackground);
  const backgroundEnded = (async () => {
    for (const part of background) {
      // Printed in one piece, so that it does not mix with the output of the other parts.
      let output = "";
      results.push(await runInOwnProcess(part, (text) => (output += text)));
      process.stdout.write(output);
    }
  })();
  // Waits for the background after a failure too, because the type check may say what is wrong.
  await runHere(usual.filter((part) => !background.includes(part))).finally(() => backgroundEnded);
  await runHere(parts.filter((part) => part.onRequest));
  return results;
}

async function main(args: readonly string[]): Promise<number> {
  if (args.includes("--help") || args.includes("-h")) {
    process.stdout.write(USAGE);
    return 0;
  }
  const isRelease = args[0] === RELEASE;
  const parts = isRelease ? chosenParts(args.slice(1), PARTS) : chosenParts(args, quickParts);
  if (typeof parts === "string") {
    process.stderr.write(`scripts/test: ${parts}\n`);
    return EXIT_USAGE;
  }

  const root = resolve(import.meta.dirname, "..", "..");
  if (isRelease) {
    const print = (line: string): void => void process.stdout.write(`${line}\n`);
    return (await checkRelease(parts, { root, run: runInOwnProcess, print })) ? 0 : EXIT_FAILED;
  }

  const results = await runParts(parts, root);
  const passed = results.reduce((sum, result) => sum + result.passed, 0);
  const failed = results.reduce((sum, result) => sum + result.failed, 0);
  process.stdout.write("\n");
  for (const result of results) process.stdout.write(`${formatResult(result)}\n`);
  process.stdout.write(`\n${passed} passed, ${failed} failed\n`);
  return failed === 0 && passed > 0 ? 0 : EXIT_FAILED;
}

/**
 * Test clusters run in their own sessions and get no signal from this one. So if the tests are
 * stopped, their clusters must be stopped too.
 */
function endAllWhenStopped(): void {
  const run = randomUUID();
  process.env[RUN_VARIABLE] = run;
  for (const [signal, exitCode] of [["SIGINT", 130] as const, ["SIGTERM", 143] as const])
    process.once(signal, () => {
      for (const pid of marked(run, RUN_VARIABLE)) strike(pid, "SIGTERM");
      process.exit(exitCode);
    });
}

endAllWhenStopped();
process.exitCode = await main(process.argv.slice(2));
