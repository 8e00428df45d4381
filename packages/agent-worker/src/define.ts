/**
 * `defineAgent` and `defineTeam`, which declare and check a team. All mistakes are reported together, by name, before anything runs. One check is left to the
 * coordinators: whether the step size alpha keeps the proven bound.
 */
import {
  type AgentManifest,
  type AgentName,
  isFactName,
  isToken,
  limits,
  type ModelLimits,
  NEGOTIATION_WEIGHTS,
  type NegotiationManifest,
  ROUTING_AGENT,
  STEP_POLICIES,
  TriadError,
} from "@triad/protocol";
import { z } from "zod";
import { parseTemplate, type Template } from "./core/index.ts";
import { ROUTING_FIELDS, type RoutingConfig, routingAgentOf, toolTextsOf } from "./routing-agent.ts";
import { labelOf } from "./services/model.ts";
import type { Price } from "./services/models/price.ts";
import type { AnyEmbeddingModel, AnyModel, StepResult, Tool, Turn } from "./turn.ts";

/** @typeParam M type of `model`: a name, or a model object of the AI SDK */
export interface AgentConfig<M extends AnyModel = string> {
  readonly name: AgentName;
  /** `version` is your own number. The cluster detects changes of a team by itself. */
  readonly prompt: { readonly template: string; readonly version?: number };
  /** Skill → expected quality in [0, 1]. The cluster corrects it by the agent's results. */
  readonly capabilities?: Readonly<Record<string, number>>;
  /** Sentences that this agent should answer. The router uses them to choose an agent for free text. */
  readonly examples?: readonly string[];
  /** What this agent is for. The router reads it in place of the prompt. */
  readonly description?: string;
  /** The tools of `turn.generate`, unless the call names others. The router reads their names and descriptions. */
  readonly tools?: Readonly<Record<string, Tool>>;
  /** A model object of the AI SDK, or `openai:NAME`, `openai-compatible:URL#NAME`, `local:FILE.gguf` or `replay:FILE`. Not needed if the step asks no model. */
  readonly model?: M;
  /** Limits of the model's endpoint. They hold for the whole cluster, across all agents that use this model. */
  readonly limits?: ModelLimits;
  /** Without it, the agent's steps cost 0. */
  readonly price?: Price;
  readonly timeoutMs?: number;
  readonly retry?: { readonly attempts?: number; readonly backoffMs?: number };
  /** Maximum number of conversations that one worker serves at the same time with this agent. */
  readonly concurrency?: number;
  /** Maximum size of what the model sees: prompt, conversation, facts and tool results together. Default: 65,536 tokens, or 3,000 for a local model. */
  readonly contextTokens?: number;
  /** Token budgets for the conversation and the facts in this agent's prompt. Default: shares of `contextTokens`. */
  readonly view?: { readonly textTokens?: number; readonly factTokens?: number };
  step(turn: Turn): StepResult | Promise<StepResult>;
}

export interface DefinedAgent<M extends AnyModel = string> extends AgentConfig<M> {
  readonly prompt: { readonly template: string; readonly version: number };
}

export interface TeamConfig {
  readonly name: string;
  /** All skills that agents may have and steps may require. Default: all skills that the agents name. */
  readonly skills?: readonly string[];
  readonly negotiation?: Partial<Omit<NegotiationManifest, "experiment">>;
  /** The model whose vectors serve routing, `turn.recall` and `turn.embed`. */
  readonly embedding?: {
    readonly model: AnyEmbeddingModel;
    /** Without it, the model costs nothing. */
    readonly price?: { readonly inputUsdPerMillion: number };
    /** How long routing and `turn.recall` wait for it. Then they use the built-in vectors. Default: 2,000. */
    readonly withinMs?: number;
    /** `false`: only `turn.embed` uses it. */
    readonly compares?: boolean;
  };
  /** Without it, each text goes to the best agent, however badly that fits. */
  readonly routing?: RoutingConfig;
  readonly agents: readonly AgentConfig<AnyModel>[];
}

