/**
 * Creates the parts that keep a coordinator's log short: cutting the log, creating snapshots for
 * members that have fallen behind, and installing received ones.
 */

import { limits, type Subjects } from "@triad/protocol";
import type { NodeClock } from "@triad/protocol/internal";
import type { Logger } from "pino";
import type { Metrics } from "../api/metrics/metrics.ts";
import type { CoordinatorOptions } from "../config.ts";
import type { MemberDirectory } from "../leader/members/member-directory.ts";
import type { DiskSpace } from "../log/disk/disk-space.ts";
import { parseConfState } from "../log/disk/identity.ts";
import { StateInbox } from "../log/disk/image-inbox.ts";
import { StateImages } from "../log/disk/snapshot-images.ts";
import {
  assertAnnounced,
  levelIn,
  nextStateFolder,
  promoteState,
  stateFolder,
} from "../log/disk/state-folder.ts";
import { removeDraft } from "../log/disk/state-rewrite.ts";
import { readRecord, type StateStore } from "../log/disk/state-store.ts";
import type { WriteAheadLog } from "../log/disk/wal/wal.ts";
import { clusterHash } from "../log/driver/frame.ts";
import type { RaftDriver } from "../log/driver/raft-driver.ts";
import { Eraser } from "../log/snapshot/eraser.ts";
import { LogKeeper, RETENTION_DEFAULT } from "../log/snapshot/log-keeper.ts";
import { SnapshotService } from "../log/snapshot/snapshot-service.ts";
import type { NatsLink } from "../nats/nats-link.ts";
import { natsSnapshotBus } from "../nats/snapshot-bus.ts";
import type { Snapshot } from "../raft/types.ts";
import { toConfState } from "../rules/state/members.ts";
import { keys } from "../rules/state/records/keys.ts";

export interface LogMaintenanceParts {
  readonly options: CoordinatorOptions;
  readonly log: Logger;
  readonly onFatal: (error: Error) => void;
  readonly clock: NodeClock;
  readonly metrics: Metrics;
  readonly wal: WriteAheadLog;
  readonly disk: Pick<DiskSpace, "totalBytes" | "measure" | "noteRewrite">;
  readonly store: StateStore;
  /** A separate connection; see nats/snapshot-bus.ts. */
  readonly link: NatsLink;
  readonly subjects: Subjects;
  readonly directory: MemberDirectory;
  /** Called before a state of this feature level is put into the folder. */
  readonly noteLevel: (level: number) => void;
  /**
   * Called after a snapshot replaced the state. Everything derived from the old state must be
   * rebuilt.
   */
  readonly restored: () => void;
}

export interface LogMaintenance {
  readonly carrier: SnapshotService;
  /** Why this coordinator can't copy its state for another one, if it has tried lately. */
  readonly copyProblem: string | undefined;
  start(driver: RaftDriver): void;
  stop(): Promise<void>;
}

/**
 * A member could take over as leader at once if it was heard within HEARD_MS, and is fewer than
 * NEAR entries behind.
 */
const HEARD_MS = 1_000;
const NEAR = 1_000;

export function createLogMaintenance(parts: LogMaintenanceParts): LogMaintenance {
  const { options, log, onFatal, clock, metrics, wal, store } = parts;
  const { dataDir } = options;
  let driver: RaftDriver | undefined;
  let isStopped = false;
  const getDriver = (): RaftDriver => {
    if (driver === undefined) throw new Error("the driver has not started yet");
    return driver;
  };
  const images = new StateImages({
    dataDir,
    copyState: (folder) => store.copyTo(folder),
    membership: (folder) => {
      const record = readRecord(folder, keys.members);
      return record === undefined ? wal.initialState().confState : toConfState(record);
    },
    membersIndex: () => parts.directory.changedAt,
    durableIndex: () => store.durableIndex,
    firstIndex: () => wal.firstIndex(),
    clock,
    failed: (error) => handleCopyFailure(parts, getDriver(), error),
  });
  const inbox = new StateInbox(dataDir);
  const carrier = new SnapshotService({
    self: options.raftId,
    cluster: clusterHash(options.cluster),
    isPeer: (id) => parts.directory.isPeer(id),
    bus: natsSnapshotBus({
      ...parts,
      nameOf: (id) => parts.directory.getName(id),
      self: options.id,
      onError: (error) => log.warn({ error: error.message }, "snapshot connection failed"),
    }),
    clock,
    images,
    inbox,
    driver: getDriver,
    parseMembership: parseConfState,
    note: (event, details) => {
      metrics.snapshots.inc(event);
      log.info({ event, ...details }, "snapshot");
    },
    onFrameDropped: () => metrics.framesDropped.inc("invalid"),
    onFatal,
    stage: (snapshot) => {
      parts.noteLevel(levelIn(inbox.folderOf(snapshot)));
      eraser.startOver();
      inbox.stage(snapshot);
    },
    install: async (snapshot) => {
      eraser.stop();
      await install(parts, snapshot);
      eraser.startOver();
      if (!isStopped) eraser.start();
    },
  });
  wal.useSnapshots(() => images.latest());
  // On a small disk, the tail alone could leave no room for new work.
  const tailBytes = Math.min(
    RETENTION_DEFAULT.tailBytes,
    Math.floor(parts.disk.totalBytes / 8) || Number.POSITIVE_INFINITY,
  );
  const keeper = new LogKeeper({
    log: wal,
    clock,
    retention: { ...RETENTION_DEFAULT, tailBytes, ...options.logRetention },
    durableIndex: () => store.durableIndex,
    peers: () => getDriver().peers(),
    heldIndex: () => carrier.heldIndex,
    onCut: (base) => log.debug({ base, bytes: wal.bytes }, "the log was cut"),
  });
  const eraser = createEraser(parts, keeper);
  return {
    carrier,
    get copyProblem() {
      return images.problem;
    },
    start: (started) => {
      driver = started;
      carrier.start();
      keeper.start();
      eraser.start();
    },
    stop: async () => {
      isStopped = true;
      eraser.stop();
      keeper.stop();
      carrier.stop();
      await images.close();
    },
  };
}

