/**
 * Lays out a conversation as a picture: one lane per agent, with time running to the right. Pure.
 *
 * L1: the order on the screen is the order of the log. A later event is never further left, and
 * events of the same millisecond keep their order.
 * L2: time is not to scale. A step is always wide enough to see and click, and a long pause is
 * shortened to a mark with its length.
 */
import type { AwayView, StepBarView, TaskTimelineView, TimelineView } from "@triad/protocol/words";
import { agentOf, type Branch, branchesOf, isCall } from "./branches-layout.ts";

export interface Start {
  readonly x: number;
  readonly width: number;
  readonly attempt: number;
  readonly worker: string;
  readonly fence: number;
  readonly at: string;
  /** The start ended because it asked a person, not because it failed. */
  readonly hasAsked: boolean;
  /** The start ended because the step slept or waited for agents that it had called. */
  readonly wasAway: boolean;
}

export interface Bar {
  readonly key: string;
  readonly task: string;
  readonly step: number;
  readonly member: number;
  readonly agent: string;
  readonly lane: number;
  readonly x: number;
  readonly width: number;
  /** other: another member's answer was used, or the task ended first. */
  readonly state: "committed" | "running" | "waiting" | "sleeping" | "failed" | "other";
  readonly starts: readonly Start[];
  readonly committed: StepBarView | undefined;
}

export interface Arrow {
  readonly key: string;
  readonly kind: "asked" | "handoff" | "answer";
  readonly task: string;
  /** The step that handed on; 0 for the request. */
  readonly step: number;
  readonly fromX: number;
  readonly fromLane: number;
  readonly toX: number;
  readonly toLane: number;
  readonly facts: readonly string[];
}

export interface Mark {
  readonly key: string;
  readonly kind: "opened" | "ended";
  readonly task: TaskTimelineView;
  readonly x: number;
}

export interface Pause {
  readonly key: string;
  readonly x: number;
  readonly width: number;
  readonly ms: number;
}

/** A time on the axis. */
export interface Tick {
  readonly x: number;
  /** Milliseconds since the epoch. */
  readonly at: number;
}

export interface Layout {
  /** Agents from top to bottom. Lane 0 is the person who asked, so the first agent has lane 1. */
  readonly agents: readonly string[];
  readonly bars: readonly Bar[];
  readonly arrows: readonly Arrow[];
  readonly branches: readonly Branch[];
  readonly marks: readonly Mark[];
  readonly pauses: readonly Pause[];
  /** Every moment with a position, from left to right. */
  readonly ticks: readonly Tick[];
  readonly width: number;
}

const MARGIN = 28;
/** The minimum distance of each kind of moment from the one before it. */
const ROOM = {
  opened: 46,
  start: 30,
  restart: 12,
  called: 12,
  joined: 26,
  finish: 26,
  ended: 34,
} as const;
/**
 * Extra distance for elapsed time: this much for each doubling of the milliseconds, up to
 * ADDED_MAX.
 */
const PER_DOUBLING = 5;
const ADDED_MAX = 70;
/** An idle pause of at least this length gets a mark. */
const PAUSE_MS = 10_000;

interface Moment {
  readonly at: number;
  readonly kind: keyof typeof ROOM;
  readonly task: TaskTimelineView;
  /** The step that this start or finish belongs to. */
  readonly step: number;
  readonly member: number;
  readonly start?: TaskTimelineView["starts"][number];
  readonly away?: AwayView;
}

/**
 * Inserts the start and end of each call into the moments of its task. Within one millisecond, they
 * come after the start of their step and before its end.
 */
function addCalls(moments: Moment[], task: TaskTimelineView): void {
  const add = (at: string, kind: "called" | "joined", away: AwayView): void => {
    const { step, member } = away;
    const moment: Moment = { at: Date.parse(at), kind, task, step, member, away };
    const isAfter = (one: Moment): boolean =>
      one.at > moment.at ||
      (one.at === moment.at &&
        (one.kind === "ended" || (one.kind === "finish" && one.step === step)));
    const next = moments.findIndex(isAfter);
    moments.splice(next < 0 ? moments.length : next, 0, moment);
  };
  for (const away of (task.away ?? []).filter(isCall)) {
    add(away.startedAt, "called", away);
    if (away.endedAt !== undefined) add(away.endedAt, "joined", away);
  }
}

