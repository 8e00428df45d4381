/** `turn.waitFor` in steps and tools, with crashes, deadlines, calls, undo and replays. */

import { type Json, limits } from "@triad/protocol";
import fc from "fast-check";
import { defineAgent, defineTeam, defineTool, type Turn } from "triad";
import { replayTask, runStep, testConversation } from "triad/testing";
import { beforeEach, describe, expect, test } from "vitest";
import { z } from "zod";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import { createSignalCommand } from "../../packages/coordinator/src/api/requests/signal-command.ts";
import { recordingOf } from "../../packages/coordinator/src/api/views/recording.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

beforeEach(() => virtualTime()[Symbol.dispose]);

/** No JSON Schema can say this. */
const schema = z.object({
  euros: z.coerce.number().refine((euros) => euros % 10 === 0, "odd sum"),
});
const awaitPayment = (turn: Turn) =>
  turn.waitFor("invoice:7", { schema, deadline: "3d", otherwise: null });
type Work = (turn: Turn) => Promise<unknown>;

const createStepTeam = (work: Work) =>
  teamOf(["clerk", "cashier"], async (turn) =>
    turn.finish({ output: JSON.stringify(await work(turn)) }),
  );

const createTool = (work: Work, options: object = {}) =>
  defineTool({
    description: "Collects a payment.",
    inputSchema: z.object({}),
    execute: (_input, { turn }) => work(turn),
    ...options,
  });

const runInTool =
  (work: Work, options?: object): Work =>
  async (turn) =>
    turn
      .tools({ collect: createTool(work, options) })
      .collect.execute({}, { toolCallId: "c" } as never);

const PLACES: Readonly<Record<string, (work: Work) => Work>> = {
  "a step": (work) => work,
  "a tool": runInTool,
  "a tool without a record": (work) => runInTool(work, { effect: false }),
  "a called agent": (work) => async (turn) =>
    turn.input === "collect"
      ? work(turn)
      : JSON.parse((await turn.call("cashier", { input: "collect" })).output),
};

const sendPayment = (cluster: SmallCluster, data: Json) =>
  cluster.apply(createSignalCommand("", "invoice:7", data));

describe.each(Object.entries(PLACES))("a wait in %s", (_name, place) => {
  const team = createStepTeam(place(awaitPayment));

  test("gets the first signal that fits, whenever it comes and the worker is lost", async () => {
    const moment = fc.integer({ min: 0, max: 12 });
    const payments = fc.array(fc.constantFrom(1, 2, 3, 10, 20), { maxLength: 6 });
    const property = fc.asyncProperty(
      payments,
      fc.array(moment),
      moment,
      async (sums, sentAt, crashAt) => {
        const cluster = new SmallCluster(team);
        const unsent = [...sums];
        const sendNext = (): boolean => {
          const euros = unsent.shift();
          if (euros !== undefined) sendPayment(cluster, { euros });
          return euros !== undefined;
        };
        let commands = 0;
        cluster.onCommand = () => {
          if (sentAt.includes(commands)) sendNext();
          if (commands++ === crashAt) cluster.lose();
        };
        cluster.open("t", "buy");
        await cluster.settle("t", sendNext);
        const euros = sums.find((sum) => sum >= 10);
        const expected = JSON.stringify(euros === undefined ? null : { euros });
        expect(cluster.task("t").output).toBe(expected);
        expect(await cluster.replay("t")).toBe(expected);
      },
    );
    await fc.assert(property, { numRuns: 15 });
  });

  test("says why a signal does not fit, takes no answer, and keeps its deadline", async () => {
    const chat = testConversation(team);
    await chat.say("buy", { to: "clerk" });
    await chat.wait("2d");
    expect(await chat.signal("invoice:7", { euros: 1 })).toMatchObject({
      status: "waiting",
      question: undefined,
      awaitedSignals: [{ name: "invoice:7", misfit: "euros: odd sum" }],
    });
    await expect(chat.answer("paid")).rejects.toMatchObject({ code: "TRIAD_EFFECT_NOT_WAITING" });
    expect((await chat.wait("25h")).output).toBe("null");
  });

  test("can catch the end of its deadline", async () => {
    const work: Work = (turn) => turn.waitFor("x", { deadline: "1h" }).catch(({ code }) => code);
    const chat = testConversation(createStepTeam(place(work)));
    await chat.say("buy", { to: "clerk" });
    expect((await chat.wait("2h")).output).toBe('"TRIAD_SIGNAL_LATE"');
  });

  test.each([[[1, 40]], [[1]]])("is replayed with the recorded signals %j", async (sums) => {
    const cluster = new SmallCluster(team);
    for (const euros of sums) sendPayment(cluster, { euros });
    cluster.open("t", "buy");
    await cluster.settle("t");
    const recording = await recordingOf(cluster.state, cluster.task("t"), () =>
      expect.unreachable(),
    );
    expect((await replayTask(team, recording)).verdict).toBe("same");
  });
});

