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

import {
  type Assignment,
  type Requirements,
  ROUTING_AGENT,
  type RoutingDecision,
} from "@triad/protocol";
import {
  type EnsemblePick,
  type RoutedAgent,
  type RoutingCandidate,
  type RoutingRequest,
  route,
  routeEnsemble,
  routeNamed,
} from "../../rules/routing/router.ts";
import { getRouterSettings, type RouterSettings } from "../../rules/routing/router-settings.ts";
import type { MatchResult, RoutedText } from "../../rules/routing/text-match.ts";
import { getAsker, listRequiredSkills } from "../../rules/state/learning/candidates.ts";
import { hashCustomer } from "../../rules/state/learning/customer-hash.ts";
import { findFixedAgent, isForAnybody } from "../../rules/state/learning/first-agent.ts";
import { readRoutingSettings } from "../../rules/state/learning/routing-feedback.ts";
import type {
  ConversationRecord,
  Member,
  OpenStep,
  TaskRecord,
} from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { listAgentsWithoutWorkers } from "../../rules/state/store/version-lookup.ts";
import { listAnswersToJoin } from "../../rules/state/tasks/ensembles/joined-answer.ts";
import type { ModelGate } from "../model-limits/model-gate.ts";
import {
  type CandidateSelection,
  CandidateSelector,
  NO_PICKS,
  type SelectorPorts,
} from "./candidate-selector.ts";
import { chooseByMatrix, chooseWithinJob, type JobPorts, type ModelStates } from "./job-choice.ts";
import { chooseFallbackAgent } from "./low-confidence.ts";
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
    // A job is a kind of work, such as billing, that several interchangeable agents can do.
    const jobs = this.createJobPorts(tx, entryPicks, task.id);
    const alternative = this.chooseAlternative(tx, task, step, member, jobs);
    if (alternative !== undefined) return alternative;

    const settings = getRouterSettings(tx.team());
    const text = this.readRoutedText(tx, task);
    const isFirstStep = step.n <= 1;
    const takenAgents = listTakenAgents(task, step, member, entryPicks);
    const avoidedAgents = listAvoidedAgents(
      tx,
      task,
      step.askedBy ?? (isFirstStep ? null : text.incumbent),
    );
    const excludedAgents = [...takenAgents, ...avoidedAgents];

    // 1. Collect the candidates. A member may have its agent already, as after a hand-off by name.
    const needs = { requires: step.requires, asker: getAsker(task) };
    const selection: CandidateSelection =
      member.agent === null
        ? this.selector.selectCandidates(tx, needs, text, excludedAgents, entryPicks, task.id)
        : { candidates: this.selector.buildCandidates(tx, [member.agent], entryPicks, task.id) };
    const { candidates, matched: textMatch } = selection;

    // 2. Score them.
    const request: RoutingRequest = {
      requires: step.requires ?? undefined,
      hasText: text.embedding !== null,
      incumbent: isFirstStep ? (text.incumbent ?? undefined) : undefined,
      incumbentBonus: textMatch?.incumbentBonus,
      exclude: takenAgents,
      explore: this.ports.rng(),
      customer: hashCustomer(task),
    };
    const best =
      member.agent === null
        ? routeAvoiding(request, avoidedAgents, candidates, settings)
        : routeNamed(member.agent, request, candidates, settings);
    if ("refused" in best) return undefined;
    this.selector.updateShortlist(selection, best);

    // 3. With a low confidence, the fallback or the routing agent takes a first step instead.
    let choice = best;
    if (isFirstStep && task.strategy.kind === "single") {
      const mayHandOff = task.maxTransitions > 0;
      choice = applyConfidence(
        tx,
        addRule(findRule(tx, task, step), best),
        text,
        textMatch,
        mayHandOff,
      );
    }

    // 4. Otherwise the step may still go to another agent with the same job.
    if (choice.agent === best.agent)
      choice = chooseWithinJob(
        tx,
        choice,
        { ...request, exclude: excludedAgents },
        candidates,
        jobs,
      );
    return { routed: keepFirstDecision(tx, member, choice), candidates };
  }

  /**
   * After a failover, a transfer or the routing agent, a member has a list of agents for its job.
   * Undefined without one, or if none of them can work now. The member's own agent then gets it.
   */
  private chooseAlternative(
    tx: StateReader,
    task: TaskRecord,
    step: OpenStep,
    member: Member,
    jobs: JobPorts,
  ): AgentChoice | undefined {
    if (member.alternatives === undefined) return undefined;
    const { agents, skills } = member.alternatives;
    const request: RoutingRequest = {
      requires: Object.fromEntries(skills.map((skill) => [skill, step.requires?.[skill] || 1])),
      hasText: false,
      incumbent: findIncumbentBeforeRouting(tx, task, step),
      // `start` counts the step's runs. After a failed run, the value 1 turns exploration off, so
      // the best agent gets the step.
      explore: member.start === 0 ? this.ports.rng() : 1,
      customer: hashCustomer(task),
    };
    const candidates = jobs.buildCandidates(agents);
    const routed = chooseByMatrix(tx, request, candidates, jobs.models);
    return routed && { routed: keepFirstDecision(tx, member, routed), candidates };
  }

  private createJobPorts(
    tx: StateReader,
    entryPicks: readonly Assignment[],
    task: string,
  ): JobPorts {
    return {
      models: this.models,
      buildCandidates: (names) => this.selector.buildCandidates(tx, names, entryPicks, task),
    };
  }

  /** A different agent for each member, the best first. Undefined if there are too few. */
  chooseEnsemble(
    tx: StateReader,
    task: TaskRecord,
    step: OpenStep,
    entryPicks: readonly Assignment[],
  ): readonly EnsemblePick[] | undefined {
    const avoidedAgents = listAgentsWithoutWorkers(tx);
    const picks = this.chooseEnsembleWithout(avoidedAgents, tx, task, step, entryPicks);
    return picks === undefined && avoidedAgents.length > 0
      ? this.chooseEnsembleWithout([], tx, task, step, entryPicks)
      : picks;
  }

  private chooseEnsembleWithout(
    excludedAgents: readonly string[],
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
      exclude: excludedAgents,
    };
    const selection = this.selector.selectCandidates(
      tx,
      { requires: step.requires, asker: getAsker(task) },
      text,
      excludedAgents,
      entryPicks,
      task.id,
      step.members.length,
    );
    const outcome = routeEnsemble(
      request,
      selection.candidates,
      step.members.length,
      getRouterSettings(tx.team()),
    );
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
    const settings = getRouterSettings(tx.team());
    const jobs = this.createJobPorts(tx, NO_PICKS, "");
    const asksForSkills = listRequiredSkills(requires ?? {}).length > 0;
    const fixedAgent = asksForSkills ? undefined : findFixedAgent(tx, conversation);
    const request: RoutingRequest = {
      requires: fixedAgent?.requires ?? requires,
      hasText: text.embedding !== null,
      incumbent: text.incumbent ?? undefined,
      // Turns exploration off, so that the explanation follows from the numbers alone.
      explore: 1,
    };
    if (fixedAgent !== undefined && fixedAgent.requires === undefined) {
      const named = routeNamed(
        fixedAgent.agent,
        request,
        jobs.buildCandidates([fixedAgent.agent]),
        settings,
      );
      return "refused" in named ? undefined : addRule(fixedAgent.rule, named);
    }
    const avoidedAgents = listAgentsWithoutWorkers(tx);
    const { candidates, matched: textMatch } = this.selector.selectCandidates(
      tx,
      { requires: request.requires ?? null, asker: "user" },
      text,
      avoidedAgents,
      NO_PICKS,
      "",
    );
    const routed = routeAvoiding(
      { ...request, incumbentBonus: textMatch?.incumbentBonus },
      avoidedAgents,
      candidates,
      settings,
    );
    if ("refused" in routed) return undefined;
    const finalChoice = applyConfidence(
      tx,
      addRule(fixedAgent?.rule, routed),
      text,
      textMatch,
      true,
    );
    return finalChoice.agent === routed.agent
      ? chooseWithinJob(tx, finalChoice, { ...request, exclude: avoidedAgents }, candidates, jobs)
      : finalChoice;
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

