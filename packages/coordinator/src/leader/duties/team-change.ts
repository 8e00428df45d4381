/**
 * Handles a worker that registers a team with another name than the cluster's current team.
 *
 * Such a team is rejected while workers of the current team are up. After a crash of the whole
 * cluster, those workers are dead, but the state shows them as up until the leader declares them
 * lost. The rejection is then only transient.
 */
import type { Command, CommandResult } from "@triad/protocol";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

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

/** A task fails if the team no longer has its agent, so the operator must hear of the change. */
export function describeReplacedTeam(name: string, unfinishedTasks: number): string {
  const tasks = unfinishedTasks === 1 ? "1 unfinished task" : `${unfinishedTasks} unfinished tasks`;
  return `this team replaces the team "${name}", which had ${tasks}. Those whose agents are not in this team fail. To keep teams apart, give each its own --data-dir`;
}
