/**
 * Lays out called tasks as branches. Each leaves its caller's bar, runs in the called agent's lane,
 * and rejoins the bar where it ended. Pure.
 */
import type { AwayView, CalledView, TaskTimelineView } from "@triad/protocol/words";

export interface Branch {
  readonly key: string;
  readonly call: CalledView;
  readonly fromLane: number;
  readonly lane: number;
  /** Branches that overlap in one lane get different rows. */
  readonly row: number;
  readonly x: number;
  readonly width: number;
  /** Undefined while the task is open. */
  readonly tookMs: number | undefined;
}

export const isCall = (away: AwayView): away is AwayView & { readonly call: CalledView } =>
  away.call !== undefined;

export const agentOf = ({ agent }: CalledView): string => agent ?? "another agent";

interface PlacedCall {
  readonly kind: string;
  readonly x: number;
  readonly away?: AwayView;
}

export function branchesOf(
  task: TaskTimelineView,
  placed: readonly PlacedCall[],
  callers: readonly { readonly step: number; readonly member: number; readonly lane: number }[],
  lanes: ReadonlyMap<string, number>,
  endX: number,
): Branch[] {
  const ends = new Map<number, number[]>();
  return (task.away ?? []).filter(isCall).map((away): Branch => {
    const { step, member, n, call, startedAt, endedAt } = away;
    const at = (kind: string): number | undefined =>
      placed.find((one) => one.away === away && one.kind === kind)?.x;
    const x = at("called") ?? 0;
    const width = Math.max(0, (at("joined") ?? endX) - x);
    const lane = lanes.get(agentOf(call)) ?? 0;
    const rows = ends.get(lane) ?? [];
    const free = rows.findIndex((end) => end <= x);
    const row = free < 0 ? rows.length : free;
    rows[row] = x + width;
    ends.set(lane, rows);
    const fromLane = callers.find((bar) => bar.step === step && bar.member === member)?.lane ?? 0;
    const tookMs = endedAt === undefined ? undefined : Date.parse(endedAt) - Date.parse(startedAt);
    return {
      key: `${task.task}/${step}/${member}/${n}`,
      call,
      fromLane,
      lane,
      row,
      x,
      width,
      tookMs,
    };
  });
}
