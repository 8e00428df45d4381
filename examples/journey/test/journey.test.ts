/**
 * Plays the whole team with the real rules of a cluster, and loses its worker and cancels the task
 * at every point. A simulated travel agency on loopback keeps the ledger: in the end, each part is
 * booked once, or nothing is.
 */
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { TeamDefinition } from "triad";
import { afterAll, beforeAll, expect, test } from "vitest";
import { SmallCluster } from "../../../test/steps/small-cluster.ts";

const PARTS = ["cars", "flights", "hotels", "payments"];
/** More commands than one journey has. */
const MOMENTS = 40;

let agency: Server;
let team: TeamDefinition;
/** Booked now: what, and for which journey. */
const booked = new Map<string, string>();
/** Everything that was ever booked or given back. */
const deeds: string[] = [];
/** Idempotency key → the answer. */
const known = new Map<string, string>();
let declined = "";

/** Like a real service, it does nothing for a key that it knows. */
function answerTo(method: string | undefined, path: string, body: string): string {
  const [, what = "", id = ""] = path.split("/");
  if (method === "DELETE") {
    deeds.push(`${booked.get(id)} back`);
    booked.delete(id);
    return "{}";
  }
  const made = `${what}-${known.size}`;
  booked.set(made, `${(JSON.parse(body) as { readonly to: string }).to} ${what}`);
  deeds.push(`${booked.get(made)}`);
  return JSON.stringify({ id: made, usd: 100 });
}

beforeAll(async () => {
  agency = createServer(async (request, response) => {
    let body = "";
    for await (const piece of request) body += String(piece);
    const key = String(request.headers["idempotency-key"]);
    const isDeclined = declined !== "" && request.url === "/payments" && body.includes(declined);
    if (!isDeclined && !known.has(key))
      known.set(key, answerTo(request.method, request.url ?? "", body));
    response
      .writeHead(isDeclined ? 402 : 200, { "content-type": "application/json" })
      .end(known.get(key) ?? "{}");
  });
  await new Promise<void>((resolve) => agency.listen(0, "127.0.0.1", resolve));
  process.env["TRAVEL_URL"] = `http://127.0.0.1:${(agency.address() as AddressInfo).port}`;
  team = (await import("../team.ts")).default;
});
afterAll(() => agency.close());

const of = (all: Iterable<string>, to: string): readonly string[] =>
  [...all].filter((one) => one.startsWith(`${to} `)).map((one) => one.slice(to.length + 1));

/** Answers the planner's question, and plays the journey until it has ended. */
async function travel(
  cluster: SmallCluster,
  to: string,
  answer: "yes" | "no" = "yes",
): Promise<string> {
  const asked = (): boolean => {
    const [question] = cluster.questions();
    if (question !== undefined) cluster.answer(question, JSON.stringify(answer));
    return question !== undefined;
  };
  if (!(await cluster.settle(to, asked))) return "it hangs";
  return cluster.task(to).status;
}

test("a journey that is not approved or can't be paid gives everything back, and a retry books it again", async () => {
  const refused = new SmallCluster(team);
  refused.open("Rome", "Rome");
  expect([await travel(refused, "Rome", "no"), of(booked.values(), "Rome")]).toEqual([
    "failed",
    [],
  ]);
  // The newest call first.
  expect(of(deeds, "Rome").slice(3)).toEqual(["cars back", "hotels back", "flights back"]);
  const cluster = new SmallCluster(team);
  declined = "Oslo";
  cluster.open("Oslo", "Oslo");
  expect([await travel(cluster, "Oslo"), of(booked.values(), "Oslo")]).toEqual(["failed", []]);
  declined = "";
  cluster.apply({ type: "RetryTask", task: "Oslo", request: "r", assign: [] });
  expect([await travel(cluster, "Oslo"), of(booked.values(), "Oslo").toSorted()]).toEqual([
    "completed",
    PARTS,
  ]);
});

test.each([
  ["is cancelled", "cancelled", [], true, []],
  ["loses its worker", "completed", PARTS, false, [0, 3]],
  ["is cancelled and loses its worker", "cancelled", [], true, [1, 4]],
] as const)(
  "a journey that %s at any moment ends with everything or nothing",
  async (what, status, left, isCancelled, losses) => {
    const ended = await Promise.all(
      Array.from({ length: MOMENTS }, async (_, moment) => {
        const to = `${what.replaceAll(" ", "-")}-${moment}`;
        const cluster = new SmallCluster(team);
        let commands = 0;
        cluster.onCommand = () => {
          const since = commands++ - moment;
          if (isCancelled && since === 0)
            cluster.apply({ type: "EndTask", task: to, status: "cancelled", assign: [] });
          if ((losses as readonly number[]).includes(since)) cluster.lose();
        };
        cluster.open(to, to);
        const outcome = await travel(cluster, to);
        // Each part once, and given back as often as it was booked.
        const times = PARTS.map((part) => of(deeds, to).filter((deed) => deed === part).length);
        return {
          moment,
          outcome,
          booked: of(booked.values(), to).toSorted(),
          isOnce: times.every((n) => n <= 1),
          wasOver: commands <= moment,
        };
      }),
    );
    const expected = ended.map(({ moment, wasOver }) =>
      wasOver
        ? { moment, outcome: "completed", booked: PARTS, isOnce: true, wasOver }
        : { moment, outcome: status, booked: left, isOnce: true, wasOver },
    );
    expect(ended).toEqual(expected);
    expect(ended.filter(({ wasOver }) => !wasOver).length).toBeGreaterThan(15);
  },
);
