/**
 * Shows how long each stage of a hop takes. Every process of a cluster records when messages leave
 * and arrive, and when flushes begin and end (path/hop-probe.ts). This program then follows each
 * hop of a conversation through these records. The probe itself costs a few per cent, so use
 * `bench path` for total times.
 *
 *     scripts/triad bench hop-trace [CHAINS]
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TestCluster } from "@triad/testkit";
import { followHop, type Notes, STAGES, type Step } from "./path/hop-stages.ts";
import { CLUSTER_SIZE, IS_BRIEF } from "./shared/brief.ts";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { exitWithHelpIfAsked } from "./shared/help.ts";
import { LONG_HOPS, Load } from "./shared/load.ts";
import { cpuUs } from "./shared/processes.ts";
import { median, quantile } from "./shared/statistics.ts";

exitWithHelpIfAsked(import.meta.filename);
cleanUpAtExit();

const [chains = 6] = process.argv.slice(2).map(Number);
const SETTLE_MS = IS_BRIEF ? 0 : 3_000;
const TEAM = join(import.meta.dirname, "shared", "noop-team.ts");
const PROBE = new URL("./path/hop-probe.ts", import.meta.url).href;

/** The results of a run. */
interface Run {
  readonly leader: string;
  readonly chains: readonly (readonly Step[])[];
  readonly cpuUs: Readonly<Record<string, number>>;
}

async function run(folder: string): Promise<Run> {
  const env = {
    NODE_OPTIONS: `${process.env["NODE_OPTIONS"] ?? ""} --import=${PROBE}`,
    HOP_PROBE_FOLDER: folder,
  };
  await using cluster = await TestCluster.start({ team: TEAM, ...CLUSTER_SIZE, env });
  using load = new Load(cluster.info.http);
  const view = await cluster.steady();
  await new Promise((resolve) => setTimeout(resolve, SETTLE_MS));
  const pids = [...view.coordinators, ...view.workers, { id: "nats", pid: cluster.info.pids.nats }];
  await chain(load);
  const before = pids.map(({ pid }) => cpuUs(pid));
  const done: (readonly Step[])[] = [];
  for (let n = 0; n < chains; n++) done.push(await chain(load));
  const used = pids.map(
    ({ id, pid }, i) => [id, (cpuUs(pid) - (before[i] ?? 0)) / (chains * LONG_HOPS)] as const,
  );
  return { leader: view.leader ?? "", chains: done, cpuUs: Object.fromEntries(used) };
}

/** Runs one chain. The output of each step is its start time. */
async function chain(load: Load): Promise<readonly Step[]> {
  const url = load.nextUrl();
  const { task } = await load.submit(LONG_HOPS, { url });
  await load.starts(task, { url });
  const { text } = await load.ask("GET", `${url}/v1/tasks/${task}`);
  const { steps } = JSON.parse(text) as {
    readonly steps: readonly { readonly output: string; readonly worker: string }[];
  };
  return steps.map(({ output, worker }) => ({ worker, atMs: Number(output) / 1e6 }));
}

function readNotes(folder: string): Map<string, Notes> {
  const notes = new Map<string, Notes>();
  for (const file of readdirSync(folder)) {
    const lines = readFileSync(join(folder, file), "utf8").split("\n");
    const times = lines.map((line) => Number(line.slice(0, line.indexOf(" "))));
    notes.set(file.slice(0, file.indexOf(".")), {
      times,
      events: lines.map((line) => line.slice(line.indexOf(" ") + 1)),
    });
  }
  return notes;
}

/** Counts the messages and file writes of each kind of process per hop while chains ran. */
function countsOf(
  notes: ReadonlyMap<string, Notes>,
  { chains: ran, leader }: Run,
): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  const hops = ran.reduce((sum, steps) => sum + steps.length - 1, 0);
  for (const [name, { times, events }] of notes) {
    const role = name === leader ? "leader" : name.startsWith("c") ? "both followers" : "workers";
    for (const steps of ran) {
      const [from, to] = [steps[0]?.atMs ?? 0, steps.at(-1)?.atMs ?? 0];
      for (const [i, event] of events.entries()) {
        const at = times[i] ?? 0;
        if (
          at < from ||
          at > to ||
          !(event === "write" || event === "sync" || event.startsWith("out "))
        )
          continue;
        const key = `${role} ${classOf(event)}`;
        counts.set(key, (counts.get(key) ?? 0) + 1 / hops);
      }
    }
  }
  return counts;
}

/** Removes the names of clusters and processes from an event. */
function classOf(event: string): string {
  const words = event.split(".");
  if (words.length < 3) return event;
  return words[0] === "out _INBOX" ? "out reply" : `out ${[words[2], words.at(-1)].join(".")}`;
}

const folder = mkdtempSync(join(tmpdir(), "triad-hop-trace-"));
try {
  const ran = await run(folder);
  const notes = readNotes(folder);
  const hops = ran.chains.flatMap((steps) =>
    steps.slice(1).map((to, n) => followHop(notes, ran.leader, steps[n] ?? to, to)),
  );
  const whole = hops.filter((hop) => hop !== undefined);
  const total = ran.chains.flatMap((steps) =>
    steps.slice(1).map((to, n) => to.atMs - (steps[n]?.atMs ?? 0)),
  );
  const line = (name: string, samples: readonly number[]): string =>
    `| ${name} | ${median(samples).toFixed(2)} | ${quantile(samples, 0.9).toFixed(2)} |`;
  console.log(
    `${whole.length} of ${total.length} hops could be followed\n\n| stage | p50 ms | p90 ms |\n| --- | --- | --- |`,
  );
  for (const [i, stage] of STAGES.entries())
    console.log(
      line(
        stage,
        whole.map((hop) => hop.stagesMs[i] ?? 0),
      ),
    );
  console.log(line("the whole hop", total));
  console.log(
    `${line(
      "leader's own flush, beside it",
      whole.map((hop) => hop.ownFlushMs),
    )}\n\n| a hop | |\n| --- | --- |`,
  );
  for (const [key, count] of [...countsOf(notes, ran)].toSorted())
    if (count >= 0.05) console.log(`| ${key} | ${count.toFixed(2)} |`);
  for (const [name, us] of Object.entries(ran.cpuUs))
    console.log(
      `| processor, ${name}${name === ran.leader ? " (leader)" : ""} | ${us.toFixed(0)} µs |`,
    );
} finally {
  rmSync(folder, { recursive: true, force: true });
}
