/**
 * Three coordinators with their consensus parts (driver, write-ahead log, log keeper, snapshot
 * transfer) on a virtual clock, disk and network. The state machine is a list of texts. lmdb on
 * real disks is tested separately; here, whole transfers take no real time.
 */
import { createHash } from "node:crypto";
import {
  EventQueue,
  type NetworkFaults,
  SeededRandom,
  VirtualClock,
  VirtualDisk,
  VirtualNetwork,
  VirtualProcess,
} from "@triad/testkit";
import { parseConfState } from "../../src/log/disk/identity.ts";
import { WriteAheadLog } from "../../src/log/disk/wal/wal.ts";
import { clusterHash } from "../../src/log/driver/frame.ts";
import { RaftDriver } from "../../src/log/driver/raft-driver.ts";
import { LogKeeper, type LogRetention } from "../../src/log/snapshot/log-keeper.ts";
import type { IncomingImage, SnapshotEvent, SnapshotImage } from "../../src/log/snapshot/ports.ts";
import { encodeSnapshotFrame, type SnapshotFrame } from "../../src/log/snapshot/snapshot-frame.ts";
import { SnapshotService } from "../../src/log/snapshot/snapshot-service.ts";
import type { ConfState, Snapshot } from "../../src/raft/types.ts";

export const IDS: readonly number[] = [1, 2, 3];
export const CONF_STATE: ConfState = {
  voters: IDS,
  learners: [],
  votersOutgoing: [],
  learnersNext: [],
  autoLeave: false,
};
const RETENTION: LogRetention = { tailEntries: 10, tailBytes: 8_192, logBytesMax: 200_000 };
export const digestOf = (bytes: Uint8Array): Uint8Array =>
  createHash("sha256").update(bytes).digest();

/** The applied texts, and the position of the last entry. */
interface State {
  readonly index: number;
  readonly term: number;
  readonly texts: readonly string[];
}

const NOTHING: State = { index: 0, term: 0, texts: [] };

export class Member {
  readonly id: number;
  readonly disk: VirtualDisk;
  readonly fatal: Error[] = [];
  readonly events: SnapshotEvent[] = [];
  /** The time when each entry was applied here. */
  readonly appliedAtMs: number[] = [];
  state: State = NOTHING;
  log!: WriteAheadLog;
  driver!: RaftDriver;
  process: VirtualProcess | undefined;
  readonly #cluster: VirtualCluster;
  #durable: State = NOTHING;
  #image: { snapshot: Snapshot; bytes: Uint8Array } | undefined;
  #received: { snapshot: Snapshot; bytes: Uint8Array } | undefined;
  #bootstrapped = false;
  #onFrame: ((frame: Uint8Array) => void) | undefined;

  constructor(id: number, cluster: VirtualCluster) {
    this.id = id;
    this.#cluster = cluster;
    this.disk = new VirtualDisk({ queue: cluster.queue, random: cluster.random.fork() });
  }

