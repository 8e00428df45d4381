/**
 * Decides where the steps of an assistant message begin in the chat UI, and when the UI gets each
 * call and question. The code is pure.
 *
 * The layout matters because `useChat` sends a request automatically once every call in the last
 * step has an answer or a result, and no chunk can move a call to another step.
 *
 * - L1: When a stream ends, the open calls of its last step are exactly those that this user can
 *   answer. So questions are held back until the task waits, and come after all other open calls.
 * - L2: That step lasts until all its questions are closed. Other open calls stay out of it.
 * - L3: A stream without a question never ends in a step that has an answer or a result, because
 *   `useChat` would send that step again and again.
 */

import type { AnyPart, QuestionPart } from "@triad/protocol";
import type { UiCall, UiPart } from "../../parts/ui-parts.ts";
import { INPUT_DATA, USAGE_DATA } from "../../parts/ui-parts.ts";

/** `nextStep` begins a step. `isLast` means that the stream ends with this empty step. */
export type LaidOutPart = UiPart | { readonly type: "nextStep"; readonly isLast: boolean };

type BufferedPart = UiCall | (QuestionPart & Pick<UiCall, "place">);

export interface QuestionRules {
  mayAnswer(question: QuestionPart): boolean;
  /** The code no longer asks it. */
  isWithdrawn(question: QuestionPart): boolean;
}

export class StepLayout {
  private readonly rules: QuestionRules;
  private buffered: readonly BufferedPart[] = [];
  /**
   * The open ids in the current step: this user's questions (`asked`), and all others (`running`).
   */
  private readonly asked = new Map<string, QuestionPart>();
  private readonly running = new Set<string>();
  /**
   * Which part will begin the next step: any part, or only model output such as text (`words`). The
   * latter keeps the calls of one round in one step.
   */
  private endsBefore: "words" | "anything" | undefined;
  private isEmpty = true;
  /** Usage parts are held until their round ends, because its step may not have begun yet. */
  private readonly usage: UiPart[] = [];

  constructor(rules: QuestionRules) {
    this.rules = rules;
  }

  /** Whether the UI's current step has an open question. */
  get showsQuestion(): boolean {
    return this.asked.size > 0;
  }

  /** Whether a question for this user is open. */
  get isAsking(): boolean {
    return this.showsQuestion || this.listUserQuestions().length > 0;
  }

  *next(part: UiPart): Generator<LaidOutPart> {
    switch (part.type) {
      case "call":
      case "question":
        // Skips duplicates. A question about an undo appears twice: in its own step and in the last
        // one.
        if (this.asked.has(part.id) || this.buffered.some(({ id }) => id === part.id)) return;
        this.buffered = [...this.buffered, part];
        // Keeps holding the call, because its approval request is the next part.
        if (part.type === "call" && part.needsApproval === true) return;
        return yield* this.flushOtherCalls();
      case "progress":
        // Rule L2: a call with a preliminary result counts as open.
        if (this.asked.size === 0) yield part;
        return;
      case "result":
        yield* this.flush(this.buffered.filter(({ id }) => id === part.id));
        this.running.delete(part.id);
        if (part.provider === undefined) this.endsBefore ??= "words";
        return yield part;
      case "answer":
        return yield* this.handleAnswer(part);
      case "data":
        if (part.name === USAGE_DATA) return void this.usage.push(part);
        if (part.name === INPUT_DATA && Object(part.data).at === 0) {
          if (this.endsBefore === "anything") yield* this.beginStep();
          this.isEmpty = false;
        }
        return yield part;
      case "stepEnd":
        yield* this.usage.splice(0);
        if (part.outcome === "handoff") this.endsBefore = "anything";
        return yield part;
      case "text":
      case "void":
      case "reasoning":
      case "source":
        if (this.endsBefore !== undefined) yield* this.beginStep();
        this.isEmpty = false;
        return yield part;
      case "waits":
      case "end":
        this.dropWithdrawnQuestions();
        yield* this.showQuestions();
        if (this.endsBefore !== undefined) yield* this.beginStep(true); // Follows L3.
        return yield part;
      default:
        yield part;
    }
  }

