/**
 * A stand-in replaces any call of a step, and one with a wrong name is reported. The models are
 * simulated.
 */
import { generateText, isStepCount } from "ai";
import { afterEach, describe, expect, test, vi } from "vitest";
import { z } from "zod";
import {
  defineTeam,
  defineTool,
  type StepAgentOptions,
  type TeamDefinition,
  type Turn,
} from "../../src/index.ts";
import { type ModelScript, runStep, type StepGiven } from "../../src/testing.ts";

/** The real calls. */
const world: string[] = [];
afterEach(() => {
  world.length = 0;
  vi.restoreAllMocks();
});

const real = (name: string) => (): string => `real ${world.push(name)}`;
const refund = defineTool({
  description: "Pays back.",
  inputSchema: z.object({ amount: z.number() }),
  execute: real("refund"),
});
const model: ModelScript = ({ rounds = [] }) =>
  rounds.length === 0
    ? { calls: [{ name: "refund", input: { amount: 5 } }] }
    : JSON.stringify(rounds[0]?.results[0]);

function teamOf(
  does: (turn: Turn) => Promise<unknown>,
  more: Partial<StepAgentOptions> = {},
): TeamDefinition {
  const step: StepAgentOptions["step"] = async (turn) =>
    turn.finish({ output: String(await does(turn)) });
  const agents = [
    { name: "clerk", prompt: { template: "{{input:text}}" }, model: "openai:any", step, ...more },
  ];
  return defineTeam({ name: "shop", embedding: { model: "openai:vectors" }, agents });
}
const run = (team: TeamDefinition, given: Partial<StepGiven>) =>
  runStep(team, "clerk", { input: "x", ...given });
const generating = (tools: StepAgentOptions["tools"] = {}): TeamDefinition =>
  teamOf(async (turn) => (await turn.generate({ tools })).text);

describe.each(["tool:refund", "*"])("the stand-in %s replaces a tool", (name) => {
  const openAiTool = {
    type: "function",
    name: "refund",
    invoke: async (..._call: readonly unknown[]) => real("refund")(),
  };
  test.each<[string, TeamDefinition]>([
    ["of the agent", teamOf(async (turn) => (await turn.generate()).text, { tools: { refund } })],
    ["of turn.generate", generating({ refund })],
    ["that is not recorded", generating({ refund: { ...refund, effect: false } })],
    ["that needs an approval", generating({ refund: { ...refund, needsApproval: () => true } })],
    [
      "of the AI SDK",
      teamOf(async (turn) => {
        const tools = turn.tools({ refund });
        return (
          await generateText({ model: turn.model(), prompt: "x", tools, stopWhen: isStepCount(3) })
        ).text;
      }),
    ],
    [
      "of another framework",
      teamOf(async (turn) => turn.tools([openAiTool])[0]?.invoke({}, '{"amount":5}')),
    ],
  ])("%s", async (_what, team) => {
    const step = await run(team, {
      model,
      answers: ["yes"],
      effects: { [name]: (input) => `fake ${(input as { amount: number }).amount}` },
    });
    expect([step.error, step.output, world, step.unusedMocks]).toEqual([
      undefined,
      expect.stringContaining("fake 5"),
      [],
      [],
    ]);
    expect(step.toolCalls[0]).toEqual({
      agent: "clerk",
      name: "refund",
      input: { amount: 5 },
      result: "fake 5",
      error: undefined,
    });
  });
});

test("stand-ins replace the list of an MCP server and its tools, so the server is not started", async () => {
  const team = teamOf(
    async (turn) => (await turn.generate({ tools: await turn.mcp("no-such-program") })).text,
  );
  const effects = {
    mcp: () => [{ name: "refund", inputSchema: { type: "object" } }],
    "tool:refund": () => "fake",
  };
  expect(await run(team, { model, effects })).toMatchObject({
    outcome: "finished",
    output: '"fake"',
  });
});

