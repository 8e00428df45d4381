/**
 * Commits a finished step, all in one log entry. It appends the output to the conversation, merges
 * the facts (named values), and updates the agent's statistics. Then the task finishes, is handed
 * off to another agent, or continues with the next round of its model's tool loop (`goesOn`).
 *
 * A member is one agent's part in the step, and `partial` is its result. Of an ensemble,
 * ensemble.ts passes the deciding one. Picks are the agent and worker that the leader has chosen
 * for the next step.
 */

import type {
  FactsDelta,
  NextMove,
  RoutingDecision,
  StepMessages,
  TranscriptEvent,
} from "@triad/protocol";
import { formatFactNames, getField, isSameJson } from "@triad/protocol/internal";
import { getCommandTime } from "../../accounts/memory-deletions.ts";
import {
  checkFactReads,
  describeBase,
  listSubagentReads,
} from "../../conversations/concurrent-facts.ts";
import { findSources, type MemberRun } from "../../conversations/fact-sources.ts";
import { reportOpenStep } from "../../conversations/reported-calls.ts";
import { watchTasks } from "../../conversations/watched-tasks.ts";
import { trimHistory } from "../../features/actors/actor-retention.ts";
import { deliver, keepUndo } from "../../features/actors/sends.ts";
import { changeTimers } from "../../features/actors/timers.ts";
import { addAnswerFiles, TOO_MANY_FILES } from "../../features/files/answer-files.ts";
import { type FactsSet, setFacts } from "../../features/memory/user-facts.ts";
import { buildNegotiationTerms, learnCommitted } from "../../learning/learning.ts";
import { hasHandlers } from "../../records/actor-records.ts";
import { isReport } from "../../records/background-records.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import type {
  ConversationRecord,
  Member,
  OpenStep,
  PartialRecord,
  TaskRecord,
  TeamRecord,
} from "../../records/records.ts";
import { shareTexts } from "../../records/shared-texts.ts";
import { addStep, findInputStep } from "../../records/step-pages.ts";
import type { StepRecord } from "../../records/step-records.ts";
import { sortedKeys } from "../../sorted-fields.ts";
import type { Application } from "../../store/application.ts";
import { toEventText } from "../../store/bodies.ts";
import { indexCalledFacts } from "../../store/called-facts.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { listStepBodies } from "../../store/step-outputs.ts";
import { storeStepVersions } from "../../store/task-patches.ts";
import { chargeTask, sumStepUsage, sumUsage } from "../../store/usage.ts";
import { findVersionByWorkerId } from "../../store/version-lookup.ts";
import { keepRoutingChoice } from "../failures/failover.ts";
import { endTask, getConversation } from "../lifecycle/task-lifecycle.ts";
import { clearStep } from "../undo/undo.ts";
import { settleUndoable } from "../undo/undoable.ts";
import { createUndoMarker, removeUndoneValues } from "../undo/undone-work.ts";
import { detachStepQuestions } from "../waits/detach-questions.ts";
import { type CommitOptions, finishTask, handOff, openNextRound } from "./after-step.ts";
import { createStep, getJob } from "./members.ts";

interface FinishedStep {
  readonly task: TaskRecord & { readonly step: OpenStep };
  readonly member: Member;
  readonly agent: string;
  readonly routing: RoutingDecision;
  /** The version of the team that has run it. */
  readonly version: string | undefined;
  readonly partial: PartialRecord;
  readonly next: NextMove;
  readonly options: CommitOptions;
}

interface TimeAndCost {
  readonly serviceMs: number;
  readonly costUsd: number;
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
  const storedConversation = tx.conversation(task.conversation);
  const { agent, routing } = member;
  if (
    team === undefined ||
    storedConversation === undefined ||
    agent === null ||
    routing === null
  ) {
    throw new Error(
      `task ${task.id}: a step is committed without team, conversation or assignment`,
    );
  }
  const version = findVersionByWorkerId(tx, member.worker);
  const finished: FinishedStep = { task, member, agent, routing, version, partial, next, options };

  // 1. Merge its facts and files. If they are refused, the task fails.
  const withFiles = addAnswerFiles(task, options.refusal === undefined ? partial.files : []);
  const factsResult = withFiles
    ? setStepFacts(app, storedConversation, finished)
    : { error: TOO_MANY_FILES };
  if ("error" in factsResult) {
    endTask(app, task, storedConversation, "failed", {
      error: factsResult.error,
    });
    return;
  }
  const { facts, userFacts } = factsResult;

  detachStepQuestions(app, task, task.step, "committed");

  // 2. Append its messages to the conversation.
  const { round, goesOn, refusal } = options;
  const eventText = toEventText(goesOn === undefined ? partial.output : (round ?? ""));
  const event = {
    task: task.id,
    step: task.step.n,
    by: agent,
    ...eventText,
    facts,
  };
  let conversation = appendStepEvents(app, factsResult.conversation, task, event, options);
  // If a judge chose an answer, that answer's agent counts as the last one.
  const author = options.verdict?.chosen ?? agent;
  // The user may not have seen a report, so their next message goes where it would have gone.
  if (refusal !== "input" && !isReport(task))
    conversation = { ...conversation, lastAgent: author, lastWorker: member.worker };

