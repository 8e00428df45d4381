/**
 * The options of `defineAgent`. These types may only be extended: options that a program could pass
 * to an earlier release must always stay valid.
 */

import type { AgentName, ModelLimits, Show, SkillName } from "@triad/protocol";
import type {
  AnswerGuardrail,
  Instructions,
  MessageGuardrail,
  ModelSettings,
  Models,
  ToolTable,
} from "./instructed-agent.ts";
import type { Handoff, PrepareStepFunction, StopCondition, Subagent } from "./loop-controls.ts";
import type { ModelFunction } from "./models/model-pick.ts";
import type { Price } from "./models/price.ts";
import type { SdkOutput, SdkSettings, SystemMessage } from "./sdk-agent/sdk-types.ts";
import type { AnswerSchema, StepResult, Tool, Turn } from "./turn.ts";
import type { VariantConfig } from "./variant-fields.ts";
import type { WorkspaceConfig } from "./workspace-fields.ts";

/** The options that every agent has. */
export interface CommonAgentOptions {
  /** Names the agent in hand-offs, requests and logs. Use letters, digits, `_` and `-`. */
  readonly name: AgentName;
  /**
   * What the agent is for. The router and the models of other agents read it. Default: the router
   * reads the instructions or the prompt.
   */
  readonly description?: string;
  /**
   * Messages that this agent should answer. The router compares new ones with them. Default: none.
   * @example examples: ["Where is my parcel?", "My order is late."]
   */
  readonly examples?: readonly string[];
  /**
   * How good the agent is at each skill, from 0 to 1. Agents with the same skill share its work,
   * and can replace each other. The router corrects the value by ratings. In `entry`, `handoffs`
   * and `calls`, a skill takes precedence over an agent of the same name. Default: no skills.
   */
  readonly capabilities?: Readonly<Record<string, number>>;
  /**
   * Only hand-offs and calls reach the agent, never a request. With `handoffs`, it keeps a
   * conversation that was handed to it. Default: false.
   */
  readonly internal?: boolean;
  /**
   * The key of each of its actors is the id of a user. Exporting or deleting that user's data then
   * includes the actor. Default: false, so an actor outlives its users.
   */
  readonly ofUser?: boolean;
  /** Settings for each request to the model, such as `temperature`. Default: each is the team's. */
  readonly settings?: ModelSettings;
  /**
   * What the model costs, for budgets and reports. Default: the team's price for the team's model.
   * Under a budget, a model without a price is not called.
   */
  readonly price?: Price;
  /**
   * The rate limits of the model. They hold for all its agents in the whole cluster, and a request
   * above them waits. Default: the team's limits for the team's model, else none.
   * @example limits: { concurrency: 20, tokensPerMinute: 200_000 }
   */
  readonly limits?: ModelLimits;
  /**
   * The most tokens that the model gets: instructions, history and tool results together. Triad
   * estimates them. The tool results of one round get a third, and the rest is cut with a note.
   * Default: 65,536, or 3,000 for a local model.
   */
  readonly contextTokens?: number;
  /**
   * How long a step may go without a result, and the timeout of each call that has none of its own.
   * Waits for people, subagents and rate limits don't count. Default: 300,000.
   */
  readonly timeoutMs?: number;
  /**
   * The most model calls in one step, so that a faulty loop ends. A deployment restarts the count.
   * Default: 1,000.
   */
  readonly modelCallsMax?: number;
  /**
   * What the chat UI gets beside the text and the tool calls. Default: neither reasoning nor the
   * work of subagents.
   */
  readonly show?: Show;
  /**
   * How often a step that throws is tried in all, and the first backoff between the attempts. An
   * attempt stops counting once its failed calls have succeeded, so `turn.attempt` can be higher.
   * The default retries of its effects get these numbers if they are higher, or if `attempts` is 1
   * or 2. Default: `{ attempts: 3, backoffMs: 200 }`.
   */
  readonly retry?: { readonly attempts?: number; readonly backoffMs?: number };
  /**
   * How long a task waits for an unavailable model, MCP server or file store. Default: the team's.
   */
  readonly outageWaitMs?: number;
  /**
   * How many conversations one worker serves at the same time with this agent. Default: 1024, or 16
   * with your own `step`.
   */
  readonly concurrency?: number;
  /**
   * In a cluster, only the workers of `triad worker --pool NAME` run this agent. Default: the
   * workers without a pool run it.
   */
  readonly pool?: string;
  /**
   * Other prompts or models, by name. Triad finds out in production which one scores best. Default:
   * only the team's.
   */
  readonly variants?: Readonly<Record<string, VariantConfig>>;
  /**
   * Gives the model tools for the files of its conversation, and perhaps a shell and Agent Skills.
   * An own tool of the same name replaces one of them. A hand-written step gets them in
   * `turn.generate`, unless that call names others. Default: no workspace.
   */
  readonly workspace?: WorkspaceConfig;
}

/**
 * An agent of instructions and tools. Triad asks its model and runs the tools, round after round,
 * until the model answers or hands off. The settings of the AI SDK's `ToolLoopAgent` fit too.
 */
