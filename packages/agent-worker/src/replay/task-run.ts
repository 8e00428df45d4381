/**
 * Runs a recorded task again with a given team, on a cluster in memory. The task gets the ids, the
 * times and the history that it really had, and its questions get the answers that people gave.
 */
import { isDeepStrictEqual } from "node:util";
import { placeHistory, type Question, recordingOf } from "@triad/coordinator/memory";
import {
  AS_WRITTEN,
  type Assignment,
  CHECK_STEP,
  type Command,
  type Dispatch,
  limits,
  type RecordedCall,
  type Recording,
} from "@triad/protocol";
import type { TeamDefinition } from "../authoring/define.ts";
import type { MemoryCluster } from "../testing/memory-cluster.ts";
import type { ReplayChanges } from "./replay-types.ts";
import type { Walls } from "./walls.ts";

const unscored = new WeakMap<TeamDefinition, TeamDefinition>();

/** The same object each time, so that its manifest is made once. */
function withoutScorer(team: TeamDefinition): TeamDefinition {
  const { scorer: _, ...rest } = team;
  unscored.set(team, unscored.get(team) ?? rest);
  return unscored.get(team) as TeamDefinition;
}

/**
 * Lets the request reach an internal agent. The recorded task inherited that agent from an earlier
 * task, which a replay does not have.
 */
function exposeAgent(team: TeamDefinition, name: string | undefined): TeamDefinition {
  const agent = team.agents.find((one) => one.name === name);
  if (agent?.internal !== true) return team;
  const { internal: _, ...exposed } = agent;
  return { ...team, agents: team.agents.map((one) => (one === agent ? exposed : one)) };
}

/** A send or a timer opens a task of its own, whose calls the recording does not have. */
function withoutMessages(command: Command): Command {
  if (command.type !== "StepFinished" || command.messages === undefined) return command;
  return { ...command, messages: { ...command.messages, sends: [], timers: [] } };
}

const STOPPED = Symbol("stopped");
/** With any other reason, the router has made a choice. */
const NO_CHOICE: ReadonlySet<string> = new Set(["named", "retry", "lost"]);

export class TaskRun {
  readonly cluster: MemoryCluster;
  private readonly team: TeamDefinition;
  private readonly past: Recording;
  private readonly changes: ReplayChanges;
  private readonly walls: Walls;
  /** The replay's time. It moves only when a wait ends. */
  private nowMs: number;
  /** The record of each question and sleep. */
  private readonly waits = new Map<string, RecordedCall>();

  /** @throws TriadError if a cluster would reject the team */
  constructor(team: TeamDefinition, past: Recording, changes: ReplayChanges, walls: Walls) {
    this.team = team;
    this.past = past;
    this.changes = changes;
    this.walls = walls;
    this.nowMs = past.startedAt;
    this.cluster = walls.cluster(exposeAgent(withoutScorer(team), past.inheritedAgent), {
      wallMs: () => this.nowMs,
      // Run guardrails where the recorded task ran them, so that their calls are found.
      skipsChecks: past.check === undefined,
      picked: (pick) => this.withRecordedAgent(pick),
      dispatched: (dispatch) => this.withRecordedVariant(dispatch),
      intercept: (command) => this.withRecordedIds(withoutMessages(command)),
    });
    placeHistory(this.cluster.leader, past, (text) => this.cluster.store(text));
  }

  /** Returns the recording of the new run. @throws TriadError if the team rejects the request */
  async run(): Promise<Recording> {
    const { cluster, past, changes, walls } = this;
    const { leader } = cluster;
    const facts = { ...past.userFacts, ...past.request.facts, ...changes.facts };
    const { conversation, request, check } = past;
    leader.submit(past.task, {
      ...request,
      ...(past.inheritedAgent !== undefined && { to: past.inheritedAgent }),
      conversation,
      input: changes.input ?? request.input,
      facts,
      ...(changes.runtimeContext && { runtimeContext: changes.runtimeContext }),
      history: check?.history ?? [],
    });
    void walls.whenStopped.then(() => cluster.fail(STOPPED));
    try {
      do await cluster.quiet();
      while (
        cluster.isBusy ||
        (walls.stopped === undefined &&
          leader.task(past.task).phase !== "ended" &&
          this.resolveNextWait())
      );
    } catch (error) {
      if (error !== STOPPED) throw error;
    }
    return recordingOf(leader.state, leader.task(past.task), async (body) => cluster.textOf(body));
  }

