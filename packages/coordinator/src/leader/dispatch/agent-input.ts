/**
 * Finds the input of a step: the latest one that a hand-off has passed, or else that of its task. An
 * agent with an `input` schema keeps its input, and the value that it has parsed, for its later
 * steps.
 *
 * The note with a parsed value names the hand-off that its raw input came from. So a loop of
 * hand-offs never searches further back than the agent's latest step.
 */
import { type DispatchBody, type EffectOutcome, ROUTING_AGENT, withoutHead } from "@triad/protocol";
import { type InputSource, PARSED_INPUT_NOTE } from "@triad/protocol/internal";
import type { EffectRecord } from "../../rules/state/records/effect-records.ts";
import type { InputRecord } from "../../rules/state/records/input-records.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import { findInputStep } from "../../rules/state/records/step-pages.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { buildInputFields } from "./dispatch-fields.ts";

type InputFields = Pick<
  DispatchBody,
  "input" | "inputBody" | "inputFromStep" | "parsedInput" | "passedInput"
>;

interface AgentStep {
  readonly task: TaskRecord;
  readonly step: number;
  readonly agent: string;
}

export function buildAgentInputFields(
  tx: StateReader,
  agentStep: AgentStep,
  taskInput: InputRecord,
): InputFields {
  const { task, step, agent } = agentStep;
  if (task.handoffs === 0) return buildInputFields(taskInput);

  // A note is a journal record that is not a call. This one stores the input as the agent parsed
  // it.
  const { fromStep, note } = findSource(tx, agentStep);
  const latestStep = findInputStep(tx, task.id, step - 1);
  const readsMessage = agent === ROUTING_AGENT || tx.agent(agent)?.manifest.instructed === "rounds";
  const sourceStep = fromStep ?? (note === undefined && !readsMessage ? latestStep : undefined);
  const passedInput = readsMessage && readPassedInput(tx, task.id, latestStep);
  return {
    ...(buildHandoffFields(tx, task.id, sourceStep) ?? buildInputFields(taskInput)),
    ...(note?.outcome?.kind === "returned" && { parsedInput: note.outcome }),
    ...(passedInput && { passedInput }),
  };
}

/** Goes back to the agent's latest step with a parsed input, or to a hand-off that passed it one. */
function findSource(
  tx: StateReader,
  { task, step, agent }: AgentStep,
): InputSource & { readonly note?: EffectRecord } {
  const keepsInput = tx.agent(agent)?.manifest.hasInput === true;
  let isNextStepSameAgent = true;
  for (let n = step - 1; n >= 1; n--) {
    const earlierStep = tx.step(task.id, n);
    if (isNextStepSameAgent && earlierStep?.inputEffect !== undefined) return { fromStep: n };
    if (!keepsInput) break;

    isNextStepSameAgent = earlierStep?.agent === agent;
    const note = isNextStepSameAgent
      ? tx.effects(task.id, n, 0).findLast(isParsedInput)
      : undefined;
    if (note !== undefined) return { ...(JSON.parse(note.input ?? "{}") as InputSource), note };
  }
  return {};
}

const isParsedInput = ({ kind, name, outcome }: EffectRecord): boolean =>
  kind === "note" && name === PARSED_INPUT_NOTE && outcome?.kind === "returned";

function readPassedInput(
  tx: StateReader,
  task: string,
  step: number | undefined,
): EffectOutcome | undefined {
  if (step === undefined) return undefined;
  // `inputEffect` is the number of the journal record with the hand-off's input. Member 0 is the
  // step's only agent.
  return tx.effect(task, step, 0, tx.step(task, step)?.inputEffect ?? 0)?.outcome ?? undefined;
}

function buildHandoffFields(
  tx: StateReader,
  task: string,
  step: number | undefined,
): InputFields | undefined {
  const outcome = readPassedInput(tx, task, step);
  if (step === undefined || outcome?.kind !== "returned") return undefined;
  // A large input is stored outside the log, as `body`.
  const { value, body } = outcome;
  return body === undefined
    ? { input: value, inputFromStep: step }
    : { input: "", inputBody: withoutHead(body), inputFromStep: step };
}
