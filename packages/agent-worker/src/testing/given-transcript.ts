/** Turns the options of `runStep` into the place at which its step begins. */
import type { GivenEvent, GivenStep } from "@triad/coordinator/memory";
import type { Json } from "@triad/protocol";
import type { SaidBefore, StepGiven } from "./step-run.ts";

/** Fixed ids, so that keys are the same in every run. */
export const TASK = "task-of-a-test";
const CONVERSATION = "conversation-of-a-test";

/** Earlier messages come first, then the beginning of the task itself. */
export function givenStep(agent: string, given: StepGiven): GivenStep {
  const { input, attempt = 1, after, joins } = given;
  const facts: Record<string, Json> = { ...given.facts };
  const events: GivenEvent[] = [];
  const add = (type: GivenEvent["type"], task: string, { by, text, facts: set = {} }: SaidBefore, step?: number): void => {
    for (const [name, value] of Object.entries(set)) {
      if (value === null) delete facts[name];
      else facts[name] = value;
    }
    events.push({ type, task, step: step ?? (type === "step" ? events.length + 1 : 0), by, text, facts: set });
  };
  for (const said of given.transcript ?? []) add(said.by === "user" ? "opened" : "step", "task-before", said);
  add("opened", TASK, { by: "user", text: input });
  for (const said of given.handedOn ?? []) add("step", TASK, said);
  // The answers to join are those of the step before. No other event of the task has the number 1.
  for (const [by, text] of Object.entries(joins?.answers ?? {})) add("step", TASK, { by, text }, 1);
  const effects = [...(after?.journal ?? []), ...(after?.openEffects ?? [])];
  return { task: TASK, conversation: CONVERSATION, agent, input, step: joins === undefined ? 1 : 2, attempt, events, facts, effects };
}
