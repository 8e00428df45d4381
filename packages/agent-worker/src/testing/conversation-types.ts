/** Types of `testConversation`: what a test passes in and what it gets back. */

import type {
  ActorHandle,
  ActorType,
  AgentHandlers,
  EndStatus,
  FileView,
  HandlerSignatures,
  Json,
  Refusal,
  Requirements,
  Strategy,
  TaskStatus,
  TranscriptEvent,
  WhenBusy,
} from "@triad/protocol";
import type { TaskInput, TextOrObject } from "@triad/protocol/words";
import type { Scored } from "../authoring/scores/score-types.ts";
import type { PageChunk } from "../authoring/show-options.ts";
import type { ModelRequest } from "../model.ts";
import type { MockOptions, ToolRun } from "./step-run.ts";

export interface ConversationGiven extends MockOptions {
  /** The person who sends the messages. Default: none. */
  readonly user?: string;
  /** The `runtimeContext` of each message that has none of its own. Default: none. */
  readonly runtimeContext?: Readonly<Record<string, Json>>;
  /** The facts that the conversation begins with. Default: none. */
  readonly facts?: Readonly<Record<string, Json>>;
  /**
   * Computes all scores of the team after each task, whatever their shares. A judge's call comes
   * after the calls of the agents. Default: false.
   */
  readonly scores?: boolean;
}

/** These mean the same as in a task that a client submits. */
export interface MessageOptions {
  /** The agent that gets the message. Default: the team chooses. */
  readonly to?: string;
  /** The skills that it needs, with their weights. Default: none. */
  readonly requires?: Requirements;
  /** Facts that are set with the message. Default: none. */
  readonly facts?: Readonly<Record<string, Json>>;
  /** Who sends it. Default: the conversation's user. */
  readonly user?: string;
  /** Secrets for the tools. Default: the conversation's. */
  readonly runtimeContext?: Readonly<Record<string, Json>>;
  /** What happens if an earlier task is still open. Default: as with `client.submit`. */
  readonly whenBusy?: WhenBusy;
  /** Whether one agent answers, or an ensemble. Default: one agent. */
  readonly strategy?: Strategy;
  /** The timeout of the task. Default: none. */
  readonly deadlineMs?: number;
  /** The most that the task may cost. Default: no limit. */
  readonly budgetUsd?: number;
  /** The most hand-offs of the task. Default: 64. */
  readonly maxTransitions?: number;
  /** The files that come with the message, by name. Default: none. */
  readonly files?: Readonly<Record<string, Uint8Array | string>>;
  /** For a chat agent: the `body` of the request. Default: `{}`. */
  readonly body?: unknown;
  /** For a chat agent: the `UIMessage`s before this one. Default: those of the conversation. */
  readonly messages?: readonly object[];
}

/** What has become of a message. */
export interface Reply {
  /** The task's id. */
  readonly task: string;
  /** `waiting`: a person must answer `question`, or one of `awaitedSignals` must come. */
  readonly status: EndStatus | "waiting";
  /** Empty unless the task has completed. */
  readonly output: string;
  /** The files that its agents have made for the answer, if there are any. */
  readonly files?: readonly FileView[];
  /** The last of `agents`. */
  readonly agent: string | undefined;
  /** The agents that had the task, in the order of their hand-offs. */
  readonly agents: readonly string[];
  /** What the task asks a person, while it waits. */
  readonly question: string | undefined;
  /**
   * The signals that the task or its subagents wait for. `misfit` says why the latest signal did
   * not fit the schema.
   */
  readonly awaitedSignals?: readonly { readonly name: string; readonly misfit?: string }[];
  /** Why the task has not completed. */
  readonly error: { readonly code: string; readonly message: string } | undefined;
  /** What a guardrail has refused: the message, or the answer. */
  readonly refusal: Refusal | undefined;
  /**
   * The tools that ran for this message so far, also in subagents. Hand-offs and calls of subagents
   * are not listed.
   */
  readonly toolCalls: readonly ToolRun[];
  /** The background tasks that it has started, if there are any, as they are now. */
  readonly started?: readonly StartedTask[];
  /** The scores by name, if the test has asked for them. */
  readonly scores?: Readonly<Record<string, Scored>>;
  /** For a chat agent: the chunks that the browser has got. */
  readonly chunks?: readonly PageChunk[];
}

