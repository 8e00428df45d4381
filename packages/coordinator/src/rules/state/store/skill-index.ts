/**
 * Finds the agents that declare given skills, at the same cost for ten agents and for ten thousand.
 * The index is derived from the team's declarations, which never change under one digest.
 */

import type { Described } from "@triad/protocol/internal";
import { describeDeclaredJob } from "@triad/protocol/internal";
import { sortedEntries } from "../sorted-fields.ts";
import type { Transaction } from "./transaction.ts";

type AgentDeclarations = readonly Described[];

/**
 * Limits the cached results for combinations of skills, because clients can combine skills as they
 * like.
 */
const COMBINED_MAX = 64;

export class SkillIndex {
  /** Skill → agent → declared quality, in the order of declaration. */
  private readonly bySkill = new Map<string, Map<string, number>>();
  /** Cached results of `listAgentsWith`: for one skill, and for several. */
  private readonly singleSkillCache = new Map<string, readonly string[]>();
  private readonly multiSkillCache = new Map<string, readonly string[]>();
  private readonly defaultCandidates: readonly string[];
  private readonly agents: AgentDeclarations;
  /** Maps an agent to all agents with the same job. Built on first use. */
  private jobs: ReadonlyMap<string, readonly string[]> | undefined;
  /** The same index without the internal agents, which users can't reach. */
  readonly forUsers: SkillIndex;

  /** The chat agents. No step is routed to them, so they are in no other list. */
  readonly chatAgents: readonly string[];
  /** A request must name its agent, because there are several and each takes a typed input. */
  readonly needsName: boolean;

  constructor(declared: AgentDeclarations) {
    const agents = declared.filter(({ isChat }) => !isChat);
    this.chatAgents = declared.filter(({ isChat }) => isChat).map(({ name }) => name);
    this.agents = agents;
    const publicAgents = agents.filter(({ internal }) => internal !== true);
    this.forUsers = publicAgents.length === agents.length ? this : new SkillIndex(publicAgents);
    for (const { name, capabilities } of agents) {
      for (const [skill, quality] of sortedEntries(capabilities)) {
        const qualityByAgent = this.bySkill.get(skill);
        if (qualityByAgent === undefined) this.bySkill.set(skill, new Map([[name, quality]]));
        else qualityByAgent.set(name, quality);
      }
    }

    const withoutActors = publicAgents.filter(({ handlers }) => handlers === undefined);
    const agentsWithTextInput = withoutActors.filter(({ hasInput }) => !hasInput);
    this.needsName =
      agentsWithTextInput.length === 0 && withoutActors.length !== 1 && publicAgents.length > 0;
    this.defaultCandidates = (
      [agentsWithTextInput, withoutActors].find(({ length }) => length > 0) ?? publicAgents
    ).map(({ name }) => name);
  }

  /**
   * Returns the agents that declare all of these skills, highest declared quality first. Without
   * skills, returns all but the routing agent and the internal ones. Returns the same array as long
   * as it is cached.
   */
  listAgentsWith(skills: readonly string[]): readonly string[] {
    if (skills.length === 0) return this.defaultCandidates;
    const [cache, key] =
      skills.length === 1
        ? [this.singleSkillCache, skills[0]!]
        : [this.multiSkillCache, skills.toSorted().join("\n")];
    const cached = cache.get(key);
    if (cached !== undefined) return cached;
    const capableAgents = this.find(skills);
    // Skills that nobody has are not cached, because clients choose their names.
    if (capableAgents.length === 0) return NOBODY;
    if (cache === this.multiSkillCache && cache.size >= COMBINED_MAX) cache.clear();
    cache.set(key, capableAgents);
    return capableAgents;
  }

  /**
   * The agents that the router treats as interchangeable with this one, including itself. Empty if
   * it has no skill.
   */
  listSameJob(agent: string): readonly string[] {
    this.jobs ??= new Map(
      [...Map.groupBy(this.agents, describeDeclaredJob)].flatMap(([job, same]) => {
        const names = job === undefined ? [] : same.map(({ name }) => name);
        return names.map((name) => [name, names] as const);
      }),
    );
    return this.jobs.get(agent) ?? NOBODY;
  }

  private find(skills: readonly string[]): readonly string[] {
    const tables = skills
      .map((skill) => this.bySkill.get(skill) ?? NO_TABLE)
      .sort((a, b) => a.size - b.size);
    const matches: { readonly name: string; readonly quality: number }[] = [];
    for (const name of tables[0]!.keys()) {
      if (!tables.every((table) => table.has(name))) continue;
      matches.push({
        name,
        quality: tables.reduce((product, table) => product * table.get(name)!, 1),
      });
    }
    return matches.sort((a, b) => b.quality - a.quality).map(({ name }) => name);
  }
}

const NOBODY: readonly string[] = [];
const NO_TABLE: ReadonlyMap<string, number> = new Map();

/** Indexes by the team's digest. Two are kept, because one team may be about to replace another. */
const indexCache = new Map<string, SkillIndex>();
const CACHED_INDEXES_MAX = 2;

/** The index of the team in this transaction. Empty if there is no team. */
export function getSkillIndex(tx: Pick<Transaction, "team" | "agent">): SkillIndex {
  const team = tx.team();
  if (team === undefined) return EMPTY;
  // Agents of other versions may come and go under the same digest.
  const key = team.extras === undefined ? team.digest : `${team.digest} ${team.extras.join(" ")}`;
  const cachedIndex = indexCache.get(key);
  if (cachedIndex !== undefined) return cachedIndex;
  const index = new SkillIndex(
    team.agents
      .flatMap((name) => tx.agent(name)?.manifest ?? [])
      .filter(({ routing }) => routing === undefined),
  );
  indexCache.set(key, index);
  const oldest = indexCache.keys().next();
  if (indexCache.size > CACHED_INDEXES_MAX && !oldest.done) indexCache.delete(oldest.value);
  return index;
}

const EMPTY = new SkillIndex([]);
