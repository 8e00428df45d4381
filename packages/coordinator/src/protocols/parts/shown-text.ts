/**
 * Joins the texts of a step, from the log and from its running start, and finds what a reader lacks. Pure.
 *
 * A step may begin several times, and then repeats its text. So new text is compared with what the reader has: what is equal is skipped, and text is taken
 * back only from the first difference on.
 */
import type { AnswerPart, CallPart, Part, QuestionPart, ResultPart } from "@triad/protocol";

/** What happened in a step beside its text. */
export type Happening = CallPart | ResultPart | QuestionPart | AnswerPart;
/** Texts and happenings in order. */
export type Scene = readonly (string | Happening)[];

/** Puts what the running start has emitted into the recorded scene. @param live may lack its end, or texts that are recorded already */
export function withLive(recorded: Scene, live: string): Scene {
  let at = 0;
  const scene = recorded.map((item) => {
    if (typeof item !== "string") return item;
    const found = live.indexOf(item, at);
    const from = at;
    at = found === -1 ? live.length : found + item.length;
    if (found !== -1) return live.slice(from, at);
    const rest = live.slice(from);
    return rest + item.slice(overlap(rest, item));
  });
  return at < live.length ? [...scene, live.slice(at)] : scene;
}

/** How many characters at the end of `text` are the beginning of `next`. */
function overlap(text: string, next: string): number {
  for (let length = Math.min(text.length, next.length); length > 0; length--) if (next.startsWith(text.slice(-length))) return length;
  return 0;
}

/** Adds what a step's output has beyond the texts before it. */
export function withOutput(scene: Scene, output: string): Scene {
  const all = scene.filter((item) => typeof item === "string").join("");
  if (all.trimEnd().endsWith(output.trimEnd())) return scene;
  const last = scene.slice(scene.findLastIndex((item) => typeof item !== "string") + 1).join("");
  if (output.startsWith(last)) return [...scene, output.slice(last.length)];
  return [...scene, `${/\s$/.test(last) ? "" : "\n\n"}${output}`];
}

export class ShownStep {
  private readonly step: number;
  private text: string;
  private readonly told = new Set<string>();

  /** @param text what the reader has already */
  constructor(step: number, text = "") {
    this.text = text;
    this.step = step;
  }

  /** @param isOver no more text will come, so whatever the scene lacks is void */
  *next(scene: Scene, isOver: boolean): Generator<Part> {
    let at = 0;
    for (const item of scene) {
      if (typeof item === "string") {
        yield* this.say(item, at);
        at += item.length;
      } else if (!this.told.has(`${item.type} ${item.id}`)) {
        this.told.add(`${item.type} ${item.id}`);
        yield item;
      }
    }
    if (isOver && at < this.text.length) yield this.takeBack(at);
  }

  private *say(text: string, at: number): Generator<Part> {
    const same = sameLength(this.text, at, text);
    if (same === text.length) return;
    if (at + same < this.text.length) yield this.takeBack(at + same);
    this.text += text.slice(same);
    yield { type: "text", step: this.step, text: text.slice(same) };
  }

  private takeBack(length: number): Part {
    this.text = this.text.slice(0, length);
    return { type: "void", step: this.step, kept: this.text };
  }
}

/** How many units of `text` the reader has from `at` on. A difference never begins within a character of two units. */
function sameLength(shown: string, at: number, text: string): number {
  // Mostly one continues the other, and whole texts are compared much faster than units.
  const both = shown.slice(at, at + text.length);
  if (both === text.slice(0, both.length)) return both.length;
  let same = 0;
  while (same < text.length && shown[at + same] === text[same]) same++;
  const unit = text.charCodeAt(same - 1);
  return at + same < shown.length && same > 0 && unit >= 0xd800 && unit <= 0xdbff ? same - 1 : same;
}
