/**
 * Shortens a list of names for a message. A request may contain hundreds, and other coordinators
 * reject answers that are too long.
 */
const NAMES_SHOWN = 8;

export function formatNames(names: readonly string[]): string {
  const more = names.length - NAMES_SHOWN;
  return names.slice(0, NAMES_SHOWN).join(", ") + (more > 0 ? ` and ${more} more` : "");
}
