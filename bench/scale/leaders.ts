/** Measures the answers a second when throttled leaders are the limit: overload, and cells. */
import { hash } from "node:crypto";
import { CLUSTER_SIZE, IS_BRIEF } from "../shared/brief.ts";
import { progressLine } from "../shared/progress-line.ts";
import { ChatCluster, type Order, runUsers } from "./chat-cluster.ts";
import { type LoadResult, listPids, listShares, measureLoad, REACHED } from "./load.ts";
import type { ScaleOptions } from "./options.ts";
import { throttle } from "./throttle.ts";

/** `USERS` are enough to saturate a throttled leader. `MANY_USERS` overload it. */
const { USERS, MANY_USERS, CELLS } = IS_BRIEF
  ? { USERS: 2, MANY_USERS: 4, CELLS: 2 }
  : { USERS: 32, MANY_USERS: 200, CELLS: 4 };
/** The idle work of a leader counts less against a larger share. */
const CEILING_SHARES = 3;
/** Many users wait long for an answer. The measurement must begin after their first answers. */
const LEAD_IN_USERS = 64;

interface Setup {
  readonly cells: number;
  readonly users: number;
  /** Of a core, for each leader. */
  readonly leaderShare: number;
  readonly callsTool?: true;
}

export interface LeaderPoint extends Setup, LoadResult {
  /** Whether every leader has used its share. Otherwise something else was the limit. */
  readonly isSaturated: boolean;
}

interface OverloadResults {
  /** With few users, and with many. */
  readonly overload: readonly LeaderPoint[];
  /** For plain answers, and for answers with a tool call. */
  readonly ceiling: readonly LeaderPoint[];
}

export async function measureOverload(
  options: ScaleOptions,
  modelUrl: string,
): Promise<OverloadResults> {
  const { "leader-share": leaderShare } = options;
  const larger = Math.min(1, CEILING_SHARES * leaderShare);
  progressLine("starting and warming a cluster");
  await using cell = await ChatCluster.start(modelUrl, CLUSTER_SIZE.workers, options.package[0]);
  await warm(cell, CLUSTER_SIZE.workers * options.warm);

  const measure = (setup: Omit<Setup, "cells">): Promise<LeaderPoint> =>
    measurePoint([cell], { cells: 1, ...setup }, options);
  const overload = [
    await measure({ users: USERS, leaderShare }),
    await measure({ users: MANY_USERS, leaderShare }),
  ];
  const ceiling = [
    await measure({ users: 2 * USERS, leaderShare: larger }),
    await measure({ users: 2 * USERS, leaderShare: larger, callsTool: true }),
  ];
  return { overload, ceiling };
}

/** The first point is for one cell, and the second for all. */
export async function measureCells(
  options: ScaleOptions,
  modelUrl: string,
): Promise<readonly LeaderPoint[]> {
  await using stack = new AsyncDisposableStack();
  const cells: ChatCluster[] = [];
  for (let n = 1; n <= CELLS; n++) {
    progressLine(`starting and warming cell ${n} of ${CELLS}`);
    const cell = stack.use(await ChatCluster.start(modelUrl, 1, options.package[0]));
    await warm(cell, options.warm);
    cells.push(cell);
  }

  const points: LeaderPoint[] = [];
  for (const count of [1, CELLS]) {
    const setup = { cells: count, users: count * USERS, leaderShare: options["leader-share"] };
    points.push(await measurePoint(cells.slice(0, count), setup, options));
  }
  return points;
}

const warm = (cell: ChatCluster, answers: number): Promise<unknown> =>
  runUsers(cell, MANY_USERS, (done) => done < answers);

/** A user always gets the same cell, so the cells need not know of each other. */
const pickCell = (user: string, cells: number): number =>
  hash("sha256", user, "buffer").readUInt32BE() % cells;

async function measurePoint(
  cells: readonly ChatCluster[],
  setup: Setup,
  { seconds }: ScaleOptions,
): Promise<LeaderPoint> {
  const { users, leaderShare, callsTool } = setup;
  progressLine(`${users} users, ${cells.length} throttled leader${cells.length > 1 ? "s" : ""}`);
  const listProcesses = async (): ReturnType<ChatCluster["listProcesses"]> =>
    (await Promise.all(cells.map((cell) => cell.listProcesses()))).flat();
  const processes = await listProcesses();
  const homes = Array.from({ length: users }, (_, n) => pickCell(`user ${n}`, cells.length));
  const order: Partial<Order> = callsTool ? { callsTool } : {};
  const periods = Math.ceil(users / cells.length / LEAD_IN_USERS);

  using _leaders = throttle(listPids(processes, "leader"), leaderShare);
  const result = await measureLoad({
    processes,
    leadInSeconds: periods * seconds,
    seconds: Math.max(2, periods) * seconds,
    runUsers: async (goesOn) => {
      const runs = cells.map((cell, n) =>
        runUsers(cell, homes.filter((home) => home === n).length, goesOn, order),
      );
      return (await Promise.all(runs)).flat();
    },
  });
  await listProcesses();

  const isSaturated = listShares(result, "leader").every((used) => used >= REACHED * leaderShare);
  return { ...setup, ...result, isSaturated };
}
