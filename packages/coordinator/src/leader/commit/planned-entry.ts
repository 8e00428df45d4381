/** An entry that the leader has applied, from its first command until it is committed. */
import type { Assignment, Command, CommandResult } from "@triad/protocol";
import type { AppliedEntry } from "../../log/state-machine.ts";
import { keys } from "../../rules/state/records/keys.ts";
import type { StateEvent } from "../../rules/state/store/application.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { Transaction } from "../../rules/state/store/transaction.ts";
import type { AppendPlan, LogPosition } from "./planner.ts";

/** Upper bound for what an entry has beside its commands. */
export const ENTRY_HEAD_BYTES = 16;

export class PlannedEntry<Sender> implements LogPosition {
  /** The state after the entry's commands. It has only their writes, and reads on below. */
  readonly state: Transaction;
  readonly at: number;
  readonly level: number;
  readonly picks: Assignment[] = [];
  /** What the senders are told once the entry is committed. Not all have a command in it. */
  readonly replies: { readonly sender: Sender; readonly result: CommandResult }[] = [];
  bytes: number = ENTRY_HEAD_BYTES;
  /**
   * The entry changes the team or the settings. Nothing may be planned on top of it, because the
   * router's caches and the log time follow only the committed ones.
   */
  changesSetup = false;
  private readonly commands: Command[] = [];
  private readonly events: StateEvent[] = [];
  private readonly parts: Uint8Array[] = [];

  /** @param before the state after the previous entry of the log */
  constructor(before: StateReader, at: number) {
    this.state = new Transaction(before);
    this.at = at;
    this.level = before.level();
  }

  /** The number of its commands. */
  get size(): number {
    return this.commands.length;
  }

  add(sender: Sender, plan: AppendPlan, encoded: Uint8Array): void {
    const { command, picks, result, events, writes } = plan;
    this.state.merge(writes);
    this.commands.push(command);
    for (const event of events) this.events.push(event);
    this.picks.push(...picks);
    this.parts.push(encoded);
    this.bytes += encoded.length;
    this.changesSetup ||= writes.has(keys.team) || writes.has(keys.config);
    this.addAnswer(sender, result);
  }

  addAnswer(sender: Sender, result: CommandResult): void {
    this.replies.push({ sender, result });
  }

  /** The encoded commands. They are views of a larger buffer, so the entry does not keep them. */
  takeParts(): readonly Uint8Array[] {
    return this.parts.splice(0);
  }

  toApplied(): AppliedEntry {
    const { at, commands, events } = this;
    return { at, commands, events, writes: this.state.writes(), weight: commands.length };
  }
}
