/**
 * Truth: a request is valid, has its task's message, and tells the true state of each payment. The
 * facts agree with the ledger.
 */
import { isDeepStrictEqual } from "node:util";
import type { TaskRow } from "triad/client";
import { refusalOf } from "../../../packages/testkit/src/provider-rules.ts";
import type { Play } from "../play.ts";
import { hasChatAgent, hasVersions } from "../script/story.ts";
import { keepsWork } from "../task-list.ts";
import type { Moment } from "../trace.ts";
import { type Payment, stands } from "../world/bank.ts";
import type { WireRequest } from "../world/chat-completions.ts";
import { CUT_VALUE, PADDING } from "../world/contract.ts";
import { type ModelRequest, SUMMARY } from "../world/model.ts";
import {
  listResults,
  listStatements,
  readClaim,
  tellsOfConflict,
  tellsOfLostChange,
} from "./reading.ts";

export function checkTruth(play: Play): void {
  const { world, tasks, trace } = play;
  for (const request of world.model.requests) {
    const problem = findInvalidPart(request.body);
    if (problem) trace.fail("truth/invalid-request", `line ${request.at}: ${problem}`);
    if (request.text.includes(CUT_VALUE)) trace.fail("truth/value-cut", `line ${request.at}`);
    const row = tasks.known.get(request.task);
    if (row === undefined || request.move.content.startsWith(SUMMARY)) continue;
    const isClick = hasChatAgent(play.story) && !row.input.includes("job");
    const ownParts = row.reportOf ?? [restorePadding(row.input)];
    if (!isClick && !ownParts.every((part) => request.text.includes(part)))
      trace.fail("truth/own-message-missing", `line ${request.at}`);
    const steered = [...tasks.known.values()].find(({ steeredBy }) => steeredBy === row.task);
    if (
      steered &&
      !steered.reportOf &&
      isWhole(request) &&
      !request.text.includes(restorePadding(steered.input))
    )
      trace.fail("truth/steered-message-missing", `line ${request.at}`);
    for (const payment of world.bank.ledger)
      if (payment.at < request.at && !payment.traits.readOnly) checkPayment(play, request, payment);
  }
}

/** The list of tasks has only the beginning of a large message. */
const restorePadding = (input: string): string => input.replace(/ <.*/s, PADDING.message);

const isWhole = ({ text }: ModelRequest): boolean =>
  !text.includes(SUMMARY) && !text.includes("not shown");

function findInvalidPart(body: WireRequest): string | undefined {
  const { messages } = body;
  const ids = messages.flatMap((message) => message.tool_calls ?? []).map(({ id }) => id);
  if (new Set(ids).size < ids.length) return "two calls have one id";
  if (messages.some((one) => one.role !== "tool" && !one.content && !one.tool_calls))
    return "a message is empty";
  if (messages.at(-1)?.role === "assistant") return "it ends with an answer";
  return refusalOf(body)?.message;
}

function checkPayment(play: Play, request: ModelRequest, payment: Payment): void {
  const { trace, world } = play;
  const { tool } = payment.call;
  const where = `line ${request.at}, ${payment.receipt} of ${tool}`;
  // A step keeps the view of its first start, so it need not know what has happened since.
  const viewAt = findEarliestView(play, request) + 1;
  const isOwed = isOwedTo(play, request, payment);
  const hasStood = stands(payment, viewAt) && stands(payment, request.at);
  if (isOwed && hasStood && !request.text.includes(tool)) trace.fail("truth/payment-untold", where);

  // Notes don't tell equal calls apart.
  const calls = world.model.requests
    .filter(({ at, move }) => at < request.at && !move.fault)
    .flatMap(({ move }) => move.calls ?? []);
  const isOnlyCall = calls.filter((call) => call.function.name === tool).length === 1;
  if (!isOnlyCall || world.bank.listPayments(tool).filter(({ at }) => at < request.at).length > 1)
    return;
  const statement = listStatements(request, tool).at(-1) ?? "";
  const claim = readClaim(statement);
  const detail = `${where}: ${statement.slice(0, 200)}`;
  if (claim === "undone" && stands(payment, request.at)) trace.fail("truth/told-as-undone", detail);
  if (claim === "not made" && isOwed && hasStood) trace.fail("truth/told-as-not-made", detail);
  if (claim === "done" && isOwed && payment.undos.some(({ at }) => at < viewAt))
    trace.fail("truth/told-as-done", detail);
}

/** A moment before the first start of the request's step. */
function findEarliestView({ world, tasks }: Play, { task, step, at }: ModelRequest): Moment {
  const own = world.model.requests.filter((one) => one.task === task && one.at < at);
  const responses = own.filter((one) => one.step < step).map((one) => one.at);
  // A step begins after the calls of the step before it.
  const payments = world.bank.ledger.filter(({ call }) => call.task === task && call.step < step);
  return Math.max(tasks.notBegunAt.get(task) ?? 0, ...responses, ...payments.map((one) => one.at));
}

