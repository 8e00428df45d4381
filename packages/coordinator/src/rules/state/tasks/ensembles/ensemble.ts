/**
 * In an ensemble, several agents (its members) answer the same request. This turns their answers
 * into one: by a vote, or by another agent that joins them in a separate step. For example, if two
 * of three members say "42", a majority vote can end without the third.
 *
 * Until then, each answer is stored as a `partial`, with the facts (named values) that it wants to
 * set. Picks are the agents and workers that the leader has chosen for steps that open now.
 *
 * - E1: The result does not depend on the speed of the members (ensemble-vote.ts).
 * - E2: The entry that commits the answers also opens the step that joins them. That step is
 *   routed, retried and continued like any other.
 */

import { CHECK_STEP, type Joiner, type Verdict } from "@triad/protocol";
import { joinFacts } from "../../../aggregation/join-facts.ts";
import type { OpenStep, TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { toEventText } from "../../store/bodies.ts";
import { removePartials } from "../../store/step-outputs.ts";
import { commitStep } from "../execution/commit-step.ts";
import { endTask, freeConversation } from "../lifecycle/task-lifecycle.ts";
import { settleVote } from "./ensemble-vote.ts";
import {
  type Ensemble,
  learnFromOtherMembers,
  type MemberOutput,
  type TaskWithStep,
  toStepMember,
  type VoteState,
} from "./member-answers.ts";

/**
 * Whether several agents take the task's open step. The guardrail check and the step that joins the
 * answers have only one agent, and an undo handles the members one at a time.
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
export function settleEnsemble(app: Application, task: TaskRecord, isAtDeadline: boolean): boolean {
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
      ? settleVote(app, open, strategy, answers, isAtDeadline)
      : settleJoin(app, open, joiner, answers, isAtDeadline);
  if (outcome === "decided") return true;
  // At a deadline without a quorum, the caller ends the task as expired.
  if (isAtDeadline) return false;
  if (outcome === "impossible") {
    failEnsemble(app, task, step);
    return true;
  }
  app.offerTask(task);
  // The other members may all wait for people.
  freeConversation(app, task);
  return false;
}

/**
 * Once all members have answered, or some have failed but a quorum remains, commits their answers
 * and opens the step that joins them (E2).
 */
function settleJoin(
  app: Application,
  task: TaskWithStep,
  joiner: Joiner,
  answers: readonly MemberOutput[],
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
    { missing: [], members, others: othersUsage, verdict, joins: true },
  );
  removePartials(app, task.id);
  return "decided";
}

function failEnsemble(app: Application, task: TaskRecord, step: OpenStep): void {
  const conversation = app.tx.conversation(task.conversation);
  if (conversation === undefined) throw new Error(`task ${task.id} has no conversation record`);
  const failed = step.members.find((member) => member.error !== null);
  const error = failed?.error ?? {
    code: "TRIAD_STEP_FAILED",
    message: "the members of the ensemble could not decide",
  };
  endTask(app, task, conversation, "failed", { error, failedStep: step });
}
