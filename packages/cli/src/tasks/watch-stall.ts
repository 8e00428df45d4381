/** Tells a user who waits for a task why it does not continue. Each reason is shown once. */
import { setTimeout as pause } from "node:timers/promises";
import type { Task, TriadClient } from "@triad/client";
import { describeStall, questionLines, questionsOf } from "./standstill.ts";

/** Most tasks have moved on by then. */
const FIRST_LOOK_MS = 1_000;
const LOOK_EVERY_MS = 2_000;

export async function watchForStall(
  client: TriadClient,
  task: Task,
  say: (text: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const reported = new Set<string>();
  const once = (key: string, text: string): void => {
    if (!reported.has(key)) say(text);
    reported.add(key);
  };
  try {
    for (let waitMs = FIRST_LOOK_MS; ; waitMs = LOOK_EVERY_MS) {
      await pause(waitMs, undefined, { signal });
      const view = await task.view({ signal });
      const asked = await questionsOf(client, view, signal);
      for (const { task: by, waiting } of asked) {
        const lines = questionLines(by, waiting);
        once(
          `${by}/${waiting.step}/${waiting.member}/${waiting.n}`,
          `the task waits for a person: ${lines.join("\n")}`,
        );
      }
      const standstill =
        asked.length > 0 ? undefined : describeStall(view, await client.cluster({ signal }));
      if (standstill !== undefined) once(standstill, standstill);
    }
  } catch {
    // The task has ended, or the cluster does not answer. The code that waits for the task reports
    // the error.
  }
}
