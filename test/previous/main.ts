/**
 * `scripts/test previous`: runs random programs on the previous release and on this checkout, and
 * fails if they see different things. CONTRIBUTING.md describes the variables.
 */
import { type Correction, compareRuns, type Runs } from "./compare.ts";
import { CORRECTIONS } from "./corrections.ts";
import { generatePrograms } from "./generate.ts";
import { formatDifference, formatObservation, summarize } from "./report.ts";
import { listUndocumented, readPreviousRelease } from "./upgrading.ts";
import { CHECKOUT, Version } from "./version.ts";

const DEFAULT_COUNT = 500;
/** Further differences get one line each. */
const FULL_REPORTS = 3;

const print = (text: string): void => void process.stdout.write(`${text}\n`);

function readNumber(variable: string): number | undefined {
  const text = process.env[variable];
  if (text === undefined) return undefined;
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`${variable} must be a positive whole number`);
  return Number(text);
}

function printTraces({ program, ...traces }: Runs): void {
  for (const [side, trace] of Object.entries(traces)) {
    print(`SEED=${program.seed}, defaults ${program.defaults}, ${side}:`);
    print(trace.map(formatObservation).join("\n"));
  }
}

async function main(): Promise<boolean> {
  const release = readPreviousRelease();
  const { FROM = release.commit, TO = CHECKOUT, TRACE } = process.env;
  const seed = readNumber("SEED");
  const count = readNumber("COUNT") ?? (seed === undefined ? DEFAULT_COUNT : 1);
  const known = FROM === release.commit && TO === CHECKOUT ? CORRECTIONS : [];
  const uses = new Map<Correction, number>();
  let differences = 0;

  using older = new Version(FROM);
  using newer = new Version(TO);
  for (const program of generatePrograms(seed ?? 1, count, await older.listDefaults())) {
    const [before, after] = await Promise.all([older.run(program), newer.run(program)]);
    const runs: Runs = { program, before, after };
    if (TRACE === "1") printTraces(runs);
    const { difference, corrections } = compareRuns(runs, known);
    for (const correction of corrections) uses.set(correction, (uses.get(correction) ?? 0) + 1);
    if (difference === undefined) continue;
    print((++differences <= FULL_REPORTS ? formatDifference : summarize)(difference, runs));
  }

  for (const one of known) print(`Corrected in ${uses.get(one) ?? 0} runs: ${one.name}`);
  const undocumented = listUndocumented(known, release);
  for (const { name, upgrading } of undocumented)
    print(`"${name}" needs one line under "From ${release.version}" in Upgrading: ${upgrading}`);
  print(`${differences} of ${2 * count} runs differ between ${FROM} and ${TO}.`);
  if (differences > 0) print("Set SEED to repeat one program, and TRACE=1 to see all that it saw.");
  return differences === 0 && undocumented.length === 0;
}

process.exitCode = (await main()) ? 0 : 1;
