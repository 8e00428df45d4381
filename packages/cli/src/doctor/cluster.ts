/**
 * Checks a running cluster. Every coordinator is asked separately, because a single one may be
 * wrong. `probeCoordinator` collects the answers; `judgeCluster` is pure and evaluates them.
 */
import type { ClusterView } from "@triad/client";
import {
  type ClusterFault,
  clusterFaults,
  forecastDisk,
  listStorageWarnings,
  messageOf,
  plural,
} from "@triad/protocol/words";
import { describeUnusedPools } from "../cluster/unused-pools.ts";
import { type Finding, fail, ok, warn } from "./finding.ts";

const PROBE_TIMEOUT_MS = 3_000;

/** What one coordinator answered. */
export interface CoordinatorProbe {
  readonly http: string;
  /** Absent: it did not answer, and `problem` says why. */
  readonly view?: ClusterView;
  readonly problem?: string;
  readonly unauthorized?: boolean;
  readonly version?: string;
  /**
   * Its clock minus ours, as a range: its date has whole seconds only, and the request takes time.
   */
  readonly clockMs?: { readonly least: number; readonly most: number };
}

export async function probeCoordinator(
  http: string,
  token: string | undefined,
): Promise<CoordinatorProbe> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  try {
    const sentAt = Date.now();
    const response = await fetch(`${http}/v1/cluster`, {
      headers,
      signal: AbortSignal.timeout(PROBE_TIMEOUT_MS),
    });
    const receivedAt = Date.now();
    if (response.status !== 200) {
      await response.body?.cancel();
      return {
        http,
        problem: `answered with status ${response.status}`,
        unauthorized: response.status === 401,
      };
    }
    const view = (await response.json()) as ClusterView;
    const version = response.headers.get("triad-api-version") ?? undefined;
    const serverTime = Date.parse(response.headers.get("date") ?? "");
    return {
      http,
      view,
      ...(version === undefined ? {} : { version }),
      ...(Number.isNaN(serverTime)
        ? {}
        : { clockMs: { least: serverTime - receivedAt, most: serverTime + 1_000 - sentAt } }),
    };
  } catch (error) {
    return {
      http,
      problem:
        error instanceof DOMException
          ? `no answer in ${PROBE_TIMEOUT_MS} ms`
          : messageOf(causeOf(error)),
    };
  }
}

/** fetch reports only that it failed; the reason is in the error's cause. */
function causeOf(error: unknown): unknown {
  return error instanceof Error && error.cause !== undefined ? error.cause : error;
}

const CHECK = "cluster";

export function judgeCluster(probes: readonly CoordinatorProbe[]): Finding[] {
  const views = probes.flatMap(({ view }) => (view === undefined ? [] : [view]));
  const silent = probes.filter(({ view }) => view === undefined);
  if (probes.some(({ unauthorized }) => unauthorized === true))
    return [
      fail(
        CHECK,
        "the coordinators require a token",
        "set TRIAD_API_TOKEN, or TRIAD_API_TOKEN_FILE",
      ),
    ];
  const failures = silent.map(({ http, problem }) => `${http} (${problem})`).join(", ");
  const [first] = views;
  if (first === undefined)
    return [
      fail(
        CHECK,
        `no coordinator answers: ${failures}`,
        "check the logs in logs/ of the data directory; `triad down`, then `triad up` restarts the cluster",
      ),
    ];
  return [
    judgeReach(probes, first, failures),
    judgeMembers(first),
    judgeLeader(views),
    judgeLag(views),
    judgeHashes(views, new Set(silent.map(({ http }) => http))),
    checkIncident(first, "copy"),
    checkIncident(first, "crashed"),
    ...judgeStorage(first),
    judgeWorkers(first),
    ...judgeRefusals(probes),
    judgeVersions(probes),
    judgeClocks(probes),
  ].filter((finding) => finding !== undefined);
}

function judgeReach(
  probes: readonly CoordinatorProbe[],
  view: ClusterView,
  failures: string,
): Finding {
  const { cluster, coordinators } = view;
  const up = probes.filter(({ view }) => view !== undefined).length;
  const down = coordinators.filter(({ role }) => role === "down").map(({ id }) => id);
  const summary = `${cluster}: ${up} of ${plural(probes.length, "coordinator answers", "coordinators answer")}${failures === "" ? "" : `; no view from ${failures}`}`;
  const values = { cluster, up, asked: probes.length, down };
  const fault = findFault(view, "majority") ?? findFault(view, "down");
  const details = fault === undefined ? summary : `${summary}; ${fault.title}. ${fault.what}`;
  if (up <= probes.length / 2)
    return fail(
      CHECK,
      details,
      fault?.next ??
        "without a majority the cluster accepts nothing: start the other coordinators again",
      values,
    );
  if (up < probes.length || down.length > 0)
    return warn(
      CHECK,
      details,
      fault?.next ??
        "the other coordinators hear from it: check the network between it and this machine",
      values,
    );
  return ok(CHECK, summary, values);
}

