/**
 * Jobs outlive the passing errors of a simulated service, in a cluster that loses a worker and its
 * leader meanwhile. `SEED=7` tries other jobs and faults, and `COUNT` more of them.
 */
import { SeededRandom, TestCluster } from "@triad/testkit";
import { TriadClient } from "triad/client";
import { afterAll, beforeAll, expect, it } from "vitest";
import { FlakyService } from "./support/flaky-service.ts";
import { type JobPlan, PARTS, runPlainly } from "./support/job-parts.ts";
import { START_MS, teamFile } from "./support/orders-cluster.ts";

const SEED = Number(process.env["SEED"] ?? 1);
const COUNT = Number(process.env["COUNT"] ?? 40);
const PATIENCE = { timeout: 300_000 };

const service = new FlakyService(SEED);
let cluster: TestCluster;
let client: TriadClient;

beforeAll(async () => {
  const env = { SERVICE_URL: await service.start() };
  cluster = await TestCluster.start({ team: teamFile("retries"), env });
  await cluster.steady();
  client = await TriadClient.connect({ urls: cluster.info.http });
}, START_MS);
afterAll(async () => {
  await client?.close();
  await cluster?.[Symbol.asyncDispose]();
  service.stop();
}, START_MS);

it("a start that will never go on frees its locks, unlike one that waits", PATIENCE, async () => {
  const inputs = ["waits", "throws", "returns", "outage"];
  const tasks = await Promise.all(inputs.map((input) => client.submit({ to: "holder", input })));
  const listFreed = (): string[] =>
    inputs.filter((input) => service.requests.includes(`/unlock/${input}`));
  await expect.poll(listFreed, PATIENCE).toEqual(inputs.slice(1));
  await client.cancel(tasks.at(-1)!.id);
});

it("a pause stands in the tree and the metrics, and a cancellation ends it", PATIENCE, async () => {
  const { id } = await client.submit({ to: "patient", input: "Read." });
  await expect
    .poll(async () => (await client.tree(id)).rows.slice(2, 4), PATIENCE)
    .toMatchObject([
      { name: "read", state: "running" },
      { name: "try 1", text: "503 /down", note: expect.stringContaining("next try at") },
    ]);
  const readMetrics = async (): Promise<string> =>
    (await fetch(`${cluster.info.http[0]}/metrics`)).text();
  await expect
    .poll(readMetrics, PATIENCE)
    .toMatch(/triad_call_retries_total\{agent="patient".*\} [1-9]/);

  await client.cancel(id);
  expect((await cluster.outcome(id)).status).toBe("cancelled");
  expect((await client.tree(id)).rows[2]).toMatchObject({ name: "read", state: "failed" });
});

const runTasks = (...words: string[]) =>
  cluster.cli(["tasks", ...words, "--data-dir", cluster.dataDir]);
const countQuestions = async (agent: string): Promise<number> =>
  (await client.questions({ agent })).total;

it("an operator sees several unknown outcomes, and answers them at once", PATIENCE, async () => {
  const [first, second, other] = await Promise.all(
    ["reset", "reset", "full"].map((input) => client.submit({ to: "mailer", input })),
  );
  await expect.poll(() => countQuestions("mailer"), PATIENCE).toBe(6);
  expect((await runTasks("show", first!.id)).stdout).toMatch(/it threw: reset.*--failed/s);

  const typed = await runTasks("answer", first!.id, "retry", "--effect", "1");
  expect(typed.stderr).toContain("would be recorded as the result");

  const words = ["resolve", "--all", "--agent", "mailer", "--match", "RESET"];
  expect((await runTasks(...words, "--done", "1", "--yes")).stderr).toContain("only one call");
  const unconfirmed = await runTasks(...words, "--failed");
  expect(unconfirmed.stderr).toMatch(/Call: mail \{"to":"bo"\}\n {2}Error: reset.*4 calls.*--yes/s);
  expect(await countQuestions("mailer")).toBe(6);

  expect((await runTasks(...words, "--failed", "--yes")).stdout).toBe("4 calls answered\n");
  for (const task of [first!, second!])
    expect((await cluster.outcome(task.id)).output).toBe('["Error: reset","Error: reset"]');
  expect(await countQuestions("mailer")).toBe(2);
  expect(service.requests.filter((path) => path.startsWith("/mail/"))).toHaveLength(6);
  await client.cancel(other!.id);
});

