/**
 * Tests for agents: runs one step of a team in this process, with the worker's own code but without a cluster.
 *
 * ```ts
 * import { runStep } from "@triad/agent-worker/testing";
 * import team from "./team.ts";
 *
 * const step = await runStep(team, "finder", { input: "a book about bees" });
 * assert.equal(step.facts.book, "a book about bees");
 * ```
 */

import { pathToFileURL } from "node:url";
import { TriadError } from "@triad/protocol";
import { LAZY_SDK } from "./adapters/lazy-sdk.ts";
import type { TeamDefinition } from "./define.ts";
import { labelOf } from "./services/model.ts";
import { runStepWith, type TrialModels } from "./testing/run-step.ts";
import type { StepGiven, StepRun } from "./testing/step-run.ts";

/** Model objects are used as they are. A model's name is refused, because it would call an endpoint that no test has set up. */
const MODELS: TrialModels = {
  of: async ({ name, modelObject }, other = modelObject) => {
    if (typeof other === "object") return (await import("./adapters/models/ai-sdk-model.ts")).objectModel(labelOf(other), other);
    throw new TriadError("TRIAD_MODEL_UNKNOWN", `agent "${name}" calls a model; pass \`model\` to runStep`);
  },
  real: async (agent, other, answersFile) => {
    const { TeamModels } = await import("./adapters/models/team-models.ts");
    return new TeamModels({ teamUrl: pathToFileURL(answersFile).href, env: process.env }).of(agent, other);
  },
  sdk: LAZY_SDK,
};

/** Runs one step of `agent` to its end. Errors of the step do not throw: they are in `error` of the result. */
export function runStep(team: TeamDefinition, agent: string, given: StepGiven): Promise<StepRun> {
  return runStepWith(MODELS, team, agent, given);
}

/**
 * A model whose answers are in a file (YAML) that people can read and edit. To write the file, run the test once with
 * `TRIAD_RECORD=1`. The agent's own model then answers.
 * ```ts
 * const step = await runStep(team, "finder", { input: "a book about bees", model: recordedAnswers("test/finder.yaml") });
 * ```
 */
export { recordedAnswers } from "./testing/recorded-answers.ts";
export type { EffectRun, EffectStandIn, SaidBefore, ScriptedModel, StepGiven, StepRun } from "./testing/step-run.ts";
