/**
 * Decides an ensemble's step by a vote of its agents (members), and commits the winning answer. If
 * two of three say "42", a majority vote can end without the third. rules/aggregation counts.
 *
 * A `partial` is a member's answer, with the facts (named values) that it wants to set. Picks are
 * the agents and workers that the leader has chosen for steps that open now.
 *
 * - E1: The result does not depend on the speed of the members. Therefore the facts of all members
 *   that gave the winning answer count, and all members are awaited. The exception: if members
 *   without facts are enough to decide, the vote ends with them, and the facts of others never
 *   count.
 */

import { aggregationOf, type NextMove, type TaskError, type Verdict } from "@triad/protocol";
import {
  aggregate,
  type MemberVote,
  plainText,
  VOTE_WEIGHT_MAX,
  type Vote,
} from "../../../aggregation/aggregate.ts";
import { joinFacts } from "../../../aggregation/join-facts.ts";
import type { Member, OpenStep, PartialRecord } from "../../records/records.ts";
import type { StepMember } from "../../records/step-records.ts";
import type { Application } from "../../store/application.ts";
import { toComparableText } from "../../store/bodies.ts";
import { removePartials } from "../../store/step-outputs.ts";
import { abortOtherMembers } from "../execution/assignment.ts";
import { commitStep } from "../execution/commit-step.ts";
import {
  type Ensemble,
  learnFromOtherMembers,
  type MemberOutput,
  type TaskWithStep,
  toStepMember,
  type VoteState,
} from "./member-answers.ts";

export function settleVote(
  app: Application,
  task: TaskWithStep,
  strategy: Ensemble,
  answers: readonly MemberOutput[],
  isAtDeadline: boolean,
): VoteState {
  const { step } = task;
  const { aggregate: kind, agents, quorum = agents, moreThan, awaitAll } = strategy;
  // Other aggregations pick one answer without counting the equal ones.
  const isVote = aggregationOf(kind).kind === "vote";

  // 1. Count. In the votes and their result, a member is identified by its index in `ranked`.
  const ranked = rankMembers(step);
  const votes = ranked.map((member, rank) => toVote(member, rank, answers));
  const vote = aggregate(kind, votes, { quorum, moreThan }, isAtDeadline);
  if (!vote.decided) return vote.impossible ? "impossible" : "open";
  const winner = answers.find(({ member }) => member === ranked[vote.winner]);
  if (winner === undefined) throw new Error(`task ${task.id}: the winner of a vote has no answer`);
  const winningText = getComparedText(winner);
  const agreeing = isVote
    ? answers.filter((answer) => getComparedText(answer) === winningText)
    : [winner];

  // 2. Wait for the other members if their facts may count too (E1), or if the request says so.
  const withFacts = agreeing.filter(({ partial }) => Object.keys(partial.facts).length > 0);
  const isDecidedWithoutFacts = (): boolean => {
    const votesWithoutFacts = votes.map((one): MemberVote => {
      const setsFacts = withFacts.some(({ member }) => member === ranked[one.member]);
      return setsFacts ? { ...one, state: "open" } : one;
    });
    return aggregate(kind, votesWithoutFacts, { quorum, moreThan }, false).decided;
  };
  const mayWait = isVote && !isAtDeadline;
  const dropsFacts =
    mayWait && awaitAll !== true && withFacts.length > 0 && isDecidedWithoutFacts();
  const factSources = dropsFacts ? [] : withFacts;
  const needsAllMembers = awaitAll === true || factSources.length > 0;
  if (mayWait && needsAllMembers && votes.some(({ state }) => state === "open")) return "open";

  // 3. Commit the winning answer with these facts.
  const { facts, contradictions } = joinFacts(
    factSources.map(({ agent, partial }) => ({ agent, facts: partial.facts })),
  );
  const missing = vote.missing.flatMap((rank) => ranked[rank]?.member ?? []).sort((a, b) => a - b);
  commitVote(app, task, { winner, agreeing, answers, vote, facts, missing }, isAtDeadline, {
    aggregate: kind,
    ...(isVote && { votes: vote.votes, of: step.members.length, majority: vote.majority }),
    ...(contradictions.length === 0 ? {} : { contradictions }),
  });
  return "decided";
}

