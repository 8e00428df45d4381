/** Whoever was promised a report hears how the work ended, and a report takes nothing from the user. */
import { limits, type TaskView } from "@triad/protocol";
import { defineAgent, defineTeam, defineTool, NonRetryableError, type Turn } from "triad";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { fakeModel } from "../../packages/agent-worker/test/support/models.ts";
import { buildWebhookPayload } from "../../packages/coordinator/src/protocols/webhooks/webhook-payload.ts";
import { defineDeskTeam, listTasks, openDesk, runAll } from "./background-cluster.ts";
import { SmallCluster } from "./small-cluster.ts";

const start = (turn: Turn, input: string, report = true): Promise<string> =>
  turn.start("worker", { input, report });
const isNote = ({ input }: Turn): boolean => input.startsWith("The background task");
const readNotes = (cluster: SmallCluster): string =>
  cluster
    .events("chat")
    .flatMap(({ type, by, text }) => (type === "opened" && by === "[triad]" ? text : []))
    .join("\n");
const findTask = (cluster: SmallCluster, input: string): string =>
  listTasks(cluster).find(({ id }) => cluster.state.input(id)?.input === input)?.id ?? "";
const cancel = (cluster: SmallCluster, task: string): unknown =>
  cluster.apply({ type: "EndTask", task, status: "cancelled", assign: [] });

describe("a background task that starts tasks itself", () => {
  /** The task "2" starts "1", which starts "0". Each passes on what it reads in a report. */
  async function nest(turn: Turn): Promise<unknown> {
    if (isNote(turn)) return /honey|failed|cancelled/.exec(turn.input)?.[0] ?? "nothing yet";
    if (turn.input !== "0") return start(turn, String(Number(turn.input) - 1));
    if ((await turn.waitFor("found")) === "bad") throw new NonRetryableError("no bees");
    return "honey";
  }

  test("passes on its answers to their reports, at any depth", async () => {
    const cluster = openDesk((turn) => start(turn, "2"), nest);
    await cluster.rest();
    cluster.signal("found");
    await cluster.rest();
    const id = findTask(cluster, "2");
    expect(readNotes(cluster).split("\n").at(-1)).toBe(
      `The background task ${id} (agent worker, input "2") has heard from the tasks that it started. It said: "honey"`,
    );
    const reports = listTasks(cluster, "report").filter((one) => one.conversation === "chat");
    for (const { background } of reports) expect(background).toMatchObject({ of: [id] });
  });

  test("passes on that an operator has cancelled one of them", async () => {
    const cluster = openDesk((turn) => start(turn, "1"), nest);
    await cluster.rest();
    cancel(cluster, findTask(cluster, "0"));
    await cluster.rest();
    expect(readNotes(cluster)).toMatch(/It said: "cancelled"$/);
  });

  test("passes on nothing if nobody has asked for its report", async () => {
    const cluster = openDesk((turn) => start(turn, "1", false), nest);
    cluster.signal("found");
    await runAll(cluster);
    expect(readNotes(cluster)).toBe("");
  });

  test("reports that it could not answer a report", async () => {
    const cluster = openDesk(
      (turn) => start(turn, "outer"),
      (turn) => {
        if (isNote(turn)) throw new NonRetryableError("unreadable");
        return turn.input === "outer" ? start(turn, "inner") : "honey";
      },
    );
    await runAll(cluster);
    expect(readNotes(cluster)).toContain('has failed: "unreadable"');
  });

  test("loses all its open reports when the owner is cancelled", async () => {
    const cluster = openDesk(
      async (turn) => (await start(turn, "outer")) && turn.waitFor("never"),
      async (turn) => {
        if (isNote(turn)) return turn.waitFor("never");
        if (turn.input === "outer") await start(turn, "middle");
        if (turn.input === "middle") await start(turn, "inner");
      },
    );
    await cluster.rest();
    cancel(cluster, "owner");
    await cluster.rest();
    expect(listTasks(cluster).filter(({ phase }) => phase !== "ended")).toEqual([]);
  });
});