/** An agent with every default filled in. */
export interface AgentDefinition extends Pick<AgentManifest, "description" | "toolTexts" | "routing"> {
  readonly name: string;
  readonly prompt: { readonly template: string; readonly version: number };
  readonly template: Template;
  readonly capabilities: Readonly<Record<string, number>>;
  readonly examples: readonly string[];
  readonly tools?: Readonly<Record<string, Tool>>;
  /** The model's name. For a model object of the AI SDK: its provider and its name. */
  readonly model: string | undefined;
  /** Set if the author gave a model object of the AI SDK. */
  readonly modelObject?: Exclude<AnyModel, string>;
  readonly limits?: ModelLimits;
  readonly price: Price;
  /** As the team declares it. */
  readonly embedding?: { readonly model: AnyEmbeddingModel; readonly price: Price; readonly withinMs: number; readonly compares: boolean };
  readonly timeoutMs: number;
  readonly retry: { readonly attempts: number; readonly backoffMs: number };
  readonly concurrency: number;
  readonly view: { readonly textTokens: number; readonly factTokens: number };
  readonly contextTokens?: number | undefined;
  /** The part of `view` that the author set. */
  readonly viewAsked?: { readonly textTokens?: number; readonly factTokens?: number };
  readonly step: (turn: Turn) => StepResult | Promise<StepResult>;
}

export interface TeamDefinition {
  readonly name: string;
  readonly skills: readonly string[];
  readonly negotiation: NegotiationManifest;
  readonly agents: readonly AgentDefinition[];
}

/** In the global symbol registry, so that teams made by another copy of this package are recognized. */
const TEAM: unique symbol = Symbol.for("triad.team") as never;

export function isTeam(value: unknown): value is TeamDefinition {
  return typeof value === "object" && value !== null && TEAM in value;
}

/** Declares an agent. {@link defineTeam} reports its mistakes, together with those of the other agents. */
export function defineAgent<M extends AnyModel = string>(config: AgentConfig<M>): DefinedAgent<M> {
  const { prompt } = config;
  const isNumbered = typeof prompt !== "object" || prompt === null || prompt.version !== undefined;
  return (isNumbered ? config : { ...config, prompt: { ...prompt, version: 0 } }) as DefinedAgent<M>;
}

const name = z.string().refine(isToken, `must be 1 to ${limits.NAME_LENGTH_MAX} letters, digits, _ or -, beginning with a letter or digit`);
const share = z.number().min(0).max(1);
const skill = z.string().refine((text) => isToken(text) && isFactName(text), "is not a skill name (letters, digits, _ and -)");
const bytesOf = (text: string): number => new TextEncoder().encode(text).length;

/** A name, or a model object of the AI SDK with this method. */
function modelSchema<M>(method: "doGenerate" | "doEmbed") {
  const isSdkModel = (value: unknown): boolean =>
    typeof value === "object" &&
    value !== null &&
    "specificationVersion" in value &&
    typeof (value as Readonly<Record<string, unknown>>)[method] === "function";
  const what = method === "doEmbed" ? "an embedding model" : "a model";
  return z.union([z.string().min(1).max(512), z.custom<M>(isSdkModel)], `must be ${what} of the AI SDK or a name`);
}

const limit = z.number().int().min(1).max(Number.MAX_SAFE_INTEGER);
const modelLimits = z.strictObject({
  concurrency: z.exactOptional(limit),
  perMinute: z.exactOptional(limit),
  tokensPerMinute: z.exactOptional(limit),
});

const usd = z.number().min(0);

const agentSchema = z.strictObject({
  name,
  prompt: z.strictObject({
    template: z.string().refine((text) => bytesOf(text) <= limits.TEMPLATE_BYTES_MAX, `is larger than ${limits.TEMPLATE_BYTES_MAX} bytes`),
    version: z.number().int().min(0).default(0),
  }),
  capabilities: z.record(skill, share).default({}),
  examples: z.array(z.string().min(1).max(limits.EXAMPLE_LENGTH_MAX)).max(limits.EXAMPLES_MAX).default([]),
  description: z.exactOptional(z.string().min(1).max(limits.DESCRIPTION_LENGTH_MAX)),
  tools: z.exactOptional(
    z.record(
      z.string(),
      z.custom<Tool>((value) => typeof value === "object" && value !== null, "must be a tool"),
    ),
  ),
  model: modelSchema<Exclude<AnyModel, string>>("doGenerate").optional(),
  price: z
    .strictObject({
      inputUsdPerMillion: usd,
      outputUsdPerMillion: usd,
      cachedInputUsdPerMillion: z.exactOptional(usd),
      cacheWriteUsdPerMillion: z.exactOptional(usd),
    })
    .default({ inputUsdPerMillion: 0, outputUsdPerMillion: 0 }),
  limits: z.exactOptional(modelLimits),
  timeoutMs: z.number().int().min(1).max(limits.TIMEOUT_MS_MAX).default(limits.TIMEOUT_MS_DEFAULT),
  retry: z
    .strictObject({
      attempts: z.number().int().min(1).max(limits.RETRY_ATTEMPTS_MAX).default(limits.RETRY_ATTEMPTS_DEFAULT),
      backoffMs: z.number().int().min(0).max(limits.RETRY_BACKOFF_MS_MAX).default(limits.RETRY_BACKOFF_MS_DEFAULT),
    })
    .prefault({}),
  concurrency: z.number().int().min(1).max(limits.CONCURRENCY_MAX).default(limits.CONCURRENCY_DEFAULT),
  contextTokens: z.number().int().min(256).max(limits.CONTEXT_TOKENS_MAX).optional(),
  view: z
    .strictObject({
      textTokens: z.number().int().min(0).default(limits.VIEW_TEXT_TOKENS_DEFAULT),
      factTokens: z.number().int().min(0).default(limits.VIEW_FACT_TOKENS_DEFAULT),
    })
    .prefault({}),
  step: z.custom<AgentDefinition["step"]>((value) => typeof value === "function", "must be a function"),
});

