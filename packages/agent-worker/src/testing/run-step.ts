/**
 * Implements `runStep`: runs one attempt of a step on a cluster in memory. The cluster begins in
 * the state that the test describes, and is stopped when the attempt has ended.
 *
 * - If the step asked a person, it is replayed with the answer. Recorded effects are not called
 *   again.
 * - An agent with instructions makes its rounds until it answers, hands off, fails or waits.
 * - A step that called something runs once more from its records (second-run.ts).
 */

import { journalAfter, placeStep } from "@triad/coordinator/memory";
import type { StepMessages } from "@triad/protocol";
import {
  type Dispatch,
  type ErrorCode,
  type JournalEntry,
  type Json,
  limits,
  listOutcomeBodies,
  type NegotiationManifest,
  restoreOutcome,
  toApiRoundText,
} from "@triad/protocol";
import { isInputNote, suggestAgent } from "@triad/protocol/internal";
import { resolveAlpha } from "@triad/protocol/negotiation";
import type { TeamDefinition } from "../authoring/define.ts";
import { valueToText } from "../authoring/results/stored-value.ts";
import { CLOCK } from "../clock.ts";
import { drawnSoFar } from "../effects/input/random-values.ts";
import { type StepBegin, watchVolatileValues } from "../effects/input/volatile-values.ts";
import type { StepOutcome } from "../ports.ts";
import { buildInitialStep } from "./given-transcript.ts";
import type { MemoryCluster } from "./memory-cluster.ts";
import { differenceOf, replayed } from "./second-run.ts";
import type { RoundRun, StepGiven, StepRun } from "./step-run.ts";
import { questionText, TestCluster } from "./test-cluster.ts";
import type { TestAdapters } from "./test-models.ts";

/** The latest run of the step, which may be a replay. */
interface LatestRun {
  readonly dispatch: Dispatch;
  readonly begin: StepBegin;
  outcome: StepOutcome;
}

/** See testing.ts. */
export async function runStepWith(
  adapters: TestAdapters,
  team: TeamDefinition,
  agent: string,
  options: StepGiven,
): Promise<StepRun> {
  const definition = team.agents.find(({ name }) => name === agent);
  if (definition === undefined) {
    const names = team.agents.map(({ name }) => name);
    const message = `the team has no agent "${agent}"${suggestAgent(agent, names)}`;
    return {
      ...EMPTY_RUN,
      ...describeOutcome(createFailedOutcome("TRIAD_AGENT_UNKNOWN", message)),
    };
  }
  if (definition.isChat) {
    const message = `test the chat agent "${agent}" with \`testConversation\`; \`runStep\` is for an agent of \`defineAgent\``;
    return {
      ...EMPTY_RUN,
      ...describeOutcome(createFailedOutcome("TRIAD_AGENT_UNKNOWN", message)),
    };
  }
  watchVolatileValues();
  const attempt = new Attempt(adapters, team, options, definition.instructed === "rounds");
  const { cluster, mocks, warnings } = attempt.test;
  placeStep(cluster.leader, buildInitialStep(definition, options));
  const { dispatch, begin, outcome } = await attempt.run();
  const { effects, openEffects } = journalAfter(cluster.leader, dispatch);
  attempt.test.reportMocks();
  const baseRun = {
    ...EMPTY_RUN,
    ...describeOutcome(validateHandoff(team, outcome), attempt.question),
  };
  const journal = effects.map((entry) => withWholeText(cluster, entry));
  const run: StepRun = {
    ...readHandoffInput(outcome, journal),
    ...withRounds(baseRun, attempt.rounds),
    ...describeMessages(attempt.messages),
    ...attempt.seen,
    warnings: [...warnings],
    unusedMocks: mocks.unused,
    journal,
    openEffects,
  };
  if (options.secondRun === false || effects.every(isInputNote)) return run;
  // Check that the step is deterministic, by replaying it from its records. `again` is removed,
  // because a failed call is repeated only in the next attempt. The result is a string if the
  // replay itself has found a problem.
  const replayOutcome = await replayed(cluster, {
    ...dispatch,
    effects: effects.map(({ again: _, ...entry }) => entry),
    openEffects,
  });
  const problem =
    typeof replayOutcome === "string" ? replayOutcome : differenceOf(outcome, replayOutcome, begin);
  return problem === undefined
    ? run
    : { ...run, ...describeOutcome(createFailedOutcome("TRIAD_EFFECT_MISMATCH", problem)) };
}

class Attempt {
  readonly test: TestCluster;
  readonly rounds: RoundRun[];
  readonly messages: StepMessages[] = [];
  private readonly options: StepGiven;
  private readonly usesAgentLoop: boolean;
  private latestRun: LatestRun | undefined;
  private isOver = false;

