/** The parts of a coordinator that exist once its folder is open and NATS is connected. */
import type { NodeClock } from "@triad/protocol/internal";
import type { Logger } from "pino";
import type { Metrics } from "../api/metrics/metrics.ts";
import type { OtlpTraces } from "../api/tracing/otlp-traces.ts";
import type { CoordinatorOptions } from "../config.ts";
import type { RetentionWatch } from "../leader/cluster-status/retention-watch.ts";
import type { ModelGate } from "../leader/model-limits/model-gate.ts";
import type { DataDir } from "../log/disk/data-dir.ts";
import type { DiskSpace } from "../log/disk/disk-space.ts";
import type { StateStore } from "../log/disk/state-store.ts";
import type { ObjectStore } from "../log/files/object-store.ts";
import type { Links } from "../nats/links.ts";
import type { WebhookOptions } from "../protocols/webhooks/webhook-options.ts";

export interface Parts extends Links {
  readonly options: CoordinatorOptions;
  readonly log: Logger;
  readonly onFatal: (error: Error) => void;
  readonly onRemoved: () => void;
  readonly clock: NodeClock;
  readonly metrics: Metrics;
  readonly dataDir: DataDir;
  readonly store: StateStore;
  readonly disk: DiskSpace;
  readonly retention: RetentionWatch;
  readonly gate: ModelGate;
  /** The file store that the operator has configured, if any. */
  readonly objects: ObjectStore | undefined;
  /** The exporter of traces, if the operator has configured a collector. */
  readonly traces: OtlpTraces | undefined;
  readonly webhookOptions: WebhookOptions;
}
