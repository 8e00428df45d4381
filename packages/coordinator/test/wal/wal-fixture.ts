/** A log on a virtual disk, with short helpers for tests. */
import {
  EventQueue,
  SeededRandom,
  VirtualClock,
  VirtualDisk,
  VirtualProcess,
} from "@triad/testkit";
import { WriteAheadLog } from "../../src/log/disk/wal/wal.ts";
import type { ConfState, Entry, HardState } from "../../src/raft/types.ts";

export const FOLDER = "/node/log";
export const FIRST_SEGMENT: string = `${FOLDER}/wal-000000000001.log`;
export const SECOND_SEGMENT: string = `${FOLDER}/wal-000000000002.log`;
export const CONF_STATE: ConfState = {
  voters: [1, 2, 3],
  learners: [],
  votersOutgoing: [],
  learnersNext: [],
  autoLeave: false,
};

export function entry(index: number, term: number, bytes: number = 8): Entry {
  const data = new Uint8Array(bytes);
  for (let at = 0; at < bytes; at++) data[at] = (index * 31 + term * 7 + at) & 0xff;
  return { index, term, type: "EntryNormal", data };
}

interface OpenOptions {
  readonly bootstrap?: boolean;
  readonly segmentBytes?: number;
  readonly windowBytes?: number;
  /**
   * Gives the log a clock, so that it writes seals. Without one, the disk contains only what the
   * test appended.
   */
  readonly seals?: boolean;
}

export interface Bench {
  readonly queue: EventQueue;
  readonly disk: VirtualDisk;
  readonly fatal: Error[];
  open(options?: OpenOptions): WriteAheadLog;
  /** Ends the process. Its writes stay in the kernel's memory. */
  kill(): void;
  /** Kills the process and cuts the power. */
  crash(): void;
}

export function bench(seed: number = 1): Bench {
  const queue = new EventQueue();
  const disk = new VirtualDisk({ queue, random: new SeededRandom(seed) });
  const fatal: Error[] = [];
  let process = new VirtualProcess();
  return {
    queue,
    disk,
    fatal,
    open: (options = {}) => {
      process = new VirtualProcess();
      disk.owner = process;
      return WriteAheadLog.open({
        disk,
        folder: FOLDER,
        confState: CONF_STATE,
        bootstrap: options.bootstrap ?? false,
        segmentBytes: options.segmentBytes ?? 16_384,
        windowBytes: options.windowBytes ?? 4096,
        ...(options.seals === true ? { schedule: scheduleOf(queue, process) } : {}),
        onFatal: (error) => fatal.push(error),
      });
    },
    kill: () => process.kill(),
    crash: () => {
      process.kill();
      disk.crash();
    },
  };
}

export function append(
  log: WriteAheadLog,
  entries: readonly Entry[],
  hardState?: HardState,
): { done: boolean; error: Error | null } {
  const outcome = { done: false, error: null as Error | null };
  log.append(hardState === undefined ? { entries } : { entries, hardState }, (error) => {
    outcome.done = true;
    outcome.error = error;
  });
  return outcome;
}

export function settle(queue: EventQueue): void {
  while (queue.step());
}

export function everything(log: WriteAheadLog): Entry[] {
  const result: Entry[] = [];
  for (let next = log.firstIndex(); next <= log.lastIndex(); ) {
    for (const found of log.entries(next, log.lastIndex() + 1, 2000)) {
      result.push(found);
      next = found.index + 1;
    }
  }
  return result;
}

function scheduleOf(
  queue: EventQueue,
  process: VirtualProcess,
): (afterMs: number, run: () => void) => () => void {
  const clock = new VirtualClock(queue, process);
  return (afterMs, run) => clock.schedule(afterMs, run);
}

/**
 * Creates a log with one durable batch per entry. If the log has a clock, a seal follows the last
 * one.
 */
export function filled(
  target: Bench,
  count: number,
  options: Omit<OpenOptions, "bootstrap"> & { readonly bytes?: number } = {},
): void {
  const log = target.open({ bootstrap: true, ...options });
  for (let index = 1; index <= count; index++) {
    const outcome = append(log, [entry(index, 1, options.bytes)], {
      term: 1,
      vote: 1,
      commit: index - 1,
    });
    // Not until the queue is empty, because that would include the seal.
    while (!outcome.done && target.queue.step());
  }
  settle(target.queue);
}