function momentsOf(task: TaskTimelineView): Moment[] {
  const none = { step: 0, member: 0 };
  const moments: Moment[] = [{ at: Date.parse(task.openedAt), kind: "opened", task, ...none }];
  const seen = new Set<string>();
  const finishes = new Map(task.steps.map((step) => [step.n, step]));
  const finish = (step: StepBarView): void => {
    finishes.delete(step.n);
    moments.push({
      at: Date.parse(step.finishedAt),
      kind: "finish",
      task,
      step: step.n,
      member: 0,
    });
  };
  for (const start of task.starts) {
    for (const [n, step] of finishes) if (n < start.step) finish(step);
    const key = `${start.step}/${start.member}`;
    const kind = seen.has(key) ? "restart" : "start";
    seen.add(key);
    moments.push({
      at: Date.parse(start.at),
      kind,
      task,
      step: start.step,
      member: start.member,
      start,
    });
  }
  for (const step of [...finishes.values()]) finish(step);
  if (task.endedAt !== undefined)
    moments.push({ at: Date.parse(task.endedAt), kind: "ended", task, ...none });
  addCalls(moments, task);
  return moments;
}

/** The extra distance for a stretch of time. */
function added(ms: number): number {
  return Math.min(ADDED_MAX, PER_DOUBLING * Math.log2(1 + Math.max(0, ms) / 4));
}

interface Placed extends Moment {
  readonly x: number;
}

function place(moments: readonly Moment[]): {
  readonly placed: readonly Placed[];
  readonly pauses: readonly Pause[];
  readonly width: number;
} {
  const placed: Placed[] = [];
  const pauses: Pause[] = [];
  let x = MARGIN;
  let before: Moment | undefined;
  for (const moment of moments) {
    if (before !== undefined) {
      const ms = moment.at - before.at;
      const together =
        moment.kind === "start" &&
        before.kind === "start" &&
        moment.step === before.step &&
        moment.task === before.task;
      const room = together ? 0 : ROOM[moment.kind] + added(ms);
      if (ms >= PAUSE_MS && before.kind === "ended")
        pauses.push({ key: `${moment.task.task}/pause`, x: x + 6, width: room - 12, ms });
      x += room;
    }
    placed.push({ ...moment, x });
    before = moment;
  }
  return { placed, pauses, width: x + MARGIN };
}

/** The state of a step that is not committed. */
function openState(
  { status, endedAt, sleepsUntil, awaitedSignals, waitingFor = [] }: TaskTimelineView,
  { step, member }: Moment,
): Bar["state"] {
  if (endedAt !== undefined) return status === "failed" ? "failed" : "other";
  if (waitingFor.some((one) => one.step === step && one.member === member)) return "waiting";
  return (sleepsUntil ?? awaitedSignals) === undefined ? "running" : "sleeping";
}

/**
 * Whether the step slept or waited for called agents between its start at `at` and its next start.
 */
function wasAway(
  { away = [] }: TaskTimelineView,
  { step, member }: Moment,
  at: string,
  until: string | undefined,
): boolean {
  if (until === undefined) return false;
  return away.some(
    (one) =>
      one.step === step &&
      one.member === member &&
      one.startedAt < until &&
      (one.endedAt ?? until) >= at,
  );
}

/** Whether the step asked a person between its start at `at` and its next start. */
function hasAsked(
  { asked = [] }: TaskTimelineView,
  { step, member }: Moment,
  at: string,
  until: string | undefined,
): boolean {
  return asked.some(
    (one) =>
      one.step === step &&
      one.member === member &&
      one.askedAt >= at &&
      (until === undefined || one.askedAt < until),
  );
}

function barsOf(
  task: TaskTimelineView,
  placed: readonly Placed[],
  lanes: ReadonlyMap<string, number>,
  endX: number,
): Bar[] {
  const finishX = new Map(
    placed.flatMap((moment) =>
      moment.kind === "finish" ? [[moment.step, moment.x] as const] : [],
    ),
  );
  const endedX = placed.find((moment) => moment.kind === "ended")?.x;
  const committed = new Map(task.steps.map((step) => [step.n, step]));
  const groups = Map.groupBy(
    placed.filter((moment) => moment.start !== undefined),
    ({ step, member }) => `${step}/${member}`,
  );
  return [...groups].flatMap(([key, moments]): Bar[] => {
    const [first] = moments;
    const latest = moments.at(-1)?.start;
    if (first === undefined || latest === undefined) return [];
    const step = committed.get(first.step);
    const endsAt = finishX.get(first.step) ?? endedX ?? endX;
    const took = step !== undefined && step.agent === latest.agent;
    const starts = moments.flatMap(({ x, start }, i): Start[] => {
      if (start === undefined) return [];
      const { attempt, worker, fence, at } = start;
      const next = moments[i + 1];
      return [
        {
          x,
          width: (next?.x ?? endsAt) - x,
          attempt,
          worker,
          fence,
          at,
          hasAsked: hasAsked(task, first, at, next?.start?.at),
          wasAway: wasAway(task, first, at, next?.start?.at),
        },
      ];
    });
    const state = took ? "committed" : step === undefined ? openState(task, first) : "other";
    const lane = lanes.get(latest.agent) ?? 0;
    return [
      {
        key: `${task.task}/${key}`,
        task: task.task,
        step: first.step,
        member: first.member,
        agent: latest.agent,
        lane,
        x: first.x,
        width: endsAt - first.x,
        state,
        starts,
        committed: took ? step : undefined,
      },
    ];
  });
}

