/**
 * Tests for agents: runs one step or a whole conversation in this process, with the code of a
 * cluster but without its processes.
 *
 * ```ts
 * import { runStep } from "@triad/agent-worker/testing";
 * import team from "./team.ts";
 *
 * const step = await runStep(team, "finder", { input: "a book about bees" });
 * assert.equal(step.facts.book, "a book about bees");
 * ```
 */

import { readFile } from "node:fs/promises";
import { pathToFileURL } from "node:url";
import { messageOf, TriadError } from "@triad/protocol";
import { toInputText, type WithObjectInput } from "@triad/protocol/words";
import { LAZY_SDK } from "./adapters/lazy-sdk.ts";
import type { TeamModels } from "./adapters/models/team-models.ts";
import type { TeamDefinition } from "./authoring/define.ts";
import { getModelLabel } from "./authoring/models/model-label.ts";
import type { ReplayChanges, Replayed } from "./replay/replay-types.ts";
import { Conversation } from "./testing/conversation.ts";
import type {
  ConversationGiven,
  TestConversationWithReports,
} from "./testing/conversation-types.ts";
import { runStepWith } from "./testing/run-step.ts";
import type { MockOptions, StepGiven, StepRun } from "./testing/step-run.ts";
import { modelsOf, type TestAdapters } from "./testing/test-models.ts";

/** Kept, because each `import()` asks the loader, and every round needs a model. */
let sdkModels: typeof import("./adapters/models/ai-sdk-model.ts") | undefined;

/**
 * Model objects are used as they are. A model that is given by its name is rejected, because it
 * would call an endpoint that no test has set up.
 */
const ADAPTERS: TestAdapters = {
  of: async ({ name, modelObject }, other = modelObject) => {
    if (typeof other === "object") {
      sdkModels ??= await import("./adapters/models/ai-sdk-model.ts");
      return sdkModels.wrapModelObject(getModelLabel(other), other);
    }
    throw new TriadError(
      "TRIAD_MODEL_UNKNOWN",
      `agent "${name}" calls a model; pass \`model\` to runStep or testConversation: its answers, or "live"`,
    );
  },
  real: async (agent, other, answersFile) => {
    const { TeamModels } = await import("./adapters/models/team-models.ts");
    return new TeamModels({ teamUrl: pathToFileURL(answersFile).href, env: process.env }).of(
      agent,
      other,
    );
  },
  sdk: LAZY_SDK,
};

/** Shared by all tests of the process, so that a local model is loaded once. */
let liveModels: TeamModels | undefined;

const LIVE_ADAPTERS: TestAdapters = {
  ...ADAPTERS,
  of: async (agent, other) => {
    const { TeamModels } = await import("./adapters/models/team-models.ts");
    // A test has no team file, so the files of models are looked for in the working directory.
    liveModels ??= new TeamModels({ teamUrl: pathToFileURL("team.ts").href, env: process.env });
    return liveModels.of(agent, other);
  },
};

/**
 * The same options, where `model: "live"` asks the team's own models. It is a signature of its own,
 * because programs expect `Parameters<typeof runStep>[2]` to be `StepGiven`.
 */
type OrLive<Given> = Omit<Given, "model"> & {
  readonly model?: NonNullable<MockOptions["model"]> | "live";
};

function chooseModels(
  model: MockOptions["model"] | "live",
): [TestAdapters, Pick<MockOptions, "model">] {
  if (model === "live") return [LIVE_ADAPTERS, {}];
  if (typeof model === "string") {
    const message = 'a test\'s `model` must be a list, a function, recorded answers or "live"';
    throw new TriadError("TRIAD_BAD_REQUEST", message);
  }
  return [ADAPTERS, model === undefined ? {} : { model }];
}

/**
 * Runs one step of `agent` to its end. Errors of the step do not throw: they are in `error` of the
 * result.
 * @example
 * const run = await runStep(team, "support", {
 *   input: "Hello",
 *   model: ["How can I help?"],
 * });
 * @throws TriadError TRIAD_STAND_IN_UNKNOWN if a real call was about to run because a mock has
 *   a wrong name
 */
