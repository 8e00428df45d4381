/**
 * Keeps the partial answer that a user saw before pressing Stop, so that the chat and the next
 * model still have it. Streamed text is not in the log. So whoever stops a task first fetches the
 * text from its worker, and records it with `NoteShown`.
 */
import type {
  CommandResult,
  ConversationMessage,
  NoteShown,
  TranscriptEvent,
} from "@triad/protocol";
import type { TaskRecord } from "../../records/records.ts";
import { type Application, ok } from "../../store/application.ts";

export function noteShown(app: Application, { task: id, step, text }: NoteShown): CommandResult {
  const task = app.tx.task(id);
  const by = task?.step?.members[0]?.agent;
  if (task?.step?.n !== step || by == null) return { outcome: "ended", task: id };
  app.putTask({ ...task, shown: { step, by, text } });
  return { ...ok, task: id };
}

/**
 * The partial answer, as a field for the event that ends the task. It is empty if the step was
 * committed meanwhile, because the conversation then has the whole text.
 */
export function buildStoppedAnswer({
  shown,
  steps,
}: TaskRecord): Pick<TranscriptEvent, "messages"> {
  if (shown === undefined || shown.step <= steps) return {};
  const message: ConversationMessage = {
    role: "assistant",
    by: shown.by,
    isStopped: true,
    parts: [{ type: "text", text: shown.text }],
  };
  return { messages: JSON.stringify([message]) };
}
