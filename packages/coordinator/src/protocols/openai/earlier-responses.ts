/**
 * After a question is answered, the step emits its text again, and the chat's history tells what to
 * skip (chats/without-repetition.ts). A request with `previous_response_id` has no history. So the
 * text of each response that ends with a question is recorded, and kept as long as the task.
 */
import { encodeCanonical, limits } from "@triad/protocol";
import type { AdapterPorts } from "../adapter-ports.ts";
import type { Said } from "../chats/chat-request.ts";
import { listAnswerIds } from "../parts/questions.ts";

/** @param answers how many answers the task had before the response */
const computeDigest = ({ sha256 }: AdapterPorts, task: string, answers: number): string =>
  sha256(encodeCanonical(["response", task, answers]));

/**
 * Call this before the client learns that the response is complete.
 * @param texts the response's messages before the question
 */
export async function keepResponse(
  ports: AdapterPorts,
  task: string,
  answers: number,
  texts: readonly string[],
): Promise<void> {
  const shown = texts.join("\n\n").slice(0, limits.SHOWN_LENGTH_MAX).toWellFormed();
  if (shown === "") return;
  await ports.commands.write({
    type: "NoteRequest",
    digest: computeDigest(ports, task, answers),
    task,
    isLeft: false,
    shown,
  });
}

/** The task's message and its responses so far, as a history would have them. */
export function readEarlierResponses(ports: AdapterPorts, task: string): readonly Said[] {
  const { state, reads } = ports;
  const length = listAnswerIds(state, reads.found(task)).length + 1;
  const texts = Array.from(
    { length },
    (_, answers) => state.request(computeDigest(ports, task, answers))?.tasks.at(-1)?.shown ?? "",
  );
  return [
    { by: "user", text: state.input(task)?.input ?? "" },
    ...texts.map((text) => ({ by: "assistant", text })),
  ];
}
