/**
 * What `testConversation` does not offer: deployments, crashes, an operator's decisions, and the
 * views of the HTTP API. No other file of the runner uses internals, which both versions must have.
 */
import type { Question, TaskRecord } from "@triad/coordinator/memory";
import type { EffectVerdict, StoredBody } from "@triad/protocol";
import type { TeamDefinition } from "triad";
import type { TestConversation } from "triad/testing";
import type { MemoryCluster } from "../../../packages/agent-worker/src/testing/memory-cluster.ts";
import { type ReadParts, Reads } from "../../../packages/coordinator/src/api/reads/reads.ts";
import { keys } from "../../../packages/coordinator/src/rules/state/records/keys.ts";
import type { Observe } from "../trace.ts";

export class Cluster {
  private readonly chat: TestConversation;
  private readonly memory: MemoryCluster;
  private readonly reads: Reads;

  constructor(chat: TestConversation) {
    this.chat = chat;
    this.memory = Reflect.get(chat, "cluster");
    const { leader } = this.memory;
    // The views of tasks need no other part of a coordinator.
    this.reads = new Reads({
      state: leader.state,
      replica: { index: Reflect.get(leader, "index"), onApplied: () => undefined },
      clock: { wallMs: () => leader.nowMs },
      readBody: async (body: StoredBody) => leader.textOf(body),
    } as unknown as ReadParts);
  }

  deploy(team: TeamDefinition): void {
    Reflect.set(Reflect.get(this.chat, "test"), "team", team);
  }

  crashWorker(): void {
    this.memory.lose();
  }

  findQuestion(): Question | undefined {
    return this.memory.leader.waiting().find(({ isSleep }) => !isSleep);
  }

  resolve(question: Question, verdict: EffectVerdict): void {
    this.memory.leader.resolve(question, verdict);
  }

  async observeTask(task: string, observe: Observe): Promise<void> {
    observe("inbox", "questions", await this.reads.questions({ limit: 50 }));
    observe("task", task, await this.reads.task(task));
  }

  /** Observes the steps and trees of all tasks, including those of subagents. */
  async observeHistory(observe: Observe): Promise<void> {
    const tasks = [...this.memory.leader.state.list(keys.task("")).values()] as TaskRecord[];
    for (const { id, steps, step, failedStep, parent } of tasks) {
      observe("task", id, await this.reads.task(id));
      for (let n = 1; n <= ((step ?? failedStep)?.n ?? steps); n++)
        observe("step", `${id} ${n}`, await this.reads.step(id, n));
      if (parent === undefined) observe("tree", id, await this.reads.tree(id));
    }
  }
}
