/**
 * Writes the records of a team and its agents from a manifest: the declarations that a worker has
 * registered. A deployment keeps what was learned about each agent that stays. Agents that are gone
 * are removed, and tasks that nobody can take any more fail.
 */

import {
  type AgentManifest,
  listPools,
  SCORING_AGENT,
  type SkillStatistics,
  type TeamManifest,
} from "@triad/protocol";
import { declaredBound, resolveAlpha } from "@triad/protocol/negotiation";
import { createStatistics } from "../../routing/statistics.ts";
import { forgetVariants } from "../features/scores/arms.ts";
import { forgetFeedback } from "../learning/feedback-store.ts";
import { keys } from "../records/keys.ts";
import type { AgentRecord } from "../records/records.ts";
import { sortedEntries, sortedKeys } from "../sorted-fields.ts";
import type { Application } from "../store/application.ts";
import { beginGoneAgentScan } from "./gone-agents.ts";

/** An agent that exists only in another version whose workers are still running. */
export interface ExtraAgent {
  readonly manifest: AgentManifest;
  /** The vectors by which clusters below feature level 2 route to it. */
  readonly prototypes: readonly Uint8Array[];
}

/**
 * @param manifest the caller must have checked its `alpha`, the step size with which the agents'
 *   context vectors approach each other
 */
export function installTeam(
  app: Application,
  manifest: TeamManifest,
  digest: string,
  extras: readonly ExtraAgent[] = [],
): void {
  const { tx } = app;
  // The scoring agent has a record, but is not among the team's agents. Only the current version
  // has it.
  const hadScores = tx.agent(SCORING_AGENT)?.manifest.scores !== undefined;
  const previousNames = [...(tx.team()?.agents ?? []), ...(hadScores ? [SCORING_AGENT] : [])];
  const names = manifest.agents.flatMap(({ name, scores }) => (scores === undefined ? [name] : []));
  for (const agent of manifest.agents) {
    const prototypes = Object.hasOwn(manifest.prototypes, agent.name)
      ? (manifest.prototypes[agent.name] ?? [])
      : [];
    tx.put(keys.agent(agent.name), buildAgentRecord(agent, prototypes, tx.agent(agent.name)));
  }
  for (const extra of extras) {
    const existingAgent = tx.agent(extra.manifest.name);
    if (existingAgent === undefined)
      tx.put(
        keys.agent(extra.manifest.name),
        buildAgentRecord(extra.manifest, extra.prototypes, undefined),
      );
  }
  const extraNames = extras.map((extra) => extra.manifest.name);
  const { lambda, beta, experiment } = manifest.negotiation;
  const alpha = resolveAlpha(manifest.negotiation);
  if (!alpha.ok)
    throw new Error(`team ${manifest.name}: alpha was not looked at before it was installed`);
  const hasOwnGraph = experiment !== undefined && experiment.edges.length > 0;
  const entry = manifest.agents.find(({ isEntry }) => isEntry === true)?.name;
  const pools = listPools([...manifest.agents, ...extras.map((extra) => extra.manifest)]);
  tx.put(keys.team, {
    name: manifest.name,
    digest,
    skills: manifest.skills,
    negotiation: manifest.negotiation,
    alpha: alpha.alpha,
    lipschitzBound: hasOwnGraph ? declaredBound(experiment.edges, lambda, beta) : 2 * lambda + beta,
    idf: manifest.idf,
    agents: [...names, ...extraNames],
    ...(extraNames.length === 0 ? {} : { extras: extraNames }),
    ...(entry === undefined ? {} : { entry }),
    ...(pools && { pools }),
    ...(manifest.userRetentionMs === undefined
      ? {}
      : { userRetentionMs: manifest.userRetentionMs }),
    ...(manifest.chats === undefined ? {} : { chats: manifest.chats }),
    ...(manifest.defaults === undefined ? {} : { defaults: manifest.defaults }),
    ...(manifest.userFileMib === undefined ? {} : { userFileMib: manifest.userFileMib }),
    ...(manifest.ratingWeight === undefined ? {} : { ratingWeight: manifest.ratingWeight }),
  });
  const remainingNames = new Set([...manifest.agents.map(({ name }) => name), ...extraNames]);
  removeAgents(
    app,
    previousNames.filter((name) => !remainingNames.has(name)),
  );
}

/** Removes these agents from the team. */
export function dropExtras(app: Application, gone: readonly string[]): void {
  const team = app.tx.team();
  if (team === undefined || gone.length === 0) return;
  const { extras = [], ...rest } = team;
  const goneNames = new Set(gone);
  const remainingExtras = extras.filter((name) => !goneNames.has(name));
  const agents = team.agents.filter((name) => !goneNames.has(name));
  app.tx.put(keys.team, {
    ...rest,
    agents,
    ...(remainingExtras.length === 0 ? {} : { extras: remainingExtras }),
  });
  removeAgents(app, gone);
}

function removeAgents(app: Application, gone: readonly string[]): void {
  for (const name of gone) {
    app.tx.remove(keys.agent(name));
    forgetVariants(app, name);
    forgetFeedback(app, name);
  }
  beginGoneAgentScan(app, gone);
}

const FORMER_SKILLS_MAX = 64;

/**
 * Keeps what was learned, by agent and skill, also for a return to an earlier version. A new skill
 * starts with its declared quality.
 */
function buildAgentRecord(
  manifest: AgentManifest,
  newPrototypes: readonly Uint8Array[],
  before: AgentRecord | undefined,
): AgentRecord {
  const skills: Record<string, SkillStatistics> = {};
  const learned = new Map([
    ...sortedEntries(before?.formerSkills ?? {}),
    ...sortedEntries(before?.skills ?? {}),
  ]);
  for (const skill of sortedKeys(manifest.capabilities)) {
    skills[skill] = learned.get(skill) ?? createStatistics(manifest.capabilities[skill] ?? 0);
    learned.delete(skill);
  }
  const former = [...learned].filter(([, { samples }]) => samples > 0).slice(-FORMER_SKILLS_MAX);
  const sameExamples =
    before !== undefined &&
    JSON.stringify(before.manifest.examples) === JSON.stringify(manifest.examples);
  return {
    manifest,
    skills,
    ...(former.length === 0 ? {} : { formerSkills: Object.fromEntries(former) }),
    prototypes: sameExamples && before.prototypes.length > 0 ? before.prototypes : newPrototypes,
    profile: before?.profile ?? new Uint8Array(0),
    steps: before?.steps ?? 0,
    ...(before?.ownJob && { ownJob: before.ownJob }),
    ...(before?.attempts && { attempts: before.attempts }),
    ...(before?.raters && { raters: before.raters }),
    ...(before?.latest === undefined ? {} : { latest: before.latest }),
    ...(before?.failures === undefined ? {} : { failures: before.failures }),
    ...(before?.handedTo === undefined ? {} : { handedTo: before.handedTo }),
    ...(before?.called && { called: before.called }),
    ...(before?.skillCounts && { skillCounts: before.skillCounts }),
    ...(before?.versions === undefined ? {} : { versions: before.versions }),
  };
}
