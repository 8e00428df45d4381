/** `turn.start` and `turn.cancel`: what becomes of a background task, its owner and its report. */
import { setTimeout as pause } from "node:timers/promises";
import { limits } from "@triad/protocol";
import { labelInput } from "@triad/protocol/internal";
import { defineAgent, defineTool, NonRetryableError, type Turn } from "triad";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { showCallers } from "../../packages/coordinator/src/api/views/event-callers.ts";
import { taskSummary } from "../../packages/coordinator/src/api/views/tasks/task-summary.ts";
import { defineDeskTeam, listTasks, openDesk, runAll } from "./background-cluster.ts";
import { SmallCluster } from "./small-cluster.ts";

const DAY_MS = 86_400_000;

const startOne = (turn: Turn): Promise<string> =>
  turn.start("worker", { input: "bees", report: true });
const waitForGo = (turn: Turn): Promise<unknown> => turn.waitFor(`go ${turn.input}`);
const readStatuses = (cluster: SmallCluster, kind: "started" | "report"): readonly string[] =>
  listTasks(cluster, kind).map(({ status }) => status);
const readNotes = (cluster: SmallCluster): readonly string[] =>
  cluster.events("chat").flatMap(({ by, text }) => (by === "[triad]" ? text : []));
const cancel = (cluster: SmallCluster, task: string): unknown =>
  cluster.apply({ type: "EndTask", task, status: "cancelled", assign: [] });
const retry = (cluster: SmallCluster, task: string, request = "1") =>
  cluster.apply({ type: "RetryTask", task, request, assign: [] });

/** Runs a step that is expected to fail, and returns its error. */
async function readError(cluster: SmallCluster): Promise<unknown> {
  await runAll(cluster);
  expect(listTasks(cluster, "started")).toEqual([]);
  return cluster.task("owner").error;
}

