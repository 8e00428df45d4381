/** The models of a test: a script, recorded answers, or the agent's own model object. */
import { TriadError } from "@triad/protocol";
import { resize } from "@triad/protocol/meaning";
import type { AgentDefinition } from "../authoring/define.ts";
import type { AnyModel } from "../authoring/turn.ts";
import { countTokens } from "../core/index.ts";
import type { CallOptions, Embed, Model, ModelRequest } from "../model.ts";
import { getScriptRequest } from "../model-script.ts";
import {
  answeringModel,
  getModelCall,
  inOnePiece,
  OWN_PROVIDER,
} from "../models/answering-model.ts";
import type { SdkPorts } from "../ports.ts";
import { builtInVector } from "../text-vectors.ts";
import { modelOfAnswers, type RecordedAnswers } from "./recorded/recorded-answers.ts";
import type { ModelScript } from "./step-run.ts";

export type ModelOf = (agent: AgentDefinition, other?: AnyModel) => Promise<Model>;

/** What a test needs of the worker's adapters. */
export interface TestAdapters {
  /** Any model, even one behind an endpoint. Used only while answers are recorded. */
  real(agent: AgentDefinition, other: AnyModel | undefined, answersFile: string): Promise<Model>;
  /** For steps whose test provides no answers. */
  readonly of: ModelOf;
  readonly sdk: SdkPorts;
}

export function modelsOf(
  script: ModelScript | RecordedAnswers | undefined,
  adapters: TestAdapters,
): ModelOf {
  if (script === undefined) return adapters.of;
  if ("answersFile" in script)
    return async (agent, other) =>
      modelOfAnswers(script, async (...call) =>
        adapters.sdk.ask(await adapters.real(agent, other, script.answersFile), ...call),
      );
  let calls = 0;
  return async ({ name: agent }) =>
    answeringModel(
      "scripted",
      inOnePiece(async (modelCall) => {
        const request = getScriptRequest(modelCall);
        const n = ++calls;
        const scripted =
          typeof script === "function" ? await script(request, { agent }) : script[n - 1];
        if (scripted === undefined) {
          const message = `the test's \`model\` has no answer for call ${n}, of the agent "${agent}"`;
          throw new TriadError("TRIAD_REPLAY_MISS", message, { retryable: false });
        }
        const {
          text = "",
          calls: scriptedCalls,
          ...rest
        } = typeof scripted === "string" ? { text: scripted } : scripted;
        const tools = scriptedCalls?.map((call, i) => ({
          id: `call-${n}-${i + 1}`,
          input: {},
          ...call,
        }));
        return {
          tokensIn: countTokens(request.prompt),
          tokensOut: countTokens(text),
          ...rest,
          text,
          ...(tools && { calls: tools }),
        };
      }),
    );
}

/** Embeds texts with the router's built-in vectors, in place of a model's. */
const embedSimulated: Embed = async (texts) => ({
  vectors: texts.map((text) => resize(builtInVector(text).slice())),
  tokensIn: countTokens(texts.join(" ")),
  tokensOut: 0,
});

/** Wraps the model in a spy, so that `onRequest` gets each of its requests. */
export function watchedModel(model: Model, onRequest: (request: ModelRequest) => void): Model {
  const { sdk } = model;
  const reportRequest = (options: CallOptions): CallOptions => {
    if (options.asked !== undefined || sdk.provider === OWN_PROVIDER)
      onRequest(getScriptRequest(getModelCall(options)));
    return options;
  };
  return {
    embed: embedSimulated,
    ...model,
    sdk: {
      ...sdk,
      doGenerate: (options) => sdk.doGenerate(reportRequest(options)),
      doStream: (options) => sdk.doStream(reportRequest(options)),
    },
  };
}
