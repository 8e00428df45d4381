/**
 * Plays one random conversation with agents that have instructions, with faults, and checks what
 * came out.
 */
import { type ModelAnswer, TriadError } from "@triad/protocol";
import type { Model, ModelRequest } from "../../packages/agent-worker/src/model.ts";
import { fakeModel } from "../../packages/agent-worker/test/support/models.ts";
import { Outside } from "./outside.ts";
import {
  answerOf,
  type Job,
  jobsOf,
  lastWordOn,
  linesOf,
  partOf,
  refusalOf,
  teamOf,
  UNDONE,
} from "./random-jobs.ts";
import { oneOf, type Random, randomOf } from "./random-program.ts";
import { drawCache, SmallCluster } from "./small-cluster.ts";

const CHAT = "chat";
const MESSAGES = 3;
const RETRIES_MAX = 4;

/** Returns what went wrong. */
export function playedRounds(seed: number): Promise<readonly string[]> {
  return new Play(seed).run();
}

class Play {
  private readonly random: Random;
  private readonly outside = new Outside();
  private readonly jobs: readonly (readonly Job[])[];
  private readonly cluster: SmallCluster;
  private readonly problems: string[] = [];
  private readonly tasks: string[] = [];
  /** The keys of the model calls that were answered. */
  private readonly paid = new Set<string | undefined>();
  /** The chances of each fault. */
  private readonly faults: Record<"loss" | "cancel" | "outage", number>;
  private readonly losesWorkers: boolean;
  private retries = 0;

  constructor(seed: number) {
    const random = randomOf(seed);
    this.random = random;
    this.jobs = Array.from({ length: MESSAGES }, (_, message) => jobsOf(random, message));
    this.faults = {
      loss: oneOf(random, [0, 0.05]),
      cancel: oneOf(random, [0, 0.03]),
      outage: oneOf(random, [0, 0.3]),
    };
    this.losesWorkers = this.faults.loss > 0;
    this.cluster = new SmallCluster(
      teamOf(this.jobs, this.outside),
      async (agent) => this.modelOf(agent),
      drawCache(seed),
    );
    this.cluster.onCommand = () => this.disturb();
  }

  async run(): Promise<readonly string[]> {
    const { cluster, outside, problems } = this;
    do if (!(await this.allEnded())) return ["it hangs"];
    while (this.retry() || this.say());
    // A last message without faults makes the model do whatever the history does not show as done.
    Object.assign(this.faults, { loss: 0, cancel: 0, outage: 0 });
    this.retries = RETRIES_MAX;
    const last = cluster.say(CHAT, "Is that all?", { maxTransitions: 64 });
    this.tasks.push(last);
    if (!(await this.allEnded())) return ["it hangs without faults"];
    const { status, error } = cluster.task(last);
    if (status !== "completed") return [`it fails without faults: ${error?.message}`];
    const isMissing = (label: string): boolean => !outside.done.includes(label);
    problems.push(...outside.repeated.map((label) => `paid twice: ${label}`));
    problems.push(
      ...Object.keys(cluster.facts(CHAT)).flatMap((label) =>
        isMissing(label) ? `a fact claims ${label}` : [],
      ),
    );
    return problems;
  }

  private async allEnded(): Promise<boolean> {
    for (let open = this.open()[0]; open !== undefined; open = this.open()[0])
      if (
        !(await this.cluster.settle(
          open,
          () => (this.random() < 0.3 && this.say()) || this.answer(),
        ))
      )
        return false;
    return true;
  }

  private open(): readonly string[] {
    return this.tasks.filter((id) => this.cluster.task(id).phase !== "ended");
  }

  private disturb(): void {
    const { cluster, random, faults } = this;
    if (random() < faults.loss) cluster.lose();
    if (random() < faults.cancel && this.open().length > 0)
      cluster.apply({
        type: "EndTask",
        task: oneOf(random, this.open()),
        status: "cancelled",
        assign: [],
      });
    if (random() < 0.1) this.answer();
    if (random() < 0.04) this.say();
    if (random() < 0.02) this.retry();
  }

  private say(): boolean {
    if (this.tasks.length >= MESSAGES) return false;
    const whenBusy = oneOf(this.random, ["steer", "steer", "queue", "interrupt"] as const);
    this.tasks.push(
      this.cluster.say(CHAT, `This is message ${this.tasks.length}.`, {
        whenBusy,
        maxTransitions: 64,
      }),
    );
    return true;
  }

  private answer(): boolean {
    const { cluster, random } = this;
    const questions = cluster.questions();
    if (questions.length === 0) return false;
    const question = oneOf(random, questions);
    const [, n] = /\(effect (\d+)\) could not be undone/.exec(question.text) ?? [];
    if (n !== undefined) {
      const effect = cluster.state.effect(question.task, question.step, 0, Number(n));
      this.outside.undoesByHand(effect?.input);
      cluster.answer(question, "null");
      return true;
    }
    if (!question.text.startsWith("May the tool"))
      this.problems.push(`a person is asked: ${question.text}`);
    cluster.answer(question, random() < 0.8 ? '"yes"' : '"no"');
    return true;
  }

  private retry(): boolean {
    const failed = this.tasks.filter((id) => this.cluster.task(id).status === "failed");
    if (failed.length === 0 || this.retries >= RETRIES_MAX || this.random() < 0.3) return false;
    this.cluster.apply({
      type: "RetryTask",
      task: oneOf(this.random, failed),
      request: `retry ${++this.retries}`,
      assign: [],
    });
    return true;
  }

  /** The last thing that a request says about each job must be true. */
  private compareWithLedger(agent: string, request: ModelRequest): void {
    const lines = linesOf(request);
    for (const job of this.jobs.flat()) {
      // A called agent is not shown the calls of its caller.
      const label = agent === "clerk" ? partOf(job.label) : job.label;
      const word = lastWordOn(label, lines) ?? "";
      const isPaid = this.outside.ledger.has(label);
      // After a real undo, a parallel call of the clerk may pay anew. This one is not shown that.
      const isOfOtherCall = agent === "clerk" && request.prompt !== job.label;
      const isPaidAnew = isOfOtherCall && this.outside.undone.has(label);
      if (word.includes(UNDONE) ? isPaid && !isPaidAnew : word.includes('"paid') && !isPaid)
        this.problems.push(
          `${label} is ${isPaid ? "paid" : "not paid"}, but a model reads: ${word}`,
        );
    }
  }

  private modelOf(agent: string): Model {
    const generate = async (request: ModelRequest): Promise<ModelAnswer> => {
      const refusal = refusalOf(request);
      if (refusal !== undefined)
        this.problems.push(`a provider would refuse a request: ${refusal}`);
      this.compareWithLedger(agent, request);
      if (this.random() < this.faults.outage)
        throw new TriadError("TRIAD_MODEL_FAILED", "the model is down", { retryable: true });
      if (this.paid.has(request.idempotencyKey) && !this.losesWorkers)
        this.problems.push("a model call was paid twice");
      this.paid.add(request.idempotencyKey);
      return answerOf(agent, request, this.jobs);
    };
    return fakeModel("simulated", generate);
  }
}
