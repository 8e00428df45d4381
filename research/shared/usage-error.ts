/**
 * Wrong usage of a demo: an invalid flag, or missing data. The program exits with 2 and prints the
 * message.
 */
export class UsageError extends Error {
  override readonly name: string = "UsageError";
}
