/** Searches a heap snapshot of V8 for strings, and says what keeps them in memory. */
import { readFileSync } from "node:fs";

interface Snapshot {
  readonly snapshot: {
    readonly meta: {
      readonly node_fields: readonly string[];
      readonly node_types: readonly [readonly string[]];
      readonly edge_types: readonly [readonly string[]];
    };
  };
  readonly nodes: readonly number[];
  readonly edges: readonly number[];
  readonly strings: readonly string[];
}

/** Each edge has a type, a name or an index, and its target. */
const EDGE_FIELDS = 3;
const PATH_LENGTH_MAX = 24;

/** Returns the shortest path of references to each string that matches, without repetitions. */
export function findInHeap(file: string, pattern: RegExp): string[] {
  const { snapshot, nodes, edges, strings } = JSON.parse(readFileSync(file, "utf8")) as Snapshot;
  const { node_fields: fields, node_types, edge_types } = snapshot.meta;
  const read = (node: number, field: string): number =>
    nodes[node * fields.length + fields.indexOf(field)] ?? 0;
  const isString = (node: number): boolean =>
    /string/.test(node_types[0][read(node, "type")] ?? "");
  const nameOf = (node: number): string => strings[read(node, "name")] ?? "";
  const typeOfEdge = (edge: number): string => edge_types[0][edges[edge] ?? 0] ?? "";

  const firstEdges = [0];
  for (let node = 0; node < nodes.length / fields.length; node++)
    firstEdges.push((firstEdges[node] ?? 0) + EDGE_FIELDS * read(node, "edge_count"));

  // A breadth-first search from the root, which is node 0.
  const reachedBy = new Map([[0, { node: 0, edge: 0 }]]);
  for (const node of reachedBy.keys()) {
    // This table keeps no string alive.
    if (nameOf(node) === "(Internalized strings)") continue;
    for (
      let edge = firstEdges[node] ?? 0;
      edge < (firstEdges[node + 1] ?? 0);
      edge += EDGE_FIELDS
    ) {
      const target = (edges[edge + 2] ?? 0) / fields.length;
      const label = typeOfEdge(edge) === "internal" ? strings[edges[edge + 1] ?? 0] : "";
      // The table of a WeakMap refers to its values too, but only their keys keep them.
      const isWeak =
        typeOfEdge(edge) === "weak" ||
        (label?.includes("pair in WeakMap") && nameOf(node).includes("Ephemeron"));
      if (!isWeak && !reachedBy.has(target)) reachedBy.set(target, { node, edge });
    }
  }

  const describePath = (target: number, length: number): string => {
    const { node = 0, edge = 0 } = reachedBy.get(target) ?? {};
    if (target === 0 || length === 0) return "";
    const hasName = !/element|hidden/.test(typeOfEdge(edge));
    const name = hasName ? (strings[edges[edge + 1] ?? 0] ?? "").replace(/\d+/g, "") : "";
    const step = `${name.slice(0, 24)}:${isString(target) ? "string" : nameOf(target).slice(0, 24)}`;
    return `${describePath(node, length - 1)} > ${step}`;
  };
  const found = [...reachedBy.keys()].filter(
    (node) => isString(node) && pattern.test(nameOf(node)),
  );
  return [...new Set(found.map((node) => describePath(node, PATH_LENGTH_MAX)))];
}
