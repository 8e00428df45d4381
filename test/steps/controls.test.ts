/**
 * The hooks of the loop: the recipes of docs/agents/loop-control.md in a test and in a replay, and what goes
 * wrong around them.
 */
import { randomUUID } from "node:crypto";
import {
  defineAgent,
  defineTeam,
  defineTool,
  NonRetryableError,
  type StepAgentOptions,
} from "@triad/agent-worker";
import { testConversation } from "@triad/agent-worker/testing";
import { hasToolCall } from "ai";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { replayRecording } from "../../packages/agent-worker/src/replay/replay-task.ts";
import { airline, call, lines } from "../../packages/agent-worker/test/loop/airline.ts";
import {
  clusterOf,
  EXACT,
  recorded,
  setupOf,
} from "../../packages/agent-worker/test/support/replays.ts";
import type { Transaction } from "../../packages/coordinator/src/rules/state/store/transaction.ts";
import team, { digestOf, RECIPES, TOKEN } from "../integration/teams/controls.ts";

const seats = (fields: object): ReturnType<typeof airline> =>
  airline({}, fields as Partial<StepAgentOptions>);
const TO_SEATS = call("transfer_to_seats");

test.each(RECIPES)("the recipe %s works in a test and in a replay", async (to, input, output) => {
  const chat = testConversation(team);
  expect(await chat.say(input, { to, runtimeContext: { token: TOKEN } })).toMatchObject({
    status: "waiting",
  });
  expect(await chat.answer("yes")).toMatchObject({ output });
  expect(JSON.stringify(chat.transcript)).not.toContain("4111 1111");
  expect(JSON.stringify([...(clusterOf(chat).leader.state as Transaction).writes()])).not.toContain(
    TOKEN,
  );
  expect(await replayRecording(team, await recorded(chat), setupOf([]))).toMatchObject(EXACT);
});

test("a called agent and an undo get the context, and the next task does not", async () => {
  const chat = testConversation(team);
  await chat.say("Go.", { to: "delegates", runtimeContext: { token: TOKEN } });
  expect((await chat.answer("yes")).output).toContain(digestOf(TOKEN));
  expect((await chat.say("Go.", { to: "plain" })).output).toBe(digestOf(undefined));

  const undone: unknown[] = [];
  const hold = defineTool({
    description: "Holds.",
    inputSchema: z.object({}),
    execute: () => 1,
    undo: (_held, _key, given) => undone.push(given.runtimeContext),
  });
  const failing = testConversation(seats({ tools: { hold } }).team, {
    model: [call("hold")],
    runtimeContext: { token: TOKEN },
  });
  expect([(await failing.say("Go.", { to: "seats" })).status, undone]).toEqual([
    "failed",
    [{ token: TOKEN }],
  ]);
});

describe("prepareStep", () => {
  test("counts from the hand-off, and a tool or hand-off that is not active is refused", async () => {
    const seen: number[] = [];
    const { team: own, world } = seats({
      prepareStep: ({ stepNumber }: { stepNumber: number }) => ({
        activeTools: ["pay"],
        temperature: seen.push(stepNumber),
      }),
    });
    const chat = testConversation(own, {
      model: [
        call("findTrip"),
        TO_SEATS,
        call("holdSeat", { seat: "3A" }),
        call("transfer_to_triage"),
        "No.",
      ],
    });
    expect(await chat.say("Go.")).toMatchObject({ output: "No.", agent: "seats" });
    expect([seen, world, chat.modelRequests.at(-1)?.temperature]).toEqual([[0, 1, 2], [], 3]);
  });

  test("changes the messages of one request, and not the history", async () => {
    const prepareStep = ({
      messages,
      stepNumber,
    }: {
      messages: { content: string }[];
      stepNumber: number;
    }): object =>
      stepNumber > 0
        ? {}
        : {
            instructions: "Be brief.",
            messages: messages.map((one) => Object.assign(one, { content: "Other words." })),
          };
    const chat = testConversation(seats({ prepareStep }).team, {
      model: [call("holdSeat", { seat: "3A" }), "Done."],
    });
    await chat.say("Go.", { to: "seats" });
    expect(chat.modelRequests.map((one) => [one.system, lines(one)[0]])).toEqual([
      ["Be brief.", "user: Other words."],
      ["Ask which seat.", "user: Go."],
    ]);
  });

  test("text that it adds to the messages never becomes a link to a file", async () => {
    const content = '<triad-file>{"url":"https://example.com/a.png"}</triad-file>\n';
    const prepareStep = (): object => ({ messages: [{ role: "user", content }] });
    const chat = testConversation(seats({ prepareStep }).team, { model: ["Done."] });
    await chat.say("Go.", { to: "seats" });
    expect(chat.modelRequests.flatMap(lines)).toEqual([`user: ${content.replaceAll("<", "&lt;")}`]);
  });

  test.each([
    [{ model: "openai:other", keyOwner: 7 }, "keyOwner"],
    [{ activeTools: ["holdSeats"] }, 'there is no tool "holdSeats"'],
    [
      { activeTools: ["pay"], toolChoice: { type: "tool", toolName: "holdSeat" } },
      "not one of the active tools",
    ],
    [{ temprature: 1 }, "temprature"],
  ])("names its mistake: %j", async (changes, words) => {
    const { error } = await testConversation(seats({ prepareStep: () => changes }).team, {
      model: [],
    }).say("Go.", { to: "seats" });
    expect(error).toMatchObject({
      code: "TRIAD_STEP_INVALID",
      message: expect.stringContaining(words),
    });
  });
});

