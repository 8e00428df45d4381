/**
 * Finds the tool calls that the AI SDK has accepted but not run. It returns a call that needs its
 * `toolApproval` to the step's code, and asks nobody.
 */
import type { LanguageModelV4CallOptions, LanguageModelV4GenerateResult } from "@ai-sdk/provider";
import { TriadError } from "@triad/protocol";

export interface AcceptedCall {
  readonly toolCallId: string;
  readonly abortSignal?: AbortSignal;
}

export class DroppedToolCalls {
  /** The valid calls that have not run, by their ids. */
  private readonly accepted = new Map<string, AcceptedCall & { readonly name: string }>();
  /** The AI SDK runs only the calls of a response that the model has finished. */
  private readonly runnableIds = new Set<string>();

  noteAnswer({ content, finishReason }: LanguageModelV4GenerateResult): void {
    if (finishReason.unified !== "tool-calls" && finishReason.unified !== "stop") return;
    for (const part of content)
      if (part.type === "tool-call") this.runnableIds.add(part.toolCallId);
  }

  noteAccepted(name: string, { toolCallId, abortSignal }: AcceptedCall): void {
    this.accepted.set(toolCallId, { name, toolCallId, ...(abortSignal && { abortSignal }) });
  }

  noteRun(toolCallId: string): void {
    this.accepted.delete(toolCallId);
  }

  /** A call is not dropped if the model is told of its denial. */
  noteRequest({ prompt }: LanguageModelV4CallOptions): void {
    if (this.accepted.size === 0) return;
    for (const part of prompt.flatMap((message) =>
      message.role === "tool" ? message.content : [],
    ))
      if (part.type === "tool-result") this.accepted.delete(part.toolCallId);
  }

  /** The step's code has returned. @throws TriadError TRIAD_STEP_INVALID */
  checkStepEnd(): void {
    for (const { name, toolCallId, abortSignal } of this.accepted.values()) {
      if (!this.runnableIds.has(toolCallId) || abortSignal?.aborted === true) continue;
      const message = `the step has returned, but the model's call of "${name}" has not run. In a step, \`toolApproval\` asks nobody: give the tool \`needsApproval\`, or pass the agent's settings to defineAgent`;
      throw new TriadError("TRIAD_STEP_INVALID", message, { isNonRetryable: true });
    }
  }
}
