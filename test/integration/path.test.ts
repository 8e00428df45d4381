/**
 * Tests how a task goes through three coordinators and two workers, from a user's view: the
 * documented result of each request, each in its own conversation. Other files test bad input and
 * killed processes.
 */
import { randomUUID } from "node:crypto";
import { eventually, ModelServer, strike, type TaskView, type TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Gate } from "./support/gate.ts";
import { Ledger } from "./support/ledger.ts";
import {
  Orders,
  START_MS,
  startOrders,
  stepsOf,
  teamFile,
  type WorkerAnswer,
} from "./support/orders-cluster.ts";
import { readEvents } from "./support/task-events.ts";
import { TraceCollector } from "./support/trace-collector.ts";

let cluster: TestCluster;
let orders: Orders;
let model: ModelServer;
let traces: TraceCollector;

beforeAll(async () => {
  model = await ModelServer.start(["once", " upon", " a", " time"]);
  traces = await TraceCollector.start();
  cluster = await startOrders({
    team: teamFile("all-orders"),
    env: { INTEGRATION_MODEL_URL: model.url, OTEL_EXPORTER_OTLP_ENDPOINT: traces.url },
  });
  orders = new Orders(cluster);
}, START_MS);

afterAll(async () => {
  await model?.[Symbol.asyncDispose]();
  await traces?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
}, START_MS);

const at = (i: number): string => cluster.info.http[i % cluster.info.http.length] ?? "";

const openTasks = async (): Promise<number> =>
  (
    (await cluster.ask("GET", "/v1/tasks?status=running,queued,waiting&limit=100")).json as {
      tasks: readonly object[];
    }
  ).tasks.length;

interface AgentAnswer {
  readonly triple: {
    readonly context: { readonly steps: number };
    readonly capabilities: Readonly<
      Record<string, { readonly quality: number; readonly samples: number }>
    >;
  };
}
interface Explained {
  readonly agent: string;
  readonly reason: string;
  readonly candidates: readonly {
    readonly agent: string;
    readonly score: number;
    readonly parts: Readonly<Record<string, number>>;
  }[];
}
const agent = async (id: string): Promise<AgentAnswer> =>
  (await cluster.ask("GET", `/v1/agents/${id}`)).json as AgentAnswer;

describe("steps and hand-offs", () => {
  it("go to agents by name and by skill, and every step sees the facts of the steps before it", async () => {
    const { task, conversation } = await orders.submit(
      "walking-north",
      { hops: 4 },
      { facts: { from: "the request" } },
    );
    const ended = await cluster.outcome(task);
    expect([ended.status, ended.output]).toEqual(["completed", "south took hop 3"]);
    expect(ended.steps?.map(({ n, agent: by, attempt }) => [n, by, attempt])).toEqual([
      [1, "north", 1],
      [2, "south", 1],
      [3, "north", 1],
      [4, "south", 1],
    ]);
    expect(stepsOf(ended).map(({ routing }) => routing.reason)).toEqual([
      "only",
      "named",
      "only",
      "named",
    ]);
    expect(ended.facts).toMatchObject({
      from: "the request",
      walked: 4,
      missing: [],
      "mark-3": "south was here",
    });
    const kept = await orders.conversation(conversation);
    expect(kept).toMatchObject({
      verified: true,
      facts: ended.facts,
      tasks: [{ task, status: "completed" }],
    });
    expect(kept.events.map(({ type, by }) => [type, by])).toEqual([
      ["opened", "user"],
      ["step", "north"],
      ["step", "south"],
      ["step", "north"],
      ["step", "south"],
      ["ended", ""],
    ]);
    expect(kept.events.map(({ seq }) => seq)).toEqual([1, 2, 3, 4, 5, 6]);
  });

  it("go to the agent whose examples fit the text of the input", async () => {
    for (const [input, clerk] of [
      ["we need a room with parking for three nights", "rooms"],
      ["which train gets me to London by nine?", "trains"],
    ] as const) {
      const { task } = await cluster.submit({ input });
      const ended = await cluster.outcome(task);
      expect([ended.status, ended.output]).toEqual(["completed", clerk]);
    }
  });

  it("are repeated with the same key when they throw, with attempts counted from 1", async () => {
    using ledger = new Ledger();
    const ended = await orders.run("throwing", { ledger: ledger.file, failAttempts: 2 });
    expect([ended.status, ended.facts]).toMatchObject(["completed", { attempt: 3 }]);
    expect(ended.steps?.map(({ attempt }) => attempt)).toEqual([3]);
    expect(ledger.lines.map(({ attempt }) => attempt)).toEqual([1, 2, 3]);
    expect(new Set(ledger.lines.map(({ key }) => key)).size).toBe(1);
  });

  it("of an ensemble are combined by weight or by majority", async () => {
    const vote = (aggregate: string): Promise<TaskView> =>
      orders.run("voting", {}, { strategy: { kind: "ensemble", agents: 3, aggregate } });
    const weighted = await vote("weighted");
    const majority = await vote("majority");
    expect([weighted.output, majority.output]).toEqual(["left", "right"]);
    expect(weighted.steps).toHaveLength(1);
    const members = stepsOf(weighted)[0]?.members ?? [];
    expect(members.map((member) => member.agent).toSorted()).toEqual([
      "voter-a",
      "voter-b",
      "voter-c",
    ]);
    expect(members.find((member) => member.agent === "voter-a")?.outcome).toBe("won");
    expect(majority.facts).toEqual({ answer: "right" });
  });
});

