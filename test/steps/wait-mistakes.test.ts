/** A signal that is received twice, and a question that is never awaited. Also a model inside a tool. */
import { defineTool, type Turn } from "triad";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { z } from "zod";
import { WaitChecks } from "../../packages/agent-worker/src/tools/waits/wait-checks.ts";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import { runTool } from "./failing-calls.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

beforeEach(() => virtualTime()[Symbol.dispose]);

type Work = (turn: Turn) => Promise<unknown>;

const REPEATED = expect.stringContaining('already received the signal "order"');
const UNAWAITED = expect.stringContaining("without awaiting `turn.ask`");

const inTool =
  (work: Work, options: object = {}): Work =>
  async (turn) => {
    const sell = defineTool({
      description: "Sells.",
      inputSchema: z.object({}),
      execute: () => work(turn),
      ...options,
    });
    return turn.tools({ sell }).sell.execute({}, { toolCallId: "c" } as never);
  };

const createTeam = (work: Work) =>
  teamOf(["job"], async (turn) => {
    const result = await work(turn);
    return result === "again"
      ? turn.handoff({ to: "job" })
      : turn.finish({ output: String(result) });
  });

/** The signals "order" and "paid" have come, and each question gets a yes. */
async function run(work: Work) {
  const cluster = new SmallCluster(createTeam(work));
  for (const name of ["order", "paid"]) cluster.signal(name);
  cluster.open("t", "Go.");
  await cluster.settle(
    "t",
    () => cluster.questions().map((one) => cluster.answer(one, '"yes"')).length > 0,
  );
  return { ...cluster.task("t"), warnings: [...new Set(cluster.warnings)], cluster };
}

const waitOnce: Work = (turn) => turn.waitFor("order");
const waitTwice: Work = (turn) => waitOnce(turn).then(() => waitOnce(turn));
const forgetAwait: Work = async (turn) => String(turn.ask("Pay?")) !== "no";

describe.each<[string, (work: Work) => Work]>([
  ["a step", (work) => work],
  ["a tool", inTool],
  ["a tool without a record", (work) => inTool(work, { effect: false })],
])("in %s", (_name, place) => {
  test.each([
    ["a second wait", waitTwice, REPEATED],
    ["an unawaited question", forgetAwait, UNAWAITED],
  ])("%s fails at once", async (_what, work, message) => {
    const { error, warnings } = await run(place(work));
    expect(error).toMatchObject({ code: "TRIAD_STEP_INVALID", message });
    expect(error?.details).toEqual({ isNonRetryable: true });
    expect(warnings).toContainEqual(message);
  });

  test("parallel waits for one signal only warn", async () => {
    const work: Work = (turn) => Promise.all([waitOnce(turn), waitOnce(turn)]);
    expect(await run(place(work))).toMatchObject({ status: "completed", warnings: [REPEATED] });
  });

  test.each<[string, Work]>([
    ["waits for two names", (turn) => waitOnce(turn).then(() => turn.waitFor("paid"))],
    ["a returned question", (turn) => turn.ask("Pay?")],
    ["the loser of a race", (turn) => Promise.race([waitOnce(turn), turn.ask("Pay?")])],
    [
      "a question that is awaited later",
      async (turn) => {
        const answer = turn.ask("Pay?");
        await waitOnce(turn);
        return await answer;
      },
    ],
  ])("nothing is reported for %s", async (_what, work) => {
    expect(await run(place(work))).toMatchObject({ status: "completed", warnings: [] });
  });
});

test.each<[string, Work]>([
  ["call of a tool", (turn) => inTool(waitOnce)(turn).then(() => inTool(waitOnce)(turn))],
  ["step", (turn) => waitOnce(turn).then(() => turn.step === 1 && "again")],
])("a second %s that gets the same signal only warns", async (_what, work) => {
  expect(await run(work)).toMatchObject({ status: "completed", warnings: [REPEATED] });
});

test("an answered question wins a race like any resolved promise", async () => {
  const { output } = await run(async (turn) => {
    const answer = turn.ask("Pay?");
    await answer;
    return Promise.race([answer, "open"]);
  });
  expect(output).toBe("yes");
});

test("a tool with an unawaited question runs once and is undone, even if its error is caught", async () => {
  const done: string[] = [];
  const pay = inTool((turn) => forgetAwait(turn).then(() => done.push("pay")), {
    undo: () => done.push("refund"),
  });
  const { status } = await run((turn) => pay(turn).catch(String));
  expect([status, done]).toEqual(["failed", ["pay", "refund"]]);
});

test.each([waitTwice, inTool(forgetAwait, { effect: false })])(
  "a task that has passed a mistake under an earlier release goes on (%#)",
  async (mistake) => {
    const work: Work = async (turn) => [
      await mistake(turn),
      await turn.waitFor("packed"),
      await turn.waitFor("sent"),
    ];
    // Such a release let the mistake pass, and recorded no decision about it.
    const check = vi.spyOn(Object(WaitChecks.prototype), "failsHere").mockReturnValue(false);
    const { cluster, status } = await run(work).finally(() => check.mockRestore());
    expect(status).toBe("waiting");
    cluster.deployed = createTeam(work);
    cluster.versionOf = () => "0002";
    for (const name of ["packed", "sent"]) {
      cluster.signal(name);
      await cluster.rest();
    }
    expect(cluster.task("t").status).toBe("completed");
  },
);

test("`turn.generate` inside a tool does not get the agent's tools", async () => {
  const execute = async (_: unknown, { turn }: { turn: Turn }) =>
    (await turn.generate({ prompt: "Sum it up." })).text;
  const script = [{ calls: [{ name: "pay", input: {} }] }, "Short.", "Done."];
  const { chat } = await runTool(String, { effect: false, execute }, {}, script);
  expect((chat.modelRequests[1]?.tools ?? []).map(({ name }) => name)).toEqual([]);
});
