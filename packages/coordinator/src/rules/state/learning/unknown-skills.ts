/**
 * Reports requested skills that the team does not have, together with those that it has, so that a
 * typing mistake is easy to see.
 */

import type { Requirements } from "@triad/protocol";
import { formatNames } from "../format-names.ts";
import { sortedKeys } from "../sorted-fields.ts";

const KNOWN_MAX = 64;

export interface UnknownSkills {
  readonly message: string;
  readonly details: { readonly known: string[] };
}

export function findUnknownSkills(
  requires: Requirements | null | undefined,
  skills: readonly string[],
): UnknownSkills | undefined {
  const unknown = sortedKeys(requires ?? {}).filter((skill) => !skills.includes(skill));
  if (unknown.length === 0) return undefined;
  const has = skills.length === 0 ? "none" : formatNames(skills);
  return {
    message: `unknown skill: ${formatNames(unknown)}; the team has ${has}`,
    details: { known: skills.slice(0, KNOWN_MAX) },
  };
}
