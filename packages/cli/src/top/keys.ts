/** Translates terminal input to keys, and keys to changes of the screen's state. Pure. */
import { type ScreenState, sortOf } from "./screen.ts";

export type Key =
  | "quit"
  | "suspend"
  | "help"
  | "next"
  | "previous"
  | "left"
  | "right"
  | "up"
  | "down"
  | "reverse";

const ESCAPE = "\u001b";
const KEYS: Readonly<Record<string, Key>> = {
  q: "quit",
  Q: "quit",
  "\u0003": "quit",
  "\u0004": "quit",
  [ESCAPE]: "quit",
  "\u001a": "suspend",
  "?": "help",
  h: "help",
  "\t": "next",
  [`${ESCAPE}[Z`]: "previous",
  r: "reverse",
  [`${ESCAPE}[A`]: "up",
  [`${ESCAPE}[B`]: "down",
  [`${ESCAPE}[C`]: "right",
  [`${ESCAPE}[D`]: "left",
  [`${ESCAPE}OA`]: "up",
  [`${ESCAPE}OB`]: "down",
  [`${ESCAPE}OC`]: "right",
  [`${ESCAPE}OD`]: "left",
  k: "up",
  j: "down",
};

/**
 * The keys in a chunk of terminal input. A terminal sends each key's sequence in one piece. Unknown
 * keys are skipped.
 */
export function keysOf(chunk: string): Key[] {
  const keys: Key[] = [];
  for (let rest = chunk; rest !== ""; ) {
    // Escape sequences are checked first, because they start with the character of the Esc key.
    const length =
      rest.startsWith(`${ESCAPE}[`) || rest.startsWith(`${ESCAPE}O`) ? sequenceLength(rest) : 1;
    const key = KEYS[rest.slice(0, length)];
    if (key !== undefined) keys.push(key);
    rest = rest.slice(length);
  }
  return keys;
}

/** A control sequence ends with its first letter or ~. */
function sequenceLength(text: string): number {
  for (let at = 2; at < text.length; at++) if (/[A-Za-z~]/.test(text[at] ?? "")) return at + 1;
  return text.length;
}

export interface TableShape {
  readonly columns: number;
  readonly rows: number;
}

/**
 * The state after a key. `tables` are the tables on the screen. Quitting and suspending don't
 * change the state.
 */
export function afterKey(state: ScreenState, key: Key, tables: readonly TableShape[]): ScreenState {
  const count = Math.max(1, tables.length);
  const focus = Math.min(state.focus, count - 1);
  const shape = tables[focus] ?? { columns: 1, rows: 0 };
  const sort = sortOf(state, focus);
  switch (key) {
    case "help":
      return { ...state, help: !state.help };
    case "next":
      return { ...state, focus: (focus + 1) % count };
    case "previous":
      return { ...state, focus: (focus + count - 1) % count };
    case "left":
    case "right": {
      const column = (sort.column + (key === "right" ? 1 : shape.columns - 1)) % shape.columns;
      return {
        ...state,
        sorts: replaced(
          state.sorts,
          focus,
          { column, reversed: false },
          { column: 0, reversed: false },
        ),
      };
    }
    case "reverse":
      return {
        ...state,
        sorts: replaced(
          state.sorts,
          focus,
          { ...sort, reversed: !sort.reversed },
          { column: 0, reversed: false },
        ),
      };
    case "up":
    case "down": {
      const scroll = Math.max(
        0,
        Math.min((state.scroll[focus] ?? 0) + (key === "down" ? 1 : -1), shape.rows - 1),
      );
      return { ...state, scroll: replaced(state.scroll, focus, scroll, 0) };
    }
    case "quit":
    case "suspend":
      return state;
  }
}

function replaced<T>(list: readonly T[], position: number, value: T, fallback: T): T[] {
  return Array.from({ length: Math.max(list.length, position + 1) }, (_, index) =>
    index === position ? value : (list[index] ?? fallback),
  );
}
