/**
 * Splits a task's steps into one part for each agent that has worked on them, with its times and
 * the reason why that agent was chosen. The run's tree (run-tree.ts) is built from these parts.
 */
import { CHECK_STEP, describeDecision, type RoutingDecision, type Usage } from "@triad/protocol";
import type { Member, TaskRecord } from "../../../rules/state/records/records.ts";
import type { StepRecord } from "../../../rules/state/records/step-records.ts";
import type { RecordAt } from "../../../rules/state/records/tables.ts";
import type { TaskEventRecord } from "../../../rules/state/records/task-event-records.ts";
import { readTaskEvent } from "../../../rules/state/records/task-events.ts";
import type { StateReader } from "../../../rules/state/store/state-reader.ts";
import type { Pace } from "../pace.ts";
import { findOpenStep } from "../tasks/open-step-view.ts";
import { joinNotes, type StepAddress, type TreeNode } from "./nodes.ts";

/** One agent's part in one step. */
export interface StepPart {
  readonly place: StepAddress;
  readonly agent: string;
  readonly state: TreeNode["state"];
  /** Each time that a worker got it. Empty if the task had only one for each step. */
  readonly starts: readonly TaskEventRecord[];
  readonly startedAt: number;
  readonly endedAt: number | undefined;
  readonly routing?: RoutingDecision | null | undefined;
  /** Absent unless the step is committed, like `usage`. */
  readonly outcome?: StepRecord["outcome"];
  readonly usage?: Usage;
  readonly note?: string;
}

export interface TaskEvents {
  /** By the number of the step. */
  readonly starts: ReadonlyMap<number, readonly TaskEventRecord[]>;
  /** From an end of the task to its retry. */
  readonly pauses: readonly { readonly step: number; readonly from: number; readonly to: number }[];
}

export const TASK_STATES = {
  queued: "waiting",
  running: "running",
  waiting: "waiting",
  completed: "done",
  failed: "failed",
  expired: "failed",
  cancelled: "cancelled",
} as const;
const MEMBER_STATES = {
  waiting: "waiting",
  assigned: "running",
  parked: "waiting",
  finished: "done",
  failed: "failed",
} as const;
const VOTE_LABELS = {
  won: "its answer won",
  agreed: "it agreed",
  differed: "it disagreed",
  answered: "it answered",
  failed: "it gave no answer",
  voided: "the vote ended without it",
} as const;

/**
 * Whether the task has completed without a wait or a crash. It then has exactly two events of its
 * own, and two for each step.
 */
export const hasRunStraight = ({ status, events, steps }: TaskRecord): boolean =>
  status === "completed" && events === 2 * steps + 2;

export async function readTaskEvents(
  state: StateReader,
  task: TaskRecord,
  pace: Pace,
): Promise<TaskEvents> {
  const starts = new Map<number, TaskEventRecord[]>();
  const pauses: TaskEvents["pauses"][number][] = [];
  if (hasRunStraight(task)) return { starts, pauses };
  // Consecutive events share a record, which is decoded only once.
  let page: { readonly key: string; readonly record: unknown } | undefined;
  const get = <K extends string>(key: K): RecordAt<K> | undefined => {
    if (page?.key !== key) page = { key, record: state.get(key) };
    return page.record as RecordAt<K> | undefined;
  };
  let lastAt = task.openedAt;
  for (let n = 1; n <= task.events; n++) {
    const event = readTaskEvent({ get }, task.id, n);
    if (event === undefined) break;
    const { step, at } = event;
    if (event.event === "retried") pauses.push({ step, from: lastAt, to: at });
    if (event.event === "routed") {
      if (!starts.has(step)) starts.set(step, []);
      starts.get(step)?.push(event);
    }
    lastAt = at;
    if (pace.shouldYield()) await pace.yield();
  }
  return { starts, pauses };
}

