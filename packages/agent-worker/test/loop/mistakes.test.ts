/** Mistakes in a team file, and steps that hardly do what their author meant. */
import { describe, expect, test } from "vitest";
import { z } from "zod";
import {
  defineAgent,
  defineTeam,
  defineTool,
  type StepAgentOptions,
  type TeamOptions,
} from "../../src/index.ts";
import { runStep, testConversation } from "../../src/testing.ts";
import { airline, call } from "./airline.ts";

const step: StepAgentOptions["step"] = async (turn) =>
  turn.finish({ output: (await turn.generate()).text });
const tool = defineTool({ description: "", inputSchema: z.object({}), execute: () => null });

test.each<[Partial<TeamOptions>, object, string]>([
  [{ entry: "saets" }, {}, 'did you mean "seats"?'],
  [{ routing: { fallback: "seat" } }, {}, 'has no agent "seat"; did you mean "seats"?'],
  [{}, { handofs: [] }, 'unknown option "handofs"; did you mean `handoffs`?'],
  [{}, { tools: { pay: { parameters: {}, execute: () => 1 } } }, "did you mean `inputSchema`?"],
  [{ entry: "nobody" }, {}, 'entry: the team has no agent "nobody"'],
  [{ entry: "seats" }, { internal: true }, '"seats" is internal'],
  [{ routing: { fallback: "seats" } }, { internal: true }, "routing.fallback: it is internal"],
  [{}, { handoffs: ["nobody"] }, 'agent "seats", handoffs: the team has no agent "nobody"'],
  [{}, { handoffs: ["seats"] }, "can't hand off to itself"],
  [{}, { calls: ["triage", "triage"] }, '"triage" is listed twice'],
  [
    {},
    { tools: { transfer_to_triage: tool } },
    'the name "transfer_to_triage" is reserved for `handoffs`',
  ],
  [{}, { prompt: { template: "Hello" } }, "it has `instructions` and `prompt`"],
  [{}, { step, output: z.string() }, "`output` needs `instructions` and no `step`"],
  [{}, { settings: { temprature: 1 } }, "temprature"],
  [{ model: undefined as never }, {}, "it has no model"],
])("a team with %j and an agent with %j is refused", (team, agent, problem) => {
  expect(() => airline(team, agent)).toThrow(problem);
});

describe("a hand-written step gets a warning", () => {
  const teamOf = (template: string, own = step): ReturnType<typeof defineTeam> =>
    defineTeam({
      name: "t",
      agents: ["a", "b"].map((name) => defineAgent({ name, prompt: { template }, step: own })),
    });

  test("if its model never gets the message", async () => {
    const { output, warnings } = await runStep(teamOf("You help."), "a", {
      input: "Hi",
      model: ["Hello."],
    });
    expect([output, warnings]).toEqual([
      "Hello.",
      [expect.stringMatching(/never got the user's message.*`instructions`/)],
    ]);
  });

  test("if its model does not see the earlier messages, and only then", async () => {
    const warningsOf = async (template: string): Promise<readonly string[]> => {
      const chat = testConversation(teamOf(template), { model: () => "Hello." });
      for (const text of ["Hi", "Hi again"]) await chat.say(text, { to: "a" });
      return chat.warnings;
    };
    expect(await warningsOf("{{input:text}}")).toEqual([
      expect.stringContaining("does not see the earlier messages"),
    ]);
    expect(await warningsOf("{{transcript:text}} {{input:text}}")).toEqual([]);
  });

  test("if a tool's hand-off is dropped", async () => {
    const team = teamOf("{{input:text}}", async (turn) => {
      const pass = defineTool({
        description: "",
        inputSchema: z.object({}),
        execute: () => turn.handoff({ to: "b" }),
      });
      return turn.finish({ output: (await turn.generate({ tools: { pass } })).text });
    });
    const { outcome, warnings } = await runStep(team, "a", {
      input: "Hi",
      model: [call("pass"), "Passed."],
    });
    expect([outcome, warnings]).toEqual(["finished", [expect.stringContaining("`handoffs`")]]);
  });
});
