/** `defineChatAgent`: an agent that runs an application's own loop of the AI SDK. */
// biome-ignore-all lint/suspicious/noExplicitAny: each application has its own version of `ai`, and its own types

import { limits, TriadError } from "@triad/protocol";
import type { CommonAgentOptions, StepAgentOptions } from "./agent-options.ts";
import type { Guardrails } from "./guardrails.ts";
import type { PickOptions } from "./models/model-pick.ts";
import type { PageWriter } from "./show-options.ts";
import type { StepResult, Turn } from "./turn.ts";

export interface ChatModelOptions extends Pick<PickOptions, "price" | "limits" | "keyOwner"> {
  /**
   * Names what the model is for, such as "title". One `turn.model()` of a request may do without.
   * Default: none.
   */
  readonly id?: string | undefined;
}

export interface ChatToolsOptions {
  /**
   * The writer of your `createUIMessageStream`. `turn.writer` then writes to it. Default:
   * `turn.writer` writes to the browser.
   */
  readonly writer?: { write(chunk: any): void } | undefined;
}

/** The tokens of one model in `turn.usage()`. */
export interface ChatModelUsage {
  /** All tokens that the model has read, including cached ones. */
  readonly tokensIn: number;
  /** All tokens that the model has written, including reasoning. */
  readonly tokensOut: number;
  /** How many of `tokensIn` the provider read from its cache. Absent if none. */
  readonly tokensInCached?: number;
  /** How many of `tokensIn` the provider wrote to its cache. Absent if none. */
  readonly tokensInCacheWrite?: number;
}

/** What a chat agent has of a {@link Turn} unchanged. */
export const SHARED_WITH_TURN = [
  "task",
  "agent",
  "conversation",
  "user",
  "runtimeContext",
  "idempotencyKey",
  "log",
  "now",
  "random",
  "uuid",
  "call",
  "start",
  "cancel",
  "actor",
] as const;

/** Gives types to the parameters of a tool that is written without `tool()`, as `streamText` does. */
export type InlineTools = Record<string, Record<string, (input: any, options: any) => unknown>>;

/** The `turn` of a chat agent. */
export interface ChatTurn extends Pick<Turn, (typeof SHARED_WITH_TURN)[number] | "effect"> {
  /**
   * Pass it as `abortSignal`. It fires at Stop, and when the answer is about to start again. In
   * that case `signal.reason.isRestart` is true, and `onFinish` must not save the answer.
   */
  readonly signal: AbortSignal;
  /**
   * The same model, whose answers are recorded. Pass a model object of your own version of `ai`. If
   * middleware produces tool calls, apply it first: `turn.model(wrapLanguageModel(…))`.
   * @example
   * defineChatAgent({
   *   name: "assistant",
   *   chat: ({ turn }) =>
   *     streamText({ model: turn.model(model), prompt: "Hi" }).toUIMessageStream(),
   * });
   */
  model<Model>(model: Model, options?: ChatModelOptions): Model;
  /**
   * The same tools, whose calls are recorded. Those of the browser or the provider stay as they
   * are. A replayed error is no instance of your own class, and neither is any error of a tool
   * inside a tool, so test its `name`.
   * @example const tools = turn.tools({ findOrder });
   */
  tools<Tools extends object | InlineTools>(tools: Tools, options?: ChatToolsOptions): Tools;
  /**
   * The tokens of this request by `modelId`, also after a restart. It includes the calls inside
   * tools, those of subagents, and an estimate for a call that Stop has cut off. A call that a
   * crash or an error has interrupted does not count. After an approval, a new request begins at
   * zero.
   * @example
   * defineChatAgent({
   *   name: "assistant",
   *   chat: ({ turn }) =>
   *     streamText({ model: turn.model(model), prompt: "Hi" }).toUIMessageStream({
   *       onFinish: () => turn.effect("bill", {}, () => console.log(turn.usage())),
   *     }),
   * });
   */
  usage(): Record<string, ChatModelUsage>;
  /**
   * Sends chunks to the browser. What a tool writes here is recorded with its result, unlike what
   * it writes to another writer. Give a data part an `id` if it differs in a replay, so that it
   * replaces the earlier one.
   */
  readonly writer: PageWriter;
}

/** One request of `client.runChat`. */
export interface ChatRequest<Message = any, Body = any> {
  /** The id of the chat. */
  readonly id: string;
  /** The `UIMessage`s, as the route has passed them. */
  readonly messages: Message[];
  /** The route's `body`, or an empty object. */
  readonly body: Body;
  /** Records models and tools. */
  readonly turn: ChatTurn;
}

/** What `toUIMessageStream()` or `toUIMessageStreamResponse()` returns. */
export type ChatAnswer =
  | ReadableStream<{ readonly type: string }>
  | AsyncIterable<{ readonly type: string }>
  | Response;

