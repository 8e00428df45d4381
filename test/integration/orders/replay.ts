/**
 * Tests a run in which a leader and a worker are killed: first what clients were told, then the
 * data on disk. The three logs must be equal. Each one, applied from the beginning, must give the
 * state that clients were told, with every step committed once.
 */
import { join } from "node:path";
import { type OfflineLog, type ReplayedStep, readLog, replayLog } from "@triad/coordinator/offline";
import {
  errorOf,
  eventually,
  type HttpResponse,
  type TaskView,
  type TestCluster,
} from "@triad/testkit";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Ledger } from "../support/ledger.ts";
import { Orders, START_MS, stepsOf } from "../support/orders-cluster.ts";

export function replaySuite(shared: () => TestCluster): void {
  const NODES = ["c1", "c2", "c3"] as const;
  const TASKS = 12;
  const HOPS = 5;

  let cluster: TestCluster;
  let ledger: Ledger;
  /** The answers to the clients, and the index that all coordinators had applied then. */
  let told: readonly TaskView[];
  let applied: number;
  /** Whether the transcript of each of these tasks was verified. */
  let verified: readonly (boolean | undefined)[];
  /**
   * The answers to the first request's key, sent again while there was no leader: with the same
   * input, and with another.
   */
  let again: { readonly task: string };
  let conflict: HttpResponse;

  beforeAll(async () => {
    ledger = new Ledger();
    cluster = shared();
    const orders = new Orders(cluster);
    const order = { hops: HOPS, waitMs: 60, ledger: ledger.file };
    const walk = (i: number) => orders.submit("walking", order, { idempotencyKey: `walk-${i}` });
    const accepted = await Promise.all(Array.from({ length: TASKS }, (_, i) => walk(i)));
    await eventually("every walk is under way", () => ledger.count("start") >= TASKS);
    await cluster.killLeader();
    await cluster.killWorker();
    // Sent while there is no leader: the client retries until a coordinator accepts them.
    const strategy = { kind: "ensemble", agents: 3, aggregate: "majority" };
    const [repeated, ...others] = await Promise.all([
      walk(0),
      orders.submit("voting", {}, { strategy }),
      orders.submit("throwing"),
    ]);
    again = repeated;
    conflict = await cluster.ask("POST", "/v1/tasks", {
      body: { input: "another", requires: { walking: 1 }, idempotencyKey: "walk-0" },
    });
    told = await Promise.all([...accepted, ...others].map(({ task }) => cluster.outcome(task)));
    verified = await Promise.all(
      told.map(async ({ conversation }) => (await orders.conversation(conversation)).verified),
    );
    await cluster.steady();
    applied = await eventually(
      "all coordinators have applied the same index, and have the same state",
      async () => {
        // Each coordinator's own view, because its data about the others is up to one heartbeat
        // old.
        const own = await Promise.all(
          NODES.map(async (id, node) =>
            (await cluster.view(node)).coordinators.find((coordinator) => coordinator.id === id),
          ),
        );
        const same = (key: "appliedIndex" | "stateHash"): boolean =>
          new Set(own.map((one) => one?.[key])).size === 1;
        return (
          same("appliedIndex") &&
          same("stateHash") &&
          own[0]?.stateHash !== "" &&
          own[0]?.appliedIndex
        );
      },
    );
    const down = await cluster.down();
    if (down.code !== 0) throw new Error(`triad down ended with ${down.code}: ${down.stderr}`);
  }, START_MS);

  afterAll(async () => {
    ledger?.[Symbol.dispose]();
  }, START_MS);

  const folderOf = (node: string): string => join(cluster.dataDir, node, "log");

  /** The committed entries, in a form that can be compared. */
  function committed(log: OfflineLog): readonly string[] {
    const entries: string[] = [];
    for (const { index, term, type, data } of log.entries()) {
      if (index > applied) break;
      entries.push(`${index} ${term} ${type} ${Buffer.from(data).toString("base64")}`);
    }
    return entries;
  }

  const nameOf = ({ task, n }: { readonly task: string; readonly n: number }): string =>
    `${task} ${n}`;

  describe("a cluster whose leader and worker are killed", () => {
    it("loses no task, step or fact, and uses no second attempt", () => {
      expect(told.map(({ status }) => status)).toEqual([
        ...Array.from({ length: TASKS + 1 }, () => "completed"),
        "failed",
      ]);
      expect(verified).toEqual(told.map(() => true));
      for (const { steps = [], facts, output, error } of told.slice(0, TASKS)) {
        expect(error).toBeUndefined();
        expect(steps.map(({ n, attempt }) => [n, attempt])).toEqual(
          Array.from({ length: HOPS }, (_, i) => [i + 1, 1]),
        );
        for (let i = 1; i < HOPS; i++) expect(steps[i]?.agent).not.toBe(steps[i - 1]?.agent);
        const marks = Object.fromEntries(
          steps.map(({ agent }, i) => [`mark-${i}`, `${agent} was here`]),
        );
        expect([facts, output]).toEqual([
          { walked: HOPS, missing: [], ...marks },
          `${steps.at(-1)?.agent} took hop ${HOPS - 1}`,
        ]);
      }
    });

    it("still knows idempotency keys", () => {
      expect([again.task, conflict.status, errorOf(conflict)?.code]).toEqual([
        told[0]?.task,
        409,
        "TRIAD_IDEMPOTENCY_CONFLICT",
      ]);
    });
  });

  describe("the logs after a leader and a worker were killed", () => {
    it("have the same entries at all coordinators", () => {
      const [first = [], ...others] = NODES.map((node) => committed(readLog(folderOf(node))));
      expect(first.length).toBeGreaterThan(TASKS);
      expect(Number(first.at(-1)?.split(" ")[0])).toBe(applied);
      for (const other of others) expect(other).toEqual(first);
    });

    // All three have the same entries.
    it("contain every step that clients saw, committed exactly once", () => {
      const known = new Set(told.map(({ task }) => task));
      const replayed = replayLog(folderOf("c1"), applied).filter(({ task }) => known.has(task));
      const steps = new Map(replayed.map((step): [string, ReplayedStep] => [nameOf(step), step]));
      const shown = told.flatMap((task) =>
        stepsOf(task).map((step) => ({ task: task.task, ...step })),
      );
      expect([...steps.keys()].toSorted()).toEqual(shown.map(nameOf).toSorted());
      for (const step of shown) {
        const { commits, agent, output, facts } = steps.get(nameOf(step))!;
        expect({ commits, agent, output, facts }).toEqual({
          commits: 1,
          agent: step.agent,
          output: step.output,
          facts: step.facts,
        });
      }
      expect(shown).toHaveLength(TASKS * HOPS + 1);
    });

    it("contain as many steps as the ledger outside of the cluster, all in the first attempt", () => {
      const keys = new Set(ledger.lines.map(({ key }) => key));
      expect(keys.size).toBe(TASKS * HOPS);
      // After a kill, a step may start again with the same key; that does not count as another
      // attempt.
      expect(ledger.lines.every(({ attempt }) => attempt === 1)).toBe(true);
    });
  });
}