describe("requests and tasks", () => {
  it("create one task if the same key arrives at three coordinators at once", async () => {
    using ledger = new Ledger();
    const input = JSON.stringify({ ledger: ledger.file, waitMs: 200 });
    const body = { input, requires: { waiting: 1 }, idempotencyKey: randomUUID() };
    const answers = await Promise.all(
      Array.from({ length: 12 }, (_, i) => cluster.askAt(at(i), "POST", "/v1/tasks", { body })),
    );
    expect(answers.map(({ status }) => status)).toEqual(answers.map(() => 202));
    const tasks = answers.map(
      ({ json }) => json as { readonly task: string; readonly conversation: string },
    );
    expect(new Set(tasks.map(({ task }) => task)).size).toBe(1);
    expect(new Set(tasks.map(({ conversation }) => conversation)).size).toBe(1);
    expect((await cluster.outcome(tasks[0]?.task ?? "")).status).toBe("completed");
    expect(ledger.count("start")).toBe(1);
    const other = await cluster.askAt(at(1), "POST", "/v1/tasks", {
      body: { ...body, input: "{}" },
    });
    expect([other.status, (other.json as { error: { code: string } }).error.code]).toEqual([
      409,
      "TRIAD_IDEMPOTENCY_CONFLICT",
    ]);
  });

  it("can be read at every coordinator immediately, and a waiting request gets the completed task", async () => {
    const { task } = (
      await cluster.askAt(at(0), "POST", "/v1/tasks", {
        body: { input: '{"waitMs":300}', requires: { waiting: 1 } },
      })
    ).json as {
      task: string;
    };
    const seen = await Promise.all(
      cluster.info.http.map((url) => cluster.askAt(url, "GET", `/v1/tasks/${task}`)),
    );
    expect(seen.map(({ status }) => status)).toEqual([200, 200, 200]);
    const held = await Promise.all(
      cluster.info.http.map((url) =>
        cluster.askAt(url, "GET", `/v1/tasks/${task}?wait=20s`, { tryMs: 25_000 }),
      ),
    );
    expect(held.map(({ json }) => (json as TaskView).status)).toEqual([
      "completed",
      "completed",
      "completed",
    ]);
  });

  it("get their result in the response to their submit, at every coordinator", async () => {
    const body = { input: '{"waitMs":1}', requires: { waiting: 1 } };
    const leaders = [];
    for (const url of cluster.info.http) {
      const { status, json } = await cluster.askAt(url, "POST", "/v1/tasks?wait=20s", {
        body,
        tryMs: 25_000,
      });
      const { task, conversation, output } = await cluster.outcome((json as TaskView).task);
      expect([status, json]).toEqual([200, { task, conversation, status: "completed", output }]);

      // The client library asks for lines. The second one comes if the task ends soon.
      const response = await fetch(`${url}/v1/tasks`, {
        method: "POST",
        headers: { "content-type": "application/json", accept: "application/jsonl" },
        body: JSON.stringify(body),
      });
      const [accepted, ...views] = (await response.text())
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line));
      expect([response.headers.get("content-type"), accepted.status]).toEqual([
        "application/jsonl",
        "accepted",
      ]);
      expect([[], [await cluster.outcome(accepted.task)]]).toContainEqual(views);
      leaders.push(response.headers.has("triad-leader"));
    }
    expect(leaders).toContain(true);
    expect(leaders).toContain(false);

    const slow = { ...body, input: '{"waitMs":2000}' };
    const early = await cluster.ask("POST", "/v1/tasks?wait=1ms", { body: slow });
    expect([early.status, early.json]).toMatchObject([202, { status: "accepted" }]);
    await cluster.outcome((early.json as TaskView).task);
  });

  it("of one conversation run one after the other, in the order in which they were accepted", async () => {
    using ledger = new Ledger();
    const conversation = `queue-${randomUUID()}`;
    const accepted: string[] = [];
    for (let i = 0; i < 4; i++) {
      const order = { ledger: ledger.file, waitMs: 150 };
      accepted.push(
        (await orders.submit("waiting", order, { conversation, facts: { [`task-${i}`]: i } })).task,
      );
    }
    for (const task of accepted) expect((await cluster.outcome(task)).status).toBe("completed");
    const { events, facts, tasks, verified } = await orders.conversation(conversation);
    expect(verified).toBe(true);
    expect(tasks.map(({ task }) => task)).toEqual(accepted);
    expect(events.map(({ type, task }) => [type, accepted.indexOf(task)])).toEqual(
      accepted.flatMap((_, i) => ["opened", "step", "ended"].map((type) => [type, i])),
    );
    expect(facts).toEqual({ "task-0": 0, "task-1": 1, "task-2": 2, "task-3": 3 });
  });

  it("add observations to the transcript before the input", async () => {
    const observations = [
      { by: "the user", text: "we spoke on the telephone" },
      { by: "another system", text: "the room is booked" },
    ];
    const { task, conversation } = await orders.submit("voting", {}, { observations });
    await cluster.outcome(task);
    const { events, verified } = await orders.conversation(conversation);
    expect(verified).toBe(true);
    expect(events.slice(0, 3).map(({ type, by, text }) => [type, by, text])).toEqual([
      ["observed", "the user", "we spoke on the telephone"],
      ["observed", "another system", "the room is booked"],
      ["opened", "user", "{}"],
    ]);
  });

  it("abort the running step when the task is cancelled, and don't change an ended task", async () => {
    using ledger = new Ledger();
    const { task } = await orders.submit("waiting", { ledger: ledger.file, waitMs: 60_000 });
    await eventually("the step runs", () => ledger.count("start") === 1);
    const cancelled = await cluster.askAt(at(1), "DELETE", `/v1/tasks/${task}`);
    expect([cancelled.status, (cancelled.json as TaskView).status]).toEqual([200, "cancelled"]);
    await eventually("the signal fires", () => ledger.count("aborted") === 1);
    const ended = await orders.run("voting");
    const late = await cluster.ask("DELETE", `/v1/tasks/${ended.task}`);
    expect([late.status, (late.json as TaskView).status]).toEqual([200, "completed"]);
  });

  it("change an agent's quality only once per feedback with the same key, and nothing else of the agent", async () => {
    const ended = await orders.run("voting");
    const voter = ended.steps?.[0]?.agent ?? "";
    const before = await agent(voter);
    const body = { quality: 0, idempotencyKey: randomUUID() };
    for (const i of [0, 1, 2])
      expect(
        (await cluster.askAt(at(i), "POST", `/v1/tasks/${ended.task}/feedback`, { body })).status,
      ).toBe(200);
    const after = await agent(voter);
    const quality = (one: AgentAnswer): number =>
      one.triple.capabilities["voting"]?.quality ?? Number.NaN;
    // One judgement moves the quality only a little, because the prior has a weight of 8 or more.
    expect(quality(after)).toBeLessThan(quality(before));
    expect(quality(after)).toBeGreaterThan(quality(before) * 0.85);
    expect(after.triple.context).toEqual(before.triple.context);
    expect((await orders.task(ended.task)).status).toBe("completed");
    const again = await cluster.ask("POST", `/v1/tasks/${ended.task}/feedback`, {
      body: { quality: 0 },
    });
    expect(again.status).toBe(200);
    expect(quality(await agent(voter))).toBeLessThan(quality(after));
  });

  it("explain which agent would be chosen, and change no state", async () => {
    const explain = async (url: string, body: object): Promise<Explained> =>
      (await cluster.askAt(url, "POST", "/v1/routing/explain", { body })).json as Explained;
    const voting = { input: "x", requires: { voting: 1 } };
    const text = { input: "is there a train on Sunday" };
    const skill = { input: "x", requires: { "walking-south": 1 } };
    const best = await explain(at(0), voting);
    expect([best.agent, best.reason, best.candidates.length]).toEqual(["voter-a", "best", 3]);
    // Best first; each score is the sum of its parts.
    expect(best.candidates.map(({ score }) => score)).toEqual(
      best.candidates.map(({ score }) => score).toSorted((a, b) => b - a),
    );
    for (const { score, parts } of best.candidates)
      expect(Object.values(parts).reduce((a, b) => a + b, 0)).toBeCloseTo(score, 9);
    for (const url of cluster.info.http) {
      const [byText, bySkill] = [await explain(url, text), await explain(url, skill)];
      expect([byText.agent, byText.candidates.map((one) => one.agent)]).toEqual([
        "trains",
        ["trains", "rooms"],
      ]);
      expect([bySkill.agent, bySkill.reason]).toEqual(["south", "only"]);
    }
    // Each coordinator's own hash, because it knows those of the others only from their last
    // heartbeat.
    const hashes = (): Promise<readonly (string | undefined)[]> =>
      Promise.all(
        cluster.info.http.map(
          async (_, node) => (await cluster.view(node)).coordinators[node]?.stateHash,
        ),
      );
    // The leader writes a Tick a second after the last command, so one try can see a change. If
    // explaining wrote anything, every try would.
    await eventually("the state is the same before and after explaining", async () => {
      const before = await hashes();
      for (const url of cluster.info.http)
        for (const body of [voting, text, skill])
          await explain(url, { ...body, input: `${body.input} ${randomUUID()}` });
      return (
        before[0] !== undefined &&
        [...before, ...(await hashes())].every((hash) => hash === before[0])
      );
    });
  });
});

