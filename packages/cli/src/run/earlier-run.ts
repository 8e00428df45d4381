/**
 * Finds out whether the second release of Triad has begun to run this input without `--out`. Such a
 * run must continue after an upgrade, but that release's idempotency keys were different: they
 * depended on how the file is written.
 *
 * The cluster has no route that looks a key up. So one task is submitted with its old key, for an
 * agent that can't exist. The response says whether the key is known, and no task is created.
 */
import { TriadError } from "@triad/protocol/words";
import type { Batch } from "./batch-file.ts";
import type { BatchClient } from "./batch-runner.ts";
import { earlierRunOfInput, lineKey, runOfInput } from "./run-record.ts";

const NO_AGENT = "no-agent-has-this-name";

/** The identity for a run without a record. */
export async function chooseStdoutRunId(
  batch: Batch,
  client: Pick<BatchClient, "submit">,
  fresh: boolean,
): Promise<string> {
  const earlier = earlierRunOfInput(batch);
  return !fresh && (await isKnown(earlier, batch, client)) ? earlier : runOfInput(batch, fresh);
}

async function isKnown(
  run: string,
  batch: Batch,
  client: Pick<BatchClient, "submit">,
): Promise<boolean> {
  const line = batch.lines.find((one) => batch.task(one).body.idempotencyKey === undefined);
  if (line === undefined) return false;
  const { body } = batch.task(line);
  try {
    await client.submit({ input: "x", to: NO_AGENT, idempotencyKey: lineKey(run, line, body) });
  } catch (error) {
    if (!(error instanceof TriadError)) throw error;
    if (error.retryable) throw error;
    return error.code === "TRIAD_IDEMPOTENCY_CONFLICT";
  }
  throw new TriadError("TRIAD_INTERNAL", `the team has an agent "${NO_AGENT}"`);
}
