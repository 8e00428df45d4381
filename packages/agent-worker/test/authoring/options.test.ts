/** The current option types, and the forms that they allow. */
import type { ModelMessage } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { expect, expectTypeOf, it } from "vitest";
import { z } from "zod";
import {
  type AgentOptions,
  defineAgent,
  defineTeam,
  defineTool,
  type ToolOptions,
} from "../../src/index.ts";
import { testConversation } from "../../src/testing.ts";

const options: ToolOptions<{ order: number }, string> = {
  description: "Pays back.",
  inputSchema: z.object({ order: z.number() }),
  execute: ({ order }) => `paid ${order}`,
};
const refund = defineTool(options);
const createTeam = (agent: AgentOptions) =>
  defineTeam({ name: "shop", model: new MockLanguageModelV4(), agents: [defineAgent(agent)] });

const table = { refund, cancel: undefined };
it.each([table, () => table])("leaves out a tool that is undefined", async (tools) => {
  const agent: AgentOptions<typeof table> = { name: "desk", tools };
  const chat = testConversation(createTeam(agent), {
    model: (request) => (request.tools ?? []).map(({ name }) => name).join(),
  });
  expect((await chat.say("Hello")).output).toBe("refund");
});

it("takes `maxOutputTokens` in `settings`, but only once", () => {
  const settings = { maxOutputTokens: 9 };
  expect(createTeam({ name: "desk", settings }).agents[0]?.settings).toEqual({
    outputTokensMax: 9,
  });
  expect(() => createTeam({ name: "desk", settings, maxOutputTokens: 5 })).toThrow("remove one");
});

const search = { description: "Searches.", inputSchema: z.object({ word: z.string() }) };

it("infers what `toModelOutput` gets from the schema and from `execute`", () => {
  defineTool({
    ...search,
    execute: async ({ word }) => ({ rows: [word] }),
    toModelOutput({ input, output }) {
      expectTypeOf(input).toEqualTypeOf<{ word: string }>();
      expectTypeOf(output).toEqualTypeOf<{ rows: string[] }>();
    },
  });
  defineTool({
    ...search,
    async *execute({ word }) {
      yield await Promise.resolve(word.length);
    },
    toModelOutput: ({ output }) => expectTypeOf(output).toEqualTypeOf<number>(),
  });
});

it("types the messages of a call as those of the AI SDK", () => {
  defineTool({
    ...search,
    execute(_input, { messages }) {
      expectTypeOf(messages.map(({ role }) => role)).toEqualTypeOf<ModelMessage["role"][]>();
      expectTypeOf(messages.at(-1)).toEqualTypeOf<ModelMessage | undefined>();
      for (const message of messages) expect(message.role).not.toBe("system");
    },
  });
});
