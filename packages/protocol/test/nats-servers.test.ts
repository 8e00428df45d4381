/**
 * Tests how processes choose among several nats-servers, on simulated connections and on real ones.
 */
import type { NatsConnection } from "@nats-io/transport-node";
import { eventually, NatsServer } from "@triad/testkit";
import fc from "fast-check";
import { expect, it } from "vitest";
import { connectNats } from "../src/nats/nats-connection.ts";
import { ServerSearch } from "../src/nats/nats-servers.ts";

const LIST = ["10.0.0.5:4222", "10.0.0.6:4222", "10.0.0.7:4222"];
const TURN_MS = 250;
const STAY_MS = 1_500;

type Servers = Parameters<ReturnType<ServerSearch["picker"]>>[0];
const SERVERS = LIST.map((listen) => ({
  listen,
  hostname: listen.split(":")[0]!,
  reconnects: 0,
  gossiped: false,
})) as unknown as Servers;

/** A connection that reaches only some servers, and moves at once. */
class Process {
  readonly search = new ServerSearch();
  at: string;
  readonly reaches: ReadonlySet<string>;
  readonly #pick = this.search.picker();

  constructor(own: string, reaches: readonly string[]) {
    this.at = own;
    this.reaches = new Set(reaches);
    const connection = {
      info: { client_ip: own.split(":")[0], connect_urls: LIST },
      getServer: () => this.at,
      getServers: () => SERVERS,
      reconnect: async () => this.#dial(),
    };
    void this.search.add(connection as unknown as NatsConnection);
  }

  #dial(): void {
    for (let tries = 0; tries < LIST.length; tries++) {
      const picked = this.#pick(SERVERS, null);
      this.at = (picked as { readonly listen: string } | null)?.listen ?? LIST[0]!;
      if (this.reaches.has(this.at)) return;
    }
  }
}

it("a majority meets at the first server although the servers have lost each other", () => {
  const away = fc.array(fc.nat(20_000), { minLength: 3, maxLength: 3 });
  fc.assert(
    fc.property(away, (begins) => {
      const all = LIST.map((own) => new Process(own, LIST));
      for (let nowMs = 0; nowMs < 20_000 + 12 * STAY_MS; nowMs += TURN_MS) {
        for (const [i, one] of all.entries())
          if (nowMs >= begins[i]!) one.search.turn(false, nowMs);
        if (
          nowMs > Math.max(...begins) &&
          all.filter(({ at }) => at === LIST[0]).length > all.length / 2
        )
          return;
      }
      expect.fail(`${begins} never met`);
    }),
    { seed: 25, numRuns: 200 },
  );
});

it("real connections meet at one of two servers that don't reach each other", async () => {
  await using first = await NatsServer.start();
  await using second = await NatsServer.start();
  const servers = [first, second].map(({ url }) => url);
  const all = await Promise.all(
    servers.map(async (url, i) => {
      const search = new ServerSearch();
      const connection = await connectNats([url, ...servers.toSpliced(i, 1)].join(","), {
        name: `test-${i}`,
        timeoutMs: 2_000,
        search,
      });
      return { search, connection };
    }),
  );
  for (const nowMs of [0, STAY_MS]) for (const { search } of all) search.turn(false, nowMs);
  const [listener, speaker] = all.map(({ connection }) => connection);
  let met = false;
  listener!.subscribe("met", {
    callback: () => {
      met = true;
    },
  });
  await eventually("one hears the other", () => {
    speaker!.publish("met");
    return met;
  });
  for (const { connection } of all) await connection.close();
});

it("a process that reaches its cluster stays where it is", () => {
  const one = new Process(LIST[1]!, LIST);
  for (let nowMs = 0; nowMs < 60_000; nowMs += TURN_MS)
    expect(one.search.turn(true, nowMs)).toBeUndefined();
  expect(one.at).toBe(LIST[1]);
});

it("an election moves nobody", () => {
  const one = new Process(LIST[1]!, LIST);
  expect(one.search.turn(false, 0)).toBeUndefined();
  expect(one.search.turn(false, STAY_MS - 1)).toBeUndefined();
  expect(one.search.turn(true, STAY_MS)).toBeUndefined();
  expect(one.search.turn(false, STAY_MS + 1)).toBeUndefined();
  expect(one.at).toBe(LIST[1]);
  expect(one.search.turn(false, 2 * STAY_MS + 1)).toBe(LIST[1]);
  expect(one.at).toBe(LIST[0]);
});
