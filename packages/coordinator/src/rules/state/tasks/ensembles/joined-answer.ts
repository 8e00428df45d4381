/**
 * Handles the step after an ensemble's, which turns several answers into one: a judge chooses one
 * of them, or a writer gives a new one.
 */

import { choiceOf, type TaskError, type Verdict } from "@triad/protocol";
import type { PartialRecord, TaskRecord } from "../../records/records.ts";
import type { StepMember } from "../../records/step-records.ts";
import type { Application } from "../../store/application.ts";
import { toComparableText } from "../../store/bodies.ts";
import type { StateReader } from "../../store/state-reader.ts";

/** The answers that the task's open step must join, in the order of the members. */
export function listAnswersToJoin(
  { tx }: { readonly tx: StateReader },
  { id, step }: TaskRecord,
): readonly StepMember[] {
  if (step?.joins !== true) return [];
  return (tx.step(id, step.n - 1)?.members ?? []).filter(({ outcome }) => outcome === "answered");
}

/** Returns the joined answer, or an error if the judge's choice is invalid. */
export function buildJoinedAnswer(
  app: Application,
  task: TaskRecord,
  partial: PartialRecord,
): { readonly partial: PartialRecord; readonly verdict: Verdict } | TaskError {
  const aggregate = task.strategy.kind === "ensemble" ? task.strategy.aggregate : "merge";
  if (aggregate !== "judge") return { partial, verdict: { aggregate } };
  const answers = listAnswersToJoin(app, task);
  const agents = answers.map(({ agent }) => agent);
  const choice = choiceOf(toComparableText(partial.output), agents);
  if (typeof choice === "string") return { code: "TRIAD_CHOICE_INVALID", message: choice };
  const chosen = answers[agents.indexOf(choice.answer)];
  const files = [...(chosen?.files ?? []), ...(partial.files ?? [])];
  const joined = {
    ...partial,
    files,
    output: chosen?.output ?? "",
    facts: { ...chosen?.facts, ...partial.facts },
    readFacts: [...(chosen?.readFacts ?? []), ...(partial.readFacts ?? [])],
  };
  return { partial: joined, verdict: { aggregate, chosen: choice.answer, why: choice.why } };
}
