/** Shows the facts that an event or a call has changed, as a row of chips. */
import type { FactsDelta } from "@triad/protocol/words";
import { JsonValue } from "../values/json-value.tsx";

export function FactChips({
  of: facts,
  label,
}: {
  readonly of: FactsDelta;
  readonly label: string;
}) {
  if (Object.keys(facts).length === 0) return null;
  return (
    <ul class="fact-chips" aria-label={label}>
      {Object.entries(facts).map(([name, value]) => (
        <li key={name}>
          <span class="fact-name">{name}</span> <JsonValue value={value} />
        </li>
      ))}
    </ul>
  );
}
