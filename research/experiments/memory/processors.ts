/**
 * Measures how the machine's processor time is shared between the watched cluster (with this
 * process), other work, and idle time. Linux only, like bench/shared/processes.ts.
 */
import { cpus } from "node:os";
import { cpuUs, type NamedProcess } from "../../../bench/shared/processes.ts";

export interface ProcessorShares {
  /** The unused share. */
  readonly idle: number;
  /** The share used by neither the watched processes nor this one. */
  readonly other: number;
}

/** Starts watching. Each call of the returned function gives the shares since the start. */
export function watchProcessors(watched: readonly NamedProcess[]): () => ProcessorShares {
  const read = () => {
    const times = cpus().map((cpu) => cpu.times);
    const idleMs = times.reduce((sum, time) => sum + time.idle, 0);
    const { user, system } = process.cpuUsage();
    return {
      idleMs,
      allMs: times.reduce((sum, time) => sum + time.user + time.nice + time.sys + time.irq, idleMs),
      ownMs: (user + system + watched.reduce((sum, { pid }) => sum + cpuUs(pid), 0)) / 1_000,
    };
  };
  const before = read();
  return () => {
    const now = read();
    const allMs = now.allMs - before.allMs;
    const idle = (now.idleMs - before.idleMs) / allMs;
    // Processor times are rounded to ticks of 10 ms, so the difference can be slightly negative.
    return { idle, other: Math.max(0, 1 - idle - (now.ownMs - before.ownMs) / allMs) };
  };
}