  /** Ends the wait that ended first in the past. Returns false if the task can't go on. */
  private resolveNextWait(): boolean {
    const { leader } = this.cluster;
    // A replay undoes nothing, so an undo's question whether a call has happened is answered here.
    const undoQuestion = leader
      .waiting()
      .find(
        ({ task, step, member, n }) =>
          leader.state.effect(task, step, member, n)?.undoes !== undefined,
      );
    if (undoQuestion !== undefined) {
      leader.resolve(undoQuestion, { kind: "done", value: "null" });
      return true;
    }
    const waits = leader.waiting().map((wait) => ({ wait, call: this.findRecordedWait(wait) }));
    const newQuestion = waits.find(({ wait, call }) => !wait.isSleep && call === undefined);
    if (newQuestion !== undefined) {
      void this.walls.stop("other actions", "a person was not asked this before");
      return false;
    }
    const newSignalWait = waits.find(({ wait, call }) => wait.signal && call === undefined)?.wait;
    if (newSignalWait !== undefined) {
      void this.walls.stop("unknown", `the record has no ${newSignalWait.question}`);
      return false;
    }
    const [{ wait, call } = {}] = waits.sort(
      (a, b) => (a.call?.endedAt ?? Number.MAX_VALUE) - (b.call?.endedAt ?? Number.MAX_VALUE),
    );
    this.nowMs = Math.max(this.nowMs, call?.endedAt ?? 0);
    if (wait?.signal !== undefined && call?.value !== undefined) {
      leader.replaySignal(wait, call.value);
      return true;
    }
    if (wait === undefined || wait.isSleep || call?.value === undefined) {
      // A sleep, the backoff before an attempt, or a question that nobody has answered.
      if (leader.skip()) return true;
      void this.walls.stop("unknown", "it waits for something that the record does not have");
      return false;
    }
    // `said` is set if the user answered with a chat message.
    if (call.said === undefined) leader.resolve(wait, { kind: "done", value: call.value });
    else
      leader.submit(`answer-${leader.state.meta().seq}`, {
        conversation: this.past.conversation,
        input: call.said,
      });
    return true;
  }

  private findRecordedWait({ task, step, member, n }: Question): RecordedCall | undefined {
    const { state } = this.cluster.leader;
    const effect = state.effect(task, step, member, n);
    if (effect === undefined) return undefined;
    const key = `${task} ${step} ${n}`;
    const known = this.waits.get(key);
    if (known !== undefined) return known;
    const { name, question, inputDigest, like } = effect;
    const call = this.walls.record.take(
      { name, input: question ?? "", inputDigest, ...(like && { like }) },
      { task, step, attempt: 1 },
    );
    if (call !== undefined) this.waits.set(key, call);
    return call;
  }

  /**
   * The router in memory has no routing feedback. So the recorded choice of an agent is used, as
   * long as the step asks for the same skills.
   */
  private withRecordedAgent(pick: Assignment): Assignment {
    if (this.changes.input !== undefined || NO_CHOICE.has(pick.routing.reason)) return pick;
    const { agent = "" } = this.past.check ?? {};
    if (pick.step === CHECK_STEP)
      return this.team.agents.some(({ name }) => name === agent) ? { ...pick, agent } : pick;
    const recordedStep = this.past.steps.find(
      ({ task, step }) => task === pick.task && step === pick.step,
    );
    if (
      recordedStep === undefined ||
      NO_CHOICE.has(recordedStep.routing.reason) ||
      !isDeepStrictEqual(recordedStep.requires, { ...pick.requires })
    )
      return pick;
    return this.team.agents.some(({ name }) => name === recordedStep.agent)
      ? { ...pick, ...recordedStep }
      : pick;
  }

  /**
   * Uses the requested or recorded variant instead of a random one, and puts the user's facts in
   * their recorded order.
   */
  private withRecordedVariant(sent: Dispatch): Dispatch {
    const { agent, variant, userFacts } = sent;
    const candidates = [
      this.changes.variant,
      Object.hasOwn(this.past.variants, agent) ? this.past.variants[agent] : undefined,
    ];
    const agentVariants = this.team.agents.find(({ name }) => name === agent)?.changes;
    const chosen =
      candidates.find((name) => name === AS_WRITTEN || agentVariants?.has(name ?? "") === true) ??
      AS_WRITTEN;
    const recordedFacts = Object.entries(this.past.userFacts).filter(([name]) =>
      Object.hasOwn(userFacts ?? {}, name),
    );
    return {
      ...sent,
      ...(variant === undefined ? {} : { variant: chosen }),
      ...(userFacts && { userFacts: { ...Object.fromEntries(recordedFacts), ...userFacts } }),
      ...this.continueFactHistory(sent),
    };
  }

  /** A model reads the user's facts where the recorded task's model did, unless the run sets some. */
  private continueFactHistory({
    task,
    userFactHistory,
  }: Dispatch): Pick<Dispatch, "userFactHistory"> {
    const past = this.past.userFactHistory;
    const setsUserFacts = Object.keys(this.changes.facts ?? {}).some((name) =>
      name.startsWith(limits.USER_FACT_PREFIX),
    );
    if (past === undefined || task !== this.past.task || setsUserFacts) return {};
    return {
      userFactHistory: { ...past, later: [...past.later, ...(userFactHistory?.later ?? [])] },
    };
  }

  /** A called task gets its old ids, because keys and random values follow from them. */
  private withRecordedIds(command: Command): Command {
    if (
      command.type !== "EffectIntended" ||
      command.call === undefined ||
      command.call.undoes !== undefined
    )
      return command;
    const { task, step, name, input = "", inputDigest, like } = command;
    const recordedCall = this.walls.record.take(
      { name, input, inputDigest, ...(like && { like }) },
      { task, step, attempt: 0 },
    );
    if (recordedCall?.opened !== undefined && recordedCall.recalled !== undefined) {
      const past = {
        conversation: recordedCall.opened.conversation,
        history: recordedCall.recalled,
        inherited: recordedCall.inherited ?? 0,
      };
      placeHistory(this.cluster.leader, past, (text) => this.cluster.store(text));
    }
    return { ...command, call: { ...command.call, ...recordedCall?.opened } };
  }
}
