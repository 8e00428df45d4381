/**
 * Stores the text that earlier responses of a task have sent, so that a client of the Responses API
 * does not get it twice.
 *
 * For example, a response says "I found order 7." and then asks for an approval. After the user's
 * answer, the step is replayed and emits that sentence again. Such repeats are usually recognized
 * from the chat history in the request (chats/without-repetition.ts). A request with
 * `previous_response_id` has no history, so this file supplies one.
 *
 * The texts have no table of their own. They use the one that deduplicates requests, which is a
 * replicated map from a digest to tasks, with an optional string (`shown`) for each. The command
 * `NoteRequest` writes an entry, `state.request` reads it, and it is deleted with its task.
 */
import { encodeCanonical, limits } from "@triad/protocol";
import type { AdapterPorts } from "../adapter-ports.ts";
import type { PlainChatMessage } from "../chats/chat-request.ts";
import { listAnswerIds } from "../parts/questions.ts";

/**
 * The key of one response's text. A task has one more response after each answered question.
 * @param answerCount how many of the task's questions were answered before this response
 */
const computeResponseKey = ({ sha256 }: AdapterPorts, task: string, answerCount: number): string =>
  sha256(encodeCanonical(["response", task, answerCount]));

/**
 * Stores the text of a response that ends with a question. Call this before the client learns that
 * the response is complete, so that its next request finds the text.
 * @param texts the response's messages before the question
 */
export async function storeResponseText(
  ports: AdapterPorts,
  task: string,
  answerCount: number,
  texts: readonly string[],
): Promise<void> {
  const sentText = texts.join("\n\n").slice(0, limits.SHOWN_LENGTH_MAX).toWellFormed();
  if (sentText === "") return;
  await ports.commands.write({
    type: "NoteRequest",
    digest: computeResponseKey(ports, task, answerCount),
    task,
    // This flag marks a request whose client has disconnected, which does not apply here.
    isLeft: false,
    shown: sentText,
  });
}

/** Returns the task's input and its responses so far as chat messages. `by` is a message's role. */
export function readEarlierResponses(
  ports: AdapterPorts,
  task: string,
): readonly PlainChatMessage[] {
  const { state, reads } = ports;
  const responseCount = listAnswerIds(state, reads.found(task)).length + 1;
  const texts = Array.from(
    { length: responseCount },
    (_, answerCount) =>
      state.request(computeResponseKey(ports, task, answerCount))?.tasks.at(-1)?.shown ?? "",
  );
  return [
    { by: "user", text: state.input(task)?.input ?? "" },
    ...texts.map((text) => ({ by: "assistant", text })),
  ];
}
