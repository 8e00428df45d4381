/**
 * The actors in a user's data. An actor that is declared `ofUser` and has the user as its key is the
 * user's own, and is exported and deleted whole. Any other actor is shared: of it, only the user's
 * messages are, and never its state.
 */
import type { ActorRow, TaskActor, TaskRow, TriadClient } from "@triad/client";
import { describeAddress, spaceOf, TriadError } from "@triad/protocol/words";
import { cancelUntilRemoved, isGone, isOpenStatus } from "../../tasks/open-tasks.ts";
import { listActors } from "../../tasks/stored-actors.ts";

export interface SharedActor {
  readonly name: string;
  readonly key: string;
  readonly conversation: string;
  /** The messages that belong to the data. */
  readonly messages: Pick<TaskRow, "task" | "status" | "undoes">[];
}

/** The shared actors by their conversations. */
export class SharedActors extends Map<string, SharedActor> {
  add({ name, key }: TaskActor, conversation: string): SharedActor {
    const actor = this.get(conversation) ?? { name, key, conversation, messages: [] };
    this.set(conversation, actor);
    return actor;
  }

  /** Adds those of the conversations that belong to actors. */
  async addFrom(client: TriadClient, conversations: Iterable<string>): Promise<void> {
    for (const id of conversations) {
      try {
        const { actor } = await client.conversation(id, { last: 1 });
        if (actor !== undefined) this.add(actor, id);
      } catch (error) {
        if (!isGone(error)) throw error;
      }
    }
  }

  listOpenMessages(): SharedActor["messages"] {
    return [...this.values()].flatMap(({ messages }) =>
      messages.filter(({ status }) => isOpenStatus(status)),
    );
  }

  /** Deletes the user's messages in each of them. */
  async deleteMessages(client: TriadClient, user: string, cancels: boolean): Promise<void> {
    for (const { name, key, conversation } of this.values()) {
      const remove = (): Promise<boolean> =>
        client.actors.delete(name, key, { user, space: spaceOf(conversation) });
      await (cancels ? cancelUntilRemoved(client, remove) : remove());
    }
  }

  listAddresses(): readonly Pick<SharedActor, "name" | "key">[] {
    return [...this.values()].map(({ name, key }) => ({ name, key }));
  }

  describe(): string {
    return this.listAddresses().map(describeAddress).join(", ");
  }
}

/** @param space undefined for all tenants */
export async function findOwnActors(
  client: TriadClient,
  user: string,
  space: string | undefined,
): Promise<readonly ActorRow[]> {
  try {
    const actors: ActorRow[] = [];
    for await (const actor of listActors(client, { user, space })) actors.push(actor);
    return actors;
  } catch (error) {
    // A cluster of an earlier release or feature level has no actors.
    const codes = ["TRIAD_ROUTE_NOT_FOUND", "TRIAD_NOT_AVAILABLE"];
    if (error instanceof TriadError && codes.includes(error.code)) return [];
    throw error;
  }
}
