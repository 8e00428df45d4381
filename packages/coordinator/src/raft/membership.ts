/**
 * A configuration: the voters, the learners, and whether two voter sets are joined. Immutable.
 *
 * Invariants, checked by {@link membershipViolation}: all lists are ascending without duplicates. A
 * learner is in neither voter set. A member of `learnersNext` is in `outgoing`. Outside joint
 * configurations, `outgoing` and `learnersNext` are empty and `autoLeave` is false.
 */
import type { ConfState } from "./types.ts";

export interface Membership {
  /** The voters. In a joint configuration, the new ones. */
  readonly incoming: readonly number[];
  /** The old voters of a joint configuration, otherwise empty. */
  readonly outgoing: readonly number[];
  readonly learners: readonly number[];
  /**
   * Old voters that become learners when the joint configuration is left. A member can't be both at
   * once.
   */
  readonly learnersNext: readonly number[];
  /** Whether the leader automatically proposes to leave the joint configuration. */
  readonly autoLeave: boolean;
}

export const EMPTY_MEMBERSHIP: Membership = {
  incoming: [],
  outgoing: [],
  learners: [],
  learnersNext: [],
  autoLeave: false,
};

export function isJoint(membership: Membership): boolean {
  return membership.outgoing.length > 0;
}

/** Members of either voter set, ascending. */
export function voterIds(membership: Membership): readonly number[] {
  if (!isJoint(membership)) return membership.incoming;
  return membership.outgoing.reduce(withId, membership.incoming);
}

export function hasVoter(membership: Membership, id: number): boolean {
  return membership.incoming.includes(id) || membership.outgoing.includes(id);
}

/** Returns the list with `id` inserted in order, or the same list if it contains `id` already. */
export function withId(ids: readonly number[], id: number): readonly number[] {
  if (ids.includes(id)) return ids;
  const at = ids.findIndex((other) => other > id);
  return at < 0 ? [...ids, id] : [...ids.slice(0, at), id, ...ids.slice(at)];
}

export function withoutId(ids: readonly number[], id: number): readonly number[] {
  return ids.includes(id) ? ids.filter((other) => other !== id) : ids;
}

export function confStateOf(membership: Membership): ConfState {
  return {
    voters: membership.incoming,
    learners: membership.learners,
    votersOutgoing: membership.outgoing,
    learnersNext: membership.learnersNext,
    autoLeave: membership.autoLeave,
  };
}

/** Compares conf states as sets, because stored ones need not be sorted. */
export function confStatesEquivalent(one: ConfState, other: ConfState): boolean {
  return (
    sameIds(one.voters, other.voters) &&
    sameIds(one.learners, other.learners) &&
    sameIds(one.votersOutgoing, other.votersOutgoing) &&
    sameIds(one.learnersNext, other.learnersNext) &&
    one.autoLeave === other.autoLeave
  );
}

/**
 * Returns why the configuration is malformed, or undefined. `isTrackedLearner` returns undefined
 * for ids without progress.
 */
export function membershipViolation(
  membership: Membership,
  isTrackedLearner: (id: number) => boolean | undefined,
): string | undefined {
  for (const id of [...voterIds(membership), ...membership.learners, ...membership.learnersNext]) {
    if (isTrackedLearner(id) === undefined) return `no progress for ${id}`;
  }
  for (const id of membership.learnersNext) {
    if (!membership.outgoing.includes(id)) return `${id} is in LearnersNext, but not Voters[1]`;
    if (isTrackedLearner(id)) return `${id} is in LearnersNext, but is already marked as learner`;
  }
  for (const id of membership.learners) {
    if (membership.outgoing.includes(id)) return `${id} is in Learners and Voters[1]`;
    if (membership.incoming.includes(id)) return `${id} is in Learners and Voters[0]`;
    if (!isTrackedLearner(id)) return `${id} is in Learners, but is not marked as learner`;
  }
  if (!isJoint(membership)) {
    if (membership.learnersNext.length > 0) return "LearnersNext must be empty when not joint";
    if (membership.autoLeave) return "AutoLeave must be false when not joint";
  }
  return undefined;
}

/** etcd's notation, e.g. `voters=(1 2 3)&&(1 2) learners=(4) autoleave`. */
export function describeMembership(membership: Membership): string {
  let text = `voters=${describeIds(membership.incoming)}`;
  if (isJoint(membership)) text += `&&${describeIds(membership.outgoing)}`;
  if (membership.learners.length > 0) text += ` learners=${describeIds(membership.learners)}`;
  if (membership.learnersNext.length > 0)
    text += ` learners_next=${describeIds(membership.learnersNext)}`;
  if (membership.autoLeave) text += " autoleave";
  return text;
}

function describeIds(ids: readonly number[]): string {
  return `(${ids.map((id) => id.toString(16)).join(" ")})`;
}

function sameIds(one: readonly number[], other: readonly number[]): boolean {
  const left = [...new Set(one)].sort((a, b) => a - b);
  const right = [...new Set(other)].sort((a, b) => a - b);
  return left.length === right.length && left.every((id, at) => id === right[at]);
}
