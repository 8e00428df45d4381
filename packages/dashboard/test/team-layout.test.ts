/** The picture of a team. */
import { expect, it } from "vitest";
import { edgesOf, NODE, NODES_MAX, teamLayout } from "../page/team-layout.ts";

it("has the hand-offs that happened, those that are only allowed, and calls", () => {
  const edges = edgesOf([
    { id: "a", handoffs: ["b", "c"], calls: ["b"], handedTo: { c: 2, d: 5 } },
  ]);
  expect(edges.map(({ to, kind, count }) => `${kind} ${to} ${count}`)).toEqual([
    "handoff d 5",
    "handoff c 2",
    "handoff b 0",
    "call b 0",
  ]);
});

it.each([1, 2, 3, 5, 8, 11, 16, 40])(
  "lets no two of %i agents overlap, and keeps the busiest",
  (count) => {
    const last = `a${count - 1}`;
    const agents = Array.from({ length: count }, (_, i) => ({
      id: `a${i}`,
      handedTo: i === 0 ? { [last]: 9, gone: 1 } : {},
    }));
    const { nodes, arrows } = teamLayout(agents);
    expect(nodes).toHaveLength(Math.min(count, NODES_MAX));
    const overlapping = nodes.filter((a) =>
      nodes.some(
        (b) => a !== b && Math.abs(a.x - b.x) < NODE.width && Math.abs(a.y - b.y) < NODE.height,
      ),
    );
    expect(overlapping).toEqual([]);
    expect(arrows.map(({ to }) => to)).toEqual(count === 1 ? [] : [last]);
  },
);
