/** Shows a fact's value as text, never as markup: strings unchanged, everything else as JSON. */
import type { Json } from "@triad/protocol/words";
import { useState } from "preact/hooks";
import { whole } from "../../format.ts";

/**
 * A fact may have up to 256 KiB. Longer values are cut here until the reader asks for all of it.
 */
const SHOWN_LENGTH = 400;

const textOf = (value: Json): string => (typeof value === "string" ? value : JSON.stringify(value));

export function JsonValue({ value }: { readonly value: Json | undefined }) {
  const [isWhole, setIsWhole] = useState(false);
  if (value === undefined) return <span class="quiet">not set</span>;
  if (value === null) return <span class="quiet">removed</span>;
  const text = textOf(value);
  if (isWhole || text.length <= SHOWN_LENGTH)
    return (
      <span class="json-value" dir="auto">
        {text}
      </span>
    );
  return (
    <span class="json-value" dir="auto">
      {text.slice(0, SHOWN_LENGTH)}…{" "}
      <button type="button" onClick={() => setIsWhole(true)}>
        Show all {whole(text.length)} characters
      </button>
    </span>
  );
}
