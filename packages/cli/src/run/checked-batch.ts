/** Checks every task of a file as POST /v1/tasks would, before the first one is submitted. */
import { type Batch, readBatch } from "./batch-file.ts";
import { readSheets } from "./workbook.ts";

/** @throws TriadError TRIAD_USAGE if the cluster would reject one of the tasks. */
export async function checkBatch(
  name: string,
  file: Uint8Array,
  encoding?: string,
): Promise<Batch> {
  const { SUBMIT_FIELDS, submitRefusal } = await import("@triad/coordinator/submit-check");
  // `replyTo` is left out, because tables of e-mails have a column Reply-To that must stay a fact.
  const columns = SUBMIT_FIELDS.filter((field) => field !== "replyTo");
  const sheets = await readSheets(name, file);
  return readBatch(name, file, (body) => submitRefusal(body), columns, { encoding, sheets });
}
