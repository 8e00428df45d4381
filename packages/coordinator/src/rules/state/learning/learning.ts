/**
 * Updates the statistics by which the router chooses agents: for each agent and skill, the success
 * rate, latency, cost and quality (the capability matrix). A step that requires `billing` changes
 * only its agent's row for `billing`. An agent without skills has one row for all its work,
 * `ownJob`.
 *
 * Committed steps, failed attempts and ratings count. A lost worker, a cancelled task and a missed
 * deadline don't, because they say nothing about the agent.
 */

import {
  limits,
  type NegotiationTerms,
  type Requirements,
  type SkillStatistics,
} from "@triad/protocol";
import { createRowLearner, type RowLearner } from "../../routing/row-learner.ts";
import { type StepMeasure, toSkillShares } from "../../routing/statistics.ts";
import { keys } from "../records/keys.ts";
import type { AgentRecord, TaskRecord, TeamRecord } from "../records/records.ts";
import type { VersionFigures } from "../records/version-records.ts";
import { sortedKeys } from "../sorted-fields.ts";
import type { Application } from "../store/application.ts";
import { hasOwnJob, OWN_JOB, readMatrixRows } from "./capability-matrix.ts";
import { hashCustomer } from "./customer-hash.ts";
import { acceptRating } from "./rating-limits.ts";
import { countOutcome } from "./work-counts.ts";

function updateSkills(
  app: Application,
  name: string,
  requires: Requirements,
  update: (stats: SkillStatistics, share: number) => SkillStatistics,
  otherFields: Partial<AgentRecord> = {},
): void {
  const agent = app.tx.agent(name);
  if (agent === undefined) return;
  const skills: Record<string, SkillStatistics> = { ...agent.skills };
  for (const { skill, share } of toSkillShares(requires)) {
    const stats = Object.hasOwn(skills, skill) ? skills[skill] : undefined;
    if (stats !== undefined) skills[skill] = update(stats, share);
  }
  const ownJob = hasOwnJob(skills) ? readMatrixRows(agent)[OWN_JOB] : undefined;
  app.tx.put(keys.agent(name), {
    ...agent,
    ...otherFields,
    skills,
    ...(ownJob && { ownJob: update(ownJob, 1) }),
  });
}

function getLearner({ at }: Application, task: TaskRecord): RowLearner {
  return createRowLearner(at, hashCustomer(task));
}

/**
 * Learns from a committed step: done, latency, cost, samples, and quality if the agent judged
 * itself.
 * @param step absent for a member of an ensemble whose answer is not the step's output
 */
export function learnCommitted(
  app: Application,
  task: TaskRecord,
  name: string,
  requires: Requirements,
  measure: StepMeasure,
  quality: number | null,
  version?: string,
  step?: readonly [task: string, n: number],
): void {
  if (task.isStaffTry) return;
  const figures = { steps: 1, ...measure, ...toQualityFigures(quality) };
  countOutcome(app, name, requires, figures);
  const before = app.tx.agent(name);
  const steps = (before?.steps ?? 0) + 1;
  const latest =
    step === undefined
      ? {}
      : { latest: [...(before?.latest ?? []).slice(1 - limits.PROFILE_STEPS), step] };
  const learner = getLearner(app, task);
  const update = (stats: SkillStatistics, share: number): SkillStatistics => {
    const committed = learner.observeCommitted(stats, share, measure);
    return quality === null ? committed : learner.observeQuality(committed, share, quality);
  };
  updateSkills(app, name, requires, update, {
    steps,
    ...latest,
    ...addVersionFigures(app, name, version, figures),
  });
}

/** Learns from an attempt that threw, timed out or crashed its thread. */
export function learnFailed(
  app: Application,
  task: TaskRecord,
  name: string,
  requires: Requirements,
  version?: string,
): void {
  if (task.isStaffTry) return;
  countOutcome(app, name, requires, { failures: 1 });
  const failures = (app.tx.agent(name)?.failures ?? 0) + 1;
  updateSkills(app, name, requires, getLearner(app, task).observeFailed, {
    failures,
    ...addVersionFigures(app, name, version, { failures: 1 }),
  });
}

/** Learns from a rating. The statistics count every rating, but the matrix may ignore it. */
export function learnQuality(
  app: Application,
  task: TaskRecord,
  name: string,
  requires: Requirements,
  quality: number,
  version?: string,
): void {
  if (task.isStaffTry) return;
  countOutcome(app, name, requires, toQualityFigures(quality));
  const versionFigures = addVersionFigures(app, name, version, toQualityFigures(quality));
  const acceptedRating = acceptRating({
    agent: app.tx.agent(name),
    customer: hashCustomer(task),
    at: app.at,
  });
  const learner = getLearner(app, task);
  const update = (stats: SkillStatistics, share: number): SkillStatistics =>
    acceptedRating
      ? learner.observeQuality(acceptedRating.fadeEarlierRatings(stats), share, quality)
      : stats;
  updateSkills(app, name, requires, update, { ...versionFigures, ...acceptedRating?.agentFields });
}

const toQualityFigures = (
  quality: number | null,
): { readonly judged: number; readonly quality: number } =>
  quality === null ? { judged: 0, quality: 0 } : { judged: 1, quality };

/** Adds a step's measurements to the agent's statistics of this version. */
function addVersionFigures(
  app: Application,
  name: string,
  version: string | undefined,
  added: Partial<Omit<VersionFigures, "version">>,
): Pick<AgentRecord, "versions"> {
  if (version === undefined) return {};
  const before = app.tx.agent(name)?.versions ?? [];
  const previousSums = before.find((one) => one.version === version);
  const {
    steps = 0,
    failures = 0,
    serviceMs = 0,
    costUsd = 0,
    judged: judgedCount = 0,
    quality = 0,
  } = added;
  const sums: VersionFigures = {
    version,
    steps: (previousSums?.steps ?? 0) + steps,
    failures: (previousSums?.failures ?? 0) + failures,
    serviceMs: (previousSums?.serviceMs ?? 0) + serviceMs,
    costUsd: (previousSums?.costUsd ?? 0) + costUsd,
    judged: (previousSums?.judged ?? 0) + judgedCount,
    quality: (previousSums?.quality ?? 0) + quality,
  };
  if (previousSums !== undefined)
    return { versions: before.map((one) => (one === previousSums ? sums : one)) };
  return { versions: [...before, sums].slice(-limits.VERSION_FIGURES_KEPT) };
}

/** The mean quality over the agent's skills, used for trust weights. */
export function computeTrust(agent: AgentRecord | undefined): number {
  const names = sortedKeys(agent?.skills ?? {});
  let quality = 0;
  for (const skill of names) quality += agent?.skills[skill]?.quality ?? 0;
  return names.length === 0 ? 1 : Math.min(1, quality / names.length);
}

/**
 * The parameters of the formula that moves an agent's context vector towards those of the others.
 */
export function buildNegotiationTerms(
  { alpha, negotiation }: TeamRecord,
  agent: AgentRecord | undefined,
): NegotiationTerms {
  return [
    alpha,
    negotiation.lambda,
    negotiation.beta,
    negotiation.weights === "trust" ? computeTrust(agent) : null,
  ];
}