test.each([
  ["runs", {}],
  ["is not due yet", { startAt: "1d" }],
])("an operator's cancellation of a task that %s is reported", async (_, options) => {
  const cluster = openDesk(
    (turn) => turn.start("worker", { input: "bees", report: true, ...options }),
    (turn) => turn.waitFor("never"),
  );
  await cluster.rest();
  cancel(cluster, findTask(cluster, "bees"));
  await cluster.rest();
  expect(readNotes(cluster)).toMatch(/input "bees"\) was cancelled, and has no result.$/);
});

describe("a budget that background tasks have spent", () => {
  /** Each call costs one cent. The model calls a tool whenever it may, and the worker never stops. */
  function openGreedyDesk(request: object): { cluster: SmallCluster; calls: string[] } {
    const calls: string[] = [];
    const wait = defineTool({
      description: "Waits.",
      inputSchema: z.object({ n: z.number() }),
      effect: false,
      execute: async (_, { turn }) => (turn.agent === "desk" ? turn.sleep("1h") : "more"),
    });
    const team = defineTeam({
      name: "desk",
      model: "openai:simulated",
      price: { inputUsdPerMillion: 0, outputUsdPerMillion: 10 },
      agents: [
        defineAgent({
          name: "desk",
          instructions: "Help.",
          tools: { wait },
          calls: [{ to: "worker", background: true }],
        }),
        defineAgent({ name: "worker", internal: true, instructions: "Work.", tools: { wait } }),
      ],
    });
    const modelOf = async (agent: string) =>
      fakeModel("simulated", async ({ toolsOver }) => {
        const n = calls.push(agent);
        const usage = { tokensIn: 0, tokensOut: 1_000 };
        if (toolsOver) return { text: "That is all.", ...usage };
        const waiting = { id: `wait${n}`, name: "wait", input: { n } };
        const starting = { id: "start", name: "ask_worker", input: { input: "bees" } };
        return { text: "", calls: n === 1 ? [starting, waiting] : [waiting], ...usage };
      });
    const cluster = new SmallCluster(team, modelOf);
    cluster.open("owner", "go", { conversation: "chat", budgetUsd: 0.035, ...request });
    return { cluster, calls };
  }

  test("leaves the owner and the report one call each, for their answers", async () => {
    const { cluster, calls } = openGreedyDesk({});
    await runAll(cluster);
    expect(calls).toEqual(["desk", "worker", "worker", "worker", "desk", "desk"]);
    expect(readNotes(cluster)).toContain("budget is spent");
    const answer = { status: "completed", output: "That is all." };
    expect([cluster.task("owner"), ...listTasks(cluster, "report")]).toMatchObject([
      answer,
      answer,
    ]);
  });

  test("fails an owner whose output a program gets, because its work is unfinished", async () => {
    const { cluster } = openGreedyDesk({ isStandalone: true });
    await runAll(cluster);
    expect(cluster.task("owner").error?.code).toBe("TRIAD_BUDGET_EXCEEDED");
  });

  test("leaves a hand-written report only one call", async () => {
    let calls = 0;
    const talk = async (turn: Turn): Promise<never> => {
      for (let n = 0; ; n++) await turn.generate({ prompt: `Say ${n}.` });
    };
    const desk = defineAgent({
      name: "desk",
      step: async (turn) =>
        isNote(turn) ? talk(turn) : turn.finish({ output: await start(turn, "x") }),
    });
    const team = defineTeam({
      name: "desk",
      model: "openai:simulated",
      price: { inputUsdPerMillion: 0, outputUsdPerMillion: 10 },
      agents: [desk, defineAgent({ name: "worker", internal: true, step: talk })],
    });
    const model = fakeModel("simulated", async () => ({
      text: `Call ${++calls}.`,
      tokensIn: 0,
      tokensOut: 1_000,
    }));
    const cluster = new SmallCluster(team, async () => model);
    cluster.open("owner", "go", { conversation: "chat", budgetUsd: 0.015 });
    await runAll(cluster);
    expect(calls).toBe(3);
  });
});

