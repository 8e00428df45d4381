/** A team whose `desk` starts tasks of `worker` in the background, on the cluster in memory. */
import type { TaskRecord } from "@triad/coordinator/memory";
import { defineAgent, defineTeam, type StepResult, type TeamDefinition, type Turn } from "triad";
import { SmallCluster } from "./small-cluster.ts";

type Code = (turn: Turn) => unknown;

const isReport = (turn: Turn): boolean =>
  turn.transcript.findLast(({ type }) => type === "opened")?.by === "[triad]";

const toStep =
  (code: Code) =>
  async (turn: Turn): Promise<StepResult> =>
    turn.finish({ output: String((await code(turn)) ?? "done") });

/** `desk` gets the user's messages, and answers a report with "noted". */
export function defineDeskTeam(
  desk: Code,
  worker: Code = ({ input }) => `result of ${input}`,
  more: { readonly agents?: readonly object[] } & Record<string, unknown> = {},
): TeamDefinition {
  const retry = { attempts: 3 };
  const answer: Code = (turn) => (isReport(turn) ? "noted" : desk(turn));
  const agents = [
    defineAgent({ name: "desk", retry, step: toStep(answer) }),
    defineAgent({ name: "worker", retry, internal: true, step: toStep(worker) }),
    ...(more.agents ?? []),
  ];
  return defineTeam({ name: "desk", ...more, agents } as never);
}

/** Opens the task "owner" in the conversation "chat". */
export function openDesk(...team: Parameters<typeof defineDeskTeam>): SmallCluster {
  const cluster = new SmallCluster(defineDeskTeam(...team));
  cluster.open("owner", "go", { conversation: "chat", user: "ada" });
  return cluster;
}

/** The oldest first. */
export function listTasks({ state }: SmallCluster, kind?: "started" | "report"): TaskRecord[] {
  const tasks = [...state.list("task/").values()] as TaskRecord[];
  return tasks
    .filter(({ background }) => kind === undefined || background?.kind === kind)
    .sort((a, b) => a.openedAt - b.openedAt || a.place - b.place);
}

/** Runs until nothing can happen any more without a person. */
export async function runAll(cluster: SmallCluster): Promise<void> {
  do await cluster.rest();
  while (cluster.passTime());
}
