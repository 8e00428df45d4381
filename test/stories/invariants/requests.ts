/**
 * Accounts: each answered model call still shows its request. The stories share instructions and
 * tools, and delete their users while others run.
 */
import type { Play } from "../play.ts";

export async function checkRequests({ tasks, client, trace }: Play): Promise<void> {
  for (const { task, status } of tasks.rows) {
    if (status !== "completed") continue;
    const { effects = [] } = await client.step(task, 1);
    for (const { n, kind, state, input = "", request } of effects) {
      if (kind !== "model" || state !== "done") continue;
      const isRound = input.includes("the instructions, and the conversation so far");
      if (isRound ? request === undefined : input.includes("[… not recorded …]"))
        trace.fail("accounts/request-lost", `call ${n} of ${task}`);
    }
  }
}
