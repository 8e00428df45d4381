/**
 * Finds the agents that could take a step, and collects the figures by which rules/routing scores
 * them: their skills, their load, and their affinity (similarity to the message). A large team is
 * cut to a shortlist, so that a decision stays quick.
 *
 * `entryPicks` are the assignments already chosen for the same log entry, and count as load. `task`
 * is "" for a dry run. The incumbent is the agent that had the conversation's last step.
 */

import type { Assignment, Requirements } from "@triad/protocol";
import type { RoutedAgent, RoutingCandidate } from "../../rules/routing/router.ts";
import type { MatchResult, RoutedText, TextAffinity } from "../../rules/routing/text-match.ts";
import {
  type Asker,
  listCapableAgents,
  listRequiredSkills,
} from "../../rules/state/learning/candidates.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import type { LiveIndex } from "../live/live-index.ts";
import type { Load } from "../live/load.ts";
import type { WorkerDirectory } from "../live/worker-directory.ts";
import { Shortlist, type ShortlistSelection } from "./shortlist.ts";

export interface SelectorPorts {
  readonly index: LiveIndex;
  readonly load: Load;
  readonly directory: WorkerDirectory;
}

/** The candidates for a decision, and the longer list they were taken from, if there is one. */
export interface CandidateSelection {
  readonly candidates: readonly RoutingCandidate[];
  readonly from?: { readonly capable: readonly string[]; readonly shortlisted: ShortlistSelection };
  /** Set if the text decides. */
  readonly matched?: MatchResult;
}

interface StepRequirements {
  readonly requires: Requirements | null;
  readonly asker: Asker;
}

export const NO_PICKS: readonly Assignment[] = [];

export class CandidateSelector {
  private readonly ports: SelectorPorts;
  private readonly shortlist = new Shortlist();

  constructor(ports: SelectorPorts) {
    this.ports = ports;
  }

  /**
   * Selects the candidates for a step. If there is a text and no required skills, these are the
   * agents that are nearest to it. Otherwise they are the agents with the skills, or a shortlist if
   * there are many.
   */
  selectCandidates(
    tx: StateReader,
    { requires, asker }: StepRequirements,
    text: RoutedText,
    excluded: readonly string[],
    entryPicks: readonly Assignment[],
    task: string,
    members: number = 1,
  ): CandidateSelection {
    const { load, directory, index } = this.ports;
    const skills = listRequiredSkills(requires ?? {});
    const byText = skills.length === 0 && text.embedding !== null;
    const matched = byText ? index.texts.getMatch(tx).match(text, excluded, members) : undefined;
    if (matched !== undefined)
      return {
        candidates: this.buildCandidates(tx, matched.fits.keys(), entryPicks, task, matched.fits),
        matched,
      };
    const capable = listCapableAgents(tx, skills, asker);
    const countSlots = directory.countSlots(tx);
    const incumbentManifest =
      text.incumbent === null ? undefined : tx.agent(text.incumbent)?.manifest;
    const incumbent =
      incumbentManifest?.internal || incumbentManifest?.isChat || incumbentManifest?.hasInput
        ? null
        : text.incumbent;
    const hasCapacity = (name: string): boolean =>
      load.countAgentSteps(name, NO_PICKS) < countSlots(tx.agent(name));
    const shortlisted = this.shortlist.selectAgents(capable, incumbent, hasCapacity);
    return {
      candidates: this.buildCandidates(tx, shortlisted.names, entryPicks, task),
      from: { capable, shortlisted },
    };
  }

  /** The next decision looks at this decision's best candidates again. */
  updateShortlist({ from }: CandidateSelection, { decision }: RoutedAgent): void {
    if (from === undefined) return;
    this.shortlist.recordDecision(
      from.capable,
      from.shortlisted,
      decision.candidates.map(({ agent }) => agent),
    );
  }

  /** Collects the figures of these agents. */
  buildCandidates(
    tx: StateReader,
    names: Iterable<string>,
    entryPicks: readonly Assignment[],
    task: string,
    fits?: ReadonlyMap<string, TextAffinity>,
  ): readonly RoutingCandidate[] {
    const { load, directory } = this.ports;
    const countSlots = directory.countSlots(tx);
    const candidates: RoutingCandidate[] = [];
    const record = task === "" ? undefined : tx.task(task);
    for (const name of names) {
      const agent = tx.agent(name);
      if (agent === undefined) continue;
      const capacity = countSlots(agent);
      const steps = load.countAgentSteps(name, entryPicks);
      const fit = fits?.get(name);
      candidates.push({
        agent: name,
        skills: agent.skills,
        inFlight: steps + load.countWaitingAhead(record, name, steps < capacity),
        capacity,
        affinity: fit?.affinity ?? 0,
        lastTurnAffinity: fit?.lastTurnAffinity ?? 0,
        hasExamples: fit !== undefined,
      });
    }
    return candidates;
  }
}
