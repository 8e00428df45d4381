/** Puts the calls that were made inside a chat agent's tool below the node of that tool. */
import { addUsage, sortByStart, sumFailures, type TreeNode } from "./nodes.ts";

/** @param nodes those of one agent. A chat agent has one step, so the numbers of its effects are unique */
export function nestInnerCalls(nodes: readonly TreeNode[]): readonly TreeNode[] {
  const byParent = Map.groupBy(nodes, ({ parent }) => parent);
  const nest = (node: TreeNode): TreeNode => {
    const inner = node.effect === undefined ? undefined : byParent.get(node.effect)?.map(nest);
    if (inner === undefined) return node;
    return {
      ...node,
      usage: inner.reduce((sum, { usage }) => addUsage(sum, usage), node.usage),
      failures: node.failures + sumFailures(inner),
      children: sortByStart([...(node.children ?? []), ...inner]),
    };
  };
  return byParent.get(undefined)?.map(nest) ?? [];
}
