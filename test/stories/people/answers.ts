/** Answers questions through the API. The staff looks into the ledger, and tells the truth. */

import { isDeepStrictEqual } from "node:util";
import type { EffectResolution, EffectView } from "triad/client";
import type { Play } from "../play.ts";
import type { ActionOptions } from "../script/story.ts";
import type { Question } from "../task-list.ts";
import { isAtPosition, type Payment, readPosition, stands } from "../world/bank.ts";
import { EDITED_ORDER, findJob } from "../world/contract.ts";
import type { ToolCall } from "../world/model.ts";
import { unlessRefused } from "./requests.ts";

export async function answerThroughApi(
  play: Play,
  question: Question,
  options: ActionOptions,
): Promise<void> {
  const text = question.question ?? "";
  const [, toUndo] = /\(effect (\d+)\) could not be undone/.exec(text) ?? [];
  if (question.stop !== undefined) await answerStop(play, question, options);
  else if (question.approval) await decideApproval(play, question, options);
  // No undo of a story destroys the work of another call.
  else if (question.choices?.includes("repeat")) await send(play, question, { answer: "keep" });
  else if (question.choices) await agree(play, question);
  else if (isBrowserCall(question)) await send(play, question, { done: { output: "yes" } });
  else if (toUndo !== undefined) await undoByHand(play, question, Number(toUndo));
  else if (question.undo && text === "") await resolveInterruptedUndo(play, question);
  else await resolveDoubt(play, question);
}

/** Answers the questions for which no step waits. They stay open until the story's last message. */
export async function answerDetachedQuestions(play: Play): Promise<void> {
  await play.tasks.refresh();
  const { questions } = await play.client.questions({ limit: 200 });
  for (const { task, waiting } of questions.filter((one) => one.waiting.detached)) {
    const row = play.tasks.known.get(task)!;
    await resolveDoubt(play, { ...waiting, row });
    if ((await play.client.task(task)).status !== row.status)
      play.trace.fail("once/late-answer-resumes-task", play.trace.name(task));
  }
}

async function agree(play: Play, question: Question): Promise<void> {
  const at = play.trace.now;
  if (!(await send(play, question, { answer: "yes" }))) return;
  play.notePrice(question.question ?? "", at);
  if (question.answeredBy !== "user") play.staffAnswers.push(question);
}

function noteReading({ trace }: Play, { question = "", agent, step }: Question): void {
  const text = question.replace(/ Nothing is undone\..*/, "").replaceAll(/\s+/g, " ");
  trace.note(`staff: reads about step ${step} of ${agent}: ${text}`);
}

async function answerStop(play: Play, question: Question, options: ActionOptions): Promise<void> {
  play.stops.push(question);
  noteReading(play, question);
  // After `retry`, the task stops again.
  const answer = options.answersTwice ? "retry" : chooseForStop(play, question, options);
  if (answer !== undefined) await send(play, question, { answer });
  else await play.client.cancel(question.row.task);
}

/** The operator knows the edit. Undefined if each answer would pay twice. */
function chooseForStop(
  { world }: Play,
  { choices = [], question = "", row }: Question,
  { which = 0 }: ActionOptions,
): string | undefined {
  const findOffered = (...wanted: string[]): string | undefined =>
    wanted.find((one) => choices.includes(one));
  const [, kind, tool = ""] = /\nNow: (audit of |transfer-)(pay\d+)/.exec(question) ?? [];
  if (kind === undefined) return "redo";
  if (kind === "audit of ") return which % 2 === 0 ? findOffered("skip", "redo") : "redo";
  // The task may have repeated the call of an earlier one, with its key.
  const isOfTask = ({ task, tries }: Payment): boolean =>
    task === row.task || tries.some(({ call }) => call.task === row.task);
  const hasPaid = world.bank.listPayments(tool).some((one) => isOfTask(one) && stands(one));
  return hasPaid ? findOffered("keep", "skip") : "redo";
}

