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
export function givenStep(
  { name: agent, instructed }: AgentDefinition,
  given: StepGiven,
): GivenStep {
  const { input, attempt = 1, after, joins, user, transcript = [] } = given;
  const facts: Record<string, Json> = { ...given.facts };
  const events: GivenEvent[] = [];
  const add = (
    type: GivenEvent["type"],
    task: string,
    { by, text, facts: set = {} }: TranscriptMessage,
    step?: number,
  ): void => {
    for (const [name, value] of Object.entries(set)) {
      if (value === null) delete facts[name];
      else facts[name] = value;
    }
    events.push({
      type,
      task,
      step: step ?? (type === "step" ? events.length + 1 : 0),
      by,
      text,
      facts: set,
    });
  };
  for (const [i, said] of transcript.entries()) {
    add(said.by === "user" ? "opened" : "step", TASK_BEFORE, said);
    // A history shows an agent's text as an answer only if a task has ended with it.
    const isAnswer = said.by !== "user" && (transcript[i + 1]?.by ?? "user") === "user";
    if (isAnswer && instructed !== undefined)
      add("ended", TASK_BEFORE, { by: "", text: "completed" });
  }
  add("opened", TASK, { by: "user", text: input });
  for (const said of given.handedOn ?? []) add("step", TASK, said);
  // The answers to join are those of the step before. No other event of the task has the number 1.
  for (const [by, text] of Object.entries(joins?.answers ?? {})) add("step", TASK, { by, text }, 1);
  const rounds = after?.rounds ?? [];
  for (const [i, { round: text, facts: set }] of rounds.entries())
    add("round", TASK, { by: agent, text, facts: set }, i + 1);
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
