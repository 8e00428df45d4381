/**
 * Tests whether a cluster's resource use stays constant over a long run. Runs a real cluster under
 * steady load, with a retention of 1/12 of the run, and samples disk, memory, file descriptors and
 * tasks. If something still grows in the last half of the run, it is named and the exit code is 1.
 * Prints a table to stdout, progress to stderr.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { parseArgs } from "node:util";
import { TestCluster } from "@triad/testkit";
import { CLUSTER_SIZE, IS_BRIEF, MISSED } from "./shared/brief.ts";
import { Load } from "./shared/load.ts";
import { describeMachine, type Machine } from "./shared/machine.ts";
import { drawPicture } from "./shared/picture/draw-picture.ts";
import type { LinePanel, Picture } from "./shared/picture/panel.ts";
import { progressLine } from "./shared/progress-line.ts";
import { diskMib, processCurves, processesOf, type Sample } from "./soak/sampler.ts";
import { CLIENTS, HOPS, PERIOD_MS, SteadyLoad } from "./soak/steady-load.ts";
import { type Curve, judge, RULE, type Verdict } from "./soak/verdict.ts";

const HELP = `bench soak [--minutes 10] [--json FILE] [--svg FILE]

Runs three coordinators with fsync and two workers in a temporary folder under a steady load. Retention and key expiry are a twelfth of the run
(at least 30 s), and samples are taken every 5 s. Prints a table. Exits with 1 if something keeps growing or a task fails. TMPDIR chooses the disk.

  --minutes N   duration of the load, at least 2 (120 for a long run)
  --json FILE   write all samples and verdicts as JSON
  --svg FILE    draw the curves
`;

const MINUTES_MIN = IS_BRIEF ? 0 : 2;
const SAMPLE_MS = IS_BRIEF ? 200 : 5_000;
const RETENTION_MS_MIN = 30_000;
/** For example, ten minutes in a run of two hours. */
const RETENTION_SHARE = 1 / 12;
const TEAM = join(import.meta.dirname, "teams", "soak.ts");
/** Small limits, so that the log is truncated many times even in the shortest run. */
const LOG_ENVIRONMENT = {
  TRIAD_LOG_TAIL_ENTRIES: "1000",
  TRIAD_LOG_TAIL_BYTES: "2097152",
  TRIAD_LOG_SEGMENT_BYTES: "1048576",
} as const;
const FAILED = 1;
const USAGE = 2;

interface Results {
  readonly command: string;
  readonly machine: Machine;
  readonly minutes: number;
  readonly retentionMs: number;
  readonly tasks: number;
  readonly rule: string;
  readonly verdicts: readonly Verdict[];
  readonly samples: readonly Sample[];
}

async function soak(minutes: number, command: string, interrupted: AbortSignal): Promise<Results> {
  const machine = describeMachine();
  const retentionMs = Math.max(RETENTION_MS_MIN, Math.round(minutes * 60_000 * RETENTION_SHARE));
  progressLine("starting the cluster");
  await using cluster = await TestCluster.start({
    ...CLUSTER_SIZE,
    team: TEAM,
    env: { ...LOG_ENVIRONMENT, TRIAD_CHUNK_GRACE_MS: String(retentionMs) },
    args: ["--retention", `${retentionMs}ms`, "--key-ttl", `${retentionMs}ms`],
  });
  await cluster.steady();
  using load = new Load(cluster.info.http);
  const work = new SteadyLoad(load);
  const samples: Sample[] = [];
  const startedMs = performance.now();
  for (let nextMs = 0; nextMs <= minutes * 60_000 && !interrupted.aborted; nextMs += SAMPLE_MS) {
    await work.orAfter(nextMs - (performance.now() - startedMs));
    const view = await cluster.view();
    const seconds = Math.round((performance.now() - startedMs) / 100) / 10;
    const ids = view.coordinators.map(({ id }) => id);
    const processes = processesOf(cluster.info, view);
    const tasks = tasksOf(
      await work.kept(),
      work.ended.length,
      samples,
      seconds - retentionMs / 1000,
    );
    const sample = { ...diskMib(cluster.dataDir, ids), ...processCurves(processes), ...tasks };
    samples.push({ seconds, ...sample });
    progressLine(
      `${Math.round(seconds)} of ${minutes * 60} s: ${work.ended.length} tasks, ${sample["tasks kept"]} kept, ` +
        `disk ${number(samples.at(-1)?.["disk total, MiB"])} MiB`,
    );
  }
  await work.stop();
  progressLine("stopping the cluster");
  const verdicts = curvesOf(samples)
    .filter(({ name }) => !LOAD.has(name))
    .map(judge);
  return {
    command,
    machine,
    minutes,
    retentionMs,
    tasks: work.ended.length,
    rule: RULE,
    verdicts,
    samples,
  };
}

/**
 * Not checked for growth: these depend on the load, which other work on the machine can slow down.
 * "tasks kept past their time" does not.
 */
const LOAD: ReadonlySet<string> = new Set(["tasks kept", "tasks ended"]);

function tasksOf(kept: number, ended: number, samples: readonly Sample[], sinceSeconds: number) {
  const before = samples.findLast(({ seconds }) => seconds <= sinceSeconds)?.["tasks ended"] ?? 0;
  return {
    "tasks kept": kept,
    "tasks ended": ended,
    "tasks kept past their time": kept - (ended - before),
  };
}

