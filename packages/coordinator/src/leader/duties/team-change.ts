/**
 * Handles a worker that registers a team with another name than the cluster's current team.
 *
 * Such a team is rejected while workers of the current team are up. After a crash of the whole
 * cluster, those workers are dead, but the state shows them as up until the leader declares them
 * lost. The rejection is then only transient.
 *
 * It is also rejected while tasks of the current team are unfinished, because they would fail. The
 * leader checks this instead of the rules, so that it also protects data at an older feature level.
 */
import { type Command, type CommandResult, plural, type RegisterTeam } from "@triad/protocol";
import type { Sha256 } from "../../ports.ts";
import { readStagedTeam } from "../../rules/state/store/staging.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { Transaction } from "../../rules/state/store/transaction.ts";
import { hashManifest } from "../../rules/state/team/registry.ts";
import { findManifestByDigest } from "../../rules/state/team/versions.ts";

export interface TeamChangePorts {
  readonly state: StateReader;
  /** Whether the worker has sent a heartbeat lately. */
  readonly isAlive: (worker: string) => boolean;
  /** Proposes a command without waiting for its result. */
  readonly send: (command: Command) => void;
}

/** Marks the rejection as transient if no worker of the current team is known to be alive. */
export function reviewTeamRefusal(
  { state, isAlive, send }: TeamChangePorts,
  sender: string,
  refusal: CommandResult,
): CommandResult {
  const workers = state.workers().filter((worker) => worker.state !== "down");
  if (workers.some(({ id }) => isAlive(id))) return refusal;

  // The sender's registration would replace its predecessor at once, so there is no need to wait.
  const predecessor = workers.find(({ id }) => id === sender);
  if (predecessor !== undefined) {
    send({ type: "WorkerLost", worker: sender, token: predecessor.token, reason: "silent" });
  }
  return { ...refusal, details: { isTransient: true } };
}

/**
 * Returns the rejection if the command would replace a team that has unfinished tasks. A team that
 * differs only in its name can continue them, and is accepted.
 */
export function protectUnfinishedTasks(
  state: StateReader,
  { manifest: sent, digest }: RegisterTeam,
  unfinishedTasks: number,
  sha256: Sha256,
): CommandResult | undefined {
  const current = state.team();
  if (unfinishedTasks === 0 || current === undefined || current.digest === digest) return undefined;

  const tx = new Transaction(state);
  const stored = sent === undefined ? findManifestByDigest(tx, digest) : undefined;
  const manifest = sent ?? stored ?? readStagedTeam({ tx }, digest);
  if (manifest === undefined || manifest.name === current.name) return undefined;
  // A stored manifest lacks fields that the digest covers, so it is compared with a stored one.
  const storedCurrent = stored && findManifestByDigest(tx, current.digest);
  const currentHash = storedCurrent ? hashManifest(storedCurrent, sha256) : current.digest;
  if (hashManifest({ ...manifest, name: current.name }, sha256) === currentHash) return undefined;

  const message =
    `the stored data belongs to the team "${current.name}", which has ${plural(unfinishedTasks, "unfinished task")}, and this is the team "${manifest.name}". ` +
    `Give this team its own --data-dir. Or start "${current.name}" again, and let its tasks finish or cancel them with \`triad tasks cancel\``;
  return { outcome: "refused", code: "TRIAD_TEAM_HAS_TASKS", message };
}
