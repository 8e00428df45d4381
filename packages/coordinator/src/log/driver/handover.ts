/**
 * Raft leadership transfer: chooses the successor, and tracks whether it has taken over. Raft
 * itself gives up a transfer after an election timeout.
 */
import type { RawNode } from "../../raft/raw-node.ts";
import { NONE } from "../../raft/types.ts";

/**
 * The best member to hand leadership to: the voter with the most of the log. Undefined if none was
 * heard from lately.
 */
export function chooseSuccessor(
  node: RawNode,
  excluded: readonly { readonly id: number }[],
): number | undefined {
  const { id, progress, membership } = node.status();
  const excludedIds = new Set([id, ...excluded.map((peer) => peer.id)]);
  const candidates = progress.filter(
    (one) =>
      !excludedIds.has(one.id) &&
      one.recentActive &&
      !one.isLearner &&
      membership.incoming.includes(one.id),
  );
  return candidates.toSorted((a, b) => b.match - a.match || a.id - b.id)[0]?.id;
}

export class Handover {
  readonly #node: RawNode;
  readonly #settle: (handedOver: boolean) => void;
  #isPending = true;

  constructor(node: RawNode, settle: (handedOver: boolean) => void) {
    this.#node = node;
    this.#settle = settle;
  }

  /** Checks whether the transfer has ended. The driver calls this after each pass. */
  look(): void {
    const { id, role, lead, leadTransferee } = this.#node.status();
    // Until there is a new leader, this node's vote may be needed.
    if (role !== "StateLeader" && lead !== NONE && lead !== id) this.end(true);
    else if (role === "StateLeader" && leadTransferee === NONE) this.end(false);
  }

  end(handedOver: boolean): void {
    if (!this.#isPending) return;
    this.#isPending = false;
    this.#settle(handedOver);
  }
}
