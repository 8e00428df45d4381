/** Gives each call of a route's task one id, and streams its input to the page under that id. */
import { hash } from "node:crypto";
import type { LanguageModelV4StreamPart } from "@ai-sdk/provider";
import { findParts, type ModelResponse } from "@triad/protocol";
import { createCallId, type InputPiece, isUniqueCallId } from "@triad/protocol/internal";
import type { History } from "./history.ts";
import type { ToolSet } from "./round-context.ts";

/** Pieces grow with their input, so that a long one has hundreds of them, and not thousands. */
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

  /** Returns the piece that the page is to get now, if any. */
  takePiece(part: LanguageModelV4StreamPart, tools: ToolSet): InputPiece | undefined {
    if (part.type === "tool-input-start") {
      const { id, toolName: tool, providerExecuted } = part;
      // The id of a call that has none, or that of another call, is known only at the end.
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
 * A call that the user answers needs a step of its own if another one waits for the staff. That is
 * known only later (step-layout.ts).
 */
function mayStream(name: string, tools: ToolSet): boolean {
  const tool = Object.hasOwn(tools, name) ? tools[name] : undefined;
  // Without a record, no end of the call would reach the page.
  if (tool === undefined || tool.effect === false) return false;
  const asksUser = Boolean(tool.needsApproval) || tool.execute === undefined;
  return !asksUser || Object.values(tools).every(({ answeredBy }) => answeredBy !== "staff");
}
