/**
 * Measures how a cluster grows, shrinks and bears overload, with agents of 50 rounds and a
 * simulated model that takes seconds. Exits with 1 if a target is missed.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { freePorts, TestCluster } from "@triad/testkit";
import { SimulatedModel } from "./agents/simulated-model.ts";
import { Jobs } from "./elastic/jobs.ts";
import {
  deletion,
  killedLeader,
  overload,
  type Row,
  scaleDown,
  scaleUp,
  type Trial,
} from "./elastic/trials.ts";
import { CLUSTER_SIZE, MISSED } from "./shared/brief.ts";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { describeMachine } from "./shared/machine.ts";

const PARTS = {
  scale: [scaleUp, scaleDown],
  deletion: [deletion],
  overload: [overload, killedLeader],
} as const;
type Part = keyof typeof PARTS;

const HELP = `bench elastic [PART…] [options]

Parts (default: all)
  scale      from 1 worker to 3 and back, and a restart
  deletion   delete a long task while another one runs
  overload   ten times the load that the cluster can carry, then kill its leader

Options
  --think SECONDS    mean time of a call of the simulated model (default: 2)
  --tasks N          tasks while workers come and go, and the first load (default: 30)
  --long N           rounds of the task that is deleted (default: 10000)
  --seconds SECONDS  how long each load is tried in the search for the best one (default: 20)
  --rounds N         the last round of a task that counts in the overload, at most 40 (default: 20)
  --json FILE        also write the table as JSON
`;

function optionsOf() {
  const number = (fallback: string) => ({ type: "string", default: fallback }) as const;
  const numbers = {
    think: number("2"),
    tasks: number("30"),
    long: number("10000"),
    seconds: number("20"),
    rounds: number("20"),
  };
  const options = { ...numbers, json: { type: "string" }, help: { type: "boolean" } } as const;
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const known = Object.keys(PARTS) as Part[];
  const unknown = positionals.find((name) => !Object.hasOwn(PARTS, name));
  if (unknown !== undefined)
    throw new Error(`unknown part "${unknown}"; choose from ${known.join(", ")}`);
  const parts = known.filter((name) => positionals.length === 0 || positionals.includes(name));
  const positive = (name: keyof typeof numbers): number => {
    const value = Number(values[name]);
    if (Number.isFinite(value) && value > 0) return value;
    throw new Error(`--${name} must be a number above 0`);
  };
  if (positive("rounds") > 40) throw new Error("--rounds must be at most 40");
  const sizes = { tasks: Math.ceil(positive("tasks")), longRounds: Math.ceil(positive("long")) };
  return {
    help: values.help,
    json: values.json,
    parts,
    ...sizes,
    lastRound: positive("rounds"),
    thinkMs: 1_000 * positive("think"),
    measureMs: 1_000 * positive("seconds"),
  };
}

async function measure(
  parts: readonly Part[],
  settings: Omit<Trial, "cluster" | "jobs" | "say">,
): Promise<readonly Row[]> {
  using model = new SimulatedModel();
  const jobs = new Jobs();
  model.script = jobs.script;
  const env = { BENCH_MODEL_URL: await model.listen(await freePorts(1)) };
  await using cluster = await TestCluster.start({
    ...CLUSTER_SIZE,
    team: join(import.meta.dirname, "teams/elastic.ts"),
    workers: 1,
    env,
  });
  const say = (line: string): void => void process.stderr.write(`${line}\n`);
  const rows: Row[] = [];
  for (const trial of parts.flatMap((name) => PARTS[name])) {
    const row = await Promise.race([trial({ ...settings, cluster, jobs, say }), model.failed]);
    say(`${row.what}: ${row.measured}`);
    rows.push(row);
  }
  return rows;
}

/** Returns the exit code. */
async function main(): Promise<number> {
  let options: ReturnType<typeof optionsOf>;
  try {
    options = optionsOf();
  } catch (error) {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n\n${HELP}`);
    return 2;
  }
  const { help, json, parts, ...settings } = options;
  if (help === true) {
    process.stdout.write(HELP);
    return 0;
  }
  cleanUpAtExit();
  const rows = await measure(parts, settings);
  const lines = rows.map(
    ({ what, target, measured, isMet }) =>
      `| ${what} | ${target} | ${measured} | ${isMet ? "yes" : "no"} |`,
  );
  process.stdout.write(
    `${["| | target | measured | met |", "| --- | --- | --- | --- |", ...lines].join("\n")}\n`,
  );
  if (json !== undefined)
    writeFileSync(
      json,
      `${JSON.stringify({ machine: describeMachine(), settings, rows }, undefined, 1)}\n`,
    );
  return rows.every(({ isMet }) => isMet) ? 0 : MISSED;
}

const code = await main().catch((error: unknown) => {
  process.stderr.write(
    `bench elastic: ${error instanceof Error ? error.message : String(error)}\n`,
  );
  return 1;
});
// A trial that has failed still has its timers.
process.stdout.write("", () => process.exit(code));
