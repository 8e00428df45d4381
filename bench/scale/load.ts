/** Runs users against throttled processes, and measures their answers and processor time. */
import { setTimeout as pause } from "node:timers/promises";
import { cpuUs, type NamedProcess } from "../shared/processes.ts";
import type { Span } from "./chat-cluster.ts";

/** A process has reached its share if it has used this much of it. */
export const REACHED = 0.9;

export interface Load {
  readonly processes: readonly NamedProcess[];
  /** The users run for this time before the measurement begins. */
  readonly leadInSeconds: number;
  readonly seconds: number;
  readonly runUsers: (goesOn: () => boolean) => Promise<readonly Span[]>;
}

export interface LoadResult {
  readonly answersPerSecond: number;
  /** What each process has used of a core. */
  readonly shares: readonly { readonly name: string; readonly share: number }[];
}

export async function measureLoad(load: Load): Promise<LoadResult> {
  const processes = [...load.processes, { name: "users and model", pid: process.pid }];
  const read = (): { readonly atMs: number; readonly usedUs: readonly number[] } => ({
    atMs: performance.now(),
    usedUs: processes.map(({ pid }) => cpuUs(pid)),
  });
  const runMs = (load.leadInSeconds + load.seconds) * 1_000;
  const endMs = performance.now() + runMs;
  const [spans, before, after] = await Promise.all([
    load.runUsers(() => performance.now() < endMs),
    pause(load.leadInSeconds * 1_000).then(read),
    pause(runMs).then(read),
  ]);

  // Answers end in batches. So each counts with the part of its time that was measured.
  let answers = 0;
  for (const [fromMs, toMs] of spans) {
    const withinMs = Math.min(toMs, after.atMs) - Math.max(fromMs, before.atMs);
    answers += Math.max(0, withinMs) / (toMs - fromMs);
  }
  const passedMs = after.atMs - before.atMs;
  return {
    answersPerSecond: (1_000 * answers) / passedMs,
    shares: processes.map(({ name }, n) => ({
      name,
      share: (Number(after.usedUs[n]) - Number(before.usedUs[n])) / 1_000 / passedMs,
    })),
  };
}

export const listPids = (processes: readonly NamedProcess[], ...names: string[]): number[] =>
  processes.flatMap(({ name, pid }) => (names.includes(name) ? pid : []));

export const listShares = ({ shares }: LoadResult, ...names: string[]): number[] =>
  shares.flatMap(({ name, share }) => (names.includes(name) ? share : []));
