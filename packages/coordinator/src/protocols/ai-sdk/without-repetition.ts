/**
 * After an answer, a step starts again and emits its text again. The log lacks what `turn.emit` sent before the question, so that text looks new. But the page
 * has sent its message along, and what that has beyond the log is not shown twice.
 */
import type { Part } from "@triad/protocol";

/** @param seen the text of the page's message */
export async function* withoutRepetition(parts: AsyncGenerator<Part, void>, answered: string, seen: string): AsyncGenerator<Part, void> {
  let known = "";
  let stepAt = 0;
  let repetition: Repetition | undefined;
  for await (const part of parts) {
    yield* repetition?.without(part) ?? [part];
    if (part.type === "text") known += part.text;
    if (part.type === "step") stepAt = known.length;
    if (part.type === "stepEnd") repetition = undefined;
    if (part.type === "answer" && part.id === answered && seen.startsWith(known))
      repetition = new Repetition(seen.slice(known.length), known.length - stepAt, part.step);
  }
}

class Repetition {
  private text: string;
  /** Where it begins in the step's text. */
  private readonly at: number;
  private readonly step: number;
  /** Text that may still turn out to be the repetition. Undefined once that is known. */
  private held: string | undefined = "";

  constructor(text: string, at: number, step: number) {
    this.text = text;
    this.at = at;
    this.step = step;
  }

  *without(part: Part): Generator<Part> {
    if (part.type === "text" && this.held !== undefined) {
      this.held += part.text;
      if (!this.text.startsWith(this.held)) yield* this.release();
      return;
    }
    if (part.type === "void" || part.type === "stepEnd") yield* this.release();
    yield part.type === "void" ? { ...part, kept: part.kept.slice(0, this.at) + part.kept.slice(this.at + this.text.length) } : part;
  }

  private *release(): Generator<Part> {
    if (this.held === undefined) return;
    if (!this.held.startsWith(this.text)) this.text = "";
    yield { type: "text", step: this.step, text: this.held.slice(this.text.length) };
    this.held = undefined;
  }
}
