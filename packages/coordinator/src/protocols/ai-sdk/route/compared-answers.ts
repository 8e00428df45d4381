/**
 * Remembers which answers a route has passed unchanged. Each message brings all earlier answers of
 * its chat again, and a comparison must build the answer from its records. An entry has no text of
 * the chat, and goes when its task changes or is removed.
 */

import { hash } from "node:crypto";
import { ExpiringMap } from "@triad/protocol/internal";
import { keys } from "../../../rules/state/records/keys.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";

export interface UnchangedAnswer {
  readonly calls: readonly string[];
  /** The places of those among its events that the page has not shown. */
  readonly unsaid: readonly number[];
}

type Ports = Pick<AdapterPorts, "state" | "onApplied">;
type Compared = ExpiringMap<UnchangedAnswer & { readonly digest: string }>;

const BYTES_MAX = 8 * 1024 * 1024;
const ENTRY_BYTES = 400;
const CALL_BYTES = 80;

const byCoordinator = new WeakMap<Ports, Compared>();

function getCompared(ports: Ports): Compared {
  const known = byCoordinator.get(ports);
  if (known !== undefined) {
    return known;
  }
  const compared: Compared = new ExpiringMap(BYTES_MAX);
  byCoordinator.set(ports, compared);
  ports.onApplied(({ writes, events, restored }) => {
    // The team decides what a page is shown.
    if (restored === true || events.some(({ kind }) => kind === "team")) {
      compared.clear();
    }
    for (const key of writes?.keys() ?? []) {
      compared.delete(key);
    }
  });
  return compared;
}

/**
 * @param sent all that the comparison depends on, beside the task
 * @param compare returns undefined if the answer was changed
 */
export async function compareOnce(
  ports: Ports,
  task: Pick<TaskRecord, "id" | "phase" | "events">,
  sent: unknown,
  compare: () => Promise<UnchangedAnswer | undefined>,
): Promise<UnchangedAnswer | undefined> {
  if (task.phase !== "ended") {
    return compare();
  }
  const compared = getCompared(ports);
  const key = keys.task(task.id);
  const digest = hash("sha256", JSON.stringify(sent), "base64");
  const known = compared.get(key);
  if (known?.digest === digest) {
    return known;
  }

  const answer = await compare();
  const isAsBefore = ports.state.task(task.id)?.events === task.events;
  if (answer !== undefined && isAsBefore) {
    compared.set(key, { ...answer, digest }, ENTRY_BYTES + answer.calls.length * CALL_BYTES);
  }
  return answer;
}
