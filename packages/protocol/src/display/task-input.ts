/** Shows a task's input to people. */

interface TaskInput {
  readonly input: string;
  readonly reportOf?: readonly string[] | undefined;
}

/** The input of a report gets a label, so that nobody takes it for the user's words. */
export const labelInput = ({ input, reportOf }: TaskInput): string =>
  reportOf === undefined ? input : `[report] ${input}`;
