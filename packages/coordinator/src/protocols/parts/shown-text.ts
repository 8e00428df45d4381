/**
 * Joins the texts of a step, from the log and from its running start, and finds what a reader
 * lacks. Pure.
 *
 * A step may begin several times, and then repeats its text. So new text is compared with what the
 * reader has: what is equal is skipped, and text is taken back only from the first difference on.
 */
import type { AnyPart } from "@triad/protocol";
import type { PagePart } from "./page-parts.ts";

/** What happened in a step beside its text. */
export type Happening = Extract<PagePart, { readonly id: string }>;
/**
 * The thoughts of the step's model from their beginning. `isWhole`: any more that a reader has are
 * void.
 */
interface Thoughts {
  readonly type: "thoughts";
  readonly text: string;
  readonly isWhole: boolean;
}
/** Texts, thoughts and happenings in order. */
export type Scene = readonly (string | Thoughts | Happening)[];

/**
 * Puts what the running start has emitted into the recorded scene.
 * @param live may lack its end, or texts that are recorded already
 */
export function withLive(recorded: Scene, live: string): Scene {
  let at = 0;
  const scene = recorded.map((item) => {
    if (typeof item !== "string") return item;
    const found = live.indexOf(item, at);
    const from = at;
    at = found === -1 ? live.length : found + item.length;
    if (found !== -1) return live.slice(from, at);
    const rest = live.slice(from);
    return rest + item.slice(measureOverlap(rest, item));
  });
  return at < live.length ? [...scene, live.slice(at)] : scene;
}

/** How many characters at the end of `text` are the beginning of `next`. */
function measureOverlap(text: string, next: string): number {
  for (let length = Math.min(text.length, next.length); length > 0; length--)
    if (next.startsWith(text.slice(-length))) return length;
  return 0;
}

/** Adds what a step's output has beyond the texts before it. */
export function withOutput(scene: Scene, output: string): Scene {
  const all = scene.filter((item) => typeof item === "string").join("");
  if (all.trimEnd().endsWith(output.trimEnd())) return scene;
  const endsText = (item: Scene[number]): boolean =>
    typeof item !== "string" && ["call", "result", "question", "answer"].includes(item.type);
  const last = scene
    .slice(scene.findLastIndex(endsText) + 1)
    .filter((item) => typeof item === "string")
    .join("");
  if (output.startsWith(last)) return [...scene, output.slice(last.length)];
  return [...scene, `${/\s$/.test(last) ? "" : "\n\n"}${output}`];
}

export class ShownStep {
  private readonly step: number;
  private text: string;
  private thoughts = "";
  private readonly told = new Set<string>();
  /** The calls whose errors a page shows. Another attempt may still make them succeed. */
  private readonly failedCalls = new Set<string>();
  private readonly isPage: boolean;

  /**
   * @param text what the reader has already
   * @param isPage only a page can replace a call's result
   */
  constructor(step: number, text = "", isPage = false) {
    this.isPage = isPage;
    this.text = text;
    this.step = step;
  }

  /** @param isOver no more text will come, so whatever the scene lacks is void */
  *next(scene: Scene, isOver: boolean): Generator<AnyPart> {
    let at = 0;
    for (const item of scene) {
      if (typeof item === "string") {
        yield* this.say(item, at);
        at += item.length;
      } else if (item.type === "thoughts") yield* this.think(item);
      else if (this.isNew(item)) {
        this.told.add(`${item.type} ${item.id}`);
        if (item.type === "result") this.noteResult(item);
        yield item;
      }
    }
    if (isOver && at < this.text.length) yield this.takeBack(at);
  }

  private noteResult({ id, error }: Extract<Happening, { type: "result" }>): void {
    if (this.isPage && error !== undefined) this.failedCalls.add(id);
    else this.failedCalls.delete(id);
  }

  /** Progress that comes late must not take the place of the result. */
  private isNew(item: Happening): boolean {
    if (item.type === "result" && this.failedCalls.has(item.id)) return item.error === undefined;
    return (
      !this.told.has(`${item.type} ${item.id}`) &&
      !(item.type === "progress" && this.told.has(`result ${item.call}`))
    );
  }

  private *think({ text, isWhole }: Thoughts): Generator<AnyPart> {
    const at = measureCommonPrefix(this.thoughts, 0, text);
    if (at === text.length && !(isWhole && at < this.thoughts.length)) return;
    this.thoughts = text;
    yield { type: "reasoning", step: this.step, at, text: text.slice(at) };
  }

  private *say(text: string, at: number): Generator<AnyPart> {
    const same = measureCommonPrefix(this.text, at, text);
    if (same === text.length) return;
    if (at + same < this.text.length) yield this.takeBack(at + same);
    this.text += text.slice(same);
    yield { type: "text", step: this.step, text: text.slice(same) };
  }

  private takeBack(length: number): AnyPart {
    this.text = this.text.slice(0, length);
    return { type: "void", step: this.step, kept: this.text };
  }
}

/**
 * How many units of `text` the reader has from `at` on. A difference never begins within a
 * character of two units.
 */
function measureCommonPrefix(shown: string, at: number, text: string): number {
  // Mostly one continues the other, and whole texts are compared much faster than units.
  const both = shown.slice(at, at + text.length);
  if (both === text.slice(0, both.length)) return both.length;
  let same = 0;
  while (same < text.length && shown[at + same] === text[same]) same++;
  const unit = text.charCodeAt(same - 1);
  return at + same < shown.length && same > 0 && unit >= 0xd800 && unit <= 0xdbff ? same - 1 : same;
}
