/** A step fails if it returns with a call that nobody awaits, or that the AI SDK has dropped. */
import { setTimeout as delay } from "node:timers/promises";
import { generateText, stepCountIs, streamText, tool } from "ai";
import { defineAgent, defineTeam, type StepResult, type Turn } from "triad";
import { type ConversationGiven, testConversation } from "triad/testing";
import { beforeEach, describe, expect, test } from "vitest";
import { z } from "zod";

type Step = (turn: Turn) => Promise<StepResult>;

let done: string[] = [];
beforeEach(() => {
  done = [];
});

function run(step: Step, model: NonNullable<ConversationGiven["model"]> = () => "Hello.") {
  const helper = defineAgent({ name: "helper", step: (turn) => turn.finish() });
  const agents = [defineAgent({ name: "job", step }), helper];
  const team = defineTeam({ name: "shop", model: "openai:m", agents });
  return testConversation(team, { model }).say("Go.", { to: "job" });
}

const send = (turn: Turn, to = "ada") =>
  turn.effect("send", { to }, async () => done.push(await delay(30, to)), {
    undo: () => done.push(`undo ${to}`),
  });
const read = (turn: Turn) => turn.effect("read", {}, () => 1);
const reject = (turn: Turn) =>
  turn.effect("reject", {}, () => Promise.reject(new Error("no")), { retry: { attempts: 1 } });

describe("a step fails if it does not await", () => {
  test.each<[string, (turn: Turn) => unknown]>([
    ['the effect "send"', send],
    ['the effect "send"', (turn) => send(turn).catch(String)],
    ["`turn.generate`", (turn) => turn.generate()],
    ["`turn.call`", (turn) => turn.call("helper", { input: "Go." })],
    ["`turn.fanOut`", (turn) => turn.fanOut([{ to: "helper", input: "Go." }])],
    ["`turn.file`", (turn) => turn.file("a", "a.txt")],
    ["`turn.sleep`", (turn) => turn.sleep("1d")],
    ["`turn.waitFor`", (turn) => turn.waitFor("paid")],
  ])("%s", async (label, begin) => {
    const { error } = await run(async (turn) => {
      begin(turn);
      return turn.finish();
    });
    expect(error).toMatchObject({
      code: "TRIAD_STEP_INVALID",
      message: expect.stringContaining(`without awaiting ${label}`),
    });
  });

  test("the effects of `forEach`, which are recorded and undone", async () => {
    const { error } = await run(async (turn) => {
      await read(turn);
      ["ada", "bob"].forEach(async (to) => {
        await send(turn, to);
      });
      return turn.handoff({ to: "helper" });
    });
    expect(error?.message).toContain('without awaiting the effect "send"');
    expect(done).toEqual(["ada", "bob", "undo bob", "undo ada"]);
  });

  test.each([
    ["is still running", send, read],
    ["has failed", reject, send],
  ])("an effect that %s after another one", async (_state, forgotten, awaited) => {
    const { error } = await run(async (turn) => {
      void forgotten(turn);
      await awaited(turn);
      return turn.finish();
    });
    expect(error?.message).toContain("without awaiting the effect");
  });
});

describe("a step may leave behind", () => {
  const helper = async (turn: Turn) => String(await send(turn));

  test.each<[string, (turn: Turn) => Promise<unknown>]>([
    ["the loser of a race", (turn) => Promise.race([helper(turn), read(turn)])],
    ["a sleep that has lost", (turn) => Promise.race([read(turn), turn.sleep("1d")])],
    ["a call that has lost to a timer", (turn) => Promise.race([helper(turn), delay(1)])],
    ["a call that has lost to a value", (turn) => Promise.race([helper(turn), "cached"])],
    ["the rest of Promise.all", (turn) => Promise.all([helper(turn), reject(turn)]).catch(String)],
    [
      "the rest of a Promise.all that its own code has rejected",
      (turn) => Promise.all([helper(turn), Promise.reject(new Error("no"))]).catch(String),
    ],
    ["an effect that has succeeded", async (turn) => [read(turn), await send(turn)]],
    ["a start", async (turn) => void turn.start("helper", { input: "Go." })],
    [
      "a stream",
      (turn) => streamText({ model: turn.model(), prompt: "Go." }).textStream.getReader().read(),
    ],
  ])("%s", async (_what, work) => {
    const reply = await run(async (turn) => {
      await work(turn);
      return turn.finish({ output: "Done." });
    });
    expect(reply).toMatchObject({ status: "completed", output: "Done." });
  });

  test("a call that has lost to a prepared result", async () => {
    const reply = await run((turn) =>
      Promise.race([
        send(turn).then(() => turn.finish()),
        delay(5, turn.finish({ output: "Late." })),
      ]),
    );
    expect(reply.output).toBe("Late.");
  });
});

describe.each([
  ["generateText", generateText],
  ["streamText", streamText],
])("with `toolApproval` in %s", (_name, ask) => {
  const pay = tool({
    inputSchema: z.object({ euros: z.number() }),
    execute: ({ euros }) => done.push(`paid ${euros}`),
  });
  const runLoop = (settings: object, input: Record<string, number> = { euros: 5 }) =>
    run(
      async (turn) => {
        const options = { model: turn.model(), prompt: "Go.", stopWhen: stepCountIs(3) };
        await (await ask({ ...options, tools: turn.tools({ pay }), ...settings })).text;
        return turn.finish({ output: (await generateText(options)).text });
      },
      [{ calls: [{ name: "pay", input }] }, "Done.", "Done."],
    );

  test("a call that waits for a person fails the step", async () => {
    expect((await runLoop({ toolApproval: { pay: "user-approval" } })).error).toMatchObject({
      code: "TRIAD_STEP_INVALID",
      message: expect.stringContaining(`the model's call of "pay" has not run`),
    });
    expect(done).toEqual([]);
  });

  test.each([
    ["approved", ["paid 5"]],
    ["denied", []],
  ])("a call that is %s does not", async (status, calls) => {
    expect((await runLoop({ toolApproval: { pay: status } })).output).toBe("Done.");
    expect(done).toEqual(calls);
  });

  test("an invalid call in the last round does not", async () => {
    expect((await runLoop({ stopWhen: stepCountIs(1) }, {})).output).toBe("Done.");
  });
});
