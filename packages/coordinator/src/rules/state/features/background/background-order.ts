/** Builds the request of a background task or a report from the task that it follows from. */
import { idIn, labelsOf, limits, type OpenTask, spaceOf, utf8Bytes } from "@triad/protocol";
import { findTightestBudget, getRemainingUsd } from "../../accounts/budget.ts";
import { keys } from "../../records/keys.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { readRuntimeContext } from "../../store/runtime-context.ts";

/** As long as the ids of other tasks. */
export const ID_LENGTH = 26;

/** The id of a task (`t`) or a conversation (`c`) in the tenant of `origin`. */
export function deriveId(
  app: Application,
  prefix: "t" | "c",
  origin: TaskRecord,
  name: string,
): string {
  const digest = app.sha256(utf8Bytes(`${prefix} ${origin.id} ${origin.openedAt} ${name}`));
  return idIn(spaceOf(origin.id), `${prefix}-${digest.slice(0, ID_LENGTH)}`);
}

type OwnFields = "task" | "conversation" | "input" | "observations" | "facts" | "assign";

/** The new task gets the user of `origin`, and shares what is left of its budget. */
export function inheritOrder({ tx }: Application, origin: TaskRecord): Omit<OpenTask, OwnFields> {
  const budget = findTightestBudget(tx, origin);
  return {
    type: "OpenTask",
    requestDigest: "",
    strategy: { kind: "single" },
    maxTransitions: limits.MAX_TRANSITIONS_DEFAULT,
    ...labelsOf(origin),
    ...(budget && { budgetUsd: Math.max(0, getRemainingUsd(budget)) }),
  };
}

/** The task needs a `runtimeContext` of its own, because that of `origin` is removed at its end. */
export function copyRuntimeContext({ tx }: Application, origin: TaskRecord, task: string): void {
  const sealed = readRuntimeContext(tx, origin);
  if (sealed !== undefined) tx.put(keys.runtimeContext(task), { sealed });
}
