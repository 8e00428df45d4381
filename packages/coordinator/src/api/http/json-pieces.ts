/**
 * Produces JSON in pieces. A text of megabytes is escaped slice by slice, so that no answer blocks
 * the process for longer than one piece takes. Joined together, the pieces equal the output of
 * JSON.stringify.
 */

/** UTF-16 units escaped at once. This takes well below a millisecond. */
const SLICE_LENGTH = 65_536;
/** Small pieces are joined up to this length. */
const PIECE_LENGTH = 65_536;
/** An answer with less text than this is serialised at once. */
const LARGE_LENGTH = 1_048_576;

/** Whether a value contains so much text that it should be sent in pieces. */
export function isLarge(value: unknown, length: number = LARGE_LENGTH): boolean {
  let remainingLength = length;
  const visit = (item: unknown): void => {
    if (remainingLength < 0) return;
    if (typeof item === "string") remainingLength -= item.length;
    else if (typeof item === "object" && item !== null)
      for (const inner of Object.values(item)) visit(inner);
  };
  visit(value);
  return remainingLength < 0;
}

/** Yields the JSON of a value in pieces. Like JSON.stringify, it omits values that have no JSON. */
export function* jsonPieces(value: unknown): Generator<string> {
  let piece = "";
  for (const part of valueParts(value)) {
    piece += part;
    if (piece.length < PIECE_LENGTH) continue;
    yield piece;
    piece = "";
  }
  if (piece !== "") yield piece;
}

function* valueParts(value: unknown): Generator<string> {
  if (typeof value === "string") yield* textParts(value);
  else if (typeof value !== "object" || value === null) yield JSON.stringify(value) ?? "null";
  else if (Array.isArray(value)) yield* listParts(value);
  else yield* objectParts(value);
}

function* listParts(list: readonly unknown[]): Generator<string> {
  let separator = "[";
  for (const item of list) {
    yield separator;
    if (isLarge(item, SLICE_LENGTH)) yield* valueParts(item);
    else yield JSON.stringify(item) ?? "null";
    separator = ",";
  }
  yield separator === "[" ? "[]" : "]";
}

function* objectParts(object: object): Generator<string> {
  let separator = "{";
  for (const [name, item] of Object.entries(object)) {
    if (item === undefined) continue;
    yield `${separator}${JSON.stringify(name)}:`;
    yield* valueParts(item);
    separator = ",";
  }
  yield separator === "{" ? "{}" : "}";
}

function* textParts(text: string): Generator<string> {
  if (text.length <= SLICE_LENGTH) {
    yield JSON.stringify(text);
    return;
  }
  yield '"';
  for (let start = 0; start < text.length; ) {
    let end = Math.min(text.length, start + SLICE_LENGTH);
    // Does not split a surrogate pair, because each half would be escaped separately.
    const last = text.charCodeAt(end - 1);
    if (end < text.length && last >= 0xd800 && last < 0xdc00) end++;
    yield JSON.stringify(text.slice(start, end)).slice(1, -1);
    start = end;
  }
  yield '"';
}
