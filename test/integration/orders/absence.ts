/**
 * Tests missing parts: workers, or a majority. Accepted tasks wait and then complete; what can't be
 * accepted is refused in time.
 */
import { request } from "node:http";
import { askOnce, errorOf, strike, type TestCluster } from "@triad/testkit";
import { beforeAll, describe, expect, it } from "vitest";
import { Orders, START_MS, teamFile } from "../support/orders-cluster.ts";

export function absenceSuite(shared: () => TestCluster): void {
  /** How long a coordinator looks for a leader, and the margin for a busy machine. */
  const LEADER_SOUGHT_MS = 2_000;
  const MARGIN_MS = 8_000;

  let cluster: TestCluster;
  let orders: Orders;
  beforeAll(async () => {
    cluster = shared();
    orders = new Orders(cluster);
  }, START_MS);

  const scale = async (workers: number): Promise<void> => {
    const { code, stderr } = await cluster.cli([
      "scale",
      "workers",
      String(workers),
      "--data-dir",
      cluster.dataDir,
    ]);
    expect([code, stderr]).toEqual([0, expect.any(String)]);
  };
  const up = async (): Promise<readonly string[]> =>
    (await orders.workers()).filter(({ state }) => state === "up").map(({ id }) => id);

  describe("a cluster with missing workers or coordinators", () => {
    it("loses no task when a worker is killed, and does not count that as an attempt", async () => {
      const running = await Promise.all(
        Array.from({ length: 12 }, () => orders.submit("walking", { hops: 6, waitMs: 150 })),
      );
      await cluster.killWorker();
      for (const { task } of running) {
        const ended = await cluster.outcome(task);
        expect(ended).toMatchObject({ status: "completed", facts: { walked: 6, missing: [] } });
        expect(ended.steps?.map(({ n, attempt }) => [n, attempt])).toEqual(
          [1, 2, 3, 4, 5, 6].map((n) => [n, 1]),
        );
      }
    });

    it("gives steps to a worker that was started separately with only the address of nats-server", async () => {
      await scale(0);
      const { task } = await orders.submit("voting");
      const flags = [
        "--nats",
        cluster.info.nats,
        "--team",
        teamFile("orders"),
        "--threads",
        "1",
        "--log-level",
        "error",
      ];
      const joined = cluster.cli(["worker", "--id", "w-elsewhere", ...flags]);
      expect((await cluster.outcome(task)).steps?.[0]?.worker).toBe("w-elsewhere");
      const pid = (await orders.workers()).find(({ id }) => id === "w-elsewhere")?.pid ?? 0;
      expect(strike(pid, "SIGTERM")).toBe(true);
      expect((await joined).code).toBe(0);
    });

    it("accepts tasks without a worker, and runs them as soon as one is up", async () => {
      await scale(0);
      expect(await up()).toEqual([]);
      const accepted = await Promise.all(Array.from({ length: 5 }, () => orders.submit("voting")));
      for (const { task } of accepted) expect((await orders.task(task)).status).toBe("running");
      await scale(2);
      for (const { task } of accepted)
        expect(await cluster.outcome(task)).toMatchObject({ status: "completed" });
    });

    it("loses no task and uses no second attempt when workers are scaled down during steps", async () => {
      const running = await Promise.all(
        Array.from({ length: 6 }, () => orders.submit("waiting", { waitMs: 500 })),
      );
      await scale(1);
      for (const { task } of running) {
        const ended = await cluster.outcome(task);
        expect([ended.status, ended.steps?.map(({ attempt }) => attempt)]).toEqual([
          "completed",
          [1],
        ]);
      }
    });

    it("refuses tasks without a majority with a retryable 503, still answers reads, and later accepts them again", async () => {
      await scale(2);
      const view = await cluster.steady();
      const [kept, ...stopped] = view.coordinators;
      for (const { pid } of stopped) process.kill(pid, "SIGSTOP");
      try {
        const from = performance.now();
        const answer = await askOnce(`${kept?.http}/v1/tasks`, "POST", {
          body: { input: "{}", requires: { voting: 1 }, idempotencyKey: "k-minority" },
        });
        expect([answer.status, errorOf(answer)?.retryable]).toEqual([503, true]);
        expect(["TRIAD_NO_LEADER", "TRIAD_UNKNOWN_OUTCOME", "TRIAD_NOT_READY"]).toContain(
          errorOf(answer)?.code,
        );
        expect(performance.now() - from).toBeLessThan(2 * LEADER_SOUGHT_MS + MARGIN_MS);
        expect((await askOnce(`${kept?.http}/v1/cluster`, "GET")).status).toBe(200);
        expect((await askOnce(`${kept?.http}/healthz`, "GET")).status).toBe(200);
      } finally {
        for (const { pid } of stopped) process.kill(pid, "SIGCONT");
      }
      const { task } = await cluster.submit({
        input: "{}",
        requires: { voting: 1 },
        idempotencyKey: "k-minority",
      });
      expect((await cluster.outcome(task)).status).toBe("completed");
    });
  });

  describe("a request from another web site", () => {
    /**
     * Sends headers like a browser. `fetch` does not allow a program to set the host or the origin.
     */
    const post = (
      path: string,
      headers: Readonly<Record<string, string>>,
    ): Promise<{ readonly status: number; readonly text: string }> =>
      new Promise((resolve, reject) => {
        const sent = request(
          `${cluster.info.http[0]}${path}`,
          { method: "POST", headers },
          (answer) => {
            let text = "";
            answer.setEncoding("utf8").on("data", (chunk: string) => {
              text += chunk;
            });
            answer.on("end", () => resolve({ status: answer.statusCode ?? 0, text }));
          },
        );
        sent.on("error", reject);
        sent.end();
      });

    it("can't drain a worker, not even with a foreign Host header", async () => {
      const [worker] = await up();
      for (const headers of [
        { origin: "https://evil.example" },
        { host: "evil.example:7070", origin: "http://evil.example:7070" },
        { origin: "null" },
      ]) {
        const { status, text } = await post(`/v1/workers/${worker}/drain`, headers);
        expect([status, text]).toEqual([403, expect.stringContaining('"TRIAD_ORIGIN_REFUSED"')]);
      }
      expect(await up()).toContain(worker);
    });
  });
}
