/**
 * Caches which answers a route has passed back unchanged. Every request contains all earlier
 * answers of its chat, and comparing one means rebuilding it from its records, which is expensive.
 * A cache entry holds no text of the chat, and is dropped when its task changes or is removed.
 */

import { hash } from "node:crypto";
import { ExpiringMap } from "@triad/protocol/internal";
import { keys } from "../../../rules/state/records/keys.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";

export interface UnchangedAnswer {
  readonly calls: readonly string[];
  /** The positions, among the answer's events, of those that the chat UI has not shown. */
  readonly unsaid: readonly number[];
}

type Ports = Pick<AdapterPorts, "state" | "onApplied">;
type ComparisonCache = ExpiringMap<UnchangedAnswer & { readonly digest: string }>;

const BYTES_MAX = 8 * 1024 * 1024;
const ENTRY_BYTES = 400;
const CALL_BYTES = 80;

const byCoordinator = new WeakMap<Ports, ComparisonCache>();

function getCache(ports: Ports): ComparisonCache {
  const existing = byCoordinator.get(ports);
  if (existing !== undefined) {
    return existing;
  }
  const cache: ComparisonCache = new ExpiringMap(BYTES_MAX);
  byCoordinator.set(ports, cache);
  ports.onApplied(({ writes, events, restored }) => {
    // The team's settings decide what the chat UI is shown, so a new team invalidates the cache.
    if (restored === true || events.some(({ kind }) => kind === "team")) {
      cache.clear();
    }
    for (const key of writes?.keys() ?? []) {
      cache.delete(key);
    }
  });
  return cache;
}

/**
 * Runs the comparison, or returns its cached result.
 * @param inputs everything except the task that the comparison depends on
 * @param compare returns undefined if the answer was changed
 */
export async function compareOnce(
  ports: Ports,
  task: Pick<TaskRecord, "id" | "phase" | "events">,
  inputs: unknown,
  compare: () => Promise<UnchangedAnswer | undefined>,
): Promise<UnchangedAnswer | undefined> {
  if (task.phase !== "ended") {
    return compare();
  }
  const cache = getCache(ports);
  const key = keys.task(task.id);
  const digest = hash("sha256", JSON.stringify(inputs), "base64");
  const cached = cache.get(key);
  if (cached?.digest === digest) {
    return cached;
  }

  const answer = await compare();
  const isTaskUnchanged = ports.state.task(task.id)?.events === task.events;
  if (answer !== undefined && isTaskUnchanged) {
    cache.set(key, { ...answer, digest }, ENTRY_BYTES + answer.calls.length * CALL_BYTES);
  }
  return answer;
}
