/**
 * A mutant is a small, wrong change of real source code. If a suite passes with it, the suite does
 * not test what it claims. The change is applied when the file is loaded in a separate process. The
 * file on disk stays the same.
 */

export interface Mutant {
  readonly name: string;
  /** Path of the source file, relative to the repository's root. */
  readonly file: string;
  /**
   * Must occur exactly once in the file. A mutant that no longer fits must be an error, or it would
   * seem to be killed.
   */
  readonly find: string;
  readonly replace: string;
}

export type MutationOutcome =
  | { readonly ok: true; readonly source: string }
  | { readonly ok: false; readonly reason: string };

export function mutate(source: string, mutant: Mutant): MutationOutcome {
  const first = source.indexOf(mutant.find);
  if (first < 0) return { ok: false, reason: `"${mutant.find}" does not occur in ${mutant.file}` };
  if (source.indexOf(mutant.find, first + 1) >= 0)
    return { ok: false, reason: `"${mutant.find}" occurs more than once in ${mutant.file}` };
  if (mutant.find === mutant.replace)
    return { ok: false, reason: "the replacement changes nothing" };
  return {
    ok: true,
    source: source.slice(0, first) + mutant.replace + source.slice(first + mutant.find.length),
  };
}

/**
 * Exit codes of a process that runs a suite with a mutant. Any other code means that the run itself
 * failed.
 */
export const EXIT_SURVIVED = 0;
export const EXIT_KILLED = 3;
export const EXIT_NOT_APPLIED = 4;
