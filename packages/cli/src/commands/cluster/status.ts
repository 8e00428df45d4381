/** `triad status`: shows the cluster as one coordinator sees it. */
import {
  type ClusterView,
  type CoordinatorView,
  clusterFaults,
  clusterHealth,
  describeBottleneck,
  describeBusyRatio,
  describeVersionFaults,
  describeWorkerState,
  type HealthState,
  listErasureWarnings,
  listStorageWarnings,
  messageOf,
  servesPool,
} from "@triad/protocol/words";
import { withLogs } from "../../cluster/known-logs.ts";
import { describeUnusedPools } from "../../cluster/unused-pools.ts";
import { type ClusterFlags, connectCluster, dataFiles } from "../../connection/connect.ts";
import { sizeText } from "../../doctor/finding.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json, note, type Style, shown, styled, table } from "../../terminal/output.ts";
import { listScheduleFailures } from "../tasks/schedule.ts";
import { showVersions } from "./versions.ts";

const STYLES: Readonly<Record<HealthState, Style>> = { ok: "green", warn: "yellow", bad: "red" };

function formatRole({ role, learner }: CoordinatorView): string {
  if (role === "down") return styled("red", role);
  if (role === "leader") return styled("green", role);
  return learner === true ? "learner" : role;
}

function formatFreeDisk({ diskFreeBytes, diskFull }: CoordinatorView): string {
  const text = diskFreeBytes === undefined ? "—" : sizeText(diskFreeBytes);
  return diskFull === true ? styled("red", text) : text;
}

function showPools({ pools = [], workers }: ClusterView): string {
  const rows = pools.map(({ pool, waiting }) => {
    const up = workers.filter((worker) => worker.state === "up" && servesPool(worker, pool));
    return [pool, up.map(({ id }) => id).join(", ") || "none", waiting];
  });
  return table(["POOL", "WORKERS", "TASKS WAITING"], rows);
}

export async function runStatus(
  flags: ClusterFlags & { readonly json?: boolean },
): Promise<number> {
  const client = await connectCluster(flags);
  const view = await client.cluster();
  // Below feature level 1 there is only one version, and the API for versions does not exist.
  const versions =
    (view.level ?? 0) === 0
      ? []
      : view.leader
        ? await client.versions().catch(warnUnavailable("versions of the team"))
        : undefined;
  const schedules = view.leader
    ? await client.schedules().catch(warnUnavailable("schedules"))
    : undefined;
  const failingSchedules = schedules?.filter(({ lastError }) => lastError !== undefined) ?? [];
  if (flags.json === true) {
    json({
      ...view,
      ...(versions && { versions }),
      ...(failingSchedules.length > 0 && { failingSchedules }),
    });
    return EXIT.done;
  }
  const { running, completed, failed } = view.tasks;
  const { state, word } = clusterHealth(view);
  data(
    `${styled(STYLES[state], word)}  ${styled("bold", view.cluster)}  term ${view.term}  leader ${view.leader || styled("red", "none")}`,
  );
  data(`tasks: ${running} open, ${completed} completed, ${failed} failed`);
  data(`limited by: ${shown(describeBottleneck(view))}\n`);
  const faults = clusterFaults(withLogs(view, await dataFiles(flags)), Date.now());
  for (const fault of [
    ...faults,
    ...describeVersionFaults(view),
    ...listStorageWarnings(view),
    ...listErasureWarnings(view),
  ]) {
    data(`${styled(STYLES[fault.state], fault.title)}\n  ${fault.what}\n  → ${fault.next}\n`);
  }
  for (const failure of listScheduleFailures(failingSchedules))
    data(`${styled("yellow", failure)}\n`);
  data(
    table(
      ["COORDINATOR", "ROLE", "TERM", "COMMIT", "APPLIED", "PID", "HTTP", "DISK FREE", "BUSY"],
      view.coordinators.map((c) => [
        c.id,
        formatRole(c),
        c.term,
        c.commitIndex,
        c.appliedIndex,
        c.pid ?? "—",
        c.http,
        formatFreeDisk(c),
        describeBusyRatio(c.busyRatio),
      ]),
      { optional: ["PID", "TERM", "COMMIT", "DISK FREE", "BUSY"] },
    ),
  );
  if (view.workers.length === 0) data(`\nno worker has registered`);
  else {
    // The cluster remembers the last workers that ended. They need no rows of their own.
    const working = view.workers.filter(({ state }) => state !== "down");
    const rows = working.map((w) => [
      w.id,
      styled(w.state === "up" ? "green" : "yellow", w.state),
      w.threads,
      w.agents,
      w.inFlight,
      w.pid,
      describeBusyRatio(w.busyRatio),
    ]);
    if (versions !== undefined && versions.length > 0) data(`\n${showVersions(versions)}`);
    data(
      rows.length === 0
        ? "\nno worker is up"
        : `\n${table(["WORKER", "STATE", "THREADS", "AGENTS", "IN FLIGHT", "PID", "BUSY"], rows)}`,
    );
    for (const state of ["down", "stopped"]) {
      const ended = view.workers.filter((worker) => describeWorkerState(worker) === state);
      if (ended.length > 0) data(`${state}: ${ended.map(({ id }) => id).join(", ")}`);
    }
  }
  if (view.awaitingSignals !== undefined)
    data(`\ntasks that wait for a signal: ${view.awaitingSignals}`);
  if (view.callFailures !== undefined) {
    const rows = view.callFailures.map(({ kind, name, calls, failedCalls, error = "" }) => [
      `${kind}:${name}`,
      `${failedCalls} of ${calls}`,
      error,
    ]);
    data(
      `\n${table(["CALLS OF", "FAILED IN 10 MIN", "LAST ERROR"], rows, { texts: ["LAST ERROR"] })}`,
    );
  }
  const unusedPools = describeUnusedPools(view);
  if (unusedPools !== undefined) data(styled("yellow", unusedPools));
  if (view.pools !== undefined) data(`\n${showPools(view)}`);
  if (view.outages !== undefined) {
    const rows = view.outages.map(({ services, tasks, since, reason }) => [
      services.join(", "),
      tasks,
      since,
      reason,
    ]);
    data(`\n${table(["SERVICE AWAY", "TASKS WAITING", "SINCE", "LAST FAILURE"], rows)}`);
    for (const { services } of view.outages.filter(({ needsOperator }) => needsOperator))
      data(
        styled(
          "yellow",
          `access to ${shown(services.join(" or "))} is refused: check the key, the credit and the model's name`,
        ),
      );
  }
  if (view.models !== undefined) {
    const rows = view.models.map(({ model, calls, waiting }) => [model, calls, waiting]);
    data(`\n${table(["MODEL", "CALLS RUNNING", "CALLS WAITING"], rows)}`);
  }
  return EXIT.done;
}

/** Without a leader these can't be read, but the rest of the status matters even more. */
function warnUnavailable(what: string): (error: unknown) => undefined {
  return (error) => void note(`the ${what} can't be read now: ${messageOf(error)}`);
}
