/**
 * Learns from committed steps: updates the capability matrix and the negotiated contexts of the conversation's team. A lost
 * worker, a cancelled task and a missed deadline teach nothing.
 */
import { CONTEXT_DIM, floatsFromBytes, floatsToBytes, limits, type Requirements, type SkillStatistics } from "@triad/protocol";
import { foldEvidence, negotiate, PROFILE_SHARE, settledEvidence, type TeamMember } from "@triad/protocol/negotiation";
import { observeCommitted, observeFailed, observeQuality, type StepMeasure, skillShares } from "../routing/statistics.ts";
import type { Application } from "./application.ts";
import { keys } from "./keys.ts";
import type { AgentRecord, ContextRecord, ConversationRecord, TeamRecord } from "./records.ts";
import type { VersionFigures } from "./version-records.ts";

function updateSkills(
  app: Application,
  name: string,
  requires: Requirements,
  update: (stats: SkillStatistics, share: number) => SkillStatistics,
  more: Partial<AgentRecord> = {},
): void {
  const agent = app.tx.agent(name);
  if (agent === undefined) return;
  const skills: Record<string, SkillStatistics> = { ...agent.skills };
  for (const { skill, share } of skillShares(requires)) {
    const stats = Object.hasOwn(skills, skill) ? skills[skill] : undefined;
    if (stats !== undefined) skills[skill] = update(stats, share);
  }
  app.tx.put(keys.agent(name), { ...agent, ...more, skills });
}

/** Learns from a committed step: done, latency, cost, samples, and quality if the agent judged itself. */
export function learnCommitted(
  app: Application,
  name: string,
  requires: Requirements,
  measure: StepMeasure,
  quality: number | null,
  version?: string,
): void {
  const figures = { steps: 1, ...measure, ...judged(quality) };
  const steps = (app.tx.agent(name)?.steps ?? 0) + 1;
  const update = (stats: SkillStatistics, share: number): SkillStatistics => {
    const committed = observeCommitted(stats, share, measure);
    return quality === null ? committed : observeQuality(committed, share, quality);
  };
  updateSkills(app, name, requires, update, { steps, ...ofVersion(app, name, version, figures) });
}

/** Learns from an attempt that threw, timed out or crashed its thread. */
export function learnFailed(app: Application, name: string, requires: Requirements, version?: string): void {
  const failures = (app.tx.agent(name)?.failures ?? 0) + 1;
  updateSkills(app, name, requires, observeFailed, { failures, ...ofVersion(app, name, version, { failures: 1 }) });
}

/** Learns from a judgement by somebody else. */
export function learnQuality(app: Application, name: string, requires: Requirements, quality: number, version?: string): void {
  const more = ofVersion(app, name, version, judged(quality));
  updateSkills(app, name, requires, (stats, share) => observeQuality(stats, share, quality), more);
}

const judged = (quality: number | null): { readonly judged: number; readonly quality: number } =>
  quality === null ? { judged: 0, quality: 0 } : { judged: 1, quality };

/** Adds a step's measurements to the agent's statistics of this version. */
function ofVersion(
  app: Application,
  name: string,
  version: string | undefined,
  more: Partial<Omit<VersionFigures, "version">>,
): Pick<AgentRecord, "versions"> {
  if (version === undefined) return {};
  const before = app.tx.agent(name)?.versions ?? [];
  const known = before.find((one) => one.version === version);
  const { steps = 0, failures = 0, serviceMs = 0, costUsd = 0, judged: count = 0, quality = 0 } = more;
  const sums: VersionFigures = {
    version,
    steps: (known?.steps ?? 0) + steps,
    failures: (known?.failures ?? 0) + failures,
    serviceMs: (known?.serviceMs ?? 0) + serviceMs,
    costUsd: (known?.costUsd ?? 0) + costUsd,
    judged: (known?.judged ?? 0) + count,
    quality: (known?.quality ?? 0) + quality,
  };
  if (known !== undefined) return { versions: before.map((one) => (one === known ? sums : one)) };
  return { versions: [...before, sums].slice(-limits.VERSION_FIGURES_KEPT) };
}

