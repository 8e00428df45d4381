/**
 * Tests that running steps survive a change of coordinators. A worker's token is part of the state,
 * so workers need not register again and steps don't run again. If an assignment was committed but
 * not sent, a comparison finds it, and it is sent once. A ledger outside Triad counts what really
 * ran.
 */
import { limits } from "@triad/protocol";
import { eventually, type NatsServer, strike, type TestCluster } from "@triad/testkit";
import { beforeAll, expect, it, onTestFailed } from "vitest";
import { Ledger } from "../support/ledger.ts";
import { Orders } from "../support/orders-cluster.ts";
import { readEvents } from "../support/task-events.ts";
import { configOf, type OutageTests } from "./set-up.ts";

export function runningStepsSuite(shared: () => OutageTests): void {
  let server: NatsServer;
  let cluster: TestCluster;
  let orders: Orders;

  beforeAll(() => {
    ({ server, cluster } = shared());
    orders = new Orders(cluster);
  });

  /** nats-server applies changed permissions without closing connections, and logs it. */
  async function reload(config: string): Promise<void> {
    const count = (): number => server.log.match(/Reloaded server configuration/g)?.length ?? 0;
    const before = count();
    server.configure(config);
    if (!strike(server.pid, "SIGHUP")) throw new Error("nats-server is gone");
    await eventually("nats-server has read its permissions", () => count() > before);
  }

  /** How often each worker has registered, according to its log. */
  const registrations = (): readonly number[] =>
    ["w1", "w2"].map((id) => orders.log(id).match(/"msg":"registered"/g)?.length ?? 0);

  it("is not repeated when two of three coordinators are killed, and its worker stays registered", async () => {
    using ledger = new Ledger();
    const before = registrations();
    const { task } = await orders.submit("waiting", { waitMs: 8_000, ledger: ledger.file });
    await eventually("the step runs", () => ledger.count("start") === 1);
    const view = await cluster.steady();
    const follower = view.coordinators.find(({ id }) => id !== view.leader);
    const leader = view.coordinators.find(({ id }) => id === view.leader);
    // This kills a majority, and with it everything in memory about sent assignments.
    expect([leader, follower].map((one) => strike(one?.pid ?? 0, "SIGKILL"))).toEqual([true, true]);
    const after = await eventually("both are there again", async () => {
      const steady = await cluster.steady();
      const pids = steady.coordinators.map(({ pid }) => pid);
      return !pids.includes(leader?.pid ?? 0) && !pids.includes(follower?.pid ?? 0) && steady;
    });
    expect(after.workers.map(({ id, pid }) => [id, pid]).toSorted()).toEqual(
      view.workers.map(({ id, pid }) => [id, pid]).toSorted(),
    );
    const ended = await cluster.outcome(task);
    expect([ended.status, ended.output, ended.steps?.[0]?.attempt]).toEqual([
      "completed",
      "waited",
      1,
    ]);
    expect([ledger.count("start"), ledger.count("aborted")]).toEqual([1, 0]);
    const events = await readEvents(cluster.info.http[0] ?? "", task);
    expect(events.map(({ event }) => event)).toEqual(["accepted", "routed", "step", "completed"]);
    expect(registrations()).toEqual(before);
  });

  it("is not lost when the leader gets SIGTERM, which transfers its leadership and returns as a follower", async () => {
    const submit = (): Promise<{ readonly task: string }> =>
      orders.submit("walking", { hops: 6, waitMs: 200 });
    const running = await Promise.all(Array.from({ length: 8 }, submit));
    for (let stopped = 1; ; stopped++) {
      // Read last, because the leader may have changed while the tasks were submitted.
      const before = await cluster.steady();
      const leader = before.coordinators.find(({ id }) => id === before.leader)!;
      expect(strike(leader.pid, "SIGTERM")).toBe(true);
      running.push(await submit());
      await eventually("the old leader is back, and follows", async () => {
        const now = await cluster.steady();
        return (
          now.coordinators.find(({ id }) => id === leader.id)!.pid !== leader.pid &&
          now.leader !== leader.id
        );
      });
      if (orders.log(leader.id).includes("leadership was handed over")) break;
      // On a busy machine, the time for handing over may run out. It must not do so every time.
      expect(stopped).toBeLessThan(3);
    }
    for (const { task } of running) {
      const ended = await cluster.outcome(task);
      expect([ended.status, ended.steps?.length]).toEqual(["completed", 6]);
    }
  });

  it("that was committed but not dispatched by a killed leader is dispatched once by the next one", async () => {
    using ledger = new Ledger();
    const before = registrations();
    onTestFailed(() => reload(configOf()));
    // From now on no message reaches a worker, as if the leader had died just before sending.
    await reload(configOf({ publish: '{ allow = ">", deny = "triad.*.worker.*.inbox" }' }));
    const { task } = await orders.submit("waiting", { waitMs: 200, ledger: ledger.file });
    const committed = await readEvents(cluster.info.http[0] ?? "", task, {
      until: (events) => events.at(-1)?.event === "routed",
    });
    expect(committed.map(({ event }) => event)).toEqual(["accepted", "routed"]);
    await eventually("the dispatch is on no wire", () =>
      /Publish Violation.*\.worker\.w\d\.inbox/.test(server.log),
    );
    const leader = await orders.leader();
    expect(strike(leader.pid, "SIGKILL")).toBe(true);
    expect(ledger.lines).toEqual([]);
    await reload(configOf());
    const ended = await cluster.outcome(task);
    expect([ended.status, ended.steps?.[0]?.attempt]).toEqual(["completed", 1]);
    expect(ledger.lines.map(({ event, attempt }) => [event, attempt])).toEqual([["start", 1]]);
    expect(registrations()).toEqual(before);
    await cluster.steady();
    const events = await readEvents(cluster.info.http[1] ?? "", task);
    expect(events.filter(({ event }) => event === "routed")).toHaveLength(1);
  });

  it("is not repeated when nats-server is paused for longer than a worker's lease and then killed", async () => {
    using ledger = new Ledger();
    const before = registrations();
    const { task } = await orders.submit("waiting", { waitMs: 1_000, ledger: ledger.file });
    await eventually("the step runs", () => ledger.count("start") === 1);
    server.pause();
    // The step ends meanwhile, but its result can't reach the leader.
    await new Promise((resolve) => setTimeout(resolve, limits.WORKER_LOST_MS + 1_000));
    server.resume();
    // Whatever the leader has appended meanwhile reaches the followers now.
    await new Promise((resolve) => setTimeout(resolve, 200));
    await server.restart("SIGKILL");
    const ended = await cluster.outcome(task);
    expect([ended.status, ended.output, ended.steps?.[0]?.attempt]).toEqual([
      "completed",
      "waited",
      1,
    ]);
    expect([ledger.count("start"), ledger.count("aborted")]).toEqual([1, 0]);
    expect(registrations()).toEqual(before);
    await cluster.steady();
  });
}
