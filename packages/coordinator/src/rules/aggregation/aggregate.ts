/**
 * Decides an ensemble's vote: which answer wins, as soon as no answer still to come could change
 * that. Apply calls this at each partial result, with all members. It uses integers only.
 *
 * Answers are equal if their texts are equal after NFC and trim. Equal answers form a group. The
 * group with the largest weight wins; on a tie, the one that contains the lowest member number.
 *
 * - The early stop is exact. While members are open, the vote is decided only if one answer has
 *   more than half of the weight of all members, and more than `moreThan` demands. Then neither the
 *   text nor the reported result can change, so an early verdict is the same as after waiting for
 *   all.
 * - `complete` is set only if no answer of the missing members could change the winning text. A
 *   partial result is never shown as complete.
 * - `best` waits for all members. An answer that its agent rated higher may still come.
 * - The quorum counts answers. An incomplete verdict needs at least that many; a complete one does
 *   not.
 * - `majority` refers to all members, including those that failed. Having the most votes is not
 *   enough.
 */
import { type Aggregate, aggregationOf } from "@triad/protocol";

export { VOTE_WEIGHT_MAX, voteWeight } from "./vote-weight.ts";

export interface MemberVote {
  /** The lowest number wins a tie. */
  readonly member: number;
  readonly agent: string;
  /** Only valid if `finished`. */
  readonly output: string;
  /** Integer ≥ 0. Used by `weighted`. */
  readonly weight: number;
  /** How good the agent finds its own answer. Used by `best`. */
  readonly quality?: number | undefined;
  readonly state: "open" | "finished" | "failed";
}

export type Vote =
  | {
      readonly decided: false;
      /** No later answer can decide the vote: the quorum can't be reached, or the time is over. */
      readonly impossible: boolean;
    }
  | {
      readonly decided: true;
      readonly winner: number;
      /** The number of members that gave the winning text. */
      readonly votes: number;
      /** Their share of the weight of all members, in (0, 1]. */
      readonly share: number;
      readonly majority: boolean;
      /** Whether the share exceeds `moreThan`. */
      readonly enough: boolean;
      readonly complete: boolean;
      /**
       * The members without an answer, ascending, if the verdict is not complete. Otherwise empty.
       */
      readonly missing: readonly number[];
    };

interface Group {
  /** The number of members with this answer, and the lowest of them. */
  readonly members: number;
  readonly lowest: number;
  readonly weight: number;
}

export interface VoteRules {
  /** The number of answers that an incomplete verdict needs. `first` needs one. */
  readonly quorum: number;
  /** The share of the votes that an answer must exceed. Absent: none. */
  readonly moreThan?: number | undefined;
}

/**
 * @param closing the deadline has come: decide with the answers at hand if they reach the quorum,
 *   otherwise never
 */
export function aggregate(
  kind: Aggregate,
  members: readonly MemberVote[],
  { quorum, moreThan = 0 }: VoteRules,
  closing: boolean,
): Vote {
  const method = aggregationOf(kind).kind;
  if (method === "join") throw new Error(`aggregate ${kind} was let into the log without \`by\``);
  const votes = members.toSorted((a, b) => a.member - b.member);
  const finished = votes.filter((vote) => vote.state === "finished");
  const missing = votes.filter((vote) => vote.state !== "finished");
  const isClosed = closing || votes.every((vote) => vote.state !== "open");
  const first = finished[0];
  if (first === undefined) return { decided: false, impossible: isClosed };
  const singleWinner = {
    decided: true,
    votes: 1,
    share: 1,
    majority: false,
    enough: true,
  } as const;
  if (kind === "first")
    return { ...singleWinner, winner: first.member, complete: true, missing: [] };
  if (kind === "best") {
    if (!isClosed) return { decided: false, impossible: false };
    if (missing.length > 0 && finished.length < quorum) return { decided: false, impossible: true };
    const best = finished.reduce((one, other) => (ratingOf(other) > ratingOf(one) ? other : one));
    return {
      ...singleWinner,
      winner: best.member,
      complete: missing.length === 0,
      missing: missing.map((vote) => vote.member),
    };
  }

  // If nobody has a weight above zero, every vote counts one. Weights are fixed when members are
  // assigned.
  const weighted = kind === "weighted" && votes.some((vote) => vote.weight > 0);
  const weightOf = (vote: MemberVote): number => (weighted ? vote.weight : 1);
  const groups = groupByAnswer(finished, weightOf);
  const leader = groups.reduce((best, group) => (isAhead(group, best) ? group : best));
  const totalWeight = votes.reduce((sum, vote) => sum + weightOf(vote), 0);
  const majority = 2 * leader.weight > totalWeight;
  const enough = moreThan === 0 || leader.weight > moreThan * totalWeight;

  if (!isClosed && !(majority && enough)) return { decided: false, impossible: false };
  const complete = !canOvertake(leader, groups, missing, weightOf);
  if (!complete && finished.length < quorum) return { decided: false, impossible: true };
  return {
    decided: true,
    winner: leader.lowest,
    votes: leader.members,
    share: leader.weight / totalWeight,
    majority,
    enough,
    complete,
    missing: complete ? [] : missing.map((vote) => vote.member),
  };
}

/** An answer without a rating comes after all others. */
const ratingOf = ({ quality = -1 }: MemberVote): number => quality;

/**
 * The text by which outputs are compared. Unicode keeps NFC stable for the characters of a version,
 * and all coordinators run the same version.
 */
function normalizeAnswer(vote: MemberVote): string {
  return plainText(vote.output);
}

export function plainText(output: string): string {
  return output.normalize("NFC").trim();
}

/** In ascending order of their lowest members, because the votes are in that order. */
function groupByAnswer(
  finished: readonly MemberVote[],
  weightOf: (vote: MemberVote) => number,
): readonly Group[] {
  const groups = new Map<string, Group>();
  for (const vote of finished) {
    const answer = normalizeAnswer(vote);
    const group = groups.get(answer) ?? { members: 0, lowest: vote.member, weight: 0 };
    groups.set(answer, {
      members: group.members + 1,
      lowest: group.lowest,
      weight: group.weight + weightOf(vote),
    });
  }
  return [...groups.values()];
}

function isAhead(group: Group, other: Group): boolean {
  return (
    group.weight > other.weight || (group.weight === other.weight && group.lowest < other.lowest)
  );
}

/**
 * Whether answers of `others` could make another text win. The worst case is that all of them give
 * the same answer, old or new.
 */
function canOvertake(
  leader: Group,
  groups: readonly Group[],
  others: readonly MemberVote[],
  weightOf: (vote: MemberVote) => number,
): boolean {
  const lowestOther = others[0]?.member;
  if (lowestOther === undefined) return false;
  let weight = 0;
  for (const vote of others) weight += weightOf(vote);
  const addMissingVotes = (group: Group): Group => ({
    members: group.members + others.length,
    lowest: Math.min(group.lowest, lowestOther),
    weight: group.weight + weight,
  });
  const newcomer: Group = { members: others.length, lowest: lowestOther, weight };
  return (
    isAhead(newcomer, leader) ||
    groups.some((group) => group !== leader && isAhead(addMissingVotes(group), leader))
  );
}
