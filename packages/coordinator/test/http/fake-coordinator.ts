/**
 * The reads and commands of a coordinator in memory. Tests see what HTTP asks of it, and control
 * its answers: when tasks end, which events a stream contains, and which methods fail.
 */

import {
  type AcceptedTask,
  type AgentList,
  type AgentVariantsView,
  type AgentView,
  type ChangedTask,
  type ClusterView,
  type ConversationView,
  type ExplainView,
  type HistoryEntry,
  type Json,
  type QuestionList,
  type ScheduleView,
  type SignalList,
  type SignalReceipt,
  type TaskChange,
  type TaskListView,
  type TaskView,
  type TimelineView,
  TriadError,
  type UsageReport,
  type VersionView,
} from "@triad/protocol";
import { ActorReads } from "../../src/api/reads/actors.ts";
import type {
  AgentQuery,
  ExplainRequest,
  QuestionQuery,
  TaskListQuery,
} from "../../src/api/reads/api.ts";
import type { PaperMeasures } from "../../src/api/reads/paper-measures.ts";
import type { ReadApi } from "../../src/api/reads/reads.ts";
import type {
  AskedEffect,
  PersonAnswer,
  ScheduleRequest,
  SubmitRequest,
} from "../../src/api/requests/api.ts";
import type { CommandApi } from "../../src/api/requests/commands.ts";
import type { TaskStreamEvent } from "../../src/api/views/tasks/task-event-view.ts";
import { NO_SUMS } from "../../src/rules/state/accounts/usage-sums.ts";
import { ready } from "../state/memory-state.ts";

const PARTS = { time: -0.1, cost: 0, affinity: 0.2, quality: 0.8, incumbent: 0 };
const AT = "2026-01-02T03:04:05.000Z";

/** The events of one reader: pushed by the test, read by the server. */
export class EventFeed implements AsyncIterable<TaskStreamEvent> {
  readonly afterId: number;
  readonly signal: AbortSignal;
  /** How many events the server has asked for. */
  pulled = 0;
  returned = false;
  readonly #queue: (TaskStreamEvent | { readonly error: Error } | "end")[] = [];
  #wake: (() => void) | undefined;

  constructor(afterId: number, signal: AbortSignal) {
    this.afterId = afterId;
    this.signal = signal;
    signal.addEventListener("abort", () => this.#wake?.(), { once: true });
  }

  push(...events: readonly TaskStreamEvent[]): void {
    this.#queue.push(...events);
    this.#wake?.();
  }

  end(): void {
    this.#queue.push("end");
    this.#wake?.();
  }

  fail(error: Error): void {
    this.#queue.push({ error });
    this.#wake?.();
  }

  async *[Symbol.asyncIterator](): AsyncIterator<TaskStreamEvent> {
    try {
      while (!this.signal.aborted) {
        this.pulled++;
        const next = this.#queue.shift() ?? (await this.#more());
        if (next === "end" || next === undefined) return;
        if ("error" in next) throw next.error;
        yield next;
      }
    } finally {
      this.returned = true;
    }
  }

  async #more(): Promise<TaskStreamEvent | { readonly error: Error } | "end" | undefined> {
    if (!this.signal.aborted) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    return this.#queue.shift();
  }
}

export class FakeCoordinator implements ReadApi, CommandApi {
  readonly calls: { readonly method: string; readonly arguments: readonly unknown[] }[] = [];
  readonly known = new Map<string, TaskView>();
  readonly keys = new Map<string, { readonly body: string; readonly accepted: AcceptedTask }>();
  readonly feeds: EventFeed[] = [];
  readonly waiters: {
    readonly id: string;
    readonly waitMs: number;
    readonly signal: AbortSignal;
    readonly end: () => void;
  }[] = [];
  /** Its team has no actors. */
  readonly actors: ActorReads = new ActorReads(ready().tx, async () => "");
  isReady = true;
  level = 0;
  /** The error that the next call of a method throws. */
  readonly failures = new Map<string, unknown>();
  #feedListeners: ((feed: EventFeed) => void)[] = [];
  #waitListeners: (() => void)[] = [];
  #seq = 0;
  readonly #feedback = new Set<string>();

  readonly queries: TaskListQuery[] = [];
  list: TaskListView = { tasks: [] };

  heldKeys(id: string): [] {
    this.#called("heldKeys", id);
    return [];
  }

  async freeKey(command: object): Promise<void> {
    this.#called("freeKey", command);
  }

