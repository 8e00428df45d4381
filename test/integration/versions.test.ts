/**
 * Tests a team that is changed ten times while tasks arrive, and a worker that is lost in between.
 * Every task must end with the version of its time, and a ledger outside must contain each one
 * once. One coordinator and its workers run in this process and exchange the same messages as
 * separate processes.
 */

import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { type RunningWorker, runWorker, type WorkerOptions } from "@triad/agent-worker/main";
import { TriadClient, type VersionView } from "@triad/client";
import { type CoordinatorNode, LocalNats, startCoordinator } from "@triad/coordinator/main";
import { FEATURE_LEVEL } from "@triad/protocol";
import { createTestServer, eventually, freePorts } from "@triad/testkit";
import pino from "pino";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { RefundOptions } from "./teams/refunds.ts";

const CHANGES = 10;
const BETWEEN_TASKS_MS = 50;
const START_MS = 60_000;

const folder = mkdtempSync(join(tmpdir(), "triad-versions-"));
const team = join(folder, "team.ts");
const ledger = join(folder, "ledger");
const log = pino({ level: "silent" });
const bus = new LocalNats();
let coordinator: CoordinatorNode;
let client: TriadClient;

/**
 * Saves version n of the team. Its answer is in an imported file, and every second version has an
 * additional agent.
 */
function save(n: number, broken = false): void {
  writeFileSync(join(folder, "words.ts"), `export const word: string = "version ${n}";\n`);
  const more =
    n % 2 === 0
      ? ""
      : '{ name: "extra", prompt: { template: "x" }, capabilities: { extra: 1 }, step: (turn) => turn.finish({ output: "x" }) },';
  const source = `import { appendFileSync } from "node:fs";
import { defineTeam } from "@triad/agent-worker";
import { word } from "./words.ts";

export default defineTeam({
  name: "shop",
  agents: [
    ${more}
    {
      name: "clerk", prompt: { template: "${n} {{input:text}}" }, capabilities: { book: 1 },
      async step(turn) {
        ${broken ? 'throw new TypeError("prices is not a function");' : ""}
        await turn.effect("book", {}, (key) => appendFileSync(${JSON.stringify(ledger)}, key + "\\n"));
        await new Promise((resolve) => setTimeout(resolve, 30));
        return turn.finish({ output: word });
      },
    },
    {
      name: "asker", prompt: { template: "x" }, capabilities: { ask: 1 },
      step: async (turn) => turn.finish({ output: word + ", " + (await turn.ask("${n === 0 ? "Shal" : "Shall"} I send it?")) }),
    },
  ],
});
`;
  writeFileSync(team, source);
}

interface Started extends RunningWorker {
  /** Cuts the worker's connection, as if its machine had failed. */
  lose(): Promise<void>;
}

async function start(id: string, more: Partial<WorkerOptions> = {}): Promise<Started> {
  const connection = bus.connect();
  const worker = await runWorker({
    nats: "",
    connection,
    team,
    id,
    threads: 1,
    log,
    ...more,
  });
  await eventually(`${id} is up`, async () =>
    (await client.cluster()).workers.some((one) => one.id === id && one.state === "up"),
  );
  return { ...worker, lose: () => connection.close() };
}

const booked = (): readonly string[] => readFileSync(ledger, "utf8").trim().split("\n");

beforeAll(async () => {
  writeFileSync(ledger, "");
  const port = await freePorts();
  const peer = { id: "c1", raftId: 1, node: "n1", http: `http://127.0.0.1:${port}` };
  const place = { ...peer, cluster: "versions", peers: [peer], nats: "", host: "127.0.0.1", port };
  const around = {
    log,
    bus,
    onRemoved: () => undefined,
    onFatal: (error: Error) => expect.unreachable(error.message),
  };
  coordinator = await startCoordinator(
    { ...place, dataDir: join(folder, "c1"), bootstrap: true },
    around,
  );
  client = await TriadClient.connect({ url: peer.http });
  await eventually(
    "the coordinator leads",
    async () => (await client.cluster()).level === FEATURE_LEVEL,
  );
}, START_MS);

afterAll(async () => {
  await client?.close();
  await coordinator?.stop();
  rmSync(folder, { recursive: true, force: true });
}, START_MS);

