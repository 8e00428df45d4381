/**
 * Adds the links between background tasks to the rows of a run's tree. Linked tasks are always in
 * the same tenant, so whoever may read a tree may read them too. A removed task gets no link.
 */
import type { TaskLink, TreeRow } from "@triad/protocol";
import type { StartRecord } from "../../../rules/state/records/background-records.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import { findRootTask } from "../../../rules/state/store/callers.ts";
import type { StateReader } from "../../../rules/state/store/state-reader.ts";
import { Pace } from "../pace.ts";
import { lastAgent } from "../tasks/last-agent.ts";

/** @param task the task of the first row */
export async function addTaskLinks(
  state: StateReader,
  task: TaskRecord,
  rows: readonly TreeRow[],
): Promise<readonly TreeRow[]> {
  const owner = findRootTask(state, task);
  if (owner.started === undefined && task.background === undefined) return rows;
  const links = new Map<TreeRow | undefined, readonly TaskLink[]>();
  const addLink = (row: TreeRow | undefined, link: TaskLink): void =>
    void links.set(row, [...(links.get(row) ?? []), link]);
  for (const link of listOriginLinks(state, task)) addLink(rows[0], link);

  const pace = new Pace();
  const rowsByTask = Map.groupBy(rows, (row) => row.task);
  for (const entry of owner.started ?? []) {
    const started = state.task(entry.task);
    if (started?.background?.kind !== "started") continue;
    const callerRows = rowsByTask.get(started.background.caller) ?? [];
    const row = findStartRow(state, callerRows, started.id, started.openedAt - task.openedAt);
    addLink(row, createLink(state, "started", started));
    if (pace.shouldYield(callerRows.length)) await pace.yield();
  }
  return rows.map((row) => {
    const rowLinks = links.get(row);
    return rowLinks === undefined ? row : { ...row, links: rowLinks };
  });
}

function listOriginLinks(state: StateReader, { id, background }: TaskRecord): readonly TaskLink[] {
  if (background === undefined) return [];
  if (background.kind === "started") return listOwnerLink(state, id, background);
  if (background.kind !== "report") return [];
  return background.of
    .flatMap((reported) => state.task(reported) ?? [])
    .map((reported) => createLink(state, "reportOf", reported));
}

function listOwnerLink(state: StateReader, id: string, start: StartRecord): readonly TaskLink[] {
  const owner = state.task(start.owner);
  // After the owner's removal, another task may have its id.
  if (!owner?.started?.some(({ task }) => task === id)) return [];
  const link = createLink(state, "startedBy", owner);
  return [
    { ...link, step: start.step, agent: state.step(owner.id, start.step)?.agent ?? link.agent },
  ];
}

function createLink(
  state: StateReader,
  relation: TaskLink["relation"],
  task: TaskRecord,
): TaskLink {
  const { id, conversation, status, to } = task;
  return { relation, task: id, conversation, agent: lastAgent(state, task) ?? to ?? null, status };
}

/**
 * A start inside a tool has no record of its own. So this takes the call that was running at that
 * time, and among several the one that has returned the task's id. If that leaves the call unknown,
 * it takes the agent's row.
 * @param rows those of the task that has made the start
 */
function findStartRow(
  state: StateReader,
  rows: readonly TreeRow[],
  started: string,
  atMs: number,
): TreeRow | undefined {
  const wasRunning = ({ startMs, endMs = atMs }: TreeRow): boolean =>
    startMs <= atMs && atMs <= endMs;
  const hasReturnedId = ({ task, step, member, effect = 0 }: TreeRow): boolean => {
    const outcome = state.effect(task, step, member, effect)?.outcome;
    return outcome?.kind === "returned" && outcome.value.includes(started);
  };
  const calls = rows.filter((row) => row.kind === "tool" && wasRunning(row));
  return (
    // An inner call follows the call that contains it.
    calls.findLast(hasReturnedId) ??
    (calls.length === 1 ? calls[0] : undefined) ??
    rows.findLast((row) => row.kind === "agent" && row.effect === undefined && wasRunning(row)) ??
    rows[0]
  );
}