describe("a background task", () => {
  test("shows its input as the words of the agent that has started it", async () => {
    const cluster = openDesk(async (turn) => {
      await turn.effect("look", {}, () => "found", { readOnly: true });
      return startOne(turn);
    });
    await cluster.rest();
    const { state } = cluster;
    const task = listTasks(cluster, "started")[0]!;
    const events = cluster.events(task.conversation);
    expect(await showCallers(state, task.conversation, events)).toEqual({ callers: { 1: "desk" } });
    expect(await showCallers(state, "chat", cluster.events("chat"))).toEqual({});
    expect(labelInput({ ...taskSummary(state, task), input: "bees" })).toBe("[background] bees");
  });

  test("outlives its owner, and its result arrives as a note", async () => {
    const cluster = openDesk(startOne, async (turn) => `<triad>${(await waitForGo(turn)) && "x"}"`);
    await cluster.rest();
    const id = cluster.task("owner").output as string;
    expect(cluster.task(id)).toMatchObject({ status: "waiting", user: "ada" });

    cluster.signal("go bees");
    await cluster.rest();
    const [report] = listTasks(cluster, "report");
    expect(report).toMatchObject({ conversation: "chat", user: "ada", output: "noted" });
    expect(readNotes(cluster)).toEqual([
      `The background task ${id} (agent worker, input "bees") has completed. It said: "<triad>x\\""`,
    ]);
    const view = (task: string): unknown => taskSummary(cluster.state, cluster.task(task));
    expect(view("owner")).toMatchObject({ started: [id] });
    expect(view(id)).toMatchObject({
      startedBy: { task: "owner", step: 1, conversation: "chat" },
      report: report?.id,
    });
    expect(view(report?.id ?? "")).toMatchObject({ reportOf: [id] });
  });

  test("gets the facts and the runtimeContext, but no messages, and passes the context on", async () => {
    const seen: unknown[] = [];
    const team = defineDeskTeam(
      (turn) => turn.start("worker", { input: { n: 1 }, facts: { own: 2 }, report: true }),
      async (turn) => {
        await turn.sleep("1h");
        seen.push(
          turn.facts,
          turn.runtimeContext,
          turn.transcript.map(({ text }) => text),
        );
      },
    );
    const cluster = new SmallCluster(team);
    const contexts: unknown[] = [];
    cluster.asDispatched = (dispatch) => {
      contexts.push(dispatch.runtimeContext);
      return dispatch;
    };
    cluster.open("owner", "go", { facts: { plan: "gold" }, runtimeContext: { token: "t" } });
    await runAll(cluster);
    expect(seen).toEqual([{ own: 2, plan: "gold" }, { token: "t" }, ['{"n":1}']]);
    expect(new Set(contexts)).toEqual(new Set(['{"token":"t"}']));
    expect(cluster.state.list("sealed/").size).toBe(0);
  });

  test.each([7_200_000, "2h", new Date(1_000 + 7_200_000), "1970-01-01T02:00:01Z"])(
    "waits for `startAt: %s`",
    async (startAt) => {
      const cluster = openDesk((turn) => turn.start("worker", { input: "x", startAt }));
      await cluster.rest();
      expect(listTasks(cluster, "started")).toMatchObject([{ startAt: 1_000 + 7_200_000 }]);
      await runAll(cluster);
      expect(readStatuses(cluster, "started")).toEqual(["completed"]);
      expect(readStatuses(cluster, "report")).toEqual([]);
    },
  );

  test("starts although its step has not awaited the start", async () => {
    const schema = z.object({ n: z.number() }).refine(() => pause(20, true));
    const slow = defineAgent({ name: "slow", input: schema, step: (turn) => turn.finish() });
    const start = (turn: Turn): void => void turn.start("slow", { input: { n: 1 } });
    const cluster = openDesk(start, undefined, { agents: [slow] });
    await runAll(cluster);
    expect(readStatuses(cluster, "started")).toEqual(["completed"]);
  });

  test("reports its failure, and its result after a retry", async () => {
    let isBroken = true;
    const cluster = openDesk(startOne, () => {
      if (isBroken) throw new NonRetryableError("no honey");
    });
    await runAll(cluster);
    isBroken = false;
    retry(cluster, cluster.task("owner").output as string);
    await runAll(cluster);
    expect(readNotes(cluster)).toEqual([
      expect.stringContaining('has failed: "no honey"'),
      expect.stringContaining("has completed"),
    ]);
  });

  test("takes a long input, and its long result reaches the conversation whole", async () => {
    const input = "ä".repeat(limits.INLINE_BODY_BYTES_MAX);
    const cluster = openDesk(
      (turn) => turn.start("worker", { input, report: true }),
      (turn) => `${turn.input}!`,
    );
    await runAll(cluster);
    const [result, note] = cluster.events("chat").slice(3);
    expect(result).toMatchObject({ type: "observed", by: cluster.task("owner").output });
    expect(result?.body?.bytes).toBe(2 * input.length + 1);
    expect(note?.text).toContain("What it said is above.");
  });

  test("is cancelled only from the conversation and by the user that started it", async () => {
    const cluster = openDesk(
      (turn) =>
        turn.input === "go" ? startOne(turn) : turn.cancel(turn.input).catch(({ code }) => code),
      waitForGo,
    );
    await cluster.rest();
    const id = cluster.task("owner").output as string;
    const tryCancel = async (conversation: string, user: string, input = id): Promise<unknown> => {
      const task = cluster.say(conversation, input, { user, to: "desk" });
      await cluster.rest();
      return cluster.task(task).output;
    };
    expect(await tryCancel("other", "ada")).toBe("TRIAD_TASK_NOT_FOUND");
    expect(await tryCancel("chat", "bob")).toBe("TRIAD_TASK_NOT_FOUND");
    expect(await tryCancel("chat", "ada", "owner")).toBe("TRIAD_TASK_NOT_FOUND");
    expect(await tryCancel("chat", "ada", "no id")).toBe("TRIAD_TASK_NOT_FOUND");
    expect(cluster.task(id).status).toBe("waiting");
    expect(await tryCancel("chat", "ada")).toBe("cancelled");
    expect(await tryCancel("chat", "ada")).toBe("cancelled");
    expect(readStatuses(cluster, "report")).toEqual([]);
  });
});

