/** Once: a call has one key. So has its repeat after a lost response, and an equal `once` call. */
import type { Play } from "../play.ts";
import { type Payment, stands } from "../world/bank.ts";

export function checkOnce(play: Play): void {
  for (const payment of play.world.bank.ledger) checkPayment(play, payment);
}

function checkPayment({ world, tasks, trace }: Play, payment: Payment): void {
  const { call, traits, tries, receipt } = payment;
  if (tries.some((other) => other.call.tool !== call.tool))
    trace.fail("once/key-of-another-call", receipt);
  if (traits.readOnly || traits.onDoubt === "repeat") return;

  const earlier = world.bank.listPayments(call.tool).filter(({ at }) => at < payment.at);
  const standing = earlier.filter((other) => stands(other, payment.at));
  if (standing.some((other) => other.call === call)) trace.fail("once/call-paid-twice", receipt);
  const root = tasks.findRoot(call.task);
  if (traits.once && standing.some((other) => tasks.findRoot(other.call.task) === root))
    trace.fail("once/equal-call-paid", receipt);

  if (traits.onDoubt === "ask" || traits.kind === "mcp") {
    if (tries.length > 1) trace.fail("once/repeated-without-asking", receipt);
    return;
  }
  // The key stays until one of the equal calls has a result.
  const hasResult = earlier.some((other) => other.tries.some(({ isAnswered }) => isAnswered));
  // Of several parallel repeats, only one takes the key.
  const isRepeat = standing.some(
    (other) =>
      other.call.task === call.task && other.tries.every((one) => one.call.step < call.step),
  );
  if (isRepeat && !hasResult) trace.fail("once/repeat-has-new-key", receipt);
}
