/** Checks the fields that name a model. Teams, agents, variants and scores have them. */

import { limits, type ModelLimits, TriadError } from "@triad/protocol";
import { z } from "zod";
import type { ModelSettings, Models } from "../instructed-agent.ts";
import { AGENT_FIELDS, type DeclaredModel, modelsOf } from "../instructed-fields.ts";
import type { AnyModel } from "../turn.ts";
import type { PickedModel } from "./model-pick.ts";
import type { Price } from "./price.ts";

/** A name, or a model object of the AI SDK with this method. */
export function modelSchema<M>(method: "doGenerate" | "doEmbed"): z.ZodType<string | M> {
  const isSdkModel = (value: unknown): boolean =>
    typeof value === "object" &&
    value !== null &&
    "specificationVersion" in value &&
    typeof (value as Readonly<Record<string, unknown>>)[method] === "function";
  const what = method === "doEmbed" ? "an embedding model" : "a model";
  return z.union(
    [z.string().min(1).max(512), z.custom<M>(isSdkModel)],
    `must be ${what} of the AI SDK or a name`,
  );
}

const limit = z.number().int().min(1).max(Number.MAX_SAFE_INTEGER);
export const modelLimits: z.ZodType<ModelLimits> = z.strictObject({
  concurrency: z.exactOptional(limit),
  perMinute: z.exactOptional(limit),
  tokensPerMinute: z.exactOptional(limit),
});

export const usd: z.ZodNumber = z.number().min(0);

export const price: z.ZodType<Price> = z.strictObject({
  inputUsdPerMillion: usd,
  outputUsdPerMillion: usd,
  cachedInputUsdPerMillion: z.exactOptional(usd),
  cacheWriteUsdPerMillion: z.exactOptional(usd),
  usdPerCall: z.exactOptional(z.record(z.string(), usd)),
});
const oneModel = modelSchema<Exclude<AnyModel, string>>("doGenerate");
const choice = z.strictObject({
  model: oneModel,
  price: z.exactOptional(price),
  limits: z.exactOptional(modelLimits),
  withinMs: z.exactOptional(z.number().int().min(1).max(limits.TIMEOUT_MS_MAX)),
});
export const MODELS_MAX = 8;
const list = z
  .array(z.union([oneModel, choice], "must be a model, or `{ model, price, limits, withinMs }`"))
  .min(1)
  .max(MODELS_MAX);
export const models: z.ZodType<Models> = z.union(
  [oneModel, list],
  `must be a model of the AI SDK or a name, or a list of at most ${MODELS_MAX}, each also as \`{ model, price, limits, withinMs }\``,
);

const pickedModel = z.strictObject({
  model: oneModel,
  price: price.optional(),
  limits: modelLimits.optional(),
  keyOwner: z.string().min(1).nullish(),
  withinMs: choice.shape.withinMs.unwrap().optional(),
  fallbacks: z.array(z.unknown()).max(MODELS_MAX).optional(),
});

/**
 * Returns the models of a `ModelPick`, in the order in which they are asked.
 * @throws TriadError TRIAD_STEP_INVALID
 */
export function parseModelPick(pick: unknown, agent: string): readonly PickedModel[] {
  if (Array.isArray(pick) && pick.length > 0)
    return pick.flatMap((one) => parseModelPick(one, agent));
  const hasOptions = "model" in Object(pick) && !("specificationVersion" in Object(pick));
  const parsed = pickedModel.safeParse(hasOptions ? pick : { model: pick });
  if (!parsed.success) {
    const problems = parsed.error.issues.map(({ path, message }) => [...path, message].join(": "));
    throw new TriadError(
      "TRIAD_STEP_INVALID",
      `the model that agent "${agent}" has picked: ${problems.join("; ")}`,
    );
  }
  const { fallbacks = [], ...first } = parsed.data;
  return [first, ...fallbacks.flatMap((one) => parseModelPick(one, agent))];
}

export interface ModelFields {
  readonly model?: Models | undefined;
  readonly price?: Price | undefined;
  readonly limits?: ModelLimits | undefined;
  readonly settings?: ModelSettings;
}

export const MODEL_FIELDS: {
  readonly [K in keyof ModelFields]-?: z.ZodExactOptional<z.ZodType<NonNullable<ModelFields[K]>>>;
} = {
  model: z.exactOptional(models),
  price: z.exactOptional(price),
  limits: z.exactOptional(modelLimits),
  settings: AGENT_FIELDS.settings,
};

/** Replaces the models of an agent. */
export interface ModelChange extends DeclaredModel {
  readonly fallbacks?: readonly DeclaredModel[];
  readonly settings?: ModelSettings;
}

/** Clears the agent's own model settings, so that none of them applies to the new model. */
const NO_MODEL = {
  modelObject: undefined,
  pickModel: undefined,
  limits: undefined,
  withinMs: undefined,
  fallbacks: undefined,
};

export function modelChange({
  model,
  price: modelPrice,
  limits: rateLimits,
}: ModelFields): ModelChange {
  const [first, ...fallbacks] = modelsOf({
    model,
    price: modelPrice,
    ...(rateLimits === undefined ? {} : { limits: rateLimits }),
  });
  return { ...NO_MODEL, ...first, ...(fallbacks.length === 0 ? {} : { fallbacks }) } as ModelChange;
}
