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
} from "@triad/protocol";
import { declaredBound, resolveAlpha } from "@triad/protocol/negotiation";
import { createStatistics } from "../../routing/statistics.ts";
import { forgetVariants } from "../features/scores/arms.ts";
import { forgetFeedback } from "../learning/feedback-store.ts";
import { keys } from "../records/keys.ts";
import type { AgentRecord } from "../records/records.ts";
import type { TeamDeclarations } from "../records/version-records.ts";
import { sortedEntries, sortedKeys } from "../sorted-fields.ts";
import type { Application } from "../store/application.ts";
import { beginGoneAgentScan } from "./gone-agents.ts";

/**
 * @param manifest the caller must have checked its `alpha`, the step size with which the agents'
 *   context vectors approach each other
 * @param extras the agents that exist only in other versions, whose workers are still running
 */
export function installTeam(
  app: Application,
  manifest: TeamDeclarations,
  digest: string,
  extras: readonly AgentManifest[] = [],
): void {
  const { tx } = app;
  // The scoring agent has a record, but is not among the team's agents. Only the current version
  // has it.
  const hadScores = tx.agent(SCORING_AGENT)?.manifest.scores !== undefined;
  const previousNames = [...(tx.team()?.agents ?? []), ...(hadScores ? [SCORING_AGENT] : [])];
  const names = manifest.agents.flatMap(({ name, scores }) => (scores === undefined ? [name] : []));
  for (const agent of manifest.agents)
    tx.put(keys.agent(agent.name), buildAgentRecord(agent, tx.agent(agent.name)));
  for (const extra of extras)
    if (tx.agent(extra.name) === undefined)
      tx.put(keys.agent(extra.name), buildAgentRecord(extra, undefined));
  const extraNames = extras.map(({ name }) => name);
  const { lambda, beta, experiment } = manifest.negotiation;
  const alpha = resolveAlpha(manifest.negotiation);
  if (!alpha.ok)
    throw new Error(`team ${manifest.name}: alpha was not looked at before it was installed`);
  const hasOwnGraph = experiment !== undefined && experiment.edges.length > 0;
  const entry = manifest.agents.find(({ isEntry }) => isEntry === true)?.name;
  const pools = listPools([...manifest.agents, ...extras]);
  tx.put(keys.team, {
    name: manifest.name,
    digest,
    skills: manifest.skills,
    negotiation: manifest.negotiation,
    alpha: alpha.alpha,
    lipschitzBound: hasOwnGraph ? declaredBound(experiment.edges, lambda, beta) : 2 * lambda + beta,
    agents: [...names, ...extraNames],
    ...(extraNames.length === 0 ? {} : { extras: extraNames }),
    ...(entry === undefined ? {} : { entry }),
    ...(pools && { pools }),
    ...(manifest.userRetentionMs === undefined
      ? {}
      : { userRetentionMs: manifest.userRetentionMs }),
    ...(manifest.chats === undefined ? {} : { chats: manifest.chats }),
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
function buildAgentRecord(manifest: AgentManifest, before: AgentRecord | undefined): AgentRecord {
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
  return {
    manifest,
    skills,
    ...(former.length === 0 ? {} : { formerSkills: Object.fromEntries(former) }),
    profile: before?.profile ?? new Uint8Array(0),
    steps: before?.steps ?? 0,
    ...(before?.ownJob && { ownJob: before.ownJob }),
    ...(before?.raters && { raters: before.raters }),
    ...(before?.latest === undefined ? {} : { latest: before.latest }),
    ...(before?.failures === undefined ? {} : { failures: before.failures }),
    ...(before?.handedTo === undefined ? {} : { handedTo: before.handedTo }),
    ...(before?.called && { called: before.called }),
    ...(before?.skillCounts && { skillCounts: before.skillCounts }),
    ...(before?.versions === undefined ? {} : { versions: before.versions }),
  };
}
