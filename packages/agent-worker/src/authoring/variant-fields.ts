/**
 * Validates the `variants` of a team and of its agents. A variant is another prompt or model that
 * is compared with the agent's own, as in an A/B test. Each variant becomes an `AgentChange` (the
 * fields that a worker overrides) and a `VariantManifest` (what the coordinators know of it).
 * `AS_WRITTEN` names the baseline, which is the agent without any change.
 */
import {
  AS_WRITTEN,
  limits,
  type ModelLimits,
  RATING_SCORE,
  TriadError,
  utf8Bytes,
  VARIANTS_MAX,
  type VariantManifest,
  withoutLogins,
} from "@triad/protocol";
import { z } from "zod";
import { parseTemplate, wholeCharacters } from "../core/index.ts";
import { sha256 } from "../sha256.ts";
import type { AgentChange, AgentDefinition } from "./definition.ts";
import type { Instructions, ModelSettings, Models, Situation } from "./instructed-agent.ts";
import { AGENT_FIELDS } from "./instructed-fields.ts";
import {
  MODEL_FIELDS,
  type ModelChange,
  type ModelFields,
  modelChange,
} from "./models/model-fields.ts";
import type { Price } from "./models/price.ts";
import { entryName } from "./scores/score-fields.ts";

/** Another prompt or model for an agent. It has the agent's own fields, and `add`. */
export interface VariantConfig {
  /** A text that is added to the end of the instructions or of the template. Default: none. */
  readonly add?: string;
  /** Other instructions. Default: the agent's. */
  readonly instructions?: Instructions;
  /** Another template. Default: the agent's. */
  readonly prompt?: { readonly template: string };
  /**
   * Another model. It takes neither the price nor the limits of the agent's own. Default: the
   * agent's.
   */
  readonly model?: Models;
  /** What `model` costs. Default: 0. */
  readonly price?: Price;
  /** The rate limits of `model`. Default: none. */
  readonly limits?: ModelLimits;
  /** Other settings of the model. Default: each is the agent's. */
  readonly settings?: ModelSettings;
}

/** A variant beyond one of these is stopped. */
export interface VariantLimits {
  /**
   * The lowest mean score that a variant may have in its last 100 conversations. With fewer
   * conversations, it is stopped only if its mean is clearly below. Default: no limit.
   */
  readonly scoreMin?: number;
  /**
   * The most that the agent may cost in a conversation, on average. The total of fewer than 10
   * conversations is still divided by 10. Default: no limit.
   */
  readonly costUsdMax?: number;
}

type ParsedVariant = Omit<VariantConfig, keyof ModelFields> & ModelFields;
export type CheckedVariants = Readonly<Record<string, ParsedVariant>>;

const DESCRIPTION_LENGTH_MAX = 200;
const ID_LENGTH = 16;

const variantSchema = z
  .strictObject({
    ...MODEL_FIELDS,
    add: z.exactOptional(z.string().min(1)),
    instructions: AGENT_FIELDS.instructions,
    prompt: z.exactOptional(
      z.strictObject({ template: z.string().max(limits.TEMPLATE_BYTES_MAX) }),
    ),
  })
  .refine(
    (one) => Object.keys(one).length > 0,
    "changes nothing; give it `add`, `instructions`, `prompt`, `model` or `settings`",
  )
  .refine(
    (one) => one.model !== undefined || (one.price ?? one.limits) === undefined,
    "has `price` or `limits`, but no `model`",
  );

export const variantsSchema: z.ZodType<CheckedVariants> = z
  .record(entryName, variantSchema)
  .refine(
    (all) => !Object.hasOwn(all, AS_WRITTEN),
    `the name "${AS_WRITTEN}" is reserved for the agent's own prompt`,
  );

export const variantLimitsSchema: z.ZodType<VariantLimits> = z.strictObject({
  scoreMin: z.exactOptional(z.number().min(0).max(1)),
  costUsdMax: z.exactOptional(z.number().min(0).max(limits.BUDGET_USD_MAX)),
});

interface CheckedTeam {
  readonly variants?: CheckedVariants;
  readonly variantLimits?: VariantLimits;
  readonly learnFrom?: string;
}

/**
 * Drops the fields that this agent can't use, because a team's variant is offered to all agents.
 * `instructions` needs an agent with instructions, `prompt` needs one with a template, and the
 * model fields need one with a model. `add` fits every agent.
 */
function pickApplicableFields(agent: AgentDefinition, config: ParsedVariant): ParsedVariant {
  const { instructions, prompt, model, price: _price, limits: _limits, settings, add } = config;
  const isInstructed = agent.instructions !== undefined;
  const { add: _add, instructions: _instructions, prompt: _prompt, ...modelFields } = config;
  return {
    ...(add === undefined ? {} : { add }),
    ...(instructions === undefined || !isInstructed ? {} : { instructions }),
    ...(prompt === undefined || isInstructed ? {} : { prompt }),
    ...(agent.model === undefined || (model ?? settings) === undefined ? {} : modelFields),
  };
}

function appendToInstructions(instructions: Instructions, add: string | undefined): Instructions {
  if (add === undefined) return instructions;
  if (typeof instructions === "string") return `${instructions}\n\n${add}`;
  return async (situation: Situation) => {
    const text = await instructions(situation);
    return typeof text === "string" ? `${text}\n\n${add}` : text;
  };
}

/** @throws TriadError TRIAD_TEMPLATE_INVALID */
function buildAgentChange(agent: AgentDefinition, config: ParsedVariant): AgentChange {
  const { add, instructions = agent.instructions, prompt = agent.prompt, model, settings } = config;
  const modelOverrides = {
    ...(model === undefined ? {} : modelChange(config)),
    ...(settings === undefined ? {} : { settings: { ...agent.settings, ...settings } }),
  };
  if (instructions !== undefined)
    return { ...modelOverrides, instructions: appendToInstructions(instructions, add) };
  const template = add === undefined ? prompt.template : `${prompt.template}\n\n${add}`;
  return {
    ...modelOverrides,
    prompt: { ...agent.prompt, template },
    template: parseTemplate(template),
  };
}