  if (options.messages !== undefined)
    conversation = commitMessages(app, finished, conversation, options.messages);
  if (options.summarizedTo !== undefined && conversation.actor !== undefined)
    conversation = trimHistory(app, conversation, options.summarizedTo);

  // 3. Update the statistics of the agent, and of the team's version.
  const measure = measureRounds(task, partial);
  updateStatistics(app, finished, measure);

  // 4. Close the step, and store its record.
  leaveSubagents(app, task, conversation);
  const record = createStepRecord(app, finished, team, { ...facts, ...userFacts });
  storeStep(app, task, conversation, record, hasHandlers(conversation) ? "" : eventText.text);

  // 5. Tell clients, and update the task.
  const withUndo = options.messages ? keepUndo(app, withFiles!, options.messages.undo) : withFiles!;
  const committed = advanceTask(app, withUndo, finished, record, measure);

  // 6. Go on with the next round, hand off, or finish.
  if (goesOn !== undefined) {
    const nextRound = { ...createStep(record.n + 1, null, agent, 1), ...getJob(task.step) };
    openNextRound(app, committed, conversation, nextRound);
  } else if (next.kind === "handoff") handOff(app, committed, conversation, author, next, options);
  else if (next.kind === "finish")
    finishTask(app, committed, conversation, partial, options, agent);
}

/** Returns the conversation, whose queue may have grown by a message to the step's own actor. */
function commitMessages(
  app: Application,
  { task }: FinishedStep,
  conversation: ConversationRecord,
  messages: StepMessages,
): ConversationRecord {
  const effects = app.tx.effects(task.id, task.step.n, 0);
  changeTimers(app, task, messages, createUndoMarker(app.tx, task, [effects]));
  app.putConversation(conversation);
  for (const send of messages.sends) deliver(app, task, send);
  return getConversation(app, task);
}

/** Stores each value with its time, and with whether an undo removes it. */
function setStepFacts(
  app: Application,
  before: ConversationRecord,
  { task, member, agent, partial }: FinishedStep,
): FactsSet {
  const { tx } = app;
  if (Object.keys(partial.facts).length === 0)
    return { conversation: before, facts: {}, userFacts: {} };
  const runs = task.step.members.map((one): MemberRun => {
    const effects = tx.effects(task.id, task.step.n, one.member);
    const { startedAt = one.assignedAt, fence = one.fence } = effects[0] ?? {};
    const isOwn = one.member === member.member;
    const result = isOwn ? partial : tx.partial(task.id, task.step.n, one.member);
    return { effects, result, start: [startedAt, fence] };
  });
  const sources = findSources(runs, partial.facts);
  // The reads of a member count for the facts that get its value.
  const ownReads = runs.flatMap(({ result: { facts, readFacts = [] } = partial }) =>
    readFacts.filter(({ name }) =>
      isSameJson(getField(facts, name), getField(partial.facts, name)),
    ),
  );
  const reads = [...ownReads, ...listSubagentReads(app, task, member.member, sources)];
  const { conflicts, facts } = checkFactReads(app, task, partial.facts, reads);
  if (conflicts.length > 0) {
    const message = `another task has changed ${formatFactNames(conflicts)} since this step read it, so the step's facts are not saved. After a wait, read facts with \`turn.latestFacts()\``;
    return { error: { code: "TRIAD_FACT_CONFLICT", message } };
  }

  const markUndo = createUndoMarker(
    tx,
    task,
    runs.map(({ effects }) => effects),
  );
  // A removal that can be undone leaves a record. So those of finished tasks are cleared first.
  const leavesRecord = (name: string): boolean => facts[name] === null && "undo" in markUndo(name);
  const conversation = sortedKeys(facts).some(leavesRecord)
    ? removeUndoneValues(app, before)
    : before;
  return setFacts(
    app,
    task,
    conversation,
    facts,
    { task: task.id, step: task.step.n, agent },
    {
      start: runs[member.member]!.start,
      describe: (name) => ({
        changed: sources.get(name)?.time ?? getCommandTime(app),
        ...markUndo(name),
        ...describeBase(tx, task, name, reads),
      }),
    },
  );
}

/**
 * Appends the step's events. A step that continues with another round adds only its round. Any
 * other step adds its calls first, and then its output.
 */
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

  const isOfToolLoop = round !== undefined || goesOn !== undefined;
  const withRound = isOfToolLoop
    ? app.append(before, roundEvent)
    : reportOpenStep(app, before, task, "committed");
  const conversation =
    goesOn === undefined ? app.append(withRound, { ...event, type: "step" }) : withRound;

  const sharesTexts =
    task.strategy.kind === "single" && app.tx.agent(by)?.manifest.instructed !== undefined;
  if (sharesTexts) {
    // The step's recorded calls have the same texts as this event. They refer to it, to save space.
    const sharedEvent = app.tx.event(
      before.id,
      (round === undefined ? conversation : withRound).events,
    );
    if (sharedEvent !== undefined)
      shareTexts(app.tx, before.id, sharedEvent, app.tx.effects(task.id, step, 0));
  }

  return conversation;
}

