/**
 * The `variants` of a team and of its agents: checks them, and says what each changes of an agent.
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
   * The lowest mean score that a variant may have in its last 100 conversations. Default: no limit.
   */
  readonly scoreMin?: number;
  /** The most that the agent may cost in a conversation, on average. Default: no limit. */
  readonly costUsdMax?: number;
}

type Checked = Omit<VariantConfig, keyof ModelFields> & ModelFields;
export type CheckedVariants = Readonly<Record<string, Checked>>;

const ABOUT_LENGTH_MAX = 200;
const ID_LENGTH = 16;

const variant = z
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
  .record(entryName, variant)
  .refine(
    (all) => !Object.hasOwn(all, AS_WRITTEN),
    `the name "${AS_WRITTEN}" is needed for the prompt as written`,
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

/** The fields that can change this agent. */
function partFor(agent: AgentDefinition, given: Checked): Checked {
  const { instructions, prompt, model, price: _price, limits: _limits, settings, add } = given;
  const isInstructed = agent.instructions !== undefined;
  const { add: _add, instructions: _instructions, prompt: _prompt, ...ofModel } = given;
  return {
    ...(add === undefined ? {} : { add }),
    ...(instructions === undefined || !isInstructed ? {} : { instructions }),
    ...(prompt === undefined || isInstructed ? {} : { prompt }),
    ...(agent.model === undefined || (model ?? settings) === undefined ? {} : ofModel),
  };
}

function withText(instructions: Instructions, add: string | undefined): Instructions {
  if (add === undefined) return instructions;
  if (typeof instructions === "string") return `${instructions}\n\n${add}`;
  return async (situation: Situation) => {
    const text = await instructions(situation);
    return typeof text === "string" ? `${text}\n\n${add}` : text;
  };
}

/** @throws TriadError TRIAD_TEMPLATE_INVALID */
function changeOf(agent: AgentDefinition, given: Checked): AgentChange {
  const { add, instructions = agent.instructions, prompt = agent.prompt, model, settings } = given;
  const rest = {
    ...(model === undefined ? {} : modelChange(given)),
    ...(settings === undefined ? {} : { settings: { ...agent.settings, ...settings } }),
  };
  if (instructions !== undefined) return { ...rest, instructions: withText(instructions, add) };
  const template = add === undefined ? prompt.template : `${prompt.template}\n\n${add}`;
  return { ...rest, prompt: { ...agent.prompt, template }, template: parseTemplate(template) };
}

const digestOf = (parts: readonly unknown[]): string =>
  sha256(
    utf8Bytes(
      JSON.stringify(parts, (_name, part: unknown) =>
        typeof part === "function" ? String(part) : part,
      ),
    ),
  ).slice(0, ID_LENGTH);

const namesOf = ({
  model,
  fallbacks = [],
}: Pick<ModelChange, "model" | "fallbacks">): readonly string[] =>
  [model, ...fallbacks.map((one) => one.model)].map((one) => withoutLogins(one ?? ""));

function aboutOf({ add, instructions, prompt, model, settings }: Checked): string {
  const parts = [
    ...(instructions === undefined
      ? []
      : [
          typeof instructions === "string" ? `instructions: ${instructions}` : "other instructions",
        ]),
    ...(prompt === undefined ? [] : [`template: ${prompt.template}`]),
    ...(add === undefined ? [] : [`adds: ${add}`]),
  ];
  const named =
    model === undefined
      ? []
      : [`model: ${namesOf(modelChange({ model }))[0]?.replace(/^.*#/s, "")}`];
  const text = [
    ...named,
    ...(settings === undefined ? [] : [`settings: ${Object.keys(settings).join(", ")}`]),
    ...parts,
  ].join("; ");
  return text.length <= ABOUT_LENGTH_MAX
    ? text.toWellFormed()
    : `${wholeCharacters(text.slice(0, ABOUT_LENGTH_MAX)).toWellFormed()}…`;
}

function manifestOf(
  agent: AgentDefinition,
  name: string,
  given: Checked,
  from: string,
  isShared: boolean,
): VariantManifest {
  const { add, instructions = agent.instructions, prompt = agent.prompt, model, settings } = given;
  const models = model === undefined ? undefined : namesOf(modelChange(given));
  const id = digestOf([
    from,
    instructions ?? prompt.template,
    add,
    models ?? namesOf(agent),
    { ...agent.settings, ...settings },
  ]);
  const shared = digestOf([from, name, given.instructions, given.prompt, add, models, settings]);
  return { name, id, ...(isShared ? { shared } : {}), about: aboutOf(given) };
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
  own: CheckedVariants,
  team: CheckedTeam,
): WithVariants {
  const problems: string[] = [];
  const from = team.learnFrom ?? RATING_SCORE;
  const list: VariantManifest[] = [];
  const changes = new Map<string, AgentChange>();
  for (const [name, all] of Object.entries({ ...team.variants, ...own })) {
    const isOwn = Object.hasOwn(own, name);
    const given = partFor(agent, all);
    const path = `agent "${agent.name}", variants, ${name}`;
    const lost = isOwn ? Object.keys(all).find((field) => !Object.hasOwn(given, field)) : undefined;
    if (lost !== undefined)
      problems.push(
        `${path}: it has \`${lost}\`, but the agent has no \`${lost === "instructions" || lost === "prompt" ? lost : "model"}\``,
      );
    if (Object.keys(given).length === 0) continue;
    try {
      changes.set(name, changeOf(agent, given));
    } catch (error) {
      if (!(error instanceof TriadError)) throw error;
      problems.push(`${path}: ${error.message}`);
    }
    list.push(manifestOf(agent, name, given, from, !isOwn));
  }
  if (list.length > VARIANTS_MAX)
    problems.push(
      `agent "${agent.name}", variants: it has more than ${VARIANTS_MAX}, with those of the team`,
    );
  const asWritten = manifestOf(
    agent,
    AS_WRITTEN,
    {},
    from,
    list.some(({ shared }) => shared !== undefined),
  );
  return {
    fields:
      list.length === 0
        ? {}
        : { variants: { from, list: [asWritten, ...list], ...team.variantLimits }, changes },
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
