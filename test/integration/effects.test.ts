/**
 * Tests effects with real processes. A ledger outside the cluster counts the real calls while
 * workers are killed before, during and after them. Effect n + 1 is called only when the result of
 * n is in the log. So from then on, the ledger must see no further call of n.
 */
import { createHash } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually, Hopeless, strike, type TaskView, TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  EffectLedger,
  type LedgerCall,
  type Phase,
  type Verdict,
} from "./support/effect-ledger.ts";
import { START_MS, teamFile } from "./support/orders-cluster.ts";
import { scrape } from "./support/prometheus.ts";
import type { Work } from "./teams/effects.ts";
import { type Errand, trades } from "./teams/trades.ts";

/** A question, a stop or an unclear call that a step waits for. */
interface Waiting {
  readonly n: number;
  readonly name: string;
  readonly question?: string;
  readonly questionId?: string;
}

let ledger: EffectLedger;
let cluster: TestCluster;
/** Contains the current edition of the team's code. */
let folder: string;
const editionFile = (): string => join(folder, "edition");

beforeAll(async () => {
  ledger = await EffectLedger.start();
  folder = mkdtempSync(join(tmpdir(), "triad edition "));
  writeFileSync(editionFile(), "0");
  const env = { INTEGRATION_EFFECT_LEDGER: ledger.url, INTEGRATION_EDITION: editionFile() };
  cluster = await TestCluster.start({ team: teamFile("effects"), env });
  await cluster.steady();
}, START_MS);
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await ledger?.[Symbol.asyncDispose]();
  if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
}, START_MS);

const submit = async (skill: string, work: Work): Promise<string> =>
  (await cluster.submit({ input: JSON.stringify(work), requires: { [skill]: 1 } })).task;

const read = async (
  task: string,
): Promise<TaskView & { readonly waitingFor?: readonly Waiting[] }> =>
  (await cluster.ask("GET", `/v1/tasks/${task}`)).json as TaskView;

const ordersOf = (task: TaskView): readonly number[] =>
  JSON.parse(task.output ?? "null") as readonly number[];

const isAt = (n: number, phase: Phase) => (call: LedgerCall) =>
  call.n === n && call.phase === phase;

/** Submits a task and kills the worker exactly at this point. */
async function killedAt(n: number, phase: Phase, work: Work): Promise<string> {
  const hold = ledger.hold(isAt(n, phase));
  const task = await submit("paying", work);
  const call = await hold.reached;
  expect(call.task).toBe(task);
  expect(strike(call.pid, "SIGKILL")).toBe(true);
  hold.release();
  return task;
}

/** Selects calls of tasks that are submitted after this. */
function newTasks(): (call: LedgerCall) => boolean {
  const old = new Set(ledger.calls.map(({ task }) => task));
  return ({ task }) => !old.has(task);
}

it("an undo that takes several ticks gives the facts their earlier values back", {
  timeout: 180_000,
}, async () => {
  const { task, conversation } = await cluster.submit({
    input: "700",
    to: "counter",
    facts: { count: 0 },
    maxTransitions: 1_000,
  });
  expect(await cluster.outcome(task)).toMatchObject({
    status: "failed",
    error: { message: expect.stringContaining("enough") },
  });
  expect((await cluster.ask("GET", `/v1/conversations/${conversation}`)).json).toMatchObject({
    facts: { count: 0 },
  });
});

