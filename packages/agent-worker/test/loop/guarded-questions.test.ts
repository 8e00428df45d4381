/** Guardrails check questions, their answers, and background tasks, and leave no original behind. */
import { describe, expect, test } from "vitest";
import { z } from "zod";
import {
  type AnswerGuardrail,
  defineAgent,
  defineTeam,
  defineTool,
  type MessageGuardrail,
  type TeamOptions,
  type Turn,
} from "../../src/index.ts";
import { replayTask, runStep, type TestConversation, testConversation } from "../../src/testing.ts";
import { clusterOf, EXACT, recorded } from "../support/replays.ts";
import { call } from "./airline.ts";

const CARD = "4111111111111111";
const NO = "I only help with trips.";
const hide = (text: string): { text: string } => ({ text: text.replaceAll(CARD, "[card]") });
const hideCards: MessageGuardrail = ({ input }) => hide(input);
const noPoems: MessageGuardrail = ({ input }) => (input.includes("poem") ? NO : undefined);
const noCards: AnswerGuardrail = (_turn, text) => (text.includes(CARD) ? "No cards." : undefined);
/** Passes the original to a model before it rewrites it. */
const askModel: MessageGuardrail = async (turn) => {
  await turn.generate({ prompt: turn.input });
  return hide(turn.input);
};

function createTeam(step: (turn: Turn) => unknown, more: Partial<TeamOptions>) {
  const finish = async (turn: Turn) => turn.finish({ output: JSON.stringify(await step(turn)) });
  const agents = [defineAgent({ name: "clerk", step: finish })];
  return defineTeam({ name: "desk", model: "openai:mock", agents, ...more });
}

function createToolTeam(more: Partial<TeamOptions>) {
  const askUser = defineTool({
    description: "Asks the customer.",
    inputSchema: z.object({ question: z.string() }),
    execute: ({ question }, { turn }) => turn.ask(question, { inChat: true }),
  });
  const agents = [defineAgent({ name: "clerk", instructions: "Help.", tools: { askUser } })];
  return defineTeam({ name: "desk", model: "openai:mock", agents, ...more });
}

/** Every record of the cluster. */
const readState = (chat: TestConversation): string =>
  JSON.stringify([...clusterOf(chat).leader.state.list("").values()]);

describe("an answer", () => {
  test.each(["say", "answer"] as const)("from `%s` is redacted, and not kept", async (method) => {
    const chat = testConversation(createToolTeam({ guardrails: [hideCards] }), {
      model: [call("askUser", { question: "How do you pay?" }), "Thank you."],
    });
    await chat.say("I want to pay.");
    expect((await chat[method](`With ${CARD}.`)).output).toBe("Thank you.");
    expect(JSON.stringify(chat.modelRequests.at(-1))).toContain("With [card].");
    expect(readState(chat) + JSON.stringify(chat.modelRequests)).not.toContain(CARD);
  });

  test("is checked once, and its step reads the rewritten text in the transcript", async () => {
    const step = async (turn: Turn): Promise<unknown> => {
      const answer = await turn.ask("How do you pay?", { inChat: true });
      const texts = turn.transcript.map(({ text }) => text);
      await turn.sleep("1h");
      return [answer, texts];
    };
    const team = createTeam(step, { guardrails: [askModel] });
    const chat = testConversation(team, { model: ["Fine.", "Fine."] });
    await chat.say("Pay.");
    await chat.say(CARD);
    const { output, task } = await chat.wait("2h");
    expect(JSON.parse(output)).toEqual(["[card]", ["Pay.", "How do you pay?", "[card]"]]);
    expect(chat.modelRequests).toHaveLength(2);
    expect(readState(chat)).not.toContain(CARD);
    expect(await replayTask(team, await recorded(chat, task))).toMatchObject(EXACT);
  });

  test("that is refused leaves the question open, and stays out of the conversation", async () => {
    const step = (turn: Turn) => turn.ask("Where to?", { inChat: true });
    const chat = testConversation(createTeam(step, { guardrails: [noPoems] }));
    await chat.say("Book a trip.");
    const refused = await chat.say("Write a poem.");
    expect([refused.status, refused.question]).toEqual(["waiting", `Where to?\n\n${NO}`]);
    expect((await chat.say("Rome.")).output).toBe('"Rome."');
    expect(JSON.stringify(chat.transcript)).not.toContain("poem");
  });

  test("is not checked if it is declared, or a reviewer's", async () => {
    const schema = z.object({ kind: z.enum(["poem", "song"]), note: z.string() });
    const step = async (turn: Turn): Promise<unknown> => [
      await turn.ask("Which?", { choices: ["poem", "song"] }),
      await turn.ask("Why?", { answeredBy: "staff" }),
      await turn.ask("More?", { schema }),
      await turn.ask("Late?", { deadline: "1h", otherwise: "a poem" }),
    ];
    const chat = testConversation(createTeam(step, { guardrails: [hideCards, noPoems] }));
    await chat.say("Hi.");
    for (const answer of ["poem", "a poem", { kind: "poem", note: CARD }])
      await chat.answer(answer);
    expect(JSON.parse((await chat.wait("2h")).output)).toEqual([
      "poem",
      "a poem",
      { kind: "poem", note: "[card]" },
      "a poem",
    ]);
  });

  test("is checked in `runStep` too", async () => {
    const team = createTeam((turn) => turn.ask("How?"), { guardrails: [hideCards] });
    const { output } = await runStep(team, "clerk", { input: "Pay.", answers: [CARD] });
    expect(output).toBe('"[card]"');
  });
});

