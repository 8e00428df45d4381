/** Lays out a team's agents with their hand-offs and calls, by the library dagre. Pure. */
import { Graph, layout } from "@dagrejs/dagre";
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
  /** How often it has happened. 0: it is only declared. */
  readonly count: number;
}

export interface TeamLayout {
  readonly width: number;
  readonly height: number;
  readonly nodes: readonly TeamNode[];
  readonly arrows: readonly (TeamEdge & { readonly path: string; readonly middle: Point })[];
}

type AgentLinks = Pick<AgentView, "id" | "entry" | "handoffs" | "calls" | "handedTo" | "called"> & {
  readonly triple?: { readonly capabilities: object };
};

export const NODE = { width: 132, height: 36 } as const;
/** A larger graph would be unreadable. It then shows the most frequent arrows and their agents. */
export const NODES_MAX = 32;
const ARROWS_MAX = 64;
const LABEL = { width: 84, height: 16, labelpos: "c" } as const;

/** The most frequent first. */
export function edgesOf(agents: readonly AgentLinks[]): readonly TeamEdge[] {
  // A declared name may be a skill. It then stands for the other agents that have it.
  const resolve = (from: string, names: readonly string[] = []): readonly string[] =>
    names.flatMap((name) => {
      const holders = agents.filter(
        ({ id, triple }) => id !== from && Object.hasOwn(triple?.capabilities ?? {}, name),
      );
      return holders.length === 0 ? name : holders.map(({ id }) => id);
    });
  const edges = agents.flatMap(({ id, handoffs, handedTo, calls, called }) => [
    ...listEdges(id, "handoff", resolve(id, handoffs), handedTo),
    ...listEdges(id, "call", resolve(id, calls), called),
  ]);
  return edges.toSorted((a, b) => b.count - a.count);
}

function listEdges(
  from: string,
  kind: TeamEdge["kind"],
  declared: readonly string[],
  recorded: Readonly<Record<string, number>> = {},
): readonly TeamEdge[] {
  const counts = new Map([...declared.map((to) => [to, 0] as const), ...Object.entries(recorded)]);
  return [...counts].map(([to, count]) => ({ from, to, kind, count }));
}

export function teamLayout(agents: readonly AgentLinks[]): TeamLayout {
  const agentsById = new Map(agents.map((agent) => [agent.id, agent]));
  const busiest = edgesOf(agents)
    .filter(({ to }) => agentsById.has(to))
    .slice(0, ARROWS_MAX);
  const visibleIds = new Set(
    [...new Set(busiest.flatMap(({ from, to }) => [from, to]))].slice(0, NODES_MAX),
  );
  // The order must not depend on the counts, or the picture would jump as they change.
  const visibleAgents = agents
    .filter(({ id }) => visibleIds.has(id))
    .toSorted((a, b) => Number(b.entry === true) - Number(a.entry === true));
  const edges = busiest
    .filter(({ from, to }) => visibleIds.has(from) && visibleIds.has(to))
    .toSorted((a, b) => nameEdge(a).localeCompare(nameEdge(b)));
  if (edges.length === 0) return { width: 0, height: 0, nodes: [], arrows: [] };

  const graph = new Graph({ multigraph: true });
  graph.setGraph({ rankdir: "LR", nodesep: 20, ranksep: 56, marginx: 12, marginy: 12 });
  for (const { id } of visibleAgents) graph.setNode(toNodeId(id), { ...NODE });
  for (const edge of edges) graph.setEdge(toEdgeId(edge), { ...LABEL });
  layout(graph);

  const nodes = visibleAgents.map(({ id, entry }): TeamNode => {
    const { x, y } = graph.node(toNodeId(id));
    return { name: id, isEntry: entry === true, x, y };
  });
  const arrows = edges.map((edge) => {
    const { x, y, points } = graph.edge(toEdgeId(edge));
    return { ...edge, path: drawCurve(points), middle: { x, y } };
  });
  const { width, height } = graph.graph();
  return { width, height, nodes, arrows };
}

const nameEdge = ({ from, to, kind }: TeamEdge): string => `${from} ${to} ${kind}`;

/** The library keeps nodes in plain objects, and an agent may be named `constructor`. */
const toNodeId = (agent: string): string => `agent ${agent}`;
const toEdgeId = ({ from, to, kind }: TeamEdge): Record<"v" | "w" | "name", string> => ({
  v: toNodeId(from),
  w: toNodeId(to),
  name: kind,
});

/** Rounds the corners of a line through these points. */
function drawCurve(points: readonly Point[]): string {
  const parts = points.map(({ x, y }, i) => {
    const next = points[i + 1];
    if (next === undefined) return `L${x} ${y}`;
    const halfway = `${(x + next.x) / 2} ${(y + next.y) / 2}`;
    return i === 0 ? `M${x} ${y}L${halfway}` : `Q${x} ${y} ${halfway}`;
  });
  return parts.join("");
}
