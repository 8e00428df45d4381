/** Shows a task's input to people. */
import { describeAddress } from "../tasks/actors.ts";

interface TaskInput {
  readonly input: string;
  readonly reportOf?: readonly string[] | undefined;
  readonly startedBy?: unknown;
  readonly actor?: Readonly<Record<"name" | "key", string>> | undefined;
  readonly timer?: string | undefined;
}

/**
 * The input of a report, a background task, a timer or an actor gets a label, so that nobody takes it
 * for the user's words.
 */
export function labelInput({ input, reportOf, startedBy, actor, timer }: TaskInput): string {
  if (reportOf !== undefined) return `[report] ${input}`;
  if (actor !== undefined) return `[${describeAddress(actor)}] ${input}`;
  if (timer !== undefined) return `[timer] ${input}`;
  return startedBy === undefined ? input : `[background] ${input}`;
}
