/** What a model is told with a tool's result, if the call did not go as it had asked. */
import type { Json } from "@triad/protocol";

export interface CallChanges {
  /** The arguments that a person has set. */
  changedInput?: Json;
  /** The result is that of an earlier call. */
  isReused?: true;
}

const REUSED =
  "The same call has already been made in this task, so it was not made again. This is its earlier result.";

/** A model that does not learn of a change reports what it had asked for. */
export function describeChanges({ changedInput, isReused }: CallChanges): string | undefined {
  if (changedInput === undefined) return isReused && REUSED;
  const changed = `A person changed the arguments. The tool was called with ${JSON.stringify(changedInput)}.`;
  return isReused ? `${changed} ${REUSED}` : changed;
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