it("failed undos run again, for one task and for all", PATIENCE, async () => {
  const hotels = ["hotel1", "hotel2", "hotel3"];
  for (const hotel of hotels) service.rejected.add(`/${hotel}/undo`);
  const tasks = await Promise.all(hotels.map((input) => client.submit({ to: "booker", input })));
  await expect.poll(() => countQuestions("booker"), PATIENCE).toBe(3);
  service.rejected.clear();

  expect((await runTasks("answer", tasks[0]!.id, "retry")).code).toBe(0);
  const rest = await runTasks("resolve", "--all", "--undos", "--match", "422", "--repeat", "--yes");
  expect(rest.stdout).toBe("2 failed undos answered\n");
  expect(rest.stderr).toContain('Call: hotel {"city":"Rome"}');
  for (const { id } of tasks) expect((await cluster.outcome(id)).status).toBe("failed");
  const undone = service.acts.filter((path) => path.startsWith("/hotel"));
  expect(undone.sort()).toEqual(hotels.map((hotel) => `/${hotel}/undo`));
});

it(
  "a suspended step wakes for its retries, and takes an answer between them",
  PATIENCE,
  async () => {
    const { id } = await client.submit({ to: "seller", input: "Sell." });
    const countReads = (): number =>
      service.requests.filter((path) => path === "/down/price").length;
    await expect.poll(countReads, PATIENCE).toBeGreaterThanOrEqual(3);
    await client.answer(id, "yes");
    expect((await cluster.outcome(id)).output).toBe("yes");
  },
);

it("a retry does not wait for its rate limit beyond `retryForMs`", PATIENCE, async () => {
  const { id } = await client.submit({ to: "hasty", input: "Read." });
  expect((await cluster.outcome(id)).output).toBe("Error: 503 /down/quote");
  expect(service.requests.filter((path) => path === "/down/quote")).toHaveLength(1);
});

it(`random jobs end as without faults and crashes, with seed ${SEED}`, PATIENCE, async () => {
  const random = new SeededRandom(SEED);
  const drawPart = (): JobPlan["parts"][number] => ({
    kind: random.pick(Object.keys(PARTS)),
    size: random.integer(2, 12),
  });
  const plans = Array.from(
    { length: COUNT },
    (_, n): JobPlan => ({
      path: `/job${n}`,
      parts: Array.from({ length: random.integer(1, 3) }, drawPart),
    }),
  );

  // By the number of the request whose response waits for it.
  const crashes = new Map([
    [random.integer(2 * COUNT, 4 * COUNT), () => cluster.killWorker()],
    [random.integer(6 * COUNT, 9 * COUNT), () => cluster.killLeader()],
  ]);
  let requests = 0;
  service.beforeResponse = () => crashes.get(++requests)?.();

  const ends = await Promise.all(
    plans.map(async (plan) => {
      const { id } = await client.submit({ to: "job", input: JSON.stringify(plan) });
      const { status, output } = await cluster.outcome(id, PATIENCE.timeout);
      return status === "completed" ? output : status;
    }),
  );
  for (const [n, plan] of plans.entries()) {
    const acts = service.acts.filter((path) => path.startsWith(`${plan.path}/`)).sort();
    expect({ end: ends[n], acts }, JSON.stringify(plan)).toEqual(await runPlainly(plan));
  }
  expect(requests).toBeGreaterThan(Math.max(...crashes.keys()));
});
