/**
 * Tests a nats-server that disconnects a coordinator as a slow consumer, has too small a limit, or
 * refuses credentials for a while. Every process must keep its pid: recovering through a restart
 * does not count.
 */
import { createHash, randomUUID } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { encodeMessage, subjectsOf } from "@triad/protocol";
import {
  ask,
  askOnce,
  errorOf,
  eventually,
  type NatsServer,
  strike,
  type TaskView,
  type TestCluster,
} from "@triad/testkit";
import { beforeAll, expect, it } from "vitest";
import { Ledger } from "../support/ledger.ts";
import { Load } from "../support/load.ts";
import { Orders } from "../support/orders-cluster.ts";
import { PlainNats } from "../support/plain-nats.ts";
import { agreement, expectRunOnce, pidsOf } from "../support/recovery.ts";
import type { Order } from "../teams/orders.ts";
import { configOf, type OutageTests, PASSWORD, urlOf } from "./set-up.ts";

const HOPS = 3;
/**
 * One chunk. A worker sends no further chunk to a coordinator that has not answered the last one,
 * but every output has a first chunk.
 */
const OUTPUT_BYTES = 200_000;

export function natsServerSuite(shared: () => OutageTests): void {
  let server: NatsServer;
  let cluster: TestCluster;
  let orders: Orders;

  beforeAll(() => {
    ({ server, cluster } = shared());
    orders = new Orders(cluster);
  });

  async function runAt(urls: readonly string[], order: Order): Promise<TaskView> {
    const body = {
      input: JSON.stringify(order),
      requires: { waiting: 1 },
      idempotencyKey: randomUUID(),
    };
    const { task } = (await ask(urls, "POST", "/v1/tasks", { body })).json as TaskView;
    return eventually(`task ${task} ends`, async () => {
      const view = (await ask(urls, "GET", `/v1/tasks/${task}?wait=5s`)).json as TaskView;
      return view.status === "running" || view.status === "waiting" ? undefined : view;
    });
  }

  const timesLogged = (words: string): number => server.log.split(words).length - 1;

  it.each(["follower", "leader"])(
    "catches up after its stopped %s was disconnected as a slow consumer, without a restart",
    async (role) => {
      const before = await cluster.steady();
      const stopped = before.coordinators.find(
        ({ id }) => (id === before.leader) === (role === "leader"),
      )!;
      const cutBefore = timesLogged("Slow Consumer");
      const lossesOf = (id: string): number => orders.log(id).split('"connected":false').length - 1;
      const lossesBefore = lossesOf(stopped.id);
      // Ask only the others, because a client would wait long for a paused coordinator.
      const others = before.coordinators
        .filter(({ id }) => id !== stopped.id)
        .map(({ http }) => http);
      using load = new Load(8, () => runAt(others, { outputBytes: OUTPUT_BYTES }));
      await load.more(8);
      const isCutOff = (): boolean => timesLogged("Slow Consumer") > cutBefore;
      await using line = await PlainNats.connect(urlOf(server));
      const bytes = new Uint8Array(OUTPUT_BYTES).fill(1);
      const chunk = encodeMessage({
        kind: "chunkPut",
        hash: createHash("sha256").update(bytes).digest("hex"),
        bytes,
      });
      expect(strike(stopped.pid, "SIGSTOP")).toBe(true);
      try {
        // A silent coordinator soon gets few messages. Repeated chunks of an output fill its socket
        // buffers, however large they are.
        await eventually("the server cuts it off", () => {
          for (let copies = 0; copies < 10; copies++)
            line.publish(subjectsOf(cluster.info.cluster).chunk(stopped.id), chunk);
          return isCutOff();
        });
        await load.more(4);
      } finally {
        strike(stopped.pid, "SIGCONT");
      }
      await eventually("it knows that it was cut off", () => lossesOf(stopped.id) > lossesBefore);
      await load.more(4);
      await load.stop();
      await agreement(cluster);
      expect(pidsOf(await cluster.steady())).toEqual(pidsOf(before));
      for (const { task, status } of load.ended) {
        expect(status).toBe("completed");
        const there = (await cluster.askAt(stopped.http, "GET", `/v1/tasks/${task}`))
          .json as TaskView;
        expect([there.status, there.output?.length]).toEqual(["completed", OUTPUT_BYTES]);
      }
    },
  );

  it("refuses tasks while max_payload is too small after a restart of nats-server, and then continues", async () => {
    const pids = pidsOf(await cluster.steady());
    const { task } = await orders.submit("waiting", { waitMs: 1_500, outputBytes: OUTPUT_BYTES });
    server.configure(`${configOf()}\nmax_payload: 100KB`);
    await server.restart();
    await eventually("every process says what is wrong", () =>
      ["c1", "c2", "c3", "w1", "w2"].every((name) =>
        orders.log(name).includes("accepts messages up to"),
      ),
    );
    const refusal = await askOnce(`${cluster.info.http[0]}/v1/tasks`, "POST", {
      body: { input: "{}", requires: { waiting: 1 } },
    });
    expect([refusal.status, errorOf(refusal)?.retryable]).toEqual([503, true]);
    server.configure(configOf());
    await server.restart();
    const ended = await cluster.outcome(task);
    expect([ended.status, ended.output?.length]).toEqual(["completed", OUTPUT_BYTES]);
    expect(pidsOf(await cluster.steady())).toEqual(pids);
  });

  it("keeps trying while nats-server refuses its credentials, then continues, and runs no step twice", async () => {
    using ledger = new Ledger();
    const pids = pidsOf(await cluster.steady());
    const running = await Promise.all(
      Array.from({ length: 6 }, () =>
        orders.submit("waiting", { ledger: ledger.file, waitMs: 3_000 }),
      ),
    );
    await eventually("all of them run", () => ledger.count("start") === 6);
    server.configure(configOf({ password: "another-one" }));
    await server.restart();
    // All connections are refused several times, so a client that gives up after one or two
    // refusals would be missing afterwards.
    await eventually(
      "all were refused again and again",
      () => timesLogged("authentication error") >= pids.length * 8,
    );
    server.configure(configOf());
    await server.restart();
    const next = await orders.run("walking-north", { ledger: ledger.file, hops: HOPS });
    expect(next.status).toBe("completed");
    for (const { task } of running) {
      const ended = await cluster.outcome(task);
      expect([ended.status, ended.steps?.map(({ attempt }) => attempt)]).toEqual([
        "completed",
        [1],
      ]);
    }
    expectRunOnce(ledger, running.length + HOPS);
    await agreement(cluster);
    expect(pidsOf(await cluster.steady())).toEqual(pids);
    const logs = join(cluster.dataDir, "logs");
    for (const file of readdirSync(logs))
      expect(readFileSync(join(logs, file), "utf8"), file).not.toContain(PASSWORD);
  });
}
