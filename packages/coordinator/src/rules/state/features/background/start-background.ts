/**
 * Lets a step start a task that it does not wait for. That task has no `parent`, so it is listed,
 * asks people, is retried and sends webhooks like a user's task. Its owner is the outermost task of
 * the step that has started it.
 *
 * - S1: The owner lists each start with its keys. A repeated command finds that entry, even after the
 *   started task was removed.
 * - S2: A request and all that follows from it share one budget (budget.ts), and one limit of starts.
 */
import { type CommandResult, ERRORS, isErrorCode, type OpenTask } from "@triad/protocol";
import { START_KEYS_MAX, type StartBackground } from "@triad/protocol/internal";
import { storeSpentTotal } from "../../accounts/budget.ts";
import { checkSpaceLimits } from "../../accounts/spaces.ts";
import { getPinnedView } from "../../conversations/pinned-view.ts";
import type { StartRecord } from "../../records/background-records.ts";
import type { TaskRecord } from "../../records/records.ts";
import { type Application, ok, refuseCommand } from "../../store/application.ts";
import { findRootTask, listCallChain, listOrigins } from "../../store/callers.ts";
import type { StateReader } from "../../store/state-reader.ts";
import type { OwnedStep } from "../../tasks/execution/step-owner.ts";
import { checkAdmission } from "../../tasks/lifecycle/admission.ts";
import { addTask } from "../../tasks/lifecycle/open-task.ts";
import { shareCallerContext } from "../../tasks/subagents/call-context.ts";
import { copyRuntimeContext, deriveId, inheritOrder } from "./background-order.ts";
import { resumeIfUndone } from "./cancel-background.ts";

/** It stops agents that start each other for ever, and bounds the work of one cancellation. */
export const STARTS_MAX = 100;

export function startBackground(
  app: Application,
  step: OwnedStep,
  command: StartBackground,
): CommandResult {
  const { tx } = app;
  const { task: caller } = step;
  const owner = findRootTask(tx, caller);
  const earlierTask = findEarlierStart(app, owner, command.keys);
  if (earlierTask !== undefined) {
    resumeIfUndone(app, caller, earlierTask);
    return { ...ok, task: earlierTask };
  }

  const record = createStartRecord(tx, step, command);
  const request = listOrigins(tx, owner).at(-1) ?? owner;
  const [name = ""] = command.keys;
  const { files } = tx.input(caller.id) ?? {};
  const order: OpenTask = {
    ...inheritOrder(app, caller),
    ...command.order,
    task: deriveId(app, "t", owner, name),
    conversation: deriveId(app, "c", owner, name),
    observations: [],
    ...(command.startAt !== undefined && { startAt: command.startAt }),
    ...(files && { files }),
    assign: [],
  };
  const refusal =
    checkStart(tx, owner, request, record) ??
    checkSpaceLimits(tx, order.task, app.at) ??
    checkAdmission(app, order, caller.id);
  if (refusal !== undefined) return makeFinal(refusal);

  const started = [...(owner.started ?? []), { task: order.task, keys: command.keys }];
  app.putTask({ ...owner, started });
  app.putTask({ ...(tx.task(request.id) ?? request), startCount: (request.startCount ?? 0) + 1 });
  storeSpentTotal(app, caller);
  copyRuntimeContext(app, caller, order.task);
  const view = getPinnedView(tx, caller, command.member);
  const shared = { ...order, withoutMessages: true } as const;
  const { inherit, ...context } = shareCallerContext(app, caller, command, view, shared, []);
  return addTask(app, { ...order, ...context }, { background: record }, inherit);
}

/** Returns the task of a repeated start (S1). Its entry gets the keys that are new. */
function findEarlierStart(
  app: Application,
  owner: TaskRecord,
  keys: readonly string[],
): string | undefined {
  const { started = [] } = owner;
  const [entry] = keys.flatMap((key) => started.filter((one) => one.keys.includes(key)));
  if (entry === undefined) return undefined;
  const newKeys = keys.filter((key) => !started.some((one) => one.keys.includes(key)));
  const extended = { ...entry, keys: [...entry.keys, ...newKeys].slice(0, 2 * START_KEYS_MAX) };
  app.putTask({ ...owner, started: started.map((one) => (one === entry ? extended : one)) });
  return entry.task;
}

function createStartRecord(
  tx: StateReader,
  { task: caller, member }: OwnedStep,
  { report }: StartBackground,
): StartRecord {
  const [owner = caller, subagent] = listCallChain(tx, caller).toReversed();
  // Nobody reads a subagent's conversation, so its report goes to the agent that has called it.
  const ownerStep = owner.step ?? owner.failedStep;
  const agent = ownerStep?.members[subagent?.parent?.member ?? member.member]?.agent;
  const chat = owner.chat ?? owner.background?.chat;
  return {
    kind: "started",
    caller: caller.id,
    ...(member.agent !== null && { callerAgent: member.agent }),
    owner: owner.id,
    conversation: owner.conversation,
    step: subagent?.parent?.step ?? caller.step.n,
    ...(report && { reportTo: agent ?? owner.firstAgent ?? "" }),
    ...(chat !== undefined && { chat }),
  };
}

/** @param request the task from which all others follow */
function checkStart(
  tx: StateReader,
  owner: TaskRecord,
  request: TaskRecord,
  { reportTo }: StartRecord,
): CommandResult | undefined {
  const reject = (message: string): CommandResult => refuseCommand("TRIAD_STEP_INVALID", message);
  if (owner.isTemporary) return reject("a temporary chat can't start a task that outlasts it");
  if (owner.isStaffTry) return reject("an operator's trial of a step can't start a task");
  if (reportTo !== undefined && owner.isForChatAgent)
    return reject("a chat agent can't get a `report`, because its application holds the history");
  if (reportTo !== undefined && tx.agent(reportTo)?.manifest.hasInput)
    return reject(`agent "${reportTo}" takes a typed input, so it can't get a \`report\``);
  if ((request.startCount ?? 0) < STARTS_MAX) return undefined;
  const message = `one request may start ${STARTS_MAX} tasks, including those that its background tasks and reports start`;
  return refuseCommand("TRIAD_CALLS_TOO_DEEP", message);
}

/**
 * A worker repeats a command for as long as its rejection is transient. That could be for ever here,
 * because the caller's own task counts towards the limit of its tenant.
 */
function makeFinal(refusal: CommandResult): CommandResult {
  const { code, message } = refusal;
  if (!isErrorCode(code) || !ERRORS[code].retryable) return refusal;
  return refuseCommand("TRIAD_CALL_FAILED", `${code}: ${message}`, { code });
}