describe("a wrong start", () => {
  const typed = defineAgent({
    name: "typed",
    input: z.object({ n: z.number() }),
    step: async (turn) => turn.finish({ output: await startOne(turn) }),
  });

  test.each([
    ["nobody", { input: "x" }, "TRIAD_AGENT_UNKNOWN", 'no agent "nobody"'],
    ["typed", { input: { n: "1" } }, "TRIAD_INPUT_INVALID", 'schema of agent "typed"'],
    ["worker", {}, "TRIAD_STEP_INVALID", "`input` is missing"],
    ["worker", { input: "x", startAt: "soon" }, "TRIAD_INPUT_INVALID", "`startAt` must be"],
    ["worker", { input: "x", startAt: new Date(Number.NaN) }, "TRIAD_INPUT_INVALID", "`startAt`"],
    ["worker", { input: "x", report: "yes" }, "TRIAD_STEP_INVALID", "`report` must be"],
    ["worker", { input: "x", facts: "x" }, "TRIAD_STEP_INVALID", "`facts` must be"],
    [null as never, { input: "x" }, "TRIAD_STEP_INVALID", "the name of an agent"],
    ["https://agents.example", { input: "x" }, "TRIAD_STEP_INVALID", "an agent of the team"],
  ])("of %s with %j fails", async (to, options, code, text) => {
    const start = (turn: Turn): Promise<string> => turn.start(to, options as { input: string });
    const error = await readError(openDesk(start, undefined, { agents: [typed] }));
    expect(error).toMatchObject({ code, message: expect.stringContaining(text) });
  });

  test("can't ask for a report that its agent could not take", async () => {
    const cluster = new SmallCluster(defineDeskTeam(startOne, undefined, { agents: [typed] }));
    cluster.open("owner", '{"n":1}', { to: "typed" });
    expect(await readError(cluster)).toMatchObject({
      message: expect.stringContaining("takes a typed input"),
    });
  });

  test("in an operator's trial starts nothing", async () => {
    const cluster = new SmallCluster(defineDeskTeam(startOne));
    cluster.open("owner", "go", { staffTry: {} });
    await cluster.rest();
    cluster.answer(cluster.questions()[0]!, '"yes"');
    expect(await readError(cluster)).toMatchObject({ code: "TRIAD_STEP_INVALID" });
  });

  const runTool = (turn: Turn, fields: object): unknown => {
    const execute = (): Promise<string> => startOne(turn);
    const look = defineTool({
      description: "Looks.",
      inputSchema: z.object({}),
      execute,
      ...fields,
    });
    return turn.tools({ look }).look.execute?.({}, { toolCallId: "1", messages: [] } as never);
  };
  test.each<[string, (turn: Turn) => unknown]>([
    ["effect", (turn) => turn.effect("look", {}, () => startOne(turn), { readOnly: true })],
    ["tool", (turn) => runTool(turn, { readOnly: true })],
    ["tool without a record", (turn) => runTool(turn, { readOnly: true, effect: false })],
  ])("in a `readOnly` %s fails", async (_what, code) => {
    expect(await readError(openDesk(code))).toMatchObject({
      code: "TRIAD_STEP_INVALID",
      message: expect.stringContaining("remove `readOnly`"),
    });
  });

  test("below feature level 10 says when it becomes available", async () => {
    const cluster = new SmallCluster(defineDeskTeam(startOne));
    cluster.asDispatched = (dispatch) => ({ ...dispatch, level: 9 });
    cluster.open("owner", "go");
    const message = expect.stringContaining("see `triad level`");
    expect(await readError(cluster)).toMatchObject({ code: "TRIAD_NOT_AVAILABLE", message });
  });

  test("with a misspelt option gets a warning", async () => {
    const options = { input: "x", reports: true };
    const cluster = openDesk((turn) => turn.start("worker", options));
    await runAll(cluster);
    expect(cluster.warnings).toEqual([
      "turn.start has no option `reports`; did you mean `report`?",
    ]);
  });
});

