/**
 * Membership changes as data, as proposed. Whether a change is legal is checked elsewhere
 * (membership-changer.ts).
 */

export type ConfChangeType =
  | "ConfChangeAddNode"
  | "ConfChangeRemoveNode"
  | "ConfChangeUpdateNode"
  | "ConfChangeAddLearnerNode";

/**
 * How to reach the new configuration. `Auto` makes a single change directly, and uses joint
 * consensus with automatic leave for several. `JointImplicit` always uses joint consensus with
 * automatic leave. `JointExplicit` stays joint until an empty change is proposed.
 */
export type ConfChangeTransition =
  | "ConfChangeTransitionAuto"
  | "ConfChangeTransitionJointImplicit"
  | "ConfChangeTransitionJointExplicit";

export interface ConfChangeSingle {
  readonly type: ConfChangeType;
  /** 0 means "no change": the application cancelled the change when it was applied. */
  readonly nodeId: number;
}

/** A single change. Stored as EntryConfChange. */
export interface ConfChangeV1 extends ConfChangeSingle {
  readonly context?: Uint8Array;
}

/**
 * Any number of changes. Stored as EntryConfChangeV2. Without changes and with transition `Auto` it
 * means: leave the joint configuration.
 */
export interface ConfChangeV2 {
  readonly transition: ConfChangeTransition;
  readonly changes: readonly ConfChangeSingle[];
  readonly context?: Uint8Array;
}

export type ConfChange = ConfChangeV1 | ConfChangeV2;

/** Leaves a joint configuration. Its encoding is zero bytes, as in etcd. */
export const LEAVE_JOINT: ConfChangeV2 = { transition: "ConfChangeTransitionAuto", changes: [] };

export function isConfChangeV1(change: ConfChange): change is ConfChangeV1 {
  return !("changes" in change);
}

/** Converts either version to the general form. */
export function asConfChangeV2(change: ConfChange): ConfChangeV2 {
  if (!isConfChangeV1(change)) return change;
  const single = { type: change.type, nodeId: change.nodeId };
  const general = { transition: "ConfChangeTransitionAuto", changes: [single] } as const;
  return change.context === undefined ? general : { ...general, context: change.context };
}

export type ConfChangeRoute =
  | { readonly kind: "leaveJoint" }
  | { readonly kind: "enterJoint"; readonly autoLeave: boolean }
  | { readonly kind: "simple" };

/** The membership operation that a change requires. */
export function routeOf(change: ConfChangeV2): ConfChangeRoute {
  const auto = change.transition === "ConfChangeTransitionAuto";
  if (auto && change.changes.length === 0) return { kind: "leaveJoint" };
  if (auto && change.changes.length === 1) return { kind: "simple" };
  return {
    kind: "enterJoint",
    autoLeave: change.transition !== "ConfChangeTransitionJointExplicit",
  };
}

/** One line for logs. */
export function describeConfChange(change: ConfChange): string {
  const general = asConfChangeV2(change);
  const changes = general.changes
    .map((single) => ` changes:{type:${single.type} node_id:${single.nodeId}}`)
    .join("");
  return `transition:${general.transition}${changes}`;
}