test.each([{}, { effect: false }, { needsApproval: true }])(
  "the model knows that its call of a tool with %j waits",
  async (options) => {
    const tools = { collect: createTool(awaitPayment, options) };
    const agents = [defineAgent({ name: "clerk", instructions: "Sell.", tools })];
    const team = defineTeam({ name: "shop", model: "openai:unused", agents });
    const chat = testConversation(team, {
      model: [{ calls: [{ name: "collect" }] }, "Not yet.", "Thanks."],
    });
    await chat.say("A kettle, please.");
    if ("needsApproval" in options) await chat.answer("yes");
    expect((await chat.say('{"euros":40}')).output).toBe("Not yet.");
    expect(JSON.stringify(chat.modelRequests.at(-1))).toContain("It has begun, and waits.");
    const reply = await chat.signal("invoice:7", { euros: 50 });
    expect(reply?.output).toBe("Thanks.");
    expect(reply?.toolCalls.at(-1)?.result).toEqual({ euros: 50 });
  },
);

test("a tool that skips its question on the next run does not take the answer for the signal", async () => {
  let runs = 0;
  const work: Work = async (turn) => {
    if (runs++ === 0) await turn.ask("Have you paid?");
    return turn.waitFor("invoice:7");
  };
  const chat = testConversation(createStepTeam(runInTool(work)));
  await chat.say("buy");
  expect((await chat.answer({ seq: 1, data: "paid" })).status).toBe("waiting");
});

test("a missed deadline fails the task at once, and its retry takes a late signal", async () => {
  const chat = testConversation(createStepTeam((turn) => turn.waitFor("x", { deadline: "1h" })));
  await chat.say("buy");
  expect((await chat.wait("61m")).error?.code).toBe("TRIAD_SIGNAL_LATE");
  await chat.signal("x", "late");
  expect((await chat.retry()).output).toBe('"late"');
});

test("a retry gets the signal that came while its task had failed", async () => {
  const work: Work = (turn) =>
    Promise.all([turn.waitFor("a"), turn.waitFor("b", { deadline: "1h" })]);
  const chat = testConversation(createStepTeam(work));
  await chat.say("buy");
  expect((await chat.wait("2h")).status).toBe("failed");
  await chat.signal("a", 1);
  expect((await chat.retry()).awaitedSignals).toEqual([{ name: "b" }]);
  expect((await chat.signal("b"))?.output).toBe("[1,null]");
});

test("a signal can race with a person and a sleep", async () => {
  const work: Work = (turn) =>
    Promise.race([turn.ask("Paid in cash?"), turn.sleep("1d"), turn.waitFor("x")]);
  const chat = testConversation(createStepTeam(work));
  expect((await chat.say("buy")).question).toBe("Paid in cash?");
  expect((await chat.signal("x", "by card"))?.output).toBe('"by card"');
});

test("a cancelled wait undoes the work before it, and a signal does not wake it", async () => {
  const undone: unknown[] = [];
  const work: Work = async (turn) => {
    await turn.effect("invoice", {}, () => 7, { undo: (id) => void undone.push(id) });
    return awaitPayment(turn);
  };
  const chat = testConversation(createStepTeam(work));
  await chat.say("buy");
  await chat.cancel();
  await chat.signal("invoice:7", { euros: 40 });
  expect([(await chat.wait("4d")).status, undone]).toEqual(["cancelled", [7]]);
});

test("an edited step goes on with its wait, and takes no signal of another name", async () => {
  const runWork = (work: Work, given: object) =>
    runStep(createStepTeam(work), "clerk", { input: "buy", ...given });
  const waiting = await runWork(awaitPayment, {});
  expect(waiting.outcome).toBe("waiting");
  const signals = { "invoice:7": "paid" };
  const paid = await runWork((turn) => turn.waitFor("invoice:7"), { after: waiting, signals });
  expect(paid.output).toBe('"paid"');
  const renamed = await runWork((turn) => turn.waitFor("invoice:8"), { after: paid });
  expect(renamed).toMatchObject({
    outcome: "waiting",
    question: expect.stringMatching(/no longer fits.*invoice:8/s),
  });
});

test.each([
  ["", {}],
  [7, {}],
  ["a\n", {}],
  ["x".repeat(257), {}],
  ["x", { otherwise: 1 }],
  ["x", { schema: {} }],
])("a wait with wrong arguments is refused (%#)", async (name, options) => {
  const team = createStepTeam((turn) => turn.waitFor(name as string, options as object));
  expect((await runStep(team, "clerk", { input: "buy" })).error?.code).toBe("TRIAD_STEP_INVALID");
});

test("a tool has enough effects to find the last signal that a name can keep", async () => {
  const chat = testConversation(createStepTeam(runInTool(awaitPayment)));
  for (let n = 0; n < limits.SIGNALS_PER_NAME_MAX - 1; n++)
    await chat.signal("invoice:7", `pending ${n}`);
  await chat.signal("invoice:7", { euros: "40" });
  expect((await chat.say("buy", { to: "clerk" })).output).toBe('{"euros":40}');
});