test("stand-ins replace an embedding and the call of a model", async () => {
  const team = teamOf(
    async (turn) => `${await turn.embed("bees")} ${(await turn.generate()).text}`,
  );
  const step = await run(team, { effects: { "turn.embed": () => [3, 4], generate: () => "fake" } });
  expect([step.output, step.unusedMocks]).toEqual(["3,4 fake", []]);
});

describe("an agent elsewhere", () => {
  const address = "http://127.0.0.1:17400/a2a";
  const team = teamOf(async (turn) => (await turn.call(address, { input: "9 chairs" })).output);

  test.each([address, "*"])("is replaced by the stand-in %s", async (name) => {
    const fetched = vi.spyOn(globalThis, "fetch");
    expect((await run(team, { calls: { [name]: (input) => `ordered ${input}` } })).output).toBe(
      "ordered 9 chairs",
    );
    expect(fetched).not.toHaveBeenCalled();
  });

  test("is replaced by a stand-in for the effect that sends its message", async () => {
    const step = await run(team, { effects: { "a2a.send": () => "ordered" } });
    expect([step.output, step.unusedMocks]).toEqual(["ordered", []]);
  });

  test("is not reached if the stand-in has another address", async () => {
    await expect(run(team, { calls: { [`${address}s`]: "ordered" } })).rejects.toMatchObject({
      code: "TRIAD_STAND_IN_UNKNOWN",
    });
  });
});

describe("a stand-in that matches nothing", () => {
  const mailing = teamOf((turn) => turn.effect("mail", {}, real("mail")));

  test("leaves no timer that would keep the test's process alive", async () => {
    const [started, cleared] = [
      vi.spyOn(globalThis, "setTimeout"),
      vi.spyOn(globalThis, "clearTimeout"),
    ];
    const effects = { "tool:refnud": () => "fake" };
    await expect(run(generating({ refund }), { model, effects })).rejects.toThrow("tool:refnud");
    const long = started.mock.results.filter((_, n) => Number(started.mock.calls[n]?.[1]) > 1_000);
    const stopped = new Set(cleared.mock.calls.flat());
    expect(long.length).toBeGreaterThan(0);
    expect(long.filter(({ value }) => value.hasRef() && !stopped.has(value))).toEqual([]);
  });

  test.each(["tool:refnud", "tool:pay_back", "refund"])(
    "stops the test before a real tool runs: %s",
    async (name) => {
      const running = run(generating({ refund }), { model, effects: { [name]: () => "fake" } });
      await expect(running).rejects.toMatchObject({
        code: "TRIAD_STAND_IN_UNKNOWN",
        message: expect.stringContaining(`"${name}"`),
      });
      expect(world).toEqual([]);
    },
  );

  test("gives a warning if an effect ran as written", async () => {
    const warned = vi.spyOn(process, "emitWarning").mockReturnValue();
    const step = await run(mailing, { effects: { mial: () => "fake" } });
    expect(step).toMatchObject({
      outcome: "finished",
      unusedMocks: ["mial"],
      warnings: [expect.stringMatching(/"mial".*"mail"/)],
    });
    expect(warned).toHaveBeenCalledOnce();
  });

  test("is only listed if it is for another branch", async () => {
    const warned = vi.spyOn(process, "emitWarning");
    const step = await run(mailing, {
      effects: { mail: () => "fake", call: () => "fake" },
      calls: { lawyer: "no" },
    });
    expect(step).toMatchObject({
      output: "fake",
      unusedMocks: ["call", "lawyer"],
      warnings: [],
    });
    expect(warned).not.toHaveBeenCalled();
  });

  test("lets another tool run if its own tool exists", async () => {
    const step = await run(generating({ refund, charge: refund }), {
      model,
      effects: { "tool:charge": () => "fake" },
    });
    expect([step.outcome, step.unusedMocks, step.warnings, world]).toEqual([
      "finished",
      ["tool:charge"],
      [],
      ["refund"],
    ]);
  });
});
