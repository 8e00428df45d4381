/**
 * Applies the verdict of the input guardrails. They run in an extra step before a task's first: the
 * check of its message. A message that passes, perhaps rewritten, waits for its turn in the
 * conversation. A refused one completes its task with the guardrail's text, and no agent sees it.
 *
 * A message steers if it takes over the running task's work, and interrupts if it cancels that
 * task.
 *
 * - K1: Until a message has passed, it changes nothing. It adds no event, sets no fact, and neither
 *   steers nor interrupts.
 * - K2: A check does not take the conversation. Its task stays in the queue, so no later message
 *   overtakes it.
 * - K3: A check begins when its task's turn has come, so that guardrails see all that was said
 *   before. That of a message that steers or interrupts begins at once.
 * - K4: A rewritten text replaces its original, also if a later guardrail refuses it.
 *
 * The step that has asked a question runs the guardrails on its answer, and records their verdict as
 * an effect. K1 and K4 apply to that answer too.
 */

import {
  CHECK_STEP,
  type EffectOutcome,
  type Json,
  parsedJson,
  type StepFinished,
  type StoredBody,
  textOf,
} from "@triad/protocol";
import type { AnswerVerdict } from "@triad/protocol/internal";
import { addUsageOfStep } from "../../accounts/usage-sums.ts";
import { appendAnswer } from "../../conversations/answer-events.ts";
import { putInput } from "../../conversations/input-store.ts";
import { redactRequest, removeCallInputs } from "../../conversations/redacted-texts.ts";
import { applyImportVerdicts } from "../../features/chats/imported-checks.ts";
import { redactReply, redactTitle } from "../../features/chats/redacted-messages.ts";
import { addAnswerFiles } from "../../features/files/answer-files.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import type { InputRecord } from "../../records/input-records.ts";
import { keys } from "../../records/keys.ts";
import { formatQuestionPartId } from "../../records/question-id.ts";
import type { Member, OpenStep, TaskRecord } from "../../records/records.ts";
import type { StepRecord } from "../../records/step-records.ts";
import type { Application } from "../../store/application.ts";
import { findRootTask } from "../../store/callers.ts";
import { type JournalAddress, writeEffect } from "../../store/journal.ts";
import { chargeTask, sumStepUsage } from "../../store/usage.ts";
import { findVersionByWorkerId } from "../../store/version-lookup.ts";
import { interruptEarlierTasks } from "./open-task.ts";
import { endTask, getConversation, startIfFree } from "./task-lifecycle.ts";

export function finishCheck(
  app: Application,
  task: TaskRecord & { readonly step: OpenStep },
  member: Member,
  command: StepFinished,
): void {
  // After this command, calls.ts cancels any subagents that the check has left running.
  app.over.push({ task: task.id, step: CHECK_STEP });
  const chargedTask: TaskRecord = {
    ...chargeTask(task, sumStepUsage(app.tx, task.id, task.step) ?? command.usage),
    step: null,
  };
  storeVerdicts(app, task, command);
  if (command.refusal !== undefined) {
    refuseMessage(app, chargedTask, member, command);
    return;
  }
  admitMessage(app, task, {
    ...(addAnswerFiles(chargedTask, command.files) ?? chargedTask),
    check: {
      ...task.check,
      state: "passed",
      ...(member.agent === null ? {} : { passedFor: member.agent }),
    },
  });
}

function storeVerdicts(app: Application, task: TaskRecord, command: StepFinished): void {
  const input = app.tx.input(task.id);
  if (input === undefined) throw new Error(`task ${task.id} has no input record`);
  const { dropped = [], facts, rewritten } = command;
  if (dropped.length + Object.keys(facts).length === 0 && rewritten === undefined) return;
  const checked = redactRequest(
    app,
    {
      ...dropRefusedMessages(input, dropped),
      ...(command.refusal === undefined && applyImportVerdicts(input, command)),
      facts: { ...input.facts, ...facts },
    },
    rewritten ?? [],
  ); // Follows K4.
  putInput(app, task, checked);
  if (checked.input !== input.input) redactTitle(app, task, input.input, checked.input);
  if (rewritten !== undefined) removeCallInputs(app, command, () => true);
}

