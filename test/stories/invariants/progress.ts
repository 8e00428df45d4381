/**
 * Progress: when all is answered, each task ends, nothing waits, and the next message works. The
 * waits of a play report what never ends.
 */
import type { TaskRow } from "triad/client";
import type { Play } from "../play.ts";

/** The errors that a story's faults cause. */
const PLANNED = /filter|BUDGET|The bank|outcome is unknown|fetch failed|did not end within/;

/** @param last the task of the last message, which meets no fault */
export function checkOutcomes({ tasks, trace, cancelled }: Play, last: TaskRow | undefined): void {
  if (last?.status !== "completed")
    trace.fail("progress/next-message-fails", last?.error?.message ?? "it has no task");
  for (const { task, status, error } of tasks.rows) {
    const text = JSON.stringify(error ?? null);
    if (status === "failed" && !PLANNED.test(text))
      trace.fail("progress/fails-without-reason", `${trace.name(task)}: ${error?.message}`);
    if (status === "completed" && cancelled.has(task))
      trace.fail("progress/cancelled-task-completes", trace.name(task));
  }
}

export async function checkNothingWaits({ client, story, trace }: Play): Promise<void> {
  const { questions } = await client.questions();
  if (questions.length > 0) trace.fail("progress/question-left", JSON.stringify(questions));
  for (const [name, { awaitsSignal }] of Object.entries(story.tools))
    if (awaitsSignal && (await client.signals(name)).waits.length > 0)
      trace.fail("progress/wait-left", name);
  const [space] = await client.spaces();
  if (space?.tasks || space?.waiting) trace.fail("progress/count-left", JSON.stringify(space));
}
