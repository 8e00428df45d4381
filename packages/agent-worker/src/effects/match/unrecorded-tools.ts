/**
 * Keeps the records inside a tool with `effect: false` for the call of the tool that made them. Its
 * code runs again in each replay, and parallel calls then reach their records in any order.
 *
 * - An answer is never given to another call, because the person was asked about this one.
 * - Any other record is reserved only while its call may still come for it. Calls can share one
 *   effect through a cache, and whichever comes first then needs the record, or it would pay twice.
 *
 * Both apply only to the ids that this run has seen. A model that is asked again uses new ids, and
 * code may make up new ones in each run.
 */
import type { RecordedEffect, RecordOwner } from "../../core/effects/effect-matcher.ts";
import { enclosingTool, toRecordedId } from "../enclosing-tool.ts";

interface ToolCall {
  /** How many of its inner calls have no result yet. With none, the tool's own code is at work. */
  openCalls: number;
  hasEnded: boolean;
}

/** "Other" and "self" refer to the tool whose code runs in the async context. */
export class UnrecordedTools {
  private readonly callsById = new Map<string, ToolCall>();

  /** Call this when the tool is called, before its approval. */
  addTool(toolCallId: string, result: Promise<unknown>): void {
    const call = { openCalls: 0, hasEnded: false };
    this.callsById.set(toRecordedId(toolCallId), call);
    const end = (): void => {
      call.hasEnded = true;
    };
    result.then(end, end);
  }

  /** Call this for each call of the step's journal. */
  addInnerCall(result: Promise<unknown>): void {
    const tool = this.findOwn();
    if (tool === undefined) return;
    tool.openCalls++;
    const end = (): void => void tool.openCalls--;
    result.then(end, end);
  }

  isAnswerOfOther(record: RecordedEffect): boolean {
    return record.kind === "question" && this.findOtherOwner(record) !== undefined;
  }

  readOwner({ toolCall }: RecordedEffect): RecordOwner {
    const owner = toolCall === undefined ? undefined : this.callsById.get(toolCall);
    if (owner === undefined || owner.hasEnded) return "unknown";
    return owner === this.findOwn() ? "self" : "other";
  }

  /** Whether the record's tool is running its own code, and so may be about to claim it. */
  isOwnerAtWork({ toolCall }: RecordedEffect): boolean {
    const owner = toolCall === undefined ? undefined : this.callsById.get(toolCall);
    return owner?.hasEnded === false && owner.openCalls === 0;
  }

  private findOtherOwner({ toolCall }: RecordedEffect): ToolCall | undefined {
    const owner = toolCall === undefined ? undefined : this.callsById.get(toolCall);
    return owner && owner !== this.findOwn() ? owner : undefined;
  }

  private findOwn(): ToolCall | undefined {
    const tool = enclosingTool.getStore();
    return tool && this.callsById.get(toRecordedId(tool.toolCallId));
  }
}
