/** Draws called tasks as branches that rejoin their caller. Each links to its own conversation. */
import { agentOf, type Branch } from "../branches-layout.ts";
import { duration } from "../format.ts";
import { hrefs } from "../route.ts";
import { toneOf } from "./status.tsx";

const HEIGHT = 10;
/** Vertical offsets of branches that overlap in one lane. */
const ROWS = [0, 14, -14] as const;
/** Maximum width of each of a branch's two bends. */
const BEND_MAX = 14;

function wordsOf({ call, tookMs }: Branch): string {
  return `Call of ${agentOf(call)}: ${call.status}${tookMs === undefined ? "" : `, took ${duration(tookMs)}`}`;
}

interface BranchProps {
  readonly branch: Branch;
  readonly zoom: number;
  /** The middle of a lane. */
  readonly laneY: (lane: number) => number;
}

export function BranchShape({ branch, zoom, laneY }: BranchProps) {
  const { call, fromLane, lane, row } = branch;
  const x = branch.x * zoom;
  const width = branch.width * zoom;
  const bend = Math.min(BEND_MAX, width / 3);
  const y = laneY(lane) + (ROWS[row % ROWS.length] ?? 0);
  const from = laneY(fromLane);
  const end = x + width;
  return (
    <a
      class={`branch tone-${toneOf(call.status)}`}
      href={hrefs.conversation(call.conversation, call.task)}
      {...{ tabindex: -1 }}
      aria-label={wordsOf(branch)}
    >
      <title>{wordsOf(branch)}</title>
      <path d={`M${x} ${from}C${x} ${y} ${x} ${y} ${x + bend} ${y}`} />
      {branch.tookMs === undefined ? null : (
        <path d={`M${end - bend} ${y}C${end} ${y} ${end} ${y} ${end} ${from}`} />
      )}
      <rect
        x={x + bend}
        y={y - HEIGHT / 2}
        width={Math.max(3, width - 2 * bend)}
        height={HEIGHT}
        rx={3}
      />
    </a>
  );
}
