/**
 * Encodes the chunks of a chat agent's answer compactly, as lines of JSON. Most chunks differ from
 * the previous chunk only in their text. The line of such a chunk is just that text, as a JSON
 * string.
 */

/** A `UIMessageChunk` of any version of the AI SDK. */
export interface UiChunk {
  readonly type: string;
  readonly [field: string]: unknown;
}

/** Takes the place of a transient chunk that was not stored. */
export const OMITTED_LINE = "null";

const TEXT_FIELDS: ReadonlyMap<string, string> = new Map([
  ["text-delta", "delta"],
  ["reasoning-delta", "delta"],
  ["tool-input-delta", "inputTextDelta"],
]);

/** Undefined if the chunk is no delta. */
export const getDeltaField = ({ type }: UiChunk): string | undefined => TEXT_FIELDS.get(type);

/** An encoder or decoder with state. Use one instance for one answer, from its first chunk on. */
export class ChunkLines {
  private last: UiChunk = { type: "" };

  encode(chunk: UiChunk): string {
    const field = getDeltaField(chunk);
    if (field !== undefined && typeof chunk[field] === "string" && this.continues(chunk, field)) {
      return JSON.stringify(chunk[field]);
    }
    this.last = { ...chunk };
    return JSON.stringify(chunk);
  }

  decode(line: string): UiChunk | undefined {
    const value = JSON.parse(line) as UiChunk | string | null;
    if (value === null) {
      return undefined;
    }
    if (typeof value === "string") {
      return { ...this.last, [getDeltaField(this.last) as string]: value };
    }
    this.last = value;
    return { ...value };
  }

  private continues(chunk: UiChunk, textField: string): boolean {
    const isSame = (name: string): boolean => name === textField || chunk[name] === this.last[name];
    return Object.keys(chunk).every(isSame) && Object.keys(this.last).every(isSame);
  }
}
