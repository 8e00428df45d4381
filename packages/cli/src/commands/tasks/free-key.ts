/**
 * `triad tasks free-key`: shows the idempotency keys that a task's failed calls hold, and frees one
 * of them, so that the next equal call gets a new key.
 */
import { TriadError } from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json } from "../../terminal/output.ts";

export async function runTasksFreeKey(
  task: string,
  id: string | undefined,
  flags: ClusterFlags & { readonly json?: boolean },
): Promise<number> {
  const client = await connectCluster(flags);
  const keys = await client.heldKeys(task);
  if (id !== undefined) {
    const key = keys.find((one) => one.id === id);
    if (key === undefined) throw new TriadError("TRIAD_KEY_NOT_HELD");
    await client.freeKey(key);
    if (flags.json === true) json(key);
    else data(`The next equal call of ${key.tool} gets a new idempotency key.`);
  } else if (flags.json === true) json({ keys });
  else if (keys.length === 0)
    data("No call of this task holds a key. A repeat in a later task may have taken it over.");
  else
    for (const key of keys)
      data(
        `${key.tool} ${key.input}: ${key.state}\n${key.warning}\nTo free it: triad tasks free-key ${task} ${key.id}\n`,
      );
  return EXIT.done;
}