function createEraser(
  { options, clock, log, metrics, store, wal, disk }: LogMaintenanceParts,
  keeper: LogKeeper,
): Eraser {
  const { dataDir } = options;
  removeDraft(stateFolder(dataDir));
  return new Eraser({
    dataDir,
    clock,
    // A deleted chat's large values stay on disk for the grace period anyway.
    intervalMs: options.eraseIntervalMs ?? options.chunkGraceMs ?? limits.CHUNK_GRACE_MS_DEFAULT,
    readLastRemoval: () => store.get(keys.erasure)?.seq ?? 0,
    appliedIndex: () => store.applied.index,
    durableIndex: () => store.durableIndex,
    dropEntries: (index) => {
      if (wal.firstIndex() > index) return true;
      wal.prepareCut(index);
      keeper.dropTail();
      return false;
    },
    rewriteState: async () => {
      const { freeBytes, reserveBytes, stateBytes, stateFreeBytes } = disk.measure();
      if (freeBytes - reserveBytes < stateBytes - stateFreeBytes)
        throw new Error("the disk has no room for a copy of the state");
      await store.rewrite();
      const { stateBytes: writtenBytes } = store.sizes();
      disk.noteRewrite(writtenBytes);
      metrics.disk.rewritten(writtenBytes);
    },
    onErased: (rewriteMs) =>
      log.info(
        { rewriteMs: Math.round(rewriteMs) },
        "deleted temporary chats were erased from the disk",
      ),
    onFailed: (error) =>
      log.error({ error }, "deleted temporary chats may still be on the disk; this is retried"),
  });
}

/**
 * Call this if the state could not be copied for a member that has fallen behind. Another member
 * that is up to date may have the disk space for the copy, so leadership is transferred.
 */
function handleCopyFailure(
  { metrics, log, wal, directory }: LogMaintenanceParts,
  driver: RaftDriver,
  error: Error,
): void {
  metrics.snapshots.inc("failed");
  const peers = driver.peers();
  const waiting = peers
    .filter(({ match }) => match < wal.firstIndex() - 1)
    .map(({ id }) => directory.getName(id));
  log.warn(
    { error: error.message, waiting },
    "the state could not be copied for another coordinator",
  );
  if (peers.some(({ match, silentMs }) => silentMs < HEARD_MS && wal.lastIndex() - match < NEAR))
    void driver.transferLeadership();
}

async function install(
  { options, log, metrics, store, restored }: LogMaintenanceParts,
  { index, term }: Snapshot,
): Promise<void> {
  const folder = nextStateFolder(options.dataDir);
  await store.replaceBy(folder, () => {
    assertAnnounced(folder, store.applied, { index, term });
    restored();
  });
  promoteState(options.dataDir);
  metrics.snapshots.inc("installed");
  log.info({ index, term, applied: store.applied.index }, "a snapshot replaced the applied state");
}

/** Updates the gauges of the log. */
export function updateLogGauges(metrics: Metrics, wal: WriteAheadLog): void {
  metrics.logBytes.set(wal.bytes);
  metrics.logFirstIndex.set(wal.firstIndex());
}
