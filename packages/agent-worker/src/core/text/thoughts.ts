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
  private held = "";
  private state: "begins" | "thinks" | "thought" | "answers" = "begins";

  constructor(isJson = false) {
    this.isJson = isJson;
  }

  /** Returns the part that is an answer and has not been returned yet. */
  pass(piece: string): string {
    if (this.state === "answers") return piece;
    this.held += piece;
    if (this.state === "begins") {
      const trimmed = this.held.trimStart();
      if (BEGINS.some((begin) => begin.startsWith(trimmed))) return "";
      if (this.isJson && !BEGIN.test(trimmed) && !/^[{[]/.test(trimmed)) return "";
      this.state = BEGIN.test(trimmed) ? "thinks" : "answers";
    }
    if (this.state === "thinks") {
      const end = ENDS.map((tag) => [this.held.indexOf(tag), tag.length] as const).find(
        ([at]) => at !== -1,
      );
      if (end === undefined) {
        this.held = this.held.slice(-TAG_LENGTH_MAX);
        return "";
      }
      this.held = this.held.slice(end[0] + end[1]);
      this.state = "thought";
    }
    if (this.state === "thought") this.held = this.held.trimStart();
    if (this.held === "") return "";
    this.state = "answers";
    return this.rest();
  }

  /** Returns what was held back because it could have become a thought. */
  end(): string {
    return this.state === "begins" ? withoutThoughts(this.rest()) : "";
  }

  private rest(): string {
    const { held } = this;
    this.held = "";
    return held;
  }
}
