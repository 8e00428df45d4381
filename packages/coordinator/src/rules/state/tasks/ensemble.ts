/**
 * In an ensemble, several agents (its members) answer the same request. This turns their answers
 * into one: by a vote, or by another agent that joins them in a separate step. For example, if two
 * of three members say "42", a majority vote can end without the third.
 *
 * Until then, each answer is stored as a `partial`, with the facts (named values) that it wants to
 * set. Picks are the agents and workers that the leader has chosen for steps that open now.
 *
 * - E1: The result does not depend on the speed of the members. Therefore the facts of all members
 *   that gave the winning answer count, and all members are awaited. The exception: if members
 *   without facts are enough to decide, the vote ends with them, and the facts of others never
 *   count.
 * - E2: The entry that commits the answers also opens the step that joins them. That step is
 *   routed, retried and continued like any other.
 */

import {
  type Assignment,
  aggregationOf,
  CHECK_STEP,
  type Joiner,
  type NextMove,
  type Strategy,
  type TaskError,
  type Usage,
  type Verdict,
} from "@triad/protocol";
import {
  aggregate,
  type MemberVote,
  plainText,
  VOTE_WEIGHT_MAX,
  type Vote,
} from "../../aggregation/aggregate.ts";
import { joinFacts } from "../../aggregation/join-facts.ts";
import { buildFilesField } from "../conversations/answer-files.ts";
import { learnCommitted } from "../learning/learning.ts";
import type {
  Member,
  OpenStep,
  PartialRecord,
  StepMember,
  TaskRecord,
} from "../records/records.ts";
import type { Application } from "../store/application.ts";
import { toComparableText, toEventText } from "../store/bodies.ts";
import { removePartials } from "../store/step-outputs.ts";
import { NO_USAGE, sumUsage } from "../store/usage.ts";
import { findVersionByWorkerId } from "../store/version-choice.ts";
import { abortOtherMembers, assignPicks } from "./assignment.ts";
import { commitStep } from "./commit-step.ts";
import { endTask, freeConversation } from "./task-lifecycle.ts";

type Ensemble = Extract<Strategy, { kind: "ensemble" }>;
type OpenTask = TaskRecord & { readonly step: OpenStep };

interface MemberOutput {
  readonly member: Member;
  readonly agent: string;
  readonly partial: PartialRecord;
}

/**
 * Whether several agents take the task's open step. The check and the step that joins their answers
 * have only one agent, and their work is undone one by one.
 */
export function isEnsembleStep({ strategy, step, undoing }: TaskRecord): boolean {
  return (
    strategy.kind === "ensemble" &&
    step?.joins !== true &&
    step?.n !== CHECK_STEP &&
    undoing === undefined
  );
}

/**
 * Commits or fails the step if the members' results so far decide it, and returns whether they did.
 * Otherwise it stores the task, except at a deadline, where the caller ends it.
 * @param isAtDeadline decide with the results at hand
 */
export function settleEnsemble(
  app: Application,
  task: TaskRecord,
  picks: readonly Assignment[],
  isAtDeadline: boolean,
): boolean {
  const { step, strategy } = task;
  if (step === null || strategy.kind !== "ensemble")
    throw new Error(`task ${task.id} has no open ensemble step`);
  const open = { ...task, step };
  const answers = step.members.flatMap((member): MemberOutput[] => {
    const partial = app.tx.partial(task.id, step.n, member.member);
    return partial === undefined || member.agent === null
      ? []
      : [{ member, agent: member.agent, partial }];
  });
  const { by: joiner } = strategy;
  const outcome =
    joiner === undefined
      ? settleVote(app, open, strategy, answers, picks, isAtDeadline)
      : settleJoin(app, open, joiner, answers, picks, isAtDeadline);
  if (outcome === "decided") return true;
  // At a deadline without a quorum, the caller ends the task as expired.
  if (isAtDeadline) return false;
  if (outcome === "impossible") {
    failEnsemble(app, task, step, picks);
    return true;
  }
  app.putTask(assignPicks(app, task, picks));
  // The other members may all wait for people.
  freeConversation(app, task);
  return false;
}

type VoteState = "decided" | "open" | "impossible";

