/**
 * What a vote and a join of an ensemble (ensemble.ts) both do with the answers of its agents
 * (members). Only one answer is committed as the step's result. But the step's record lists them
 * all, and each counts in its agent's statistics. A `partial` is one member's stored answer.
 */

import type { Strategy, Usage } from "@triad/protocol";
import { buildFilesField } from "../../features/files/answer-files.ts";
import { learnCommitted } from "../../learning/learning.ts";
import type { Member, OpenStep, PartialRecord, TaskRecord } from "../../records/records.ts";
import type { StepMember } from "../../records/step-records.ts";
import type { Application } from "../../store/application.ts";
import { NO_USAGE, sumUsage } from "../../store/usage.ts";
import { findVersionByWorkerId } from "../../store/version-lookup.ts";

export type Ensemble = Extract<Strategy, { kind: "ensemble" }>;
export type TaskWithStep = TaskRecord & { readonly step: OpenStep };

export type VoteState = "decided" | "open" | "impossible";

export interface MemberOutput {
  readonly member: Member;
  readonly agent: string;
  readonly partial: PartialRecord;
}

/**
 * Members that answered but did not win have also done their step, so it counts for `done`, latency
 * and cost. Returns their usage.
 */
export function learnFromOtherMembers(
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

export function toStepMember(
  member: Member,
  answer: MemberOutput | undefined,
  outcome: StepMember["outcome"],
): StepMember {
  const { facts = {}, readFacts } = answer?.partial ?? {};
  return {
    member: member.member,
    agent: member.agent ?? "",
    worker: member.worker,
    fence: member.fence,
    weight: member.voteWeight,
    outcome,
    output: answer?.partial.output ?? null,
    ...(Object.keys(facts).length === 0 ? {} : { facts }),
    ...(outcome === "answered" && readFacts && { readFacts }),
    ...buildFilesField(answer?.partial.files ?? []),
  };
}
