/**
 * Undo: the work of a failed task is undone once, by its tool or by a person who is asked to. Work
 * that a completed task relies on stays. No open question holds back the undo of another call.
 */
import type { TaskRow } from "triad/client";
import type { Play } from "../play.ts";
import { findDisruption } from "../script/story.ts";
import { isLeftByPage, keepsWork, waitsForPerson } from "../task-list.ts";
import type { Moment } from "../trace.ts";
import { type Payment, stands } from "../world/bank.ts";
import type { SimulatedModel, ToolCall } from "../world/model.ts";
import { listResults } from "./reading.ts";

export function checkUndo(play: Play): void {
  for (const payment of play.world.bank.ledger)
    if (payment.traits.undo) checkPayment(play, payment);
}

function checkPayment(play: Play, payment: Payment): void {
  const { trace } = play;
  const { receipt, undos, tries, traits, call } = payment;
  if (new Set(undos.map(({ key }) => key)).size > 1) trace.fail("undo/twice", receipt);
  if (traits.onDoubt === "ask" && undos.length > 1)
    trace.fail("undo/repeated-without-asking", receipt);
  // An undo that was cut off runs again, and so does the repeat that gets it a missing result.
  const isInRepeatedUndo = (at: Moment): boolean =>
    findDisruption(play.story) !== undefined && undos.some((undo) => undo.at > at);
  const lateTries = tries.filter((one) => !stands(payment, one.at + 1) && !one.wasOvertaken);
  if (lateTries.some(({ at }) => !isInRepeatedUndo(at)))
    trace.fail("undo/key-used-afterwards", receipt);
  // A repeat with a new key leaves the first payment behind, as its author has chosen.
  if (traits.onDoubt === "repeat") return;

  const chains = listHolders(play, payment).map((task) => listOwners(play, task));
  const isKept = (row: TaskRow): boolean =>
    keepsWork(row) || isLeftByPage(row) || isStoppedWithoutUndo(play, row);
  const isReliedOn = chains.some((chain) => chain.length > 0 && chain.every(isKept));
  // A retried task had failed first. The undo belongs to the task of the last try.
  const hadFailed = [call, tries.at(-1)?.call ?? call].some(({ task }) => play.wasRetried(task));
  if (isReliedOn && !stands(payment) && !hadFailed) trace.fail("undo/of-completed-work", receipt);

  // A task that was open at the deletion may have ended either way, unless it waited.
  const hasFailed = (row: TaskRow): boolean =>
    row.endedAt ? !keepsWork(row) : waitsForPerson(row);
  const mayBeReliedOn =
    isReliedOn || listSilentBorrowers(play, payment).some((chain) => chain.every(isKept));
  if (!mayBeReliedOn && stands(payment) && chains.every((chain) => chain.some(hasFailed)))
    trace.fail("undo/missing", receipt);
  if (chains.every((chain) => wasHeldBack(play, payment, chain)))
    trace.fail("undo/held-back", receipt);
}

/**
 * A completed ensemble stops the agents that its slower members have called, but undoes nothing.
 * The same goes for the subagents that are open when the browser leaves their task.
 */
function isStoppedWithoutUndo(play: Play, row: TaskRow): boolean {
  if (!/step that called it/.test(row.error?.message ?? "")) return false;
  const root = play.tasks.listChain(row.task).at(-1) ?? row;
  return play.isInEnsemble(row.task) || (isLeftByPage(root) && row.endedAt! >= root.endedAt!);
}

/**
 * A task and the callers whose end decides about its work. If an operator has retried only a subagent,
 * its work stays for a later retry of its caller (docs/agents/subagents.md).
 */
function listOwners({ tasks, retried }: Play, task: string): readonly TaskRow[] {
  const chain = tasks.listChain(task);
  const outermostRetried = chain.findLastIndex((row) => retried.has(row.task));
  return outermostRetried < 0 ? chain : chain.slice(0, outermostRetried + 1);
}

/** Whether its tool undid it only after the staff had undone another call of one of these tasks. */
function wasHeldBack(play: Play, payment: Payment, chain: readonly TaskRow[]): boolean {
  // The key of an undo by hand is its task, a space and its question.
  const [first] = payment.undos;
  const needsStaff =
    payment.isConfirmedByHand || payment.isUndoFixed || payment.traits.onDoubt === "ask";
  if (first === undefined || first.key.includes(" ") || needsStaff) return false;
  if (chain.some(({ task }) => play.wasRetried(task))) return false;
  return play.world.bank.ledger
    .flatMap(({ undos }) => undos)
    .some(
      ({ key, at }) =>
        at > payment.at && at < first.at && chain.some(({ task }) => key.startsWith(`${task} `)),
    );
}

/**
 * The task that has made a payment, and those that have got its result for an equal call. An earlier
 * try got no result, and has passed on its key and its undo.
 */
function listHolders(
  { world, tasks }: Play,
  { receipt, tries, call, undos, traits }: Payment,
): readonly string[] {
  // A repeat that has only asked a person has the key too. The bank sees that only at its undo by hand.
  const askingRepeat = [...tasks.known.keys()].find(
    (task) =>
      undos.some(({ key }) => key.startsWith(`${task} `)) &&
      tries.every((one) => (!one.isAnswered || traits.isSlow) && one.call.task !== task),
  );
  if (askingRepeat !== undefined) return [askingRepeat];
  const borrowers = world.model.requests
    .flatMap((request) => listResults(world.model, request))
    .filter((result) => result.call.tool === call.tool && result.text.includes(receipt));
  // The agent that takes over reads the results of that round under other ids.
  const beforeHandoff = tries.filter(
    (one) => one.isAnswered && !traits.isSlow && handsOff(world.model, one.call),
  );
  const callers = [...tries.slice(-1), ...borrowers, ...beforeHandoff].map((holder) => holder.call);
  const receivers = world.receivedByCode.filter((one) => one.receipt === receipt);
  return [...new Set([...callers, ...receivers].map(({ task }) => task))];
}

/**
 * The chains of the tasks that were stopped in the round of an equal call with `once`. They may have
 * the payment's result, although neither a model nor the code of a job has reported it.
 */
function listSilentBorrowers(
  { world, tasks }: Play,
  { call, traits }: Payment,
): readonly (readonly TaskRow[])[] {
  if (!traits.once) return [];
  const isInLastRound = ({ task, step }: ToolCall): boolean =>
    !world.model.requests.some((request) => request.task === task && request.step > step);
  const ofModels = [...world.model.calls.values()]
    .filter((one) => one.tool === call.tool && isInLastRound(one))
    .map(({ task }) => task);
  const ofCode = [...world.roundsOfCode]
    .filter(([, { tools }]) => tools.includes(call.tool))
    .map(([task]) => task);
  return [...ofModels, ...ofCode]
    .filter((task) => task !== call.task && tasks.findRoot(task) === tasks.findRoot(call.task))
    .map((task) => tasks.listChain(task))
    .filter(([row]) => row?.status === "cancelled");
}

const handsOff = ({ requests }: SimulatedModel, { id }: ToolCall): boolean =>
  requests.some(
    ({ move: { calls = [] } }) =>
      calls.some((one) => one.id === id) &&
      calls.some((one) => one.function.name.startsWith("transfer_to_")),
  );
