/**
 * Finds or opens the task for a message of `client.streamChat`. The route's messages are the history:
 * the model reads them as the route has passed them (plan-shape.ts).
 */
import { planRegeneration } from "../../chats/regenerated.ts";
import { findRoutePosition } from "./known-messages.ts";
import type { RouteMessage, RouteResult } from "./route-message.ts";

const NOT_LAST_WARNING =
  "the last message is known, so its answer is shown again and no model reads the message before it; a new message must come last";

export async function takeWithRouteHistory(message: RouteMessage): Promise<RouteResult> {
  const { ports, chat, asked: request } = message;
  const match = await findRoutePosition(ports, chat, request.messages);
  const earlierResult = await message.findEarlierResult(match);
  if (earlierResult !== undefined) return earlierResult;

  // An edit cancels the task that it replaces anyway. A repeated message whose task has used tools
  // gets that task's answer again. In both cases, waiting tasks are left alone here.
  const mayDropWaits = !match.isEdit && !message.repeatsHeadWithWork(match);
  if (mayDropWaits && (await message.endDroppedWaits())) return "startOver";

  const { task, notice } = planRegeneration(ports.state, match.repeated ? [match.repeated] : []);
  if (task !== undefined) {
    const result = await message.showEarlierAnswer(match, task, notice);
    const skipsNewMessage = request.messages.at(-2)?.role === "user" && !match.known.at(-2);
    return skipsNewMessage ? { ...result, warnings: [NOT_LAST_WARNING] } : result;
  }

  if (match.isNext) {
    const answered = await message.answerOpenQuestion(match);
    if (answered !== undefined) return answered;
    await message.declineOpenCalls(match);
  }
  return message.openTask(match, notice);
}