/**
 * The agent that has just handed off, the agents whose answers this step is to join, and the agents
 * that a deployment has removed from all workers.
 */
function listAvoidedAgents(
  tx: StateReader,
  task: TaskRecord,
  handedOffBy: string | null,
): readonly string[] {
  const answered = listAnswersToJoin({ tx }, task).map(({ agent }) => agent);
  const avoided = [...answered, ...listAgentsWithoutWorkers(tx)];
  return handedOffBy === null ? avoided : [handedOffBy, ...avoided];
}

/** Chooses one of the `avoided` agents only if no other can take the step. */
function routeAvoiding(
  request: RoutingRequest,
  avoided: readonly string[],
  candidates: readonly RoutingCandidate[],
  settings: RouterSettings,
): ReturnType<typeof route> {
  const preferredChoice = route(
    { ...request, exclude: [...(request.exclude ?? []), ...avoided] },
    candidates,
    settings,
  );
  return "refused" in preferredChoice && avoided.length > 0
    ? route(request, candidates, settings)
    : preferredChoice;
}

/** The routing agent's step comes between the incumbent's last answer and this step. */
function findIncumbentBeforeRouting(
  tx: StateReader,
  task: TaskRecord,
  step: OpenStep,
): string | undefined {
  const previousStep = tx.step(task.id, step.n - 1);
  if (previousStep?.agent !== ROUTING_AGENT) return undefined;
  return previousStep.routing.candidates.find(({ parts }) => parts.incumbent > 0)?.agent;
}