function settleVote(
  app: Application,
  task: OpenTask,
  strategy: Ensemble,
  answers: readonly MemberOutput[],
  picks: readonly Assignment[],
  isAtDeadline: boolean,
): VoteState {
  const { step } = task;
  const { aggregate: kind, agents, quorum = agents, moreThan, awaitAll } = strategy;
  // Other aggregations pick one answer without counting the equal ones.
  const isVote = aggregationOf(kind).kind === "vote";
  const ranked = rankMembers(step);
  // In the votes and their result, a member is identified by its index in `ranked`.
  const votes = ranked.map((member, rank) => toVote(member, rank, answers));
  const vote = aggregate(kind, votes, { quorum, moreThan }, isAtDeadline);
  if (!vote.decided) return vote.impossible ? "impossible" : "open";
  const winner = answers.find(({ member }) => member === ranked[vote.winner]);
  if (winner === undefined) throw new Error(`task ${task.id}: the winner of a vote has no answer`);
  const winningText = getComparedText(winner);
  const agreeing = !isVote
    ? [winner]
    : answers.filter((answer) => getComparedText(answer) === winningText);
  const withFacts = agreeing.filter(({ partial }) => Object.keys(partial.facts).length > 0);
  let factSources = withFacts;
  if (isVote && (withFacts.length > 0 || awaitAll === true) && !isAtDeadline) {
    // The vote may end early only if it is decided without the members that set facts (E1).
    const votesWithoutFacts = votes.map((one) =>
      withFacts.some(({ member }) => member === ranked[one.member])
        ? ({ ...one, state: "open" } as const)
        : one,
    );
    if (
      awaitAll !== true &&
      aggregate(kind, votesWithoutFacts, { quorum, moreThan }, false).decided
    )
      factSources = [];
    else if (votes.some(({ state }) => state === "open")) return "open";
  }
  const { facts, contradictions } = joinFacts(
    factSources.map(({ agent, partial }) => ({ agent, facts: partial.facts })),
  );
  const missing = vote.missing.flatMap((rank) => ranked[rank]?.member ?? []).sort((a, b) => a - b);
  commitVote(app, task, { winner, agreeing, answers, vote, facts, missing }, picks, isAtDeadline, {
    aggregate: kind,
    ...(!isVote ? {} : { votes: vote.votes, of: step.members.length, majority: vote.majority }),
    ...(contradictions.length === 0 ? {} : { contradictions }),
  });
  return "decided";
}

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
  task: OpenTask,
  voted: VoteResult,
  picks: readonly Assignment[],
  isAtDeadline: boolean,
  verdict: Verdict,
): void {
  const { winner, agreeing, answers, vote, facts, missing } = voted;
  const { output } = winner.partial;
  const members = task.step.members.map((member): StepMember => {
    const answer = answers.find((one) => one.member === member);
    if (member === winner.member)
      return toStepMember(member, answer, vote.enough ? "won" : "differed");
    if (answer === undefined)
      return toStepMember(member, answer, member.state === "failed" ? "failed" : "voided");
    return toStepMember(
      member,
      answer,
      agreeing.includes(answer) && vote.enough ? "agreed" : "differed",
    );
  });
  const othersUsage = learnFromOtherMembers(app, task, answers, winner);
  abortOtherMembers(app, task.step, winner.member.member);
  removePartials(app, task.id);
  const commitOptions = {
    picks,
    members,
    others: othersUsage,
    verdict,
    missing: isAtDeadline ? missing : [],
  };
  const next: NextMove = { kind: "finish" };
  // The winner lacks the share that `moreThan` demands. The answers are kept, and the task fails.
  if (!vote.enough) {
    const error = createNoMajorityError(task, voted);
    commitStep(
      app,
      task,
      winner.member,
      { ...winner.partial, output: "", facts: {}, files: [] },
      next,
      {
        ...commitOptions,
        error,
        share: vote.share,
      },
    );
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
}

function createNoMajorityError(
  { step, strategy }: OpenTask,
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
  const given =
    answer === undefined
      ? { output: "" }
      : { output: getComparedText(answer), quality: answer.partial.quality ?? undefined };
  return { member: rank, agent: member.agent ?? "", ...given, weight, state };
}

const getComparedText = ({ partial }: MemberOutput): string =>
  plainText(toComparableText(partial.output));

/**
 * Once all members have answered, or some have failed but a quorum remains, commits their answers
 * and opens the step that joins them (E2).
 */
function settleJoin(
  app: Application,
  task: OpenTask,
  joiner: Joiner,
  answers: readonly MemberOutput[],
  picks: readonly Assignment[],
  isAtDeadline: boolean,
): VoteState {
  const { step, strategy } = task;
  const { aggregate: kind, agents, quorum = agents } = strategy as Ensemble;
  // At a deadline, no time is left to join them.
  if (isAtDeadline || step.members.some(({ state }) => state !== "finished" && state !== "failed"))
    return "open";
  const last = answers.at(-1);
  if (last === undefined || answers.length < quorum) return "impossible";
  const before = app.tx.conversation(task.conversation);
  if (before === undefined) throw new Error(`task ${task.id} has no conversation record`);
  let conversation = before;
  // `commitStep` appends the last answer.
  for (const { agent, partial } of answers.slice(0, -1)) {
    conversation = app.append(conversation, {
      type: "step",
      task: task.id,
      step: step.n,
      by: agent,
      ...toEventText(partial.output),
      facts: {},
    });
  }
  app.putConversation(conversation);
  const members = step.members.map((member) => {
    const answer = answers.find((one) => one.member === member);
    return toStepMember(member, answer, answer === undefined ? "failed" : "answered");
  });
  // A judge's choice brings the facts and the files of the chosen answer.
  const files = kind === "merge" ? answers.flatMap(({ partial }) => partial.files ?? []) : [];
  const factSources =
    kind === "merge" ? answers.map(({ agent, partial }) => ({ agent, facts: partial.facts })) : [];
  const { facts, contradictions } = joinFacts(factSources);
  const othersUsage = learnFromOtherMembers(app, task, answers, last);
  removePartials(app, task.id);
  const verdict: Verdict = {
    aggregate: kind,
    ...(contradictions.length === 0 ? {} : { contradictions }),
  };
  commitStep(
    app,
    task,
    last.member,
    { ...last.partial, facts, files },
    { kind: "handoff", ...joiner },
    { picks, missing: [], members, others: othersUsage, verdict, joins: true },
  );
  return "decided";
}

function failEnsemble(
  app: Application,
  task: TaskRecord,
  step: OpenStep,
  picks: readonly Assignment[],
): void {
  const conversation = app.tx.conversation(task.conversation);
  if (conversation === undefined) throw new Error(`task ${task.id} has no conversation record`);
  const failed = step.members.find((member) => member.error !== null);
  const error = failed?.error ?? {
    code: "TRIAD_STEP_FAILED",
    message: "the members of the ensemble could not decide",
  };
  endTask(app, task, conversation, "failed", { error, picks, failedStep: step });
}

/**
 * Members that answered but did not win have also done their step, so it counts for `done`, latency
 * and cost. Returns their usage.
 */
function learnFromOtherMembers(
  app: Application,
  task: TaskRecord,
  answers: readonly MemberOutput[],
  winner: MemberOutput,
): Usage {
  let used = NO_USAGE;
  for (const { member, agent, partial } of answers) {
    if (member === winner.member) continue;
    const measure = { serviceMs: partial.serviceMs, costUsd: partial.usage.costUsd };
    learnCommitted(
      app,
      task,
      agent,
      member.requires,
      measure,
      partial.quality,
      findVersionByWorkerId(app.tx, member.worker),
    );
    used = sumUsage(used, partial.usage);
  }
  return used;
}

function toStepMember(
  member: Member,
  answer: MemberOutput | undefined,
  outcome: StepMember["outcome"],
): StepMember {
  const facts = answer?.partial.facts ?? {};
  return {
    member: member.member,
    agent: member.agent ?? "",
    worker: member.worker,
    fence: member.fence,
    weight: member.voteWeight,
    outcome,
    output: answer?.partial.output ?? null,
    ...(Object.keys(facts).length === 0 ? {} : { facts }),
    ...buildFilesField(answer?.partial.files ?? []),
  };
}
