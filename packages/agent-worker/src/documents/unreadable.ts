/** The error for a file that can't be converted, for example because it has a password. */

/** A file that is whole, but can't be read. The message follows the word "because". */
export class Unreadable extends Error {
  override readonly name = "Unreadable";
}

/** Follows the word "because". @param install the command that installs the packages */
export const describeMissingPackages = (install: string): string =>
  `Triad needs optional packages for such files: ${install}`;
