/**
 * Warns of tools that a model of `turn.model` has called although they were not passed through
 * `turn.tools`. Their calls are not recorded, so they would run again in each run of the step.
 */
import type { LanguageModelV4GenerateResult } from "@ai-sdk/provider";

/** The hand-offs of other frameworks are tools that do nothing outside. */
const HAND_OFF = /^transfer_(?:back_)?to_/;

export class UnrecordedTools {
  private readonly exemptTools = new Set<string>();

  exempt(name: string): void {
    this.exemptTools.add(name);
  }

  /**
   * Yields one warning for each tool that is not recorded.
   * @param answer a response after which the model was asked again, so its tools have run
   */
  *warnings(answer: LanguageModelV4GenerateResult | undefined): Generator<string> {
    for (const part of answer?.content ?? []) {
      if (
        part.type !== "tool-call" ||
        part.providerExecuted === true ||
        this.exemptTools.has(part.toolName) ||
        HAND_OFF.test(part.toolName)
      )
        continue;
      this.exemptTools.add(part.toolName);
      yield `the tool "${part.toolName}" is not in turn.tools, so it runs again whenever the step starts again; if that is intended, pass it with \`effect: false\``;
    }
  }
}
