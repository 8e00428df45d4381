/** The errors for a value above its limit. */
import { TriadError } from "../errors.ts";
import { VALUE_BYTES_MAX } from "../limits.ts";

export const FACTS_ADVICE: string =
  'Keep large data in a file, and its id in a fact: `facts.rows = (await turn.file(JSON.stringify(rows), "rows.json", { attach: false })).id` (docs/agents/sizes.md)';

/**
 * @param what the beginning of a sentence
 * @throws TriadError TRIAD_BODY_TOO_LARGE
 */
export function checkValueSize(what: string, bytes: number): void {
  if (bytes <= VALUE_BYTES_MAX) return;
  throw new TriadError(
    "TRIAD_BODY_TOO_LARGE",
    `${what} ${bytes} bytes; at most ${VALUE_BYTES_MAX} are allowed. Send more as a file.`,
    { bytes, bytesMax: VALUE_BYTES_MAX },
  );
}