/** By "What a model knows of earlier calls" in docs/agents/tools.md, and by docs/connect/users.md. */
function isOwedTo(play: Play, request: ModelRequest, { call, user }: Payment): boolean {
  const { tasks, story } = play;
  if (request.agent === "scribe" || request.agent === "writer") return false;
  if (call.task === request.task) return true;
  if (hasChatAgent(story)) return false;
  const reader = tasks.known.get(request.task);
  const chain = tasks.listChain(call.task);
  if (reader?.calledBy || (story.isGuarded && chain.length > 1 && user !== request.user))
    return false;
  const payer = chain.at(-1);
  if (payer === undefined || reader === undefined) return false;
  // A background task gets no messages, and its report has only its answer.
  const isInBackground = ({ conversation }: TaskRow): boolean =>
    [...tasks.known.values()].some((row) => row.startedBy && row.conversation === conversation);
  if (isInBackground(payer) || isInBackground(reader)) return false;
  return hasVersions(story.channel) || payer.conversation === reader.conversation;
}

export async function checkFacts(play: Play, conversation: string): Promise<void> {
  const { world, tasks, trace } = play;
  const { verified, facts, events } = await play.client.conversation(conversation, {
    verify: true,
  });
  if (!verified) trace.fail("truth/transcript-broken", conversation);
  const cart = (facts["cart"] ?? []) as readonly string[];
  // The hand-written step shows its model no history, so the note can only be in the transcript.
  const told = [...world.model.requests, ...(play.story.place === "generate" ? events : [])];
  const isTold = (fact: string): boolean => told.some((one) => tellsOfLostChange(one, fact));
  const mayLackItems = isTold("cart");
  checkOrderOfChanges(play, facts, isTold);
  const results = world.model.requests.flatMap((request) => listResults(world.model, request));
  checkConflicts(play, results);
  for (const payment of world.bank.ledger.filter(({ traits }) => traits.setsFacts)) {
    const { receipt, traits, tries } = payment;
    // With `once`, the tool sets its facts only in the task whose try has ended. The others get its result.
    const call =
      (traits.once && tries.findLast(({ isAnswered }) => isAnswered)?.call) || payment.call;
    if (!stands(payment) && facts[call.tool] === receipt)
      trace.fail("truth/fact-of-undone-call", receipt);
    const row = tasks.known.get(call.task);
    const isCommitted =
      row?.conversation === conversation && keepsWork(row) && !play.isInEnsemble(row.task);
    const hasReturned =
      !payment.isConfirmedByHand &&
      results.some((result) => result.call === call && result.text.includes(receipt));
    if (!stands(payment) || !isCommitted || !hasReturned) continue;
    if (facts[call.tool] === undefined) trace.fail("truth/fact-lost", receipt);
    else if (!cart.includes(receipt) && !mayLackItems)
      trace.fail("truth/change-of-fact-lost", receipt);
  }
}

/** Only another task causes a conflict. */
function checkConflicts({ world, trace }: Play, results: ReturnType<typeof listResults>): void {
  const tries = world.bank.ledger.flatMap((payment) => payment.tries);
  for (const { call } of results.filter((result) => tellsOfConflict(result.text))) {
    if (tries.every((one) => one.call.task === call.task))
      trace.fail("truth/needless-conflict", call.id);
  }
}

/** The facts must be what the cart's payments give one after the other. */
function checkOrderOfChanges(
  { story, trace }: Play,
  facts: Readonly<Record<string, unknown>>,
  isTold: (fact: string) => boolean,
): void {
  const cart = (facts["cart"] ?? []) as readonly string[];
  const inOrder = {
    count: cart.length || undefined,
    newest: cart.length === 0 ? undefined : cart.slice(-1),
    // A round of two calls leaves this fact as it was, so it keeps what another message has set.
    ...(!isTold("cart") && { isOdd: cart.length % 2 === 1 || undefined }),
  };
  for (const [name, value] of Object.entries(inOrder))
    if (!isDeepStrictEqual(facts[name], value))
      trace.fail("truth/fact-out-of-order", `${name} in ${JSON.stringify(facts)}`);

  // Only a wait lets another message, or another call, pass a call that has read the facts.
  const isOneMessage = story.actions.filter((action) => "job" in action).length === 1;
  const waitsInTool = Object.values(story.tools).some(({ kind }) => kind === "workflow");
  const isRunAgain = story.actions.some((action) => ["regenerate", "type"].includes(action.do));
  const isUndone = Object.values(story.tools).some(({ undo }) => undo);
  if (isTold("cart") && isOneMessage && !waitsInTool && !isRunAgain && !isUndone)
    trace.fail("truth/needless-loss", "cart");
}