  /** Lays out parts that the UI already has. None is held back, or it would be sent again later. */
  *replay(parts: readonly UiPart[]): Generator<LaidOutPart> {
    for (const part of parts) yield* this.next(part);
    yield* this.showQuestions();
    yield* this.flush(this.buffered);
  }

  /** Sends the questions that were held back, after all other open calls (rule L1). */
  private *showQuestions(userParts = this.listUserQuestions()): Generator<LaidOutPart> {
    yield* this.flushOtherCalls();
    if (userParts.length > 0 && this.running.size > 0) this.endsBefore = "anything";
    const getPosition = (part: BufferedPart): number =>
      part.place ?? (part.type === "call" ? 0 : Number.MAX_SAFE_INTEGER);
    yield* this.flush(userParts.toSorted((a, b) => getPosition(a) - getPosition(b)));
    for (const part of userParts) if (part.type === "question") this.asked.set(part.id, part);
    yield* this.usage.splice(0);
  }

  /** Such a question gets no buttons. If the UI has it already, it no longer keeps its step open. */
  private dropWithdrawnQuestions(): void {
    const { rules, asked } = this;
    this.buffered = this.buffered.filter(
      (part) => part.type !== "question" || !rules.isWithdrawn(part),
    );
    for (const question of asked.values()) {
      if (!rules.isWithdrawn(question)) continue;
      asked.delete(question.id);
      this.endsBefore = "anything";
    }
  }

  /**
   * Shows a held question before its answer, so that a later reader gets the same steps as one who
   * saw the task wait.
   */
  private *handleAnswer(answer: Extract<AnyPart, { type: "answer" }>): Generator<LaidOutPart> {
    // A withdrawn question stays held, because a later call may ask it again.
    const isAsked = (question: QuestionPart): boolean =>
      question.id === answer.id || !this.rules.isWithdrawn(question);
    if (this.buffered.some(({ id }) => id === answer.id))
      yield* this.showQuestions(this.listUserQuestions(isAsked));
    this.buffered = this.buffered.filter(({ id }) => id !== answer.id);
    this.asked.delete(answer.id);
    this.endsBefore = "anything";
    yield answer;
    yield* this.flushOtherCalls();
  }

  /** The held questions for this user, and the calls that they approve. */
  private listUserQuestions(
    isWanted: (question: QuestionPart) => boolean = () => true,
  ): readonly BufferedPart[] {
    const ids = new Set(
      this.buffered.flatMap((part) =>
        part.type === "question" && this.rules.mayAnswer(part) && isWanted(part)
          ? [part.id, part.call]
          : [],
      ),
    );
    return this.buffered.filter(({ id }) => ids.has(id));
  }

  private *flushOtherCalls(): Generator<LaidOutPart> {
    if (this.asked.size > 0) return; // Follows L2.
    const userParts = new Set(this.listUserQuestions());
    const others = this.buffered.filter((part) => !userParts.has(part));
    yield* this.flush(others);
    for (const { id } of others) this.running.add(id);
    // Rule L3: `useChat` treats an automatic approval as if the user had given it.
    if (others.some((part) => part.type === "call" && part.verdict?.type === "approved"))
      this.endsBefore ??= "words";
  }

  private *flush(parts: readonly BufferedPart[]): Generator<LaidOutPart> {
    if (parts.length === 0) return;
    if (this.endsBefore === "anything") yield* this.beginStep();
    this.buffered = this.buffered.filter((part) => !parts.includes(part));
    this.isEmpty = false;
    yield* parts;
  }

  private *beginStep(isLast = false): Generator<LaidOutPart> {
    if (this.asked.size > 0) return; // Follows L2.
    if (!this.isEmpty) yield { type: "nextStep", isLast };
    this.running.clear();
    this.endsBefore = undefined;
    this.isEmpty = true;
  }
}
