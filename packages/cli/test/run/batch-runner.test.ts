/**
 * Tests a batch against a simulated cluster: which requests are sent, in which order, and what each
 * answer means for its line.
 */
import type { SubmitRequest, Task, TaskView } from "@triad/client";
import { TriadError } from "@triad/protocol/words";
import { describe, expect, it } from "vitest";
import { readBatch } from "../../src/run/batch-file.ts";
import { type BatchClient, BatchRunner } from "../../src/run/batch-runner.ts";
import type { LineResult } from "../../src/run/result.ts";
import type { Results } from "../../src/run/result-file.ts";

/** A fake cluster: the test decides when a task is accepted and when it ends. */
class PlayedCluster implements BatchClient {
  readonly submitted: SubmitRequest[] = [];
  readonly followed: string[] = [];
  readonly #ends = new Map<string, (view: Partial<TaskView>) => void>();
  readonly #tasks = new Map<string, Task>();
  /** Errors for submissions of an input, in order. Without any, the input is accepted. */
  readonly refusals = new Map<string, Error[]>();
  /** Ids of tasks from an earlier start. */
  readonly known = new Set<string>();

  async submit(request: SubmitRequest): Promise<Task> {
    this.submitted.push(request);
    const refusal = this.refusals.get(request.input)?.shift();
    if (refusal !== undefined) throw refusal;
    return this.#task(`t-${request.input}`);
  }

  async follow(id: string): Promise<Task> {
    this.followed.push(id);
    if (!this.known.has(id)) throw new TriadError("TRIAD_TASK_NOT_FOUND");
    return this.#task(id);
  }

  /** Status of each task before this start. Tasks that are not listed are running. */
  readonly stood = new Map<string, TaskView["status"]>();
  readonly retried: string[] = [];

  async task(id: string): Promise<TaskView> {
    return { task: id, status: this.stood.get(id) ?? "running" } as TaskView;
  }

  async retry(id: string): Promise<TaskView> {
    this.retried.push(id);
    return this.task(id);
  }

  #task(id: string): Task {
    const task =
      this.#tasks.get(id) ??
      ({
        id,
        conversation: `c-${id}`,
        ended: ({ signal }: { signal?: AbortSignal } = {}) =>
          new Promise<TaskView>((resolve, reject) => {
            signal?.addEventListener("abort", () => reject(signal.reason as Error));
            this.#ends.set(id, (view) =>
              resolve({
                task: id,
                conversation: `c-${id}`,
                status: "completed",
                facts: {},
                steps: [],
                output: "done",
                ...view,
              } as TaskView),
            );
          }),
      } as unknown as Task);
    this.#tasks.set(id, task);
    return task;
  }

  end(input: string, view: Partial<TaskView> = {}): void {
    const end = this.#ends.get(`t-${input}`);
    if (end === undefined) throw new Error(`nobody waits for ${input}`);
    end(view);
  }
}

interface Started {
  readonly cluster: PlayedCluster;
  readonly kept: LineResult[];
  readonly accepted: Map<number, string>;
  readonly runner: BatchRunner;
  readonly atOnce: AbortController;
  readonly ended: ReturnType<BatchRunner["run"]>;
}

/** Resolves when all pending work has run. */
const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

async function start(
  tasks: readonly object[],
  options: {
    concurrency?: number;
    before?: [number, string][];
    tasks?: [number, string][];
    cluster?: PlayedCluster;
    retryFailed?: boolean;
  } = {},
): Promise<Started> {
  const { concurrency = 8, before = [], cluster = new PlayedCluster() } = options;
  const batch = readBatch(
    "in",
    new TextEncoder().encode(tasks.map((task) => JSON.stringify(task)).join("\n")),
    () => undefined,
  );
  const kept: LineResult[] = [];
  const accepted = new Map<number, string>();
  const results: Results = {
    run: "run",
    before: new Map(before),
    tasks: new Map(options.tasks ?? []),
    accepted: async (line, task) => void accepted.set(line, task),
    append: async (text) => void kept.push(JSON.parse(text) as LineResult),
    close: async () => undefined,
  };
  const atOnce = new AbortController();
  const runner = new BatchRunner(batch, cluster, results, {
    concurrency,
    signal: atOnce.signal,
    now: () => 0,
    startedAtMs: 0,
    retryFailed: options.retryFailed ?? false,
    changed: () => undefined,
  });
  const ended = runner.run();
  ended.catch(() => undefined);
  await settled();
  return { cluster, kept, accepted, runner, atOnce, ended };
}

const inputs = (cluster: PlayedCluster): string[] => cluster.submitted.map(({ input }) => input);