/** @param check the effect that has recorded the verdict on an answer */
export function finishAnswerCheck(
  app: Application,
  address: JournalAddress,
  check: EffectRecord,
  outcome: Returned,
): void {
  const { task, step, member } = address;
  const before = app.tx.effect(task, step, member, Number(check.input));
  if (before?.outcome?.kind !== "returned") return;
  const { heldMessage, ...question } = before;
  // The rules can't read a verdict that is stored as a body. Only a rewritten answer is that long,
  // and the whole verdict stands for it here.
  const { answer, refusal }: AnswerVerdict = Object(parsedJson(outcome.value));
  const rewritten = answer === undefined ? outcome.body && outcome : createOutcome(answer);
  const message = readText(rewritten ?? before.outcome);
  if (rewritten !== undefined) {
    app.retain(rewritten.body);
    app.release(before.outcome.body);
    removeCallInputs(app, address, ({ parent }) => parent === question.n);
    const rootTask = findRootTask(app.tx, app.tx.task(task) as TaskRecord);
    redactReply(app, rootTask, formatQuestionPartId(address, question), message);
  }
  const enters = heldMessage !== undefined && refusal === undefined;
  // A step sees the events up to the end of its last wait, so that wait ends with these events.
  writeEffect(app, address, {
    ...question,
    outcome: rewritten ?? before.outcome,
    ...(enters && { endedAt: app.at }),
  });
  if (enters) appendAnswer(app, address, question, { ...heldMessage, ...message });
}

type Returned = Extract<EffectOutcome, { kind: "returned" }>;

const createOutcome = (answer: Json): Returned => ({
  kind: "returned",
  value: JSON.stringify(answer),
});

function readText({ value, body }: Returned): {
  readonly text: string;
  readonly body?: StoredBody;
} {
  if (body === undefined) return { text: textOf(parsedJson(value) ?? value) };
  const { head, ...stored } = body;
  return { text: head, body: stored };
}

/**
 * Drops the refused messages of a history that the client has sent, with their files and the
 * replies to them.
 */
function dropRefusedMessages(input: InputRecord, refusedIndexes: readonly number[]): InputRecord {
  const { files = [], ...rest } = input;
  // `observations` has the texts. An entry of `history` names its text and its files by index.
  const refusedMessages = (input.history ?? []).filter(({ observation }) =>
    refusedIndexes.includes(observation),
  );
  if (refusedMessages.length === 0) return input;
  const dropped: number[] = [];
  for (const [n, { by }] of input.observations.entries())
    if (
      refusedMessages.some(({ observation }) => observation === n) ||
      (by === "assistant" && dropped.at(-1) === n - 1)
    )
      dropped.push(n);
  const keptFiles = files.filter(
    (_file, n) => !refusedMessages.some((message) => message.files.includes(n)),
  );
  return { ...rest, dropped, ...(keptFiles.length === 0 ? {} : { files: keptFiles }) };
}

/**
 * Queues a message that has passed. If it interrupts, the earlier tasks are cancelled before it is
 * marked as passed, so that no later task starts in between.
 */
function admitMessage(app: Application, before: TaskRecord, admitted: TaskRecord): void {
  if (before.check?.interrupts === true) interruptEarlierTasks(app, before);
  app.putTask({ ...admitted, phase: "queued", status: "queued" });
  startIfFree(app, getConversation(app, before));
}

/**
 * Clients get the guardrail's text as the output of the task's only step. That step has no event in
 * the conversation.
 */
function refuseMessage(
  app: Application,
  task: TaskRecord,
  member: Member,
  command: StepFinished,
): void {
  const { agent, worker, attempt, start, fence, requires, routing } = member;
  if (agent === null || routing === null)
    throw new Error(`task ${task.id}: a check is finished without an assignment`);
  const { output, usage, serviceMs } = command;
  const version = findVersionByWorkerId(app.tx, worker);
  const record: StepRecord = {
    n: 1,
    agent,
    worker,
    attempt,
    start,
    fences: [fence],
    outcome: "finish",
    output,
    facts: {},
    requires,
    routing,
    usage,
    agreement: null,
    view: null,
    members: null,
    startedAt: member.assignedAt,
    finishedAt: app.at,
    ...(version === undefined ? {} : { version }),
  };
  app.tx.put(keys.step(task.id, record.n), record);
  app.retain(output);
  addUsageOfStep(app, member, command);
  app.emit({ kind: "attempt", agent, outcome: "committed", serviceMs });
  app.emit({ kind: "refused", agent, refusal: "input" });
  const eventFields = { step: record.n, agent, worker, attempt, fence };
  const { outputFiles: _, ...announcedTask } = app.announce(
    app.announce(task, { event: "routed", ...eventFields }),
    {
      event: "step",
      ...eventFields,
    },
  );
  const refused: TaskRecord = {
    ...announcedTask,
    steps: record.n,
    firstAgent: agent,
    refusal: "input",
  };
  endTask(app, refused, getConversation(app, task), "completed", { output });
}
