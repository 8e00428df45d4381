/**
 * `ai` 6 has no chunk for the decision on an approval. If a stream replays the request, the UI shows
 * its buttons until the call has a result, although somebody has already answered. So such a request
 * is held back, and sent together with the result.
 */

import type { UIMessageChunk } from "ai";

type ApprovalRequest = Extract<UIMessageChunk, { type: "tool-approval-request" }>;

export class AnsweredApprovals {
  /** By the id of the call. */
  private readonly held = new Map<string, ApprovalRequest>();
  private readonly answeredIds = new Set<string>();
  private readonly callsInStep = new Set<string>();
  private readonly hasOpenQuestion: () => boolean;

  /** @param hasOpenQuestion whether the UI's current step has a question that the user can answer */
  constructor(hasOpenQuestion: () => boolean) {
    this.hasOpenQuestion = hasOpenQuestion;
  }

  /** @param answeredId the UI's id of the question, if its answer has caused these chunks */
  *filter(chunks: Iterable<UIMessageChunk>, answeredId?: string): Generator<UIMessageChunk> {
    if (answeredId !== undefined) this.answeredIds.add(answeredId);
    for (const chunk of chunks) {
      if (chunk.type === "tool-approval-request" && !chunk.isAutomatic) {
        // An answer also shows the other questions of its step, whose answers may follow.
        if (answeredId !== undefined || this.answeredIds.has(chunk.approvalId)) {
          this.held.set(chunk.toolCallId, chunk);
          continue;
        }
        this.held.delete(chunk.toolCallId);
      } else if (chunk.type === "finish-step") yield* this.endStep();
      else if ("toolCallId" in chunk && chunk.type.startsWith("tool-output"))
        yield* this.release(chunk.toolCallId);
      else if ("toolCallId" in chunk) this.callsInStep.add(chunk.toolCallId);
      yield chunk;
    }
  }

  /**
   * `useChat` sends a click only if each call of the step has an answer or a result. So beside an open
   * question, an answered approval must keep its buttons.
   */
  private *endStep(): Generator<UIMessageChunk> {
    if (this.hasOpenQuestion())
      for (const { toolCallId, approvalId } of this.held.values())
        if (this.callsInStep.has(toolCallId) || !this.answeredIds.has(approvalId))
          yield* this.release(toolCallId);
    this.callsInStep.clear();
  }

  private *release(toolCallId: string): Generator<UIMessageChunk> {
    const request = this.held.get(toolCallId);
    this.held.delete(toolCallId);
    if (request !== undefined) yield request;
  }
}
