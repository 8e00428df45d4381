/**
 * Majority arithmetic over one voter set or a joint pair, with ascending id lists.
 *
 * Invariant: a joint decision needs both majorities. An empty set agrees to everything, so a joint
 * pair with an empty half equals the other half.
 */

export type VoteResult = "VotePending" | "VoteLost" | "VoteWon";

/** The index that a voter has acknowledged. Undefined if unknown, which counts as 0. */
export type AcknowledgedIndex = (voter: number) => number | undefined;
/** A voter's vote, or undefined if it has not voted. */
export type CastVote = (voter: number) => boolean | undefined;

export function majoritySize(voterCount: number): number {
  return (voterCount - (voterCount % 2)) / 2 + 1;
}

/** The highest index acknowledged by a majority of `voters`, or Infinity if there are none. */
export function majorityCommittedIndex(
  voters: readonly number[],
  acknowledged: AcknowledgedIndex,
): number {
  const count = voters.length;
  if (count === 0) return Number.POSITIVE_INFINITY;
  // Insertion sort in descending order. Voter sets are small, and this runs for every
  // acknowledgement.
  const descending: number[] = [];
  for (const voter of voters) {
    const index = acknowledged(voter) ?? 0;
    let at = descending.length;
    descending.push(index);
    while (at > 0 && descending[at - 1]! < index) {
      descending[at] = descending[at - 1]!;
      at--;
    }
    descending[at] = index;
  }
  return descending[majoritySize(count) - 1]!;
}

/** The highest index acknowledged by a majority of both sets. */
export function jointCommittedIndex(
  incoming: readonly number[],
  outgoing: readonly number[],
  acknowledged: AcknowledgedIndex,
): number {
  const first = majorityCommittedIndex(incoming, acknowledged);
  if (outgoing.length === 0) return first;
  const second = majorityCommittedIndex(outgoing, acknowledged);
  return Math.min(first, second);
}

export function majorityVoteResult(voters: readonly number[], cast: CastVote): VoteResult {
  if (voters.length === 0) return "VoteWon";
  let granted = 0;
  let missing = 0;
  for (const voter of voters) {
    const vote = cast(voter);
    if (vote === undefined) missing++;
    else if (vote) granted++;
  }
  const needed = majoritySize(voters.length);
  if (granted >= needed) return "VoteWon";
  return granted + missing >= needed ? "VotePending" : "VoteLost";
}

export function jointVoteResult(
  incoming: readonly number[],
  outgoing: readonly number[],
  cast: CastVote,
): VoteResult {
  const first = majorityVoteResult(incoming, cast);
  const second = majorityVoteResult(outgoing, cast);
  if (first === second) return first;
  // If one half loses, the vote is lost whatever the other half does.
  return first === "VoteLost" || second === "VoteLost" ? "VoteLost" : "VotePending";
}