test("queued reports take no place from the user's messages", async () => {
  const count = limits.CONVERSATION_QUEUE_MAX + 1;
  const { promise, resolve } = Promise.withResolvers<void>();
  const desk = defineAgent({
    name: "desk",
    async step(turn) {
      if (isNote(turn)) await promise;
      else if (turn.input === "remind") await start(turn, "rest");
      return turn.finish();
    },
  });
  const worker = defineAgent({
    name: "worker",
    internal: true,
    step: async (turn) => turn.finish({ output: String(await turn.waitFor("due")) }),
  });
  const cluster = new SmallCluster(
    defineTeam({ name: "t", entry: "desk", agents: [desk, worker] }),
  );
  // Results with different budgets share no report.
  for (let n = 0; n < count; n++)
    await cluster.settle(cluster.say("chat", "remind", { budgetUsd: 1 }));
  await cluster.rest();
  cluster.signal("due");
  for (const { id } of listTasks(cluster, "started")) await cluster.settle(id);
  expect(cluster.state.conversation("chat")?.queue).toHaveLength(count - 1);

  const first = cluster.say("chat", "hello", { whenBusy: "reject" });
  expect(() => cluster.say("chat", "again", { whenBusy: "reject" })).toThrow(first);
  resolve();
  await cluster.rest();
  expect(cluster.task(first).status).toBe("completed");
});

test.each([
  ["user", "thread"],
  ["staff", undefined],
] as const)(
  "the webhook of a question for the %s has the `replyTo` %s",
  async (answeredBy, replyTo) => {
    const team = defineDeskTeam(
      (turn) => start(turn, "x"),
      (turn) => turn.ask("Go on?", { answeredBy }),
    );
    const cluster = new SmallCluster(team);
    cluster.open("owner", "go", { user: "ada", replyTo: "thread" });
    await cluster.rest();
    const { id: task, events: event } = cluster.task(findTask(cluster, "x"));
    const readView = async (): Promise<TaskView> => ({ task }) as TaskView;
    const reads = { task: readView, earlierTask: readView };
    const payload = await buildWebhookPayload(cluster.state, reads, { task, event });
    const { data } = JSON.parse(payload?.body ?? "");
    expect([data.question.question, data.replyTo]).toEqual(["Go on?", replyTo]);
  },
);

describe("a report", () => {
  test("that hands off does not change who gets the user's next message", async () => {
    const desk = defineAgent({
      name: "desk",
      handoffs: ["billing"],
      async step(turn) {
        if (isNote(turn)) return turn.handoff({ to: "billing" });
        return turn.finish({ output: turn.input === "go" ? await start(turn, "x") : "desk" });
      },
    });
    const others = ["billing", "worker"].map((name) =>
      defineAgent({ name, handoffs: ["desk"], step: (turn) => turn.finish({ output: name }) }),
    );
    const cluster = new SmallCluster(
      defineTeam({ name: "t", entry: "desk", agents: [desk, ...others] }),
    );
    cluster.say("chat", "go");
    await cluster.rest();
    const next = cluster.say("chat", "yes");
    await cluster.rest();
    expect(listTasks(cluster, "report")).toMatchObject([{ output: "billing" }]);
    expect(cluster.task(next).output).toBe("desk");
  });

  test("does not hide an earlier question from the message that answers it", async () => {
    const cluster = openDesk(async (turn) => {
      for (let n = 1; n <= 9; n++)
        await turn.start("worker", { input: "x", startAt: `${n}h`, report: true });
      return turn.ask("For how many?", { inChat: true });
    });
    await runAll(cluster);
    expect(listTasks(cluster, "report")).toHaveLength(9);
    expect(cluster.say("chat", "four", { user: "ada" })).toBe("owner");
  });
});
