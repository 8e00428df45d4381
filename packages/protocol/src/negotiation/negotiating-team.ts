/**
 * Computes the context vectors C of a conversation's agents from the conversation's steps. In this
 * *negotiation*, each step moves its agent's vector towards the vectors of the other agents and
 * towards the agent's own evidence. Nothing is stored: code that needs a context or the agreement
 * replays the steps here. docs/internals/theory.md has the definition.
 */

import type { TranscriptEvent } from "../conversation/transcript.ts";
import { TEAM_MEMBERS_MAX } from "../limits.ts";
import { type AgentTrust, CONTEXT_DIM, type NegotiationTerms } from "../team/triple.ts";
import type { FactsDelta } from "../text/json.ts";
import { evidenceOf, foldEvidence } from "./evidence.ts";
import { agreementOf, type Move, negotiate, type TeamMember } from "./negotiation.ts";

const ZEROS = new Float32Array(CONTEXT_DIM);

export class NegotiatingTeam {
  /** The agents with the latest steps, latest last. */
  private members: readonly TeamMember[] = [];

  /** The memory that its vectors take. */
  get bytes(): number {
    return 2 * this.members.length * ZEROS.byteLength;
  }

  /** C of the agent. All zeros if it is no member. It must not be changed. */
  contextOf(agent: string): Float32Array {
    return this.findMember(agent)?.context ?? ZEROS;
  }

  /** How much the contexts of all members point in one direction, in [0, 1]. */
  get agreement(): number {
    return agreementOf(this.members.map(({ context }) => context));
  }

  /**
   * Call this when the agent gets a step. If another agent had the previous step, this agent's
   * context moves by the usual rounds of the iteration. A new member starts with zeros.
   */
  receive(agent: string, terms: NegotiationTerms): void {
    const last = this.members.at(-1);
    if (last === undefined || last.agent === agent) return;
    const member = this.findMember(agent);
    this.move(agent, member?.context ?? ZEROS, member?.evidence ?? ZEROS, terms);
  }

  /**
   * A whole step: the agent receives the step, adds what it has produced to its evidence, and moves
   * its context. The context of the very first agent starts at its evidence.
   */
  step(agent: string, output: string, facts: FactsDelta, terms: NegotiationTerms): Move {
    this.receive(agent, terms);
    const member = this.findMember(agent);
    const stepEvidence = evidenceOf(output, facts);
    return this.move(
      agent,
      member?.context ?? stepEvidence,
      member === undefined ? stepEvidence : foldEvidence(member.evidence, stepEvidence),
      terms,
    );
  }

  private findMember(agent: string): TeamMember | undefined {
    return this.members.find((member) => member.agent === agent);
  }

  private move(
    agent: string,
    context: Float32Array,
    evidence: Float32Array,
    terms: NegotiationTerms,
  ): Move {
    const others = this.members
      .filter((member) => member.agent !== agent)
      .slice(1 - TEAM_MEMBERS_MAX);
    // `terms` is [α, λ, β, the agent's quality]. The quality is null if all members have equal
    // weights.
    const move = negotiate(
      [...others, { agent, context, evidence, quality: terms[3] ?? 1 }],
      others.length,
      terms,
    );
    this.members = move.members;
    return move;
  }
}

/**
 * C of the agent that gets the step after these events.
 * @param trust the quality of each agent, for a team with trust weights
 */
export function contextAfter(
  events: readonly TranscriptEvent[],
  agent: string,
  terms: NegotiationTerms,
  trust: readonly AgentTrust[] = [],
): Float32Array {
  const [alpha, lambda, beta] = terms;
  const qualities = new Map(trust);
  const termsOf = (name: string): NegotiationTerms => [
    alpha,
    lambda,
    beta,
    qualities.get(name) ?? terms[3],
  ];
  const team = new NegotiatingTeam();
  for (const { type, by, text, facts } of events)
    if (type === "step") team.step(by, text, facts, termsOf(by));
  team.receive(agent, terms);
  return team.contextOf(agent).slice();
}
