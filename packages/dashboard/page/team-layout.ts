/**
 * Places a team's agents on an ellipse, and draws arrows between them. Hand-offs go back and forth,
 * so a team has no layers. Pure.
 */
import type { AgentView } from "@triad/protocol/words";

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface TeamNode extends Point {
  readonly name: string;
  readonly isEntry: boolean;
}

export interface TeamEdge {
  readonly from: string;
  readonly to: string;
  readonly kind: "handoff" | "call";
  /** The hand-offs that have happened. */
  readonly count: number;
}

export interface TeamLayout {
  readonly width: number;
  readonly height: number;
  readonly nodes: readonly TeamNode[];
  readonly arrows: readonly (TeamEdge & { readonly path: string; readonly middle: Point })[];
}

type Linked = Pick<AgentView, "id" | "entry" | "handoffs" | "calls" | "handedTo">;

export const NODE = { width: 132, height: 36 } as const;
/** More agents can't be told apart. The picture then has those with the most hand-offs. */
export const NODES_MAX = 16;
const MARGIN = 12;
/** An arrow bends to its right, so that it does not cover the arrow back. */
const BEND = 30;
const GAP = 5;

/** The most frequent first. */
export function edgesOf(agents: readonly Linked[]): readonly TeamEdge[] {
  const edges = agents.flatMap(
    ({ id: from, handoffs = [], calls = [], handedTo = {} }): TeamEdge[] => {
      const counts = new Map([
        ...handoffs.map((to) => [to, 0] as const),
        ...Object.entries(handedTo),
      ]);
      return [
        ...[...counts].map(([to, count]) => ({ from, to, kind: "handoff" as const, count })),
        ...calls.map((to) => ({ from, to, kind: "call" as const, count: 0 })),
      ];
    },
  );
  return edges.toSorted((a, b) => b.count - a.count);
}

export function teamLayout(agents: readonly Linked[]): TeamLayout {
  const edges = edgesOf(agents);
  const busiest = new Set([
    ...edges.flatMap(({ from, to }) => [from, to]),
    ...agents.map(({ id }) => id),
  ]);
  const listed = new Set(agents.map(({ id }) => id));
  const chosen = new Set([...busiest].filter((id) => listed.has(id)).slice(0, NODES_MAX));
  const shown = agents
    .filter(({ id }) => chosen.has(id))
    .toSorted((a, b) => Number(b.entry === true) - Number(a.entry === true));
  const across = Math.max(170, 46 * shown.length);
  const down = shown.length <= 2 ? BEND : Math.max(100, 22 * shown.length);
  const centre = { x: across + NODE.width / 2 + MARGIN, y: down + NODE.height / 2 + MARGIN };
  const nodes = shown.map(({ id, entry }, i): TeamNode => {
    const angle = Math.PI * (1 + (2 * i) / shown.length);
    return {
      name: id,
      isEntry: entry === true,
      x: centre.x + across * Math.cos(angle),
      y: centre.y + down * Math.sin(angle),
    };
  });
  const at = new Map(nodes.map((node) => [node.name, node]));
  const arrows = edges.flatMap((edge) => {
    const [from, to] = [at.get(edge.from), at.get(edge.to)];
    return from === undefined || to === undefined || from === to
      ? []
      : [{ ...edge, ...arrow(from, to, edge.kind === "call" ? 2 : 1) }];
  });
  return { width: 2 * centre.x, height: 2 * centre.y, nodes, arrows };
}

function arrow(
  from: Point,
  to: Point,
  bends: number,
): { readonly path: string; readonly middle: Point } {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const side = (bends * BEND) / Math.hypot(dx, dy);
  const control = { x: from.x + dx / 2 - dy * side, y: from.y + dy / 2 + dx * side };
  const [start, end] = [borderOf(from, control), borderOf(to, control)];
  const text = ({ x, y }: Point): string => `${x.toFixed(1)} ${y.toFixed(1)}`;
  const middle = {
    x: (start.x + 2 * control.x + end.x) / 4,
    y: (start.y + 2 * control.y + end.y) / 4,
  };
  return { path: `M${text(start)}Q${text(control)} ${text(end)}`, middle };
}

/** Where the line from a node's centre towards a point leaves the node. */
function borderOf(node: Point, towards: Point): Point {
  const [dx, dy] = [towards.x - node.x, towards.y - node.y];
  const share = Math.min(
    (NODE.width / 2 + GAP) / Math.abs(dx),
    (NODE.height / 2 + GAP) / Math.abs(dy),
  );
  return { x: node.x + dx * share, y: node.y + dy * share };
}
