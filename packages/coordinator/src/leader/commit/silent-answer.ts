/**
 * After a crash or a restart, an answer stays assigned to its worker until that worker counts as
 * lost. If Stop comes in that time, no code is running that could save the answer. The state does
 * not show this, so the leader writes it into the command (see replay-after-stop.ts).
 */
import type { Command } from "@triad/protocol";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

export function markSilentAnswer(
  tx: StateReader,
  command: Command,
  isWorkerAlive: (worker: string) => boolean,
): Command {
  if (command.type !== "EndTask" && command.type !== "OpenTask") return command;
  const id =
    command.type === "EndTask" ? command.task : tx.conversation(command.conversation)?.busy;
  const task = typeof id === "string" ? tx.task(id) : undefined;
  const [member] = task?.step?.members ?? [];
  if (!task?.isForChatAgent || member?.state !== "assigned" || member.worker === null)
    return command;

  return isWorkerAlive(member.worker) ? command : { ...command, isWorkerSilent: true };
}
