/**
 * Proposes a request's command, and first stores its large values as bodies, outside the log.
 *
 * - V1: A dry run comes first, so a command that would be rejected or is a duplicate stores
 *   nothing. That way, quotas and rate limits protect the disks too.
 * - V2: Only a few commands are stored at a time, so that Raft's messages don't wait behind their
 *   chunks. The total size of the waiting commands is limited.
 */

import {
  type Command,
  type CommandResult,
  limits,
  listLargeValues,
  moveLargeValues,
  Semaphore,
  splitBody,
  TriadError,
} from "@triad/protocol";
import { addFirstSlot } from "../../leader/duties/slots.ts";
import { attachChatAnswer } from "../../leader/questions/chat-answer.ts";
import type { Clock, Sha256 } from "../../ports.ts";
import { rules } from "../../rules/state/rules.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { applyValueLimits } from "./value-limits.ts";

export interface ValueProposerParts {
  readonly state: StateReader;
  readonly clock: Pick<Clock, "wallMs">;
  readonly sha256: Sha256;
  readonly reads: { current(): Promise<unknown> };
  readonly replica: { readonly appliedIndex: number };
  readonly propose: (command: Command) => Promise<CommandResult>;
  /** Returns once a majority has the chunks on disk. */
  readonly storeChunks: (chunks: ReadonlyMap<string, Uint8Array>) => Promise<void>;
}

export class ValueProposer {
  private readonly parts: ValueProposerParts;
  private readonly storeSemaphore = new Semaphore(limits.VALUE_BYTES_MAX);
  private waitingBytes = 0;

  constructor(parts: ValueProposerParts) {
    this.parts = parts;
  }

  /** @throws TriadError if a value is too large, or can't be stored now */
  async propose(originalCommand: Command): Promise<CommandResult> {
    const { propose } = this.parts;
    const command = applyValueLimits(originalCommand);
    const largeValues = listLargeValues(command);
    const bytes = largeValues.reduce((sum, text) => sum + Buffer.byteLength(text), 0);
    if (bytes === 0) return propose(command);
    if (this.waitingBytes + bytes > limits.VALUES_WAITING_BYTES_MAX)
      throw new TriadError(
        "TRIAD_OVERLOADED",
        "Too many large requests wait at this coordinator. Repeat this one later.",
      );
    this.waitingBytes += bytes;
    try {
      return await this.storeSemaphore.run(() => this.storeAndPropose(command), bytes);
    } finally {
      this.waitingBytes -= bytes;
    }
  }

  private async storeAndPropose(inlineCommand: Command): Promise<CommandResult> {
    const { state, clock, sha256, reads, replica, propose, storeChunks } = this.parts;
    await reads.current();
    const chunks = new Map<string, Uint8Array>();
    const command = moveLargeValues(attachChatAnswer(state, inlineCommand), (text) => {
      const split = splitBody(text, Buffer.from(text), sha256);
      for (const [hash, bytes] of split.chunks) chunks.set(hash, bytes);
      return split.body;
    });
    const nowMs = clock.wallMs();
    const planned = command.type === "AddSchedule" ? addFirstSlot(command, nowMs) : command;
    const { result } = rules.planCommand(state, planned, nowMs, sha256, () => []);
    if (result.outcome !== "ok") return { ...result, index: replica.appliedIndex }; // Follows V1.
    await storeChunks(chunks);
    return propose(command);
  }
}
