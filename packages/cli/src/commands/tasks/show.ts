/**
 * `triad tasks show`: prints a task's input, what each step did, what it waits for, and how it
 * ended.
 */
import type { TaskView, TriadClient } from "@triad/client";
import {
  begunAt,
  costWords,
  describeAddress,
  duration,
  plural,
  refusalWords,
  scoreWords,
  stepNumbers,
  TriadError,
} from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import { describeStall, questionLines, questionsOf } from "../../tasks/standstill.ts";
import { memberLines, type ShownStep, stepLines, usageLine } from "../../tasks/step-lines.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { hint } from "../../terminal/hints.ts";
import { data, json, styled, table, windowColumns } from "../../terminal/output.ts";
import { describeFile } from "./files.ts";
import { formatStartedTasks } from "./started-tasks.ts";

/** Details are fetched for the latest steps only, because each needs its own request. */
const STEPS_WITH_DETAILS = 50;

export async function runTasksShow(
  id: string,
  flags: ClusterFlags & { readonly json?: boolean },
): Promise<number> {
  const client = await connectCluster(flags);
  const task = await client.task(id);
  const details = await fetchStepDetails(client, task);
  if (flags.json === true) json(addStepDetails(task, details));
  else await print(client, task, details);
  return EXIT.done;
}

/** What each of the latest steps did, including the one that is not committed yet. */
async function fetchStepDetails(
  client: TriadClient,
  { task, steps, status }: TaskView,
): Promise<readonly ShownStep[]> {
  const last = steps.at(-1)?.n ?? 0;
  const count = Math.min(last, STEPS_WITH_DETAILS);
  const numbers = Array.from({ length: count }, (_, i) => last - count + i + 1);
  if (status !== "completed") numbers.push(last + 1);
  const details: ShownStep[] = [];
  for (const n of numbers) {
    try {
      details.push(await client.step(task, n));
    } catch (error) {
      // The step has not begun, or this coordinator lags a little behind the one that returned the
      // task.
      if (!(error instanceof TriadError && error.code === "TRIAD_TASK_NOT_FOUND")) throw error;
    }
  }
  return details;
}

/**
 * The task as the API returns it, with the details of each step. `openStep` is the step that is not
 * committed yet.
 */
function addStepDetails(task: TaskView, details: readonly ShownStep[]): object {
  const steps = task.steps.map((step) => {
    const stepDetails = details.filter(
      ({ n }) => n <= step.n && n >= (step.joined?.from ?? step.n),
    );
    if (stepDetails.every(({ effects }) => effects === undefined)) return step;
    return {
      ...step,
      effects: stepDetails.flatMap(({ effects = [] }) => effects),
      failedAttempts: stepDetails.flatMap(({ failedAttempts = [] }) => failedAttempts),
    };
  });
  const openStep = details.find(isOpen);
  return { ...task, steps, ...(openStep === undefined ? {} : { openStep }) };
}

const isOpen = ({ outcome }: ShownStep): boolean => outcome === "open" || outcome === "failed";

