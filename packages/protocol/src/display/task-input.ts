/** Shows a task's input to people. */

interface TaskInput {
  readonly input: string;
  readonly reportOf?: readonly string[] | undefined;
  readonly startedBy?: unknown;
}

/** The input of a report or a background task gets a label, so that nobody takes it for the user's words. */
export function labelInput({ input, reportOf, startedBy }: TaskInput): string {
  if (reportOf !== undefined) return `[report] ${input}`;
  return startedBy === undefined ? input : `[background] ${input}`;
}
