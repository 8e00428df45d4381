/** Finds and cancels the open tasks of conversations that are to be deleted. */
import { setTimeout as pause } from "node:timers/promises";
import type { TriadClient } from "@triad/client";
import { TriadError } from "@triad/protocol/words";
import { note } from "../terminal/output.ts";
import { questionsOf } from "./standstill.ts";

const OPEN: readonly string[] = ["queued", "running", "waiting"];
const POLL_MS = 500;

export const isOpenStatus = (status: string): boolean => OPEN.includes(status);

export const isGone = (error: unknown): boolean =>
  error instanceof TriadError && error.code === "TRIAD_CONVERSATION_NOT_FOUND";

/** Within a conversation, the oldest comes first. */
export async function findOpenTasks(
  client: TriadClient,
  conversations: Iterable<string>,
): Promise<readonly string[]> {
  const open: string[] = [];
  for (const id of conversations) {
    try {
      const { tasks } = await client.conversation(id, { last: 1 });
      open.push(...tasks.filter(({ status }) => OPEN.includes(status)).map(({ task }) => task));
    } catch (error) {
      if (!isGone(error)) throw error;
    }
  }
  return open;
}

/** @throws TriadError TRIAD_CONVERSATION_BUSY if an undo needs a person */
export async function cancelOpenTasks(
  client: TriadClient,
  conversations: Iterable<string>,
): Promise<void> {
  // Reversed, so that queued tasks are cancelled first and none of them starts.
  await cancelTasks(client, (await findOpenTasks(client, conversations)).toReversed());
}

/**
 * Removes a conversation or an actor, and cancels each task that the cluster still reports as open.
 * These can be tasks of a chat's other branches, or tasks that have just begun.
 */
export async function cancelUntilRemoved<T>(
  client: TriadClient,
  remove: () => Promise<T>,
): Promise<T> {
  for (;;) {
    try {
      return await remove();
    } catch (error) {
      if (!(error instanceof TriadError && error.code === "TRIAD_CONVERSATION_BUSY")) throw error;
      const { task } = error.details as { readonly task: string };
      // Cancelling a caller sends an undo to each actor that it has called. That message must run.
      if ((await client.task(task)).undoes === undefined) await cancelTasks(client, [task]);
      else {
        note(`task ${task} undoes a message to an actor; waiting for that to finish`);
        await waitForUndo(client, task);
      }
    }
  }
}

export async function cancelTasks(client: TriadClient, tasks: readonly string[]): Promise<void> {
  for (const task of tasks) {
    const { status } = await client.cancel(task);
    note(
      OPEN.includes(status)
        ? `task ${task} is undoing its work; waiting for that to finish`
        : `task ${task} is ${status}`,
    );
  }
  for (const task of tasks) await waitForUndo(client, task);
}

async function waitForUndo(client: TriadClient, task: string): Promise<void> {
  for (;;) {
    const view = await client.task(task);
    if (!OPEN.includes(view.status)) return;
    const [asked] = await questionsOf(client, view);
    if (asked !== undefined)
      throw new TriadError(
        "TRIAD_CONVERSATION_BUSY",
        `the undo of task ${asked.task} needs a person; see \`triad tasks show ${asked.task}\`, answer, and delete again`,
        { task: asked.task },
      );
    await pause(POLL_MS);
  }
}