const routingSchema = agentSchema
  .pick({ model: true, price: true, limits: true })
  .extend({ ...ROUTING_FIELDS, fallback: z.exactOptional(name) });

const teamSchema = z.strictObject({
  name,
  skills: z.array(skill).max(limits.SKILLS_MAX).optional(),
  negotiation: z
    .strictObject({
      alpha: z.union([z.literal("auto"), z.number().gt(0).max(1e6)]).default("auto"),
      lambda: z.number().min(0).max(1e6).default(1),
      beta: z.number().gt(0).max(1e6).default(0.2),
      weights: z.enum(NEGOTIATION_WEIGHTS).default("uniform"),
      // `unsafe` is accepted only by clusters that were created as experiments.
      stepPolicy: z.enum(STEP_POLICIES).default("reject"),
    })
    .prefault({}),
  embedding: z.exactOptional(
    z.strictObject({
      model: modelSchema<Exclude<AnyEmbeddingModel, string>>("doEmbed"),
      price: z
        .strictObject({ inputUsdPerMillion: usd })
        .default({ inputUsdPerMillion: 0 })
        .transform((price) => ({ ...price, outputUsdPerMillion: 0 })),
      withinMs: z.number().int().min(1).max(30_000).default(2_000),
      compares: z.boolean().default(true),
    }),
  ),
  routing: z.exactOptional(routingSchema),
  agents: z.array(agentSchema).min(1).max(limits.AGENTS_MAX),
});

type ParsedTeam = z.infer<typeof teamSchema>;

/**
 * Checks a team and fills in its defaults.
 * @throws TriadError TRIAD_TEAM_INVALID with every problem, or TRIAD_TEMPLATE_INVALID if a single template is the only one
 */
export function defineTeam(config: TeamConfig): TeamDefinition {
  const parsed = teamSchema.safeParse(config);
  if (!parsed.success) {
    const label = typeof config === "object" && config !== null && typeof config.name === "string" ? `"${config.name.slice(0, 64)}"` : "?";
    throw teamInvalid(
      label,
      parsed.error.issues.map((issue) => `${placeOf(issue.path, config)}: ${messageOf(issue)}`),
    );
  }
  const { team, problems } = withRouting(parsed.data);
  const skills = team.skills ?? [...new Set(team.agents.flatMap((agent) => Object.keys(agent.capabilities)))].sort();
  problems.push(...problemsOf(team, skills));
  const templates = new Map<string, Template>();
  const templateErrors: TriadError[] = [];
  for (const agent of team.agents) {
    try {
      templates.set(agent.name, parseTemplate(agent.prompt.template));
    } catch (error) {
      if (!(error instanceof TriadError)) throw error;
      templateErrors.push(
        new TriadError(error.code, `agent "${agent.name}", prompt: ${error.message}`, { agent: agent.name, ...detailsOf(error) }),
      );
    }
  }
  const [firstTemplateError] = templateErrors;
  if (problems.length === 0 && templateErrors.length === 1 && firstTemplateError) throw firstTemplateError;
  const all = [...problems, ...templateErrors.map((error) => error.message)];
  if (all.length > 0) throw teamInvalid(`"${team.name}"`, all);
  const agents = team.agents.map((agent, i) => {
    const template = templates.get(agent.name) ?? parseTemplate(agent.prompt.template);
    const viewAsked = config.agents[i]?.view;
    const { model } = agent;
    const { embedding } = team;
    const more = { template, ...(viewAsked === undefined ? {} : { viewAsked }), ...(embedding === undefined ? {} : { embedding }) };
    if (model === undefined || typeof model === "string") return Object.freeze({ ...agent, model, ...more });
    return Object.freeze({ ...agent, model: labelOf(model), modelObject: model, ...more });
  });
  return Object.freeze({
    name: team.name,
    skills,
    negotiation: Object.freeze(team.negotiation),
    agents: Object.freeze(agents),
    [TEAM]: true,
  });
}