describe("a stream of events", () => {
  it("has numbered events and continues after Last-Event-ID at any coordinator", async () => {
    const { task } = await orders.submit("walking-north", { hops: 3, waitMs: 100 });
    const live = await readEvents(at(0), task);
    const committed = live.filter(({ id }) => id !== undefined);
    expect(committed.map(({ id }) => id)).toEqual(committed.map((_, i) => i + 1));
    expect(committed.map(({ event }) => event)).toEqual([
      "accepted",
      "routed",
      "step",
      "routed",
      "step",
      "routed",
      "step",
      "completed",
    ]);
    for (const url of cluster.info.http) {
      const replayed = await readEvents(url, task);
      expect(replayed).toEqual(committed);
      expect(await readEvents(url, task, { lastEventId: 5 })).toEqual(committed.slice(5));
    }
  });

  it("that starts at or after the last event of an ended task ends immediately", async () => {
    const ended = await orders.run("walking-north", { hops: 2 });
    const last = (await readEvents(at(0), ended.task)).at(-1)?.id ?? 0;
    for (const lastEventId of [last, last + 1, 1_000_000]) {
      for (const url of cluster.info.http)
        expect(await readEvents(url, ended.task, { lastEventId, withinMs: 10_000 })).toEqual([]);
    }
  });

  it("that was interrupted during a step continues at another coordinator without gaps or duplicates", async () => {
    using ledger = new Ledger();
    const { task } = await orders.submit("waiting", { waitMs: 1_500, ledger: ledger.file });
    const first = await readEvents(at(0), task, {
      until: (events) => events.at(-1)?.event === "routed",
    });
    const rest = await readEvents(at(1), task, {
      lastEventId: first.findLast(({ id }) => id !== undefined)?.id ?? 0,
    });
    const numbered = [...first, ...rest].filter(({ id }) => id !== undefined);
    expect(numbered.map(({ id, event }) => [id, event])).toEqual([
      [1, "accepted"],
      [2, "routed"],
      [3, "step"],
      [4, "completed"],
    ]);
    for (const { event, id } of [...first, ...rest])
      expect(id === undefined).toBe(event === "started" || event === "delta");
  });
});

