/**
 * Progress: when all is answered, each task ends, nothing waits, and the next message works. The
 * waits of a play report what never ends.
 */
import type { TaskRow } from "triad/client";
import type { Play } from "../play.ts";

/** The errors that a story's faults cause. */
const PLANNED = /filter|BUDGET|bank refuses|outcome is unknown|fetch failed|did not end within/;

/** @param last the task of the last message, which meets no fault */
export function checkOutcomes(
  { story, tasks, trace, cancelled }: Play,
  last: TaskRow | undefined,
): void {
  if (last?.status !== "completed")
    trace.fail("progress/next-message-fails", last?.error?.message ?? "it has no task");
  // With `once`, a call gets an error while an equal one waits for a person.
  const failsOnEqualCall = Object.values(story.tools).some(
    ({ once, failsStep, asks, onDoubt }) => once && failsStep && (asks || onDoubt === "ask"),
  );
  for (const { task, status, error } of tasks.rows) {
    const text = JSON.stringify(error ?? null);
    const isPlanned = PLANNED.test(text) || (failsOnEqualCall && text.includes("already begun"));
    if (status === "failed" && !isPlanned)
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
