/**
 * A Replica without a cluster: the clock only moves when the test moves it, the log is in memory
 * and commits when the test says so, and the messenger records what was sent. Tests can examine
 * every step between a proposal and its result.
 */
import { FEATURE_LEVEL, type Heartbeat, type InboxMessage } from "@triad/protocol";
import { LogClock } from "../../src/leader/commit/log-clock.ts";
import { type AppliedState, Replica } from "../../src/leader/replica.ts";
import type { Clock, Messenger, ServiceMetrics } from "../../src/ports.ts";
import type { Entry } from "../../src/raft/types.ts";
import type { ConfigRecord } from "../../src/rules/state/records/records.ts";
import type { StateRecord } from "../../src/rules/state/records/tables.ts";
import { MemoryState, sha256 } from "../state/memory-state.ts";

export class TestState extends MemoryState implements AppliedState {
  /** The records that would be on disk. */
  private stored: ReadonlyMap<string, StateRecord> = new Map();
  applied = { index: 0, term: 0 };
  checkpoint = { index: 0, term: 0, stateHash: "" };
  changed = new Map<string, StateRecord | undefined>();

  commit(...[writes, entry]: Parameters<AppliedState["commit"]>): void {
    for (const [key, record] of writes) {
      if (record === undefined) this.records.delete(key);
      else this.records.set(key, record);
      this.changed.set(key, record);
    }
    this.applied = { ...entry };
  }

  save(stateHash: string): void {
    this.checkpoint = { ...this.applied, stateHash };
    this.changed = new Map();
    this.stored = new Map(this.records);
  }

  /** The state after a restart: that of its last checkpoint. */
  reopened(): TestState {
    const again = new TestState();
    for (const [key, record] of this.stored) again.records.set(key, record);
    again.stored = this.stored;
    again.checkpoint = this.checkpoint;
    again.applied = { index: this.checkpoint.index, term: this.checkpoint.term };
    return again;
  }
}

class TestClock implements Clock {
  now = 1_000_000;
  private timers: { readonly at: number; readonly run: () => void; live: boolean }[] = [];
  private ready: (() => void)[] = [];

  monotonicMs(): number {
    return this.now;
  }
  /** Error of the wall clock. */
  skewMs = 0;
  wallMs(): number {
    return this.now + this.skewMs;
  }
  schedule(delayMs: number, run: () => void): () => void {
    const timer = { at: this.now + delayMs, run, live: true };
    this.timers.push(timer);
    return () => {
      timer.live = false;
    };
  }
  soon(run: () => void): void {
    this.ready.push(run);
  }

  /** Runs all callbacks of the next turn of the event loop, and those that they schedule. */
  turn(): void {
    for (let batch = this.ready; batch.length > 0; batch = this.ready) {
      this.ready = [];
      for (const run of batch) run();
    }
  }

  advance(ms: number): void {
    const end = this.now + ms;
    for (;;) {
      const due = this.timers
        .filter((timer) => timer.live && timer.at <= end)
        .sort((a, b) => a.at - b.at)[0];
      if (due === undefined) break;
      due.live = false;
      this.now = Math.max(this.now, due.at);
      due.run();
      this.turn();
    }
    this.timers = this.timers.filter((timer) => timer.live);
    this.now = end;
  }
}

const metricsInto = (ended: string[]): ServiceMetrics => ({
  countEvent: (event) => {
    if (event.kind === "taskEnded") ended.push(event.status);
  },
  routeSeconds: () => undefined,
  tasksRunning: () => undefined,
  applied: () => undefined,
  fencedWrite: () => undefined,
  checkpoint: () => undefined,
  negotiated: () => undefined,
  team: () => undefined,
});

export class SingleCoordinator {
  readonly state: TestState;
  readonly clock: TestClock = new TestClock();
  readonly sent: { readonly worker: string; readonly message: InboxMessage }[] = [];
  readonly replica: Replica;
  /** The statuses of ended tasks, as counted by the metrics. */
  readonly ended: string[] = [];
  connected = true;
  hearsQuorum = true;
  /** What the nats-server says of a silent worker. */
  areWorkersConnected = false;
  /** If true, the log refuses the next entry. */
  refuseNext = false;
  private readonly waiting: {
    readonly index: number;
    readonly term: number;
    readonly data: Uint8Array;
  }[] = [];
  /** Committed entries, for other coordinators. */
  readonly log: Entry[] = [];
  private lastIndex: number;
  private term = 0;

