/**
 * The kinds of entries in a cluster's history, each with its severity and its message. The
 * dashboard and the CLI show the same messages.
 */
import type { HistoryEntry } from "../api/api-types.ts";
import type { HealthState } from "./cluster-text.ts";

type DescribeEntry = (of: string, detail: string) => string;
const version = (id: string): string => `Version ${id.slice(0, 12)}`;

const KINDS = {
  leads: ["ok", (of, term) => `Coordinator ${of} became the leader, in term ${term}.`],
  started: ["ok", (of) => `Coordinator ${of} started.`],
  crashed: ["bad", (of) => `Coordinator ${of} started again after a crash.`],
  down: ["bad", (of) => `Coordinator ${of} stopped answering.`],
  back: ["ok", (of) => `Coordinator ${of} answered again.`],
  joined: ["ok", (of) => `Coordinator ${of} joined the cluster.`],
  removed: ["warn", (of) => `Coordinator ${of} was removed from the cluster.`],
  workerUp: ["ok", (of) => `Worker ${of} registered.`],
  workerLeft: ["ok", (of) => `Worker ${of} shut down cleanly.`],
  workerLost: ["bad", (of) => `Worker ${of} crashed or stopped answering.`],
  deployed: [
    "ok",
    (of, percent) =>
      `${version(of)} got ${percent === "100" ? "all" : `${percent} % of the`} tasks.`,
  ],
  rolledBack: ["bad", (of) => `${version(of)} was rolled back, because its first steps failed.`],
  set: ["ok", (of, value) => `The setting ${of} changed to ${value}.`],
} as const satisfies Record<string, readonly [HealthState, DescribeEntry]>;

const ALL_KINDS = {
  ...KINDS,
  variantStopped: ["bad", (of, why) => `The variant ${of} was stopped: ${why}.`],
  variantStarted: ["ok", (of) => `The variant ${of} was restarted.`],
} as const satisfies Record<string, readonly [HealthState, DescribeEntry]>;

export type AnyHistoryKind = keyof typeof ALL_KINDS;
export const ALL_HISTORY_KINDS = Object.keys(ALL_KINDS) as readonly AnyHistoryKind[];
/**
 * The kinds up to feature level 2. Earlier releases export this type and its list, so both stay.
 */

/** A newer cluster may have kinds that this version does not know. */
export function historyWords({ kind, of, detail = "" }: HistoryEntry): {
  readonly state: HealthState;
  readonly text: string;
} {
  if (!Object.hasOwn(ALL_KINDS, kind)) return { state: "ok", text: `${kind} ${of} ${detail}` };
  const [state, words]: readonly [HealthState, DescribeEntry] = ALL_KINDS[kind as AnyHistoryKind];
  return { state, text: words(of, detail) };
}