/** A task that an agent has started in the background. */
export interface StartedTask {
  /** The task's id. */
  readonly task: string;
  /** The agent that has got it, or was named for it. */
  readonly agent: string | undefined;
  /** Its input as a text. */
  readonly input: string;
  /** `queued` until its `startAt`. */
  readonly status: TaskStatus;
  /** Empty unless the task has completed. */
  readonly output: string;
}

export interface AgentRequest extends ModelRequest {
  /** The agent that asked. */
  readonly agent: string;
}

/**
 * Each method resolves when its task has ended, asks a person or waits for a signal. It rejects if
 * a cluster would reject the request. A failed task does not reject, but is reported in the reply.
 */
export interface TestConversation {
  /**
   * Sends a user's message, and runs its task until that ends or waits.
   * @example
   * const reply = await chat.say("Where is order 7?");
   * assert.equal(reply.output, "It is on its way.");
   */
  say<Kind extends "text" = TextOrObject>(
    input: TaskInput<Kind>,
    options?: MessageOptions,
  ): Promise<Reply>;
  /**
   * Answers a question or an approval.
   * @param to the reply that asked. Default: the newest one that waits
   * @example
   * await chat.say("Refund order 7.");
   * const reply = await chat.answer("yes");
   */
  answer(value: Json, to?: Reply): Promise<Reply>;
  /**
   * Sends a signal. Returns the reply of the newest task that waited for it. If none did, it
   * returns undefined, and the signal is kept.
   * @example const reply = await chat.signal("invoice:7", { euros: 40 });
   */
  signal(name: string, data?: Json): Promise<Reply | undefined>;
  /**
   * Rates the newest task from 0 to 1, or names the agent that should have got it.
   * @example chat.feedback({ agent: "billing" });
   */
  feedback(given: { readonly quality?: number; readonly agent?: string }): void;
  /**
   * Cancels the newest open task, which undoes its work.
   * @example
   * const reply = await chat.cancel();
   * assert.equal(reply.status, "cancelled");
   */
  cancel(): Promise<Reply>;
  /**
   * Continues the newest failed task.
   * @example const reply = await chat.retry();
   */
  retry(): Promise<Reply>;
  /**
   * Skips time, such as "2d", so that deadlines pass. Returns the reply of the newest task that was
   * open.
   * @example const reply = await chat.wait("3d");
   */
  wait(time: number | string): Promise<Reply>;
  /**
   * Later messages go to a new conversation. It has only what a team with `memory` remembers of the
   * user.
   * @example
   * await chat.say("I live in Lisbon.");
   * chat.beginAnother();
   * await chat.say("Where do I live?");
   */
  beginAnother(): void;
  /** The facts of the conversation, and those of the `user` that the test began with. */
  readonly facts: Readonly<Record<string, Json>>;
  /** The events of the conversation, the oldest first. */
  readonly transcript: readonly TranscriptEvent[];
  /** All requests that the models got, oldest first. */
  readonly modelRequests: readonly AgentRequest[];
  /** The tool calls of all tasks so far. */
  readonly toolCalls: readonly ToolRun[];
  /** What the steps logged as warnings or errors. Each text is listed once. */
  readonly warnings: readonly string[];
  /** The names in `effects` and `calls` that no call has used so far. */
  readonly unusedMocks: readonly string[];
}

/** What `testConversation` returns: a {@link TestConversation} that can also run background tasks and actors. */
export interface TestConversationWithReports extends TestConversation {
  /**
   * Runs the background tasks until each has ended or waits for a person or a signal, and skips time
   * for that. Returns the replies to all reports and timers of this conversation, the oldest first.
   * @example
   * await chat.say("Research bees.");
   * const [reply] = await chat.reports();
   */
  reports(): Promise<readonly Reply[]>;
  /**
   * Returns the actor with this key, as `client.actor` does. A call returns the handler's result, and
   * rejects if the handler fails or waits for a person. `send` returns a reply instead. `wait` makes
   * timers fire.
   * @example
   * await chat.actor(cart, "ada").add({ item: "tea" });
   * await chat.wait("30m");
   * assert.deepEqual(await chat.actor(cart, "ada").state(), { items: [] });
   */
  actor<State, Handlers extends HandlerSignatures = AgentHandlers>(
    actor: ActorType<State, Handlers>,
    key: string,
  ): ActorHandle<Handlers, Promise<Reply>> & { state(): Promise<State> };
}
