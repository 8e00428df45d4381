/** One run of a program in one place: its task, its simulated shop, and the people around it. */
import { setTimeout as pause } from "node:timers/promises";
import type { OpenQuestion, TaskListView, TriadClient } from "@triad/client";
import { eventually } from "@triad/testkit";

type TaskRow = TaskListView["tasks"][number];

interface Lists {
  readonly tasks: readonly TaskRow[];
  readonly questions: readonly OpenQuestion[];
}

/** Reads the tasks and the questions once for all cells that ask at about the same time. */
export class Observer {
  readonly client: TriadClient;
  private next: Promise<Lists> | undefined;

  constructor(client: TriadClient) {
    this.client = client;
  }

  /** The lists are never older than this call. */
  read(): Promise<Lists> {
    this.next ??= pause(200).then(async () => {
      this.next = undefined;
      const { tasks } = await this.client.tasks({ limit: 200 });
      const { questions } = await this.client.questions({ limit: 200 });
      return { tasks, questions };
    });
    return this.next;
  }
}

export class Cell {
  readonly id: string;
  readonly place: string;
  /** By a path of the shop: the status of its nth request. Default: 200. */
  readonly statuses: Record<string, (n: number) => number> = {};
  /** The shop's `price` rises with each request until it reaches this. */
  priceMax: number = Number.POSITIVE_INFINITY;
  questions: readonly OpenQuestion[] = [];
  private tasks: readonly TaskRow[] = [];
  private readonly requests: { path: string; body: string; key: unknown }[] = [];
  private readonly released = Promise.withResolvers<void>();
  private readonly observer: Observer;

  constructor(id: string, place: string, observer: Observer) {
    this.id = id;
    this.place = place;
    this.observer = observer;
  }

  get isChat(): boolean {
    return this.place.startsWith("chat");
  }

  get task(): TaskRow | undefined {
    return this.tasks.find(({ calledBy }) => calledBy === undefined);
  }

  get hasEnded(): boolean {
    return this.tasks.length > 0 && this.tasks.every(({ endedAt }) => endedAt !== undefined);
  }

  /** The task's answer or error. The simulated model answers with its tool's result or error. */
  async readResult(): Promise<string> {
    const { output, error } = await this.observer.client.task(this.task?.task ?? "");
    return error ? `${error.code} ${error.message}` : (output ?? "");
  }

  /** The bodies that the shop has accepted. It accepts each idempotency key once. */
  listWrites(path: string): readonly unknown[] {
    const writes = this.requests.filter((one) => one.path === path);
    return [...new Map(writes.map(({ key, body }, i) => [key ?? i, JSON.parse(body)])).values()];
  }

  async serve(path: string, body: string, key: unknown): Promise<readonly [number, string]> {
    this.requests.push({ path, body, key });
    const n = this.requests.filter((one) => one.path === path).length;
    if (path === "wait") await this.released.promise;
    return [this.statuses[path]?.(n) ?? 200, `${100 * Math.min(n, this.priceMax)}`];
  }

  async submit(): Promise<void> {
    const { id, place, observer } = this;
    if (this.isChat) {
      const messages = [{ id: "1", role: "user", parts: [{ type: "text", text: id }] }];
      return (await observer.client.runChat({ id, agent: place, user: id, messages })).cancel();
    }
    const strategy = { kind: "ensemble", agents: 2, aggregate: "best" } as const;
    const target = place === "member" ? { requires: { sell: 1 }, strategy } : { to: place };
    await observer.client.submit({ input: id, ...target });
  }

  async until(what: string, isReached: () => boolean): Promise<void> {
    const look = async (): Promise<boolean> => {
      const { tasks, questions } = await this.observer.read();
      this.tasks = tasks.filter(({ input }) => input === this.id);
      this.questions = questions.filter(({ input }) => input === this.id);
      return this.task !== undefined && isReached();
    };
    await eventually(`${this.id} ${what}`, look, { withinMs: 120_000 });
  }

  settle(): Promise<void> {
    return this.until("ends or asks", () => this.hasEnded || this.questions.length > 0);
  }

  /** In the place `retried`, the task has failed at this point. */
  reachWait(): Promise<void> {
    const isWaiting = (): boolean =>
      this.requests.some(({ path }) => path === "wait") ||
      this.tasks.some(({ awaitedSignals }) => awaitedSignals?.length);
    return this.until("waits", () => this.hasEnded || isWaiting());
  }

  async endWait(): Promise<void> {
    this.released.resolve();
    await this.observer.client.signal(this.id, {});
    if (this.place === "retried") await this.observer.client.retry(this.task?.task ?? "");
    await this.settle();
  }

  /** Answers the open question, and returns its text. */
  async answer(value: string): Promise<string> {
    const [{ task, waiting }] = this.questions as [OpenQuestion];
    await this.observer.client.answer(task, value, waiting);
    await this.settle();
    return waiting.question ?? "";
  }

  async cancel(): Promise<void> {
    if (this.isChat) await this.observer.client.chats.stop(this.id, { user: this.id });
    else if (!this.hasEnded) await this.observer.client.cancel(this.task?.task ?? "");
  }
}
