/** Applies the reports of a run that saves a stopped answer itself (replay-after-stop.ts). */
import type { CommandResult } from "@triad/protocol";
import type { ChatStopped } from "@triad/protocol/internal";
import { type Application, ok } from "../../store/application.ts";
import { continueUndo } from "../../tasks/lifecycle/task-lifecycle.ts";
import { findStepToUndo } from "../../tasks/undo/undoable.ts";
import { REPORT_TIMEOUT_MS, startAt, withoutReplay } from "./replay-after-stop.ts";

export function applyChatStopped(app: Application, command: ChatStopped): CommandResult {
  const task = app.tx.task(command.task);
  const { step, undoing, stoppedRun } = task ?? {};
  // While the replay runs, the answer is left to it.
  const isAwaited = stoppedRun?.fence === command.fence && step?.members[0]?.state === "waiting";
  if (!isAwaited || task === undefined || undoing === undefined)
    return { outcome: "ended", task: command.task };

  if (command.isDone !== true) {
    const { cutOff } = command;
    app.putTask({
      ...task,
      step: startAt(step, app.at + REPORT_TIMEOUT_MS),
      stoppedRun: { ...stoppedRun, ...(cutOff !== undefined && { cutOff }) },
    });
  } else if (findStepToUndo(app.tx, { ...task, step: undoing.step }) === undefined) {
    continueUndo(app, task);
  } else {
    app.putTask({ ...withoutReplay(task), step: startAt(step, 0) });
    app.waiting.add(task.id);
  }
  return { ...ok, task: task.id };
}
