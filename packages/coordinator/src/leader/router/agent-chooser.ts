/**
 * Chooses the agent for a step. rules/routing scores the candidates, and this file adds what
 * depends on the task and its conversation. For example, "Where is my refund?" fits billing best.
 * But if that is not sure enough, the team's fallback agent gets it. router.ts then finds a worker.
 *
 * A member is one agent's part in the step; only an ensemble has several. The incumbent is the
 * agent that had the conversation's last step. A fixed agent gets a first step by a rule of the
 * team, without a comparison. `entryPicks` are the assignments already chosen for the same log
 * entry.
 */

import type { Assignment, Requirements } from "@triad/protocol";
import {
  type EnsemblePick,
  type RoutedAgent,
  type RoutingCandidate,
  type RoutingRequest,
  route,
  routeEnsemble,
  routeNamed,
} from "../../rules/routing/router.ts";
import type { MatchResult, RoutedText } from "../../rules/routing/text-match.ts";
import { getAsker, listRequiredSkills } from "../../rules/state/learning/candidates.ts";
import { type FixedAgent, findFixedAgent } from "../../rules/state/learning/first-agent.ts";
import { readRoutingSettings } from "../../rules/state/learning/lessons.ts";
import type {
  ConversationRecord,
  Member,
  OpenStep,
  TaskRecord,
} from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { listAnswersToJoin } from "../../rules/state/tasks/joined-answer.ts";
import type { ModelGate } from "../model-limits/model-gate.ts";
import {
  type CandidateSelection,
  CandidateSelector,
  NO_PICKS,
  type SelectorPorts,
} from "./candidate-selector.ts";
import { chooseFallbackAgent } from "./doubt.ts";
import { chooseWithinJob, type ModelStates } from "./job-choice.ts";
import { addContext, classifyText } from "./short-messages.ts";

export interface ChooserPorts extends SelectorPorts {
  /** Absent where models have no limits. */
  readonly gate?: ModelGate | undefined;
  /** Uniform in [0, 1). Decides when an agent is tried that is not the best. */
  readonly rng: () => number;
}

export interface AgentChoice {
  readonly routed: RoutedAgent;
  readonly candidates: readonly RoutingCandidate[];
}

export class AgentChooser {
  private readonly ports: ChooserPorts;
  private readonly selector: CandidateSelector;
  private readonly models: ModelStates = {
    isUnavailable: (service) => this.ports.index.outages.isUnavailable(service),
    readLoad: (model) => this.ports.gate?.readLoad(model),
  };

  constructor(ports: ChooserPorts) {
    this.ports = ports;
    this.selector = new CandidateSelector(ports);
  }

  /** Undefined if no agent can take the step. */
  chooseForMember(
    tx: StateReader,
    task: TaskRecord,
    step: OpenStep,
    member: Member,
    entryPicks: readonly Assignment[],
  ): AgentChoice | undefined {
    const text = this.readRoutedText(tx, task);
    const isFirstStep = step.n <= 1;
    const taken = listTakenAgents(task, step, member, entryPicks);
    const avoided = listAvoidedAgents(tx, task, isFirstStep ? null : text.incumbent);
    const unwanted = [...taken, ...avoided];

    // 1. Collect the candidates. A member may have its agent already, as after a hand-off by name.
    const needs = { requires: step.requires, asker: getAsker(task) };
    const selection: CandidateSelection =
      member.agent === null
        ? this.selector.selectCandidates(tx, needs, text, unwanted, entryPicks, task.id)
        : { candidates: this.selector.buildCandidates(tx, [member.agent], entryPicks, task.id) };
    const { candidates, matched } = selection;

    // 2. Score them.
    const request: RoutingRequest = {
      requires: step.requires ?? undefined,
      hasText: text.embedding !== null,
      incumbent: isFirstStep ? (text.incumbent ?? undefined) : undefined,
      incumbentBonus: matched?.incumbentBonus,
      exclude: taken,
      explore: this.ports.rng(),
    };
    const best =
      member.agent === null
        ? routeAvoiding(request, avoided, candidates)
        : routeNamed(member.agent, request, candidates);
    if ("refused" in best) return undefined;
    this.selector.updateShortlist(selection, best);

    // 3. With a low confidence, the fallback or the routing agent takes a first step instead.
    let routed = best;
    if (isFirstStep && task.strategy.kind === "single") {
      const isNamedByRule = step.named !== null && task.to === undefined;
      const fixed = isNamedByRule
        ? findFixedAgent(tx, tx.conversation(task.conversation), task)
        : undefined;
      const mayHandOff = task.maxTransitions > 0;
      routed = applyConfidence(tx, addFixedReason(fixed, best), text, matched, mayHandOff);
    }

    // 4. Otherwise the step may still go to another agent with the same job.
    if (routed.agent === best.agent)
      routed = chooseWithinJob(
        tx,
        routed,
        { ...request, exclude: unwanted },
        candidates,
        this.models,
      );
    return { routed: keepFirstDecision(tx, member, routed), candidates };
  }

  /** A different agent for each member, the best first. Undefined if there are too few. */
  chooseEnsemble(
    tx: StateReader,
    task: TaskRecord,
    step: OpenStep,
    entryPicks: readonly Assignment[],
  ): readonly EnsemblePick[] | undefined {
    const text = this.readRoutedText(tx, task);
    const request = {
      requires: step.requires ?? undefined,
      hasText: text.embedding !== null,
      incumbent: undefined,
    };
    const selection = this.selector.selectCandidates(
      tx,
      { requires: step.requires, asker: getAsker(task) },
      text,
      [],
      entryPicks,
      task.id,
      step.members.length,
    );
    const outcome = routeEnsemble(request, selection.candidates, step.members.length);
    if ("refused" in outcome) return undefined;
    if (outcome.picks[0] !== undefined) this.selector.updateShortlist(selection, outcome.picks[0]);
    return outcome.picks;
  }

