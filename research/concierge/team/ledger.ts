/**
 * Records what each attempt of each step was given and returned, as JSON lines in files outside the
 * cluster. Scorers read them, so that they need not trust the cluster. Enabled only if
 * TRIAD_CONCIERGE_LEDGER names a folder.
 */
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { threadId } from "node:worker_threads";
import type { Turn } from "@triad/agent-worker";

export interface LedgerLine {
  readonly conversation: string;
  readonly task: string;
  readonly step: number;
  readonly agent: string;
  readonly attempt: number;
  readonly key: string;
  /** The prompt that the agent was given. */
  readonly prompt: string;
  readonly output: string;
  readonly facts: Readonly<Record<string, unknown>>;
}

const folder: string | undefined = process.env["TRIAD_CONCIERGE_LEDGER"] || undefined;

export function ledger(
  turn: Turn,
  prompt: string,
  returned: { readonly output: string; readonly facts: Readonly<Record<string, unknown>> },
): void {
  if (folder === undefined) return;
  const { conversation, task, step, agent, attempt, idempotencyKey: key } = turn;
  const line: LedgerLine = {
    conversation,
    task,
    step,
    agent,
    attempt,
    key,
    prompt,
    output: returned.output,
    facts: returned.facts,
  };
  // One file per thread, so that concurrent writers can't tear each other's lines.
  appendFileSync(join(folder, `${process.pid}-${threadId}.jsonl`), `${JSON.stringify(line)}\n`);
}