async function print(
  client: TriadClient,
  task: TaskView,
  details: readonly ShownStep[],
): Promise<void> {
  data(`${styled("bold", task.task)}  ${task.status}  in conversation ${task.conversation}`);
  const open = details.find(isOpen);
  if (task.reportOf !== undefined) data(`report of ${task.reportOf.join(", ")}`);
  for (const line of describeMessage(task)) data(line);
  const inputLabel = task.reportOf
    ? "note from Triad"
    : task.startedBy
      ? "input from an agent"
      : (task.actor ?? task.timer)
        ? "input"
        : "asked";
  if (task.input !== undefined) data(`${inputLabel}: ${task.input}`);
  for (const file of task.files ?? []) data(`with ${describeFile(file)}`);
  if (task.calledBy !== undefined)
    data(`called by step ${task.calledBy.step} of ${task.calledBy.task}`);
  if (task.startedBy !== undefined)
    data(`started in the background by step ${task.startedBy.step} of ${task.startedBy.task}`);
  if (task.report !== undefined) data(`reported in ${task.report}`);
  const cost = usageLine(task, open);
  data([...formatTimes(task), ...(cost === undefined ? [] : [cost])].join(", "));
  printSteps(task, details);
  for (const step of details) {
    const lines = stepLines(step, task.status, windowColumns());
    if (lines.length > 0) data(`\n${lines.join("\n")}`);
  }
  if (task.started !== undefined) data(`\n${await formatStartedTasks(client, task.started)}`);
  const facts = Object.entries(task.facts).map(([name, value]) => [name, JSON.stringify(value)]);
  if (facts.length > 0) data(`\n${table(["FACT", "VALUE"], facts, { texts: ["VALUE"] })}`);
  printScores(task);
  const questions = await questionsOf(client, task);
  if (questions.length > 0) data("");
  for (const { task: by, waiting } of questions) data(questionLines(by, waiting).join("\n"));
  const stallReason =
    task.endedAt === undefined && questions.length === 0
      ? describeStall(task, await client.cluster())
      : undefined;
  if (stallReason !== undefined) data(`\n${stallReason}`);
  for (const line of task.steps.flatMap(memberLines)) data(line);
  if (task.refusal !== undefined) data(`\n${refusalWords(task.refusal)}`);
  if (task.output !== undefined) data(`\n${task.output}`);
  for (const file of task.outputFiles ?? []) data(`with ${describeFile(file)}`);
  if (task.error !== undefined) data(`\n${styled("red", task.error.code)}: ${task.error.message}`);
  // If no agent could take a hand-off, no step began, and there is none to retry.
  if (task.status === "failed" && open !== undefined && open.agent !== null)
    data(
      `after fixing the cause, continue from step ${open.n} with: ${hint(`tasks retry ${task.task}`)}`,
    );
}

function describeMessage({ actor, sentBy, undoes, timer }: TaskView): readonly string[] {
  const handler = actor?.handler === undefined ? "" : `, handler ${actor.handler}`;
  return [
    actor && `message to the actor ${describeAddress(actor)}${handler}`,
    sentBy && `sent by ${sentBy}`,
    undoes && `undoes ${undoes}`,
    timer && `opened by the timer ${JSON.stringify(timer)}`,
  ].filter((line) => line !== undefined);
}

function printScores({ scores = {}, variants = {}, steps }: TaskView): void {
  const lines = [
    ...steps.flatMap(({ agent, routing: { replaces } }) =>
      replaces === undefined
        ? []
        : [`${agent} took over, because ${replaces.join(" and ")} had failed`],
    ),
    ...Object.entries(variants).map(([agent, variant]) => `variant of ${agent}: ${variant}`),
    ...Object.entries(scores).map(([name, score]) => `score ${name}: ${scoreWords(score)}`),
  ];
  if (lines.length > 0) data(`\n${lines.join("\n")}`);
}

function formatTimes({ openedAt, endedAt }: TaskView): readonly string[] {
  if (openedAt === undefined) return []; // the view does not come from a coordinator
  const took =
    endedAt === undefined ? [] : [`took ${duration(Date.parse(endedAt) - Date.parse(openedAt))}`];
  return [`opened ${openedAt}`, ...took];
}

function printSteps({ steps }: TaskView, details: readonly ShownStep[]): void {
  if (steps.length === 0) return;
  const byStep = new Map(details.map((step) => [step.n, step]));
  const rows = steps.map((step) => [
    step.joined === undefined ? step.n : stepNumbers(step),
    step.agent,
    step.worker,
    step.attempt,
    step.outcome,
    step.routing.score.toFixed(3),
    duration(
      Date.parse(step.finishedAt) - begunAt(byStep.get(step.joined?.from ?? step.n) ?? step),
    ),
    step.usage === undefined ? "" : costWords(step.usage),
    step.output === "" && step.members !== undefined
      ? `(${plural(step.members.length, "answer")}, see below)`
      : step.output,
  ]);
  const head = ["STEP", "AGENT", "WORKER", "ATTEMPT", "OUTCOME", "SCORE", "TOOK", "COST", "OUTPUT"];
  data(
    `\n${table(head, rows, { texts: ["OUTPUT"], optional: ["SCORE", "ATTEMPT", "WORKER", "OUTCOME"] })}`,
  );
}
