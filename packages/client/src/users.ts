/** `client.users`: what a team with `memory` knows about a person. */
import type { Json, UserConversations } from "@triad/protocol/words";
import { queryOf } from "./path-part.ts";
import type { RequestSender } from "./request-sender.ts";
import type { UserView } from "./types.ts";

export interface UserOptions {
  /** The user's tenant. A tenant's key always uses its own. Default: none. */
  readonly space?: string;
  /** Aborts the request. Default: none. */
  readonly signal?: AbortSignal;
}

const FIELDS = ["user", "facts"] as const;

/** What a team with `memory` remembers of its users: `client.users`. */
export class Users {
  readonly #requests: RequestSender;

  /** @hidden The client makes it. */
  constructor(requests: RequestSender) {
    this.#requests = requests;
  }

  /**
   * The remembered people with this name, one for each tenant.
   * @example const inEachSpace = await client.users.find("ada");
   */
  async find(
    user: string,
    options: Pick<UserOptions, "signal"> = {},
  ): Promise<readonly UserView[]> {
    return (
      await this.#requests.json<{ users: UserView[] }>(
        "GET",
        `/v1/users${queryOf({ user })}`,
        ["users"],
        options,
      )
    ).users;
  }

  /**
   * The ids of the conversations in which somebody of this name has written, also if their tasks
   * have expired. Without `space`: in all tenants.
   * @example for await (const id of client.users.conversations("ada")) console.log(id);
   */
  async *conversations(
    user: string,
    { space, ...call }: UserOptions = {},
  ): AsyncGenerator<string, void> {
    let after: string | undefined;
    do {
      const path = `/v1/users/conversations${queryOf({ user, space, after })}`;
      const page = await this.#requests.json<UserConversations>(
        "GET",
        path,
        ["conversations"],
        call,
      );
      yield* page.conversations;
      after = page.next;
    } while (after !== undefined);
  }

  /**
   * The facts, and up to 50 remembered messages with their answers: the newest, or those whose `n`
   * is below `before`.
   * @example const { facts } = await client.users.get("ada");
   */
  async get(
    user: string,
    { space, before, ...call }: UserOptions & { readonly before?: number } = {},
  ): Promise<UserView> {
    return this.#requests.json(
      "GET",
      `/v1/users/memory${queryOf({ user, space, before })}`,
      FIELDS,
      call,
    );
  }

  /**
   * Changes the user's facts. Each name begins with `user:`. `null` removes a fact, and those that
   * are not named stay.
   * @example await client.users.setFacts("ada", { "user:language": "French" });
   */
  async setFacts(
    user: string,
    facts: Readonly<Record<string, Json>>,
    { space, ...call }: UserOptions = {},
  ): Promise<UserView> {
    return this.#requests.json("POST", `/v1/users/memory${queryOf({ user, space })}`, FIELDS, {
      body: { facts },
      ...call,
    });
  }

  /**
   * Removes the facts and the remembered messages. The user's conversations stay.
   * @example await client.users.forget("ada");
   */
  async forget(user: string, { space, ...call }: UserOptions = {}): Promise<void> {
    await this.#requests.json<UserView>(
      "DELETE",
      `/v1/users/memory${queryOf({ user, space })}`,
      FIELDS,
      call,
    );
  }
}
