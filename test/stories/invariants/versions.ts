/**
 * During a canary, a subagent or a background task begins on a version that has run the task that
 * called or started it. Later it may move, for example after a failure in the new version's trial.
 */
import type { Play } from "../play.ts";

export function checkVersions({ tasks, trace, world }: Play): void {
  const senders = [...world.model.requests, ...world.inquirers];
  for (const { task, calledBy, startedBy } of tasks.known.values()) {
    const first = senders.find((sender) => sender.task === task);
    // `startedBy` names the owner, also if one of its subagents has started the task.
    const ofOrigin = senders.filter((sender) =>
      calledBy ? sender.task === calledBy.task : tasks.findRoot(sender.task) === startedBy?.task,
    );
    if (first === undefined || ofOrigin.length === 0) continue;
    if (!ofOrigin.some(({ version }) => version === first.version))
      trace.fail("truth/other-version", `${trace.name(task)} on version ${first.version}`);
  }
}