/**
 * The order that decides ties: first the better judged member, then the one that the router chose
 * earlier. It does not depend on speed.
 */
function rankMembers({ members }: OpenStep): readonly Member[] {
  return members.toSorted((a, b) => b.voteWeight - a.voteWeight || a.member - b.member);
}

function toVote(member: Member, rank: number, answers: readonly MemberOutput[]): MemberVote {
  const answer = answers.find((one) => one.member === member);
  const state = member.state === "finished" || member.state === "failed" ? member.state : "open";
  // The vote weight of a member without an agent is not known yet, so assume the maximum.
  const weight = member.agent === null ? VOTE_WEIGHT_MAX : member.voteWeight;
  const answerFields =
    answer === undefined
      ? { output: "" }
      : { output: getComparedText(answer), quality: answer.partial.quality ?? undefined };
  return { member: rank, agent: member.agent ?? "", ...answerFields, weight, state };
}

const getComparedText = ({ partial }: MemberOutput): string =>
  plainText(toComparableText(partial.output));

interface VoteResult {
  readonly winner: MemberOutput;
  readonly agreeing: readonly MemberOutput[];
  readonly answers: readonly MemberOutput[];
  readonly vote: Extract<Vote, { decided: true }>;
  readonly facts: PartialRecord["facts"];
  readonly missing: readonly number[];
}

function commitVote(
  app: Application,
  task: TaskWithStep,
  result: VoteResult,
  isAtDeadline: boolean,
  verdict: Verdict,
): void {
  const { winner, answers, vote, facts, missing } = result;
  const { output } = winner.partial;
  const members = task.step.members.map((member): StepMember => {
    const answer = answers.find((one) => one.member === member);
    return toStepMember(member, answer, getMemberOutcome(member, answer, result));
  });
  const othersUsage = learnFromOtherMembers(app, task, answers, winner);
  abortOtherMembers(app, task.step, winner.member.member);
  const commitOptions = {
    members,
    others: othersUsage,
    verdict,
    missing: isAtDeadline ? missing : [],
  };
  const next: NextMove = { kind: "finish" };
  // The winner lacks the share that `moreThan` demands. The answers are kept, and the task fails.
  if (!vote.enough) {
    const error = createNoMajorityError(task, result);
    const emptyResult = { ...winner.partial, output: "", facts: {}, files: [] };
    commitStep(app, task, winner.member, emptyResult, next, {
      ...commitOptions,
      error,
      share: vote.share,
    });
    removePartials(app, task.id);
    return;
  }
  const isVote = aggregationOf(verdict.aggregate).kind === "vote";
  // Members that agree may differ in white space. Normalise the answer, so that it does not depend
  // on who was first.
  const text = typeof output === "string" && isVote ? plainText(output) : output;
  const share = isVote ? { share: vote.share } : {};
  commitStep(app, task, winner.member, { ...winner.partial, output: text, facts }, next, {
    ...commitOptions,
    ...share,
  });
  removePartials(app, task.id);
}

/** If the winner has too few votes, all answers count as different. */
function getMemberOutcome(
  member: Member,
  answer: MemberOutput | undefined,
  { winner, agreeing, vote }: VoteResult,
): StepMember["outcome"] {
  if (answer === undefined) return member.state === "failed" ? "failed" : "voided";
  if (!vote.enough) return "differed";
  if (member === winner.member) return "won";
  return agreeing.includes(answer) ? "agreed" : "differed";
}

function createNoMajorityError(
  { step, strategy }: TaskWithStep,
  { vote: { votes, share } }: VoteResult,
): TaskError {
  const moreThan = strategy.kind === "ensemble" ? (strategy.moreThan ?? 0) : 0;
  const formatPercent = (part: number): string => `${Math.round(1000 * part) / 10} %`;
  const message = `the answer with the most votes has ${formatPercent(share)} of them, and more than ${formatPercent(moreThan)} are demanded`;
  return {
    code: "TRIAD_NO_MAJORITY",
    message,
    details: { votes, of: step.members.length, share, moreThan },
  };
}
