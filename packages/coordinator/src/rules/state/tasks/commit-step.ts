/**
 * Commits a finished step, all in one log entry. It appends the output to the conversation, merges
 * the facts (named values), and updates the agent's statistics. Then the task finishes, is handed
 * off to another agent, or continues with the next round of its model's tool loop (`goesOn`).
 *
 * A member is one agent's part in the step, and `partial` is its result. Of an ensemble,
 * ensemble.ts passes the deciding one. Picks are the agent and worker that the leader has chosen
 * for the next step. A rehearsal is the leader's dry run of the command.
 */

import {
  type Assignment,
  holdsMessages,
  type NextMove,
  type StepFinished,
  type TaskError,
  type TranscriptEvent,
  type Usage,
  type Verdict,
} from "@triad/protocol";
import { findExhaustedBudget } from "../accounts/budget.ts";
import { noteFileOwner } from "../accounts/owners.ts";
import { addAnswerFiles, TOO_MANY_FILES } from "../conversations/answer-files.ts";
import { mergeConcurrentFacts } from "../conversations/concurrent-facts.ts";
import { tellOpenStep } from "../conversations/told-calls.ts";
import { selectAllowedFacts, setFacts } from "../conversations/user-facts.ts";
import { watchTasks } from "../conversations/watched-tasks.ts";
import { countCandidates } from "../learning/candidates.ts";
import { isForAnybody } from "../learning/first-agent.ts";
import { countHandOff } from "../learning/handoff-counts.ts";
import { buildNegotiationTerms, learnCommitted } from "../learning/learning.ts";
import { learnRouting } from "../learning/lessons.ts";
import { formatNames } from "../records/format-names.ts";
import { keys } from "../records/keys.ts";
import type {
  ConversationRecord,
  EffectRecord,
  Member,
  OpenStep,
  PartialRecord,
  StepMember,
  StepRecord,
  TaskRecord,
} from "../records/records.ts";
import { shareTexts } from "../records/shared-texts.ts";
import { addStep } from "../records/step-pages.ts";
import type { Application } from "../store/application.ts";
import { toEventText } from "../store/bodies.ts";
import { indexCalledFacts } from "../store/called-facts.ts";
import type { StateReader } from "../store/state-reader.ts";
import { listStepBodies } from "../store/step-outputs.ts";
import { chargeTask, sumStepUsage, sumUsage } from "../store/usage.ts";
import { findVersionByWorkerId } from "../store/version-choice.ts";
import { noteVersionSuccess } from "../team/version-trial.ts";
import { assignPicks } from "./assignment.ts";
import { keepRoutingChoice } from "./failover.ts";
import { countMembers, createStep } from "./members.ts";
import { endTask } from "./task-lifecycle.ts";
import { clearStep, reuseStepRecords } from "./undo.ts";
import { settleUndoable } from "./undoable.ts";

/** A task remembers so many earlier tasks whose work it has taken over. */
const STEERED_KEPT = 32;

interface CommitOptions {
  readonly picks: readonly Assignment[];
  /** Members of an ensemble that had not answered at the deadline. */
  readonly missing: readonly number[];
  readonly members: readonly StepMember[] | null;
  /** The usage of the step's other members. */
  readonly others: Usage;
  /** How several answers became one. This field and the following ones exist from level 1 on. */
  readonly verdict?: Verdict;
  /**
   * The winning answer's share of an ensemble's votes. Replaces the agreement of the team's
   * contexts.
   */
  readonly share?: number;
  /** The next step joins the answers of this one. */
  readonly joins?: true;
  /** The answers are committed, but the task fails with this error. */
  readonly error?: TaskError;
  /** The messages of this round of a tool loop: the model's response, and its tools' results. */
  readonly round?: StepFinished["round"] | undefined;
  readonly goesOn?: StepFinished["goesOn"] | undefined;
  /** Set if a guardrail has refused the input or the output. */
  readonly refusal?: StepFinished["refusal"] | undefined;
}

