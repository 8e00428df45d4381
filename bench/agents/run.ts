/**
 * Runs the trials of `bench agents`. A shared machine changes its speed, so the systems of a part
 * take turns.
 */
import { cpSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describeMachine, type Machine } from "../shared/machine.ts";
import { cacheOf, canBeOffline, installPeers } from "../shared/peer-packages.ts";
import { findPostgres } from "./dbos-system.ts";
import { launch } from "./launch.ts";
import type { AgentsOptions } from "./options.ts";
import type { Figures, Trial } from "./trial.ts";

/** The trials of one system with one part and size. */
export interface Series extends Trial {
  readonly figures: Figures[];
  /** Why a trial had no result. The series ends there. */
  failure?: string | undefined;
}

export interface AgentsResults {
  readonly command: string;
  readonly machine: Machine;
  readonly series: readonly Series[];
  readonly wallSeconds: number;
}

const CACHE = cacheOf("triad-bench-agents-peers");
/** What the programs of the installed peers import, below `bench`. */
const PEER_FILES = ["agents/peers", "agents/workload.ts", "peers/node-sqlite.mjs"] as const;

const needsPackages = ({ system }: Trial): boolean =>
  system === "restate" || system === "langgraph" || system === "dbos";

/**
 * Puts the peers' programs beside their packages, in `folder`: Node runs no TypeScript below
 * node_modules. Returns the reason if that fails.
 */
async function preparePeers(folder: string, signal: AbortSignal): Promise<string | undefined> {
  try {
    await installPeers(join(import.meta.dirname, "peers"), CACHE, signal);
  } catch (error) {
    signal.throwIfAborted();
    return `can't be installed: ${error instanceof Error ? error.message : String(error)}`;
  }
  for (const file of PEER_FILES)
    cpSync(join(import.meta.dirname, "..", file), join(folder, file), { recursive: true });
  cpSync(join(CACHE, "package.json"), join(folder, "package.json"));
  symlinkSync(join(CACHE, "node_modules"), join(folder, "node_modules"));
  return undefined;
}

function obstacleOf({ part, system }: Trial): string | undefined {
  if (system === "dbos" && findPostgres() === undefined)
    return "needs the PostgreSQL server, with its pg_config on the PATH";
  if (system !== "restate") return undefined;
  if (part === "chat" || part === "answers" || part === "waits") return "does not stream";
  return canBeOffline()
    ? undefined
    : "can't create a network namespace, which keeps Restate's server offline";
}

export async function runAgents(
  options: AgentsOptions,
  command: string,
  signal: AbortSignal,
  say: (text: string) => void,
): Promise<AgentsResults> {
  const [machine, startedMs] = [describeMachine(), performance.now()];
  const series = options.trials.map((trial): Series & { readonly repeats: number } => ({
    ...trial,
    figures: [],
    failure: obstacleOf(trial),
  }));
  const peers = mkdtempSync(join(tmpdir(), "triad bench peers "));
  try {
    const installed = series.filter((one) => needsPackages(one) && one.failure === undefined);
    if (installed.length > 0) {
      say("installing the peers");
      const failure = await preparePeers(peers, signal);
      for (const one of installed) one.failure = failure;
    }
    for (const ofPart of Map.groupBy(series, ({ part }) => part).values()) {
      for (let repeat = 1; ofPart.some(({ repeats }) => repeat <= repeats); repeat++) {
        for (const one of ofPart.filter(({ failure }) => failure === undefined)) {
          const { part, system, size, rounds, warm, tokenMs, limitSeconds, repeats } = one;
          const sayOfTrial = (text: string): void =>
            say(`${part}, ${system}, ${repeat} of ${repeats}: ${text}`);
          const project = one.isPrevious ? options.previous : options.project;
          const outcome = await launch(
            { part, system, size, rounds, warm, tokenMs, limitSeconds },
            { ...options, project, peers, signal, say: sayOfTrial },
          );
          if ("figures" in outcome) one.figures.push(outcome.figures);
          else {
            one.failure = outcome.failure;
            sayOfTrial(outcome.failure);
          }
        }
      }
    }
  } finally {
    rmSync(peers, { recursive: true, force: true });
  }
  return {
    command,
    machine,
    series,
    wallSeconds: Math.round((performance.now() - startedMs) / 1_000),
  };
}
