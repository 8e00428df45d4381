/**
 * An in-memory journal for one step. The real apply would need a team and a log. Here the test
 * decides the answers and passes the records to the next start.
 */
import type { CommandResult, JournalEntry } from "@triad/protocol";
import type { EffectCommand, EffectRecorder } from "../../src/ports.ts";

export class MemoryJournal implements EffectRecorder {
  readonly commands: EffectCommand[] = [];
  /** Effects with an outcome, as in the next dispatch. */
  readonly entries = new Map<number, JournalEntry>();
  attempt = 1;
  /**
   * Undefined: the log accepts the command. A pending promise simulates a cluster without a leader.
   */
  answer: (command: EffectCommand) => CommandResult | Promise<CommandResult> | undefined = () =>
    undefined;
  private readonly intents = new Map<
    number,
    { readonly name: string; readonly inputDigest: string }
  >();

  async record(command: EffectCommand): Promise<CommandResult> {
    this.commands.push(command);
    const answer = await this.answer(command);
    if (answer !== undefined) return answer;
    if (command.type === "EffectIntended") this.intents.set(command.n, command);
    else if (command.type === "EffectDone") {
      const { name = "", inputDigest = "" } = this.intents.get(command.n) ?? {};
      this.entries.set(command.n, {
        n: command.n,
        name,
        inputDigest,
        attempt: this.attempt,
        outcome: command.outcome,
      });
    }
    return { outcome: "ok", effect: { round: 0, parked: false } };
  }

  get said(): readonly string[] {
    const words = {
      EffectIntended: "intend",
      ReserveCost: "reserve",
      CallPaid: "paid",
      ChatStopped: "stopped",
      ChatApproval: "approval",
      ToolEnded: "tool ended",
      StartBackground: "start",
      CancelBackground: "cancel",
    };
    return this.commands.map(
      (command) =>
        `${command.type === "EffectDone" ? command.outcome.kind : words[command.type]} ${command.n}`,
    );
  }
}