  constructor(
    state: TestState = new TestState(),
    wanted: Partial<ConfigRecord> = {},
    replayedTo = 0,
    queueWaitMs?: number,
  ) {
    this.state = state;
    this.lastIndex = state.applied.index;
    const owner = this;
    const messenger: Messenger = {
      get connected() {
        return owner.connected;
      },
      toWorker: (worker, message) => void this.sent.push({ worker, message }),
      probeWorker: (_worker, done) => done(!this.areWorkersConnected),
      forward: () => Promise.resolve({ kind: "silent" }),
      publishDecisions: () => undefined,
      publishCommit: () => undefined,
      publishStatus: () => undefined,
      onLiveEvents: () => () => undefined,
    };
    this.replica = new Replica({
      self: "c1",
      nameOf: (id) => (id === 0 ? "" : `c${id}`),
      state,
      clock: new LogClock(this.clock, state),
      messenger,
      metrics: metricsInto(this.ended),
      sha256,
      rng: () => 0.5,
      warn: () => undefined,
      replayedTo,
      wanted,
      queueWaitMs,
    });
    this.replica.attach({
      get lastIndex() {
        return owner.lastIndex;
      },
      hasHeardQuorum: () => this.hearsQuorum,
      propose: (data) => {
        if (this.refuseNext) {
          this.refuseNext = false;
          return { ok: false, reason: "busy", leader: 1 };
        }
        if (this.replica.softState.role !== "StateLeader")
          return { ok: false, reason: "notLeader", leader: 0 };
        this.waiting.push({ index: ++this.lastIndex, term: this.term, data });
        return { ok: true, index: this.lastIndex, term: this.term };
      },
    });
  }

  /** Wins an election. The empty entry of the new term is committed with the next release. */
  lead(): void {
    this.term++;
    this.replica.onSoftState({ leader: 1, role: "StateLeader", term: this.term });
    this.waiting.push({ index: ++this.lastIndex, term: this.term, data: new Uint8Array(0) });
  }

  stepDown(): void {
    this.term++;
    this.replica.onSoftState({ leader: 2, role: "StateFollower", term: this.term });
  }

  /** Commits all appended entries, and those that result from them. */
  release(): void {
    this.clock.turn();
    for (let next = this.waiting.shift(); next !== undefined; next = this.waiting.shift()) {
      this.commit({ ...next, type: "EntryNormal" });
      this.clock.turn();
    }
  }

  /** Commits only the first appended entry. Entries that result from it are appended. */
  releaseOne(): void {
    const next = this.waiting.shift();
    if (next !== undefined) this.commit({ ...next, type: "EntryNormal" });
    this.clock.turn();
  }

  /** The number of appended, uncommitted entries. */
  get inFlight(): number {
    return this.waiting.length;
  }

  /** Replaces this leader's uncommitted entries with those of another one. */
  overwrite(): void {
    const lost = this.waiting.splice(0);
    for (const { index } of lost)
      this.commit({ index, term: this.term, type: "EntryNormal", data: new Uint8Array(0) });
  }

  private commit(entry: Entry): void {
    this.log.push(entry);
    this.replica.onCommitted([entry]);
  }
}

export function heartbeat(
  one: SingleCoordinator,
  worker: string,
  more: Partial<Heartbeat> = {},
): Heartbeat {
  const record = one.state.tx.worker(worker);
  return {
    kind: "heartbeat",
    worker,
    bootId: record?.bootId ?? "",
    token: record?.token ?? 0,
    echoTerm: one.replica.softState.term,
    echoNo: 0,
    fences: [],
    threads: 2,
    inFlight: 0,
    lagMs: 0,
    level: FEATURE_LEVEL,
    ...more,
  };
}
