/**
 * Tests that every documented metric changes when the event that it counts happens, on coordinators
 * and workers. Values are scraped like Prometheus does, before and after. All tests share one
 * cluster, so each checks only differences.
 */

import { decodeMessage, encodeMessage, subjectsOf } from "@triad/protocol";
import { eventually, type TestCluster } from "@triad/testkit";
import { beforeAll, describe, expect, it } from "vitest";
import { SILENCE_MS_DEFAULT } from "../../../packages/coordinator/src/leader/live/worker-watch.ts";
import { DOCUMENTED_METRICS } from "../support/documented-metrics.ts";
import { Gate } from "../support/gate.ts";
import { Ledger } from "../support/ledger.ts";
import { Orders, START_MS } from "../support/orders-cluster.ts";
import { PlainNats } from "../support/plain-nats.ts";
import { type Labels, type Scrape, scrape } from "../support/prometheus.ts";

export function metricsSuite(shared: () => TestCluster): void {
  let cluster: TestCluster;
  let orders: Orders;

  beforeAll(async () => {
    cluster = shared();
    orders = new Orders(cluster);
  }, START_MS);

  const coordinators = (): Promise<readonly Scrape[]> => Promise.all(cluster.info.http.map(scrape));
  const workers = async (): Promise<readonly Scrape[]> =>
    Promise.all(
      (await orders.workers())
        .filter(({ state }) => state === "up")
        .map(({ http }) => scrape(http)),
    );

  /** Scrapes all processes of one kind, and compares later values with the first ones. */
  class Since {
    readonly #before: readonly Scrape[];
    readonly #scrapes: () => Promise<readonly Scrape[]>;

    private constructor(before: readonly Scrape[], scrapes: () => Promise<readonly Scrape[]>) {
      this.#before = before;
      this.#scrapes = scrapes;
    }

    static async now(scrapes: () => Promise<readonly Scrape[]>): Promise<Since> {
      return new Since(await scrapes(), scrapes);
    }

    /**
     * Waits until each process has grown by exactly this much. For values from the log, which all
     * coordinators count alike.
     */
    async each(name: string, labels: Labels, more: number): Promise<void> {
      let seen: readonly number[] = [];
      await eventually(
        `${name}${JSON.stringify(labels)} moves by ${more} everywhere, not ${seen}`,
        async () => {
          seen = await this.#moved(name, labels);
          return seen.every((value) => value === more);
        },
      ).catch((error: unknown) => {
        throw new Error(`${name}${JSON.stringify(labels)} moved by ${seen}, not by ${more}`, {
          cause: error,
        });
      });
    }

    /** Waits until all processes together have grown by at least this much. */
    async together(name: string, labels: Labels, atLeast: number): Promise<void> {
      await eventually(`${name}${JSON.stringify(labels)} moves by ${atLeast}`, async () => {
        const moved = await this.#moved(name, labels);
        return moved.reduce((sum, value) => sum + value, 0) >= atLeast;
      });
    }

    async #moved(name: string, labels: Labels): Promise<readonly number[]> {
      const after = await this.#scrapes();
      return after.map(
        (one, i) => one.sum(name, labels) - (this.#before[i]?.sum(name, labels) ?? 0),
      );
    }
  }

  describe("the metrics of a cluster", () => {
    it("include every documented metric", async () => {
      const names = new Set(
        [...(await coordinators()), ...(await workers())].flatMap((one) => [...one.declared]),
      );
      expect(DOCUMENTED_METRICS.filter((name) => !names.has(name))).toEqual([]);
    });

    it("count routes, steps, hand-offs, tasks, commits and syncs, and show the negotiation's parameters", async () => {
      const since = await Since.now(coordinators);
      const ended = await orders.run("walking-north", { hops: 2 });
      expect(ended.status).toBe("completed");
      await since.each("triad_route_decisions_total", { agent: "north", reason: "only" }, 1);
      await since.each("triad_route_decisions_total", { agent: "south", reason: "named" }, 1);
      await since.each("triad_steps_total", { agent: "north", outcome: "committed" }, 1);
      await since.each("triad_steps_total", { agent: "south", outcome: "committed" }, 1);
      await since.each("triad_step_seconds_count", { agent: "south" }, 1);
      await since.each("triad_handoffs_total", {}, 1);
      await since.each("triad_tasks_total", { status: "completed" }, 1);
      // Only the leader routes and waits for a majority; every coordinator syncs its log.
      await since.together("triad_route_seconds_count", {}, 2);
      await since.together("triad_commit_seconds_count", {}, 3);
      await since.together("triad_fsync_seconds_count", {}, 3 * 3);
      await since.together("triad_raft_commit_index", {}, 3 * 3);
      await since.together("triad_raft_applied_index", {}, 3 * 3);
      for (const one of await coordinators()) {
        expect(one.sum("triad_raft_term")).toBeGreaterThanOrEqual(1);
        // The team sets no parameters: α = 0.45 / L̄, L̄ = 2λ + β.
        expect(one.sum("triad_negotiation_lipschitz_bound")).toBeCloseTo(2.2, 9);
        expect(one.sum("triad_negotiation_alpha")).toBeCloseTo(0.45 / 2.2, 9);
        expect(one.sum("triad_negotiation_disagreement")).toBeGreaterThan(0);
        expect(one.sum("triad_negotiation_disagreement")).toBeLessThanOrEqual(1);
      }
    });

    it("count tasks by their outcome, and failed attempts", async () => {
      const since = await Since.now(coordinators);
      const failed = await orders.run("throwing");
      const held = await orders.submit("waiting", { waitMs: 60_000 });
      await orders.cancel(held.task);
      const expired = await orders.run("waiting", { waitMs: 60_000 }, { deadlineMs: 200 });
      expect([failed.status, (await orders.task(held.task)).status, expired.status]).toEqual([
        "failed",
        "cancelled",
        "expired",
      ]);
      expect((await orders.run("voting")).status).toBe("completed");
      for (const status of ["completed", "failed", "cancelled", "expired"])
        await since.each("triad_tasks_total", { status }, 1);
      await since.each("triad_steps_total", { agent: "thrower", outcome: "failed" }, 3);
      await since.each("triad_route_decisions_total", { agent: "thrower", reason: "retry" }, 2);
    });

    it("show running tasks at coordinators and running steps at workers", async () => {
      const held = await orders.submit("waiting", { waitMs: 60_000 });
      const shows = (count: number): Promise<true> =>
        eventually(
          `${count} task runs, by every coordinator's figure and by the workers'`,
          async () => {
            const running = (await coordinators()).map((one) => one.sum("triad_tasks_running"));
            const inFlight = (await workers()).reduce(
              (sum, one) => sum + one.sum("triad_worker_in_flight"),
              0,
            );
            return running.every((value) => value === count) && inFlight === count;
          },
        );
      await shows(1);
      await orders.cancel(held.task);
      await shows(0);
    });

    it("show threads, agents and state of the workers, and count their steps and model calls", async () => {
      const since = await Since.now(workers);
      const ended = await orders.run("reciting", {}, { facts: { name: "Ada", city: "Cambridge" } });
      expect(ended.output).toBe("good morning to you");
      await since.together(
        "triad_worker_steps_total",
        { agent: "reciter", outcome: "finished" },
        1,
      );
      await since.together("triad_worker_step_seconds_count", { agent: "reciter" }, 1);
      await since.together("triad_model_tokens_total", { model: "replay", direction: "in" }, 7);
      await since.together("triad_model_tokens_total", { model: "replay", direction: "out" }, 4);
      await since.together(
        "triad_model_cost_usd_total",
        { model: "replay" },
        (7 * 1_000 + 4 * 2_000) / 1e6,
      );
      await since.together("triad_model_seconds_count", { model: "replay", outcome: "ok" }, 1);
      await since.together("triad_view_recall_count", {}, 1);
      // All facts fit into the view.
      await since.together("triad_view_recall_sum", {}, 1);
      for (const one of await workers()) {
        expect(one.sum("triad_worker_threads")).toBe(1);
        expect(one.sum("triad_worker_agents")).toBe(AGENTS);
      }
      await eventually("a worker keeps its actors' state", async () =>
        (await workers()).some((one) => one.sum("triad_worker_state_bytes") > 0),
      );
    });

    it("show a step that waits in a mailbox while its actor is blocked", async () => {
      using ledger = new Ledger();
      const conversation = `mailbox-${Date.now()}`;
      // Later steps of the conversation go to the same worker.
      expect((await orders.run("blocking", {}, { conversation })).status).toBe("completed");
      const first = await orders.submit(
        "blocking",
        { ledger: ledger.file, waitMs: 4_000 },
        { conversation },
      );
      const second = await orders.submit("blocking", { waitMs: 0 }, { conversation });
      await eventually("the step holds its thread", () => ledger.count("start") === 1);
      // The blocked thread does not notice the cancellation, so the same actor's next step must
      // wait for it.
      await orders.cancel(first.task);
      await eventually(
        "one step waits in a mailbox",
        async () => (await workers()).some((one) => one.sum("triad_mailbox_depth") === 1),
        {
          everyMs: 20,
        },
      );
      expect((await cluster.outcome(second.task)).status).toBe("completed");
      expect((await workers()).map((one) => one.sum("triad_mailbox_depth"))).toEqual([0, 0]);
    });

    it("count a write that is refused because of its fence", async () => {
      const held = await orders.submit("waiting", { waitMs: 60_000 });
      await using nats = await PlainNats.connect(cluster.info.nats);
      const leader = await orders.leader();
      const before = await scrape(leader.http);
      const late = {
        type: "StepFinished" as const,
        task: held.task,
        step: 1,
        member: 0,
        fence: 1,
        output: "too late",
        facts: {},
        serviceMs: 1,
        assign: [],
        usage: { tokensIn: 0, tokensOut: 0, costUsd: 0 },
        next: { kind: "finish" as const },
      };
      const request = encodeMessage({ kind: "propose", from: "w9", commands: [late] });
      const reply = decodeMessage(
        await nats.request(subjectsOf(cluster.info.cluster).propose(leader.id), request),
      ).message;
      expect(reply).toMatchObject({ kind: "proposed", results: [{ outcome: "fenced" }] });
      const after = await scrape(leader.http);
      expect(after.sum("triad_fenced_writes_total") - before.sum("triad_fenced_writes_total")).toBe(
        1,
      );
      expect((await orders.task(held.task)).status).toBe("running");
      await orders.cancel(held.task);
    });

    it("count the lost step and the fenced write of a paused worker, and show how long it was paused", async () => {
      using ledger = new Ledger();
      using gate = new Gate();
      const since = await Since.now(coordinators);
      const { task } = await orders.submit("waiting", { ledger: ledger.file, waitFor: gate.file });
      await eventually("the step runs", () => ledger.count("start") === 1);
      const paused = await orders.busyWorker();
      const before = await scrape(paused.http);
      const pausing = cluster.pause(paused.pid, SILENCE_MS_DEFAULT + 3_000);
      // The worker is stopped by now. Its step ends as soon as it continues.
      gate.open();
      await pausing;
      await since.each("triad_steps_total", { agent: "waiter", outcome: "lost" }, 1);
      await since.each("triad_route_decisions_total", { agent: "waiter", reason: "lost" }, 1);
      let longest = 0;
      await eventually(
        "the paused worker counts its void write, and says how long it stood",
        async () => {
          const after = await scrape(paused.http);
          longest = Math.max(longest, after.sum("triad_event_loop_lag_seconds"));
          return (
            longest > 1 &&
            after.sum("triad_worker_fenced_writes_total") >
              before.sum("triad_worker_fenced_writes_total")
          );
        },
      );
      const ended = await cluster.outcome(task);
      expect([ended.status, ended.steps?.[0]?.attempt]).toEqual(["completed", 1]);
      await cluster.steady();
      // It registers again once and stays registered over several heartbeats: the earlier silence
      // must not count again.
      expect((await orders.run("waiting", { waitMs: 1_500 })).status).toBe("completed");
      expect(orders.log(paused.id).match(/"msg":"registered"/g)).toHaveLength(2);
    });

    it("show how long a coordinator's event loop was blocked", async () => {
      const view = await cluster.steady();
      const follower = view.coordinators.find(({ id }) => id !== view.leader);
      await scrape(follower?.http ?? "");
      await cluster.pause(follower?.pid ?? 0, 700);
      expect(
        (await scrape(follower?.http ?? "")).sum("triad_event_loop_lag_seconds"),
      ).toBeGreaterThan(0.5);
    });

    it("count elections, and show the new term and exactly one leader", async () => {
      const leader = await orders.leader();
      const others = cluster.info.http.filter((http) => http !== leader.http);
      const survivors = (): Promise<readonly Scrape[]> => Promise.all(others.map(scrape));
      const since = await Since.now(survivors);
      await cluster.killLeader();
      await since.together("triad_raft_elections_total", {}, 1);
      await since.together("triad_raft_is_leader", {}, 1);
      await since.together("triad_raft_term", {}, 2);
      await cluster.steady();
      await eventually("exactly one coordinator says that it leads", async () => {
        const leaders = (await coordinators()).reduce(
          (sum, one) => sum + one.sum("triad_raft_is_leader"),
          0,
        );
        return leaders === 1;
      });
    });

    it("have no ids of tasks or conversations in their labels", async () => {
      const { task, conversation } = await orders.submit("voting");
      await cluster.outcome(task);
      for (const one of [...(await coordinators()), ...(await workers())]) {
        expect(one.text).not.toContain(task);
        expect(one.text).not.toContain(conversation);
        expect([...one.labelValues].filter((value) => /^[tc]-[0-9a-z]{26}$/.test(value))).toEqual(
          [],
        );
      }
    });
  });

  /** Number of agents in the team of orders. */
  const AGENTS = 13;
}