/** Commits `partial` by `member` as the result of the task's open step. */
export function commitStep(
  app: Application,
  task: TaskRecord & { readonly step: OpenStep },
  member: Member,
  partial: PartialRecord,
  next: NextMove,
  options: CommitOptions,
): void {
  const { tx } = app;
  const team = tx.team();
  const stored = tx.conversation(task.conversation);
  if (
    team === undefined ||
    stored === undefined ||
    member.agent === null ||
    member.routing === null
  ) {
    throw new Error(
      `task ${task.id}: a step is committed without team, conversation or assignment`,
    );
  }
  const agentName = member.agent;
  const allowedFacts = selectAllowedFacts(tx, task, partial.facts);
  const { facts, conversation: before } = mergeConcurrentFacts(
    app,
    stored,
    task,
    member,
    allowedFacts,
  );
  const withFiles = addAnswerFiles(task, options.refusal === undefined ? partial.files : []);
  const factsResult = withFiles
    ? setFacts(app, withFiles, before, facts, {
        task: task.id,
        step: task.step.n,
        agent: agentName,
      })
    : { error: TOO_MANY_FILES };
  if ("error" in factsResult) {
    endTask(app, task, before, "failed", { error: factsResult.error, picks: options.picks });
    return;
  }
  const { round, goesOn, refusal } = options;
  const shown = toEventText(goesOn === undefined ? partial.output : (round ?? ""));
  const event = {
    task: task.id,
    step: task.step.n,
    by: agentName,
    ...shown,
    facts: factsResult.facts,
  };
  let conversation = appendStepEvents(app, factsResult.conversation, task, event, options);
  const version = findVersionByWorkerId(tx, member.worker);
  // The rounds of a tool loop are summed up, and count as one step in the agent's statistics.
  const { count = 0, serviceMs = 0, costUsd = 0 } = task.rounds ?? {};
  const measure = {
    serviceMs: serviceMs + partial.serviceMs,
    costUsd: costUsd + partial.usage.costUsd,
  };
  const hasAgentFinished = goesOn === undefined && refusal !== "input";
  if (!app.rehearsal && hasAgentFinished)
    learnCommitted(app, task, agentName, member.requires, measure, partial.quality, version, [
      task.id,
      task.step.n,
    ]);
  // Routing and scoring run none of the agents' code, so their steps prove nothing.
  if (member.routing.reason !== "deferred" && task.scores === undefined)
    noteVersionSuccess(app, version);
  const hasRunningSubagents = task.step.members.some(
    (one) => (tx.journal(task.id, task.step.n, one.member)?.calls ?? 0) > 0,
  );
  // After this command, calls.ts cancels the subagents of the steps in `app.over`.
  if (hasRunningSubagents) app.over.push({ task: task.id, step: task.step.n });
  if (hasUnreportedCalls(tx, task)) watchTasks(app, conversation, [task.id], "own");
  // If a judge chose an answer, that answer's agent counts as the last one.
  if (refusal !== "input")
    conversation = {
      ...conversation,
      lastAgent: options.verdict?.chosen ?? agentName,
      lastWorker: member.worker,
    };
  const agreement = options.share ?? null;
  const record: StepRecord = {
    n: task.step.n,
    agent: agentName,
    worker: member.worker,
    attempt: member.attempt,
    start: member.start,
    fences: task.step.members
      .filter((m) => m.state === "finished" || m.member === member.member)
      .map((m) => m.fence),
    outcome: goesOn === undefined ? next.kind : "continue",
    // Answers that will be joined are stored with their members.
    output: options.joins === true ? "" : partial.output,
    facts,
    requires: member.requires,
    routing: member.routing,
    agreement,
    terms: buildNegotiationTerms(team, tx.agent(agentName)),
    usage: partial.usage,
    view: partial.view,
    startedAt: member.assignedAt,
    finishedAt: app.at,
    members: options.members,
    ...(options.verdict === undefined ? {} : { verdict: options.verdict }),
    ...(version === undefined ? {} : { version }),
  };
  // A rehearsal has no event for the output.
  if (app.rehearsal) tx.put(keys.step(task.id, record.n), record);
  else
    addStep(tx, task.id, conversation.id, { seq: conversation.events, text: shown.text }, record);
  // A task that is retried after an undo may still have an old record of the next step.
  clearStep(app, task, record.n + 1);
  indexCalledFacts(tx, task, record.n);
  settleUndoable(tx, task, record.n);
  for (const body of listStepBodies(record)) app.retain(body);
  const { worker, attempt, fence } = member;
  const announced = app.tell(factsResult.task, {
    event: "step",
    step: record.n,
    agent: agentName,
    worker,
    attempt,
    fence,
  });
  const charged = chargeTask(
    announced,
    sumStepUsage(tx, task.id, task.step) ?? sumUsage(partial.usage, options.others),
  );
  const rounds = {
    count: count + Number(round !== undefined && goesOn !== "summary"),
    ...(goesOn === undefined ? { serviceMs: 0, costUsd: 0 } : measure),
  };
  const committed: TaskRecord = {
    ...charged,
    status: "running",
    step: null,
    steps: record.n,
    agreement,
    ...(goesOn === undefined ? {} : keepRoutingChoice(tx, task, member)),
    ...(task.rounds === undefined && round === undefined ? {} : { rounds }),
  };
  if (next.kind === "finish" && goesOn === undefined)
    finishTask(app, committed, conversation, partial, options, agentName);
  else if (goesOn !== undefined)
    openNextRound(
      app,
      committed,
      conversation,
      createStep(record.n + 1, task.step.requires, agentName, 1),
      options.picks,
    );
  else if (next.kind === "handoff") handOff(app, committed, conversation, next, options);
}

