/** The models of a test: a script, recorded answers, or the agent's own model object. */
import { TriadError } from "@triad/protocol";
import { resize } from "@triad/protocol/meaning";
import { countTokens } from "../core/index.ts";
import type { AgentDefinition } from "../define.ts";
import type { Embed, Model, ModelAnswer, ModelRequest } from "../services/model.ts";
import type { SdkPorts } from "../services/ports.ts";
import { builtInVector } from "../text-vectors.ts";
import type { AnyModel } from "../turn.ts";
import { modelOfAnswers, type RecordedAnswers } from "./recorded-answers.ts";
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

export function modelsOf(script: ModelScript | RecordedAnswers | undefined, adapters: TestAdapters): ModelOf {
  if (script === undefined) return adapters.of;
  if ("answersFile" in script) return async (agent, other) => modelOfAnswers(script, () => adapters.real(agent, other, script.answersFile));
  let calls = 0;
  return async ({ name: agent }) =>
    modelOfFunction(async (request) => {
      const n = ++calls;
      const said = typeof script === "function" ? await script(request, { agent }) : script[n - 1];
      if (said === undefined) {
        const message = `the test's \`model\` has no answer for call ${n}, of the agent "${agent}"`;
        throw new TriadError("TRIAD_REPLAY_MISS", message, { retryable: false });
      }
      const { text = "", calls: wanted, ...rest } = typeof said === "string" ? { text: said } : said;
      const tools = wanted?.map((call, i) => ({ id: `call-${n}-${i + 1}`, input: {}, ...call }));
      return { tokensIn: countTokens(request.prompt), tokensOut: countTokens(text), ...rest, text, ...(tools && { calls: tools }) };
    });
}

function modelOfFunction(answer: (request: ModelRequest) => Promise<ModelAnswer>): Model {
  return {
    label: "scripted",
    generate: answer,
    async stream(request, _signal, piece) {
      const given = await answer(request);
      piece(given.text);
      return given;
    },
  };
}

/** The router's own vectors of texts, in place of those of a model. */
const embedSimulated: Embed = async (texts) => ({
  vectors: texts.map((text) => resize(builtInVector(text).slice())),
  tokensIn: countTokens(texts.join(" ")),
  tokensOut: 0,
});

/** The same model, which tells of its requests. */
export function watchedModel(model: Model, asked: (request: ModelRequest) => void): Model {
  return {
    embed: embedSimulated,
    ...model,
    generate(request, signal) {
      asked(request);
      return model.generate(request, signal);
    },
    stream(request, signal, piece) {
      asked(request);
      return model.stream(request, signal, piece);
    },
  };
}