describe("the runner of a batch", () => {
  it("writes one result per line of the input, in the order in which tasks end, with the user's id", async () => {
    const { cluster, kept, accepted, ended } = await start([
      { input: "a", id: "first" },
      { input: "b", id: 2 },
      { input: "c" },
    ]);
    for (const input of ["c", "a", "b"]) {
      cluster.end(
        input,
        input === "b"
          ? { status: "failed", error: { code: "TRIAD_STEP_FAILED", message: "no" } }
          : {},
      );
      await settled();
    }
    expect(await ended).toMatchObject({ completed: 2, failed: 1, refused: 0, running: 0 });
    expect(kept.map(({ line, id, status, error }) => [line, id, status, error?.code])).toEqual([
      [3, undefined, "completed", undefined],
      [1, "first", "completed", undefined],
      [2, 2, "failed", "TRIAD_STEP_FAILED"],
    ]);
    expect([...accepted]).toEqual([
      [1, "t-a"],
      [2, "t-b"],
      [3, "t-c"],
    ]);
    expect(new Set(cluster.submitted.map(({ idempotencyKey }) => idempotencyKey)).size).toBe(3);
  });

  it("skips lines with a result, follows accepted tasks, and submits those again that the cluster does not know", async () => {
    const cluster = new PlayedCluster();
    cluster.known.add("t-b");
    const { kept, ended } = await start([{ input: "a" }, { input: "b" }, { input: "c" }], {
      cluster,
      before: [[1, "completed"]],
      tasks: [
        [2, "t-b"],
        [3, "t-gone"],
      ],
    });
    expect([cluster.followed, inputs(cluster)]).toEqual([["t-b", "t-gone"], ["c"]]);
    cluster.end("b");
    cluster.end("c");
    expect(await ended).toMatchObject({ before: 1, completed: 2 });
    expect(kept.map(({ line }) => line).sort()).toEqual([2, 3]);
  });

  it("submits the lines of a conversation in order, at most two at a time", async () => {
    const { cluster, ended } = await start(
      ["a", "b", "c"].map((input) => ({ input, conversation: "one" })),
    );
    expect(inputs(cluster)).toEqual(["a", "b"]);
    cluster.end("a");
    await settled();
    expect(inputs(cluster)).toEqual(["a", "b", "c"]);
    cluster.end("b");
    cluster.end("c");
    await ended;
  });

  it("writes a refusal as the line's result, and repeats a submission if the cluster is overloaded", async () => {
    const cluster = new PlayedCluster();
    cluster.refusals.set("bad", [new TriadError("TRIAD_SKILL_UNKNOWN", "no such skill")]);
    cluster.refusals.set("late", [
      new TriadError("TRIAD_OVERLOADED"),
      new TriadError("TRIAD_QUEUE_FULL"),
      new TriadError("TRIAD_OVERLOADED"),
    ]);
    const { kept, ended } = await start(
      [
        { input: "bad", conversation: "one" },
        { input: "after", conversation: "one" },
        { input: "late" },
      ],
      { cluster },
    );
    cluster.end("after");
    cluster.end("late");
    expect(await ended).toMatchObject({ completed: 2, refused: 1 });
    expect(kept[0]).toMatchObject({
      line: 1,
      task: null,
      conversation: "one",
      status: "refused",
      error: { code: "TRIAD_SKILL_UNKNOWN" },
    });
    const keys = cluster.submitted
      .filter(({ input }) => input === "late")
      .map(({ idempotencyKey }) => idempotencyKey);
    expect([keys.length, new Set(keys).size]).toEqual([4, 1]);
  });

  it.each(["TRIAD_CLUSTER_UNREACHABLE", "TRIAD_NO_LEADER", "TRIAD_UNAUTHORIZED"] as const)(
    "stops at %s without results for running tasks",
    async (code) => {
      const cluster = new PlayedCluster();
      cluster.refusals.set("b", [new TriadError(code)]);
      const { kept, ended } = await start([{ input: "a" }, { input: "b" }, { input: "c" }], {
        cluster,
        concurrency: 2,
      });
      await expect(ended).rejects.toMatchObject({ code });
      expect([kept, inputs(cluster)]).toEqual([[], ["a", "b"]]);
    },
  );

  it("with retryFailed retries failed tasks, and submits expired ones again with the same key in every run", async () => {
    const keys: (string | undefined)[] = [];
    for (let time = 0; time < 2; time++) {
      const cluster = new PlayedCluster();
      for (const name of ["a", "b", "c"]) cluster.known.add(`t-${name}`);
      cluster.stood.set("t-a", "failed").set("t-b", "expired");
      const tasks: [number, string][] = [
        [1, "t-a"],
        [2, "t-b"],
        [3, "t-c"],
      ];
      const { ended } = await start([{ input: "a" }, { input: "b" }, { input: "c" }], {
        cluster,
        tasks,
        retryFailed: true,
      });
      for (const name of ["a", "b", "c"]) cluster.end(name);
      expect(await ended).toMatchObject({ completed: 3 });
      expect([cluster.retried, inputs(cluster)]).toEqual([["t-a"], ["b"]]);
      keys.push(cluster.submitted[0]?.idempotencyKey);
    }
    expect(new Set(keys).size).toBe(1);
  });

  it("stops if a result can't be written", async () => {
    const { cluster, ended } = await start([{ input: "a" }]);
    // can't be written as JSON, so storing it fails, like on a full disk.
    cluster.end("a", { output: 1n as unknown as string });
    await expect(ended).rejects.toThrow(/BigInt/);
  });

  it("submits no more tasks after stop(), and waits for the running ones", async () => {
    const cluster = new PlayedCluster();
    const { kept, runner, ended } = await start([{ input: "a" }, { input: "b" }], {
      cluster,
      concurrency: 1,
    });
    runner.stop();
    await settled();
    cluster.end("a");
    expect(await ended).toMatchObject({ completed: 1, running: 0, total: 2 });
    expect([kept.length, inputs(cluster)]).toEqual([1, ["a"]]);
  });

  it("leaves running tasks to the cluster when it is aborted", async () => {
    const { kept, atOnce, ended } = await start([{ input: "a" }, { input: "b" }]);
    atOnce.abort();
    expect(await ended).toMatchObject({ completed: 0, failed: 0, running: 0 });
    expect(kept).toEqual([]);
  });
});
