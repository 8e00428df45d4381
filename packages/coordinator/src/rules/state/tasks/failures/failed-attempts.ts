/** Stores the error of each failed attempt with its step, for people who inspect the task later. */
import type { StepFailed } from "@triad/protocol";
import { keys } from "../../records/keys.ts";
import type { Member } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { type JournalAddress, putJournal, readJournal } from "../../store/journal.ts";

export function recordFailedAttempt(
  app: Application,
  address: JournalAddress,
  { agent, worker, attempt, assignedAt }: Member,
  { error, stack }: Pick<StepFailed, "error" | "stack">,
): void {
  const journal = readJournal(app.tx, address);
  const failureNumber = (journal.failures ?? 0) + 1;
  putJournal(app, address, { ...journal, failures: failureNumber });
  const failure = {
    attempt,
    agent: agent ?? "",
    worker,
    startedAt: assignedAt,
    endedAt: app.at,
    error,
  };
  app.tx.put(
    keys.failure(address.task, address.step, address.member, failureNumber),
    stack === undefined ? failure : { ...failure, stack },
  );
}
