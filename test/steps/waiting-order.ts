/** One task whose code is deployed anew while it waits, and a log of what its calls have done. */
import type { EffectOptions, StepResult, Turn } from "../../packages/agent-worker/src/index.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

/** A part of a step. If it returns the result of a step, the step ends with that. */
export type Part = (turn: Turn, order: WaitingOrder) => Promise<unknown>;

const TASK = "t";
const STOP = /^The code no longer fits this task: (.*?)\. Nothing is undone\./s;

const isResult = (value: unknown): value is StepResult =>
  ["finish", "handoff"].includes(Object(value).kind);

export class WaitingOrder {
  /** The writes and undos that have run. */
  readonly done: string[] = [];
  readonly cluster: SmallCluster;
  private readonly keys = new Set<string>();
  private readonly versions: Part[] = [];
  private version = 0;

  constructor() {
    const step = async (turn: Turn): Promise<StepResult> => {
      if (turn.agent === "helper") {
        await turn.effect("help", {}, (key) => this.perform(key, [turn.input]));
        return turn.finish({ output: "helped" });
      }
      const result = await this.versions[this.version]!(turn, this);
      return isResult(result) ? result : turn.finish({ output: "done" });
    };
    this.cluster = new SmallCluster(teamOf(["seller", "helper"], step));
    this.cluster.versionOf = () => String(this.version).padStart(4, "0");
  }

  /** The task's status, or the reason of its stop. */
  get state(): string {
    return STOP.exec(this.stop?.text ?? "")?.[1] ?? this.cluster.task(TASK).status;
  }

  get stop(): ReturnType<SmallCluster["questions"]>[number] | undefined {
    return this.cluster.questions().find(({ text }) => STOP.test(text));
  }

  /** Like a service, it ignores a call whose idempotency key it knows. */
  perform(key: string, work: readonly string[]): string {
    if (!this.keys.has(key)) this.done.push(...work);
    this.keys.add(key);
    return key;
  }

  /** Runs the first version until the task waits. */
  async begin(...parts: readonly Part[]): Promise<this> {
    this.versions.push(inOrder(...parts));
    this.cluster.open(TASK, "order 7");
    await this.cluster.rest();
    return this;
  }

  deploy(...parts: readonly Part[]): void {
    this.version = this.versions.push(inOrder(...parts)) - 1;
  }

  /** Deploys the latest code again, as another version. */
  redeploy(): void {
    this.deploy(this.versions[this.version]!);
  }

  rollBack(): void {
    this.version = 0;
  }

  async signal(name = "packed"): Promise<string> {
    this.cluster.signal(name);
    await this.cluster.rest();
    return this.state;
  }

  /** Answers the stop, or else the open question. */
  async answer(answer: string): Promise<string> {
    this.cluster.answer(this.stop ?? this.cluster.questions()[0]!, JSON.stringify(answer));
    await this.cluster.rest();
    return this.state;
  }

  /** Lets time pass until the task has ended or needs somebody. */
  async settle(): Promise<string> {
    await this.cluster.settle(TASK);
    return this.state;
  }

  cancel(): Promise<string> {
    this.cluster.apply({ type: "EndTask", task: TASK, status: "cancelled", assign: [] });
    return this.settle();
  }
}

export const inOrder =
  (...parts: readonly Part[]): Part =>
  async (turn, order) => {
    for (const part of parts) {
      const result = await part(turn, order);
      if (isResult(result)) return result;
    }
    return undefined;
  };

export const inParallel =
  (...parts: readonly Part[]): Part =>
  (turn, order) =>
    Promise.all(parts.map((part) => part(turn, order)));

interface WriteOptions extends EffectOptions {
  readonly input?: unknown;
  /** What it adds to the log. Default: its name. */
  readonly does?: readonly string[];
}

export const write =
  (name: string, { input = { name }, does = [name], ...options }: WriteOptions = {}): Part =>
  (turn, order) =>
    turn.effect(name, input, (key) => order.perform(key, does), {
      undo: (_, key) => order.perform(key, [`undo ${name}`]),
      ...options,
    });

export const read =
  (name: string): Part =>
  (turn) =>
    turn.effect(name, {}, () => name, { readOnly: true });

export const waitFor =
  (name = "packed"): Part =>
  (turn) =>
    turn.waitFor(name);

export const ask =
  (question: string): Part =>
  (turn) =>
    turn.ask(question);

export const callHelper =
  (input: string): Part =>
  (turn) =>
    turn.call("helper", { input });

export const finish: Part = async (turn) => turn.finish({ output: "early" });

export const ifPatched =
  (name: string, newer: Part, older: Part = inOrder()): Part =>
  (turn, order) =>
    (turn.patched(name) ? newer : older)(turn, order);
