/**
 * The tasks of `bench elastic`, and the script of its simulated model. The model counts all rounds,
 * so no figure relies on the cluster's own word.
 */
import { setTimeout as pause } from "node:timers/promises";
import type { TestCluster } from "@triad/testkit";
import type { ChatRequest, ScriptedReply } from "../agents/simulated-model.ts";

export interface Job {
  readonly id: number;
  readonly thinkMs: number;
  /** The model answers in this round at the latest. */
  rounds: number;
  /** The latest round that the model was asked for, from 1. */
  asked: number;
  isAnswered: boolean;
  task: string;
}

const PLACE = /job (\d+) page (\d+)(?: worker (\d+))?/;
const SUBMITS_AT_ONCE = 16;

export class Jobs {
  /** Rounds whose first request has come, and requests for a round that had one before. */
  rounds = 0;
  repeated = 0;
  /** Gets each round, with the process that ran the tool before it. */
  onRound: (job: Job, worker: number) => void = () => undefined;
  private readonly all: Job[] = [];

  /** The model's script. A request without a page in its last message asks for a summary. */
  readonly script = async ({ messages }: ChatRequest): Promise<ScriptedReply> => {
    const last = messages.at(-1);
    const isRound = last?.role === "tool" || messages.length <= 2;
    const [, id, page, worker] = (isRound ? PLACE.exec(JSON.stringify(last?.content)) : null) ?? [];
    const job = this.all[Number(id)];
    if (job === undefined) return { text: "The agent has read many pages." };
    const round = Number(page) + 1;
    if (round <= job.asked) this.repeated++;
    else {
      job.asked = round;
      this.rounds++;
      this.onRound(job, Number(worker));
    }
    // Real rounds don't end in step with each other.
    if (job.thinkMs > 0) await pause(job.thinkMs * (0.5 + Math.random()));
    job.isAnswered = round >= job.rounds;
    return job.isAnswered
      ? { text: "Done." }
      : { text: "", call: { id: `c${round}`, name: "read", input: { job: job.id, page: round } } };
  };

  get open(): readonly Job[] {
    return this.all.filter(({ isAnswered }) => !isAnswered);
  }

  async submit(
    cluster: TestCluster,
    count: number,
    rounds: number,
    thinkMs: number,
  ): Promise<readonly Job[]> {
    const jobs = Array.from({ length: count }, (_, n): Job => {
      return { id: this.all.length + n, thinkMs, rounds, asked: 0, isAnswered: false, task: "" };
    });
    for (const job of jobs) this.all.push(job);
    await inTurns(jobs, async (job) => {
      job.task = (
        await cluster.submit({
          input: `Read job ${job.id} page 0.`,
          conversation: conversationOf(job),
        })
      ).task;
    });
    return jobs;
  }

  /** Lets all open tasks end with their next round. Returns how many of them did not complete. */
  async finish(cluster: TestCluster): Promise<number> {
    const { open } = this;
    let lost = 0;
    for (const job of open) job.rounds = 0;
    await inTurns(open, async ({ task }) => {
      if ((await cluster.outcome(task, 600_000)).status !== "completed") lost++;
    });
    return lost;
  }
}

export const conversationOf = ({ id }: Job): string => `job-${id}`;

async function inTurns(jobs: readonly Job[], work: (job: Job) => Promise<void>): Promise<void> {
  const left = jobs.values();
  await Promise.all(
    Array.from({ length: SUBMITS_AT_ONCE }, async () => {
      for (const job of left) await work(job);
    }),
  );
}