/** The messages are the same as in the dashboard and in `triad status`. */
function findFault(view: ClusterView, key: ClusterFault["key"]): ClusterFault | undefined {
  return clusterFaults(view, Date.now()).find((fault) => fault.key === key);
}

/** Warns of crashes, or of a failed snapshot or a nearly full disk (both have the key "copy"). */
function checkIncident(view: ClusterView, key: "copy" | "crashed"): Finding | undefined {
  const fault = findFault(view, key);
  return fault === undefined
    ? undefined
    : warn(key === "copy" ? "copy" : "crashes", `${fault.title}. ${fault.what}`, fault.next);
}

function judgeStorage(view: ClusterView): readonly Finding[] {
  const forecast = forecastDisk(view);
  return [
    ...(forecast?.isSoon === false ? [ok("forecast", forecast.title)] : []),
    ...listStorageWarnings(view).map(({ key, title, what, next }) =>
      warn(key, `${title}. ${what}`, next),
    ),
  ];
}

/** An even number of voters costs one more machine and tolerates no more failures. */
function judgeMembers({ coordinators }: ClusterView): Finding | undefined {
  const learners = coordinators.filter(({ learner }) => learner === true).map(({ id }) => id);
  const voters = coordinators.length - learners.length;
  const values = { voters, learners };
  if (learners.length > 0) {
    const advice =
      "it votes once it has caught up; `triad coordinators list` shows its progress, `triad coordinators remove` cancels the join";
    return warn(
      "members",
      `${learners.join(", ")} is joining and does not vote yet`,
      advice,
      values,
    );
  }
  if (voters % 2 === 1) return undefined;
  return warn(
    "members",
    `${voters} coordinators vote`,
    `${plural(voters - 1, "coordinator tolerates", "coordinators tolerate")} as many failures; \`triad scale coordinators ${voters + 1}\` lets the cluster tolerate one more`,
    values,
  );
}

function judgeLeader(views: readonly ClusterView[]): Finding {
  const leaders = [...new Set(views.map(({ leader }) => leader ?? "none"))];
  const terms = [...new Set(views.map(({ term }) => term))];
  const values = { leaders, terms };
  if (leaders.length === 1 && leaders[0] !== "none")
    return ok("leader", `${leaders[0]} leads, in term ${terms.join(", ")}`, values);
  if (leaders.every((leader) => leader === "none"))
    return fail(
      "leader",
      "there is no leader",
      "an election takes less than a second: run this check again; if there is still no leader, no majority of the coordinators can reach each other over NATS",
      values,
    );
  return warn(
    "leader",
    `coordinators name different leaders: ${leaders.join(", ")}`,
    "an election may be running: run this check again; if they still differ, the coordinators can't reach each other over NATS",
    values,
  );
}

/** About one second's entries at full load. */
const LAG_LARGE = 2_000;

function judgeLag(views: readonly ClusterView[]): Finding {
  const liveCoordinators = views.flatMap(({ coordinators }) =>
    coordinators.filter(({ role }) => role !== "down"),
  );
  const commit = Math.max(0, ...liveCoordinators.map(({ commitIndex }) => commitIndex));
  const newest = new Map<string, number>();
  for (const { id, appliedIndex } of liveCoordinators)
    newest.set(id, Math.max(newest.get(id) ?? 0, appliedIndex));
  const behind = [...newest]
    .map(([id, applied]) => [id, commit - applied] as const)
    .filter(([, lag]) => lag > LAG_LARGE);
  const values = { commitIndex: commit, applied: Object.fromEntries(newest) };
  if (behind.length === 0)
    return ok(
      "lag",
      `all coordinators have applied the log up to entry ${commit}, or nearly`,
      values,
    );
  const description = behind.map(([id, lag]) => `${id} by ${lag}`).join(", ");
  return warn(
    "lag",
    `behind entry ${commit}: ${description}`,
    views.some((view) => findFault(view, "copy") !== undefined)
      ? "it waits for a copy of the state: see `copy`"
      : "it should catch up by itself; if it falls further behind, its disk or its machine is too slow",
    values,
  );
}

/**
 * State hashes can be compared only between coordinators that have applied the same entry. A
 * coordinator that is down is skipped, because the others still report its last hash.
 */
