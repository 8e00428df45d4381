/** The real coordinator, with its folder in memory. */
import { type Canonical, decodeCanonical, encodeCanonical } from "@triad/protocol";
import promClient from "prom-client";
import type { StateStore } from "../../../packages/coordinator/src/log/disk/state-store.ts";
import type * as Node from "../../../packages/coordinator/src/node.ts";
import type { StateRecord } from "../../../packages/coordinator/src/rules/state/records/tables.ts";
import { getProcess } from "../runtime/simulated-process.ts";
import { compileProgram } from "./programs.ts";
import { STORAGE_MODULES } from "./storage.ts";

const modules = {
  ...STORAGE_MODULES,
  // These metrics describe the real process, and their observers would never be freed.
  "prom-client": { ...promClient, collectDefaultMetrics: () => undefined },
};

type Exports = typeof Node & {
  readonly StateStore: typeof StateStore;
  startCacheSweeps(repeat: () => void): void;
};

const program = await compileProgram<Exports>({
  location: "packages/coordinator/src/node.ts",
  code: `export * from "./node.ts";
export { StateStore } from "./log/disk/state-store.ts";
export { startCacheSweeps } from "@triad/protocol/internal";`,
  replaced: Object.keys(modules),
});

/** A coordinator keeps its state in objects, so all share one copy of the modules. */
const shared = program(modules);
// Otherwise only the first story of a run would have this timer.
shared.startCacheSweeps(() => undefined);

const asReadFromDisk = (record: StateRecord | undefined): StateRecord | undefined =>
  record && (decodeCanonical(encodeCanonical(record as Canonical)) as StateRecord);

// One coordinator of a cluster gets each record as if from disk, and the others mostly from memory.
// If a rule can tell the difference, their state hashes differ.
const { commit } = shared.StateStore.prototype;
shared.StateStore.prototype.commit = function (records, position): void {
  const committed =
    getProcess().name === "c3"
      ? new Map([...records].map(([key, record]) => [key, asReadFromDisk(record)]))
      : records;
  commit.call(this, committed, position);
};

export const { startCoordinator } = shared;