/** Adds what the router reads of the agents' tools, and the routing agent if the team needs one. */
function withRouting(given: ParsedTeam): { readonly team: ParsedTeam; readonly problems: string[] } {
  const agents = given.agents.map((agent) => (agent.tools === undefined ? agent : { ...agent, toolTexts: toolTextsOf(agent.tools) }));
  const embedding = given.embedding?.compares === true;
  if (given.routing === undefined && (!embedding || agents.length === 1)) return { team: { ...given, agents }, problems: [] };
  const { model, price, limits: own, ...settings } = given.routing ?? routingSchema.parse({ minConfidence: 0 });
  const { routing, step, problems } = routingAgentOf(settings, agents, { model: model !== undefined, embedding });
  const declared = { name: ROUTING_AGENT, prompt: { template: "You choose the agent for a message." }, step, model, price };
  // The texts of all agents may pass through it.
  const router = {
    ...agentSchema.parse(declared),
    ...(own === undefined ? {} : { limits: own }),
    concurrency: limits.CONCURRENCY_MAX,
    routing,
  };
  return { team: { ...given, agents: [...agents, router] }, problems: [...problems] };
}

/** Problems that the schema can't see: duplicate and unknown names. */
function problemsOf(team: ParsedTeam, skills: readonly string[]): string[] {
  const problems: string[] = [];
  for (const twice of duplicates(skills)) problems.push(`skills: "${twice}" is listed twice`);
  for (const twice of duplicates(team.agents.map((agent) => agent.name))) problems.push(`agents: two are named "${twice}"`);
  for (const model of modelsOfTwoLimits(team))
    problems.push(`agents with the model ${model} declare different limits; declare them on one agent`);
  const known = new Set(skills);
  for (const agent of team.agents) {
    // The examples are sent as an object with the agents' names as keys. Frames with such a key are rejected.
    if (agent.examples.length > 0 && !isFactName(agent.name)) problems.push(`agent "${agent.name}": this name can't be used with examples`);
    for (const named of Object.keys(agent.capabilities)) {
      if (!known.has(named)) problems.push(`agent "${agent.name}", capabilities: "${named}" is not one of the team's skills`);
    }
  }
  return problems;
}

/** Models for which two agents declare different limits. */
function modelsOfTwoLimits(team: ParsedTeam): readonly string[] {
  const all = team.agents.flatMap(({ model, limits: own }) =>
    model === undefined || own === undefined ? [] : [`${labelOf(model)}\n${own.concurrency} ${own.perMinute} ${own.tokensPerMinute}`],
  );
  return duplicates([...new Set(all)].map((one) => one.slice(0, one.indexOf("\n"))));
}

function duplicates(names: readonly string[]): readonly string[] {
  const seen = new Set<string>();
  const twice = names.filter((item) => seen.size === seen.add(item).size);
  return [...new Set(twice)];
}

/** For an invalid key, zod puts the actual message into a nested issue. */
function messageOf(issue: z.core.$ZodIssue): string {
  return (issue.code === "invalid_key" ? issue.issues[0]?.message : undefined) ?? issue.message;
}

/** The path of an issue for people: with the agent's name in place of its index. */
function placeOf(path: readonly PropertyKey[], config: TeamConfig): string {
  if (path.length === 0) return "team";
  const [first, index, ...rest] = path;
  if (first !== "agents" || typeof index !== "number") return path.map(String).join(".");
  const agent: unknown = config.agents[index];
  const named = typeof agent === "object" && agent !== null && "name" in agent ? agent.name : undefined;
  return [typeof named === "string" ? `agent "${named.slice(0, 64)}"` : `agents[${index}]`, ...rest.map(String)].join(", ");
}

function detailsOf(error: TriadError): object {
  return typeof error.details === "object" && error.details !== null ? error.details : {};
}

function teamInvalid(label: string, problems: readonly string[]): TriadError {
  const count = problems.length === 1 ? "1 problem" : `${problems.length} problems`;
  return new TriadError("TRIAD_TEAM_INVALID", `team ${label}: ${count}: ${problems.join("; ")}`, { problems });
}
