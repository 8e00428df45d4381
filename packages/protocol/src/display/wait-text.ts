/** Says why a task waits. The CLI and the dashboard show the same texts. */
import type { GoesOnView, TaskWait } from "../api/api-types.ts";
import { describeAddress } from "../tasks/actors.ts";
import { describeOutage } from "./outage-text.ts";

/** The most pressing reason. A task's own questions are shown in full elsewhere. */
export function findMainWait({ waits }: GoesOnView): TaskWait | undefined {
  return waits?.find(({ kind, calledTask }) => kind !== "person" || calledTask !== undefined);
}

/** As in "sleeps until 9:00", or "waits for an agent that waits for a person". */
export function describeWait(wait: TaskWait, showTime: (time: string) => string = String): string {
  const { kind, calledTask, name = "an agent", until = "", outage, actor } = wait;
  const awaited = actor && `the actor ${describeAddress(actor)}`;
  if (kind === "agent") return `waits for ${awaited ?? name}`;
  if (kind === "queue" && awaited !== undefined)
    return `waits for ${awaited}, which is busy${wait.name === undefined ? "" : ` with ${name}`}`;
  const callee = awaited === undefined ? "an agent that" : `${awaited}, which`;
  const through = calledTask === undefined ? "" : `waits for ${callee} `;
  if (outage !== undefined) return through + describeOutage(outage);
  if (kind === "sleep") return `${through}sleeps until ${showTime(until)}`;
  if (kind === "start") return `${through}begins at ${showTime(until)}`;
  return through + (kind === "queue" ? "waits for an earlier task" : `waits for a ${kind}`);
}