  /**
   * Decides for a text or requirements without a step (dry run). Undefined if no agent can take it.
   */
  explain(
    tx: StateReader,
    requires: Requirements | undefined,
    message: RoutedText,
    conversation?: ConversationRecord,
  ): RoutedAgent | undefined {
    const text = addContext(tx, this.ports.index.texts, message, conversation);
    const request: RoutingRequest = {
      requires,
      hasText: text.embedding !== null,
      incumbent: text.incumbent ?? undefined,
      // Turns exploration off, so that the explanation follows from the numbers alone.
      explore: 1,
    };
    const fixed =
      listRequiredSkills(requires ?? {}).length === 0
        ? findFixedAgent(tx, conversation)
        : undefined;
    if (fixed !== undefined) {
      const named = routeNamed(
        fixed.agent,
        request,
        this.selector.buildCandidates(tx, [fixed.agent], NO_PICKS, ""),
      );
      return "refused" in named ? undefined : addFixedReason(fixed, named);
    }
    const { candidates, matched } = this.selector.selectCandidates(
      tx,
      { requires: requires ?? null, asker: "user" },
      text,
      [],
      NO_PICKS,
      "",
    );
    const routed = route({ ...request, incumbentBonus: matched?.incumbentBonus }, candidates);
    if ("refused" in routed) return undefined;
    const confirmed = applyConfidence(tx, routed, text, matched, true);
    return confirmed.agent === routed.agent
      ? chooseWithinJob(tx, confirmed, request, candidates, this.models)
      : confirmed;
  }

  /** The task's message. For its first step, adds what the earlier messages say about it. */
  private readRoutedText(tx: StateReader, task: TaskRecord): RoutedText {
    const conversation = tx.conversation(task.conversation);
    const { input = "", embedding = null } = tx.input(task.id) ?? {};
    const text = {
      input,
      embedding,
      lastTurn: conversation?.lastTurn ?? null,
      incumbent: conversation?.lastAgent ?? null,
    };
    return task.steps === 0
      ? addContext(tx, this.ports.index.texts, text, conversation, task.place)
      : text;
  }
}

/** The agents of the step's other members, including those that were picked just now. */
function listTakenAgents(
  task: TaskRecord,
  step: OpenStep,
  member: Member,
  entryPicks: readonly Assignment[],
): readonly string[] {
  const taken: string[] = [];
  for (const other of step.members)
    if (other.member !== member.member && other.agent !== null) taken.push(other.agent);
  for (const pick of entryPicks) if (pick.task === task.id) taken.push(pick.agent);
  return taken;
}

/** The agent that has just handed off, and the agents whose answers this step is to join. */
function listAvoidedAgents(
  tx: StateReader,
  task: TaskRecord,
  handedOffBy: string | null,
): readonly string[] {
  const answered = listAnswersToJoin({ tx }, task).map(({ agent }) => agent);
  return handedOffBy === null ? answered : [handedOffBy, ...answered];
}

/** Chooses one of the `avoided` agents only if no other can take the step. */
function routeAvoiding(
  request: RoutingRequest,
  avoided: readonly string[],
  candidates: readonly RoutingCandidate[],
): ReturnType<typeof route> {
  const away = route({ ...request, exclude: [...(request.exclude ?? []), ...avoided] }, candidates);
  return "refused" in away && avoided.length > 0 ? route(request, candidates) : away;
}

/** Says why an agent that no request has named gets the step without a comparison. */
function addFixedReason(fixed: FixedAgent | undefined, routed: RoutedAgent): RoutedAgent {
  return fixed?.agent === routed.agent
    ? { ...routed, decision: { ...routed.decision, rule: fixed.rule } }
    : routed;
}

/**
 * Adds how sure the choice for a task's first step is. If it is not sure enough, another agent
 * takes the step.
 */
function applyConfidence(
  tx: StateReader,
  routed: RoutedAgent,
  text: RoutedText,
  matched: MatchResult | undefined,
  mayHandOff: boolean,
): RoutedAgent {
  if (matched?.assessChoice === undefined) return routed;
  const assessed = matched.assessChoice(routed.agent);
  const textKind = classifyText(tx, text, assessed.confidence);
  const decision = { ...routed.decision, ...assessed, ...(textKind && { textKind }) };
  const instead = chooseFallbackAgent(tx, decision, text, mayHandOff);
  if (instead === undefined) return { ...routed, decision };
  const skills = Object.keys(tx.agent(instead.agent)?.skills ?? {});
  return {
    agent: instead.agent,
    decision: { ...decision, runnerUp: routed.agent, reason: instead.reason },
    requires: Object.fromEntries(skills.map((skill) => [skill, 1 / skills.length])),
  };
}

/** A step that runs again keeps its requirements, and what it reads of the first decision. */
function keepFirstDecision(tx: StateReader, member: Member, routed: RoutedAgent): RoutedAgent {
  const first = member.routing;
  if (member.start === 0 || first === null) return routed;
  return {
    ...routed,
    decision: {
      ...routed.decision,
      ...(first.textKind && { textKind: first.textKind }),
      // The transfer tool depends on the decision, and a replay must find the same tool.
      ...(readRoutingSettings(tx)?.transfers && first),
      reason: member.because === "retry" ? "retry" : "lost",
    },
    requires: member.requires,
  };
}
