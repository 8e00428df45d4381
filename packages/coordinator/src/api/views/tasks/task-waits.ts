/**
 * Lists why a task waits. The API's `waits` is this list, and its older fields are taken from it.
 * So the API, the terminal, the dashboard and chat UIs agree, also for a task that awaits others.
 */
import type { GoesOnView, TaskWait } from "@triad/protocol";
import { iso } from "../../../iso-time.ts";
import { findWakeTime } from "../../../rules/state/conversations/conversation-order.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import { listStepQuestions } from "../../../rules/state/store/journal.ts";
import { readOpenCalls } from "../../../rules/state/store/journal-index.ts";
import type { StateReader } from "../../../rules/state/store/state-reader.ts";
import { listOwnSignalWaits } from "../signal-view.ts";
import { showActor } from "./actor-address.ts";
import { awaitedTasks } from "./called-tasks.ts";
import { showOwnOutage } from "./outage-view.ts";

/** What needs somebody to act comes first. */
const RANKS: readonly string[] = ["person", "outage", "signal", "sleep", "start", "queue", "agent"];
const WAITS_SHOWN = 20;
/** A list has many rows, and each may await thousands of tasks. */
const CALLED_TASKS_READ = 100;

/** Its own waits, and then those of each task that it awaits. */
export function listWaits(
  state: StateReader,
  root: TaskRecord,
  calledMax: number = Number.POSITIVE_INFINITY,
): readonly TaskWait[] {
  const waits = listOwnWaits(state, root);
  let remainingReads = calledMax;
  const addCalls = (caller: TaskRecord): void => {
    for (const { task: calledTask, agent, actor } of awaitedTasks(state, caller, remainingReads)) {
      const called = remainingReads-- > 0 ? state.task(calledTask) : undefined;
      if (called === undefined) return;
      const callee = { calledTask, ...(actor && { actor }) };
      waits.push({ kind: "agent", ...callee, ...(agent !== null && { name: agent }) });
      for (const wait of listOwnWaits(state, called)) waits.push({ ...wait, ...callee });
      addCalls(called);
    }
  };
  addCalls(root);
  return waits;
}

function listOwnWaits(state: StateReader, task: TaskRecord): TaskWait[] {
  const { phase, startAt } = task;
  if (phase === "queued") {
    if (startAt !== undefined) return [{ kind: "start", until: iso(startAt) }];
    const name = findTaskAhead(state, task);
    return [{ kind: "queue", ...(name !== undefined && { name }), ...showActor(state, task) }];
  }
  const outage = showOwnOutage(task);
  const wakesAt = findWakeTime(task);
  return [
    ...(isAsking(state, task) ? [{ kind: "person" }] : []),
    ...(outage === undefined ? [] : [{ kind: "outage", outage }]),
    ...listOwnSignalWaits(state, task).map((signal) => ({ kind: "signal", signal })),
    ...(wakesAt === undefined ? [] : [{ kind: "sleep", until: iso(wakesAt) }]),
  ];
}

/**
 * Whether the task or one that it awaits, at any depth, has a question for a person. A suspended
 * task stores the answer, so this reads only subagents of tasks that are still working.
 * @param reads gets the number of tasks that were read added to it
 */
export function waitsForPerson(
  state: StateReader,
  task: TaskRecord,
  reads: { tasks: number } = { tasks: 0 },
): boolean {
  const { id, step, rests: suspension } = task;
  if (suspension !== undefined) return suspension.isForPerson;
  if (step === null) return false;
  if (isAsking(state, task)) return true;
  for (const { member } of step.members) {
    if ((state.journal(id, step.n, member)?.calls ?? 0) === 0) continue;
    for (const call of readOpenCalls(state, { task: id, step: step.n, member })) {
      reads.tasks++;
      const called = state.task(call);
      if (called !== undefined && waitsForPerson(state, called, reads)) return true;
    }
  }
  return false;
}

const isAsking = (state: StateReader, { id, status, step }: TaskRecord): boolean =>
  status === "waiting" && step !== null && listStepQuestions(state, id, step).length > 0;

/** The task before this queued one in the same conversation. */
function findTaskAhead(state: StateReader, { id, conversation }: TaskRecord): string | undefined {
  const record = state.conversation(conversation);
  const position = record?.queue.indexOf(id) ?? -1;
  return position > 0 ? record?.queue[position - 1] : (record?.busy ?? undefined);
}

/** In a single task's view, these two fields also have the waits of called tasks. */
export function pickOutageAndSignals(
  waits: readonly TaskWait[],
): Pick<GoesOnView, "outage" | "awaitedSignals"> {
  const [outage] = waits.flatMap((wait) => wait.outage ?? []);
  const awaitedSignals = waits.flatMap(({ signal }) => signal ?? []);
  return { ...(outage && { outage }), ...(awaitedSignals.length > 0 && { awaitedSignals }) };
}

export const findOwnWait = (waits: readonly TaskWait[], kind: string): TaskWait | undefined =>
  waits.find((wait) => wait.kind === kind && wait.calledTask === undefined);

export function showWaits(state: StateReader, task: TaskRecord): GoesOnView {
  const waits = listWaits(state, task, CALLED_TASKS_READ);
  if (waits.length === 0) return {};
  const startAt = findOwnWait(waits, "start")?.until;
  const wakesAt = findOwnWait(waits, "sleep")?.until;
  return {
    waits: waits
      .toSorted((a, b) => RANKS.indexOf(a.kind) - RANKS.indexOf(b.kind))
      .slice(0, WAITS_SHOWN),
    ...(waitsForPerson(state, task) && { waitsForPerson: true }),
    ...pickOutageAndSignals(waits.filter(({ calledTask }) => calledTask === undefined)),
    ...(startAt !== undefined && { startAt }),
    ...(wakesAt !== undefined && { sleepsUntil: wakesAt }),
  };
}