/** The check of the message, the committed steps, and the step that is open or has ended the task. */
export function* iterateParts(
  state: StateReader,
  task: TaskRecord,
  { starts }: TaskEvents,
): Generator<StepPart> {
  if (state.journal(task.id, CHECK_STEP, 0) !== undefined) yield readCheck(state, task);
  for (let n = 1; n <= task.steps; n++) {
    const step = state.step(task.id, n);
    if (step !== undefined) yield* listCommittedParts(task, step, starts.get(n) ?? []);
  }
  if (task.status === "completed") return;
  const n = task.steps + 1;
  const open = findOpenStep(task);
  for (const [member, memberStarts] of Map.groupBy(starts.get(n) ?? [], (start) => start.member)) {
    const record = open?.members[member];
    yield {
      place: { task: task.id, step: n, member },
      agent: memberStarts.at(-1)?.agent ?? "",
      state: readOpenState(task, record),
      starts: memberStarts,
      startedAt: memberStarts[0]?.at ?? task.openedAt,
      endedAt: task.endedAt ?? undefined,
      routing: record?.routing,
    };
  }
}

function readOpenState(task: TaskRecord, member: Member | undefined): TreeNode["state"] {
  if (task.undoing !== undefined) return "undoing";
  if (task.phase === "ended" || member === undefined) return TASK_STATES[task.status];
  return member.awaits ? "running" : MEMBER_STATES[member.state];
}

/**
 * The input guardrails check the message before step 1. Their calls are recorded under CHECK_STEP.
 */
function readCheck(state: StateReader, task: TaskRecord): StepPart {
  const effects = state.effects(task.id, CHECK_STEP, 0);
  const startedAt = effects[0]?.startedAt ?? task.openedAt;
  const hasPassed = task.check?.state !== "open";
  const openState = task.refusal === "input" ? "refused" : TASK_STATES[task.status];
  return {
    place: { task: task.id, step: 1, member: 0, inCheck: true },
    agent: "guardrails",
    state: hasPassed ? "done" : openState,
    starts: [],
    startedAt,
    endedAt: hasPassed ? (effects.at(-1)?.endedAt ?? startedAt) : (task.endedAt ?? undefined),
  };
}

function listCommittedParts(
  task: TaskRecord,
  step: StepRecord,
  allStarts: readonly TaskEventRecord[],
): readonly StepPart[] {
  const createPart = (member: number, agent: string): StepPart => {
    const starts = allStarts.filter((start) => start.member === member);
    return {
      place: { task: task.id, step: step.n, member },
      agent,
      state: "done",
      starts,
      startedAt: starts[0]?.at ?? step.startedAt,
      endedAt: step.finishedAt,
    };
  };
  const { members, routing, outcome, usage } = step;
  if (members === null) return [{ ...createPart(0, step.agent), routing, outcome, usage }];
  return members.map(({ member, agent, outcome: vote }) => ({
    ...createPart(member, agent),
    ...(vote === "failed" && { state: "failed" }),
    ...(vote === "voided" && { state: "cancelled" }),
    note: `in an ensemble of ${members.length}: ${VOTE_LABELS[vote]}`,
  }));
}

/** Why the agent has the step. @param before the part that came before it in the task */
export function explainChoice(
  { routing, note }: StepPart,
  before: StepPart | undefined,
): string | undefined {
  return joinNotes(
    note,
    before?.outcome === "handoff" && `hand-off from ${before.agent}`,
    routing?.replaces && `took over from ${routing.replaces.join(" and ")}, which failed`,
    // The router's reason is about the agent that has failed.
    routing && !routing.replaces ? explainRouting(routing) : undefined,
  );
}

/** An agent that was asked for by name needs no explanation. */
function explainRouting(routing: RoutingDecision): string | undefined {
  const { rule, reason, runnerUp, jobCandidates } = routing;
  if (rule !== undefined) return describeDecision(routing);
  if (reason === "named") return undefined;
  const rival = reason === "best" && runnerUp !== null ? `, ahead of ${runnerUp}` : "";
  return joinNotes(
    `router: ${describeDecision(routing)}${rival}`,
    jobCandidates && `the matrix chose among ${jobCandidates.map(({ agent }) => agent).join(", ")}`,
  );
}
