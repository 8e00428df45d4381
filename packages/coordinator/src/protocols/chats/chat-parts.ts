/**
 * Produces the parts that one chat request streams: an optional notice for the user, and then the
 * task's parts, without questions for reviewers and without text that the chat already shows. The
 * questions of background tasks come last.
 */
import type { AnyPart } from "@triad/protocol";
import { NO_USAGE } from "../../rules/state/store/usage.ts";
import { hideReviewerQuestions } from "../parts/reviewer-questions.ts";
import { followTaskParts, type PartPorts } from "../parts/task-parts.ts";
import type { UiDetail } from "../parts/ui-parts.ts";
import { withBackgroundQuestions } from "./background-parts.ts";
import type { PlainChatMessage } from "./chat-request.ts";
import type { ChatTask } from "./chats.ts";
import { isTaskInput } from "./sent-text.ts";
import { listSeenTexts, withoutRepetition } from "./without-repetition.ts";

/** The notice gets its own step before the first one, so that a failed attempt can't retract it. */
export function* createNoticeParts(notice: string | undefined): Generator<AnyPart> {
  if (notice === undefined) return;
  yield { type: "text", step: 0, text: `${notice}\n\n` };
  yield { type: "stepEnd", step: 0, outcome: "handoff", usage: NO_USAGE };
}

/** @param chatMessages the chat as the client shows it */
export async function* followChatParts(
  ports: PartPorts,
  taken: ChatTask & { readonly continued?: unknown },
  chatMessages: readonly PlainChatMessage[],
  signal: AbortSignal,
  page?: UiDetail,
): AsyncGenerator<AnyPart, void> {
  const { task, answered, notice } = taken;
  yield* createNoticeParts(notice);
  const all = hideReviewerQuestions(followTaskParts(task, ports, signal, page));
  const parts =
    answered === undefined
      ? all
      : withoutRepetition(
          all,
          answered,
          listSeenTexts(chatMessages, (text) => isTaskInput(ports.state, task, text)),
        );
  // A click continues the message that has the question. Any other answer was typed.
  const typed = taken.continued === undefined ? [answered] : [];
  yield* withBackgroundQuestions(ports, parts, { task, isChatUi: page !== undefined, typed });
}