  constructor(
    adapters: TestAdapters,
    team: TeamDefinition,
    options: StepGiven,
    usesAgentLoop: boolean,
  ) {
    this.options = options;
    this.usesAgentLoop = usesAgentLoop;
    this.rounds = [...(options.after?.rounds ?? [])];
    this.test = new TestCluster(adapters, team, options, {
      isAlone: true,
      declared: { negotiation: withoutStatistics(team.negotiation) },
      dispatched: (dispatch) => (this.isOver ? undefined : this.completeDispatch(dispatch)),
      ended: (dispatch, outcome) => this.handleOutcome(dispatch, outcome),
    });
  }

  get question(): string | undefined {
    const question = this.test.cluster.leader.waiting().find(({ isSleep }) => !isSleep);
    return question && questionText(question);
  }

  /**
   * What the step did. A replay passes the same prompts and effects again, so only the last run of
   * each step counts for those. But a replay asks no model and runs no tool again.
   */
  get seen(): Pick<StepRun, "prompts" | "modelRequests" | "effects" | "toolCalls" | "deltas"> {
    const { starts } = this.test;
    const lastRuns = starts.filter(
      ({ dispatch }, i) => starts[i + 1]?.dispatch.step !== dispatch.step,
    );
    return {
      prompts: lastRuns.flatMap(({ prompts }) => prompts),
      modelRequests: (this.usesAgentLoop ? starts : lastRuns).flatMap(
        ({ modelRequests }) => modelRequests,
      ),
      effects: lastRuns.flatMap(({ effects }) => effects),
      toolCalls: starts.flatMap(({ toolCalls }) => toolCalls),
      deltas: lastRuns.flatMap(({ deltas }) => deltas),
    };
  }

  /**
   * Gives the test's answers and skips sleeps, until the attempt ends or waits for something that
   * the test does not provide.
   */
  async run(): Promise<LatestRun> {
    const { cluster } = this.test;
    const { leader } = cluster;
    const answers = [...(this.options.answers ?? [])];
    for (const [name, data] of Object.entries(this.options.signals ?? {}))
      leader.signal(name, data);
    for (leader.assign(); ; ) {
      await cluster.quiet();
      const waiting = this.isOver ? [] : leader.waiting();
      const question = waiting.find(({ isSleep }) => !isSleep);
      // Answers are given before time passes.
      if (question !== undefined && answers.length > 0)
        leader.resolve(question, { kind: "done", value: valueToText(answers.shift(), "answer") });
      else if (
        !waiting.some(({ isSleep, signal }) => isSleep && signal === undefined) ||
        !leader.skip()
      )
        break;
    }
    if (this.latestRun === undefined) throw new Error("the step has not started");
    return this.latestRun;
  }

  /**
   * Adds the skills and the answers to join, which a test gives directly. In a cluster they come
   * from the router and the ensemble.
   */
  private completeDispatch(sent: Dispatch): Dispatch {
    const { requires = {}, joins, runtimeContext } = this.options;
    const joined =
      joins === undefined
        ? {}
        : { joins: { aggregate: joins.aggregate, agents: Object.keys(joins.answers) } };
    // A test's texts may be longer than any that a cluster keeps in its events, so their size is no
    // reason to leave one out.
    const events = this.test.cluster.events(
      sent.conversation,
      Math.max(1, sent.eventsTotal - limits.DISPATCH_EVENTS_MAX + 1),
      sent.eventsTotal,
    );
    const dispatch = {
      ...sent,
      requires,
      events,
      ...joined,
      ...(runtimeContext && { runtimeContext: JSON.stringify(runtimeContext) }),
      ensemble: this.usesAgentLoop && joins !== undefined,
    };
    this.latestRun = {
      dispatch,
      begin: { atMs: CLOCK.wallMs(), drawn: drawnSoFar() },
      outcome: { kind: "aborted", serviceMs: 0 },
    };
    return dispatch;
  }

  /**
   * Returns whether the leader is told of the outcome. It must learn of a failure, because it marks
   * the calls that the next attempt repeats. A final result is withheld, so that no further step
   * begins.
   */
  private handleOutcome({ fence }: Dispatch, outcome: StepOutcome): boolean {
    if (this.latestRun?.dispatch.fence === fence) this.latestRun.outcome = outcome;
    if (outcome.kind === "finished" && outcome.messages) this.messages.push(outcome.messages);
    // `goesOn` marks a step after which the same agent continues.
    if (outcome.kind === "finished" && outcome.goesOn !== undefined) {
      const { round = "", goesOn, facts, usage } = outcome;
      this.rounds.push({ round: toApiRoundText(round), goesOn, facts, usage });
      return true;
    }
    this.isOver ||= outcome.kind === "finished" || outcome.kind === "failed";
    return outcome.kind !== "finished";
  }
}

/**
 * Gives all agents the same weight in a negotiation, because a test has no statistics for trust. A
 * step size (`alpha`) that a cluster would reject is lowered to the maximum.
 */
