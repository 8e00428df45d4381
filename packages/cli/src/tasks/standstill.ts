/** Explains to a waiting user why a task does not continue, and what to do. */

import type {
  AwaitedSignal,
  ClusterView,
  TaskRow,
  TaskView,
  TriadClient,
  WaitingView,
} from "@triad/client";
import {
  describeStopQuestion,
  describeWait,
  findMainWait,
  questionWords,
  shellWord,
} from "@triad/protocol/words";
import { hint } from "../terminal/hints.ts";
import { answerShape } from "./answer-shape.ts";

/** Undefined if nothing is known to hold the task up. Questions are shown by `questionLines`. */
export function describeStall(
  view: TaskView,
  { workers, leader, pools, loadError }: ClusterView,
): string | undefined {
  const { status, queuedBehind, undoing, awaitedSignals = [] } = view;
  const wait = findMainWait(view);
  if (wait?.signal !== undefined)
    return awaitedSignals.map((signal) => `the task ${describeSignalWait(signal)}`).join("\n");
  if (wait?.outage !== undefined)
    return `the task ${describeWait(wait)}, until ${wait.outage.until} at most`;
  if (wait?.until !== undefined || (wait?.kind === "queue" && wait.actor !== undefined))
    return `the task ${describeWait(wait)}`;
  if (status === "queued") {
    return `the task is queued${queuedBehind === undefined ? "" : ` behind ${queuedBehind}, an earlier task of its conversation`}`;
  }
  if (status !== "running") return undefined;
  if (loadError !== undefined) return describeLoadWait(loadError);
  if (undoing !== undefined) return `the task is undoing its work, and will then be ${undoing}`;
  if (leader === null)
    return "the cluster has no leader: nothing is committed until a majority of its coordinators is up (`triad status`)";
  const empty = pools?.find((pool) => pool.workers === 0 && pool.waiting > 0)?.pool;
  if (empty !== undefined)
    return `the pool ${empty} has no worker: the tasks of its agents wait until \`triad worker --pool ${empty}\` starts one`;
  if (workers.some(({ state }) => state === "up"))
    return wait?.actor && `the task ${describeWait(wait)}`;
  return "no worker is up: the task waits until one is (`triad status` lists them, `triad worker` starts one)";
}

export const describeLoadWait = (loadError: string): string =>
  `the task waits until the team loads; fix this and save the file: ${loadError}`;

export function describeSignalWait({ name, until, misfit }: AwaitedSignal): string {
  const end = until === undefined ? "" : ` until ${until}`;
  const why = misfit === undefined ? "" : `; the latest one did not fit: ${misfit}`;
  return `waits for the signal ${shellWord(name)}${end}${why}`;
}

/** A question, with the task that asks it. */
export interface TaskQuestion {
  readonly task: string;
  readonly waiting: WaitingView;
}

/** Called tasks that are checked per level. A person answers only one at a time anyway. */
const SUBAGENTS_MAX = 8;

/** All questions in a row of the task list. */
export function rowQuestions({
  task,
  waitingFor,
  alsoWaitingFor = [],
}: TaskRow): readonly TaskQuestion[] {
  const all = waitingFor === undefined ? [] : [waitingFor, ...alsoWaitingFor];
  return all.map((waiting) => ({ task, waiting }));
}

/** The questions of a task and of the tasks that it called. */
export async function questionsOf(
  client: TriadClient,
  view: TaskView,
  signal?: AbortSignal,
): Promise<readonly TaskQuestion[]> {
  const { task, waitingFor = [], awaits = [] } = view;
  const directQuestions = waitingFor.map((waiting) => ({
    task,
    waiting,
  }));
  const subagentQuestions: TaskQuestion[] = [];
  for (const call of awaits.slice(0, SUBAGENTS_MAX)) {
    const options = signal === undefined ? {} : { signal };
    if (call.status !== "queued")
      subagentQuestions.push(
        ...(await questionsOf(client, await client.task(call.task, options), signal)),
      );
  }
  return [...directQuestions, ...subagentQuestions];
}

/** The sentence "Nothing is undone.", and then a stop's answers as a list. */
export const listStopAnswers = (advice: readonly string[]): readonly string[] =>
  advice.map((line, i) => (i === 0 ? line : `* ${line}`));

/** Undefined if the question is cut off before its answers. */
function splitStop(
  question: string,
): { readonly reason: string; readonly details: readonly string[] } | undefined {
  const { reason, advice } = describeStopQuestion(question);
  if (advice.length === 0) return undefined;
  const calls = question.slice(`${reason} ${advice.join(" ")}`.length).split("\n");
  return { reason, details: [...calls.filter((line) => line !== ""), ...listStopAnswers(advice)] };
}

/** The full question, its possible answers, and the command to answer it. */
export function questionLines(task: string, waiting: WaitingView): readonly string[] {
  const { n, name, agent, question, choices = [], until, input, schema, error } = waiting;
  const shape = choices.length === 0 ? answerShape(schema) : choices.map(shellWord).join(" or ");
  const questionFlag = waiting.questionId === undefined ? "" : ` --question ${waiting.questionId}`;
  const flags = ` --effect ${n}${questionFlag}`;
  const isJson = choices.length === 0 && shape !== undefined && /^[{[]/.test(shape);
  const answer = isJson ? "'JSON'" : shellWord(choices[0] ?? "ANSWER");
  const stop = waiting.stop === undefined ? undefined : splitStop(question ?? "");
  // Without a question, the task waits for a decision about a call whose outcome is unknown.
  const instructions =
    question === undefined
      ? [
          ...(input === undefined ? [] : [`it was called with ${input}`]),
          ...(error === undefined ? [] : [`it threw: ${error}`]),
          `to give its result: ${hint(`tasks answer ${task} VALUE${flags}`)}`,
          waiting.detached
            ? "no step waits for this call, so the answer is only recorded"
            : `to call it again: ${hint(`tasks resolve ${task} ${n} --repeat${questionFlag}`)}`,
          `to say that it failed: ${hint(`tasks resolve ${task} ${n} --failed${questionFlag}`)}`,
        ]
      : [
          ...(stop?.details ?? (shape === undefined ? [] : [`the answer must be: ${shape}`])),
          ...(waiting.answeredBy === "user"
            ? ["only the task's user may answer; name them with --by"]
            : []),
          `answer with: ${hint(`tasks answer ${task} ${waiting.undo ? "done" : answer}${flags}`)}`,
          ...(waiting.undo
            ? [`to run the undo again: ${hint(`tasks answer ${task} retry${flags}`)}`]
            : []),
        ];
  return [
    `${agent === "" ? name : agent} asks: ${stop?.reason ?? questionWords(waiting)}`,
    ...(waiting.wholeAt === undefined
      ? []
      : [`  read all of it first: ${hint(`tasks show ${task}`)}`]),
    ...[...(until === undefined ? [] : [`it waits until ${until}`]), ...instructions].map(
      (line) => `  ${line}`,
    ),
  ];
}