/** A function, such as dynamic instructions, is hashed by its source text. */
const computeDigest = (parts: readonly unknown[]): string =>
  sha256(
    utf8Bytes(
      JSON.stringify(parts, (_name, part: unknown) =>
        typeof part === "function" ? String(part) : part,
      ),
    ),
  ).slice(0, ID_LENGTH);

const listModelNames = ({
  model,
  fallbacks = [],
}: Pick<ModelChange, "model" | "fallbacks">): readonly string[] =>
  [model, ...fallbacks.map((one) => one.model)].map((one) => withoutLogins(one ?? ""));

function describeVariant({ add, instructions, prompt, model, settings }: ParsedVariant): string {
  const promptChanges = [
    ...(instructions === undefined
      ? []
      : [
          typeof instructions === "string" ? `instructions: ${instructions}` : "other instructions",
        ]),
    ...(prompt === undefined ? [] : [`template: ${prompt.template}`]),
    ...(add === undefined ? [] : [`adds: ${add}`]),
  ];
  // Of `openai-compatible:URL#NAME`, only the name after the `#` is shown.
  const modelChanges =
    model === undefined
      ? []
      : [`model: ${listModelNames(modelChange({ model }))[0]?.replace(/^.*#/s, "")}`];
  const text = [
    ...modelChanges,
    ...(settings === undefined ? [] : [`settings: ${Object.keys(settings).join(", ")}`]),
    ...promptChanges,
  ].join("; ");
  return text.length <= DESCRIPTION_LENGTH_MAX
    ? text.toWellFormed()
    : `${wholeCharacters(text.slice(0, DESCRIPTION_LENGTH_MAX)).toWellFormed()}…`;
}

function buildVariantManifest(
  agent: AgentDefinition,
  name: string,
  config: ParsedVariant,
  scoreName: string,
  isTeamVariant: boolean,
): VariantManifest {
  const { add, instructions = agent.instructions, prompt = agent.prompt, model, settings } = config;
  const models = model === undefined ? undefined : listModelNames(modelChange(config));
  // `id` hashes the prompt and model that result for this agent. The cluster stores what it has
  // learned about the variant under this id, so an edit of either starts the learning anew.
  const id = computeDigest([
    scoreName,
    instructions ?? prompt.template,
    add,
    models ?? listModelNames(agent),
    { ...agent.settings, ...settings },
  ]);
  // `shared` hashes only what the variant declares, without the agent's own prompt and model. So
  // the cluster can recognize the same team variant in different agents.
  const shared = computeDigest([
    scoreName,
    name,
    config.instructions,
    config.prompt,
    add,
    models,
    settings,
  ]);
  return { name, id, ...(isTeamVariant ? { shared } : {}), about: describeVariant(config) };
}

export interface WithVariants {
  readonly fields: Pick<AgentDefinition, "variants" | "changes">;
  readonly problems: readonly string[];
}

/**
 * An agent's own variant takes the place of the team's with the same name. The team's apply as far
 * as they can change the agent.
 */
export function withVariants(
  agent: AgentDefinition,
  agentVariants: CheckedVariants,
  team: CheckedTeam,
): WithVariants {
  const problems: string[] = [];
  const scoreName = team.learnFrom ?? RATING_SCORE;
  const manifests: VariantManifest[] = [];
  const changes = new Map<string, AgentChange>();
  for (const [name, declaredFields] of Object.entries({ ...team.variants, ...agentVariants })) {
    const isAgentVariant = Object.hasOwn(agentVariants, name);
    const applicableFields = pickApplicableFields(agent, declaredFields);
    const path = `agent "${agent.name}", variants, ${name}`;
    const inapplicableField = isAgentVariant
      ? Object.keys(declaredFields).find((field) => !Object.hasOwn(applicableFields, field))
      : undefined;
    if (inapplicableField !== undefined)
      problems.push(
        `${path}: it has \`${inapplicableField}\`, but the agent has no \`${inapplicableField === "instructions" || inapplicableField === "prompt" ? inapplicableField : "model"}\``,
      );
    if (Object.keys(applicableFields).length === 0) continue;
    try {
      changes.set(name, buildAgentChange(agent, applicableFields));
    } catch (error) {
      if (!(error instanceof TriadError)) throw error;
      problems.push(`${path}: ${error.message}`);
    }
    manifests.push(buildVariantManifest(agent, name, applicableFields, scoreName, !isAgentVariant));
  }
  if (manifests.length > VARIANTS_MAX)
    problems.push(
      `agent "${agent.name}", variants: it has more than ${VARIANTS_MAX}, with those of the team`,
    );
  const baseline = buildVariantManifest(
    agent,
    AS_WRITTEN,
    {},
    scoreName,
    manifests.some(({ shared }) => shared !== undefined),
  );
  return {
    fields:
      manifests.length === 0
        ? {}
        : {
            variants: { from: scoreName, list: [baseline, ...manifests], ...team.variantLimits },
            changes,
          },
    problems,
  };
}

/** Variants of the team that no agent has. */
export function unusedVariants(
  team: CheckedTeam,
  agents: readonly AgentDefinition[],
): readonly string[] {
  return Object.keys(team.variants ?? {})
    .filter((name) => !agents.some(({ changes }) => changes?.has(name) === true))
    .map(
      (name) =>
        `variants.${name}: it changes no agent, because none has the fields that it replaces`,
    );
}
