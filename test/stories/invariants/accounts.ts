/**
 * Accounts: usage equals the provider's count, and budgets hold. There is no internal error, and
 * no 5xx, which people/requests.ts checks.
 */
import type { Play } from "../play.ts";
import { findDisruption } from "../script/story.ts";
import { keepsWork } from "../task-list.ts";
import { AGENTS, TOKENS_PER_RESPONSE } from "../world/contract.ts";
import type { ModelRequest } from "../world/model.ts";
import { tellsOfChangedChatAgent } from "./reading.ts";

const INTERNAL_ERROR =
  /"level":(50|60|"error"|"fatal")|TRIAD_INTERNAL|TRIAD_EFFECT_MISMATCH|Cannot read prop/;

/** `checkOutcomes` judges whether a chat agent's code has really changed. */
export const listInternalErrors = (log: string): readonly string[] =>
  log.split("\n").filter((line) => INTERNAL_ERROR.test(line) && !tellsOfChangedChatAgent(line));

/** A response that was asked for again may have been lost with its worker. */
const countDistinct = (requests: readonly ModelRequest[]): number =>
  new Set(requests.map(({ task, step, agent, move }) => [task, step, agent, move.content].join()))
    .size;

export async function checkAccounts(play: Play): Promise<void> {
  const { world, tasks, trace, client } = play;
  const answered = world.model.requests.filter(({ answeredAt }) => answeredAt !== undefined);
  // A cancellation, or the end of an ensemble, may cut off a response on its way.
  const lastBeforeCancellation = [...tasks.seenCancelledAt].map(([task, at]) =>
    answered.findLast((request) => request.task === task && request.at <= at),
  );
  const received = answered.filter(
    (request) =>
      !lastBeforeCancellation.includes(request) &&
      !play.isInEnsemble(request.task) &&
      tasks.listChain(request.task).every((row) => keepsWork(row) || row.status === "failed"),
  );
  // A crash may have cut off a response, and the model may answer the same request differently.
  const wasSentAgain = ({ task, step, agent, text, at }: ModelRequest): boolean =>
    findDisruption(play.story) !== undefined &&
    world.model.requests.some(
      (one) =>
        one.at > at &&
        one.task === task &&
        one.step === step &&
        one.agent === agent &&
        one.text === text,
    );
  const countedMin = countDistinct(received.filter((request) => !wasSentAgain(request)));
  const counted = Math.floor((await client.usage()).total.tokensOut / TOKENS_PER_RESPONSE);
  if (counted > answered.length || counted < countedMin)
    trace.fail(
      "accounts/usage-differs",
      `Triad counts ${counted} responses, the provider ${answered.length}`,
    );

  for (const [task, { budget }] of play.messages) {
    if (budget === undefined || play.wasRetried(task)) continue;
    const paid = answered.filter((request) => tasks.findRoot(request.task) === task);
    // A call that has begun may exceed the budget. So each task or member may have one too many.
    const slack = new Set(paid.map((request) => request.task + request.agent)).size;
    if (countDistinct(paid) > budget + slack)
      trace.fail("accounts/budget-overrun", `${paid.length} responses for ${budget}`);
    const all = answered.filter((request) => tasks.findRequest(request.task) === task);
    const askers = new Set(all.map((request) => request.task + request.agent));
    const isRetried = all.some((request) => play.wasRetried(request.task));
    if (countDistinct(all) > budget + askers.size && !isRetried)
      trace.fail("accounts/budget-overrun", `${all.length} responses with background tasks`);
  }
  // The view of a task that broke off is the most likely one to cause a 5xx.
  for (const { task, status } of tasks.rows) if (status !== "completed") await client.task(task);
  await checkExport(play);
  await checkBills(play);
}

/** A chat agent bills each answer that has cost something once, however the answer ends. */
async function checkBills({ story, world, tasks, client, trace }: Play): Promise<void> {
  if (story.place !== "chatTool") return;
  for (const { task } of tasks.rows.filter((row) => tasks.findRoot(row.task) === row.task)) {
    const keys = new Set(world.bills.filter((bill) => bill.task === task).map(({ key }) => key));
    if (keys.size > 1) trace.fail("accounts/billed-twice", trace.name(task));
    if (
      keys.size > 0 ||
      !world.model.requests.some((one) => one.task === task && one.agent === AGENTS.chat)
    )
      continue;
    const { usage } = await client.task(task);
    if ((usage?.tokensOut ?? 0) >= TOKENS_PER_RESPONSE)
      trace.fail("accounts/not-billed", trace.name(task));
  }
}

/** The export of chats has each token of their tasks once, whatever was retried, edited or undone. */
async function checkExport({ client, trace }: Play): Promise<void> {
  const messageTasks = new Set<string>();
  const costs = new Map<string, number>();
  for await (const line of client.chats.export()) {
    if (line.type === "message") messageTasks.add(line.task);
    if (line.type === "cost") costs.set(line.id, line.tokensOut);
  }
  const exported = [...costs.values()].reduce((sum, tokens) => sum + tokens, 0);
  let used = 0;
  for (const task of messageTasks) used += (await client.task(task)).usage?.tokensOut ?? 0;
  if (exported !== used)
    trace.fail("accounts/export-differs", `the export has ${exported} tokens, its tasks ${used}`);
}