function judgeHashes(
  views: readonly ClusterView[],
  silent: ReadonlySet<string>,
): Finding | undefined {
  const byIndex = new Map<number, Map<string, Set<string>>>();
  let compared = 0;
  for (const { coordinators } of views) {
    for (const { id, appliedIndex, stateHash, role, http } of coordinators) {
      if (appliedIndex === 0 || stateHash === "" || role === "down" || silent.has(http)) continue;
      const hashes = byIndex.get(appliedIndex) ?? new Map<string, Set<string>>();
      byIndex.set(
        appliedIndex,
        hashes.set(stateHash, (hashes.get(stateHash) ?? new Set<string>()).add(id)),
      );
    }
  }
  for (const [index, hashes] of byIndex) {
    if (hashes.size > 1) {
      const description = [...hashes.values()].map((ids) => [...ids].join("+")).join(" and ");
      return fail(
        "state",
        `the states of ${description} differ after entry ${index}`,
        "a fault of memory or disk, or a person, changed a record: the coordinators in the minority stop by themselves (TRIAD_STATE_DIVERGED); replace them with `triad coordinators replace ID`",
        { index },
      );
    }
    compared = Math.max(compared, ...[...hashes.values()].map((ids) => ids.size));
  }
  if (compared < 2) return undefined; // under load they are rarely at the same entry; they compare their own hashes every 256 entries
  return ok(
    "state",
    `${plural(compared, "coordinator has", "coordinators have")} the same state hash`,
    { compared },
  );
}

const VERSION_LENGTH = 12;

function judgeWorkers(view: ClusterView): Finding {
  const { workers } = view;
  const listByState = (state: string): string[] =>
    workers.filter((worker) => worker.state === state).map(({ id }) => id);
  const [up, draining, down] = [listByState("up"), listByState("draining"), listByState("down")];
  const values = { up, draining, down };
  if (view.loadError !== undefined)
    return fail(
      "workers",
      `the team does not load: ${view.loadError}`,
      "fix the file, and save it",
      values,
    );
  if (up.length === 0)
    return fail(
      "workers",
      "no worker is up",
      "tasks are accepted but wait: start a worker with `triad worker` or `triad scale workers 2`",
      values,
    );
  const emptyPool = clusterFaults(view, Date.now()).find(({ key }) => key === "workers");
  if (emptyPool !== undefined) return fail("workers", emptyPool.title, emptyPool.next, values);
  const unused = describeUnusedPools(view);
  if (unused !== undefined)
    return warn("workers", unused, "check its spelling, or deploy the agents that need it", values);
  const running = Map.groupBy(
    workers.filter(({ state, version }) => state === "up" && version !== undefined),
    ({ version = "" }) => version.slice(0, VERSION_LENGTH),
  );
  const versions = [...running].map(
    ([version, own]) => `${version} on ${own.map(({ id }) => id).join(" ")}`,
  );
  const versionsNote =
    versions.length < 2 ? "" : `; several versions of the team are running: ${versions.join(", ")}`;
  const description = `${up.length} up${draining.length > 0 ? `, ${draining.length} draining` : ""}${down.length > 0 ? `, down: ${down.join(", ")}` : ""}${versionsNote}`;
  return ok("workers", description, values);
}

function judgeRefusals(probes: readonly CoordinatorProbe[]): readonly Finding[] {
  const refusals = probes.flatMap(({ http, view }) =>
    (view?.refuses ?? []).map((refusal) => ({ ...refusal, http })),
  );
  return [...Map.groupBy(refusals, ({ feature }) => feature)].map(([feature, all]) =>
    warn(feature, `refused by ${all.map(({ http }) => http).join(", ")}`, all[0]?.reason ?? ""),
  );
}

function judgeVersions(probes: readonly CoordinatorProbe[]): Finding | undefined {
  const versions = [
    ...new Set(probes.flatMap(({ version }) => (version === undefined ? [] : [version]))),
  ];
  if (versions.length === 0) return undefined;
  if (versions.length === 1)
    return ok("versions", `every coordinator serves API ${versions[0]}`, { versions });
  const description = probes
    .flatMap(({ http, version }) => (version === undefined ? [] : [`${http} ${version}`]))
    .join(", ");
  return warn(
    "versions",
    `coordinators serve different APIs: ${description}`,
    "finish the upgrade: all coordinators should run the same version",
    { versions },
  );
}

/** With a larger offset, deadlines are visibly early or late after a change of leader. */
const CLOCK_OFFSET_MS = 2_000;

function judgeClocks(probes: readonly CoordinatorProbe[]): Finding | undefined {
  const offsets = probes.flatMap(({ http, clockMs }) =>
    clockMs === undefined ? [] : [{ http, ...clockMs }],
  );
  if (offsets.length === 0) return undefined;
  const values = {
    offsets: offsets.map(({ http, least, most }) => ({ http, leastMs: least, mostMs: most })),
  };
  const off = offsets.filter(
    ({ least, most }) => least > CLOCK_OFFSET_MS || most < -CLOCK_OFFSET_MS,
  );
  const spread =
    Math.max(...offsets.map(({ least }) => least)) - Math.min(...offsets.map(({ most }) => most));
  if (off.length === 0 && spread <= CLOCK_OFFSET_MS)
    return ok(
      "clocks",
      "the coordinators' clocks agree with this machine's, within two seconds",
      values,
    );
  const description = (off.length > 0 ? off : offsets)
    .map(({ http, least, most }) => `${http} by ${Math.round((least + most) / 2_000)} s`)
    .join(", ");
  return warn(
    "clocks",
    `clocks are off: ${description}`,
    "run NTP on every machine: deadlines and retention follow the leader's clock",
    values,
  );
}
