/** Runs a periodic job in which the leader deletes the temporary chats that are due. */
import { messageOf } from "@triad/protocol";
import type { Commands } from "../api/requests/commands.ts";
import { TemporaryChats } from "../api/requests/temporary-chats.ts";
import type { Replica } from "../leader/replica.ts";
import type { BodyStore } from "../log/large-outputs/body-store.ts";
import { schedulePass } from "../passes.ts";
import { keys } from "../rules/state/records/keys.ts";
import type { Parts } from "./parts.ts";

const PASS_MS = 5_000;

/** Starts the job, and returns a function that stops it. */
export function startRemovingTemporaryChats(
  { clock, log, store }: Parts,
  replica: Replica,
  commands: Commands,
  bodies: BodyStore,
): () => void {
  const chats = new TemporaryChats({
    state: store.history,
    readBody: (body) => bodies.text(body),
    write: (command) => commands.write(command),
  });
  // Erasing deleted chats from the disk needs a checkpoint of the whole log. An election adds an
  // entry that causes no checkpoint, so the leader then writes a `Tick`.
  const lacksCheckpoint = (): boolean =>
    store.applied.index > store.checkpoint.index &&
    clock.wallMs() - store.meta().at > PASS_MS &&
    store.get(keys.erasure) !== undefined;
  let isStopped = false;
  const pass = async (): Promise<void> => {
    try {
      if (replica.leads && lacksCheckpoint()) await commands.write({ type: "Tick" });
      if (replica.leads) await chats.removeDue(clock.wallMs());
    } catch (error) {
      if (!isStopped)
        log.warn({ error: messageOf(error) }, "a temporary chat was not deleted; this is retried");
    }
    if (!isStopped) next = schedulePass(clock, PASS_MS, () => void pass());
  };
  let next = schedulePass(clock, PASS_MS, () => void pass());
  return () => {
    isStopped = true;
    next.cancel();
  };
}
