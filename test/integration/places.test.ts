/**
 * A guarantee belongs to the call, and not to the kind of agent around it. This table tries each
 * rule (places/rules.ts) in each place (places/team.ts), on a real server with worker threads.
 */
import { once } from "node:events";
import { rmSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { TriadClient } from "@triad/client";
import { createTestServer, ModelServer, runCli } from "@triad/testkit";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { CheckReport } from "../../packages/cli/src/deploy-check/check-report.ts";
import { type Deployment, OWNER_TOKEN, startServer } from "../stories/deployments.ts";
import { Cell, Observer } from "./places/cell.ts";
import { LOCKS, RULES, type Rule } from "./places/rules.ts";

const TEAM = join(import.meta.dirname, "places/team.ts");
const cells = new Map<string, Cell>();
let model: ModelServer;
let server: Deployment;
let observer: Observer;
let env: Record<string, string>;

const shop = createTestServer(async (request, response) => {
  const [, id = "", path = ""] = (request.url ?? "").split("/");
  const key = request.headers["idempotency-key"];
  const [status, body] = await (cells.get(id) as Cell).serve(path, await text(request), key);
  response.writeHead(status, { connection: "close" }).end(body);
});

beforeAll(async () => {
  await once(shop.listen(0, "127.0.0.1"), "listening");
  // The simulated model calls its tool and repeats the result. Its other texts are never the same.
  model = await ModelServer.start(({ messages = [], tools }) => {
    const result = messages.findLast(({ role }) => role === "tool");
    if (result !== undefined) return { text: String(result.content) };
    const [cell] = /cell\d+[\w-]+/.exec(JSON.stringify(messages)) ?? [];
    return tools?.length
      ? { calls: [{ name: "run", input: { cell, n: model.requests.length } }] }
      : { text: `Text ${model.requests.length}` };
  });
  env = {
    LOCKS,
    MODEL_URL: model.url,
    SHOP_URL: `http://127.0.0.1:${(shop.address() as AddressInfo).port}`,
  };
  server = await startServer(env, { team: TEAM });
  observer = new Observer(await TriadClient.connect({ urls: server.urls, token: OWNER_TOKEN }));
});

afterAll(async () => {
  await server?.stop();
  await model?.[Symbol.asyncDispose]();
  shop.closeAllConnections();
  shop.close();
  rmSync(LOCKS, { recursive: true });
});

const nameCell = (rule: Rule, place: string): string =>
  `cell${RULES.indexOf(rule)}-${rule.program}-${place}`;
const listCells = (rule: Rule): Cell[] =>
  rule.places.flatMap((place) => cells.get(nameCell(rule, place)) ?? []);

async function begin(rule: Rule): Promise<void> {
  for (const place of rule.places) {
    const cell = new Cell(nameCell(rule, place), place, observer);
    cells.set(cell.id, cell);
    rule.prepare?.(cell);
    await cell.submit();
  }
}

/** Plays all places of a rule at once, and reports each as a test. */
function describeRule(rule: Rule): void {
  describe(rule.title, () => {
    let checks: Promise<void>[];
    beforeAll(async () => {
      if (rule.disruption === undefined) await begin(rule);
      checks = listCells(rule).map(async (cell) => {
        if (rule.disruption !== undefined) await cell.endWait();
        await rule.check(cell);
      });
      await Promise.allSettled(checks);
    });
    it.each(rule.places)("in %s", (place) => checks[rule.places.indexOf(place)]);
  });
}

async function beginAndWait(rules: readonly Rule[]): Promise<void> {
  for (const rule of rules) {
    await begin(rule);
    await Promise.all(listCells(rule).map((cell) => cell.reachWait()));
  }
}

const {
  kill = [],
  deploy = [],
  none = [],
} = Object.groupBy(RULES, ({ disruption }) => disruption ?? "none");

describe("after a crash", () => {
  beforeAll(() => beginAndWait(kill).then(() => server.disrupt("kill")));
  for (const rule of kill) describeRule(rule);
});

describe("after a deployment", () => {
  let report: CheckReport;
  beforeAll(async () => {
    await beginAndWait(deploy);
    const { stdout } = await runCli(
      ["deploy", TEAM, "--check", "--json", "--url", ...server.urls],
      {
        env: { ...process.env, ...env, VERSION: "2", TRIAD_API_TOKEN: OWNER_TOKEN },
        cwd: LOCKS,
        timeoutMs: 120_000,
      },
    );
    report = JSON.parse(stdout);
    await server.disrupt("deploy");
  });

  it("the check has foreseen the stops, also those of failed tasks", async () => {
    const { tasks } = await observer.read();
    const stopping = report.groups.flatMap((one) => (one.verdict === "stops" ? one.tasks : []));
    const foreseen = tasks.filter(({ task }) => stopping.includes(task)).map(({ input }) => input);
    const expected = deploy
      .filter(({ program }) => ["renamed", "split", "endsEarly", "otherInput"].includes(program))
      .flatMap(listCells)
      // There the model is called again before the step ends, so the check can't tell.
      .filter(({ isChat, id }) => !isChat && !id.endsWith("endsEarly-generate"));
    expect(foreseen.sort()).toEqual(expected.map(({ id }) => id).sort());
  });

  for (const rule of deploy) describeRule(rule);
});

for (const rule of none) describeRule(rule);
