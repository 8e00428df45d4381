/** A cluster with the team of orders, and the operations that many of these tests need. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { TranscriptEvent } from "@triad/protocol";
import { type ClusterOptions, eventually, type TaskView, TestCluster } from "@triad/testkit";
import type { Order } from "../teams/orders.ts";

/** Enough for six processes on a busy machine. */
export const START_MS = 180_000;

export const teamFile = (name: string): string =>
  join(import.meta.dirname, "../teams", `${name}.ts`);

/** The fields of a task that the test kit does not read. */
export interface StepDetail {
  readonly n: number;
  readonly agent: string;
  readonly worker: string;
  readonly attempt: number;
  readonly output: string;
  readonly facts: Readonly<Record<string, unknown>>;
  readonly routing: {
    readonly score: number;
    readonly reason: string;
    readonly candidates: readonly unknown[];
  };
  readonly members?: readonly {
    readonly agent: string;
    readonly output: string | null;
    readonly outcome: string;
  }[];
}

export async function startOrders(options: ClusterOptions = {}): Promise<TestCluster> {
  const cluster = await TestCluster.start({ team: teamFile("orders"), ...options });
  try {
    await cluster.steady();
    return cluster;
  } catch (error) {
    await cluster[Symbol.asyncDispose]();
    throw error;
  }
}

export class Orders {
  readonly cluster: TestCluster;

  constructor(cluster: TestCluster) {
    this.cluster = cluster;
  }

  submit(
    skill: string,
    order: Order = {},
    extra: object = {},
  ): Promise<{ readonly task: string; readonly conversation: string }> {
    return this.cluster.submit({
      input: JSON.stringify(order),
      requires: { [skill]: 1 },
      ...extra,
    });
  }

  async run(skill: string, order: Order = {}, extra: object = {}): Promise<TaskView> {
    return this.cluster.outcome((await this.submit(skill, order, extra)).task);
  }

  async task(id: string): Promise<TaskView> {
    return (await this.cluster.ask("GET", `/v1/tasks/${id}`)).json as TaskView;
  }

  cancel(id: string): Promise<unknown> {
    return this.cluster.ask("DELETE", `/v1/tasks/${id}`);
  }

  conversation(id: string): Promise<ConversationAnswer> {
    return this.cluster
      .ask("GET", `/v1/conversations/${id}?verify=true`)
      .then(({ json }) => json as ConversationAnswer);
  }

  /** The log of one of the cluster's processes: `c1`, `w2`. */
  log(name: string): string {
    return readFileSync(join(this.cluster.dataDir, "logs", `${name}.log`), "utf8");
  }

  /** The HTTP address of a coordinator. */
  async addressOf(id: string): Promise<string> {
    const found = (await this.cluster.view()).coordinators.find(
      (coordinator) => coordinator.id === id,
    );
    if (found === undefined) throw new Error(`no coordinator ${id}`);
    return found.http;
  }

  /** The leader, once all coordinators agree on one. */
  async leader(): Promise<{ readonly id: string; readonly http: string; readonly pid: number }> {
    const view = await this.cluster.steady();
    const leader = view.coordinators.find(({ id }) => id === view.leader);
    if (leader === undefined) throw new Error("the leader is no coordinator");
    return leader;
  }

  /** The only worker that runs a step. */
  busyWorker(): Promise<WorkerAnswer> {
    return eventually(
      "exactly one worker has a step in flight",
      async (): Promise<WorkerAnswer | undefined> => {
        const busy = (await this.workers()).filter(
          ({ inFlight, state }) => inFlight > 0 && state !== "down",
        );
        return busy.length === 1 ? busy[0] : undefined;
      },
    );
  }

  async workers(): Promise<readonly WorkerAnswer[]> {
    return ((await this.cluster.view()) as unknown as { readonly workers: readonly WorkerAnswer[] })
      .workers;
  }
}

export interface WorkerAnswer {
  readonly id: string;
  readonly pid: number;
  readonly state: string;
  readonly inFlight: number;
  readonly http: string;
}

export interface ConversationAnswer {
  readonly conversation: string;
  readonly root: string;
  readonly verified?: boolean;
  readonly facts: Readonly<Record<string, unknown>>;
  readonly events: readonly TranscriptEvent[];
  readonly tasks: readonly { readonly task: string; readonly status: string }[];
}

export const stepsOf = (task: TaskView): readonly StepDetail[] =>
  (task.steps ?? []) as unknown as readonly StepDetail[];
