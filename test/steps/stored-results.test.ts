/** What becomes of a result that JSON can't represent. */
import { defineAgent, defineTeam, defineTool } from "triad";
import { testConversation } from "triad/testing";
import { describe, expect, test, vi } from "vitest";
import { calling, inputSchema, openScene } from "./chat-scene.ts";

class Money {
  readonly #cents = 650;

  get cents(): number {
    return this.#cents;
  }
}

class Receipt {
  readonly id = 7;
  readonly headers = new Headers();
}

function runEffect(call: () => unknown) {
  const job = defineAgent({
    name: "job",
    step: async (turn) => turn.finish({ output: await turn.effect("pay", {}, call) }),
  });
  return testConversation(defineTeam({ name: "shop", agents: [job] })).say("Go.");
}

describe("an instance without public fields", () => {
  test.each([
    ["result is an instance of Money", new Money()],
    ["result.total is an instance of Money", { total: new Money() }],
    ["result[0] is an instance of Headers", [new Headers({ a: "1" })]],
  ])("is refused, and its call is not repeated: %s", async (message, result) => {
    const call = vi.fn(() => result);
    expect((await runEffect(call)).error).toMatchObject({
      code: "TRIAD_BODY_INVALID",
      message: expect.stringContaining(message),
    });
    expect(call).toHaveBeenCalledOnce();
  });

  test("may be a part of an instance that has some", async () => {
    expect((await runEffect(() => new Receipt())).output).toBe('{"id":7,"headers":{}}');
  });

  test("is refused in a chat agent's tool", async () => {
    const { conversation, saved } = openScene({
      model: [calling("pay"), "Done."],
      tools: () => ({ pay: { inputSchema, execute: () => new Money() } }),
    });
    const { error } = await conversation.say("Pay.");
    expect(JSON.stringify([error, saved])).toContain("result is an instance of Money");
  });
});

describe("a big integer in a tool's result", () => {
  const ID = "12345678901234567890";
  const execute = () => ({ id: BigInt(ID) });

  test.each([
    ["the first run", 0],
    ["a replay", 1],
  ])("reaches a chat agent's model and browser as a string in %s", async (_run, crashingRun) => {
    const { conversation, saved } = openScene({
      crashingRun,
      model: [calling("find"), calling("wait"), "Found."],
      tools: ({ crash }) => ({
        find: { inputSchema, execute },
        wait: { inputSchema, readOnly: true, execute: crash },
      }),
    });
    expect(await conversation.say("Find it.")).toMatchObject({ output: "Found." });
    expect(saved.at(-1)?.parts).toContainEqual(expect.objectContaining({ output: { id: ID } }));
    expect(JSON.stringify(conversation.modelRequests.at(-1))).toContain(ID);
  });

  test("reaches the model of an agent with instructions", async () => {
    const find = defineTool({ description: "Finds.", inputSchema, execute });
    const agents = [defineAgent({ name: "desk", instructions: "Help.", tools: { find } })];
    const team = defineTeam({ name: "shop", model: "openai:m", agents });
    const chat = testConversation(team, { model: [calling("find"), "Found."] });
    expect((await chat.say("Find it.")).output).toBe("Found.");
    expect(JSON.stringify(chat.modelRequests.at(-1))).toContain(ID);
  });
});
