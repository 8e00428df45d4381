/**
 * The result of a message or proposal. Expected outcomes are values, so that a caller learns of a
 * dropped proposal. Exceptions are only for violated invariants.
 */

export type DropReason =
  /** No leader is known. Try again later. */
  | "noLeader"
  /** A leader is known, but this node does not forward proposals. Ask the leader. */
  | "forwardingDisabled"
  /** This leader was removed from the configuration and accepts nothing more. */
  | "notMember"
  /** Leadership is being transferred. Try again soon. */
  | "leaderTransferInProgress"
  /** Too many bytes are uncommitted. Slow down. */
  | "uncommittedBytesLimit"
  /** Too many reads wait for confirmation. Slow down. */
  | "pendingReadsLimit"
  /**
   * With lease-based reads, a follower must not forget its leader, because that would break the
   * lease.
   */
  | "leaseBasedReads";

export type ConfChangeRefusal = "pendingConfChange" | "mustLeaveJointFirst" | "notJoint";

export type RefuseReason = "localMessage" | "unknownPeer" | "malformed";

export type StepOutcome =
  | { readonly kind: "accepted" }
  /**
   * The leader appended the proposal. It is committed if the entry committed at this index has this
   * term.
   */
  | {
      readonly kind: "appended";
      readonly firstIndex: number;
      readonly lastIndex: number;
      readonly term: number;
      /** A conf change in the proposal was not legal now and became an empty entry. */
      readonly confChangeRefused?: ConfChangeRefusal;
    }
  /** A follower forwarded the proposal. Whether the leader accepts it is unknown here. */
  | { readonly kind: "forwarded"; readonly to: number }
  | { readonly kind: "dropped"; readonly reason: DropReason }
  /** This node must not receive this message. Nothing was changed. */
  | { readonly kind: "refused"; readonly reason: RefuseReason };

/** A shared constant, because most messages have this outcome. */
export const ACCEPTED: StepOutcome = { kind: "accepted" };

export function dropped(reason: DropReason): StepOutcome {
  return { kind: "dropped", reason };
}