/** Moves the agent's profile slowly towards what it settles. The profile is an average over its conversations. */
function foldProfile(app: Application, name: string, evidence: Float64Array | undefined): void {
  const agent = app.tx.agent(name);
  if (agent === undefined || evidence === undefined) return;
  const before = agent.profile.length === 0 ? undefined : floatsFromBytes(agent.profile);
  app.tx.put(keys.agent(name), { ...agent, profile: floatsToBytes(foldEvidence(before, evidence, PROFILE_SHARE)) });
}

const NO_BYTES = new Uint8Array(0);
const NOTHING = new Float32Array(0);
const ZEROS = new Float32Array(CONTEXT_DIM);

/** The mean quality over the agent's skills, used for trust weights. */
function qualityOf(agent: AgentRecord | undefined): number {
  const names = Object.keys(agent?.skills ?? {}).sort();
  let quality = 0;
  for (const skill of names) quality += agent?.skills[skill]?.quality ?? 0;
  return names.length === 0 ? 1 : quality / names.length;
}

function memberOf(app: Application, conversation: string, name: string, trust: boolean): TeamMember {
  const known = app.tx.context(conversation, name);
  const quality = trust ? qualityOf(app.tx.agent(name)) : 1;
  if (known !== undefined)
    return { agent: name, context: floatsFromBytes(known.context), evidence: floatsFromBytes(known.evidence), quality };
  const profile = app.tx.agent(name)?.profile ?? NO_BYTES;
  return { agent: name, context: NOTHING, evidence: profile.length === 0 ? ZEROS : floatsFromBytes(profile), quality };
}

/** The latest members with a committed step. The finisher comes last. */
function teamAfter(conversation: ConversationRecord, finisher: string): readonly string[] {
  return [...conversation.team.filter((name) => name !== finisher), finisher].slice(-limits.TEAM_MEMBERS_MAX);
}

/**
 * Runs one negotiated transition of the conversation's team: updates the finisher's evidence E, then lets the finisher and after it the receiver take
 * their rounds. Returns the conversation with its team, and the agreement in [0, 1].
 */
export function negotiateStep(
  app: Application,
  team: TeamRecord,
  conversation: ConversationRecord,
  finisher: string,
  receiver: string | undefined,
  evidence: { readonly vector: Uint8Array; readonly scale: number } | null,
): { readonly conversation: ConversationRecord; readonly agreement: number } {
  const names = teamAfter(conversation, finisher);
  if (app.rehearsal) return { conversation: { ...conversation, team: names }, agreement: 0 };
  const settled = evidence === null ? undefined : settledEvidence(evidence.vector, evidence.scale);
  foldProfile(app, finisher, settled);
  const all = receiver === undefined || names.includes(receiver) ? names : [...names.slice(-limits.TEAM_MEMBERS_MAX + 1), receiver];
  const { negotiation } = team;
  const members = all.map((name) => {
    const member = memberOf(app, conversation.id, name, negotiation.weights === "trust");
    if (name !== finisher || evidence === null) return member;
    const current = member.context === NOTHING ? undefined : member.evidence;
    return { ...member, evidence: foldEvidence(current, settled) };
  });
  const outcome = negotiate(members, finisher, receiver, { ...negotiation, alpha: team.alpha });
  for (const member of members) {
    const moved = outcome.contexts.get(member.agent);
    if (moved === undefined) continue;
    const record: ContextRecord = { context: floatsToBytes(moved), evidence: floatsToBytes(member.evidence) };
    app.tx.put(keys.context(conversation.id, member.agent), record);
  }
  // Only a full team loses a member. Listing the stored contexts would cost more than everything else here.
  if (conversation.team.length >= limits.TEAM_MEMBERS_MAX) forget(app, conversation, all);
  const { agreement, rejected, secantSquare } = outcome;
  app.emit({ kind: "negotiated", agreement, rejected, secantSquare });
  return { conversation: { ...conversation, team: names }, agreement };
}

/** Removes the contexts of agents that are no longer among the latest eight. If such an agent returns, it starts from its profile again. */
function forget(app: Application, conversation: ConversationRecord, kept: readonly string[]): void {
  const prefix = keys.contexts(conversation.id);
  for (const key of app.tx.list(prefix).keys()) if (!kept.includes(key.slice(prefix.length))) app.tx.remove(key);
}
