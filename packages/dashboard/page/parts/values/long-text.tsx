/**
 * Shows a text by agents or people, never as markup. A long text is cut until the reader asks for
 * all of it, and a text of many lines scrolls in its own box.
 */
import { useState } from "preact/hooks";
import { whole } from "../../format.ts";
import { ScrollBox } from "../controls/scroll-box.tsx";

const SHOWN_LENGTH = 4_000;
/** A text below both limits fits its box, needs no scrolling and so is no tab stop. */
const BOX_LENGTH_MAX = 900;
const BOX_LINES_MAX = 12;

/** A small box has a third of the room. */
function fitsBox(text: string, isSmall: boolean): boolean {
  const lines = isSmall ? BOX_LINES_MAX / 3 : BOX_LINES_MAX;
  return (
    text.length <= (isSmall ? BOX_LENGTH_MAX / 3 : BOX_LENGTH_MAX) &&
    text.split("\n", lines + 1).length <= lines
  );
}

interface LongTextProps {
  readonly text: string;
  readonly label: string;
  /** Use a lower box, for one text of many. */
  readonly isSmall?: boolean;
}

export function LongText({ text, label, isSmall = false }: LongTextProps) {
  const [isExpanded, setIsExpanded] = useState(false);
  const classes = isSmall ? "text is-small" : "text";
  if (fitsBox(text, isSmall)) {
    return (
      <figure class={classes} aria-label={label}>
        <pre dir="auto">{text}</pre>
      </figure>
    );
  }
  const isCut = !isExpanded && text.length > SHOWN_LENGTH;
  return (
    <>
      <ScrollBox label={label} class={classes}>
        <pre dir="auto">{isCut ? `${text.slice(0, SHOWN_LENGTH)}…` : text}</pre>
      </ScrollBox>
      {isCut ? (
        <button type="button" onClick={() => setIsExpanded(true)}>
          Show all {whole(text.length)} characters
        </button>
      ) : null}
    </>
  );
}
