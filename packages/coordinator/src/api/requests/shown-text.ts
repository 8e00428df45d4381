/**
 * Before a task is stopped, asks its worker what the running step has streamed so far. That text is
 * then recorded, so that the model later knows which partial answer the user has seen.
 */
import { mintId, type NoteShown } from "@triad/protocol";
import type { Clock, Messenger } from "../../ports.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

/** A worker that is gone does not answer. The task is then stopped without its text. */
const REPLY_TIMEOUT_MS = 1_000;

interface Ports {
  readonly state: StateReader;
  readonly clock: Clock;
  readonly messenger: Messenger;
  readonly randomBytes: (count: number) => Uint8Array;
}

/** Undefined if nothing was shown, or if no model would read it. */
export async function shownText(
  { state, clock, messenger, randomBytes }: Ports,
  task: string,
): Promise<NoteShown | undefined> {
  const { n: step = 0, members = [] } = state.task(task)?.step ?? {};
  const [member, ...others] = members;
  if (member?.state !== "assigned" || member.worker === null || others.length > 0) return undefined;
  if (state.agent(member.agent ?? "")?.manifest.instructed === undefined) return undefined;
  const { fence, worker } = member;
  const { promise, resolve } = Promise.withResolvers<string>();
  // The reply goes to a fresh id, so that the task's readers don't get it too.
  const to = mintId("task", randomBytes);
  let receivedText = "";
  const unsubscribe = messenger.onLiveEvents(to, ({ n, text: piece }) => {
    receivedText += piece;
    // The number 0 marks the last piece.
    if (n === 0) resolve(receivedText);
  });
  const cancel = clock.schedule(REPLY_TIMEOUT_MS, () => resolve(receivedText));
  messenger.toWorker(worker, { kind: "retell", fence, to });
  const text = await promise;
  unsubscribe();
  cancel();
  return text.trim() === "" ? undefined : { type: "NoteShown", task, step, text };
}