describe("an effect whose worker is killed", () => {
  it.each<[Phase, number]>([
    ["before", 1],
    ["call", 2],
    ["after", 2],
  ])(
    "%s the call keeps earlier results and repeats an uncertain call with the same key",
    async (phase, calls) => {
      const task = await killedAt(2, phase, { effects: 3 });
      const ended = await cluster.outcome(task);
      expect([ended.status, ended.steps?.[0]?.attempt]).toEqual(["completed", 1]);
      expect(ledger.of(task).map((call) => call.n)).toEqual([
        1,
        ...new Array<number>(calls).fill(2),
        3,
      ]);
      expect(new Set(ledger.of(task, 2).map((call) => call.key)).size).toBe(1);
      expect(new Set(ledger.of(task).map((call) => call.key)).size).toBe(3);
      // The step got the results of the recorded calls.
      expect(ordersOf(ended)).toEqual(
        [1, 2, 3].map((n) => ledger.calls.indexOf(ledger.of(task, n).at(-1) as LedgerCall) + 1),
      );
    },
  );

  it("is called again with a new key if onDoubt is repeat", async () => {
    const task = await killedAt(1, "call", { effects: 2, onDoubt: "repeat" });
    expect((await cluster.outcome(task)).status).toBe("completed");
    const keys = ledger.of(task, 1).map((call) => call.key);
    expect([keys.length, new Set(keys).size]).toEqual([2, 2]);
  });

  it("waits for a person if onDoubt is ask, and continues with the result that the person gives", async () => {
    const task = await killedAt(2, "call", { effects: 3, onDoubt: "ask" });
    await eventually("the task waits", async () => (await read(task)).status === "waiting");
    const waitingFor = [{ n: 2, name: "pay", step: 1, member: 0, agent: "payer" }];
    expect(await read(task)).toMatchObject({ status: "waiting", waitingFor });
    expect(ledger.of(task).map((call) => call.n)).toEqual([1, 2]);
    const body = { done: 4711, idempotencyKey: "said-once" };
    for (const url of cluster.info.http) {
      const answer = await cluster.askAt(url, "POST", `/v1/tasks/${task}/effects/2`, { body });
      expect([answer.status, answer.text], url).toEqual([200, expect.any(String)]);
    }
    const ended = await cluster.outcome(task);
    expect([ended.status, ended.steps?.[0]?.attempt, ordersOf(ended)[1]]).toEqual([
      "completed",
      1,
      4711,
    ]);
    expect(ledger.of(task).map((call) => call.n)).toEqual([1, 2, 3]);
    const scrapes = await Promise.all(cluster.info.http.map((url) => scrape(url)));
    for (const outcome of ["intended", "done", "doubt", "asked", "resolved"]) {
      expect(
        Math.max(...scrapes.map((one) => one.sum("triad_effects_total", { outcome }))),
        outcome,
      ).toBeGreaterThan(0);
    }
    const late = await cluster.ask("POST", `/v1/tasks/${task}/effects/2`, {
      body: { repeat: true },
    });
    expect([late.status, (late.json as { error: { code: string } }).error.code]).toEqual([
      409,
      "TRIAD_EFFECT_NOT_WAITING",
    ]);
  });

  it("is called again with a new key if a person decides so", async () => {
    const task = await killedAt(1, "after", { effects: 1, onDoubt: "ask" });
    await eventually("the task waits", async () => (await read(task)).status === "waiting");
    expect(
      (await cluster.ask("POST", `/v1/tasks/${task}/effects/1`, { body: { repeat: true } })).status,
    ).toBe(200);
    expect((await cluster.outcome(task)).status).toBe("completed");
    expect(new Set(ledger.of(task, 1).map((call) => call.key)).size).toBe(2);
  });
});

describe("effects during an election", () => {
  it("are called once each, and their steps continue under the next leader in the same attempt", async () => {
    const hold = ledger.standstill(20, newTasks());
    const tasks = await Promise.all(
      Array.from({ length: 8 }, () => submit("paying", { effects: 4 })),
    );
    await hold.reached;
    await cluster.killLeader();
    hold.release();
    const ended = await Promise.all(tasks.map((task) => cluster.outcome(task)));
    expect(ended.map(({ status, steps }) => `${status} ${steps?.[0]?.attempt}`)).toEqual(
      tasks.map(() => "completed 1"),
    );
    for (const task of tasks) expect(ledger.of(task).map((call) => call.n)).toEqual([1, 2, 3, 4]);
    await cluster.steady();
  });
});

