/**
 * Removes a model's reasoning from the text of its answer. Some models write their thoughts into
 * the text, and end them with `</think>` or another of the tags below. The opening tag may be
 * missing, because many chat templates already contain it. A server that knows the model reports
 * the thoughts separately, and then nothing is left to remove.
 */

/** `<thought>` is Gemini's and Gemma's, `[THINK]` Mistral's. */
const BEGIN = /^\s*(?:<(?:think(?:ing)?|thought)>|\[THINK\])/;
/** A closing tag in quotes or code is a part of the answer. */
const END = /(?<![`"'])(?:<\/(?:think(?:ing)?|thought)>|\[\/THINK\])/g;
/** Text that may become a beginning or an end when more arrives. */
const BEGINS = ["<think>", "<thinking>", "<thought>", "[THINK]"];
const ENDS = ["</think>", "</thinking>", "</thought>", "[/THINK]"];
const TAG_LENGTH_MAX = 11;

export function withoutThoughts(text: string): string {
  const last = [...text.matchAll(END)].at(-1);
  if (last !== undefined) return text.slice(last.index + last[0].length).trimStart();
  return BEGIN.test(text) ? "" : text;
}

/**
 * Does the same as `withoutThoughts` for a text that arrives in pieces. Thoughts without an opening
 * tag can't be recognised before they end, so they are passed on. The exception is a JSON answer:
 * there, text that is not JSON is held back until the end.
 */
export class ThoughtFilter {
  private readonly isJson: boolean;
  private buffer = "";
  /**
   * `begins`: it is not yet known whether the text opens with a tag. `thinks`: inside the tags.
   * `thought`: skipping whitespace after the closing tag. `answers`: all text passes through.
   */
  private state: "begins" | "thinks" | "thought" | "answers" = "begins";

  constructor(isJson = false) {
    this.isJson = isJson;
  }

  /** Returns the part that is an answer and has not been returned yet. */
  pass(piece: string): string {
    if (this.state === "answers") return piece;
    this.buffer += piece;
    if (this.state === "begins") {
      const trimmed = this.buffer.trimStart();
      if (BEGINS.some((begin) => begin.startsWith(trimmed))) return "";
      if (this.isJson && !BEGIN.test(trimmed) && !/^[{[]/.test(trimmed)) return "";
      this.state = BEGIN.test(trimmed) ? "thinks" : "answers";
    }
    if (this.state === "thinks") {
      const end = ENDS.map((tag) => [this.buffer.indexOf(tag), tag.length] as const).find(
        ([at]) => at !== -1,
      );
      if (end === undefined) {
        this.buffer = this.buffer.slice(-TAG_LENGTH_MAX);
        return "";
      }
      this.buffer = this.buffer.slice(end[0] + end[1]);
      this.state = "thought";
    }
    if (this.state === "thought") this.buffer = this.buffer.trimStart();
    if (this.buffer === "") return "";
    this.state = "answers";
    return this.takeBuffer();
  }

  /** Returns what was held back because it could have become a thought. */
  end(): string {
    return this.state === "begins" ? withoutThoughts(this.takeBuffer()) : "";
  }

  private takeBuffer(): string {
    const { buffer: held } = this;
    this.buffer = "";
    return held;
  }
}
