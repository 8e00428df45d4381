/**
 * Gives each tool call a unique id, and streams the call's input to the browser under that id. This
 * is for tasks that an application's route has started with `client.streamChat`.
 */
import { hash } from "node:crypto";
import type { LanguageModelV4StreamPart } from "@ai-sdk/provider";
import { findParts, type ModelResponse } from "@triad/protocol";
import { createCallId, type InputPiece, isUniqueCallId } from "@triad/protocol/internal";
import { getApprover } from "../authoring/answered-by.ts";
import type { Tool } from "../authoring/turn.ts";
import type { History } from "./history.ts";
import type { ToolSet } from "./round-context.ts";

/**
 * A piece is sent once it has this share of the input so far. So a long input has hundreds of
 * pieces, and not thousands.
 */
const PIECE_SHARE = 1 / 200;

export class RouteCalls {
  private readonly history: History;
  private readonly key: string;
  /** By the provider's id: what has not been sent yet. */
  private readonly pending = new Map<string, InputPiece>();

  /** @param key the idempotency key of the model's call */
  constructor(history: History, key: string) {
    this.history = history;
    this.key = key;
  }

  /** Call this before the response is recorded. */
  renameCalls(response: ModelResponse): ModelResponse {
    const { message, toolCalls } = response;
    const parts = message.parts.map((part) =>
      part.type === "tool-call" && part.providerExecuted !== true
        ? { ...part, toolCallId: this.chooseId(part.toolCallId) }
        : part,
    );
    return {
      ...response,
      message: { ...message, parts },
      toolCalls: toolCalls.map((call) => ({ ...call, id: this.chooseId(call.id) })),
    };
  }

  /** Returns the piece of a call's input that the browser should get now, if there is one. */
  takePiece(part: LanguageModelV4StreamPart, tools: ToolSet): InputPiece | undefined {
    if (part.type === "tool-input-start") {
      const { id, toolName: tool, providerExecuted } = part;
      // If a call's id is missing or belongs to another call, its final id is known only at the
      // end, so its input is not streamed.
      if (this.pending.delete(id) || id === "" || providerExecuted || !mayStream(tool, tools))
        return undefined;
      const dynamic = tools[tool]?.type === "dynamic";
      this.pending.set(id, {
        type: "input",
        toolCall: this.chooseId(id),
        tool,
        at: 0,
        text: "",
        ...(dynamic && { dynamic }),
      });
      return this.pending.get(id);
    }
    if (part.type !== "tool-input-delta" && part.type !== "tool-input-end") return undefined;
    const before = this.pending.get(part.id);
    if (before === undefined) return undefined;
    const piece = { ...before, text: before.text + ("delta" in part ? part.delta : "") };
    const { at, text } = piece;
    const isDue = text.length > ("delta" in part ? at * PIECE_SHARE : 0);
    this.pending.set(part.id, isDue ? { ...piece, at: at + text.length, text: "" } : piece);
    return isDue ? piece : undefined;
  }

  private chooseId(id: string): string {
    const isUsed = (): boolean =>
      this.history.entries.some(({ messages }) =>
        findParts(messages, "tool-call").some(({ toolCallId }) => toolCallId === id),
      );
    return isUniqueCallId(id) && !isUsed() ? id : createCallId(hash("sha256", `${this.key} ${id}`));
  }
}

/**
 * Whether a tool's input may be streamed. If another call waits for a reviewer, a call that the
 * user answers needs its own step in the chat UI, and that is known only later (the coordinator's
 * step-layout.ts).
 */
function mayStream(name: string, tools: ToolSet): boolean {
  const tool = Object.hasOwn(tools, name) ? tools[name] : undefined;
  // A tool with `effect: false` has no record, so the browser would never see its call end.
  if (tool === undefined || tool.effect === false) return false;
  const asksReviewer = (one: Tool): boolean =>
    Boolean(one.needsApproval) && getApprover(one) === "staff";
  const asksUser = tool.needsApproval ? !asksReviewer(tool) : tool.execute === undefined;
  return !asksUser || !Object.values(tools).some(asksReviewer);
}
