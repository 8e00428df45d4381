/** The picture of a team. */
import { expect, it } from "vitest";
import { edgesOf, NODE, NODES_MAX, teamLayout } from "../page/team-layout.ts";

it("has the hand-offs that happened, those that are only allowed, and calls", () => {
  const edges = edgesOf([
    { id: "a", handoffs: ["b", "c"], calls: ["b"], called: { e: 3 }, handedTo: { c: 2, d: 5 } },
  ]);
  expect(edges.map(({ to, kind, count }) => `${kind} ${to} ${count}`)).toEqual([
    "handoff d 5",
    "call e 3",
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
      handedTo: i === 0 ? { [last]: 9, gone: 1 } : { a0: 1 },
    }));
    const { nodes, arrows } = teamLayout(agents);
    expect(nodes).toHaveLength(Math.min(count, NODES_MAX));
    const overlapping = nodes.filter((a) =>
      nodes.some(
        (b) => a !== b && Math.abs(a.x - b.x) < NODE.width && Math.abs(a.y - b.y) < NODE.height,
      ),
    );
    expect(overlapping).toEqual([]);
    expect(arrows.find(({ count }) => count === 9)?.to).toBe(last);
    expect(JSON.stringify(arrows)).not.toMatch(/NaN|null/);
  },
);

it("draws both kinds of arrows between all agents, whatever their names", () => {
  const counts = { a: 1, constructor: 2, c: 3, d: 4 };
  const { arrows } = teamLayout(
    Object.keys(counts).map((id) => ({ id, handedTo: counts, called: counts })),
  );
  expect(arrows).toHaveLength(32);
  expect(JSON.stringify(arrows)).not.toMatch(/NaN|null/);
});

it("leads a declared skill to the other agents that have it", () => {
  const triple = { capabilities: { billing: {} } };
  const edges = edgesOf([
    { id: "a", handoffs: ["billing"], triple },
    { id: "b", triple },
    { id: "c", triple },
  ]);
  expect(edges.map(({ to }) => to)).toEqual(["b", "c"]);
});