async function resolveInterruptedUndo(play: Play, question: Question): Promise<void> {
  const { effect: n } = JSON.parse(question.input ?? "{}");
  const effect = (await listEffects(play, question)).find((one) => one.n === n)!;
  const payment = play.world.bank.ledger.find((one) => hasReceipt(effect, one));
  await send(play, question, payment && stands(payment) ? { repeat: true } : { done: null });
}

const isBrowserCall = ({ question = "" }: Question): boolean =>
  question.startsWith("The page must run");

const findTool = ({ question }: Question): string | undefined => question?.match(/pay\d+/)?.[0];

async function decideApproval(
  play: Play,
  question: Question,
  { saysNo, answersTwice }: ActionOptions,
): Promise<void> {
  const at = play.trace.now;
  const edited = { order: EDITED_ORDER };
  const needsEdit =
    play.story.tools[findTool(question)!]?.isEdited &&
    !isDeepStrictEqual(question.tool?.arguments, edited);
  const yes = needsEdit ? { done: { arguments: edited } } : { answer: "yes" };
  if (!(await send(play, question, saysNo ? { answer: "no" } : yes))) return;
  if (!saysNo) play.consents.push({ tool: findTool(question)!, at });
  if (!saysNo) play.agreedTerms.push({ tool: findTool(question)!, terms: EDITED_ORDER, at });
  if (answersTwice && (await send(play, question, { answer: saysNo ? "yes" : "no" })))
    play.trace.fail("consent/answered-twice", question.question ?? "");
}

async function undoByHand(play: Play, question: Question, n: number): Promise<void> {
  noteReading(play, question);
  if (question.question?.includes("triad:asked"))
    play.trace.fail("undo/internal-value-shown", question.question);
  const effects = await listEffects(play, question);
  const effect = effects.find((one) => one.n === n);
  if (effect === undefined) throw new Error(`the step lacks the effect of: ${question.question}`);
  const isAboutLostTry = question.question?.includes("only its last try is undone");
  const payment =
    play.world.bank.ledger.find((one) => !isAboutLostTry && hasReceipt(effect, one)) ??
    findUnrecorded(play, question, effect, effects);
  const isAboutAllTries = question.question?.includes("Each earlier try had another key");
  // The bank has returned the money, and only its response was lost.
  const isReturned = payment !== undefined && !stands(payment);
  if (isReturned && !isAboutAllTries) return void (await send(play, question, { done: null }));
  const mayRetry = !isReturned && n % 2 === 1 && question.question?.includes('"retry"');
  if (payment && !payment.isUndoFixed && mayRetry) {
    payment.isUndoFixed = true;
    await send(play, question, { answer: "retry" });
    return;
  }
  const payments = play.world.bank.ledger.filter(
    (one) => stands(one) && (one === payment || (isAboutAllTries && one.call === payment?.call)),
  );
  const receipts = payments.map(({ receipt }) => receipt).join(", ") || "nothing";
  const at = play.trace.note(`staff: undoes ${receipts} by hand`);
  for (const { undos } of payments)
    undos.push({ key: `${question.row.task} ${question.questionId}`, at, atMs: Date.now() });
  await send(play, question, { done: null });
}

async function resolveDoubt(play: Play, question: Question): Promise<void> {
  play.doubts.push(question);
  const payment =
    findBeforeEdit(play, question) ??
    findUnrecorded(play, question, question, await listEffects(play, question));
  // The question about a call with another input offers only two answers: it is done, or must be made.
  const mayFail = question.step % 2 === 0 && !question.question?.startsWith("Was the call");
  const withoutPayment: EffectResolution = mayFail ? { failed: true } : { repeat: true };
  const isTaken = await send(play, question, payment ? { done: payment.receipt } : withoutPayment);
  if (payment && isTaken) payment.isConfirmedByHand = true;
}

