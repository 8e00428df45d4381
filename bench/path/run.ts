/**
 * Runs all of `bench path` in an order that avoids interference: the lower bounds alone, then the
 * cluster, then the other products.
 */
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { type ClusterView, TestCluster } from "@triad/testkit";
import { CLUSTER_SIZE } from "../shared/brief.ts";
import { Load } from "../shared/load.ts";
import { describeMachine, type Machine } from "../shared/machine.ts";
import { anonymousMib, byName, type NamedProcess, rssMib } from "../shared/processes.ts";
import { type Commit, measureCommit } from "./commit.ts";
import { type Failover, measureFailover } from "./failover.ts";
import { type Floor, flushFloor, natsFloor } from "./floors.ts";
import { type HandOff, measureHandOff } from "./hand-off.ts";
import type { PathOptions } from "./options.ts";
import { measurePeers, type Peers } from "./peers.ts";
import { measureThroughput, type Throughput, WIDEST, WIDTHS } from "./throughput.ts";
import { whileWatched } from "./watchers.ts";

export interface PathResults {
  readonly command: string;
  readonly machine: Machine;
  readonly floors: { readonly nats: Floor; readonly flush: Floor };
  readonly rssIdleMib: Readonly<Record<string, number>>;
  readonly anonymousIdleMib: Readonly<Record<string, number>>;
  readonly commit: Commit;
  readonly handOff: HandOff;
  readonly throughput: readonly Throughput[];
  /** The widest load again, with a dashboard at one follower and Prometheus at all coordinators. */
  readonly watched: Throughput;
  readonly failover: Failover | null;
  readonly busyFailover: Failover | null;
  readonly peers: Peers | null;
  readonly wallSeconds: number;
}

const TEAM = join(import.meta.dirname, "..", "shared", "noop-team.ts");

export async function runPath(
  options: PathOptions,
  command: string,
  say: (text: string) => void,
): Promise<PathResults> {
  const { amounts } = options;
  const startedMs = performance.now();
  const machine = describeMachine();
  say("floors: fdatasync");
  const flush = flushFloor(amounts.floorRounds);
  say("floors: NATS");
  const nats = await natsFloor(amounts.floorRounds);
  const cluster = await measureCluster(options, say);
  const peers = options.peers
    ? await measurePeers(WIDTHS, amounts, (text) => say(`peers: ${text}`))
    : null;
  const wallSeconds = Math.round((performance.now() - startedMs) / 1000);
  return { command, machine, floors: { nats, flush }, ...cluster, peers, wallSeconds };
}

type ClusterResults = Pick<
  PathResults,
  | "rssIdleMib"
  | "anonymousIdleMib"
  | "commit"
  | "handOff"
  | "throughput"
  | "watched"
  | "failover"
  | "busyFailover"
>;

async function measureCluster(
  { amounts, failover }: PathOptions,
  say: (text: string) => void,
): Promise<ClusterResults> {
  say("starting the cluster");
  await using cluster = await TestCluster.start({
    team: TEAM,
    ...CLUSTER_SIZE,
  });
  using load = new Load(cluster.info.http);
  const view = await cluster.steady();
  await pause(amounts.settleMs);
  const processes = processesOf(cluster, view);
  const rssIdleMib = byName(processes, rssMib);
  const anonymousIdleMib = byName(processes, anonymousMib);
  const leader = view.coordinators.find(({ id }) => id === view.leader)?.http ?? "";
  say("commits with one in flight");
  const commit = await measureCommit(load, leader, amounts.submits);
  const handOff = await measureHandOff(load, amounts.longChains, (text) =>
    say(`hand-offs: ${text}`),
  );
  const throughput: Throughput[] = [];
  for (const width of WIDTHS) {
    say(`steps/s with ${width} conversations`);
    throughput.push(await measureThroughput(load, leader, processes, width, amounts));
  }
  say(`steps/s with ${WIDEST} conversations, a dashboard and Prometheus`);
  const follower = view.coordinators.find(({ id }) => id !== view.leader)?.http ?? leader;
  const watched = await whileWatched(follower, cluster.info.http, () =>
    measureThroughput(load, leader, processes, WIDEST, amounts),
  );
  const kill = (kills: number, conversations: number): Promise<Failover> | null =>
    failover
      ? measureFailover(cluster, kills, conversations, (text) =>
          say(`failover with ${conversations} conversations: ${text}`),
        )
      : null;
  const failovers = {
    failover: await kill(amounts.kills, 0),
    busyFailover: await kill(amounts.kills / 2, WIDEST),
  };
  say("stopping the cluster");
  return { rssIdleMib, anonymousIdleMib, commit, handOff, throughput, watched, ...failovers };
}

/** Names the processes by their current roles. The roles stay the same until the first kill. */
function processesOf(cluster: TestCluster, view: ClusterView): readonly NamedProcess[] {
  const { pids } = cluster.info;
  return [
    { name: "nats", pid: pids.nats },
    ...view.coordinators
      .map(({ id, pid }) => ({ name: id === view.leader ? `leader ${id}` : `follower ${id}`, pid }))
      .toSorted(
        (a, b) => Number(b.name.startsWith("leader")) - Number(a.name.startsWith("leader")),
      ),
    ...view.workers.map(({ id, pid }) => ({ name: `worker ${id}`, pid })),
    { name: "supervisor", pid: pids.supervisor },
  ];
}
