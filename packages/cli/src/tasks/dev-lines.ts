/**
 * Formats a task for `triad dev`: one line for the task and one per step, at most 80 columns wide.
 */
import type { TaskView } from "@triad/client";
import { refusalWords, stepNumbers } from "@triad/protocol/words";
import { clip, styled } from "../terminal/output.ts";
import { describeLoadWait, describeSignalWait, questionLines } from "./standstill.ts";

const COLUMNS = 80;
const STATUS_COLUMNS = 10;
const AGENT_COLUMNS = 16;

export type ShownTask = Pick<TaskView, "task" | "status"> & Partial<TaskView>;

/** The steps of such a task are incomplete, so it has only one line. */
export const isUnderWay = (status: string): boolean => status === "running" || status === "queued";

export function taskLines(
  {
    task,
    status,
    input = "",
    steps = [],
    error,
    refusal,
    steeredBy,
    waitingFor = [],
    awaitedSignals = [],
  }: ShownTask,
  loadError?: string,
): string {
  const style = status === "completed" ? "green" : status === "failed" ? "red" : "dim";
  const first = `${styled(style, status.padEnd(STATUS_COLUMNS))}${clip(`${task}  ${input}`, COLUMNS - STATUS_COLUMNS)}`;
  if (isUnderWay(status))
    return loadError === undefined ? first : `${first}\n      ${describeLoadWait(loadError)}`;
  const lines = steps.map((step) => {
    const { agent, output = "" } = step;
    const who = `${stepNumbers(step).padStart(4)}  ${clip(agent, AGENT_COLUMNS).padEnd(AGENT_COLUMNS)}  `;
    return `${who}${clip(output, COLUMNS - who.length)}`;
  });
  const why =
    error === undefined || error === null
      ? []
      : [`      ${styled("red", clip(`${error.code}: ${error.message}`, COLUMNS - 6))}`];
  const refused = refusal === undefined ? [] : [`      ${refusalWords(refusal)}`];
  // Questions are not cut, because the user answers them from here.
  const asked = waitingFor.flatMap((waiting) => questionLines(task, waiting));
  return [
    first,
    ...lines,
    ...(steeredBy === undefined ? why : [`      ${steeredBy} continues its work`]),
    ...refused,
    ...[...asked, ...awaitedSignals.map(describeSignalWait)].map((line) => `      ${line}`),
  ].join("\n");
}