describe("a model's answer", () => {
  it("that is in the log is not requested again when the worker is killed during the next model call", async () => {
    const hold = ledger.hold((call) => call.pid === 0 && call.n === 2);
    const task = await submit("thinking", { effects: 3 });
    await hold.reached;
    await cluster.killWorker();
    hold.release();
    const ended = await cluster.outcome(task);
    expect([ended.status, ended.steps?.[0]?.attempt]).toEqual(["completed", 1]);
    expect(ledger.of(task).map((call) => call.n)).toEqual([1, 2, 2, 3]);
    expect(new Set(ledger.of(task, 2).map((call) => call.key)).size).toBe(1);
    expect(ledger.of(task, 2)[0]?.key).toMatch(/^[0-9a-f]{64}$/);
  });
});

describe("a question to a person", () => {
  it("holds no worker while its task waits, and the answer completes the task", async () => {
    const task = await submit("asking", { question: "window or aisle?" });
    await eventually("the task waits", async () => (await read(task)).status === "waiting");
    expect(await read(task)).toMatchObject({
      waitingFor: [{ n: 1, name: "ask", question: "window or aisle?" }],
    });
    await eventually("no worker holds it", async () =>
      (await cluster.view()).workers.every(({ inFlight }) => inFlight === 0),
    );
    const shown = await cluster.cli(["tasks", "show", task, "--data-dir", cluster.dataDir]);
    expect([shown.code, shown.stdout]).toEqual([0, expect.stringContaining("window or aisle?")]);
    const said = await cluster.cli([
      "tasks",
      "resolve",
      task,
      "1",
      "--done",
      "aisle",
      "--data-dir",
      cluster.dataDir,
    ]);
    expect([said.code, said.stderr]).toEqual([0, ""]);
    expect(await cluster.outcome(task)).toMatchObject({ status: "completed", output: "aisle" });
    const stream = await fetch(`${cluster.info.http[0]}/v1/tasks/${task}/events`);
    const events = [...(await stream.text()).matchAll(/^event: (\w+)$/gm)].map(
      ([, event]) => event,
    );
    expect(events).toEqual(["accepted", "routed", "waiting", "routed", "step", "completed"]);
  });
});