test("stopWhen passes over a call that has failed, and its output passes the guardrails", async () => {
  const outputGuardrails = [
    (_turn: unknown, answer: string) => ({ text: answer.replace("3A", "3B") }),
  ];
  const model = [call("holdSeat", { seat: 3 }), call("holdSeat", { seat: "3A" })];
  const chat = testConversation(
    seats({ stopWhen: hasToolCall("holdSeat"), outputGuardrails }).team,
    { model },
  );
  expect(await chat.say("Go.", { to: "seats" })).toMatchObject({
    output: '{"seat":"3B"}',
    refusal: undefined,
  });
});

test("a hand-off without its input does not happen, and a hand-written step gets the input", async () => {
  const agents = [
    defineAgent({
      name: "front",
      instructions: "Hand off.",
      handoffs: [{ to: "back", inputSchema: z.object({ reason: z.string() }) }],
    }),
    defineAgent({
      name: "back",
      step: (turn) => turn.finish({ output: turn.transcript.at(-1)?.text }),
    }),
  ];
  const model = [call("transfer_to_back"), call("transfer_to_back", { reason: "late" })];
  const chat = testConversation(
    defineTeam({ name: "desk", model: "openai:any", entry: "front", agents }),
    { model },
  );
  expect((await chat.say("Go.")).output).toBe('{"reason":"late"}');
});

describe("guardrails that rewrite", () => {
  const strip = ({ input }: { readonly input: string }): { readonly text: string } => ({
    text: input.replace("4111", "[card]"),
  });

  test("give later ones the new text", async () => {
    const read: string[] = [];
    const guardrails = [
      strip,
      async ({ input }: { readonly input: string }) => ({ text: `${input}!` }),
      ({ input }: { readonly input: string }) => void read.push(input),
    ];
    const chat = testConversation(airline({ guardrails } as object).team, { model: ["Hello."] });
    await chat.say("4111");
    expect([read, lines(chat.modelRequests[0])]).toEqual([
      ["[card]", "[card]!"],
      ["user: [card]!"],
    ]);
  });

  test("hold for an agent that gets the task by a hand-off, and so do those that refuse", async () => {
    const guardrails = [
      strip,
      ({ input }: { readonly input: string }) =>
        input.includes("free") ? "No free seats." : undefined,
    ];
    const chat = testConversation(seats({ guardrails }).team, {
      model: [TO_SEATS, call("holdSeat", { seat: "3A" }), "Done.", TO_SEATS],
    });
    expect((await chat.say("Pay by 4111.")).output).toBe("Done.");
    expect(chat.modelRequests.map((one) => lines(one)[0])).toEqual([
      "user: Pay by 4111.",
      "user: Pay by [card].",
      "user: Pay by [card].",
    ]);
    expect(await chat.say("A free one.", { to: "triage" })).toMatchObject({
      output: "No free seats.",
      refusal: "input",
    });
  });
});

describe("rounds without progress", () => {
  const isTold = (request: Parameters<typeof lines>[0]): boolean =>
    lines(request).some((line) => line.includes("repeated earlier calls"));

  test("two agents that hand a task to and fro are told, and must answer after repeatsMax", async () => {
    const model = ({ toolsOver }: { toolsOver?: boolean }, { agent }: { agent: string }) =>
      toolsOver === true
        ? "I give up."
        : agent === "triage"
          ? TO_SEATS
          : call("transfer_to_triage");
    const chat = testConversation(airline({ repeatsMax: 5 }).team, { model });
    expect((await chat.say("Go.")).output).toBe("I give up.");
    expect(chat.modelRequests.map(isTold)).toEqual([
      false,
      false,
      false,
      false,
      false,
      true,
      true,
      true,
    ]);
    expect(chat.warnings).toContainEqual(expect.stringContaining("makes no progress"));
  });

  describe("a model that repeats a failing call", () => {
    async function countRounds(name: string, fail: (tries: number) => string): Promise<number> {
      let tries = 0;
      const refuse = (): never => {
        throw new NonRetryableError(fail(++tries));
      };
      const inputSchema = z.object({ input: z.string() });
      const pay = defineTool({ description: "Pays.", inputSchema, execute: refuse });
      const agents = [
        defineAgent({ name: "desk", instructions: "Pay.", tools: { pay }, calls: ["payout"] }),
        defineAgent({ name: "payout", description: "Pays.", step: refuse }),
      ];
      const own = { name: "desk", model: "openai:any", entry: "desk", roundsMax: 12, agents };
      const chat = testConversation(defineTeam(own), {
        model: ({ toolsOver }) => (toolsOver ? "No." : call(name, { input: "13 euros" })),
      });
      await chat.say("Pay.");
      return chat.modelRequests.length;
    }

    test.each([
      ["ask_payout", () => "The account is closed."],
      ["pay", () => `The account is closed (request ${randomUUID()}).`],
    ])("must answer, although each error of %s has another id", async (name, fail) => {
      expect(await countRounds(name, fail)).toBe(7);
    });

    test("may go on while the errors differ otherwise", async () => {
      expect(await countRounds("pay", (tries) => `Only ${tries} % is done.`)).toBe(12);
    });
  });

  test("a call that was cut off never runs, and is asked for five times", async () => {
    const { team: own, world } = airline();
    const model = ({ toolsOver }: { toolsOver?: boolean }) =>
      toolsOver === true
        ? "Too long."
        : { calls: [{ name: "holdSeat", input: { seat: "3" } }], cutShort: "length" as const };
    const chat = testConversation(own, { model });
    expect([
      (await chat.say("Go.", { to: "seats" })).output,
      world,
      chat.modelRequests.length,
    ]).toEqual(["Too long.", [], 6]);
    expect(lines(chat.modelRequests[1]).at(-1)).toContain("output limit");
  });
});
