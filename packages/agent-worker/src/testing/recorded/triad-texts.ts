/**
 * Removes the text that Triad itself adds to a request, such as its notes to the model. That text
 * may change with each release, and a recorded answer must still be found. If you reword a note
 * that appears in a tool's result, add the new form here, and keep the old one.
 */
import { type Json, parsedJson } from "@triad/protocol";

const NOTE = /<triad>(.*?)<\/triad>/gs;
/**
 * These notes are kept, because they decide what is asked: the order to write a summary, and what
 * an agent has said.
 */
const MEANINGFUL = /^Sum up|^(?!triad )\S+ said: .*/s;
const IN_RESULTS = [
  /^A person was asked\. There is no answer.*/s,
  /^\[(?:This call |The state of this call).*\]$/s,
  /A person changed the arguments\. The tool was called with .*?\}\.(?=\s|$)/gs,
  /The outcome is unknown\. The call [^:]*: /g,
  /This call has run\. A parallel call has changed the same facts.*/g,
  /The same call has already been made in this task.*/g,
  /This was sent as a retry of the earlier equal call, .*? no additional one\./g,
  /This call had the idempotency key of the earlier equal call\. .*? count as one\./g,
  /A writing request of this call has succeeded before the error, [^.]*\./g,
  /^\[Earlier rounds \(\d+\) are no longer shown\..*\]$/gm,
  /^\[triad\]: .*(?:\n- .*)*/gm,
  // Up to release 0.7.0, a subagent and a judge did not always get this note.
  /^triad: Earlier messages of the conversation \S+ are left out\.$/gm,
  /… \[(?:only )?the beginning of \d+ bytes(?: is shown)?\]/g,
  /(?<=…) \[\d+ more characters are not shown\]/g,
  /"earlier(?:Messages|ToolCalls)NotShown": ?\d+,\s*/g,
];
const OWN_ID = /\b[tc]-[0-9a-z]{26}\b/g;

function cleanText(text: string): string {
  const withoutNotes = text.replace(NOTE, (_note, words) => MEANINGFUL.exec(words)?.[0] ?? "");
  return IN_RESULTS.reduce((rest, words) => rest.replace(words, ""), withoutNotes)
    .replace(OWN_ID, "")
    .replace(/\n{2,}/g, "\n")
    .trim();
}

/** A message or a part that was only a note. */
function isEmptied(item: Json): boolean {
  const { type, text, role, content } = Object(item);
  return (type === "text" && text === "") || (role === "user" && content?.length === 0);
}

/** @param value messages, results, or a text that may have them as JSON */
export function removeTriadTexts(value: Json): Json {
  if (typeof value === "string") {
    const messages = value.startsWith("[{") ? parsedJson(value) : undefined;
    return messages === undefined ? cleanText(value) : removeTriadTexts(messages);
  }
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(removeTriadTexts).filter((item) => !isEmptied(item));
  const fields = Object.entries(value).map(([name, field]) => [name, removeTriadTexts(field)]);
  return unwrapResult(Object.fromEntries(fields));
}

/**
 * Undoes the wrapping for a note, which turns a result into `{ note, result }` and a text into
 * JSON.
 */
function unwrapResult(fields: Readonly<Record<string, Json>>): Json {
  const { note, result, type, value } = fields;
  if (note === "" && result !== undefined && Object.keys(fields).length === 2) return result;
  return type === "json" && typeof value === "string" ? { ...fields, type: "text" } : fields;
}
