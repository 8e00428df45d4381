/** Calls an agent's `onStepEnd` and `onEnd` hooks after a round. */
import type { ConversationMessage, ModelResponse } from "@triad/protocol";
import type { ModelMessage } from "ai";
import { findOwnRounds, toLoopStep, toLoopSteps } from "./own-rounds.ts";
import type { RoundContext } from "./round-context.ts";

interface Round {
  readonly messages: readonly ConversationMessage[];
  readonly next: { readonly kind: string };
}

/** Returns the round as it is. */
export async function reportRound<const Result extends Round>(
  { agent, turn, dispatch, loadHistory }: RoundContext,
  { message, text, finishReason, usage: { tokensIn, tokensOut }, modelId }: ModelResponse,
  round: Result,
): Promise<Result> {
  if (agent.afterRound === undefined) return round;
  const spoken = round.messages.filter(({ role }) => role !== "triad");
  // A plain answer is stored only as the step's output.
  const own = spoken.length > 0 ? spoken : [{ ...message, by: agent.name }];
  const usage = {
    inputTokens: tokensIn,
    outputTokens: tokensOut,
    totalTokens: tokensIn + tokensOut,
  };
  const messages = own.map(({ role, parts }) => ({ role, content: structuredClone(parts) }));
  await agent.afterRound(turn, {
    earlier: toLoopSteps(findOwnRounds(await loadHistory(), dispatch)),
    step: { ...toLoopStep(own), text, finishReason, usage },
    response: { modelId, messages: messages as unknown as ModelMessage[] },
    isLast: round.next.kind !== "round",
  });
  return round;
}
