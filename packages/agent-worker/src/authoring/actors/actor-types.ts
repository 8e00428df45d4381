/** The types of `defineActor`. */
// biome-ignore-all lint/suspicious/noExplicitAny: a handler both takes and returns its types, so `unknown` would not fit

import type { ActorType } from "@triad/protocol";
import type { CommonAgentOptions, DefinedAgent, StepAgentOptions } from "../agent-options.ts";
import type { AnsweredBy } from "../answered-by.ts";
import type { AnswerSchema, Tool, Turn } from "../turn.ts";

/** The second argument of a handler. */
export interface HandlerContext<State> {
  /** The actor's state. Change it in place. The changes are saved only if the handler returns. */
  readonly state: State;
  /** Tells this actor from the others of its name. */
  readonly key: string;
  /** For effects, questions, timers and other actors. */
  readonly turn: Turn;
  /** Clears the actor's timers, and removes its state when the handler returns. */
  clear(): void;
}

/** A schema that also declares the type of its input, as those of Zod do. */
type TypedSchema<Input, Given> = AnswerSchema<Input> & {
  readonly "~standard": { readonly types?: { readonly input: Given } | undefined };
};

/** Handles one kind of message. */
export interface Handler<State, Input, Output, Given = Input> {
  /** Tells a model what the handler does. Default: none, so `toTools` leaves the handler out. */
  readonly description?: string;
  /** A Zod schema or another Standard Schema. Default: the handler takes no input. */
  readonly inputSchema?: TypedSchema<Input, Given>;
  /**
   * A person must approve the message first. Meanwhile the actor handles other messages, and the
   * handler then gets the current state. Default: false.
   */
  readonly needsApproval?: boolean | ((input: Input) => boolean);
  /** Who approves the message. Default: `"staff"`. */
  readonly answeredBy?: AnsweredBy;
  /**
   * Returns the result, which must be JSON. After a crash or a wait it runs again, so put each action
   * into `turn.effect`.
   */
  execute(input: Input, context: HandlerContext<State>): Output;
  /**
   * Runs as a new message if an agent has called the handler, and then fails or is cancelled.
   * `result` is what `execute` has returned. Default: the change stays.
   */
  undo?(
    input: Input,
    context: HandlerContext<State> & { readonly result: Awaited<Output> },
  ): unknown;
}

export type AnyHandler<State = any> = Handler<State, any, any, any>;

/** Returns its handler. It lets TypeScript infer the types of the input and the state. */
export type DeclareHandler<State> = <Output, Input = object, Given = Input>(
  handler: Handler<State, Input, Output, Given>,
) => Handler<State, Input, Output, Given>;

export interface ActorOptions<State, Handlers>
  extends Pick<
      CommonAgentOptions,
      | "name"
      | "description"
      | "internal"
      | "ofUser"
      | "timeoutMs"
      | "retry"
      | "pool"
      | "price"
      | "limits"
    >,
    Pick<StepAgentOptions, "model"> {
  /**
   * The schema of the state, which must be JSON. It parses `{}` for a new actor, so give each field a
   * default. It parses the stored state before each message, so it can also migrate it.
   * @example state: z.object({ items: z.array(z.string()).default([]) })
   */
  readonly state: AnswerSchema<State>;
  /**
   * The handlers by name.
   * @example
   * handlers: (on) => ({
   *   count: on({ execute: (_, { state }) => state.items.length }),
   * })
   */
  readonly handlers: (on: DeclareHandler<State>) => Handlers;
  /** How many of these actors one worker runs at the same time. Default: 1024. */
  readonly concurrency?: number;
}

type Signatures<Handlers> = {
  readonly [Name in keyof Handlers]: Handlers[Name] extends Handler<
    any,
    any,
    infer Output,
    infer Given
  >
    ? (input: Given) => Output
    : never;
};

/** What `defineActor` returns. List it among the `agents` of your team. */
export interface Actor<State, Handlers>
  extends DefinedAgent,
    ActorType<State, Signatures<Handlers>> {
  readonly name: DefinedAgent["name"];
  /** The schema of the state. */
  readonly state: AnswerSchema<State>;
  /**
   * Returns the handlers that have a description as tools, named like `cart_add`. Your code chooses
   * the key, so a model reaches no other actor.
   * @example const tools = cart.toTools((turn) => turn.user)
   */
  toTools(getKey: (turn: Turn) => string | undefined): Record<string, Tool>;
}
