/**
 * Truth: a request is valid, has its task's message, and tells the true state of each payment. The
 * facts agree with the ledger.
 */
import { refusalOf } from "../../../packages/testkit/src/provider-rules.ts";
import type { Play } from "../play.ts";
import { hasVersions } from "../script/story.ts";
import { keepsWork } from "../task-list.ts";
import type { Moment } from "../trace.ts";
import { type Payment, stands } from "../world/bank.ts";
import type { WireRequest } from "../world/chat-completions.ts";
import { type ModelRequest, SUMMARY } from "../world/model.ts";
import { listResults, listStatements, readClaim, tellsOfLostChange } from "./reading.ts";

export function checkTruth(play: Play): void {
  const { world, tasks, trace } = play;
  for (const request of world.model.requests) {
    const problem = findInvalidPart(request.body);
    if (problem) trace.fail("truth/invalid-request", `line ${request.at}: ${problem}`);
    const row = tasks.known.get(request.task);
    if (row === undefined || request.move.mayBeReduced || request.move.content.startsWith(SUMMARY))
      continue;
    if (!request.text.includes(row.input))
      trace.fail("truth/own-message-missing", `line ${request.at}`);
    const steered = [...tasks.known.values()].find(({ steeredBy }) => steeredBy === row.task);
    if (steered && isWhole(request) && !request.text.includes(steered.input))
      trace.fail("truth/steered-message-missing", `line ${request.at}`);
    for (const payment of world.bank.ledger)
      if (payment.at < request.at && !payment.traits.readOnly) checkPayment(play, request, payment);
  }
}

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
  if (isOwed && hasStood && !isCutShort(play, request) && !request.text.includes(tool))
    trace.fail("truth/payment-untold", where);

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

/**
 * Whether the request gets no summary, and says that old messages are missing. A member of an
 * ensemble gets none. Nor does a user who came after it was made, if it covers another's secrets.
 */
function isCutShort(play: Play, { task, text, user }: ModelRequest): boolean {
  if (!text.includes("Earlier messages are not shown")) return false;
  const { requests } = play.world.model;
  const beforeUser = requests.slice(
    0,
    requests.findIndex((one) => one.user === user),
  );
  const hasPrivateSummary = beforeUser.some(
    ({ move }) => move.content.startsWith(SUMMARY) && move.content.includes("secret-of-"),
  );
  return hasPrivateSummary || play.isInEnsemble(task);
}

/** A moment before the first start of the request's step. */
function findEarliestView({ world, tasks }: Play, { task, step, at }: ModelRequest): Moment {
  const own = world.model.requests.filter((one) => one.task === task && one.at < at);
  const responses = own.filter((one) => one.step < step).map((one) => one.at);
  // A step begins after the calls of the step before it.
  const payments = world.bank.ledger.filter(({ call }) => call.task === task && call.step < step);
  return Math.max(tasks.notBegunAt.get(task) ?? 0, ...responses, ...payments.map((one) => one.at));
}

/** By "What a model knows of earlier calls" in docs/tools.md, and by docs/owners.md. */
function isOwedTo(play: Play, request: ModelRequest, { call, user }: Payment): boolean {
  const { tasks, story } = play;
  if (request.agent === "scribe" || request.agent === "writer") return false;
  if (call.task === request.task) return true;
  const reader = tasks.known.get(request.task);
  const chain = tasks.listChain(call.task);
  if (reader?.calledBy || (story.isGuarded && chain.length > 1 && user !== request.user))
    return false;
  const payer = chain.at(-1);
  if (payer === undefined || reader === undefined) return false;
  // A task in an old version of a chat learns only of the versions that begin after its message.
  const isEarlierInChat = hasVersions(story.channel) && payer.openedAt < reader.openedAt;
  return isEarlierInChat || payer.conversation === reader.conversation;
}

export async function checkFacts(play: Play, conversation: string): Promise<void> {
  const { world, tasks, trace } = play;
  const { verified, facts, events } = await play.client.conversation(conversation, {
    verify: true,
  });
  if (!verified) trace.fail("truth/transcript-broken", conversation);
  const cart = (facts["cart"] ?? []) as readonly string[];
  // The hand-written step shows its model no history, so the note can only be in the transcript.
  const told = [...world.model.requests, ...(play.story.isHandWritten ? events : [])];
  const mayLackItems =
    !play.defaults.mergesFacts || told.some((one) => tellsOfLostChange(one, "cart"));
  const results = world.model.requests.flatMap((request) => listResults(world.model, request));
  for (const payment of world.bank.ledger.filter(({ traits }) => traits.setsFacts)) {
    const { call, receipt } = payment;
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