describe("a question", () => {
  test("that a model asks is refused to that model", async () => {
    const chat = testConversation(createToolTeam({ outputGuardrails: [noCards] }), {
      model: [call("askUser", { question: `Is it ${CARD}?` }), "Sorry."],
    });
    expect((await chat.say("Which card?")).output).toBe("Sorry.");
    expect(JSON.stringify(chat.modelRequests.at(-1))).toContain("refused this question: No cards.");
  });

  test.each([
    [`Is it ${CARD}?`, undefined],
    ["Which one?", [CARD, "cash"]],
  ])(
    "%j with the choices %j ends a step that does not catch its refusal",
    async (text, choices) => {
      const step = (turn: Turn) => turn.ask(text, choices ? { choices } : {});
      const reply = await testConversation(createTeam(step, { outputGuardrails: [noCards] })).say(
        "Hi.",
      );
      expect([reply.refusal, reply.output]).toEqual(["output", "No cards."]);
    },
  );

  test("is rewritten", async () => {
    const step = (turn: Turn) => turn.ask(`Use ${CARD}?`, { choices: ["this", "cash"] });
    const chat = testConversation(
      createTeam(step, { outputGuardrails: [(_, text) => hide(text)] }),
    );
    expect((await chat.say("Hi.")).question).toBe("Use [card]?");
    expect((await chat.answer("cash")).output).toBe('"cash"');
  });
});

test("the output of a background task is checked before its report, but not a subagent's", async () => {
  const finder = defineAgent({
    name: "finder",
    internal: true,
    step: (turn) => turn.finish({ output: CARD }),
  });
  const talk = async (background: boolean): Promise<string> => {
    const calls = [{ to: "finder", background }];
    const agents = [defineAgent({ name: "clerk", instructions: "Help.", calls }), finder];
    const team = defineTeam({
      name: "t",
      model: "openai:mock",
      outputGuardrails: [noCards],
      agents,
    });
    const chat = testConversation(team, {
      model: [call("ask_finder", { input: "Find it." }), "One moment.", "Done."],
    });
    await chat.say("Find my card.");
    await chat.reports();
    return JSON.stringify(chat.modelRequests);
  };
  const reported = await talk(true);
  expect([reported.includes("No cards."), reported.includes(CARD)]).toEqual([true, false]);
  expect(await talk(false)).toContain(CARD);
});

test.each(["Pay with", "Write a poem about"])("the original of %j is not kept", async (text) => {
  const team = createTeam((turn) => turn.input, { guardrails: [askModel, noPoems] });
  const chat = testConversation(team, { model: ["Fine."] });
  await chat.say(`${text} ${CARD}`);
  expect(readState(chat)).not.toContain(CARD);
});