function arrowsOf(
  task: TaskTimelineView,
  bars: readonly Bar[],
  openedX: number,
  endedX: number | undefined,
): Arrow[] {
  const arrows: Arrow[] = [];
  const byStep = Map.groupBy(bars, (bar) => bar.step);
  const firstStep = Math.min(...byStep.keys());
  for (const bar of byStep.get(firstStep) ?? []) {
    const from = { fromX: openedX, fromLane: 0 };
    arrows.push({
      key: `${bar.key}/asked`,
      kind: "asked",
      task: task.task,
      step: 0,
      ...from,
      toX: bar.x,
      toLane: bar.lane,
      facts: [],
    });
  }
  for (const [i, step] of task.steps.entries()) {
    const source = (byStep.get(step.n) ?? []).find((bar) => bar.state === "committed");
    if (source === undefined) continue;
    const from = { fromX: source.x + source.width, fromLane: source.lane };
    const what = { task: task.task, step: step.n, facts: step.facts };
    if (step.outcome === "continue") continue;
    if (step.outcome !== "finish") {
      for (const bar of byStep.get(task.steps[i + 1]?.n ?? step.n + 1) ?? []) {
        arrows.push({
          key: `${bar.key}/handoff`,
          kind: "handoff",
          ...what,
          ...from,
          toX: bar.x,
          toLane: bar.lane,
        });
      }
    } else if (endedX !== undefined) {
      arrows.push({
        key: `${source.key}/answer`,
        kind: "answer",
        ...what,
        ...from,
        toX: endedX,
        toLane: 0,
      });
    }
  }
  return arrows;
}

export function layOut({ tasks }: TimelineView): Layout {
  const called = tasks.flatMap(({ away = [] }) =>
    away.filter(isCall).map(({ call }) => agentOf(call)),
  );
  const agents = [
    ...new Set([...tasks.flatMap((task) => task.starts.map(({ agent }) => agent)), ...called]),
  ];
  const lanes = new Map(agents.map((agent, i) => [agent, i + 1]));
  // The next task of a conversation may be created while one still runs. So moments are sorted by
  // time; equal times keep the order of the log.
  const moments = tasks.flatMap(momentsOf).sort((a, b) => a.at - b.at);
  const { placed, pauses, width } = place(moments);
  const byTask = Map.groupBy(placed, ({ task }) => task.task);
  const bars: Bar[] = [];
  const arrows: Arrow[] = [];
  const marks: Mark[] = [];
  const branches: Branch[] = [];
  for (const task of tasks) {
    const own = byTask.get(task.task) ?? [];
    const openedX = own.find(({ kind }) => kind === "opened")?.x ?? MARGIN;
    const endedX = own.find(({ kind }) => kind === "ended")?.x;
    const mine = barsOf(task, own, lanes, width - MARGIN + ROOM.finish);
    bars.push(...mine);
    branches.push(...branchesOf(task, own, mine, lanes, endedX ?? width - MARGIN + ROOM.finish));
    arrows.push(...arrowsOf(task, mine, openedX, endedX));
    marks.push({ key: `${task.task}/opened`, kind: "opened", task, x: openedX });
    if (endedX !== undefined)
      marks.push({ key: `${task.task}/ended`, kind: "ended", task, x: endedX });
  }
  const ticks = placed.map(({ x, at }) => ({ x, at }));
  return { agents, bars, arrows, branches, marks, pauses, ticks, width: width + ROOM.finish };
}

/** Selects ticks that are at least `apart` pixels from each other, so that their labels fit. */
export function spacedTicks(ticks: readonly Tick[], zoom: number, apart: number): readonly Tick[] {
  const shown: Tick[] = [];
  for (const tick of ticks)
    if ((tick.x - (shown.at(-1)?.x ?? Number.NEGATIVE_INFINITY)) * zoom >= apart) shown.push(tick);
  return shown;
}
