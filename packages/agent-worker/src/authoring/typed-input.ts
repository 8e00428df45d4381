/** An agent's `input`: its step gets the task's input as a checked value. */
import { type Dispatch, parsedJson, TriadError } from "@triad/protocol";
import { checkBySchema } from "./answer-schema.ts";
import type { AnswerSchema, StepResult, Turn } from "./turn.ts";

type Step = (turn: Turn, input?: unknown) => StepResult | Promise<StepResult>;

export function addInput(step: Step, schema: AnswerSchema<unknown> | undefined): Step {
  if (schema === undefined) return step;
  return async (turn) => step(turn, await parseInput(turn, schema));
}

/** @throws TriadError TRIAD_INPUT_INVALID */
async function parseInput({ input, agent }: Turn, schema: AnswerSchema<unknown>): Promise<unknown> {
  // Editors on Windows begin a file with a byte order mark, which `trim` removes.
  const value = parsedJson(input.trim());
  const asJson = value === undefined ? undefined : await checkBySchema(value, schema);
  if (asJson !== undefined && "value" in asJson) return asJson.value;

  // A schema may also be one for texts.
  const asText = await checkBySchema(input, schema);
  if ("value" in asText) return asText.value;

  const problem = asJson?.problem ?? `it is no JSON, and as a text: ${asText.problem}`;
  throw new TriadError(
    "TRIAD_INPUT_INVALID",
    `the input does not fit the \`input\` of agent "${agent}": ${problem}`,
    { agent, isNonRetryable: true, isCustomersFault: true },
  );
}

/** Whether this agent has worked on the task before, in this step or in an earlier one. */
export function hasAcceptedInput({
  effects,
  openEffects,
  events,
  task,
  agent,
  step,
}: Dispatch): boolean {
  if (effects?.length || openEffects?.length) return true;
  return (
    step > 1 && events.some((one) => one.type === "step" && one.task === task && one.by === agent)
  );
}
