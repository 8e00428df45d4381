/**
 * Learns which texts are for which agent, from hand-offs and feedback. A lesson is the vector of a
 * text; the text itself is not kept.
 */
import {
  type AgentManifest,
  type CommandResult,
  type CorrectRouting,
  effectKind,
  type Feedback,
  limits,
  MEANING_DIM,
  ROUTING_AGENT,
  spaceOf,
} from "@triad/protocol";
import { keys } from "../records/keys.ts";
import type { LessonsRecord } from "../records/lesson-records.ts";
import type { StepRecord, TaskRecord } from "../records/records.ts";
import { type Application, ok, refused } from "../store/application.ts";
import type { StateReader } from "../store/state-reader.ts";
import { unreachable } from "./candidates.ts";

/** Ratings in between say nothing about the choice of the agent. */
const GOOD_FROM = 0.7;
const BAD_UP_TO = 0.3;

/**
 * Lessons serve all spaces. So one customer must not be able to send the texts of the others to a
 * wrong agent.
 */
const mayTeach = ({ id }: TaskRecord): boolean => spaceOf(id) === "";

export function lessonsOf(tx: StateReader, agent: string): LessonsRecord {
  return (tx.get(keys.lessons(agent)) as LessonsRecord | undefined) ?? { fits: [], misfits: [] };
}

/** The settings of the current version of the team, if it has any. */
export function routingOf(tx: StateReader): AgentManifest["routing"] {
  return tx.team()?.extras?.includes(ROUTING_AGENT) === true
    ? undefined
    : tx.agent(ROUTING_AGENT)?.manifest.routing;
}

/**
 * The agent that finished a task learns its text, if the router had chosen another one or had to
 * ask the user.
 */
export function learnRouting(app: Application, task: TaskRecord, settledBy: string): void {
  const { tx } = app;
  if (task.handoffs === 0 || task.requires !== null || task.firstAgent === settledBy) return;
  const text = tx.input(task.id)?.embedding ?? null;
  if (text === null || !mayTeach(task)) return;
  if (task.firstAgent === ROUTING_AGENT && tx.step(task.id, 2)?.agent === settledBy) {
    // What a model chose is a guess too.
    if (!tx.effects(task.id, 1, 0).some(({ question }) => question !== null)) return;
  }
  const hasExamples = (tx.agent(settledBy)?.manifest.examples.length ?? 0) > 0;
  if (hasExamples || firstAtWork(tx, task)?.agent === settledBy)
    teach(app, settledBy, text, "fits");
}

/** @param rated the step that the feedback is about */
export function learnFromFeedback(
  app: Application,
  task: TaskRecord,
  rated: StepRecord,
  { quality, embedding }: Feedback,
): void {
  if (embedding === undefined || !mayTeach(task)) return;
  if (task.strategy.kind !== "single" || firstAtWork(app.tx, task)?.agent !== rated.agent) return;
  if (quality >= GOOD_FROM) teach(app, rated.agent, embedding, "fits");
  if (quality <= BAD_UP_TO) teach(app, rated.agent, embedding, "misfits");
}

/** The task need not have a result: the wrong agent may have failed at it. */
export function correctRouting(
  app: Application,
  { task: id, agent, embedding }: CorrectRouting,
): CommandResult {
  const task = app.tx.task(id);
  if (task === undefined) return refused("TRIAD_TASK_NOT_FOUND", `no task ${id}`);
  const missing = unreachable(app.tx, agent, "user");
  if (missing !== undefined) return refused("TRIAD_AGENT_UNKNOWN", missing);
  const wrong = firstAtWork(app.tx, task)?.agent ?? task.firstAgent;
  if (wrong !== null && wrong !== agent) teach(app, wrong, embedding, "misfits");
  teach(app, agent, embedding, "fits");
  return { ...ok, task: id };
}

/** An agent that has the task after so many steps is at work, also if its tools leave no record. */
const PASSING_STEPS_MAX = 256;

/**
 * The first step that did more than pass the task on. Later agents of a chain must not learn the
 * text, or the next task would skip this step.
 */
function firstAtWork(tx: StateReader, task: TaskRecord): StepRecord | undefined {
  for (let n = 1; ; n++) {
    const step = tx.step(task.id, n);
    if (
      step === undefined ||
      n === Math.min(task.steps, PASSING_STEPS_MAX) ||
      step.output !== "" ||
      Object.keys(step.facts).length > 0
    )
      return step;
    if (
      step.agent !== ROUTING_AGENT &&
      tx.effects(task.id, n, 0).some((effect) => effectKind(effect).work !== "model")
    )
      return step;
  }
}

/**
 * A new lesson replaces an earlier one about the same text. If there are too many, the oldest goes.
 */
function teach(
  { tx }: Application,
  agent: string,
  text: Uint8Array,
  kind: keyof LessonsRecord,
): void {
  if (text.length !== MEANING_DIM || text.every((value) => value === 0)) return;
  if (agent === ROUTING_AGENT || unreachable(tx, agent, "user") !== undefined) return;
  const { fits, misfits } = lessonsOf(tx, agent);
  const isOther = (known: Uint8Array): boolean => known.some((value, i) => value !== text[i]);
  const kept = { fits: fits.filter(isOther), misfits: misfits.filter(isOther) };
  // A copy, because the vector may be a view of a whole entry.
  tx.put(keys.lessons(agent), {
    ...kept,
    [kind]: [...kept[kind], new Uint8Array(text)].slice(-limits.LESSONS_MAX),
  });
}
