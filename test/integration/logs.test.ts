/**
 * Tests the logs of a real cluster as a log store reads them: one JSON object per line, each key
 * only once, and every line of a step marked with that step.
 */
import { eventually, type TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Orders, START_MS, startOrders, teamFile } from "./support/orders-cluster.ts";

let cluster: TestCluster;
let orders: Orders;
beforeAll(async () => {
  cluster = await startOrders({
    team: teamFile("talks"),
    coordinators: 1,
    workers: 1,
    env: { TRIAD_LOG_LEVEL: "debug" },
  });
  orders = new Orders(cluster);
}, START_MS);
afterAll(() => cluster?.[Symbol.asyncDispose](), START_MS);

type Line = Readonly<Record<string, unknown>>;

/**
 * The keys that occur twice in their object. Each key is numbered first, because a parser would
 * drop duplicates.
 */
function repeatedKeys(line: string): readonly string[] {
  let n = 0;
  const numbered = line.replace(/"((?:[^"\\]|\\.)*)"(:?)/g, (text, key: string, colon) =>
    colon === ":" ? `"${n++} ${key}":` : text,
  );
  const repeated: string[] = [];
  JSON.parse(numbered, (_key, value: unknown) => {
    if (typeof value === "object" && value !== null && !Array.isArray(value)) {
      const names = Object.keys(value).map((name) => name.slice(name.indexOf(" ") + 1));
      repeated.push(...names.filter((name, index) => names.indexOf(name) !== index));
    }
    return value;
  });
  return repeated;
}

const linesOf = (name: string): readonly string[] => orders.log(name).trimEnd().split("\n");
const parsed = (name: string): readonly Line[] =>
  linesOf(name).map((line) => JSON.parse(line) as Line);

describe("the logs of a cluster", () => {
  it("are JSON lines without duplicate keys, and lines of a step name their task, step and attempt", async () => {
    expect(repeatedKeys('{"id":"c1","at":{"a":1,"a":2},"id":"c1"}')).toEqual(["a", "id"]);
    const { task } = await orders.run("talking");
    await cluster.ask("GET", "/v1/tasks/unknown");
    const said = await eventually("the second attempt is in the log", () => {
      const own = parsed("w1").filter((line) => line["task"] === task);
      return own.filter(({ msg }) => msg === "an error").length === 2 ? own : undefined;
    });
    for (const name of ["c1", "w1"])
      for (const line of linesOf(name)) expect(repeatedKeys(line), line).toEqual([]);

    const step = { worker: "w1", agent: "talker", task, step: 1 };
    expect(said.filter(({ attempt }) => attempt === 2)).toMatchObject([
      { ...step, level: 30, msg: "an order of 7\nin two lines { for: 'anna' }" },
      { ...step, level: "gold", msg: "a level of its own" },
      { ...step, level: 40, msg: "after a wait" },
      { ...step, level: 50, msg: "an error" },
    ]);
    expect(parsed("w1")[0]).toMatchObject({
      level: 30,
      worker: "w1",
      msg: "the team file is read",
    });
  });
});
