/**
 * Once: an order that the script wants once is paid once. A call has one key. So has its repeat after
 * a lost response, and an equal `once` call.
 */
import type { Play } from "../play.ts";
import { isDoneByCode, type Traits } from "../script/story.ts";
import { type Payment, stands, type Try } from "../world/bank.ts";

const lacksKey = ({ kind, ignoresKey }: Traits): boolean => kind === "mcp" || ignoresKey === true;

export function checkOnce(play: Play): void {
  for (const payment of play.world.bank.ledger) checkPayment(play, payment);
  if (play.world.overlaps > 0)
    play.trace.fail("once/repeat-beside-running-call", `${play.world.overlaps} times`);
}

/** Equal orders may swap their keys, so the bank counts for each tool and user. */
export function checkOrders({ world, trace }: Play): void {
  const withKey = world.bank.ledger.filter(
    ({ traits }) => !traits.readOnly && !lacksKey(traits) && traits.onDoubt !== "repeat",
  );
  for (const [name, payments] of Map.groupBy(
    withKey,
    ({ call, user }) => `${call.tool} of ${user}`,
  )) {
    const orders = new Set(payments.flatMap(({ tries }) => tries).map(({ call }) => call.order));
    if (payments.filter((payment) => stands(payment)).length > orders.size)
      trace.fail("once/order-paid-twice", name);
  }
}

/** A payment with "ask" that got no receipt leads to a question, however its task has ended. */
export function checkLostReceipts({ story, world, doubts, trace }: Play): void {
  for (const payment of world.bank.ledger) {
    const { call, task, traits, tries, receipt } = payment;
    if (
      traits.onDoubt !== "ask" ||
      traits.readOnly ||
      !stands(payment) ||
      tries.some(({ isAnswered }) => isAnswered)
    )
      continue;
    // By docs/agents/pay-once.md, a NonRetryableError proves to the code that the call has failed.
    if (traits.givesUp && isDoneByCode(story)) continue;
    if (!doubts.some(({ row, name }) => row.task === task && name.includes(call.tool)))
      trace.fail("once/nobody-asked", receipt);
  }
}

function checkPayment({ story, world, tasks, trace }: Play, payment: Payment): void {
  const { call, traits, tries, receipt } = payment;
  if (tries.some((other) => other.call.tool !== call.tool || other.call.user !== call.user))
    trace.fail("once/key-of-another-call", receipt);
  if (traits.readOnly || traits.onDoubt === "repeat") return;

  const earlier = world.bank.listPayments(call.tool).filter(({ at }) => at < payment.at);
  const standing = earlier.filter((other) => stands(other, payment.at));
  // A payment whose response was lost belongs to the last call that has taken over its key.
  const findHolder = (other: Payment): Try => other.tries.findLast(({ at }) => at < payment.at)!;
  // The undo of that call may have begun, and then the first call needs a new key.
  const isUndoneByHolder = (other: Payment): boolean =>
    !stands(other) && findHolder(other).call.task !== call.task;
  if (standing.some((other) => other.call === call && !isUndoneByHolder(other)))
    trace.fail("once/call-paid-twice", receipt);
  const root = tasks.findRoot(call.task);
  const holders = standing.map(findHolder);
  if (traits.once && holders.some((holder) => tasks.findRoot(holder.call.task) === root))
    trace.fail("once/equal-call-paid", receipt);

  if (traits.onDoubt === "ask" || lacksKey(traits)) {
    if (new Set(tries.map((one) => one.call)).size < tries.length)
      trace.fail("once/repeated-without-asking", receipt);
    return;
  }
  // The code of a job puts each call's position into its input, so these calls are not equal.
  if (isDoneByCode(story) && traits.kind === "workflow") return;
  // The key stays until one of the equal calls has a result.
  const hasResult = earlier.some((other) => other.tries.some(({ isAnswered }) => isAnswered));
  // Of several parallel repeats, only one takes the key.
  const isRepeat = standing.some(
    (other) =>
      other.call.task === call.task && other.tries.every((one) => one.call.step < call.step),
  );
  if (isRepeat && !hasResult) trace.fail("once/repeat-has-new-key", receipt);
}
