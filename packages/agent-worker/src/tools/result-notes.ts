/**
 * Writes the note that a model gets with a tool's result if the call did not run as the model had
 * asked, for example because a person has edited the arguments.
 */
import type { Json } from "@triad/protocol";
import type { KeyNote } from "@triad/protocol/internal";

export interface CallChanges {
  /** The arguments that a person has set. */
  changedInput?: Json;
  /** The result is that of an earlier call. */
  isReused?: true;
  keyNotes?: readonly KeyNote[];
  /** A parallel call has changed these facts too, and one change is lost. */
  lostFacts?: readonly string[];
}

const REUSED =
  "The same call has already been made in this task, so it was not made again. This is its earlier result.";

const KEY_NOTES: Readonly<Record<KeyNote, string>> = {
  shared:
    "This was sent as a retry of the earlier equal call, so the two count as one. It has made no additional one.",
  mayBeShared:
    "This call had the idempotency key of the earlier equal call. If the service checks that key, the two count as one.",
  written:
    "A writing request of this call has succeeded before the error, so that part has happened.",
};

/** Without this note, a model would tell the user that the call ran as it had asked. */
export function describeChanges(
  { changedInput, isReused, keyNotes = [], lostFacts }: CallChanges,
  end: "returned" | "threw" = "returned",
): string | undefined {
  const sentences: string[] = [];
  if (changedInput !== undefined)
    sentences.push(
      `A person changed the arguments. The tool was called with ${JSON.stringify(changedInput)}.`,
    );
  if (isReused) sentences.push(REUSED);
  if (keyNotes.includes("shared")) sentences.push(KEY_NOTES.shared);
  else if (keyNotes.includes("mayBeShared")) sentences.push(KEY_NOTES.mayBeShared);
  if (keyNotes.includes("written") && end === "threw") sentences.push(KEY_NOTES.written);
  if (lostFacts !== undefined)
    sentences.push(
      `This call has run. A parallel call has changed the same facts, and the changes could not be joined. Only the change of the later call is kept: ${lostFacts.join(", ")}.`,
    );
  return sentences.length === 0 ? undefined : sentences.join(" ");
}

/** The callbacks by which a call reports its changes. */
export function collectChanges(changes: CallChanges): {
  onChanged(input: Json): void;
  onReused(): void;
  onKeyNotes(notes: readonly KeyNote[]): void;
  onFactsLost(names: readonly string[]): void;
} {
  return {
    onChanged(input) {
      changes.changedInput = input;
    },
    onReused() {
      changes.isReused = true;
    },
    onKeyNotes(notes) {
      changes.keyNotes = [...new Set([...(changes.keyNotes ?? []), ...notes])];
    },
    onFactsLost(names) {
      changes.lostFacts = names;
    },
  };
}

/** Adds the note to a result in the form that `toModelOutput` returns. */
export function addNote(output: unknown, note: string | undefined): unknown {
  if (
    note === undefined ||
    typeof output !== "object" ||
    output === null ||
    !("type" in output && "value" in output)
  )
    return output;
  const { type, value } = output;
  if (type === "content" && Array.isArray(value))
    return { ...output, value: [{ type: "text", text: note }, ...value] };
  return {
    ...output,
    value: typeof value === "string" ? `${note}\n${value}` : { note, result: value },
  };
}
