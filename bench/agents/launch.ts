/** Runs a trial within its time limit. Whatever happens, no process and no data of it remain. */
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { freePorts, killMarked, markedEnvironment } from "@triad/testkit";
import { OFFLINE } from "../shared/peer-packages.ts";
import { SYSTEM_PORTS } from "./system.ts";
import type { Figures, Trial, TrialLine, TrialOrder } from "./trial.ts";

export type Outcome = { readonly figures: Figures } | { readonly failure: string };

export interface Launch {
  readonly peers: string;
  readonly project?: string | undefined;
  readonly port?: number | undefined;
  readonly profile?: string | undefined;
  /** A file from which the results of tools are cut. */
  readonly texts?: string | undefined;
  readonly signal: AbortSignal;
  say(progress: string): void;
}

/** The system's ports, and one for the model. */
export const TRIAL_PORTS = SYSTEM_PORTS + 1;

export async function launch(
  trial: Trial,
  { peers, project, port, profile, texts, signal, say }: Launch,
): Promise<Outcome> {
  const firstPort = port ?? (await freePorts(TRIAL_PORTS));
  const folder = mkdtempSync(join(tmpdir(), "triad bench "));
  const order: TrialOrder = {
    ...trial,
    place: {
      folder,
      peers,
      project,
      port: firstPort,
      profile: profile && join(profile, `${trial.part}-${trial.system}`),
    },
  };
  // Restate would ask GitHub for its latest version, and no setting prevents that.
  const offline = trial.system === "restate" ? OFFLINE : [];
  const [command = "", ...args] = [
    ...offline,
    process.execPath,
    join(import.meta.dirname, "trial-process.ts"),
    JSON.stringify(order),
  ];
  const mark = randomUUID();
  // LangChain must send no traces, whatever the environment says.
  const env = markedEnvironment(mark, {
    BENCH_TEXTS: texts ?? "",
    LANGSMITH_TRACING: "false",
    LANGCHAIN_TRACING_V2: "false",
  });
  const child = spawn(command, args, { env, detached: true, stdio: ["pipe", "pipe", "inherit"] });
  const late = AbortSignal.timeout(trial.limitSeconds * 1_000);
  let outcome: Outcome | undefined;
  let progress = "starting";
  try {
    for await (const text of createInterface({
      input: child.stdout,
      signal: AbortSignal.any([signal, late]),
    })) {
      const line = JSON.parse(text) as TrialLine;
      if ("progress" in line) {
        progress = line.progress;
        say(progress);
      } else outcome = line;
    }
  } finally {
    await killMarked(mark);
    rmSync(folder, { recursive: true, force: true });
  }
  signal.throwIfAborted();
  return (
    outcome ?? {
      failure: `${late.aborted ? `no result within ${trial.limitSeconds} s` : "the trial's process ended"} (${progress})`,
    }
  );
}