describe("model calls and streams", () => {
  it("send the agent's prompt to the model, and show its first words before the answer is complete", async () => {
    model.allow(0);
    const input = "tell me how it begins";
    const conversation = `story-${randomUUID()}`;
    const flags = [
      "--require",
      "telling=1",
      "--conversation",
      conversation,
      "--stream",
      "--data-dir",
      cluster.dataDir,
    ];
    const streaming = cluster.cli(["submit", input, ...flags]);
    await eventually("the model is asked", () => model.requests.length === 1);
    const task = (await orders.conversation(conversation)).tasks[0]?.task ?? "";
    const events = await readEvents(at(1), task, {
      until: (seen) => {
        // The reader is connected, so the model may send its first word.
        if (seen.at(-1)?.event === "routed") model.allow(1);
        return seen.at(-1)?.event === "delta";
      },
    });
    expect(events.at(-1)?.data).toMatchObject({ text: "once", agent: "teller", step: 1 });
    expect((await orders.task(task)).status).toBe("running");
    model.allow(model.words.length);
    const { code, stdout, stderr } = await streaming;
    expect([code, stdout], stderr).toEqual([0, "once upon a time\n"]);
    expect((await orders.task(task)).output).toBe("once upon a time");
    expect(model.requests[0]).toMatchObject({ model: "storyteller", stream: true });
    expect(JSON.stringify(model.requests[0]?.messages)).toContain(
      `You are teller.\\nKnown: {}\\nTask: ${input}`,
    );
  });

  it("respect a model's limit over all workers, and repeat refused calls without using an attempt", async () => {
    model.answerMs = 200;
    const ask = async (skill: string, count: number): Promise<readonly TaskView[]> => {
      model.busiest = 0;
      const tasks = await Promise.all(
        Array.from({ length: count }, () => orders.submit(skill, {})),
      );
      return Promise.all(tasks.map(({ task }) => cluster.outcome(task)));
    };
    const isShown = async (): Promise<boolean> =>
      (await cluster.view()).models?.some(({ waiting }) => waiting > 0) === true;
    const [limited] = await Promise.all([
      ask("limited", 12),
      eventually("the calls that wait for their turn are shown", isShown),
    ]);
    expect([limited.every(({ status }) => status === "completed"), model.busiest]).toEqual([
      true,
      2,
    ]);
    model.takesAtOnce = 3;
    const refused = await ask("unlimited", 20);
    expect(refused.filter(({ status }) => status !== "completed")).toEqual([]);
    expect(
      refused
        .flatMap(({ steps = [] }) => steps.map(({ attempt }) => attempt))
        .every((attempt) => attempt === 1),
    ).toBe(true);
  });

  it("report each new attempt of a step with --stream", async () => {
    const { code, stderr } = await cluster.cli([
      "submit",
      "{}",
      "--require",
      "throwing=1",
      "--stream",
      "--data-dir",
      cluster.dataDir,
    ]);
    expect([code, stderr.match(/retrying, attempt \d/g)]).toEqual([
      1,
      ["retrying, attempt 2", "retrying, attempt 3"],
    ]);
  });
});