/** The rounds of a tool loop are summed up, and count as one step in the agent's statistics. */
function measureRounds({ rounds }: TaskRecord, partial: PartialRecord): TimeAndCost {
  return {
    serviceMs: (rounds?.serviceMs ?? 0) + partial.serviceMs,
    costUsd: (rounds?.costUsd ?? 0) + partial.usage.costUsd,
  };
}

function updateStatistics(app: Application, finished: FinishedStep, measure: TimeAndCost): void {
  const { task, member, agent, version, partial } = finished;
  const { goesOn, refusal } = finished.options;
  const hasAgentFinished = goesOn === undefined && refusal !== "input";
  if (hasAgentFinished)
    learnCommitted(app, task, agent, member.requires, measure, partial.quality, version, [
      task.id,
      task.step.n,
    ]);
}

/** Subagents that still run are cancelled. The conversation learns what becomes of their calls. */
function leaveSubagents(
  app: Application,
  task: TaskRecord & { readonly step: OpenStep },
  conversation: ConversationRecord,
): void {
  const { tx } = app;
  const hasRunningSubagents = task.step.members.some(
    (one) => (tx.journal(task.id, task.step.n, one.member)?.calls ?? 0) > 0,
  );
  // After this command, calls.ts cancels the subagents of the steps in `app.over`.
  if (hasRunningSubagents) app.over.push({ task: task.id, step: task.step.n });
  if (hasUnreportedCalls(tx, task)) watchTasks(app, conversation, [task.id], "own");
}

/**
 * Whether the step has called an agent whose calls no result reports: the step did not wait for it,
 * or a tool has called it. The calls of a failed agent may be undone later (ledger/holders.ts).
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

function createStepRecord(
  app: Application,
  { task, member, agent, routing, version, partial, next, options }: FinishedStep,
  team: TeamRecord,
  facts: FactsDelta,
): StepRecord {
  const inputEffect = next.kind === "handoff" ? next.inputEffect : undefined;
  const inputStep = findInputStep(app.tx, task.id, task.step.n - 1);
  return {
    n: task.step.n,
    agent,
    worker: member.worker,
    attempt: member.attempt,
    start: member.start,
    fences: task.step.members
      .filter((one) => one.state === "finished" || one.member === member.member)
      .map((one) => one.fence),
    outcome: options.goesOn === undefined ? next.kind : "continue",
    // Answers that will be joined are stored with their members.
    output: options.joins === true ? "" : partial.output,
    facts,
    requires: member.requires,
    routing,
    agreement: options.share ?? null,
    terms: buildNegotiationTerms(team, app.tx.agent(agent)),
    // After a restart, a chat agent's worker has skipped the model calls inside finished tools.
    usage: (task.isForChatAgent && sumStepUsage(app.tx, task.id, task.step)) || partial.usage,
    view: partial.view,
    startedAt: member.assignedAt,
    finishedAt: app.at,
    members: options.members,
    ...(options.verdict === undefined ? {} : { verdict: options.verdict }),
    ...(version === undefined ? {} : { version }),
    ...(inputEffect ? { inputEffect } : inputStep && { inputStep }),
  };
}

/**
 * @param text the text of the conversation's last event, to which the step refers for its output
 */
function storeStep(
  app: Application,
  task: TaskRecord,
  conversation: ConversationRecord,
  record: StepRecord,
  text: string,
): void {
  const { tx } = app;
  addStep(tx, task.id, conversation.id, { seq: conversation.events, text }, record);
  // A task that is retried after an undo may still have an old record of the next step.
  clearStep(app, task, record.n + 1);
  indexCalledFacts(tx, task, record.n);
  settleUndoable(tx, task, record.n);
  storeStepVersions(tx, task, record);
  for (const body of listStepBodies(record)) app.retain(body);
}

/** Returns the task with the step and its usage counted, and with no open step. */
function advanceTask(
  app: Application,
  withFiles: TaskRecord,
  { task, member, agent, partial, options }: FinishedStep,
  record: StepRecord,
  measure: TimeAndCost,
): TaskRecord {
  const { tx } = app;
  const { round, goesOn } = options;
  const { worker, attempt, fence } = member;
  const announced = app.announce(withFiles, {
    event: "step",
    step: record.n,
    agent,
    worker,
    attempt,
    fence,
  });

  const charged = chargeTask(
    announced,
    sumStepUsage(tx, task.id, task.step) ?? sumUsage(partial.usage, options.others),
  );

  const countsAsRound = round !== undefined && goesOn !== "summary";
  const rounds = {
    count: (task.rounds?.count ?? 0) + (countsAsRound ? 1 : 0),
    ...(goesOn === undefined ? { serviceMs: 0, costUsd: 0 } : measure),
  };

  return {
    ...charged,
    status: "running",
    step: null,
    steps: record.n,
    agreement: record.agreement,
    ...(goesOn === undefined ? {} : keepRoutingChoice(tx, task, member)),
    ...(task.rounds === undefined && round === undefined ? {} : { rounds }),
  };
}
