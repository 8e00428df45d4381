/**
 * Finds the failures in an agent's work that were followed by a retry: by another attempt of the
 * step, by a fallback model, or by a later call with the same name and input.
 */
import { hash } from "node:crypto";
import type { TreeNode } from "./nodes.ts";

const nameCall = ({ kind, name }: TreeNode): string => `${kind} ${name}`;
const identifyCall = (node: TreeNode, input: string): string =>
  `${nameCall(node)}\n${hash("sha256", input)}`;

export class Retries {
  /** The latest failure of each call that has had no retry yet. */
  private readonly open = new Map<string, TreeNode>();
  private readonly retried = new Set<TreeNode>();

  /** Takes the calls in their order. */
  addCall(node: TreeNode, input: string): void {
    const hasFailed = node.failures > 0 && node.state !== "done" && node.endedAt !== undefined;
    if (this.open.size === 0 && !hasFailed) return;
    const identity = identifyCall(node, input);
    for (const key of [identity, nameCall(node)]) {
      const failed = this.open.get(key);
      // Calls that run side by side are not retries of each other.
      if (failed === undefined || (failed.endedAt ?? 0) > node.startedAt) continue;
      this.retried.add(failed);
      this.open.delete(key);
    }
    if (hasFailed) this.open.set(identity, node);
  }

  /**
   * Such a failure has no record, so its input is unknown, and any later call of its name counts.
   * @param calls the other nodes of its step. A call there has replaced the failed one
   */
  addHiddenFailure(node: TreeNode, calls: readonly TreeNode[]): void {
    const isReplaced = calls.some(
      ({ kind, name }) => kind === node.kind && (kind === "model" || name === node.name),
    );
    if (isReplaced) this.retried.add(node);
    else this.open.set(nameCall(node), node);
  }

  addRetried(node: TreeNode): void {
    this.retried.add(node);
  }

  mark(nodes: readonly TreeNode[]): readonly TreeNode[] {
    return nodes.map((node) => (this.retried.has(node) ? { ...node, isRetried: true } : node));
  }
}