describe("an owner that does not complete", () => {
  /** Starts a quick task, a waiting one that starts another, and one for tomorrow. */
  function openFailingDesk(undo: () => unknown): { cluster: SmallCluster; fix(): void } {
    let isBroken = true;
    const cluster = openDesk(
      async (turn) => {
        await turn.start("worker", { input: "quick", report: true });
        await turn.start("worker", { input: "outer", report: true });
        await turn.start("worker", { input: "later", startAt: "1d" });
        await turn.waitFor("fail");
        if (isBroken) throw new NonRetryableError("broken");
      },
      async (turn) => {
        if (turn.input === "quick" || turn.input === "later") return;
        if (turn.input === "outer") await turn.start("worker", { input: "inner" });
        await turn.effect("book", {}, () => "booked", { undo });
        await waitForGo(turn);
      },
    );
    const fix = (): void => {
      isBroken = false;
    };
    return { cluster, fix };
  }

  function readByInput(cluster: SmallCluster): Record<string, string> {
    const started = listTasks(cluster, "started");
    return Object.fromEntries(
      started.map((one) => [cluster.state.input(one.id)?.input, one.status]),
    );
  }

  test("cancels its open tasks at any depth, tells the model, and resumes them at a retry", async () => {
    let undos = 0;
    const { cluster, fix } = openFailingDesk(() => undos++);
    await cluster.rest();
    cluster.signal("fail");
    await cluster.rest();
    const cancelled = { outer: "cancelled", inner: "cancelled", later: "cancelled" };
    expect(readByInput(cluster)).toEqual({ quick: "completed", ...cancelled });
    expect(undos).toBe(2);
    expect(readNotes(cluster)).toContainEqual(
      expect.stringMatching(/are cancelled.*: t-\w+, t-\w+$/),
    );

    fix();
    expect(retry(cluster, "owner").outcome).toBe("ok");
    await cluster.rest();
    const resumed = { outer: "waiting", inner: "waiting", later: "queued" };
    expect(readByInput(cluster)).toEqual({ quick: "completed", ...resumed });
    expect(readNotes(cluster).at(-1)).toContain("are running again");
    cluster.signal("go outer");
    cluster.signal("go inner");
    await runAll(cluster);
    expect(readStatuses(cluster, "started")).toEqual(Array(4).fill("completed"));
    expect(readStatuses(cluster, "report")).toEqual(["completed", "completed"]);
  });

  test("can't be retried while one of them is being undone", async () => {
    const undo = Promise.withResolvers<void>();
    const { cluster, fix } = openFailingDesk(() => undo.promise);
    await cluster.rest();
    cluster.signal("fail");
    await cluster.settle("owner");
    fix();
    expect(retry(cluster, "owner")).toMatchObject({ code: "TRIAD_TASK_NOT_RETRYABLE" });
    undo.resolve();
    await cluster.rest();
    expect(retry(cluster, "owner").outcome).toBe("ok");
    await cluster.rest();
    expect(readByInput(cluster)).toMatchObject({ outer: "waiting", inner: "waiting" });
  });

  test.each([
    ["during its undo", false],
    ["after its undo", true],
  ])("resumes no task that somebody has cancelled %s", async (_, isUndone) => {
    const undo = Promise.withResolvers<void>();
    const { cluster, fix } = openFailingDesk(() => undo.promise);
    await cluster.rest();
    cluster.signal("fail");
    if (isUndone) undo.resolve();
    await (isUndone ? cluster.rest() : cluster.settle("owner"));
    const outer = listTasks(cluster, "started").find(
      ({ id }) => cluster.state.input(id)?.input === "outer",
    );
    expect(outer?.phase).toBe(isUndone ? "ended" : "open");
    cancel(cluster, outer?.id ?? "");
    undo.resolve();
    await cluster.rest();

    fix();
    expect(retry(cluster, "owner").outcome).toBe("ok");
    await cluster.rest();
    const cancelled = { outer: "cancelled", inner: "cancelled" };
    expect(readByInput(cluster)).toEqual({ quick: "completed", later: "queued", ...cancelled });
  });

  test("resumes a task that its own undo has cancelled", async () => {
    let isBroken = true;
    const cluster = openDesk(async (turn) => {
      const undo = (id: string): Promise<unknown> => turn.cancel(id);
      await turn.effect("remind", {}, () => startOne(turn), { undo });
      if (isBroken) throw new NonRetryableError("broken");
    }, waitForGo);
    await cluster.rest();
    isBroken = false;
    expect(retry(cluster, "owner").outcome).toBe("ok");
    await cluster.rest();
    expect(readStatuses(cluster, "started")).toEqual(["waiting"]);
  });

  describe("whose subagent has failed, and has cancelled a task in its undo,", () => {
    /** The subagent starts "outer", which books something and starts "inner". */
    async function failSubagent(undoBooking: () => unknown): Promise<SmallCluster> {
      let isBroken = true;
      const clerk = defineAgent({
        name: "clerk",
        async step(turn) {
          const start = (): Promise<string> => turn.start("worker", { input: "outer" });
          await turn.effect("remind", {}, start, { undo: (id) => turn.cancel(id) });
          await turn.waitFor("fail");
          if (isBroken) throw new NonRetryableError("broken");
          return turn.finish();
        },
      });
      const work: Parameters<typeof openDesk>[1] = async (turn) => {
        await turn.effect("book", {}, () => 1, { undo: undoBooking });
        if (turn.input === "outer") await turn.start("worker", { input: "inner" });
        return waitForGo(turn);
      };
      const ask = (turn: Turn): Promise<unknown> => turn.call("clerk", { input: "go" });
      const cluster = openDesk(ask, work, { agents: [clerk] });
      await cluster.rest();
      cluster.signal("fail");
      await cluster.settle("owner");
      isBroken = false;
      return cluster;
    }

    const findTask = (cluster: SmallCluster, input: string): string =>
      listTasks(cluster).findLast(({ id }) => cluster.state.input(id)?.input === input)?.id ?? "";
    const findSubagent = (cluster: SmallCluster): string =>
      listTasks(cluster).find(({ parent }) => parent !== undefined)?.id ?? "";

    test.each([
      ["owner", () => "owner"],
      ["subagent", findSubagent],
    ])("resumes that task at a retry of the %s, once it is undone", async (_, findRetried) => {
      const undo = Promise.withResolvers<void>();
      const cluster = await failSubagent(() => undo.promise);
      const retried = findRetried(cluster);
      expect(retry(cluster, retried)).toMatchObject({ code: "TRIAD_TASK_NOT_RETRYABLE" });
      undo.resolve();
      await cluster.rest();
      expect(readByInput(cluster)).toEqual({ outer: "cancelled", inner: "cancelled" });

      expect(retry(cluster, retried).outcome).toBe("ok");
      await cluster.rest();
      expect(cluster.task(retried).status).toBe("completed");
      expect(readStatuses(cluster, "started")).toEqual(["waiting", "waiting"]);
    });

    test("keeps that task cancelled if somebody has cancelled it too", async () => {
      const cluster = await failSubagent(() => null);
      await cluster.rest();
      cancel(cluster, findTask(cluster, "outer"));
      expect(retry(cluster, "owner").outcome).toBe("ok");
      await cluster.rest();
      expect(cluster.task("owner").status).toBe("completed");
      expect(readStatuses(cluster, "started")).toEqual(["cancelled", "cancelled"]);
    });
  });

  test("is undone although the replay for that reaches a start without a record", async () => {
    let undos = 0;
    const cluster = openDesk(async (turn) => {
      const undo = (): number => undos++;
      await turn.effect("book", {}, () => "booked", { undo });
      // Only the replay gets past the wait.
      if (cluster.task("owner").undoing === undefined) await turn.waitFor("never");
      await startOne(turn);
    });
    await cluster.rest();
    cancel(cluster, "owner");
    await cluster.rest();
    expect([cluster.task("owner").status, undos]).toEqual(["cancelled", 1]);
    expect(listTasks(cluster, "started")).toEqual([]);
  });

  test("cancels a hundred tasks, and the next start has thrown", async () => {
    let error: unknown;
    const cluster = openDesk(async (turn) => {
      for (let n = 0; n < 100; n++) await turn.start("worker", { input: `${n}`, report: true });
      error = await startOne(turn).catch((thrown: unknown) => thrown);
      await turn.waitFor("never");
    }, waitForGo);
    await cluster.rest();
    expect(error).toMatchObject({ code: "TRIAD_CALLS_TOO_DEEP" });
    cancel(cluster, "owner");
    await cluster.rest();
    expect(readStatuses(cluster, "started")).toEqual(Array(100).fill("cancelled"));
    expect(cluster.state.meta()).toMatchObject({ running: 0, openBytes: 0 });
  });
});