function withoutStatistics(negotiation: NegotiationManifest): NegotiationManifest {
  const resolved = resolveAlpha(negotiation);
  return {
    ...negotiation,
    weights: "uniform",
    ...(resolved.ok ? {} : { alpha: resolved.alphaMax }),
  };
}

/**
 * Puts stored texts back into the entry, because a later run has another cluster, which lacks them.
 */
function withWholeText(cluster: MemoryCluster, entry: JournalEntry): JournalEntry {
  const { outcome, call } = entry;
  if (outcome.kind !== "returned") return entry;
  const texts = listOutcomeBodies(outcome).map((body) => cluster.textOf(body));
  return { ...entry, outcome: restoreOutcome(outcome, texts, call !== undefined) };
}

function readHandoffInput(
  outcome: StepOutcome,
  journal: readonly JournalEntry[],
): Pick<StepRun, "input"> {
  if (outcome.kind !== "finished" || outcome.next.kind !== "handoff") return {};
  const { inputEffect } = outcome.next;
  const note = journal.find(({ n }) => n === inputEffect)?.outcome;
  return note?.kind === "returned" ? { input: JSON.parse(note.value) as Json } : {};
}

/** Facts and usage are those of all rounds. */
function withRounds(run: StepRun, rounds: readonly RoundRun[]): StepRun {
  if (rounds.length === 0) return run;
  const all = [...rounds, run];
  const sum = (name: keyof StepRun["usage"]): number =>
    all.reduce((total, { usage }) => total + usage[name], 0);
  const usage = { tokensIn: sum("tokensIn"), tokensOut: sum("tokensOut"), costUsd: sum("costUsd") };
  return { ...run, rounds, usage, facts: Object.assign({}, ...all.map(({ facts }) => facts)) };
}

function describeMessages(all: readonly StepMessages[]): Pick<StepRun, "sends" | "timers"> {
  const sends = all.flatMap((one) => one.sends).map(({ id: _, ...send }) => send);
  const timers = all.flatMap((one) => one.timers).map(({ name, set = null }) => [name, set]);
  return {
    ...(sends.length > 0 && { sends }),
    ...(timers.length > 0 && { timers: Object.fromEntries(timers) }),
  };
}

function createFailedOutcome(code: ErrorCode, message: string): StepOutcome {
  return {
    kind: "failed",
    cause: "invalid",
    terminal: true,
    error: { code, message },
    serviceMs: 0,
  };
}

/**
 * A test's team may hold only the agents under test. So unlike in a cluster, a skill counts as
 * available if the team names it.
 */
function validateHandoff({ agents, skills }: TeamDefinition, outcome: StepOutcome): StepOutcome {
  if (outcome.kind !== "finished" || outcome.next.kind !== "handoff") return outcome;
  const { to, requires = {} } = outcome.next;
  const names = agents.map(({ name }) => name);
  if (to !== undefined)
    return names.includes(to)
      ? outcome
      : createFailedOutcome(
          "TRIAD_HANDOFF_UNKNOWN_AGENT",
          `there is no agent "${to}" to hand off to${suggestAgent(to, names)}`,
        );
  const unknown = Object.keys(requires).filter(
    (skill) => (requires[skill] ?? 0) > 0 && !skills.includes(skill),
  );
  return unknown.length === 0
    ? outcome
    : createFailedOutcome(
        "TRIAD_HANDOFF_NO_CANDIDATE",
        `no agent has all of: ${unknown.join(", ")}`,
      );
}

const EMPTY_RUN: Omit<StepRun, "outcome"> = {
  output: "",
  facts: {},
  quality: undefined,
  to: undefined,
  requires: undefined,
  error: undefined,
  question: undefined,
  refusal: undefined,
  prompts: [],
  modelRequests: [],
  effects: [],
  toolCalls: [],
  deltas: [],
  warnings: [],
  unusedMocks: [],
  usage: { tokensIn: 0, tokensOut: 0, costUsd: 0 },
  rounds: [],
  journal: [],
  openEffects: [],
};

function describeOutcome(
  outcome: StepOutcome,
  question?: string,
): Pick<StepRun, "outcome"> & Partial<StepRun> {
  if (outcome.kind === "finished") {
    const { output, facts, quality, usage, next, refusal } = outcome;
    const handoff =
      next.kind === "handoff" ? { outcome: next.kind, to: next.to, requires: next.requires } : {};
    return { outcome: "finished", output, facts, quality, usage, refusal, ...handoff };
  }
  if (outcome.kind !== "failed") return { outcome: "waiting", question };
  const { error, terminal, stack } = outcome;
  return {
    outcome: "failed",
    error: {
      code: error.code,
      message: error.message,
      terminal,
      ...(stack === undefined ? {} : { stack }),
    },
  };
}