export interface ChatAgentOptions<Message = any, Body = any>
  extends Pick<CommonAgentOptions, "name" | "price" | "limits" | "modelCallsMax" | "pool"> {
  /**
   * Answers one request. It may run again after a crash, and then gets the recorded results. An
   * `error` chunk fails the task without another attempt. So does a `Response` with an error
   * status, whose body reaches the browser.
   */
  readonly chat: (request: ChatRequest<Message, Body>) => ChatAnswer | PromiseLike<ChatAnswer>;
  /** What it is for. The dashboard shows it. Default: none. */
  readonly description?: string;
  /** The timeout of each call of a model or a tool. Default: 900,000. */
  readonly timeoutMs?: number;
  /** How many answers one worker writes at a time. Default: 1,024. */
  readonly concurrency?: number;
  /**
   * How long an answer waits for a provider that is unavailable. The team's value does not count.
   * Default: 0, so your code gets each error at once.
   */
  readonly outageWaitMs?: number;
}

export interface ChatRunner {
  runChat(chat: ChatAgentOptions["chat"]): Promise<StepResult>;
}

const OPTIONS: readonly string[] = [
  "name",
  "chat",
  "description",
  "price",
  "limits",
  "timeoutMs",
  "modelCallsMax",
  "concurrency",
  "outageWaitMs",
  "pool",
] satisfies readonly (keyof ChatAgentOptions)[];

const TIMEOUT_MS = 900_000;

export const describeUnoffered = (what: string): string =>
  `a chat agent does not offer ${what}; for that, use an agent of \`defineAgent\``;

export const createUnofferedError = (what: string): TriadError =>
  new TriadError("TRIAD_STEP_INVALID", describeUnoffered(what));

/**
 * Declares an agent that runs your own `streamText` or `ToolLoopAgent`. Only `client.runChat`
 * reaches it. The team's `settings` and `variants` don't apply to it, and its tasks can't be
 * retried.
 * @example
 * const assistant = defineChatAgent({
 *   name: "assistant",
 *   async chat({ messages, turn }) {
 *     return streamText({
 *       model: turn.model(model),
 *       messages: await convertToModelMessages(messages),
 *       abortSignal: turn.signal,
 *     }).toUIMessageStream();
 *   },
 * });
 * @throws TriadError TRIAD_TEAM_INVALID for an option that it does not offer
 */
export function defineChatAgent<Message = any, Body = any>(
  options: ChatAgentOptions<Message, Body>,
): StepAgentOptions {
  const { chat, ...common } = { ...options };
  const problems = Object.keys(common)
    .filter((option) => !OPTIONS.includes(option))
    .map((option) => describeUnoffered(`\`${option}\``));
  if (typeof chat !== "function") {
    problems.push("`chat` must be a function");
  }
  if (problems.length > 0) {
    const message = `agent "${common.name}": ${problems.join("; ")}`;
    throw new TriadError("TRIAD_TEAM_INVALID", message, { problems });
  }

  const agent = {
    ...common,
    timeoutMs: common.timeoutMs ?? TIMEOUT_MS,
    concurrency: common.concurrency ?? limits.CONCURRENCY_MAX,
    outageWaitMs: common.outageWaitMs ?? 0,
    retry: { attempts: 1 },
    isChat: true,
    // As for any agent that chooses its models itself, the team's models only supply prices and
    // limits.
    model: (): never => {
      throw createUnofferedError("the team's model");
    },
    step: (turn: Turn) => (turn as Turn & ChatRunner).runChat(chat),
  };
  return agent;
}

interface CheckedAgent extends Guardrails {
  readonly name: string;
  readonly isChat?: true;
  readonly handoffs?: readonly string[];
  readonly calls?: readonly string[];
}

interface CheckedTeam extends Guardrails {
  readonly agents: readonly CheckedAgent[];
  readonly entry?: string;
  readonly routing?: { readonly fallback?: string };
}

/** What a team can't have together with its chat agents. */
export function findChatAgentProblems(team: CheckedTeam): readonly string[] {
  const targets = new Set([
    team.entry,
    team.routing?.fallback,
    ...team.agents.flatMap(({ handoffs = [], calls = [] }) => [...handoffs, ...calls]),
  ]);
  const problems: string[] = [];
  for (const agent of team.agents.filter(({ isChat }) => isChat)) {
    const report = (problem: string): void =>
      void problems.push(`agent "${agent.name}": ${problem}`);
    for (const field of ["guardrails", "outputGuardrails"] as const) {
      if (team[field]?.length || agent[field]?.length) {
        report(describeUnoffered(`the team's \`${field}\`, and must not bypass them`));
      }
    }
    if (targets.has(agent.name)) {
      report(describeUnoffered("being named in `entry`, `fallback`, `handoffs` or `calls`"));
    }
  }
  return problems;
}
