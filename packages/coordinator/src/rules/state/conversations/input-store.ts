/**
 * Writes and removes the record of a task's request. The request's long texts (bodies) are stored
 * separately and kept as long as the record. They count as files in the quotas of the task's user
 * and tenant (`space`).
 */

import { spaceOf } from "@triad/protocol";
import { addPersonBytes } from "../accounts/owners.ts";
import { toPersonKey } from "../accounts/person.ts";
import { addStoredBytes } from "../features/files/files.ts";
import { type InputRecord, listInputBodies } from "../records/input-records.ts";
import { keys } from "../records/keys.ts";
import type { TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";

type Owner = Pick<TaskRecord, "id" | "user">;

export function putInput(app: Application, task: Owner, input: InputRecord): void {
  app.retain(...listInputBodies(input));
  releaseInput(app, task);
  chargeQuotas(app, task, input.storedBytes ?? 0);
  app.tx.put(keys.input(task.id), input);
}

export function removeInput(app: Application, task: Owner): void {
  releaseInput(app, task);
  app.tx.remove(keys.input(task.id));
}

function releaseInput(app: Application, task: Owner): void {
  const input = app.tx.input(task.id);
  if (input === undefined) return;
  app.release(...listInputBodies(input));
  chargeQuotas(app, task, -(input.storedBytes ?? 0));
}

function chargeQuotas(app: Application, { id, user }: Owner, bytes: number): void {
  if (bytes === 0) return;
  addStoredBytes(app, spaceOf(id), bytes);
  if (user !== undefined) addPersonBytes(app.tx, toPersonKey(spaceOf(id), user), bytes);
}
