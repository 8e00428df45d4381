/** The options of `defineTeam`. Like those of an agent, they may only be extended. */

import type { ClientProtocol, ModelLimits, NegotiationManifest } from "@triad/protocol";
import type { AgentOptions, StepAgentOptions } from "./agent-options.ts";
import type { ChatsConfig } from "./chat-fields.ts";
import type {
  AnswerGuardrail,
  MessageGuardrail,
  ModelSettings,
  Models,
} from "./instructed-agent.ts";
import type { ModelFunction } from "./models/model-pick.ts";
import type { Price } from "./models/price.ts";
import type { RoutingConfig } from "./routing/routing-agent.ts";
import type { ScoreConfig } from "./scores/score-fields.ts";
import type { AnyEmbeddingModel } from "./turn.ts";
import type { VariantConfig, VariantLimits } from "./variant-fields.ts";

/** The agents that are deployed together, and what they share. */
export interface TeamOptions {
  /** Names the team in the dashboard and for clients. Use letters, digits, `_` and `-`. */
  readonly name: string;
  /** The team's agents, as `defineAgent` returns them or as plain options. */
  readonly agents: readonly (AgentOptions | StepAgentOptions)[];
  /** Has no effect, because all teams behave alike. You can delete the line. */
  readonly defaults?: "1.1";
  /** What the team is for. Clients of MCP and A2A show it to their models. Default: none. */
  readonly description?: string;
  /**
   * The model of each agent that names none: one of the AI SDK, a name, or a list with fallbacks.
   * Default: none.
   * @example model: "openai:gpt-4.1-mini"
   */
  readonly model?: Models | ModelFunction;
  /**
   * What the team's model costs, for budgets and reports. Under a budget, a model without a price is
   * not called. Default: none.
   * @example price: { inputUsdPerMillion: 0.4, outputUsdPerMillion: 1.6 }
   */
  readonly price?: Price;
  /** The rate limits of the team's model, for the whole cluster. Default: none. */
  readonly limits?: ModelLimits;
  /** Settings for each request to a model. Those of an agent win. Default: the provider's. */
  readonly settings?: ModelSettings;
  /** How often models are asked in one task. An agent's own value wins. Default: 100. */
  readonly roundsMax?: number;
  /**
   * A model must answer after so many rounds in a row that only repeat earlier calls and results.
   * An agent's own value wins. Default: 5.
   */
  readonly repeatsMax?: number;
  /**
   * How long a task waits for an unavailable model, MCP server or file store, at most a day.
   * Default: an hour.
   */
  readonly outageWaitMs?: number;
  /**
   * The agent that gets a message if no other keeps the conversation. If it names a skill, the best
   * agent with that skill does. Default: the router chooses by the text.
   */
  readonly entry?: string;
  /**
   * What the router does when it is not sure. Default: each text goes to the best agent, however
   * badly that fits.
   */
  readonly routing?: RoutingConfig;
  /**
   * If an agent fails for good, another one with the same skills takes its step. An agent that was
   * asked for by name is not replaced. Nor is an ensemble's member. If the agent's `model` is a
   * function, the replacement's must be one too, so that your key never pays for a customer's task.
   * Default: false.
   */
  readonly failover?: boolean;
  /**
   * How much ratings count among agents with the same skill, from 0 to 100. An agent that is rated
   * 1 % better may be this many per cent slower. With 0, ratings don't count. Default: 6.
   */
  readonly ratingWeight?: number;
  /**
   * Guardrails that check each message, and each free-text answer of a user, before any agent gets
   * it. They run at the same time. If one rewrites the text, the later ones get the new text, but
   * they first get the original if that one is `async`. After a refused answer, the question is
   * asked again. Default: none.
   */
  readonly guardrails?: readonly MessageGuardrail[];
  /**
   * Guardrails that check each answer and each question before the user gets it, and the output of
   * each background task. No text is streamed then. A refused question makes `turn.ask` throw.
   * Questions for reviewers are not checked. Default: none.
   */
  readonly outputGuardrails?: readonly AnswerGuardrail[];
  /**
   * The team remembers each user: facts whose names begin with `user:`, and earlier messages for
   * `turn.recall`. `true` keeps them for 90 days. Turn it on only if your server sets `user`, and
   * not the user's browser. Without it, `user:` facts belong to their conversation, and turning it
   * on does not move them. Default: false.
   * @example memory: { retention: "30d" }
   */
  readonly memory?: boolean | { readonly retention: number | string };
  /**
   * The retention and the titles of stored chats. Default: a chat stays until it is deleted, and
   * its first words are its title.
   */
  readonly chats?: ChatsConfig;
  /** The limit for all files of one user, in MiB. Default: a quarter of the tenant's limit. */
  readonly userFileMib?: number;
  /**
   * In these protocols, a client that closes its connection before the answer cancels its task.
   * Default: in none.
   */
  readonly cancelOnDisconnect?: readonly ClientProtocol[];
  /** All skills that agents may have and tasks may require. Default: those that the agents name. */
  readonly skills?: readonly string[];
  /**
   * How the context vectors of agents approach each other at a hand-off. Few teams need this.
   * Default: `{ alpha: "auto", lambda: 1, beta: 0.2, weights: "uniform", stepPolicy: "reject" }`.
   */
  readonly negotiation?: Partial<Omit<NegotiationManifest, "experiment">>;
  /**
   * The model whose vectors serve routing, `turn.recall` and `turn.embed`. After a change of the
   * model, the router compares what it learned before by the built-in vectors. Default: the first
   * two use built-in vectors.
   */
  readonly embedding?: EmbeddingOptions;
  /**
   * Functions or judges that rate a task after its end. They never delay or fail it. The current
   * version computes them, also for the tasks of other versions, and again after a retry. They run
   * in the agents' threads, so a long computation holds up steps. Default: none.
   */
  readonly scores?: Readonly<Record<string, ScoreConfig>>;
  /** The score by which variants are compared. Default: `quality`, which is people's ratings. */
  readonly learnFrom?: string;
  /**
   * Other prompts or models for every agent. The agents share what they learn about these. To keep
   * them apart, declare the variant on each agent. An agent's own variant of the same name wins.
   * Default: none.
   */
  readonly variants?: Readonly<Record<string, VariantConfig>>;
  /** Limits the harm that a bad variant can do. Default: see {@link VariantLimits}. */
  readonly variantLimits?: VariantLimits;
  /**
   * Closes your pools and flushes your logs. It runs in each thread when its worker stops or
   * reloads, for at most 5 s. It does not run after a crash, in tests or in `triad replay`.
   * Default: none.
   */
  readonly onClose?: () => unknown;
}

/** The embedding model of a team. */
export interface EmbeddingOptions {
  /** An embedding model of the AI SDK, or a name such as `"openai:text-embedding-3-small"`. */
  readonly model: AnyEmbeddingModel;
  /** What the model costs. Under a budget, a model without a price is not called. Default: none. */
  readonly price?: { readonly inputUsdPerMillion: number };
  /**
   * How long routing and `turn.recall` wait for it. Then they use the built-in vectors. Default:
   * 2,000.
   */
  readonly withinMs?: number;
  /** Whether routing and `turn.recall` use it, and not only `turn.embed`. Default: true. */
  readonly compares?: boolean;
}