function curvesOf(samples: readonly Sample[]): readonly Curve[] {
  const names = [...new Set(samples.flatMap((sample) => Object.keys(sample)))].filter(
    (name) => name !== "seconds",
  );
  const seconds = samples.map((sample) => sample.seconds);
  return names.map((name) => ({
    name,
    seconds,
    values: samples.map((sample) => sample[name] ?? Number.NaN),
  }));
}

function pictureOf({ minutes, samples, retentionMs, machine }: Results): Picture {
  const curves = curvesOf(samples);
  const panel = (title: string, unit: string, prefix: string): LinePanel => ({
    kind: "lines",
    title,
    x: { label: "seconds under load" },
    y: { label: unit },
    series: curves
      .filter(({ name }) => name.startsWith(prefix))
      .map(({ name, seconds, values }) => ({
        name: name
          .slice(prefix.length)
          .replace(/, MiB$/, "")
          .trim(),
        points: values.map((y, i) => ({ x: seconds[i] ?? 0, y })),
      })),
  });
  return {
    title: `bench soak, ${minutes} min`,
    description:
      "Disk, memory, descriptors and kept tasks of a cluster under steady load, over time.",
    caption:
      `3 coordinators with fsync, 2 workers, ${CLIENTS} clients with a task of ${HOPS} hops every ${PERIOD_MS / 1000} s, ` +
      `retention ${retentionMs / 1000} s; ${machine.cores} × ${machine.cpu}, ${machine.fileSystem}, commit ${machine.commit}`,
    panels: [
      panel("disk, all coordinators", "MiB", "disk"),
      panel("resident memory", "MiB", "RSS"),
      panel("anonymous memory", "MiB", "anonymous"),
      panel("open descriptors", "descriptors", "descriptors"),
      panel("ended tasks that are kept", "tasks", "tasks kept"),
    ],
  };
}

function render({
  command,
  machine,
  minutes,
  retentionMs,
  tasks,
  rule,
  verdicts,
}: Results): string {
  const rows = verdicts.map((verdict) => [
    verdict.name,
    number(verdict.firstThird),
    number(verdict.lastThird),
    `${verdict.growth < 0 ? "" : "+"}${number(verdict.growth)}`,
    number(verdict.allowed),
    verdict.flat ? "flat" : "GROWS",
  ]);
  const head = ["curve", "first third", "last third", "last half", "allowed", ""];
  const table = [head, head.map(() => "---"), ...rows].map((row) => `| ${row.join(" | ")} |`);
  return [
    `bench soak · ${machine.at} · commit ${machine.commit} · ${machine.cores} × ${machine.cpu}, ${machine.fileSystem}, Node ${machine.node}`,
    `$ ${command}`,
    `${minutes} min, ${CLIENTS} clients, a task of ${HOPS} hops each every ${PERIOD_MS / 1000} s: ${tasks} tasks; retention and key expiry ${retentionMs / 1000} s`,
    "",
    ...table,
    "",
    rule,
    "",
  ].join("\n");
}

function number(value = Number.NaN): string {
  return value.toFixed(Math.abs(value) < 100 ? 1 : 0);
}

interface Options {
  readonly minutes: number;
  readonly json: string | undefined;
  readonly svg: string | undefined;
}

/** Returns undefined if help was requested. Throws if the arguments are invalid. */
function readOptions(args: readonly string[]): Options | undefined {
  const { values } = parseArgs({
    args: [...args],
    options: {
      help: { type: "boolean", short: "h" },
      minutes: { type: "string", default: "10" },
      json: { type: "string" },
      svg: { type: "string" },
    },
  });
  if (values.help === true) return undefined;
  const minutes = Number(values.minutes);
  if (!(minutes >= MINUTES_MIN && minutes <= 10_000))
    throw new Error(
      `--minutes must be a number of at least ${MINUTES_MIN}, not "${values.minutes}"`,
    );
  return { minutes, json: values.json, svg: values.svg };
}

async function main(args: readonly string[]): Promise<number> {
  let options: Options | undefined;
  try {
    options = readOptions(args);
  } catch (error) {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n\n${HELP}`);
    return USAGE;
  }
  if (options === undefined) {
    process.stdout.write(HELP);
    return 0;
  }
  const interrupted = new AbortController();
  // On a signal, the cluster still stops in order, and the samples so far are shown.
  for (const signal of ["SIGINT", "SIGTERM"] as const)
    process.on(signal, () => interrupted.abort());
  let results: Results;
  try {
    results = await soak(
      options.minutes,
      ["node bench/main.ts soak", ...args].join(" "),
      interrupted.signal,
    );
  } catch (error) {
    process.stderr.write(
      `\nbench soak: ${error instanceof Error ? error.message : String(error)}\n`,
    );
    return FAILED;
  }
  if (process.stderr.isTTY) process.stderr.write("\r\x1b[K");
  if (options.json !== undefined)
    writeFileSync(options.json, `${JSON.stringify(results, undefined, 1)}\n`);
  if (options.svg !== undefined) writeFileSync(options.svg, drawPicture(pictureOf(results)));
  process.stdout.write(render(results));
  const growing = results.verdicts.filter(({ flat }) => !flat);
  for (const { name, growth, allowed } of growing) {
    process.stderr.write(
      `bench soak: ${name} grew by ${number(growth)} in the last half of the run, more than ${number(allowed)}\n`,
    );
  }
  if (interrupted.signal.aborted) {
    process.stderr.write("bench soak: interrupted\n");
    return FAILED;
  }
  return growing.length > 0 ? MISSED : 0;
}

process.exitCode = await main(process.argv.slice(2));
