/**
 * Turns the options of `runStep` into the state in which its step begins: events, facts and
 * effects.
 */
import type { GivenEvent, GivenStep } from "@triad/coordinator/memory";
import type { Json } from "@triad/protocol";
import type { AgentDefinition } from "../authoring/define.ts";
import type { StepGiven, TranscriptMessage } from "./step-run.ts";

/** Fixed ids, so that keys are the same in every run. */
const TASK = "task-of-a-test";
const TASK_BEFORE = "task-before";
const CONVERSATION = "conversation-of-a-test";

/** Earlier messages come first, then the beginning of the task itself. */
export function buildInitialStep(
  { name: agent, instructed }: AgentDefinition,
  options: StepGiven,
): GivenStep {
  const { input, attempt = 1, after, joins, user, transcript = [] } = options;
  const facts: Record<string, Json> = { ...options.facts };
  const events: GivenEvent[] = [];
  const add = (
    type: GivenEvent["type"],
    task: string,
    { by, text, facts: factChanges = {} }: TranscriptMessage,
    step?: number,
  ): void => {
    for (const [name, value] of Object.entries(factChanges)) {
      if (value === null) delete facts[name];
      else facts[name] = value;
    }
    events.push({
      type,
      task,
      step: step ?? (type === "step" ? events.length + 1 : 0),
      by,
      text,
      facts: factChanges,
    });
  };
  for (const [i, message] of transcript.entries()) {
    add(message.by === "user" ? "opened" : "step", TASK_BEFORE, message);
    // A history shows an agent's text as an answer only if a task has ended with it.
    const isAnswer = message.by !== "user" && (transcript[i + 1]?.by ?? "user") === "user";
    if (isAnswer && instructed !== undefined)
      add("ended", TASK_BEFORE, { by: "", text: "completed" });
  }
  add("opened", TASK, { by: "user", text: input });
  for (const message of options.handedOn ?? []) add("step", TASK, message);
  // The answers to join are those of the step before. No other event of the task has the number 1.
  for (const [by, text] of Object.entries(joins?.answers ?? {})) add("step", TASK, { by, text }, 1);
  const rounds = after?.rounds ?? [];
  for (const [i, { round: text, facts: factChanges }] of rounds.entries())
    add("round", TASK, { by: agent, text, facts: factChanges }, i + 1);
  return {
    task: TASK,
    conversation: CONVERSATION,
    agent,
    input,
    attempt,
    events,
    facts,
    step: (joins === undefined ? 1 : 2) + rounds.length,
    effects: [...(after?.journal ?? []), ...(after?.openEffects ?? [])],
    ...(rounds.length === 0
      ? {}
      : { rounds: rounds.filter(({ goesOn }) => goesOn === "round").length }),
    ...(user === undefined ? {} : { user }),
  };
}
