/**
 * Publishes this coordinator's status four times a second, or twice while nothing in it changes. It
 * also compares the hashes of its checkpoints with those of the other coordinators, to detect that
 * its state has diverged.
 *
 * B1: Once a coordinator finds that its state differs from the majority's, it votes for nobody,
 * commits nothing and confirms no read until it ends. Its folder is marked first, so that no
 * restart brings it back.
 */
import { type CoordinatorStatus, limits } from "@triad/protocol";
import type { ClusterKnowledge } from "../leader/cluster-status/cluster-knowledge.ts";
import { HistoryKeeper } from "../leader/cluster-status/history-keeper.ts";
import type { LevelKeeper } from "../leader/cluster-status/level-keeper.ts";
import type { Replica } from "../leader/replica.ts";
import { divergedState } from "../log/disk/diverged.ts";
import type { RaftDriver } from "../log/driver/raft-driver.ts";
import type { NatsMessenger } from "../nats/messenger.ts";
import { schedulePass } from "../passes.ts";
import { NONE } from "../raft/types.ts";
import { countTripleBytes } from "../rules/state/learning/triple-bytes.ts";
import { updateLogGauges } from "./log-maintenance.ts";
import type { Parts } from "./parts.ts";

/**
 * A diverged coordinator waits this long before it exits, so that its last status is sent and the
 * others can count the difference. Its state has been wrong for up to one heartbeat already.
 */
const LAST_STATUS_MS = 10;

export interface HeartbeatPorts {
  /** Sets the timer of the next beat. The returned function cancels it. */
  readonly schedule: (beat: () => void) => () => void;
  readonly status: () => CoordinatorStatus;
  readonly publish: (status: CoordinatorStatus) => void;
  /** Updates the gauges and the history. */
  readonly note: (status: CoordinatorStatus) => void;
  readonly knowledge: Pick<ClusterKnowledge, "newDifferences" | "divergesFromMajority">;
  readonly levels: Pick<LevelKeeper, "pass">;
  /** Looks for the others at another nats-server while there is no leader. */
  readonly seek: () => void;
  readonly checkpoints: () => ReadonlyMap<number, string>;
  readonly differed: (count: number) => void;
  /** Marks the folder as diverged, and returns the error to stop with. */
  readonly markDiverged: () => Error;
  /** Stops taking part in consensus immediately. */
  readonly leaveConsensus: () => void;
  readonly onFatal: (error: Error) => void;
}

/** Starts the heartbeat. The returned function stops it. */
export function runHeartbeat(ports: HeartbeatPorts): () => void {
  /** The status of the last beat, if that was published. */
  let published: string | undefined;
  let cancel = (): void => undefined;
  const beat = (): void => {
    cancel = ports.schedule(beat);
    const now = ports.status();
    const news = JSON.stringify({ ...now, clockMs: 0 });
    published = news === published ? undefined : news;
    if (published !== undefined) ports.publish(now);
    ports.note(now);
    ports.levels.pass();
    ports.seek();
    const checkpoints = ports.checkpoints();
    ports.differed(ports.knowledge.newDifferences(checkpoints));
    if (!ports.knowledge.divergesFromMajority(checkpoints)) return;
    cancel();
    const diverged = ports.markDiverged();
    ports.leaveConsensus(); // See B1 above.
    setTimeout(() => ports.onFatal(diverged), LAST_STATUS_MS);
  };
  cancel = ports.schedule(beat);
  return () => cancel();
}

/** Connects the heartbeat to the parts of a coordinator. */
export function startHeartbeat(
  { options, metrics, clock, store, dataDir, disk, retention, log, onFatal, seek }: Parts,
  replica: Replica,
  driver: RaftDriver,
  knowledge: ClusterKnowledge,
  messenger: NatsMessenger,
  status: () => CoordinatorStatus,
  levels: LevelKeeper,
): () => void {
  const history = new HistoryKeeper({ state: store, replica, view: () => knowledge.view() });
  let weighedIndex = -1;
  const stop = runHeartbeat({
    status,
    knowledge,
    levels,
    onFatal,
    schedule: (beat) => schedulePass(clock, limits.HEARTBEAT_MS, beat).cancel,
    seek: () => seek(driver.status().leader !== NONE, clock.monotonicMs()),
    publish: (now) => messenger.publishStatus(now),
    note: ({ commitIndex, appliedIndex, term, load }) => {
      metrics.busyRatio.set(load?.busyRatio ?? 0);
      metrics.raftCommitIndex.set(commitIndex);
      metrics.raftTerm.set(term);
      metrics.leaderQueueSeconds.set(replica.queueMs / 1_000);
      if (appliedIndex !== weighedIndex) metrics.agentStateBytes.set(countTripleBytes(store));
      weighedIndex = appliedIndex;
      updateLogGauges(metrics, dataDir.log);
      metrics.disk.measured(disk.measure());
      disk
        .noteUse(clock.wallMs(), dataDir.log.bytes)
        .catch((error: unknown) =>
          log.warn({ error: String(error) }, "the history of the disk's use was not saved"),
        );
      retention.pass().catch(onFatal);
      history.pass().catch(onFatal);
    },
    checkpoints: () => replica.checkpoints,
    differed: (count) => metrics.stateDifferences.inc(count),
    markDiverged: () => divergedState(options.dataDir, store.applied.index),
    leaveConsensus: () => {
      replica.stop();
      // Not awaited: this only waits for a running flush, and the process may end before that.
      void driver.stop();
    },
  });
  return () => {
    stop();
    retention.stop();
  };
}