it("a team that changes ten times under load runs every task exactly once, and a broken version is rolled back", {
  timeout: 3 * START_MS,
}, async () => {
  save(0);
  let worker = await start("w0");
  const question = await client.submit({ input: "x", requires: { ask: 1 } });
  const tasks: Promise<{ readonly status: string; readonly output?: string }>[] = [];
  const ending: Promise<void>[] = [];
  let isOver = false;
  const load = (async () => {
    while (!isOver) {
      tasks.push(
        client.submit({ input: "x", requires: { book: 1 } }).then((task) => task.result()),
      );
      await pause(BETWEEN_TASKS_MS);
    }
  })();
  for (let n = 1; n <= CHANGES; n++) {
    save(n);
    const next = await start(`w${n}`);
    ending.push(n === CHANGES / 2 ? worker.lose() : worker.stop());
    worker = next;
  }
  isOver = true;
  await Promise.all([load, ...ending]);
  const ended = await Promise.all(tasks);
  expect(ended.filter(({ status }) => status !== "completed")).toEqual([]);
  expect(new Set(ended.map(({ output }) => output)).size).toBeGreaterThan(CHANGES / 2);
  // A call that was running on the lost worker is made again with the same key.
  expect(new Set(booked()).size).toBe(tasks.length);
  expect(booked().length - tasks.length).toBeLessThan(CHANGES);

  // The answer was given to the text of the first version, so the task asks again.
  await client.resolveEffect(question.id, 1, { done: "no" });
  await expect
    .poll(async () => (await client.task(question.id)).waitingFor?.[0]?.question)
    .toBe("Shall I send it?");
  await expect(client.answer(question.id, "yes")).rejects.toMatchObject({
    code: "TRIAD_QUESTION_REQUIRED",
  });
  await client.answer(question.id, "yes", (await client.task(question.id)).waitingFor?.[0]);
  expect(await question.result()).toMatchObject({
    status: "completed",
    output: `version ${CHANGES}, yes`,
  });

  save(CHANGES + 1, true);
  const broken = await start("broken");
  const during = await Promise.all(
    Array.from({ length: 5 }, () =>
      client.submit({ input: "x", requires: { book: 1 } }).then((task) => task.result()),
    ),
  );
  expect(during.map(({ output }) => output)).toEqual(Array(5).fill(`version ${CHANGES}`));
  expect(
    (await client.versions()).find(({ takenBack }) => takenBack !== undefined)?.takenBack,
  ).toContain("prices is not a function");
  await Promise.all([broken.stop(), worker.stop()]);
});

it("an idle cluster keeps a mistyped model out, and lets a good or an overruled one in", async () => {
  const asked: string[] = [];
  await using provider = createTestServer(async (request, response) => {
    const { model } = (await json(request)) as { model: string };
    asked.push(model);
    const choices = [{ index: 0, delta: { content: "OK" }, finish_reason: "stop" }];
    if (model === "mistyped") response.writeHead(404).end('{"error":{"message":"No such model."}}');
    else response.end(`data: ${JSON.stringify({ choices })}\n\ndata: [DONE]\n\n`);
  }).listen(0, "127.0.0.1");
  await once(provider, "listening");
  const saveModel = (name: string): void => {
    const model = `openai-compatible:http://127.0.0.1:${(provider.address() as AddressInfo).port}/v1#${name}`;
    const agents = [{ name: "desk", instructions: "Greet." }];
    const options = JSON.stringify({ name: "shop", model, agents });
    writeFileSync(
      team,
      `import { defineTeam } from "@triad/agent-worker"; export default defineTeam(${options});`,
    );
  };

  saveModel("first");
  const first = await start("first");
  saveModel("second");
  const second = await start("second");
  saveModel("mistyped");
  const refused = await runWorker({
    nats: "",
    connection: bus.connect(),
    team,
    id: "refused",
    threads: 1,
    log,
  });
  expect(await refused.done).toBe(1);
  expect(refused.failure()?.message).toMatch(/--skip-model-check.*No such model/);
  expect((await client.cluster()).versionFaults).toMatchObject([{ kind: "refused" }]);

  const overruled = await start("overruled", { skipModelCheck: true });
  expect(asked).toEqual(["second", "mistyped"]);
  await Promise.all([first.stop(), second.stop(), overruled.stop()]);
});

