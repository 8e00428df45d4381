/** Truth: a fact of a user has the value of the last call that set it, in whichever conversation. */
import type { TaskRow } from "triad/client";
import type { Play } from "../play.ts";
import { keepsWork } from "../task-list.ts";
import { type Payment, stands } from "../world/bank.ts";
import { USER_FACT, USER_LIST } from "../world/contract.ts";
import { listResults, tellsOfLostChange } from "./reading.ts";

export async function checkUserFacts(play: Play): Promise<void> {
  const { story, world, client } = play;
  if (!story.isGuarded) return;
  const setters = world.bank.ledger.filter(({ traits }) => traits.isPrivate);
  for (const [user, payments] of Map.groupBy(setters, (payment) => payment.user!)) {
    const { facts } = await client.users.get(user);
    const value = JSON.stringify(facts[USER_FACT] ?? null);
    checkValue(play, payments, value);
    checkList(play, payments, (facts[USER_LIST]?.value ?? []) as readonly string[]);
  }
}

/** Conversations and subagents append to one list, and none of them overwrites another's item. */
function checkList(play: Play, payments: readonly Payment[], list: readonly string[]): void {
  if (play.world.model.requests.some((request) => tellsOfLostChange(request, USER_LIST))) return;
  for (const payment of payments.filter(({ traits }) => traits.setsFacts))
    if (hasSetFact(play, payment) && !list.includes(payment.receipt))
      play.trace.fail("truth/change-of-user-fact-lost", payment.receipt);
}

function checkValue(play: Play, payments: readonly Payment[], value: string): void {
  const { trace } = play;
  const setter = payments.find(({ receipt }) => value.includes(receipt));
  if (setter !== undefined && !stands(setter)) trace.fail("truth/user-fact-of-undone-call", value);
  const overwritten = payments.find(
    (other) => hasSetFact(play, other) && (setter === undefined || isBefore(play, setter, other)),
  );
  if (overwritten !== undefined)
    trace.fail("truth/user-fact-outdated", `${value} in place of ${overwritten.receipt}`);
}

/** The tool has returned to its model, and nothing has taken back its task's work. */
function hasSetFact(play: Play, payment: Payment): boolean {
  const { call, receipt, isConfirmedByHand } = payment;
  const { model } = play.world;
  const hasReturned = model.requests
    .flatMap((request) => listResults(model, request))
    .some((result) => result.call === call && result.text.includes(`${receipt} secret`));
  const isKept = play.tasks.listChain(call.task).every(keepsWork) && !play.isInEnsemble(call.task);
  return (
    hasReturned &&
    !isConfirmedByHand &&
    stands(payment) &&
    isKept &&
    !hasUndoneSibling(play, payment) &&
    !hasOthersAnswer(play, call.task)
  );
}

/** A fact that an undone parallel call has changed too gets its value from before the round. */
const hasUndoneSibling = ({ world }: Play, { call }: Payment): boolean =>
  world.bank.ledger.some(
    (other) =>
      other.traits.isPrivate &&
      other.call.task === call.task &&
      other.call.step === call.step &&
      !stands(other),
  );

/**
 * By docs/connect/users.md, a task changes no user fact after an answer of another member of
 * its conversation. The staff becomes a member with its first answer in the chat.
 */
function hasOthersAnswer({ staffAnswers, tasks }: Play, task: string): boolean {
  const findRoot = (id: string): TaskRow | undefined => tasks.listChain(id).at(-1);
  const root = findRoot(task);
  const answers = staffAnswers.filter(
    ({ row }) => findRoot(row.task)?.conversation === root?.conversation,
  );
  const joined = answers.findIndex(({ question }) => question?.includes("question-for-inChat"));
  return joined >= 0 && answers.slice(joined).some(({ row }) => findRoot(row.task) === root);
}

/** All was quiet between the two, so the first tool had ended. A workflow may end after a wait. */
const isBefore = ({ quietMoments }: Play, first: Payment, second: Payment): boolean =>
  first.traits.kind !== "workflow" &&
  quietMoments.some((quiet) => first.tries.at(-1)!.at <= quiet && quiet < second.at);
