/** Checks the ids that a caller has put into a command, before a process that can't read them gets it. */
import { type Command, isId, limits, nameIn, TriadError } from "@triad/protocol";
import { needsLevel } from "../../rules/released/older-levels.ts";

const ADDRESSES_LEVEL = 3;

/**
 * @param workersLevel the highest level that all running workers support
 * @throws TriadError TRIAD_BAD_REQUEST, TRIAD_NOT_AVAILABLE
 */
export function checkIds(command: Command, level: number, workersLevel: () => number): void {
  const { task, conversation, schedule, key }: Readonly<Record<string, unknown>> = { ...command };
  const isNew = command.type === "OpenTask" || command.type === "AddSchedule";
  // The key of a new task is its idempotency key.
  for (const id of [task, conversation, schedule, isNew ? undefined : key]) {
    if (typeof id !== "string" || !nameIn(id).includes("@")) continue;
    if (!isId(id))
      throw new TriadError(
        "TRIAD_BAD_REQUEST",
        `A name with @ has letters, digits and ._:~+-, and at most ${limits.ID_LENGTH_MAX} characters.`,
      );
    needsLevel(ADDRESSES_LEVEL, level, "Names with @ can be used");
    if (isNew && workersLevel() < ADDRESSES_LEVEL)
      throw new TriadError("TRIAD_NOT_AVAILABLE", "Names with @ can be used once every worker of the cluster runs this version.");
  }
}
