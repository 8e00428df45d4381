/**
 * Deletes temporary chats some minutes after their last answer, unless that answer waits for the
 * user. Only the answer's chunks show a call that waits for the browser, and the rules can't read
 * large values. So the leader decides here, and proposes the removal.
 *
 * A chat that waits is looked at again after its next request. If none comes, retention removes it
 * (rules/state/features/chats/chat-retention.ts).
 */
import { type Command, limits, type StoredBody } from "@triad/protocol";
import { TEMPORARY_CHAT_MS } from "@triad/protocol/internal";
import { ChunkLines, type UiChunk } from "@triad/protocol/words";
import { isUnusedApproval } from "../../rules/state/features/chats/chat-approvals.ts";
import { readChat } from "../../rules/state/features/chats/chat-store.ts";
import type { ChatRecord } from "../../rules/state/records/chat-records.ts";
import { keys } from "../../rules/state/records/keys.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { readChatAnswer } from "../views/chat-answer.ts";
import { readMessagesBackwards } from "../views/request-messages.ts";

interface TemporaryChatPorts {
  readonly state: StateReader;
  readonly readBody: (body: StoredBody) => Promise<string>;
  readonly write: (command: Command) => Promise<unknown>;
}

const OPEN_STATES: readonly unknown[] = ["input-available", "approval-requested"];
const CALL_ENDS = /^tool-(?:output-|input-error)/;

export class TemporaryChats {
  private readonly ports: TemporaryChatPorts;
  /** The list is in the order of the last use. All chats up to this key have been looked at. */
  private after: string = keys.temporaryChats;

  constructor(ports: TemporaryChatPorts) {
    this.ports = ports;
  }

  /** Removes all that are due. If an answer can't be read, it throws after it has removed the others. */
  async removeDue(nowMs: number): Promise<void> {
    const { state, write } = this.ports;
    const usedBefore = nowMs - TEMPORARY_CHAT_MS;
    const errors: unknown[] = [];
    for (let { after } = this; ; ) {
      const listed = state.first(keys.temporaryChats, limits.CHATS_REMOVED_MAX, after);
      const due = [...listed].filter(([, { at }]) => at < usedBefore);
      const chats: string[] = [];
      for (const [position, { key }] of due) {
        const chat = readChat(state, key);
        // A chat with an open task moves to the end of the list when that task ends. A chat that
        // can't be read stays too, because `push` returns a truthy length.
        const stays =
          chat?.open !== 0 || (await this.waitsForUser(chat).catch((error) => errors.push(error)));
        if (!stays) {
          chats.push(key);
        }
        after = position;
      }
      if (chats.length > 0) {
        await write({ type: "RemoveChats", chats, usedBefore, space: "" });
      }
      if (errors.length === 0) {
        this.after = after;
      }
      if (due.length < limits.CHATS_REMOVED_MAX) {
        break;
      }
    }
    if (errors.length > 0) {
      throw errors[0];
    }
  }

  private async waitsForUser({ head }: ChatRecord): Promise<boolean> {
    const { state } = this.ports;
    const task = state.task(head);
    const { kept: approvalKeys = [] } = state.input(head)?.chatRequest ?? {};
    if (approvalKeys.some((key) => isUnusedApproval(state, key))) {
      return true;
    }
    return task?.status === "completed" && (await this.hasOpenCall(task));
  }

  /** Whether the browser's last message, with this answer, has a call without a result. */
  private async hasOpenCall(task: TaskRecord): Promise<boolean> {
    const { state, readBody } = this.ports;
    const { value: last } = await readMessagesBackwards(this.ports, task).next();
    const earlier = last?.role === "assistant" ? last.parts : [];
    const openCalls = new Set(
      earlier
        .filter((part) => OPEN_STATES.includes(part["state"]) && part["providerExecuted"] !== true)
        .map((part) => part["toolCallId"]),
    );

    const decoder = new ChunkLines();
    for (const line of (await readChatAnswer(state, task.id, readBody)).lines) {
      const { type, toolCallId, providerExecuted }: UiChunk = decoder.decode(line) ?? { type: "" };
      const isOwnCall = type === "tool-input-available" && providerExecuted !== true;
      if (isOwnCall || type === "tool-approval-request") {
        openCalls.add(toolCallId);
      } else if (CALL_ENDS.test(type)) {
        openCalls.delete(toolCallId);
      }
    }
    return openCalls.size > 0;
  }
}
