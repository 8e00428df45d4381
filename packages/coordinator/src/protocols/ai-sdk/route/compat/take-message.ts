/**
 * Finds or opens the task for a message of `client.streamChat`, in teams with `defaults` before "0.8".
 * The model reads Triad's copy of the history, and only the messages that this copy lacks are
 * imported from the route. ../take-message.ts has the current rules.
 */
import { planRegeneration } from "../../../chats/regenerated.ts";
import type { RouteMessage, RouteResult } from "../route-message.ts";
import { compareHistory, importMissingMessages } from "./route-history.ts";

export async function takeWithTriadHistory(message: RouteMessage): Promise<RouteResult> {
  const { ports, chat, asked: request } = message;
  const match = await compareHistory(ports, chat, request.messages);
  const earlierResult = await message.findEarlierResult(match);
  if (earlierResult !== undefined) return earlierResult;

  // A new message with another history begins its own branch, and leaves waiting tasks alone.
  const mayDropWaits =
    match.repeated !== undefined && !match.isEdit && !message.repeatsHeadWithWork(match);
  if (mayDropWaits && (await message.endDroppedWaits())) return "startOver";

  const { task, notice } = planRegeneration(ports.state, match.repeated ? [match.repeated] : []);
  if (task !== undefined) return message.showEarlierAnswer(match, task, notice);

  const history = await importMissingMessages(ports, chat, match.lacking);
  // A message can answer a question only if no other message has come between the two.
  const answered = match.lacking.length === 0 ? await message.answerOpenQuestion(match) : undefined;
  if (answered !== undefined) return answered;
  await message.declineOpenCalls(match);
  return message.openTask(match, { history }, notice);
}
