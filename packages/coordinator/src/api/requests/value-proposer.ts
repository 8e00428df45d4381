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
  type Defaults,
  limits,
  listLargeValues,
  moveLargeValues,
  Semaphore,
  splitBody,
  TriadError,
} from "@triad/protocol";
import { getSizeLimits } from "@triad/protocol/internal";
import { addFirstSlot } from "../../leader/duties/slots.ts";
import { attachChatAnswer } from "../../leader/questions/chat-answer.ts";
import type { Clock, Sha256 } from "../../ports.ts";
import { rules } from "../../rules/state/rules.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { getRequestDefaults, getTaskDefaults } from "../../rules/state/store/task-defaults.ts";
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

function getCommandDefaults(state: StateReader, command: Command): Defaults {
  if (command.type === "OpenTask") return getRequestDefaults(state, command.conversation);
  if (command.type === "EffectResolved") return getTaskDefaults(state, state.task(command.task));
  if (command.type === "ChangeChat" && command.reply !== undefined)
    return getTaskDefaults(state, state.task(command.reply.task));
  return getRequestDefaults(state);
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
    const { state, propose } = this.parts;
    const defaults = getCommandDefaults(state, originalCommand);
    const command = applyValueLimits(originalCommand, getSizeLimits(defaults));
    const largeValues = defaults.allowsLargeValues ? listLargeValues(command) : [];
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
    const { result } = rules.rehearse(state, planned, nowMs, sha256);
    if (result.outcome !== "ok") return { ...result, index: replica.appliedIndex }; // Follows V1.
    await storeChunks(chunks);
    return propose(command);
  }
}