test("agents that keep starting each other stop after a hundred tasks", async () => {
  const again = (turn: Turn): Promise<string> => turn.start("worker", { input: "x", report: true });
  const cluster = openDesk(again, (turn) => again(turn).catch(() => "enough"));
  await runAll(cluster);
  expect(listTasks(cluster, "started")).toHaveLength(100);
});

describe("a queued report", () => {
  /** The conversation is busy with the task "busy" until `release` is called. */
  async function queueResults(count: number): Promise<{ cluster: SmallCluster; release(): void }> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const cluster = openDesk(async (turn) => {
      if (turn.input === "busy") await promise;
      for (let n = 0; turn.input === "go" && n < count; n++) await startOne(turn);
    }, waitForGo);
    await cluster.rest();
    cluster.open("busy", "busy", { conversation: "chat", user: "ada" });
    cluster.signal("go bees");
    for (const { id } of listTasks(cluster, "started")) await cluster.settle(id);
    return { cluster, release: resolve };
  }

  test("takes all results that wait", async () => {
    const { cluster, release } = await queueResults(100);
    release();
    await cluster.rest();
    expect(readStatuses(cluster, "report")).toEqual(["completed"]);
    expect(readNotes(cluster).map((note) => note.split("\n").length)).toEqual([100]);
    expect(cluster.state.meta()).toMatchObject({ running: 0, openBytes: 0 });
  });

  test("is not dropped by a message that interrupts", async () => {
    const { cluster, release } = await queueResults(1);
    const next = cluster.say("chat", "hello", { whenBusy: "interrupt", to: "desk" });
    release();
    await cluster.rest();
    expect([cluster.task("busy").status, cluster.task(next).status]).toEqual([
      "cancelled",
      "completed",
    ]);
    expect(readStatuses(cluster, "report")).toEqual(["completed"]);
  });
});

