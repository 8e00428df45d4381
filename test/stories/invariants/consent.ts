/**
 * Consent: each payment that needs an approval has its own yes, and what was paid is what the person
 * saw. A question takes one answer, and none from a user who has not seen it.
 */
import { type Play, USER } from "../play.ts";
import { keepsWork, type Question } from "../task-list.ts";
import { isAtPosition, type Payment, readPosition, stands, type Try } from "../world/bank.ts";

export function checkConsent(play: Play): void {
  checkTerms(play);
  const unused = new Set(play.consents);
  const replaced = new Set<Payment>();
  for (const attempt of listTriesThatNeedConsent(play)) {
    const { call, at } = attempt;
    const given = [...unused].filter((consent) => consent.at < at);
    const mayBeTyped = play.story.tools[call.tool]?.approval !== "staff";
    const consent =
      given.find(({ tool }) => tool === call.tool) ??
      given.find(({ tool }) => tool === undefined && mayBeTyped);
    const undone = listUndoneEquals(play, attempt).find((payment) => !replaced.has(payment));
    if (consent !== undefined) unused.delete(consent);
    else if (undone !== undefined) replaced.add(undone);
    else play.trace.fail("consent/paid-without-yes", `${call.tool} in line ${at}`);
  }
}

/**
 * In a retried step, a new response may ask for an undone call under another id. Its yes still counts,
 * unless the call was also made again under its old id.
 */
function listUndoneEquals(play: Play, { call, at }: Try): readonly Payment[] {
  if (!play.wasRetried(call.task)) return [];
  const payments = play.world.bank.listPayments(call.tool);
  return payments.filter(
    (payment) =>
      payment.call.task === call.task &&
      payment.call.step === call.step &&
      payment.call !== call &&
      payment.undos.some((undo) => undo.at < at) &&
      payments.findLast((other) => other.call === payment.call) === payment,
  );
}

/** Each call pays a price, or with arguments, to which somebody has said yes. */
function checkTerms(play: Play): void {
  const { world, agreedTerms, trace } = play;
  const unused = new Set(agreedTerms);
  const replaced = new Set<Payment>();
  const checked = new Set<string>();
  for (const { call, terms, at, receipt } of world.bank.ledger) {
    // A repeat of the call with a new key needs no new yes.
    if (terms === undefined || checked.has(`${call.id} ${terms}`)) continue;
    checked.add(`${call.id} ${terms}`);
    // A yes from before the order's round was for another order.
    const from = world.orderedAt.get(call.order) ?? 0;
    const given = [...unused].filter((one) => from <= one.at && one.at < at);
    const agreed =
      given.find((one) => one.tool === call.tool && one.terms === terms) ??
      given.find((one) => one.tool === undefined);
    const undone = listUndoneEquals(play, { call, at }).find(
      (payment) => payment.terms === terms && !replaced.has(payment),
    );
    if (agreed !== undefined) unused.delete(agreed);
    else if (undone !== undefined) replaced.add(undone);
    else trace.fail("consent/paid-other-than-seen", `${terms}, ${receipt}`);
  }
}

/** Call this after a message from a user who could see none of these questions. */
export async function checkUnseenQuestions(
  { client, trace }: Play,
  questions: readonly Question[],
): Promise<void> {
  for (const { row, step, member, n } of questions) {
    const { effects = [] } = await client.step(row.task, step);
    const effect = effects.find((one) => one.member === member && one.n === n && !one.inCheck);
    if (effect?.answeredBy === USER && effect.output === "yes")
      trace.fail("consent/unseen-question-answered", trace.name(row.task));
  }
}

/** The first try of each call, and each further one that the tool's options don't allow. */
function listTriesThatNeedConsent({ world, story }: Play): readonly Try[] {
  const tries = world.bank.ledger.flatMap((payment) => payment.tries).sort((a, b) => a.at - b.at);
  return tries.filter((attempt) => {
    const { approval, onDoubt, readOnly } = story.tools[attempt.call.tool]!;
    const mayRepeat = onDoubt || readOnly;
    const isFirst = tries.find(({ call }) => call === attempt.call) === attempt;
    if (approval === undefined) return false;
    return isFirst || !(mayRepeat || replacesUndonePayment(world.bank.ledger, attempt));
  });
}

/** A retried task repeats an undone call with the yes that it had. Only one of the two stands. */
function replacesUndonePayment(ledger: readonly Payment[], attempt: Try): boolean {
  return ledger
    .filter(({ tries }) => tries.some(({ call, at }) => call === attempt.call && at < attempt.at))
    .every(
      ({ tries, undos }) => !tries.includes(attempt) && undos.some(({ at }) => at < attempt.at),
    );
}

/**
 * An approval names the equal calls that have run for this user in the conversation. The other calls
 * of its tool are among its recent calls.
 */
export function checkApproval(
  { world, tasks, trace }: Play,
  { tool, row, earlierCalls, recentCalls }: Question,
): void {
  if (tool === undefined || earlierCalls !== undefined) return;
  const conversation = tasks.listChain(row.task).at(-1)?.conversation;
  const position = readPosition(JSON.stringify(tool.arguments));
  for (const payment of world.bank.listPayments(tool.name)) {
    if (!isAtPosition(payment, position) && recentCalls !== undefined) continue;
    if (payment.traits.readOnly || payment.traits.kind === "mcp" || payment.user !== row.user)
      continue;
    const chain = tasks.listChain(payment.call.task);
    if (stands(payment) && chain.every(keepsWork) && chain.at(-1)?.conversation === conversation)
      trace.fail("consent/earlier-call-hidden", payment.receipt);
  }
}
