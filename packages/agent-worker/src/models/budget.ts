/**
 * Keeps model calls within the budgets of their task and their tenant. A running request is never
 * cut off, because its cost is known only at its end.
 *
 * Both checks run inside the call's effect, so that their result is recorded. It depends on which
 * parallel calls have ended so far, and a replay must take the same path.
 */
import { type Dispatch, TriadError } from "@triad/protocol";
import { computeTokenCost, isFree } from "../authoring/models/price.ts";
import { COMMAND_BYTES } from "../command-bytes.ts";
import { toRefusalError } from "../effects/journal/effect-outcome.ts";
import { duringModelWait, runningModelCall } from "../effects/journal/hand-over.ts";
import { pauseStep } from "../effects/timeouts/pause-step.ts";
import type { EffectRecorder } from "../ports.ts";
import { estimateTokens } from "./call-meter.ts";
import type { ModelPorts } from "./model-ports.ts";

/** What is reserved for the output of a request that sets no maximum. */
const RESERVED_OUTPUT_TOKENS = 32_000;
const WAIT_MS_MIN = 20;
const WAIT_MS_MAX = 1_000;

export const hasBudget = ({ budgetLeftUsd, hasTenantBudget }: Dispatch): boolean =>
  budgetLeftUsd !== undefined || hasTenantBudget === true;

/** A call may begin while anything is left, so the smallest amount allows exactly one. */
export function computeBudgetLeft(
  { budgetLeftUsd, hasLastCall }: Dispatch,
  spentUsd: number,
): number | undefined {
  if (budgetLeftUsd === undefined) return undefined;
  return (hasLastCall ? Number.MIN_VALUE : budgetLeftUsd) - spentUsd;
}

/** Coordinators of 1.1.0, which may run below level 11, don't know the command. */
export function createReserver(
  dispatch: Dispatch,
  recorder: EffectRecorder,
): ModelPorts["reserve"] {
  if (!hasBudget(dispatch) || (dispatch.level ?? 0) < 11) return undefined;
  return (n, usd) => {
    // A step that was kept in memory has a later fence by now.
    const { task, step, member, fence } = dispatch;
    return recorder.record(
      { type: "ReserveCost", task, step, member, fence, n, usd },
      COMMAND_BYTES,
    );
  };
}

const createSpentError = (): TriadError =>
  new TriadError(
    "TRIAD_BUDGET_EXCEEDED",
    "the task's budget is spent, so the model was not called",
    { leftUsd: 0 },
  );

/**
 * A model whose price is 0 is always allowed.
 * @throws TriadError TRIAD_PRICE_MISSING, TRIAD_BUDGET_EXCEEDED
 */
export function checkBudget(model: string, ports: ModelPorts): void {
  const { budgetLeftUsd, price, effects } = ports;
  if (ports.hasBudget && price === undefined) {
    const message = `${model} has no \`price\`, so it is not called under a budget; declare its price, or a price of 0 if it is free`;
    throw new TriadError("TRIAD_PRICE_MISSING", message, { model });
  }
  const leftUsd = effects.log?.isBudgetSpent === true ? 0 : budgetLeftUsd();
  if (leftUsd !== undefined && leftUsd <= 0 && !isFree(price)) throw createSpentError();
}

/**
 * Waits until the cluster has reserved the most that the request can cost. If the tenant's budget is
 * spent, the step leaves its worker, and resumes when there is money again.
 * @throws TriadError TRIAD_BUDGET_EXCEEDED
 */
export async function reserveCost(
  request: { readonly content: unknown; readonly outputTokensMax: number | undefined },
  ports: ModelPorts,
): Promise<void> {
  const { reserve, price } = ports;
  const call = runningModelCall.getStore();
  if (reserve === undefined || call === undefined || isFree(price)) return;
  const { content, outputTokensMax: tokensOut = RESERVED_OUTPUT_TOKENS } = request;
  const usd = computeTokenCost({ tokensIn: estimateTokens(content), tokensOut }, price);

  for (let waitMs = WAIT_MS_MIN; ; waitMs = Math.min(2 * waitMs, WAIT_MS_MAX)) {
    const reply = await reserve(call.n, usd);
    const { outcome, code } = reply;
    ports.signal().throwIfAborted();
    if (outcome === "ok") return;
    if (outcome !== "refused")
      throw new TriadError("TRIAD_CANCELLED", "the cluster ended the step before a model call");
    if (code === "TRIAD_BUDGET_EXCEEDED") throw createSpentError();
    if (code === "TRIAD_SPACE_LIMIT") {
      ports.handOver();
      // A call that a replay could not resume without loss is still made.
      return call.handOver.holds(call.n) ? call.handOver.hold(call.n) : undefined;
    }
    if (code !== "TRIAD_OVERLOADED") throw toRefusalError(reply);
    // The test kit must not skip this wait, because it is for calls that really run.
    await duringModelWait(pauseStep(waitMs, { ...ports, sleep: undefined }));
  }
}
