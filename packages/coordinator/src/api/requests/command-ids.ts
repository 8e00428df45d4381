/** Checks the ids that a caller has put into a command. */
import { type Command, isId, limits, nameIn, TriadError } from "@triad/protocol";

/** @throws TriadError TRIAD_BAD_REQUEST */
export function checkIds(command: Command): void {
  const { task, conversation, schedule, key }: Readonly<Record<string, unknown>> = { ...command };
  const isNew = command.type === "OpenTask" || command.type === "AddSchedule";
  // In a new task or schedule, `key` is an idempotency key and not an id, so it is skipped.
  for (const id of [task, conversation, schedule, isNew ? undefined : key]) {
    if (typeof id !== "string" || !nameIn(id).includes("@")) continue;
    if (!isId(id))
      throw new TriadError(
        "TRIAD_BAD_REQUEST",
        `A name with @ has letters, digits and ._:~+-, and at most ${limits.ID_LENGTH_MAX} characters.`,
      );
  }
}
