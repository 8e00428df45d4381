/** What the author of a valid team may not expect. Said when the team starts. */
import { type Described, withoutTexts } from "@triad/protocol/meaning";

const NAMES_SHOWN = 10;

export function teamWarnings({ agents }: { readonly agents: readonly Described[] }): readonly string[] {
  const names = withoutTexts(agents).map(({ name }) => name);
  if (names.length === 0) return [];
  const listed = names.slice(0, NAMES_SHOWN).join(", ") + (names.length > NAMES_SHOWN ? ` and ${names.length - NAMES_SHOWN} more` : "");
  return [
    `these agents have no \`examples\`, so the router gives them no bare texts: ${listed}. ` +
      "They are reached by name or by skills. To let one get texts, give it `examples`",
  ];
}