  #called(method: string, ...values: readonly unknown[]): void {
    this.calls.push({ method, arguments: values });
    if (!this.failures.has(method)) return;
    const failure = this.failures.get(method);
    this.failures.delete(method);
    throw failure;
  }

  file(): undefined {
    return undefined;
  }

  user(space: string, user: string): ReturnType<ReadApi["user"]> {
    return { user, space, facts: {}, exchanges: [] };
  }

  async userConversations(): ReturnType<ReadApi["userConversations"]> {
    return { conversations: [] };
  }

  listFiles(): ReturnType<ReadApi["listFiles"]> {
    return { files: [] };
  }

  async sendSignal(...given: Parameters<CommandApi["sendSignal"]>): Promise<SignalReceipt> {
    this.#called("sendSignal", ...given);
    return { name: given[1], repeated: false };
  }

  async removeSignals(...given: Parameters<CommandApi["removeSignals"]>): Promise<void> {
    this.#called("removeSignals", ...given);
  }

  async forgetUploads(
    ...given: Parameters<CommandApi["forgetUploads"]>
  ): Promise<readonly string[]> {
    this.#called("forgetUploads", ...given);
    return [];
  }

  usersNamed(): readonly never[] {
    return [];
  }

  async setUserFacts(...given: Parameters<CommandApi["setUserFacts"]>): Promise<void> {
    this.#called("setUserFacts", ...given);
  }

  async forgetUser(...given: Parameters<CommandApi["forgetUser"]>): Promise<void> {
    this.#called("forgetUser", ...given);
  }

  addTask(id: string, status: TaskView["status"] = "running"): TaskView {
    const routing = {
      score: 0.9,
      runnerUp: "trains",
      candidates: [{ agent: "hotels", score: 0.9, parts: PARTS }],
      reason: "best" as const,
    };
    const step = {
      n: 1,
      agent: "hotels",
      worker: "w1",
      attempt: 1,
      outcome: "finish",
      output: "done",
      facts: {},
      agreement: 1,
    };
    const usage = { tokensIn: 0, tokensOut: 0, costUsd: 0 };
    const steps = [{ ...step, routing, usage, startedAt: AT, finishedAt: AT }];
    const task: TaskView = {
      task: id,
      conversation: `c-${id}`,
      status,
      facts: { area: "north" },
      steps,
      openedAt: AT,
    };
    this.known.set(id, task);
    return task;
  }

  /** Resolves with the feed of the next reader that connects. */
  nextFeed(): Promise<EventFeed> {
    return new Promise((resolve) => this.#feedListeners.push(resolve));
  }

  /** Resolves once a request is held in taskWhenEnded. */
  nextWaiter(): Promise<void> {
    return new Promise((resolve) => this.#waitListeners.push(resolve));
  }

  #find(id: string): TaskView {
    const task = this.known.get(id);
    if (!task) throw new TriadError("TRIAD_TASK_NOT_FOUND");
    return task;
  }

  async submit(request: SubmitRequest): Promise<AcceptedTask> {
    this.#called("submit", request);
    const { idempotencyKey, ...body } = request;
    const known = idempotencyKey === undefined ? undefined : this.keys.get(idempotencyKey);
    if (known && known.body !== JSON.stringify(body))
      throw new TriadError("TRIAD_IDEMPOTENCY_CONFLICT");
    if (known) return known.accepted;
    const task = `t-${++this.#seq}`;
    this.addTask(task);
    const accepted: AcceptedTask = {
      task,
      conversation: request.conversation ?? `c-${task}`,
      status: "accepted",
      commitIndex: this.#seq,
    };
    if (idempotencyKey !== undefined)
      this.keys.set(idempotencyKey, { body: JSON.stringify(body), accepted });
    return accepted;
  }

  async current(): Promise<this> {
    return this;
  }

  found(): never {
    throw new Error("not used by the server");
  }

  reached(): never {
    throw new Error("the fake has no task records");
  }

  readonly leads = false;

  result(): never {
    throw new Error("the fake has no task records");
  }

  recordWhenEnded(): never {
    throw new Error("the fake has no task records");
  }

  findAddress(): undefined {
    return undefined;
  }

  follow(): never {
    throw new Error("not used by the server");
  }

  embedding(): never {
    throw new Error("not used by the server");
  }

  async tasks(query: TaskListQuery): Promise<TaskListView> {
    this.queries.push(query);
    return this.list;
  }

  async questions(_query: QuestionQuery): Promise<QuestionList> {
    return { questions: [], total: 0, agents: [] };
  }

  async usage(): Promise<UsageReport> {
    return { total: NO_SUMS, days: [], agents: [], models: [] };
  }

  history(): readonly HistoryEntry[] {
    return [];
  }

  async changeTasks(change: TaskChange, ids: readonly string[]): Promise<readonly ChangedTask[]> {
    return ids.map((task) => ({ task, status: change === "retry" ? "running" : "cancelled" }));
  }

  async timeline(conversation: string): Promise<TimelineView> {
    if (conversation !== "c-1") throw new TriadError("TRIAD_CONVERSATION_NOT_FOUND");
    return { conversation, tasks: [], tasksLeftOut: 0 };
  }

  tree: ReadApi["tree"] = async () => {
    throw new TriadError("TRIAD_TASK_NOT_FOUND");
  };

  recording: ReadApi["recording"] = async () => {
    throw new TriadError("TRIAD_TASK_NOT_FOUND");
  };

  step: ReadApi["step"] = async () => {
    throw new TriadError("TRIAD_TASK_NOT_FOUND");
  };

  async task(id: string): Promise<TaskView> {
    this.#called("task", id);
    return this.#find(id);
  }

  currentTask(id: string): Promise<TaskView> {
    return this.task(id);
  }

  async taskWhenEnded(id: string, waitMs: number, signal: AbortSignal): Promise<TaskView> {
    this.#called("taskWhenEnded", id, waitMs);
    const { task } = this.#find(id);
    await new Promise<void>((resolve) => {
      signal.addEventListener("abort", () => resolve(), { once: true });
      if (signal.aborted) resolve();
      this.waiters.push({ id, waitMs, signal, end: resolve });
      for (const listener of this.#waitListeners.splice(0)) listener();
    });
    return this.#find(task);
  }

  taskEvents(id: string, afterId: number, signal: AbortSignal): AsyncIterable<TaskStreamEvent> {
    this.#called("taskEvents", id, afterId);
    this.#find(id);
    const feed = new EventFeed(afterId, signal);
    this.feeds.push(feed);
    for (const listener of this.#feedListeners.splice(0)) listener(feed);
    return feed;
  }

  async cancel(id: string): Promise<TaskView> {
    this.#called("cancel", id);
    const task = this.#find(id);
    const after: TaskView =
      task.status === "running" || task.status === "waiting"
        ? { ...task, status: "cancelled", endedAt: AT }
        : task;
    this.known.set(id, after);
    return after;
  }

  async retry(id: string, request: string): Promise<TaskView> {
    this.#called("retry", id, request);
    return this.#find(id);
  }

  async resolveEffect(
    id: string,
    effect: AskedEffect,
    word: PersonAnswer,
    request: string,
  ): Promise<TaskView> {
    this.#called("resolveEffect", id, effect, word, request);
    const task = this.#find(id);
    if (effect.n === 9) throw new TriadError("TRIAD_EFFECT_NOT_WAITING");
    return task;
  }

  async feedback(
    id: string,
    feedback: { readonly quality?: number; readonly step?: number },
    request: string,
  ): Promise<boolean> {
    this.#called("feedback", id, feedback, request);
    this.#find(id);
    const isNew = !this.#feedback.has(request);
    this.#feedback.add(request);
    return isNew;
  }

  async conversation(id: string, options: { readonly verify: boolean }): Promise<ConversationView> {
    this.#called("conversation", id, options);
    if (id !== "c-1") throw new TriadError("TRIAD_CONVERSATION_NOT_FOUND");
    const empty: Readonly<Record<string, Json>> = {};
    const opened = {
      seq: 1,
      prev: "",
      id: "ab12",
      type: "opened" as const,
      at: 1,
      task: "t-1",
      step: 0,
      by: "user",
      text: "hi",
      facts: empty,
    };
    const view: ConversationView = {
      conversation: id,
      root: "ab12",
      events: [opened],
      facts: { area: "north" },
      provenance: { area: { version: 1, task: "t-1", step: 0, agent: "" } },
      tasks: [{ task: "t-1", status: "running" }],
    };
    return options.verify ? { ...view, verified: true } : view;
  }

  actorLoad() {
    return { queues: new Map(), timerDelayMs: 0 };
  }

  latestVersionTools(): readonly never[] {
    return [];
  }

  *matrixRows(): Generator<never> {
    yield* [];
  }

  async measureNegotiation(): Promise<void> {
    this.#called("measureNegotiation");
  }

  async agents(query: AgentQuery = {}): Promise<AgentList> {
    this.#called("agents", query);
    return { agents: [await this.agent("hotels")], total: 1 };
  }

  async agent(id: string): Promise<AgentView> {
    this.#called("agent", id);
    if (id !== "hotels") throw new TriadError("TRIAD_AGENT_UNKNOWN");
    const capabilities = {
      hotels: { quality: 0.9, done: 1, samples: 3, latencyMs: 12.5, costUsd: 0 },
    };
    const triple = {
      prompt: { template: "You book hotels.", version: 1 },
      context: { dim: 256, norm: 0.5, steps: 4 },
      capabilities,
    };
    return { id, workers: ["w1", "w2"], actors: 1, status: "up", triple };
  }

  explain(request: ExplainRequest): ExplainView {
    this.#called("explain", request);
    if (request.requires && !Object.hasOwn(request.requires, "hotels"))
      throw new TriadError("TRIAD_SKILL_UNKNOWN");
    const candidates = [{ agent: "hotels", score: 0.9, parts: PARTS }];
    return {
      agent: "hotels",
      score: 0.9,
      runnerUp: null,
      reason: "only",
      requires: request.requires ?? null,
      candidates,
    };
  }

  cluster(): ClusterView {
    this.#called("cluster");
    const place = { term: 2, commitIndex: 9, appliedIndex: 9, stateHash: "ff00" };
    return {
      cluster: "triad-a",
      leader: "k1",
      term: 2,
      coordinators: [
        { id: "k1", pid: 11, role: "leader", http: "http://127.0.0.1:7070", ...place },
      ],
      workers: [{ id: "w1", pid: 12, state: "up", threads: 2, agents: 3, inFlight: 0, http: "" }],
      tasks: { running: 1, completed: 2, failed: 0 },
    };
  }

  async addSchedule({
    cron,
    zone = "UTC",
    id = "s-1",
    task,
  }: ScheduleRequest): Promise<ScheduleView> {
    this.#called("addSchedule", { cron, zone, id, task });
    return { id, cron, zone, input: task.input, addedAt: AT, nextAt: AT, missed: 0 };
  }

  async signals(space: string, name: string): Promise<SignalList> {
    this.#called("signals", space, name);
    return { name, signals: [], waits: [] };
  }

  schedules(): readonly ScheduleView[] {
    this.#called("schedules");
    return [{ id: "s-1", cron: "@daily", zone: "UTC", input: "report", addedAt: AT, missed: 0 }];
  }

  async forget(conversation: string): Promise<void> {
    this.#called("forget", conversation);
  }

  async removeSchedule(id: string): Promise<void> {
    this.#called("removeSchedule", id);
    if (id !== "s-1") throw new TriadError("TRIAD_SCHEDULE_NOT_FOUND");
  }

  async versions(): Promise<readonly VersionView[]> {
    this.#called("versions");
    const figures = { steps: 3, failures: 1, quality: null, latencyMs: 20, costUsd: 0 };
    return [
      {
        version: "v1",
        share: 1,
        current: true,
        workers: ["w1"],
        running: 0,
        ...figures,
        since: AT,
      },
    ];
  }

  async shareVersion(version: string, share: number): Promise<readonly VersionView[]> {
    this.#called("shareVersion", version, share);
    if (version !== "v1") throw new TriadError("TRIAD_VERSION_NOT_FOUND");
    return this.versions();
  }

  async variants(agent?: string): Promise<AgentVariantsView[]> {
    this.#called("variants", agent);
    const variant = {
      name: "as-written",
      about: "",
      shared: false,
      share: 1,
      conversations: 0,
      scored: 0,
      costUsd: null,
      latencyMs: null,
    };
    return [{ agent: "alice", learnsFrom: "quality", variants: [variant] }];
  }

  async setVariant(agent: string, variant: string, runs: boolean): Promise<void> {
    this.#called("setVariant", agent, variant, runs);
  }

  async paperMeasures(): Promise<PaperMeasures> {
    return { contextScore: 0.5, handoffSuccess: 1, taskSuccess: 1 };
  }

  async drainWorker(id: string): Promise<{ readonly id: string; readonly state: string }> {
    this.#called("drainWorker", id);
    if (id !== "w1") throw new TriadError("TRIAD_WORKER_NOT_FOUND");
    return { id, state: "draining" };
  }

  pauseRetention(): Promise<void> {
    return Promise.resolve();
  }

  noteBackup(_who: string): Promise<void> {
    return Promise.resolve();
  }

  raiseLevel(): Promise<{ readonly level: number }> {
    return Promise.resolve({ level: ++this.level });
  }

  isLockedOut(): boolean {
    return false;
  }

  ready(): boolean {
    return this.isReady;
  }
}
