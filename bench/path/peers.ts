/**
 * Runs the benchmark's steps on one process of Triad, LangGraph.js and Restate. A shared machine
 * changes its speed, so they take turns several times. The other products' packages are not part of
 * the workspace. `npm ci` installs them once into a cache folder from their own lockfile, without
 * running install scripts. If that fails, the result contains the reason.
 */
import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CHAIN_HOPS, FACTS, LONG_HOPS } from "../shared/load.ts";
import { cacheOf, canBeOffline, installPeers, OFFLINE, runIn } from "../shared/peer-packages.ts";
import { median, quantile } from "../shared/statistics.ts";
import { windowRatio } from "./hand-off.ts";
import { measureOneProcess } from "./one-process.ts";
import type { Amounts } from "./options.ts";
import type { Peer } from "./peer.ts";

export type Peers =
  | { readonly kind: "measured"; readonly peers: readonly Peer[] }
  | { readonly kind: "missing"; readonly why: string };

const FROM = join(import.meta.dirname, "..", "peers");
const CACHE = cacheOf("triad-bench-peers");
const PROGRAMS = ["langgraph.mjs", "node-sqlite.mjs", "restate.mjs"] as const;
const RUN_MS_MAX = 600_000;

interface Program {
  readonly file: string;
  /** Where LangGraph.js stores its checkpoints. */
  readonly saver?: string;
  readonly name: string;
  /**
   * Whether to run without a network. Restate would ask GitHub for its latest version, and no
   * setting prevents that.
   */
  readonly offline?: boolean;
}

const LANGGRAPH: readonly Program[] = [
  {
    file: "langgraph.mjs",
    saver: "memory",
    name: "LangGraph.js, memory saver (one process, nothing on disk)",
  },
  {
    file: "langgraph.mjs",
    saver: "sqlite-normal",
    name: "LangGraph.js, SQLite saver (one process, WAL, no fsync a step)",
  },
  {
    file: "langgraph.mjs",
    saver: "sqlite-full",
    name: "LangGraph.js, SQLite saver, synchronous=FULL, durability sync (one process, one disk)",
  },
];
const RESTATE: Program = {
  file: "restate.mjs",
  name: "Restate, steps journaled by its server (two processes, one disk)",
  offline: true,
};

export async function measurePeers(
  widths: readonly number[],
  amounts: Amounts,
  say: (text: string) => void,
): Promise<Peers> {
  const folder = mkdtempSync(join(tmpdir(), "triad bench "));
  try {
    say("npm ci");
    await installPeers(FROM, CACHE);
    for (const file of PROGRAMS) copyFileSync(join(FROM, file), join(CACHE, file));
    const own: Peer[] = [];
    const hasRestate = canBeOffline();
    if (!hasRestate) say(`skipped: can't create a network namespace: ${RESTATE.name}`);
    const others = new Map(
      [...LANGGRAPH, ...(hasRestate ? [RESTATE] : [])].map((program) => [program, [] as Peer[]]),
    );
    for (let round = 1; round <= amounts.repetitions; round++) {
      const fresh = mkdtempSync(join(folder, "round "));
      say(`round ${round} of ${amounts.repetitions}: triad dev`);
      own.push(await measureOneProcess(fresh, widths, amounts));
      for (const [program, rounds] of others) {
        say(`round ${round} of ${amounts.repetitions}: ${program.name}`);
        rounds.push(await measureOne(program, fresh, widths, amounts));
      }
    }
    return { kind: "measured", peers: [own, ...others.values()].flatMap(medianOf) };
  } catch (error) {
    return { kind: "missing", why: error instanceof Error ? error.message : String(error) };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** One peer with the medians of its rounds, or none if there was no round. */
function medianOf(rounds: readonly Peer[]): readonly Peer[] {
  const middle = (of: (peer: Peer) => number | undefined): number =>
    median(rounds.map((peer) => of(peer) ?? Number.NaN));
  return rounds.slice(0, 1).map(({ name, stepsPerSecond }) => ({
    name,
    stepsPerSecond: Object.fromEntries(
      Object.keys(stepsPerSecond).map((width) => [
        width,
        middle((peer) => peer.stepsPerSecond[width]),
      ]),
    ),
    rounds: rounds.map((peer) => peer.stepsPerSecond),
    hopP50Ms: middle((peer) => peer.hopP50Ms),
    hopP99Ms: middle((peer) => peer.hopP99Ms),
    hop200OverHop2: middle((peer) => peer.hop200OverHop2),
  }));
}

async function measureOne(
  { file, saver, name, offline = false }: Program,
  folder: string,
  widths: readonly number[],
  amounts: Amounts,
): Promise<Peer> {
  const order = {
    saver,
    folder,
    facts: FACTS,
    hops: CHAIN_HOPS,
    longHops: LONG_HOPS,
    longChains: amounts.peerChains,
    // Each twice. The first window warms up, as for Triad, and the second one counts.
    widths: widths.flatMap((width) => [width, width]),
    windowMs: amounts.peerWindowMs,
  };
  const [command = "", ...args] = [
    ...(offline ? OFFLINE : []),
    process.execPath,
    file,
    JSON.stringify(order),
  ];
  const output = await runIn(CACHE, command, args, RUN_MS_MAX);
  const { hopsMs, stepsPerSecond } = JSON.parse(output.trim().split("\n").at(-1) ?? "") as {
    readonly hopsMs: readonly (readonly number[])[];
    readonly stepsPerSecond: Readonly<Record<string, number>>;
  };
  const all = hopsMs.flat();
  return {
    name,
    stepsPerSecond,
    hopP50Ms: quantile(all, 0.5),
    hopP99Ms: quantile(all, 0.99),
    hop200OverHop2: windowRatio(hopsMs),
  };
}
