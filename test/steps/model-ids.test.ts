/** With an `id`, the calls of `turn.model` keep their recorded responses when a step is edited. */
import { generateText, isStepCount, tool } from "ai";
import { defineAgent, defineTeam, type StepModelOptions, type Turn } from "triad";
import { type TestConversation, testConversation } from "triad/testing";
import { expect, it, vi } from "vitest";
import { z } from "zod";

const inputSchema = z.object({});

/** Runs `code`, waits for a person, and replays it. The model numbers its responses. */
async function replay(code: (turn: Turn, isEdited: boolean) => Promise<string>) {
  let [runs, responses] = [0, 0];
  const writer = defineAgent({
    name: "writer",
    model: "openai:gpt-4.1-mini",
    async step(turn) {
      const output = await code(turn, ++runs > 1);
      await turn.ask("Publish it?");
      return turn.finish({ output });
    },
  });
  const chat: TestConversation = testConversation(defineTeam({ name: "news", agents: [writer] }), {
    model: ({ prompt }) =>
      prompt === "Search." && chat.modelRequests.length === 1
        ? { calls: [{ name: "search" }] }
        : `response ${++responses}`,
  });
  const first = await chat.say("Write.");
  return { reply: first.status === "waiting" ? await chat.answer("yes") : first, chat };
}

const write = async (turn: Turn, prompt: string, options?: StepModelOptions): Promise<string> =>
  (await generateText({ model: turn.model(undefined, options), prompt })).text;

it.each([
  [{ id: "draft" }, { status: "completed", output: "response 1, response 2" }],
  [{}, { status: "waiting" }],
])("with %j, a step whose prompts have changed ends as %j", async (options, expected) => {
  const { reply } = await replay(async (turn, isEdited) => {
    const prompts = isEdited ? ["A poem of 9 lines", "Cut it to 3"] : ["News for Ada", "Translate"];
    const texts = [];
    for (const prompt of prompts) texts.push(await write(turn, prompt, options));
    return texts.join(", ");
  });
  expect(reply).toMatchObject(expected);
});

it("keeps a loop and its tool's call if the model and the instructions change", async () => {
  const execute = vi.fn(() => "found");
  const { reply, chat } = await replay(async (turn, isEdited) => {
    const { text } = await generateText({
      model: turn.model(isEdited ? "openai:gpt-5" : "openai:gpt-4.1", { id: "research" }),
      prompt: isEdited ? "Look for 3 sources in Berlin." : "Search.",
      tools: turn.tools({ search: tool({ inputSchema, execute }) }),
      stopWhen: isStepCount(3),
    });
    return text;
  });
  expect([reply.output, execute.mock.calls.length]).toEqual(["response 1", 1]);
  expect(chat.modelRequests).toHaveLength(2);
});

it("keeps the responses of different ids apart, in any order", async () => {
  const { reply } = await replay(async (turn, isEdited) => {
    const ids = isEdited ? ["b", "new", "a"] : ["a", "b"];
    return (await Promise.all(ids.map((id) => write(turn, "Write.", { id })))).join(", ");
  });
  expect(reply.output).toBe("response 2, response 3, response 1");
});

it("finds the response of a call that had no id before the edit", async () => {
  const { reply } = await replay((turn, isEdited) =>
    write(turn, "Write.", isEdited ? { id: "draft" } : {}),
  );
  expect(reply.output).toBe("response 1");
});

it.each([
  [{ id: "" }, "`id` must be a non-empty string"],
  [{ id: "draft", keyOwner: "ada" }, "only the option `id`"],
])("rejects %j", async (options, message) => {
  const { reply } = await replay((turn) => write(turn, "Write.", options));
  expect(reply.error).toMatchObject({
    code: "TRIAD_STEP_INVALID",
    message: expect.stringContaining(message),
  });
});