export async function runStep(
  team: TeamDefinition,
  agent: string,
  given: OrLive<WithObjectInput<StepGiven>>,
): Promise<StepRun> {
  const { model, ...rest } = given;
  const [adapters, script] = chooseModels(model);
  return runStepWith(adapters, team, agent, { ...rest, input: toInputText(rest.input), ...script });
}

/**
 * Begins a conversation with the whole team.
 * @example
 * const call = { calls: [{ name: "refund", input: { order: 7 } }] };
 * const chat = testConversation(team, { model: [call, "It is refunded."] });
 * const asked = await chat.say("Refund order 7.");
 * const reply = await chat.answer("yes");
 */
export function testConversation(
  team: TeamDefinition,
  given: OrLive<ConversationGiven> = {},
): TestConversationWithReports {
  const { model, ...rest } = given;
  const [adapters, script] = chooseModels(model);
  return new Conversation(adapters, team, { ...rest, ...script });
}

/**
 * Replays a task that `triad replay --task ID --keep FILE` has kept. Tools and effects are answered
 * from the recording, and none of them runs. `model` gets the requests that the recording does not
 * have.
 * @example
 * const { verdict, now } = await replayTask(team, "test/refund.json", {
 *   model: ["Shall I refund it?"],
 * });
 * @param recording a file, or what `client.recording(id)` has returned
 * @throws TriadError TRIAD_BAD_REQUEST if that is no recording
 */
export async function replayTask(
  team: TeamDefinition,
  recording: string | URL | object,
  { model, ...changes }: OrLive<ReplayChanges> = {},
): Promise<Replayed> {
  const [{ readRecording, replayRecording }, { Allowance }] = await Promise.all([
    import("./replay/replay-task.ts"),
    import("./replay/allowance.ts"),
  ]);
  const isFile = typeof recording === "string" || recording instanceof URL;
  const past = isFile
    ? readRecording(await jsonIn(recording), String(recording))
    : readRecording(recording, "the value");
  const [adapters, script] = chooseModels(model);
  return replayRecording(team, past, {
    ...changes,
    models: modelsOf(script.model, adapters),
    sdk: LAZY_SDK,
    allowance: new Allowance(),
  });
}

async function jsonIn(file: string | URL): Promise<unknown> {
  try {
    return JSON.parse(await readFile(file, "utf8"));
  } catch (cause) {
    throw new TriadError(
      "TRIAD_BAD_REQUEST",
      `the recording ${file} can't be read: ${messageOf(cause)}`,
      undefined,
      { cause },
    );
  }
}

export type {
  JournalEntry,
  ModelAnswer,
  ModelUsage,
  OpenEffect,
  TimerChange,
  ToolCall,
  WhenBusy,
} from "@triad/protocol";
export type { ModelRequest, ToolSpec } from "./model.ts";
export type { ScriptedAnswer, ScriptedModel } from "./model-script.ts";
export type {
  ReplayAction,
  ReplayChanges,
  Replayed,
  ReplaySide,
  ReplayVerdict,
} from "./replay/replay-types.ts";
export type {
  AgentRequest,
  ConversationGiven,
  MessageOptions,
  Reply,
  StartedTask,
  TestConversation,
  TestConversationWithReports,
} from "./testing/conversation-types.ts";
export type { RecordedAnswers } from "./testing/recorded/recorded-answers.ts";
/**
 * A model whose answers are in a file (YAML) that people can read and edit. To write the file, run
 * the test once with `TRIAD_RECORD=1`. The agent's own model then answers.
 * @example
 * const step = await runStep(team, "finder", { input: "a book about bees", model: recordedAnswers("test/finder.yaml") });
 */
export { recordedAnswers } from "./testing/recorded/recorded-answers.ts";
export type {
  EffectMock,
  EffectRun,
  MockOptions,
  ModelScript,
  RoundRun,
  StepGiven,
  StepRun,
  ToolRun,
  TranscriptMessage,
} from "./testing/step-run.ts";
