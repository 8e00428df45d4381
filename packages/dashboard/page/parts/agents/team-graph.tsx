/** The team as a graph: who hands off to whom, who calls whom, and how often. */
import type { AgentView } from "@triad/protocol/words";
import { plural, whole } from "../../format.ts";
import { hrefs } from "../../route.ts";
import { edgesOf, NODE, type TeamEdge, type TeamNode, teamLayout } from "../../team-layout.ts";
import { Columns } from "../charts/columns.tsx";
import { ScrollBox } from "../controls/scroll-box.tsx";
import { AgentLink } from "./agent-link.tsx";

const NAME_LENGTH_MAX = 15;
const ROWS_MAX = 200;
const KIND_LABELS = { handoff: "hand-off", call: "call" } as const;

function Node({ node: { name, isEntry, x, y } }: { readonly node: TeamNode }) {
  return (
    <a
      href={hrefs.agent(name)}
      class={`team-node ${isEntry ? "is-entry" : ""}`}
      aria-label={`${name} in the graph`}
    >
      <title>{isEntry ? `${name} gets the first message` : name}</title>
      <rect x={x - NODE.width / 2} y={y - NODE.height / 2} {...NODE} rx={8} />
      <text x={x} y={y}>
        {name.length > NAME_LENGTH_MAX ? `${name.slice(0, NAME_LENGTH_MAX - 1)}…` : name}
      </text>
    </a>
  );
}

function EdgeTable({ edges }: { readonly edges: readonly TeamEdge[] }) {
  return (
    <details>
      <summary>The same as a table</summary>
      <ScrollBox label="Hand-offs and calls">
        <table>
          <Columns of={["From", "To", "So far|num"]} />
          <tbody>
            {edges.slice(0, ROWS_MAX).map(({ from, to, kind, count }) => (
              <tr key={`${from} ${to} ${kind}`}>
                <td>
                  <AgentLink name={from} />
                </td>
                <td>
                  <AgentLink name={to} />
                </td>
                <td class="num">{plural(count, KIND_LABELS[kind])}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </ScrollBox>
    </details>
  );
}

export function TeamGraph({ agents }: { readonly agents: readonly AgentView[] }) {
  const edges = edgesOf(agents);
  if (edges.length === 0) return null;
  const { width, height, nodes, arrows } = teamLayout(agents);
  const most = Math.max(1, ...arrows.map(({ count }) => count));
  return (
    <section aria-labelledby="team">
      <h2 id="team">Hand-offs and calls</h2>
      <p class="quiet lead">
        A dashed arrow is allowed, but not used yet.
        {arrows.length < edges.length
          ? ` The picture has ${arrows.length} of ${whole(edges.length)} arrows.`
          : ""}
      </p>
      <div class="card team-graph">
        <div class="team-picture">
          <svg viewBox={`0 0 ${width} ${height}`} width={width}>
            <title>The team</title>
            <marker
              id="team-arrow"
              viewBox="0 0 8 8"
              refX={6}
              refY={4}
              markerUnits="userSpaceOnUse"
              markerWidth={11}
              markerHeight={11}
              orient="auto"
            >
              <path d="M0 0L8 4L0 8z" />
            </marker>
            {arrows.map(({ from, to, kind, count, path, middle }) => (
              <g
                key={`${from} ${to} ${kind}`}
                class={`team-edge is-${count > 0 ? kind : "unused"}`}
              >
                <path
                  d={path}
                  stroke-width={1.2 + (2 * count) / most}
                  marker-end="url(#team-arrow)"
                />
                <text {...middle}>
                  {count === 0 ? KIND_LABELS[kind] : plural(count, KIND_LABELS[kind])}
                </text>
              </g>
            ))}
            {nodes.map((node) => (
              <Node key={node.name} node={node} />
            ))}
          </svg>
        </div>
        <EdgeTable edges={edges} />
      </div>
    </section>
  );
}
