/**
 * Extracts the text that the user should read from the parts of a response or a stream. It skips a
 * provider's asides, such as its commentary while it works. The parts themselves stay as they are.
 */
import type {
  LanguageModelV4Content,
  LanguageModelV4StreamPart,
  SharedV4ProviderMetadata,
} from "@ai-sdk/provider";
import { isCompaction } from "@triad/protocol";

/** Claude's summary of a long history, and what OpenAI's models say while they work. */
const isAside = (data: SharedV4ProviderMetadata | undefined): boolean =>
  isCompaction(data) || Object.values(data ?? {}).some((own) => own["phase"] === "commentary");

export class AnswerText {
  private readonly asideIds = new Set<string>();
  private lastCharacter = "";
  /**
   * A provider has run a tool since the last text. Other texts are parts of one sentence, such as
   * those around a citation.
   */
  private needsSeparator = false;

  /** Returns what this part adds to the text. */
  next(part: LanguageModelV4StreamPart | LanguageModelV4Content): string {
    if (part.type === "tool-result") this.needsSeparator = true;
    if (part.type === "text-start") {
      if (isAside(part.providerMetadata)) this.asideIds.add(part.id);
      else this.asideIds.delete(part.id);
    }
    if (part.type === "text")
      return isAside(part.providerMetadata) ? "" : this.appendText(part.text);
    return part.type === "text-delta" && !this.asideIds.has(part.id)
      ? this.appendText(part.delta)
      : "";
  }

  private appendText(piece: string): string {
    if (piece === "") return "";
    const gap =
      this.needsSeparator && /^\S\S$/.test(this.lastCharacter + piece.charAt(0)) ? "\n\n" : "";
    this.needsSeparator = false;
    this.lastCharacter = piece.slice(-1);
    return gap + piece;
  }
}

export function extractAnswerText(content: readonly LanguageModelV4Content[]): string {
  const answerText = new AnswerText();
  return content.map((part) => answerText.next(part)).join("");
}