/**
 * Whether the step has called an agent whose calls no result reports: the step did not wait for it,
 * or a tool has called it. The calls of a failed agent may be undone later (shared-calls.ts).
 */
function hasUnreportedCalls(
  tx: StateReader,
  { id, step }: TaskRecord & { readonly step: OpenStep },
): boolean {
  const isUnreported = ({ call, outcome, inTool }: EffectRecord): boolean =>
    call !== undefined && (outcome?.kind !== "returned" || inTool !== undefined);
  return step.members.some(
    ({ member, agent }) =>
      tx.journal(id, step.n, member)?.fanOut !== undefined &&
      tx.agent(agent ?? "")?.manifest.instructed !== undefined &&
      tx.effects(id, step.n, member).some(isUnreported),
  );
}

/** A step that goes on has only its round. Any other has its calls first, and then its output. */
function appendStepEvents(
  app: Application,
  before: ConversationRecord,
  task: TaskRecord,
  event: Omit<TranscriptEvent, "seq" | "prev" | "id" | "at" | "type">,
  { round, goesOn }: CommitOptions,
): ConversationRecord {
  const { step, by } = event;
  const roundEvent = {
    type: "round",
    task: task.id,
    step,
    by,
    ...toEventText(round ?? ""),
    facts: goesOn === undefined ? {} : event.facts,
  } as const;
  const withRound =
    (round ?? goesOn) === undefined
      ? tellOpenStep(app, before, task, "committed")
      : app.append(before, roundEvent);
  const conversation =
    goesOn === undefined ? app.append(withRound, { ...event, type: "step" }) : withRound;
  if (
    !app.rehearsal &&
    task.strategy.kind === "single" &&
    app.tx.agent(by)?.manifest.instructed !== undefined
  ) {
    // The step's recorded calls have the same texts as this event. They refer to it, to save space.
    const sharedEvent = app.tx.event(
      before.id,
      (round === undefined ? conversation : withRound).events,
    );
    if (sharedEvent !== undefined)
      shareTexts(app.tx, before.id, sharedEvent, app.tx.effects(task.id, step, 0));
  }
  return holdsMessages(roundEvent.text) ? { ...conversation, hasMessages: true } : conversation;
}

function openNextRound(
  app: Application,
  task: TaskRecord,
  conversation: ConversationRecord,
  step: OpenStep,
  picks: readonly Assignment[],
): void {
  if (yieldToSteeringTask(app, task, conversation, step.named ?? "", picks)) return;
  app.putConversation(conversation);
  app.putTask(assignPicks(app, reuseStepRecords(app, { ...task, step }), picks));
}

/**
 * If a message with `whenBusy: "steer"` is queued, ends this task and lets that one continue its
 * work. Returns whether it did. The conversation has all that the agent knows, so nothing is
 * undone.
 * @param to the next agent
 */
function yieldToSteeringTask(
  app: Application,
  task: TaskRecord,
  conversation: ConversationRecord,
  to: string,
  picks: readonly Assignment[],
): boolean {
  const steering = conversation.queue
    .map((id) => app.tx.task(id))
    .find((one) => one?.steers === true && one.step === null);
  if (steering === undefined) return false;
  const inheritsAgent =
    steering.to === undefined && isForAnybody(steering) && app.tx.agent(to) !== undefined;
  const { outputFiles, steered = [] } = task;
  for (const file of outputFiles ?? []) noteFileOwner(app, conversation.id, steering.user, file);
  app.putTask({
    ...steering,
    ...(inheritsAgent ? { to } : {}),
    ...(outputFiles && { outputFiles }),
    steered: [...steered, task.id].slice(-STEERED_KEPT),
  });
  const message = `task ${steering.id} of the same conversation goes on with its work`;
  const error = { code: "TRIAD_INTERRUPTED", message, details: { steeredBy: steering.id } };
  endTask(app, task, conversation, "cancelled", { error, picks, keepsWork: true });
  return true;
}

