/**
 * When a user types the answer to a question, the chat UI begins another assistant message for the
 * same task. For a chat whose history the browser keeps, this file records which assistant message
 * is the latest, so that a reload resumes that one and not an earlier one.
 */
import { encodeCanonical } from "@triad/protocol";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";
import { listOpenAsked, listQuestions } from "../../chats/asked-before.ts";
import type { ChatTask } from "../../chats/chats.ts";
import type { AnswerMessage } from "../chunks/answer-message.ts";
import { createMark } from "../chunks/ui-ids.ts";

/** These two limits keep the record within its size limit, even if JSON escapes every character. */
const COMPLAINT_LENGTH_MAX = 800;
const OPEN_QUESTIONS_MAX = 16;

const hashAnswer = ({ sha256 }: AdapterPorts, question: string): string =>
  sha256(encodeCanonical(["useChat typed", question]));

const hashLatestMessage = ({ sha256 }: AdapterPorts, task: string): string =>
  sha256(encodeCanonical(["useChat latest", task]));

/**
 * Records the assistant message that answers this request, and returns its mark (ui-ids.ts).
 * @param position the typed message's position in the chat, which tells apart several rejected answers
 *   to one question
 */
export async function noteTypedAnswer(
  ports: AdapterPorts,
  { task, answered, complaint }: ChatTask,
  position: number,
): Promise<string> {
  if (answered === undefined) return "";
  const fits = complaint === undefined;
  const digest = hashAnswer(ports, fits ? answered : `${answered} ${position}`);
  const record = fits ? undefined : ports.state.task(task);
  const open = record === undefined ? [] : listOpenAsked(ports.state, record);
  const message: AnswerMessage = {
    task,
    answered,
    mark: createMark(digest),
    complaint: complaint?.slice(0, COMPLAINT_LENGTH_MAX),
    laterAnswers: [answered, ...open.slice(0, OPEN_QUESTIONS_MAX).map(({ id }) => id)],
    rejectedAt: fits ? undefined : ports.state.meta().at,
  };
  await ports.commands.write({
    type: "NoteRequest",
    task,
    isLeft: false,
    digest: hashLatestMessage(ports, task),
    shown: JSON.stringify(message),
  });
  return message.mark;
}

export function findLatestMessage(ports: AdapterPorts, task: TaskRecord): AnswerMessage {
  const { state } = ports;
  const shown = state.request(hashLatestMessage(ports, task.id))?.tasks.at(-1)?.shown;
  if (shown !== undefined) return JSON.parse(shown) as AnswerMessage;
  // Releases up to 0.7.0 stored a note for each answered question instead.
  for (const [{ id }] of listQuestions(state, task)) {
    const digest = hashAnswer(ports, id);
    if (state.request(digest) !== undefined)
      return { task: task.id, answered: id, mark: createMark(digest) };
  }
  return { task: task.id, mark: "" };
}