  start(): void {
    const { queue, network, snapshotNetwork } = this.#cluster;
    const process = new VirtualProcess();
    const clock = new VirtualClock(queue, process);
    this.process = process;
    this.disk.owner = process;
    this.state = this.#durable;
    const onFatal = (error: Error): void => {
      this.fatal.push(error);
      this.kill();
    };
    this.log = WriteAheadLog.open({
      disk: this.disk,
      folder: "/log",
      confState: CONF_STATE,
      bootstrap: !this.#bootstrapped,
      segmentBytes: 4_096,
      windowBytes: 0,
      onFatal,
    });
    this.#bootstrapped = true;
    this.log.useSnapshots(() => this.#latest());
    const bus = snapshotNetwork.join(this.id, process);
    const snapshots = new SnapshotService({
      self: this.id,
      cluster: clusterHash("c"),
      isPeer: (id: number) => IDS.includes(id),
      clock,
      parseMembership: parseConfState,
      onFatal,
      bus: {
        get connected() {
          return bus.connected;
        },
        send: (to, frame) => bus.send(to, frame),
        onFrame: (handler) => {
          this.#onFrame = handler;
          bus.onFrame((_, frame) => handler(frame));
        },
      },
      images: { use: (snapshot) => this.#use(snapshot) },
      inbox: { open: (digest, snapshot) => this.#incoming(digest, snapshot) },
      driver: () => this.driver,
      note: (event) => this.events.push(event),
      onFrameDropped: () => undefined,
      stage: ({ index }) => {
        if (this.#received?.snapshot.index !== index) throw new Error("not here");
      },
      install: () => this.#install(),
    });
    const own = this.#cluster.random.fork();
    this.driver = new RaftDriver({
      id: this.id,
      peers: IDS,
      cluster: "c",
      log: this.log,
      clock,
      electionTicks: 6,
      heartbeatTicks: 1,
      snapshots,
      bus: network.join(this.id, process),
      rng: () => own.unit(),
      applied: this.state.index,
      callbacks: {
        onCommitted: (entries) => {
          for (const { index, term, data } of entries) {
            if (index !== this.state.index + 1)
              throw new Error(`entry ${index} after ${this.state.index}`);
            const text = Buffer.from(data).toString();
            this.state = {
              index,
              term,
              texts: text === "" ? this.state.texts : [...this.state.texts, text],
            };
            if (text !== "") this.appliedAtMs.push(queue.nowMs);
          }
          this.#durable = this.state;
        },
        onSoftState: () => undefined,
        onFatal,
      },
    });
    const keeper = new LogKeeper({
      log: this.log,
      clock,
      retention: RETENTION,
      onCut: () => undefined,
      durableIndex: () => this.#durable.index,
      peers: () => this.driver.peers(),
      heldIndex: () => snapshots.heldIndex,
    });
    snapshots.start();
    keeper.start();
    this.driver.start();
  }

  kill(): void {
    this.process?.kill();
    this.process = undefined;
  }

  /** Takes a frame of a snapshot transfer at once, without the network. */
  hear(from: number, frame: SnapshotFrame): void {
    this.#onFrame!(encodeSnapshotFrame({ cluster: clusterHash("c"), from, to: this.id }, frame));
  }

  get leads(): boolean {
    return this.process !== undefined && this.driver.status().role === "StateLeader";
  }

  #latest(): Snapshot | undefined {
    if (this.#image !== undefined && this.#image.snapshot.index >= this.log.firstIndex() - 1)
      return this.#image.snapshot;
    const { index, term } = this.state;
    if (index === 0) return undefined;
    // Padded, so that it needs many chunks.
    const bytes = Buffer.from(
      JSON.stringify({ ...this.state, padding: "x".repeat(this.#cluster.paddingBytes) }),
    );
    this.#image = {
      snapshot: { index, term, confState: CONF_STATE, data: new Uint8Array(0) },
      bytes,
    };
    return undefined;
  }

  #use(snapshot: Snapshot): SnapshotImage | undefined {
    const image = this.#image;
    if (image?.snapshot.index !== snapshot.index) return undefined;
    const { bytes } = image;
    return {
      snapshot: image.snapshot,
      bytes: bytes.length,
      digest: digestOf(bytes),
      read: (offset, length) => Promise.resolve(bytes.subarray(offset, offset + length)),
    };
  }

  #incoming(digest: Uint8Array, snapshot: Snapshot): IncomingImage {
    // As on disk, there is room for one image.
    this.#received = undefined;
    let bytes: Uint8Array = this.#cluster.partial.get(this.id) ?? new Uint8Array(0);
    const { partial } = this.#cluster;
    return {
      get offset() {
        return bytes.length;
      },
      append: (more) => {
        bytes = Buffer.concat([bytes, more]);
        partial.set(this.id, bytes);
      },
      complete: () => {
        partial.delete(this.id);
        if (Buffer.compare(digestOf(bytes), digest) !== 0) return Promise.resolve(false);
        this.#received = { snapshot, bytes };
        return Promise.resolve(true);
      },
      close: () => undefined,
    };
  }

  #install(): Promise<void> {
    const { index, term, texts } = JSON.parse(
      Buffer.from(this.#received!.bytes).toString(),
    ) as State;
    this.state = { index, term, texts };
    this.#durable = this.state;
    this.events.push("received");
    return Promise.resolve();
  }
}

export class VirtualCluster {
  readonly queue: EventQueue = new EventQueue();
  readonly random: SeededRandom;
  readonly network: VirtualNetwork;
  readonly snapshotNetwork: VirtualNetwork;
  /** Partially received images. They survive the process, like files. */
  readonly partial: Map<number, Uint8Array> = new Map();
  readonly paddingBytes: number;
  readonly members: readonly Member[];

  constructor(seed: number, paddingBytes = 3_000_000, faults?: Partial<NetworkFaults>) {
    this.random = new SeededRandom(seed);
    this.network = new VirtualNetwork(this.queue, this.random.fork());
    this.snapshotNetwork = new VirtualNetwork(this.queue, this.random.fork());
    if (faults !== undefined)
      this.snapshotNetwork.faults = { ...this.snapshotNetwork.faults, ...faults };
    this.paddingBytes = paddingBytes;
    this.members = IDS.map((id) => new Member(id, this));
    for (const member of this.members) member.start();
  }

  /** Runs for some virtual time. All promises of one step are settled before the next. */
  async run(forMs: number, until: () => boolean = () => false): Promise<void> {
    const end = this.queue.nowMs + forMs;
    while (!until()) {
      if (this.queue.step(end)) {
        await settled();
        continue;
      }
      // Nothing is scheduled before that time.
      this.queue.runUntil(end);
      return;
    }
  }

  leader(): Member {
    const leader = this.members.find((member) => member.leads);
    if (leader === undefined) throw new Error("nobody leads");
    return leader;
  }

  /** One of those that do not lead. */
  follower(): Member {
    const leader = this.leader();
    return this.members.find((member) => member !== leader)!;
  }

  /** Makes a proposal every few milliseconds at the current leader. */
  async load(count: number, everyMs = 5): Promise<void> {
    for (let n = 0; n < count; n++) {
      this.members
        .find((member) => member.leads)
        ?.driver.propose(Buffer.from(`${n}`.padStart(200, ".")));
      await this.run(everyMs);
    }
  }
}

/** The promises of one step are chained only a few levels deep, and wait only for each other. */
async function settled(): Promise<void> {
  for (let depth = 0; depth < 12; depth++) await Promise.resolve();
}
