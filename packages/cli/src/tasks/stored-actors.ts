/** Lists and deletes actors, for `triad actors` and `triad data`. */
import type { ActorFilter, ActorRow, TriadClient } from "@triad/client";
import { cancelOpenTasks, cancelUntilRemoved } from "./open-tasks.ts";

const PAGE = 200;

export async function* listActors(
  client: TriadClient,
  filter: ActorFilter,
): AsyncGenerator<ActorRow, void> {
  let after: string | undefined;
  do {
    const page = await client.actors.list({ ...filter, limit: PAGE, after });
    yield* page.actors;
    after = page.next;
  } while (after !== undefined);
}

/** Returns false if there was no such actor. */
export async function deleteActor(
  client: TriadClient,
  { name, key, space, conversation }: ActorRow,
  cancels: boolean,
): Promise<boolean> {
  const remove = (): Promise<boolean> => client.actors.delete(name, key, { space });
  if (!cancels || conversation === undefined) return remove();
  await cancelOpenTasks(client, [conversation]);
  return cancelUntilRemoved(client, remove);
}
