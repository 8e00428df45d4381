/**
 * Runs `triad dev` with the benchmark's team: one process and one disk, like the products it is
 * compared with. Every step is on disk before the next one begins.
 */
import { spawn } from "node:child_process";
import { join } from "node:path";
import { Load } from "../shared/load.ts";
import { measureHandOff } from "./hand-off.ts";
import type { Amounts } from "./options.ts";
import type { Peer } from "./peer.ts";
import { measureThroughput } from "./throughput.ts";

const ROOT = join(import.meta.dirname, "..", "..");
const READY_MS_MAX = 60_000;

export async function measureOneProcess(
  folder: string,
  widths: readonly number[],
  amounts: Amounts,
): Promise<Peer> {
  const args = [
    "dev",
    join(ROOT, "bench", "shared", "noop-team.ts"),
    "--data-dir",
    join(folder, "one-process"),
  ];
  const child = spawn(
    process.execPath,
    [join(ROOT, "packages", "cli", "src", "main.ts"), ...args],
    {
      stdio: ["ignore", "pipe", "ignore"],
    },
  );
  const ended = new Promise<void>((resolve) => child.once("close", () => resolve()));
  try {
    const url = await urlOf(child.stdout);
    child.stdout.resume(); // discard the line that it prints for each task
    using load = new Load([url]);
    const { p50Ms, p99Ms, hop200OverHop2 } = await measureHandOff(
      load,
      amounts.peerChains,
      () => undefined,
    );
    const stepsPerSecond: Record<string, number> = {};
    const windows = {
      ...amounts,
      repetitions: 1,
      warmMs: amounts.peerWindowMs,
      windowMs: amounts.peerWindowMs,
    };
    for (const width of widths)
      stepsPerSecond[width] = (
        await measureThroughput(load, url, [{ name: "triad", pid: child.pid ?? 0 }], width, windows)
      ).stepsPerSecond;
    return {
      name: "Triad, triad dev (one process, one disk)",
      stepsPerSecond,
      hopP50Ms: p50Ms,
      hopP99Ms: p99Ms,
      hop200OverHop2,
    };
  } finally {
    child.kill("SIGTERM");
    await ended;
  }
}

export function urlOf(
  output: NodeJS.ReadableStream,
  withinMs: number = READY_MS_MAX,
): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = "";
    const late = setTimeout(
      () => reject(new Error(`triad dev was not ready within ${withinMs} ms`)),
      withinMs,
    );
    const read = (piece: Buffer): void => {
      text += piece.toString("utf8");
      const url = /http:\S+/.exec(text)?.[0];
      if (url === undefined) return;
      clearTimeout(late);
      output.off("data", read);
      resolve(url);
    };
    output.on("data", read);
    output.once("end", () => reject(new Error("triad dev ended before it was ready")));
  });
}
