/**
 * Keeps a chat from getting the same text twice. After a question is answered, the step is replayed
 * and emits its text again. The log does not have what `turn.emit` sent before the question, so
 * that text looks new. But the request contains the chat's history, so the paragraphs that the
 * client already shows can be recognized and skipped.
 */
import type { AnyPart } from "@triad/protocol";
import { ShownStep } from "../parts/shown-text.ts";
import type { PlainChatMessage } from "./chat-request.ts";

/** The assistant's paragraphs that the chat shows for the task with this input. */
export function listSeenTexts(
  chatMessages: readonly PlainChatMessage[],
  isInput: (text: string) => boolean,
): readonly string[] {
  const opening = chatMessages
    .slice(0, -1)
    .findLastIndex(({ by, text }) => by === "user" && isInput(text));
  const assistantMessages =
    opening < 0 ? [] : chatMessages.slice(opening).filter(({ by }) => by === "assistant");
  return assistantMessages
    .flatMap(({ text }) => text.split("\n\n"))
    .filter((paragraph) => paragraph.trim() !== "");
}

export async function* withoutRepetition(
  parts: AsyncIterable<AnyPart>,
  answeredQuestionId: string,
  seenParagraphs: readonly string[],
): AsyncGenerator<AnyPart, void> {
  let unmatchedParagraphs = seenParagraphs;
  let text = "";
  /**
   * Set from the answer until the asking step ends: the step's text before the answer, and what the
   * reader has been given.
   */
  let askingStep: { readonly before: string; readonly shown: ShownStep } | undefined;
  for await (const part of parts) {
    if (part.type === "text") text += part.text;
    // A `void` part retracts text, and `kept` is what remains valid.
    if (part.type === "void") text = part.kept;
    const isText = part.type === "text" || part.type === "void";
    if (
      askingStep !== undefined &&
      (isText || part.type === "stepEnd" || part.type === "waits" || part.type === "end")
    ) {
      const { length, mayGoOn } = findRepetition(text, unmatchedParagraphs);
      const mustBuffer = isText && mayGoOn;
      const from = Math.max(
        length,
        text.startsWith(askingStep.before) ? askingStep.before.length : 0,
      );
      if (!mustBuffer)
        yield* askingStep.shown.next(
          [from === 0 ? text : askingStep.before + text.slice(from)],
          true,
        );
    }
    if (askingStep === undefined || !isText) yield part;
    if (part.type === "question")
      unmatchedParagraphs = unmatchedParagraphs.filter(
        (paragraph) => !part.text.split("\n\n").includes(paragraph),
      );
    if (part.type === "stepEnd")
      [unmatchedParagraphs, text, askingStep] = [
        findRepetition(text, unmatchedParagraphs).left,
        "",
        undefined,
      ];
    if (part.type === "answer" && part.id === answeredQuestionId)
      askingStep = { before: text, shown: new ShownStep(part.step, text) };
  }
}

interface Repeated {
  /** The length of the text's beginning that consists of paragraphs that the client has seen. */
  readonly length: number;
  /** The seen paragraphs after the last one that matched. */
  readonly left: readonly string[];
  /** Whether more text could complete another seen paragraph. */
  readonly mayGoOn: boolean;
}

function findRepetition(text: string, paragraphs: readonly string[]): Repeated {
  let rest = text;
  let used = 0;
  for (const [at, paragraph] of paragraphs.entries()) {
    if (!rest.trimStart().startsWith(paragraph.trim())) continue;
    rest = rest.trimStart().slice(paragraph.trim().length);
    if (paragraph !== paragraph.trimEnd()) rest = rest.trimStart();
    used = at + 1;
  }
  const left = paragraphs.slice(used);
  return {
    length: text.length - rest.length,
    left,
    mayGoOn: left.some((paragraph) => paragraph.trim().startsWith(rest.trimStart())),
  };
}
