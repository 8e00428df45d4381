/**
 * Charges costs that no recorded result carries. For example, a model answers after its task was
 * cancelled. The provider bills that call, so the worker reports it with `CallPaid`. It counts for
 * the task, for the tasks that called it, and for its tenant (`space`).
 */
import { type CallPaid, type CommandResult, modelName, modelOf } from "@triad/protocol";
import { noteChatChange } from "../features/chats/chat-store.ts";
import { type Application, ok } from "../store/application.ts";
import { putJournal, readJournal } from "../store/journal.ts";
import { chargeTask, NO_USAGE, refundTask, sumUsage } from "../store/usage.ts";
import { chargeBudgets } from "./budget.ts";
import { addCalledUsage } from "./called-usage.ts";
import { addUsageOfUnrecorded } from "./usage-sums.ts";

/**
 * How many report ids are kept to detect duplicates. A worker repeats a report only until it gets a
 * reply.
 */
const REPORTS_KEPT = 256;

export function applyCallPaid(app: Application, command: CallPaid): CommandResult {
  const { tx } = app;
  const { step, member, fence, usage } = command;
  const task = tx.task(command.task);
  // Without the task, a repeated report could not be told from a new one.
  if (task === undefined) return { outcome: "ended", task: command.task };
  const effect =
    command.effect === undefined ? undefined : tx.effect(task.id, step, member, command.effect);
  const journal = readJournal(tx, command);
  const { reported = [] } = journal;
  const reportId = `${fence} ${command.n}`;
  // The report is a duplicate, or the model's answer was recorded after all and only the reply to
  // the worker was lost.
  if (reported.includes(reportId) || (effect?.fence === fence && effect.outcome !== null))
    return { outcome: "duplicate", task: task.id };
  putJournal(app, command, { ...journal, reported: [...reported, reportId].slice(-REPORTS_KEPT) });
  // A `blame` reports no new call. It makes failed tries, which were reported earlier, count
  // against the budget.
  if (command.kind === "blame") {
    chargeBudgets(app, task.id, usage.costUsd);
    app.putTask({ ...chargeTask(task, usage), usage: task.usage ?? NO_USAGE });
    return { ...ok, task: task.id };
  }
  const open = [task.step, task.failedStep].find((one) => one?.n === step);
  const agent = open?.members[member]?.agent ?? tx.step(task.id, step)?.agent ?? null;
  // A model's label may begin with its server and "#", which the sums leave out.
  const model = command.model?.replace(/^.*#/s, "") ?? modelName(effect?.input) ?? "";
  addUsageOfUnrecorded(app, { agent }, model, command);
  addCalledUsage(app, task.id, command.model ?? modelOf(effect?.input) ?? "", usage);
  // The estimated cost of an unanswered call is not taken from the budget. A silent model would use
  // up the money that its fallback model needs.
  const isEstimate = command.effect === undefined && !command.isAnswered;
  if (!isEstimate) chargeBudgets(app, task.id, usage.costUsd);
  app.putTask(
    isEstimate
      ? { ...task, usage: sumUsage(task.usage ?? NO_USAGE, usage) }
      : chargeTask(task, usage),
  );
  chargeCallers(app, task.id);
  noteChatChange(app, task);
  return { ...ok, task: task.id };
}

/**
 * Charges the caller of an ended task for the usage that it has not paid yet. If the caller has
 * ended too, this continues with its own caller.
 */
export function chargeCallers(app: Application, id: string): void {
  const { tx } = app;
  const called = tx.task(id);
  const caller = called?.parent === undefined ? undefined : tx.task(called.parent.task);
  if (
    called?.parent === undefined ||
    called.phase !== "ended" ||
    called.usage === undefined ||
    caller === undefined
  )
    return;
  const { parent, usage } = called;
  const { paid = NO_USAGE } = parent;
  if (
    paid.tokensIn === usage.tokensIn &&
    paid.tokensOut === usage.tokensOut &&
    paid.costUsd === usage.costUsd
  )
    return;
  app.putTask({ ...called, parent: { ...parent, paid: usage } });
  app.putTask(chargeTask(refundTask(caller, paid), usage));
  chargeCallers(app, caller.id);
}