describe("steps with effects", () => {
  /** Reproduces a run: its failures, lost workers and edits depend on this seed. */
  const seed = Number(process.env["SEED"] ?? 1);
  const roll = (what: string): number =>
    createHash("sha256").update(`${seed} ${what}`).digest().readUInt32BE() / 2 ** 32;

  /** Fails only the first call. If every call failed, no program could finish. */
  function judge({ deed, isUndo }: LedgerCall, times: number): Verdict {
    const luck = roll(`${deed} ${isUndo}`);
    if (times > 1 || luck > 0.6) return "done";
    return luck < 0.2 ? "refused" : luck < 0.45 ? "lost" : "cut";
  }

  /**
   * Plays a person who says yes to questions. If it is unclear whether a call was made, the person
   * looks it up in the ledger.
   */
  function decide(task: string, { name, question }: Waiting): object {
    if (name === "ask") return { done: "yes" };
    if (name === "code changed") {
      // An edition is no new version, so a reworded approval stops its step. Nothing else may.
      const isAboutApproval = /^Recorded \(effect \d+\): ask (Ada|Ben), /m.test(question ?? "");
      if (!isAboutApproval) throw new Hopeless(`${task}: ${question}`);
      return { done: "redo" };
    }

    const deed =
      question === undefined
        ? ledger.calls.findLast((call) => call.task === task)?.deed
        : /"what":"([^"]+)"/.exec(question)?.[1];
    const isDone = (ledger.standing(task).get(deed ?? "") ?? 0) > 0;
    return isDone ? { done: deed } : { repeat: true };
  }

  async function answer(task: string, waiting: Waiting): Promise<void> {
    const body = { ...decide(task, waiting), questionId: waiting.questionId };
    const said = await cluster.ask("POST", `/v1/tasks/${task}/effects/${waiting.n}`, { body });
    // 409: an earlier poll has already answered the same question.
    expect([200, 409], said.text).toContain(said.status);
  }

  /** Waits for the task's end and answers everything that it asks. */
  const ended = (task: string): Promise<TaskView> =>
    eventually(
      `task ${task} ends`,
      async () => {
        const view = await read(task);
        for (const waiting of view.waitingFor ?? []) await answer(task, waiting);
        if (view.status === "completed" || view.status === "failed") return view;
        throw new Error(`its last state was ${JSON.stringify(view)}`);
      },
      { withinMs: 180_000, everyMs: 100 },
    );

  let edition = 0;

  function editCode(): void {
    edition += 1;
    writeFileSync(editionFile(), `${edition}`);
  }

  /** Submits a task that needs two approvals, which each edition of the code words differently. */
  async function submitApprovals(label: string): Promise<string> {
    const errand: Errand = { trade: "a chain of approvals", label };
    return (await cluster.submit({ input: JSON.stringify(errand), requires: { trading: 1 } })).task;
  }

  const asked = (task: string, n: number): Promise<Waiting> =>
    eventually(`question ${n}`, async () =>
      (await read(task)).waitingFor?.find((waiting) => waiting.n === n),
    );

  async function editEveryWorker(): Promise<void> {
    const { workers } = await cluster.steady();
    editCode();
    for (const { pid } of workers) expect(strike(pid, "SIGKILL")).toBe(true);
  }

  // The runs below meet these two orders only by chance.
  it("stop if every worker rewords an approval that was given, and pay once after the staff's answer", async () => {
    const task = await submitApprovals("reworded");
    await answer(task, await asked(task, 1));
    const second = await asked(task, 2);

    await editEveryWorker();
    await answer(task, second);

    expect((await asked(task, 3)).name).toBe("code changed");
    expect((await ended(task)).status).toBe("completed");
    expect(ledger.of(task).map(({ deed }) => deed)).toEqual(["reworded: pay"]);
    await cluster.steady();
  });

  it("don't give the answer to a reworded approval to the next one, if the old wording returns", async () => {
    const task = await submitApprovals("reverted");
    const first = await asked(task, 1);
    await editEveryWorker();
    await answer(task, first);
    const reworded = await asked(task, 2);
    expect(reworded.question).toMatch(/^Ada, /);

    await editEveryWorker();
    await answer(task, reworded);

    expect((await asked(task, 3)).question).toMatch(/^Ben, /);
    expect(ledger.of(task)).toEqual([]);
    expect((await ended(task)).status).toBe("completed");
    expect(ledger.of(task).map(({ deed }) => deed)).toEqual(["reverted: pay"]);
    await cluster.steady();
  });

  // Each run kills three workers. A step that lost four at one point would fail as their cause.
  it.each([{ counts: [15, 45, 80] }, { counts: [30, 70, 110] }])(
    "have the same results as an outside ledger, although calls fail, and workers are killed and code is edited after $counts calls",
    async ({ counts }) => {
      ledger.judge = judge;
      const old = new Set(ledger.calls.map(({ task }) => task));
      const isNew = ({ task, pid }: LedgerCall): boolean => pid !== 0 && !old.has(task);
      const moments = counts.map((count, i) => count + Math.floor(roll(`moment ${i}`) * 25));
      const holds = moments.map((count) => ledger.standstill(count, isNew));
      const errands = Object.keys(trades).flatMap((trade): readonly Errand[] =>
        [1, 2, 3].map((n) => ({ trade, label: `${trade} ${n}` })),
      );
      const tasks = await Promise.all(
        errands.map(
          async (errand) =>
            (await cluster.submit({ input: JSON.stringify(errand), requires: { trading: 1 } }))
              .task,
        ),
      );
      const ends = Promise.all(tasks.map(ended));
      for (const hold of holds) {
        const call = await hold.reached;
        editCode();
        expect(strike(call.pid, "SIGKILL")).toBe(true);
        hold.release();
      }
      const views = await ends;
      const said = views.map(({ status, output, error }, i) => [
        errands[i]?.label,
        status,
        error ?? (JSON.parse(output ?? "[]") as string[]).toSorted(),
      ]);
      const known = tasks.map((task, i) => [
        errands[i]?.label,
        "completed",
        [...ledger.standing(task)]
          .flatMap(([deed, count]) => new Array<string>(count).fill(deed))
          .toSorted(),
      ]);
      expect(said, `SEED=${seed}`).toEqual(known);
    },
  );
});