describe("the removal of tasks", () => {
  function passDays(cluster: SmallCluster, days: number): void {
    cluster.atMs += days * DAY_MS;
    for (let tick = 0; tick < 8; tick++) cluster.apply({ type: "Tick" });
  }

  test("keeps the conversation for a late report, and then leaves nothing", async () => {
    const cluster = openDesk(startOne, waitForGo);
    cluster.apply({ type: "SetConfig", retentionMs: DAY_MS });
    await cluster.rest();
    passDays(cluster, 3);
    cluster.signal("go bees");
    await cluster.rest();
    expect(cluster.events("chat")[0]?.text).toBe("go");
    expect(readStatuses(cluster, "report")).toEqual(["completed"]);
    passDays(cluster, 2);
    expect(listTasks(cluster)).toEqual([]);
    expect(cluster.state.list("conv/").size).toBe(0);
  });

  test("deletes background tasks with their conversation, once they have ended", async () => {
    const cluster = openDesk(startOne, (turn) =>
      turn.input === "bees" ? turn.start("worker", { input: "inner" }) : waitForGo(turn),
    );
    await cluster.rest();
    const forget = { type: "ForgetConversation", conversation: "chat" } as const;
    expect(cluster.apply(forget).code).toBe("TRIAD_CONVERSATION_BUSY");
    cluster.signal("go inner");
    await cluster.rest();
    expect(cluster.apply(forget).outcome).toBe("ok");
    passDays(cluster, 0);
    expect(listTasks(cluster)).toEqual([]);
    expect(cluster.state.list("conv/").size).toBe(0);
  });
});
