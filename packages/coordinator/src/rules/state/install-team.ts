/** Installs a manifest as the team. What was learned about its agents is kept. Tasks that nobody can take any more are ended. */

import { type AgentManifest, SCORING_AGENT, type SkillStatistics, type TeamManifest } from "@triad/protocol";
import { declaredBound, resolveAlpha } from "@triad/protocol/negotiation";
import { initialStatistics } from "../routing/statistics.ts";
import type { Application } from "./application.ts";
import { forgetVariants } from "./arms.ts";
import { unservable } from "./candidates.ts";
import { keys } from "./keys.ts";
import type { AgentRecord, TaskRecord } from "./records.ts";
import { endTask } from "./task-lifecycle.ts";
import { askToUndo } from "./undo-by-hand.ts";

/** An agent that exists only in another version whose workers are still running. */
export interface Extra {
  readonly manifest: AgentManifest;
  readonly prototypes: readonly Uint8Array[];
}

/** @param manifest its alpha must have been checked against the bound already */
export function install(app: Application, manifest: TeamManifest, digest: string, extras: readonly Extra[] = []): void {
  const { tx } = app;
  // The scoring agent has a record, but is not among the team's agents. Only the current version has it.
  const hadScores = tx.agent(SCORING_AGENT)?.manifest.scores !== undefined;
  const before = [...(tx.team()?.agents ?? []), ...(hadScores ? [SCORING_AGENT] : [])];
  const names = manifest.agents.flatMap(({ name, scores }) => (scores === undefined ? [name] : []));
  for (const agent of manifest.agents) {
    const declared = Object.hasOwn(manifest.prototypes, agent.name) ? (manifest.prototypes[agent.name] ?? []) : [];
    tx.put(keys.agent(agent.name), agentRecord(agent, declared, tx.agent(agent.name)));
  }
  for (const extra of extras) {
    const known = tx.agent(extra.manifest.name);
    if (known === undefined) tx.put(keys.agent(extra.manifest.name), agentRecord(extra.manifest, extra.prototypes, undefined));
  }
  const added = extras.map((extra) => extra.manifest.name);
  const { lambda, beta, experiment } = manifest.negotiation;
  const alpha = resolveAlpha(manifest.negotiation);
  if (!alpha.ok) throw new Error(`team ${manifest.name}: alpha was not looked at before it was installed`);
  const declared = experiment !== undefined && experiment.edges.length > 0;
  const entry = manifest.agents.find(({ isEntry }) => isEntry === true)?.name;
  tx.put(keys.team, {
    name: manifest.name,
    digest,
    skills: manifest.skills,
    negotiation: manifest.negotiation,
    alpha: alpha.alpha,
    lipschitzBound: declared ? declaredBound(experiment.edges, lambda, beta) : 2 * lambda + beta,
    idf: manifest.idf,
    agents: [...names, ...added],
    ...(added.length === 0 ? {} : { extras: added }),
    ...(entry === undefined ? {} : { entry }),
    ...(manifest.userRetentionMs === undefined ? {} : { userRetentionMs: manifest.userRetentionMs }),
    ...(manifest.chats === undefined ? {} : { chats: manifest.chats }),
  });
  const stays = new Set([...manifest.agents.map(({ name }) => name), ...added]);
  endWhatIsGone(
    app,
    before.filter((name) => !stays.has(name)),
  );
}

/** Removes these agents from the team. */
export function dropExtras(app: Application, gone: readonly string[]): void {
  const team = app.tx.team();
  if (team === undefined || gone.length === 0) return;
  const { extras = [], ...rest } = team;
  const left = new Set(gone);
  const staying = extras.filter((name) => !left.has(name));
  const agents = team.agents.filter((name) => !left.has(name));
  app.tx.put(keys.team, { ...rest, agents, ...(staying.length === 0 ? {} : { extras: staying }) });
  endWhatIsGone(app, gone);
}

function endWhatIsGone(app: Application, gone: readonly string[]): void {
  for (const name of gone) {
    app.tx.remove(keys.agent(name));
    forgetVariants(app, name);
    if (app.tx.get(keys.lessons(name)) !== undefined) app.tx.remove(keys.lessons(name));
  }
  // A resting step has its agent. There may be millions, so they are read only if an agent is gone.
  for (const list of gone.length === 0 ? [keys.opens] : [keys.opens, keys.rests])
    for (const id of listed(app, list)) failIfGone(app, id, gone);
}

const FORMER_SKILLS_MAX = 64;

/** Keeps what was learned, by agent and skill, also for a return to an earlier version. A new skill starts with its declared quality. */
function agentRecord(manifest: AgentManifest, declared: readonly Uint8Array[], before: AgentRecord | undefined): AgentRecord {
  const skills: Record<string, SkillStatistics> = {};
  const learned = new Map(Object.entries({ ...before?.formerSkills, ...before?.skills }));
  for (const skill of Object.keys(manifest.capabilities).sort()) {
    skills[skill] = learned.get(skill) ?? initialStatistics(manifest.capabilities[skill] ?? 0);
    learned.delete(skill);
  }
  const former = [...learned].filter(([, { samples }]) => samples > 0).slice(-FORMER_SKILLS_MAX);
  const sameExamples = before !== undefined && JSON.stringify(before.manifest.examples) === JSON.stringify(manifest.examples);
  return {
    manifest,
    skills,
    ...(former.length === 0 ? {} : { formerSkills: Object.fromEntries(former) }),
    prototypes: sameExamples && before.prototypes.length > 0 ? before.prototypes : declared,
    profile: before?.profile ?? new Uint8Array(0),
    steps: before?.steps ?? 0,
    ...(before?.latest === undefined ? {} : { latest: before.latest }),
    ...(before?.failures === undefined ? {} : { failures: before.failures }),
    ...(before?.handedTo === undefined ? {} : { handedTo: before.handedTo }),
    ...(before?.versions === undefined ? {} : { versions: before.versions }),
  };
}

const listed = ({ tx }: Application, prefix: string): readonly string[] =>
  Array.from(tx.list(prefix).keys(), (key) => key.slice(prefix.length));

/** The unfinished tasks that don't rest. */
export function openTasks(app: Application): readonly TaskRecord[] {
  return listed(app, keys.opens).flatMap((id) => app.tx.task(id) ?? []);
}

/** Fails a task whose step is reserved for an agent that the new team lacks, or that nobody in the team can take. */
function failIfGone(app: Application, id: string, gone: readonly string[]): void {
  // Read only now, because an earlier failure may have started this task.
  const task = app.tx.task(id);
  if (task === undefined || task.step === null) return;
  const lost = task.step.members.find((member) => member.agent !== null && gone.includes(member.agent));
  const open = task.step.members.some((member) => member.agent === null);
  const error =
    lost !== undefined
      ? { code: "TRIAD_AGENT_UNKNOWN", message: `agent "${lost.agent}" is no longer in the team` }
      : open
        ? unservable(app, task, task.step.requires)
        : undefined;
  const conversation = error === undefined ? undefined : app.tx.conversation(task.conversation);
  if (error === undefined || conversation === undefined) return;
  if (task.undoing === undefined) endTask(app, task, conversation, "failed", { error, picks: [] });
  else askToUndo(app, task, error);
}
