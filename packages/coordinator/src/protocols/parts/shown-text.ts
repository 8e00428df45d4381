/**
 * Joins a step's recorded text with its live text, and works out what a reader (a streaming client)
 * has not got yet. The code is pure.
 *
 * A step may run several times, for example after a crash, and then repeats its text. So new text
 * is compared with what the reader already has. Equal text is skipped, and text is retracted (a
 * `void` part) only from the first difference on.
 */
import type { AnyPart } from "@triad/protocol";
import { REJECTED_CALL } from "../../rules/state/tasks/execution/rejected-calls.ts";
import type { UiPart } from "./ui-parts.ts";

/** A part of a step other than its text, such as a tool call or a question. */
export type NonTextPart = Extract<UiPart, { readonly id: string }>;
/**
 * The model's reasoning, from its beginning. With `isWhole`, it is complete, so any further
 * reasoning that the reader has is retracted.
 */
interface Thoughts {
  readonly type: "thoughts";
  readonly text: string;
  readonly isWhole: boolean;
}
/** A step's texts, reasoning and other parts, in order. */
export type Scene = readonly (string | Thoughts | NonTextPart)[];

/**
 * Merges the text that the worker is streaming into the recorded scene. Each recorded text is
 * looked up in the live text, in order, and takes along the live text before it. If it is not
 * found, it is appended to the remaining live text without their overlap.
 * @param live the live text. It may lack its end, or texts that are recorded already
 */
export function withLive(recorded: Scene, live: string): Scene {
  let at = 0;
  const scene = recorded.map((item) => {
    if (typeof item !== "string") return item;
    const index = live.indexOf(item, at);
    const from = at;
    at = index === -1 ? live.length : index + item.length;
    if (index !== -1) return live.slice(from, at);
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

/** Remembers what one reader has received of a step. */
export class ShownStep {
  private readonly step: number;
  private text: string;
  private thoughts = "";
  private readonly sentPartKeys = new Set<string>();
  /** The calls whose errors the chat UI shows. Another attempt may still make them succeed. */
  private readonly failedCalls = new Set<string>();
  private readonly isChatUi: boolean;

  /**
   * @param text what the reader has already
   * @param isChatUi whether the reader is a chat UI, because only that can replace a call's result
   */
  constructor(step: number, text = "", isChatUi = false) {
    this.isChatUi = isChatUi;
    this.text = text;
    this.step = step;
  }

  /**
   * Yields the parts of the scene that the reader does not have yet.
   * @param isOver no more text will come, so any text of the reader's beyond the scene is retracted
   */
  *next(scene: Scene, isOver: boolean): Generator<AnyPart> {
    let at = 0;
    for (const item of scene) {
      if (typeof item === "string") {
        yield* this.diffText(item, at);
        at += item.length;
      } else if (item.type === "thoughts") yield* this.diffReasoning(item);
      else if (this.isNew(item)) {
        this.sentPartKeys.add(`${item.type} ${item.id}`);
        if (item.type === "result") this.trackFailure(item);
        yield item;
      }
    }
    if (isOver && at < this.text.length) yield this.retract(at);
  }

  private trackFailure({ id, error }: Extract<NonTextPart, { type: "result" }>): void {
    if (this.isChatUi && error !== undefined) this.failedCalls.add(id);
    else this.failedCalls.delete(id);
  }

  /** Progress that comes late must not replace the result. */
  private isNew(item: NonTextPart): boolean {
    if (item.type === "result" && this.failedCalls.has(item.id)) return item.error === undefined;
    // A conflict of facts replaces a result when its round is committed (rejected-calls.ts).
    if (item.type === "result" && this.isChatUi && item.error?.includes(REJECTED_CALL)) return true;
    return (
      !this.sentPartKeys.has(`${item.type} ${item.id}`) &&
      !(item.type === "progress" && this.sentPartKeys.has(`result ${item.call}`))
    );
  }

  private *diffReasoning({ text, isWhole }: Thoughts): Generator<AnyPart> {
    const at = measureCommonPrefix(this.thoughts, 0, text);
    if (at === text.length && !(isWhole && at < this.thoughts.length)) return;
    this.thoughts = text;
    yield { type: "reasoning", step: this.step, at, text: text.slice(at) };
  }

  private *diffText(text: string, at: number): Generator<AnyPart> {
    const commonLength = measureCommonPrefix(this.text, at, text);
    if (commonLength === text.length) return;
    if (at + commonLength < this.text.length) yield this.retract(at + commonLength);
    this.text += text.slice(commonLength);
    yield { type: "text", step: this.step, text: text.slice(commonLength) };
  }

  private retract(length: number): AnyPart {
    this.text = this.text.slice(0, length);
    return { type: "void", step: this.step, kept: this.text };
  }
}

/**
 * How many UTF-16 units of `text` the reader already has from `at` on. The result never splits a
 * surrogate pair.
 */
function measureCommonPrefix(sentText: string, at: number, text: string): number {
  // Usually one text continues the other, and comparing whole strings is much faster than a loop.
  const overlap = sentText.slice(at, at + text.length);
  if (overlap === text.slice(0, overlap.length)) return overlap.length;
  let same = 0;
  while (same < text.length && sentText[at + same] === text[same]) same++;
  const unit = text.charCodeAt(same - 1);
  return at + same < sentText.length && same > 0 && unit >= 0xd800 && unit <= 0xdbff
    ? same - 1
    : same;
}
