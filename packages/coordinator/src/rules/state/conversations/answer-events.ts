/**
 * Writes an answer that came as a message into its conversation. It is recorded together with its
 * question, because "four" alone means nothing to a later reader.
 */
import { type Heard, limits } from "@triad/protocol";
import type { AnswerMessage, EffectRecord } from "../records/effect-records.ts";
import type { Application } from "../store/application.ts";
import type { JournalAddress } from "../store/journal.ts";

/** Each answer takes two events, and all must fit the message that sends a step to its worker. */
const ANSWERS_KEPT = limits.DISPATCH_EVENTS_MAX / 2;

export function appendAnswer(
  app: Application,
  { task, step, member }: JournalAddress,
  question: EffectRecord,
  { followedTask, ...sent }: AnswerMessage & Pick<Heard, "text" | "body">,
): void {
  const asker = app.tx.task(followedTask);
  const conversation = asker && app.tx.conversation(asker.conversation);
  if (asker === undefined || conversation === undefined) return;
  const eventFields = { type: "observed", task, step, facts: {} } as const;
  const withQuestion = app.append(conversation, {
    ...eventFields,
    by: app.tx.task(task)?.step?.members[member]?.agent ?? "",
    text: question.question ?? "",
    ...(question.questionBody && { body: question.questionBody }),
  });
  app.putConversation(app.append(withQuestion, { ...eventFields, by: "user", ...sent }));
  app.putTask({
    ...asker,
    answered: [...(asker.answered ?? []), withQuestion.events].slice(-ANSWERS_KEPT),
  });
}
