/** Checks every task of a file as POST /v1/tasks would, before the first one is submitted. */
import type { TriadClient } from "@triad/client";
import { TriadError } from "@triad/protocol/words";
import { type Batch, type BodyCheck, readBatch } from "./batch-file.ts";

type Cluster = Pick<TriadClient, "cluster">;

export interface CheckedBatch {
  readonly batch: Batch;
  /**
   * Asks the cluster only if the team's `defaults` decide whether a task is too large.
   * @throws TriadError TRIAD_USAGE
   */
  checkTeamLimits(client: Cluster): Promise<void>;
}

/** @throws TriadError TRIAD_USAGE if no team would take one of the tasks. */
export async function checkBatch(name: string, file: Uint8Array): Promise<CheckedBatch> {
  const { SUBMIT_FIELDS, hasLowerLimits, submitRefusal } = await import(
    "@triad/coordinator/submit-check"
  );
  // `replyTo` is left out, because tables of e-mails have a column Reply-To that must stay a fact.
  const columns = SUBMIT_FIELDS.filter((field) => field !== "replyTo");
  const checkLowerLimits: BodyCheck = (body) => submitRefusal(body, false);
  let hasLargeTask = false;
  const check: BodyCheck = (body) => {
    if (checkLowerLimits(body) === undefined) return undefined;
    hasLargeTask = true;
    return submitRefusal(body);
  };
  return {
    batch: readBatch(name, file, check, columns),
    async checkTeamLimits(client) {
      if (!hasLargeTask) return;
      const view = await client.cluster().catch((error: unknown) => {
        // A key that may only submit learns the limits from the result of each task.
        if (error instanceof TriadError && error.code === "TRIAD_FORBIDDEN") return undefined;
        throw error;
      });
      if (view !== undefined && hasLowerLimits(view.defaults))
        readBatch(name, file, checkLowerLimits, columns);
    },
  };
}