/**
 * Names the team's rule that has decided a first step, so that the decision can be explained.
 * "keeps" means that the previous agent keeps the conversation, and "entry" that the team's entry
 * agent or its skill gets it. No rule applies if the request itself named an agent (`to`), skills
 * or an ensemble.
 */
function findRule(tx: StateReader, task: TaskRecord, step: OpenStep): RoutingDecision["rule"] {
  // This task steers a running one, so its `to` may come from that task.
  if (task.inheritedJob !== undefined) return task.to === undefined ? undefined : "keeps";
  if (task.to !== undefined || !isForAnybody(task)) return undefined;
  if (listRequiredSkills(step.requires ?? {}).length > 0) return "entry";
  if (step.named === null) return undefined;
  const fixed = findFixedAgent(tx, tx.conversation(task.conversation), task);
  return fixed?.agent === step.named ? fixed.rule : undefined;
}

function addRule(rule: RoutingDecision["rule"], routed: RoutedAgent): RoutedAgent {
  return rule === undefined ? routed : { ...routed, decision: { ...routed.decision, rule } };
}

/**
 * Adds how sure the choice for a task's first step is. If it is not sure enough, another agent
 * takes the step.
 */
function applyConfidence(
  tx: StateReader,
  routed: RoutedAgent,
  text: RoutedText,
  textMatch: MatchResult | undefined,
  mayHandOff: boolean,
): RoutedAgent {
  if (textMatch?.assessChoice === undefined) return routed;
  const assessment = textMatch.assessChoice(routed.agent);
  const textKind = classifyText(text, assessment.confidence);
  const decision = { ...routed.decision, ...assessment, ...(textKind && { textKind }) };
  const fallback = chooseFallbackAgent(tx, decision, text, mayHandOff);
  if (fallback === undefined) return { ...routed, decision };
  const skills = Object.keys(tx.agent(fallback.agent)?.skills ?? {});
  return {
    agent: fallback.agent,
    decision: { ...decision, runnerUp: routed.agent, reason: fallback.reason },
    requires: Object.fromEntries(skills.map((skill) => [skill, 1 / skills.length])),
  };
}

/**
 * A replay must get the same input as the step's first run. So it keeps its requirements, and the
 * fields of the first routing decision that the step can read.
 */
function keepFirstDecision(tx: StateReader, member: Member, routed: RoutedAgent): RoutedAgent {
  const firstDecision = member.routing;
  if (member.start === 0 || firstDecision === null) return routed;
  return {
    ...routed,
    decision: {
      ...routed.decision,
      ...(firstDecision.textKind && { textKind: firstDecision.textKind }),
      ...(member.alternatives && firstDecision.replaces && { replaces: firstDecision.replaces }),
      // The transfer tool depends on the decision, and a replay must find the same tool.
      ...(readRoutingSettings(tx)?.transfers && firstDecision),
      reason: member.because === "retry" ? "retry" : "lost",
    },
    requires: member.requires,
  };
}