/** The operator knows the edit, and finds the call's position among the results that are listed. */
function findBeforeEdit({ world }: Play, { question = "" }: Question): Payment | undefined {
  const position = question.startsWith("Was the call") ? readPosition(question) : undefined;
  if (position === undefined) return undefined;
  return world.bank.ledger.find(
    (one) => stands(one) && isAtPosition(one, position) && question.includes(one.receipt),
  );
}

async function listEffects(
  play: Play,
  { row, step, member }: Question,
): Promise<readonly EffectView[]> {
  const { effects = [] } = await play.client.step(row.task, step);
  return effects.filter(
    (effect) => effect.member === member && !effect.inCheck && effect.kind !== "model",
  );
}

const hasReceipt = ({ output = null }: EffectView, { receipt }: Payment): boolean =>
  JSON.stringify(output).includes(receipt);

/** A payment of this effect's tool and step, whose receipt Triad does not have. */
function findUnrecorded(
  play: Play,
  { row, step, agent, question }: Question,
  effect: Pick<EffectView, "name" | "input">,
  effects: readonly EffectView[],
): Payment | undefined {
  const ofTool = play.world.bank.ledger.filter(
    (payment) => stands(payment) && effect.name.includes(payment.call.tool),
  );
  if (ofTool[0]?.traits.kind === "mcp")
    return ofTool.find(({ call }) => effect.input?.includes(`"${call.id}"`));
  // A question about a changed input has that input in its text.
  const input = effect.input ?? question ?? "";
  const position = readPosition(input);
  const [, price] = /"price":"(\d+ euros)"/.exec(input) ?? [];
  const unrecorded = ofTool.filter(
    (payment) =>
      isAtPosition(payment, position) &&
      (price === undefined || payment.terms === price) &&
      !effects.some((other) => hasReceipt(other, payment)),
  );
  // A repeat may have taken over an unanswered payment, and then have sent no request.
  const unanswered = unrecorded.filter(({ tries }) => tries.every((one) => !one.isAnswered));
  // A tool that has outlasted its limit got its receipt, but did not return it in time.
  const isOverdue = ({ traits, receipt }: Payment): boolean =>
    traits.isSlow === true && !play.world.model.requests.some(({ text }) => text.includes(receipt));
  if (question?.includes("an earlier try may have happened"))
    return unanswered[0] ?? unrecorded.find(isOverdue);
  const isOfStep = (call: ToolCall): boolean =>
    call.task === row.task && call.step === step && call.agent === findJob(agent);
  const ofStep = unrecorded.find(({ tries }) => tries.some(({ call }) => isOfStep(call)));
  if (ofStep !== undefined) return ofStep;
  // The equal writes of an ensemble's members are one payment, which any of them may have sent.
  const isShared = play.isInEnsemble(row.task);
  const ofEnsemble = unanswered.find(
    ({ task }) => isShared && play.tasks.findRoot(task) === play.tasks.findRoot(row.task),
  );
  if (ofEnsemble !== undefined || !question?.includes("it may have happened")) return ofEnsemble;
  // The call may have been stopped before its request. An earlier one has then paid its order.
  const orders = [...play.world.model.calls.values()].filter(isOfStep).map(({ order }) => order);
  return [...unanswered, ...unrecorded.filter(isOverdue)].find(
    ({ task, traits, tries }) =>
      (traits.once && task === row.task) || tries.some(({ call }) => orders.includes(call.order)),
  );
}

/** False if the question is over. */
export async function send(
  play: Play,
  question: Question,
  word: EffectResolution,
): Promise<boolean> {
  const { row, n, member, questionId, answeredBy } = question;
  const by = answeredBy === "user" ? row.user! : "staff";
  play.trace.note(
    `${by}: ${JSON.stringify(word)} to ${findTool(question) ?? question.name} of ${play.trace.name(row.task)}`,
  );
  const sending = play.client.resolveEffect(row.task, n, {
    ...word,
    member,
    by,
    ...(questionId && { questionId }),
  });
  return (await unlessRefused(sending, "TRIAD_EFFECT_NOT_WAITING")) !== undefined;
}