export interface AgentOptions<Tools = ToolTable>
  extends CommonAgentOptions,
    SdkSettings<NoInfer<Tools>> {
  /**
   * The system prompt. To show the model facts, pass a function. Default: none.
   * @example instructions: ({ facts }) => `Help a customer with the plan ${facts.plan}.`
   */
  readonly instructions?: Instructions | SystemMessage | readonly SystemMessage[];
  /**
   * A model of the AI SDK, or a name such as `"openai:gpt-4.1-mini"`. In a list, the later models
   * are fallbacks. A function picks the model for each request. A name such as
   * `"openai/gpt-5-mini"` needs `AI_GATEWAY_API_KEY`. Titles, scores and the router can't use a
   * function. Default: the team's.
   * @example
   * model: ({ facts }) =>
   *   registry.languageModel(`openai:${facts.model ?? "gpt-4.1-mini"}`)
   */
  readonly model?: Models | ModelFunction;
  /**
   * The tools that the model may call, by name. A function runs in each round, for tools that
   * depend on the user or come from `turn.mcp`. Default: none.
   * @example tools: ({ user }) => (isStaff(user) ? { refund } : {})
   */
  readonly tools?: Tools | ((turn: Turn) => Tools | Promise<Tools>);
  /**
   * The agents that may take over the conversation. The model gets a tool `transfer_to_NAME` for
   * each. Name a skill to let the router choose among the agents that have it. Default: none.
   */
  readonly handoffs?: readonly (AgentName | SkillName | Handoff)[];
  /**
   * The subagents. The model gets a tool `ask_NAME` for each, whose result is that agent's answer.
   * Name a skill to let the router choose among the agents that have it. Default: none.
   */
  readonly calls?: readonly (AgentName | SkillName | Subagent)[];
  /**
   * The schema of the answer. The task's output is then JSON. Default: the answer is text.
   * @example output: z.object({ urgent: z.boolean() })
   */
  readonly output?: AnswerSchema<unknown> | SdkOutput;
  /**
   * How often models are asked in one task. In the last round, the model must answer. Outside a
   * chat, the task then fails. Default: the team's, else 100.
   */
  readonly roundsMax?: number;
  /**
   * The model must answer after so many rounds in a row that only repeat earlier calls and results.
   * Default: the team's, else 5.
   */
  readonly repeatsMax?: number;
  /**
   * Guardrails that check each message that this agent gets, after those of the team. After a
   * hand-off, they run before its first round. Default: none.
   */
  readonly guardrails?: readonly MessageGuardrail[];
  /**
   * Guardrails that check this agent's answers, before those of the team. Its text is then not
   * streamed. Default: none.
   */
  readonly outputGuardrails?: readonly AnswerGuardrail[];
  /**
   * Changes the request of a round: its model, tools, instructions, messages or settings. It does
   * not run for a recorded answer, and can't return a new context. In the last round, `toolChoice`
   * is ignored. Default: no changes.
   * @example
   * prepareStep: ({ stepNumber }) =>
   *   stepNumber === 0 ? { toolChoice: "required" } : {}
   */
  readonly prepareStep?: PrepareStepFunction;
  /**
   * Ends the task after a round. If a call has met the condition, its result is the task's output.
   * Otherwise, as with `isStepCount(3)`, the model gives a last answer. A failed or refused call
   * does not count, and a hand-off in the same round wins. Default: the task ends when the model
   * answers.
   * @example stopWhen: hasToolCall("report")
   */
  readonly stopWhen?: StopCondition | readonly StopCondition[];
  /** Only an agent without instructions takes a typed input. See {@link StepAgentOptions}. */
  readonly input?: never;
  /**
   * Your own code in place of the rounds. `turn.generate()` then sends the instructions and the
   * whole history. Default: Triad runs the rounds.
   */
  readonly step?: (turn: Turn) => StepResult | Promise<StepResult>;
}

/** The value that an agent's `input` gives its step. Without a schema, a step takes none. */
export type ParsedInput<Schema> = [Schema] extends [never]
  ? []
  : [input: Schema extends AnswerSchema<infer Value> ? Value : never];

/** An agent whose step is your own code. It needs no model. */
export interface StepAgentOptions<
  M extends Models = Models,
  Input extends AnswerSchema<unknown> = never,
> extends CommonAgentOptions {
  /**
   * The schema of the task's input. `step` gets the parsed value, which is recorded for all replays.
   * An input that does not fit fails at once. The router gives such an agent no texts by their meaning. Default: any text.
   * @example input: z.object({ guests: z.array(z.string()) })
   */
  readonly input?: Input;
  /**
   * Handles one message, and returns `turn.finish(…)` or `turn.handoff(…)`. After a crash or a wait
   * it runs again, so put each action into `turn.effect`.
   */
  step(turn: Turn, ...input: ParsedInput<Input>): StepResult | Promise<StepResult>;
  /**
   * The template that `turn.prompt()` fills in. `version` is a number for your own use. Default:
   * the prompt is the task's input.
   * @example prompt: { template: "Translate into French: {{input:text}}" }
   */
  readonly prompt?: { readonly template: string; readonly version?: number };
  /** An agent with instructions takes {@link AgentOptions}, which has `step` too. */
  readonly instructions?: never;
  /**
   * The model of `turn.generate`: one of the AI SDK, a name, or a list with fallbacks. Default: the
   * team's.
   */
  readonly model?: M | ModelFunction;
  /** The tools of `turn.generate`, unless the call names others. Default: none. */
  readonly tools?: Readonly<Record<string, Tool>>;
  /**
   * The agents that it may hand off to. With this list, the agent also gets the next message of its
   * conversation. Default: any agent.
   */
  readonly handoffs?: readonly (AgentName | SkillName)[];
  /**
   * Token budgets for the conversation and the facts in the prompt. With `textTokens`, the model
   * gets the messages that match the input and the facts, instead of the newest ones. Default:
   * shares of `contextTokens`.
   */
  readonly view?: { readonly textTokens?: number; readonly factTokens?: number };
}

/** What `defineAgent` returns for `StepAgentOptions`. */
export interface DefinedAgent<M extends Models = string> extends StepAgentOptions<M> {
  /** The agent's model, if it has one of its own. */
  readonly model?: M;
  /** The agent's template. `version` is 0 unless you have set one. */
  readonly prompt: { readonly template: string; readonly version: number };
}
