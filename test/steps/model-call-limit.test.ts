/** `modelCallsMax` counts the model calls that the current version has made in all runs of a step. */
import type { Turn } from "triad";
import { expect, test } from "vitest";
import { fakeModel } from "../../packages/agent-worker/test/support/models.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

type Work = (turn: Turn) => Promise<unknown>;

const createTeam = (work: Work, agent: object = {}) =>
  teamOf(["job"], async (turn) => turn.finish({ output: String(await work(turn)) }), {
    model: "openai:simulated",
    ...agent,
  });

function openJob(work: Work, modelCallsMax: number) {
  const prompts: unknown[] = [];
  const model = fakeModel("simulated", async ({ prompt }) => {
    prompts.push(prompt);
    return { text: "ok", tokensIn: 1, tokensOut: 1 };
  });
  const cluster = new SmallCluster(createTeam(work, { modelCallsMax }), async () => model);
  cluster.open("t", "Go.");
  return { cluster, prompts };
}

/** Makes the model calls `from` to `to`, without the last one. */
async function generate(turn: Turn, from: number, to: number, afterEach?: Work): Promise<void> {
  for (let n = from; n < to; n++) {
    await turn.generate({ prompt: `Row ${n}.` });
    await afterEach?.(turn);
  }
}

const sleep: Work = (turn) => turn.sleep("1m");

test("a loop ends at the limit although it is suspended after each call", async () => {
  const { cluster, prompts } = openJob((turn) => generate(turn, 0, Infinity, sleep), 5);
  await cluster.settle("t");
  expect([cluster.task("t").error?.code, prompts.length]).toEqual(["TRIAD_EFFECTS_TOO_MANY", 5]);
});

test("a loop ends at the limit although its worker crashes", async () => {
  const { cluster, prompts } = openJob((turn) => generate(turn, 0, Infinity), 10);
  const crashesAt = new Set([4, 8]);
  cluster.onCommand = () => crashesAt.delete(prompts.length) && cluster.lose();
  await cluster.settle("t");
  expect([cluster.task("t").error?.code, new Set(prompts).size, crashesAt.size]).toEqual([
    "TRIAD_EFFECTS_TOO_MANY",
    10,
    0,
  ]);
});

async function deployAfterWait(
  before: Work,
  after: Work,
  agent?: object,
): Promise<ReturnType<typeof openJob>> {
  const work: Work = async (turn) => [
    await before(turn),
    await turn.waitFor("go"),
    await after(turn),
  ];
  const job = openJob(work, 10_000);
  const { cluster } = job;
  await cluster.rest();
  cluster.deployed = createTeam(work, agent);
  cluster.versionOf = () => "0002";
  cluster.signal("go");
  await cluster.settle("t");
  return job;
}

test("a waiting step continues although another version has made more than 1,000 calls", async () => {
  const { cluster, prompts } = await deployAfterWait(
    (turn) => generate(turn, 0, 1_001),
    (turn) => generate(turn, 1_001, 1_003),
  );
  expect([cluster.task("t").status, prompts.length]).toEqual(["completed", 1_003]);
}, 60_000);

test("the new version still has its own limit", async () => {
  const { cluster, prompts } = await deployAfterWait(
    (turn) => generate(turn, 0, 8),
    (turn) => generate(turn, 8, Infinity, sleep),
    { modelCallsMax: 5 },
  );
  expect([cluster.task("t").error?.code, prompts.length]).toEqual(["TRIAD_EFFECTS_TOO_MANY", 13]);
});