describe("a version whose tool fails", () => {
  const provider = createTestServer(async (request, response) => {
    const { messages, stream } = (await json(request)) as {
      messages: readonly { role: string }[];
      stream?: boolean;
    };
    const pay = { name: "pay", arguments: "{}" };
    const isPaid = messages.at(-1)?.role === "tool";
    const message = isPaid
      ? { content: "Done." }
      : { tool_calls: [{ index: 0, id: "c1", type: "function", function: pay }] };
    const end = { index: 0, finish_reason: isPaid ? "stop" : "tool_calls" };
    const body = JSON.stringify({ choices: [{ ...end, [stream ? "delta" : "message"]: message }] });
    response.end(stream ? `data: ${body}\n\ndata: [DONE]\n\n` : body);
  });
  let stable: Started;
  let saved = 0;

  function deploy(options: Partial<RefundOptions>): Promise<Started> {
    const modelUrl = `http://127.0.0.1:${(provider.address() as AddressInfo).port}/v1`;
    const all = { modelUrl, payment: "works", ...options, n: ++saved };
    const source = `import { createTeam } from "${import.meta.resolve("./teams/refunds.ts")}";
export default createTeam(${JSON.stringify(all)});`;
    writeFileSync(team, source);
    return start(`refunds-${saved}`);
  }

  /** Runs tasks one after the other, and returns the version that was current before them. */
  async function refund(to: string, count: number): Promise<VersionView | undefined> {
    const tested = (await client.versions()).find(({ current }) => current)?.version;
    for (let n = 0; n < count; n++) {
      if (to === "chat") {
        const parts = [{ type: "text", text: "Refund." } as const];
        const messages = [{ id: "m", role: "user", parts } as const];
        await Array.fromAsync(await client.runChat({ id: `${saved}-${n}`, user: "ada", messages }));
      } else {
        const { status } = await (await client.submit({ to, input: "Refund." })).result();
        expect(status).toBe("completed");
      }
    }
    return (await client.versions()).find(({ version }) => version === tested);
  }

  beforeAll(async () => {
    await once(provider.listen(0, "127.0.0.1"), "listening");
    stable = await deploy({});
    await refund("instructed", 1);
  }, START_MS);

  afterAll(async () => {
    await stable.stop();
    provider.close();
  }, START_MS);

  it.each([
    ["instructed", "bug"],
    ["unrecorded", "bug"],
    ["generate", "wrappedBug"],
    ["caller", "bug"],
    ["chat", "bug"],
  ] as const)("is rolled back if the tool of the agent %s throws a %s", async (to, payment) => {
    const canary = await deploy({ payment });
    expect(await refund(to, 4)).toMatchObject({
      share: 0,
      failures: 0,
      toolCalls: 3,
      failedToolCalls: 3,
      takenBack: expect.stringMatching(/bug in the tool "pay".*reading 'order'/),
      uncheckedAgents: [{ agent: "chat" }],
    });
    await canary.stop();
  });

  it.each(["rejects", "refuses"] as const)("is only reported if its tool %s", async (payment) => {
    const [before] = await client.versions();
    const canary = await deploy({ payment });
    const tested = await refund("instructed", 5);
    expect(tested).toMatchObject({ share: 1, toolCalls: 5, failedToolCalls: 5 });

    const { versionFaults, coordinators } = await client.cluster();
    expect(versionFaults).toMatchObject([{ kind: "regression", name: "instructed", tool: "pay" }]);
    const metrics = await (await fetch(`${coordinators[0]?.http}/metrics`)).text();
    expect(metrics).toContain('triad_fault{kind="regression",name="instructed"} 1');
    expect(metrics).toContain(
      `triad_version_tool_calls_total{version="${tested?.version}",tool="pay",outcome="failed"} 5`,
    );
    await client.shareVersion(before?.version ?? "", 1);
    await canary.stop();
  });

  it("stays if the tool was as broken before", async () => {
    // Without a worker of the previous version, the broken one can't be rolled back.
    await stable.stop();
    stable = await deploy({ payment: "bug" });
    await refund("instructed", 5);
    const next = await deploy({ payment: "bug" });
    expect(await refund("instructed", 5)).toMatchObject({ share: 1, failedToolCalls: 5 });
    expect((await client.cluster()).versionFaults).toBeUndefined();
    await next.stop();
  });
});
