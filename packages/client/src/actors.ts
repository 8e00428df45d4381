/** `client.actor` and `client.actors`: gives messages to actors, and lists, reads and deletes them. */
import {
  type ActorHandle,
  type ActorList,
  type ActorReply,
  type ActorType,
  type ActorView,
  type AgentHandlers,
  checkActorKey,
  createActorHandle,
  decodeActorResult,
  formatKeyInPath,
  type HandlerSignatures,
  type Json,
  parseState,
  type StateSchema,
} from "@triad/protocol/words";
import { generateIdempotencyKey } from "./ids.ts";
import { pathPart, queryOf } from "./path-part.ts";
import type { RequestSender } from "./request-sender.ts";
import { Task } from "./task.ts";
import type { SubmitRequest } from "./types.ts";

/** The last argument of the methods of `client.actors`. */
export interface ActorRequestOptions {
  /** The actor's tenant. A tenant's key always uses its own. Default: none. */
  readonly space?: string | undefined;
  /** Aborts the request. A message that the cluster has accepted goes on. Default: none. */
  readonly signal?: AbortSignal;
}

/** The options of `client.actor`. They apply to each message of the handle. */
export interface ActorMessageOptions
  extends ActorRequestOptions,
    Pick<
      SubmitRequest,
      "user" | "runtimeContext" | "replyTo" | "startAt" | "deadlineMs" | "budgetUsd"
    > {
  /**
   * Names one message, so make a new handle for each. Repeating that message returns its first
   * result, and any other message throws TRIAD_IDEMPOTENCY_CONFLICT. Default: a new key for each
   * message.
   */
  readonly idempotencyKey?: string;
}

/** Narrows `client.actors.list`. */
export interface ActorFilter extends Pick<ActorRequestOptions, "signal"> {
  /** Only the actors with this name. Default: all. */
  readonly name?: string | undefined;
  /** Only the actors that are declared `ofUser`, and have this key. Default: all. */
  readonly user?: string;
  /** Only this tenant's, or with `""` those of no tenant. Default: all that the key may read. */
  readonly space?: string | undefined;
  /** The size of the page, at most 200. Default: 50. */
  readonly limit?: number;
  /** `next` of the previous page. Default: the first page. */
  readonly after?: string | undefined;
}

/**
 * What `client.actor` returns. Each handler is a method that waits for its result, and throws
 * `TaskFailedError` if the message fails. Those of `send` return the message's task at once.
 */
export type ActorClient<State, Handlers extends HandlerSignatures> = ActorHandle<
  Handlers,
  Promise<Task>
> & {
  /** Reads the state without waiting in the queue. The definition's schema adds its defaults. */
  state(): Promise<State>;
  /** Deletes the actor with its state, timers and messages, all of which must have ended. */
  delete(): Promise<void>;
};

/** The handlers of an actor of which only the name is known, or of an agent with instructions. */
export type UntypedHandlers = AgentHandlers &
  Readonly<Record<string, (input: Json | object) => unknown>>;

/**
 * How long the coordinator holds the request of a call. It is short, because a frozen coordinator
 * costs this time too. A slower call goes on with the long polls of its task.
 */
const CALL_HELD_MS = 5_000;

function buildPath(name: string, key: string): string {
  checkActorKey(name, key);
  return `/v1/actors/${pathPart(name)}/${formatKeyInPath(key)}`;
}

/** The actors of a cluster, by their names and keys: `client.actors`. */
export class Actors {
  readonly #requests: RequestSender;

  /** @hidden The client makes it. */
  constructor(requests: RequestSender) {
    this.#requests = requests;
  }

  /**
   * A page of the actors that have a state, a timer or a stored message.
   * @example const { actors, next } = await client.actors.list({ name: "cart" });
   */
  async list({ signal, ...filter }: ActorFilter = {}): Promise<ActorList> {
    const path = `/v1/actors${queryOf(filter)}`;
    return this.#requests.json("GET", path, ["actors"], signal && { signal });
  }

  /**
   * An actor's stored state, its queue and its timers. It never waits in the queue.
   * @example const { state, queued, timers } = await client.actors.get("cart", "ada");
   */
  async get(
    name: string,
    key: string,
    { space, ...call }: ActorRequestOptions = {},
  ): Promise<ActorView> {
    const path = buildPath(name, key) + queryOf({ space });
    return this.#requests.json("GET", path, ["key", "state"], call);
  }

  /**
   * Deletes an actor with its state, timers and messages. With `user`, it deletes only that user's
   * messages. Returns false if there was no such actor.
   * @throws TriadError TRIAD_CONVERSATION_BUSY if one of these messages has not ended
   * @example await client.actors.delete("cart", "ada");
   */
  async delete(
    name: string,
    key: string,
    { space, user, ...call }: ActorRequestOptions & { readonly user?: string } = {},
  ): Promise<boolean> {
    const path = buildPath(name, key) + queryOf({ space, user });
    return (await this.#requests.json<{ existed: boolean }>("DELETE", path, ["existed"], call))
      .existed;
  }
}

export function createActorClient(
  requests: RequestSender,
  { name, state: schema }: Pick<ActorType, "name"> & { readonly state?: StateSchema<unknown> },
  key: string,
  { space, signal, ...fields }: ActorMessageOptions,
): unknown {
  const path = buildPath(name, key);
  const actors = new Actors(requests);
  const abortable = signal === undefined ? {} : { signal };

  const post = (handler: string, input: unknown, heldMs: number): Promise<ActorReply> => {
    const idempotencyKey = fields.idempotencyKey ?? generateIdempotencyKey();
    const query = queryOf({ space, wait: heldMs === 0 ? undefined : `${heldMs}ms` });
    const options = { body: { ...fields, input, idempotencyKey }, heldMs, ...abortable };
    return requests.json("POST", `${path}/${pathPart(handler)}${query}`, ["task"], options);
  };
  const toTask = ({ task, conversation }: ActorReply): Task =>
    new Task(requests, task, conversation);

  const call = async (handler: string, input: unknown): Promise<unknown> => {
    const reply = await post(handler, input, CALL_HELD_MS);
    if (reply.status === "completed") return reply.result;
    const { output, refusal } = await toTask(reply).result(abortable);
    return refusal === undefined ? decodeActorResult(handler, output) : output;
  };
  return createActorHandle(call, async (handler, input) => toTask(await post(handler, input, 0)), {
    async state(): Promise<unknown> {
      const { state } = await actors.get(name, key, { space, ...abortable });
      return schema === undefined ? state : parseState(name, schema, state);
    },
    async delete(): Promise<void> {
      await actors.delete(name, key, { space, ...abortable });
    },
  });
}