describe("an agent that calls other agents", () => {
  it("gets all answers in order although a worker is killed meanwhile", async () => {
    using gate = new Gate();
    const { task } = await orders.submit("leading", { parts: 8, waitFor: gate.file });
    await eventually(
      "all are called",
      async () => (await orders.task(task)).status === "running" && (await openTasks()) >= 8,
    );
    strike(cluster.info.pids.workers[0] ?? 0, "SIGKILL");
    gate.open();
    const { status, output, error } = await cluster.outcome(task);
    expect([status, output, error]).toEqual(["completed", "0,1,2,3,4,5,6,7", undefined]);
    await eventually("their trace is sent", () =>
      [task, "invoke_agent lead", "invoke_agent echo"].every((text) => traces.has(text)),
    );
  });

  it("is cancelled together with the tasks that it called", async () => {
    const { task } = await orders.submit("leading", { parts: 3, waitMs: 20_000 });
    await eventually("all are called", async () => (await openTasks()) >= 4);
    await cluster.ask("DELETE", `/v1/tasks/${task}`);
    await eventually("nothing runs any more", async () => (await openTasks()) === 0);
  });
});

describe("a worker that shuts down", () => {
  it("finishes its steps, gets no new ones, and is replaced when it is drained", async () => {
    using ledger = new Ledger();
    using gate = new Gate();
    const order = { waitFor: gate.file, ledger: ledger.file };
    const running = await Promise.all(
      Array.from({ length: 6 }, () => orders.submit("waiting", order)),
    );
    await eventually("all of them run", () => ledger.count("start") === 6);
    const first = await eventually("a worker shows its steps", async () =>
      (await orders.workers()).find(({ inFlight }) => inFlight > 0),
    );
    const drained = await cluster.ask("POST", `/v1/workers/${first.id}/drain`);
    expect([drained.status, drained.json]).toEqual([202, { id: first.id, state: "draining" }]);
    const more = await Promise.all(
      Array.from({ length: 4 }, () => orders.submit("walking-north", { hops: 2 })),
    );
    for (const { task } of more) {
      const ended = await cluster.outcome(task);
      expect(ended.status).toBe("completed");
      expect(ended.steps?.map(({ worker }) => worker)).not.toContain(first.id);
    }
    gate.open();
    for (const { task } of running) {
      const ended = await cluster.outcome(task);
      expect([ended.status, ended.steps?.[0]?.attempt]).toEqual(["completed", 1]);
    }
    expect([ledger.count("start"), ledger.count("aborted")]).toEqual([6, 0]);
    await eventually("the drained worker is down", async () =>
      (await orders.workers()).some(({ id, state }) => id === first.id && state === "down"),
    );
    await cluster.steady();
  });

  it("finishes its steps after SIGTERM, and is shown as down as soon as its process has ended", async () => {
    using ledger = new Ledger();
    const flags = [
      "--id",
      "guest",
      "--nats",
      cluster.info.nats,
      "--team",
      teamFile("all-orders"),
      "--threads",
      "1",
      "--log-level",
      "warn",
    ];
    const process = cluster.cli(["worker", ...flags]);
    const guest = async (): Promise<WorkerAnswer | undefined> => {
      const { http } = await orders.leader();
      const view = (await cluster.askAt(http, "GET", "/v1/cluster")).json as {
        readonly workers: readonly WorkerAnswer[];
      };
      return view.workers.find(({ id }) => id === "guest");
    };
    const joined = await eventually("the guest is up", async () =>
      (await orders.workers()).find(({ id, state }) => id === "guest" && state === "up"),
    );
    const running = await Promise.all(
      Array.from({ length: 9 }, () =>
        orders.submit("waiting", { waitMs: 800, ledger: ledger.file }),
      ),
    );
    await eventually("the guest works too", () =>
      ledger.lines.some(({ pid }) => pid === joined.pid),
    );
    expect(strike(joined.pid, "SIGTERM")).toBe(true);
    const { code, stderr } = await process;
    expect(code, stderr).toBe(0);
    expect((await guest())?.state).toBe("down");
    for (const { task } of running) {
      const ended = await cluster.outcome(task);
      expect([ended.status, ended.steps?.[0]?.attempt]).toEqual(["completed", 1]);
    }
    expect([ledger.count("start"), ledger.count("aborted")]).toEqual([9, 0]);
  });
});
