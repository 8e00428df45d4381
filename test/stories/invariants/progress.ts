/**
 * Progress: when all is answered, each task ends, nothing waits, and the next message works. The
 * waits of a play report what never ends.
 */
import type { TaskRow } from "triad/client";
import type { Play } from "../play.ts";
import type { Story } from "../script/story.ts";
import { tellsOfChangedChatAgent } from "./reading.ts";

/** The errors that a story's faults cause. */
const PLANNED =
  /filter|BUDGET|The bank|outcome is unknown|fetch failed|did not end within|An equal call/;

function isPlanned({ place, tools }: Story, error: string): boolean {
  // A model would read a refusal, but the code of a job may leave it uncaught.
  if (place === "wrapped" && error.includes("a person did not allow")) return true;
  const isEdited = Object.values(tools).some(({ edit }) => edit);
  return PLANNED.test(error) || (isEdited && tellsOfChangedChatAgent(error));
}

/** A model that repeats failed calls can use up the rounds of `turn.generate`. The last has no tools. */
function hasSpentItsRounds({ world }: Play, { task, error }: TaskRow): boolean {
  const roundsMax = /has used all (\d+) rounds/.exec(error?.message ?? "")?.[1];
  if (roundsMax === undefined) return false;
  const rounds = world.model.requests.filter((sent) => sent.task === task && sent.move.calls);
  return rounds.length >= Number(roundsMax) - 1;
}

/** Only in rounds can the model still get a conflict that arises after the tool's result. */
function hasLateConflict(play: Play, { task, error }: TaskRow): boolean {
  const { story, world } = play;
  const mayFail =
    story.place === "generate" ||
    play.isInEnsemble(task) ||
    Object.values(story.tools).some(({ setsFacts, failsStep }) => setsFacts && failsStep);
  const hasRival = world.bank.ledger.some(
    ({ traits, tries }) =>
      (traits.setsFacts ?? traits.notesSource) && tries.some(({ call }) => call.task !== task),
  );
  return error?.code === "TRIAD_FACT_CONFLICT" && mayFail && hasRival;
}

/** @param last the task of the last message, which meets no fault */
export function checkOutcomes(play: Play, last: TaskRow | undefined): void {
  const { tasks, trace, cancelled } = play;
  if (last?.status !== "completed")
    trace.fail("progress/next-message-fails", last?.error?.message ?? "it has no task");
  for (const row of tasks.rows) {
    const { task, status, error } = row;
    const text = JSON.stringify(error ?? null);
    const hasReason =
      isPlanned(play.story, text) || hasSpentItsRounds(play, row) || hasLateConflict(play, row);
    if (status === "failed" && !hasReason)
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