function finishTask(
  app: Application,
  task: TaskRecord,
  conversation: ConversationRecord,
  partial: PartialRecord,
  options: CommitOptions,
  finalAgent: string,
): void {
  const { error, refusal } = options;
  if (error !== undefined) {
    endTask(app, task, conversation, "failed", { error, picks: options.picks });
    return;
  }
  if (refusal === undefined) learnRouting(app, task, finalAgent);
  else app.emit({ kind: "refused", agent: finalAgent, refusal });
  const ending = {
    output: partial.output,
    picks: options.picks,
    ...(partial.quality === null ? {} : { quality: partial.quality }),
  };
  // The files are a part of the answer that the guardrail has refused.
  const { outputFiles: _, ...withoutFiles } = task;
  endTask(
    app,
    refusal === undefined ? task : { ...withoutFiles, refusal },
    conversation,
    "completed",
    options.missing.length === 0 ? ending : { ...ending, missing: options.missing },
  );
}

function handOff(
  app: Application,
  task: TaskRecord,
  conversation: ConversationRecord,
  next: Extract<NextMove, { kind: "handoff" }>,
  { picks, joins, round }: CommitOptions,
): void {
  if (round !== undefined && yieldToSteeringTask(app, task, conversation, next.to ?? "", picks))
    return;
  const error = checkHandoff(app, task, next, joins === true);
  if (error !== undefined) {
    endTask(app, task, conversation, "failed", { error, picks });
    return;
  }
  app.emit({ kind: "handoff" });
  app.putConversation(conversation);
  const requires = next.to === undefined ? (next.requires ?? null) : null;
  if (joins === true) {
    const step: OpenStep = { ...createStep(task.steps + 1, requires, next.to ?? null, 1), joins };
    app.putTask(assignPicks(app, reuseStepRecords(app, { ...task, step }), picks));
    return;
  }
  countHandOff(
    app,
    conversation.lastAgent,
    next.to ?? picks.find((pick) => pick.task === task.id)?.agent,
  );
  const step = createStep(task.steps + 1, requires, next.to ?? null, countMembers(task));
  app.putTask(
    assignPicks(app, reuseStepRecords(app, { ...task, handoffs: task.handoffs + 1, step }), picks),
  );
}

/**
 * Returns why a hand-off is impossible. The step's output is committed anyway, but the task fails
 * with this error.
 */
function checkHandoff(
  app: Application,
  task: TaskRecord,
  next: Extract<NextMove, { kind: "handoff" }>,
  joins: boolean,
): TaskError | undefined {
  if (!joins && task.handoffs + 1 > task.maxTransitions) {
    return {
      code: "TRIAD_MAX_TRANSITIONS",
      message: `one hand-off more than maxTransitions ${task.maxTransitions}`,
    };
  }
  const budget = findExhaustedBudget(app.tx, task);
  if (budget !== undefined) {
    const { limitUsd, spentUsd } = budget;
    // The budget of a called task may be that of a caller.
    const spent =
      task.parent === undefined ? "its committed steps cost" : "the calls of models have cost";
    const message = `${spent} ${spentUsd} US dollars of budgetUsd ${limitUsd}; a hand-off would spend more`;
    return { code: "TRIAD_BUDGET_EXCEEDED", message, details: { budgetUsd: limitUsd, spentUsd } };
  }
  if (next.to !== undefined && app.tx.agent(next.to) === undefined) {
    return {
      code: "TRIAD_HANDOFF_UNKNOWN_AGENT",
      message: `there is no agent "${next.to}" to hand off to`,
    };
  }
  if (
    next.to === undefined &&
    countCandidates(app, next.requires ?? {}, joins ? "user" : "agent") === 0
  ) {
    return {
      code: "TRIAD_HANDOFF_NO_CANDIDATE",
      message: `no agent has all of: ${formatNames(Object.keys(next.requires ?? {}))}`,
    };
  }
  return undefined;
}
