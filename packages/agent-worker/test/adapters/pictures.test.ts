/**
 * Pictures in questions and tool results reach the model as pictures and don't count as text. The
 * models are simulated.
 */
import type { ModelMessage } from "ai";
import { expect, test } from "vitest";
import { z } from "zod";
import { filesBesideResults } from "../../src/adapters/models/files/files-beside-results.ts";
import {
  defineAgent,
  defineTeam,
  defineTool,
  type GenerateOptions,
  type Turn,
} from "../../src/index.ts";
import type { ModelRequest } from "../../src/model.ts";
import { runStep } from "../../src/testing.ts";

const picture = "A1b2".repeat(50_000);
const file = { type: "file", mediaType: "image/png", data: { type: "data", data: picture } };
/** A result with audio is not stored, so the provider gets the tool's own bytes. */
const sound = {
  type: "file" as const,
  mediaType: "audio/ogg",
  data: { type: "data" as const, data: "" },
};
const screenshot = defineTool({
  description: "a picture",
  inputSchema: z.object({}),
  execute: () => ({ picture }),
  toModelOutput: () =>
    ({ type: "content", value: [{ type: "text", text: "the page" }, file, sound] }) as never,
});
const list = Array.from({ length: 60 }, (_, i) => `part ${i}: ${100 + i} euros`).join("\n");
const prices = defineTool({
  description: "prices",
  inputSchema: z.object({}),
  execute: () => list,
});

/** The simulated model calls the tool in each of so many rounds. Returns its last request. */
async function lastRequest(
  name: string,
  rounds: number,
  more: GenerateOptions = {},
): Promise<ModelRequest> {
  let last: ModelRequest | undefined;
  const step = async (turn: Turn) =>
    turn.finish({
      output: (await turn.generate({ tools: { screenshot, prices }, roundsMax: 99, ...more })).text,
    });
  const agent = defineAgent({
    name: "a",
    prompt: { template: "{{input:text}}" },
    step,
    contextTokens: 6_000,
  });
  const { error } = await runStep(defineTeam({ name: "t", agents: [agent] }), "a", {
    input: "go",
    secondRun: false,
    model: (request) => {
      last = request;
      const n = request.rounds?.length ?? 0;
      return n === rounds ? "done" : { calls: [{ id: String(n), name, input: {} }] };
    },
  });
  expect(error).toBeUndefined();
  return last as ModelRequest;
}

test("a picture of a tool is passed on whatever its size", async () => {
  const { rounds } = await lastRequest("screenshot", 1);
  expect(rounds?.[0]?.outputs).toEqual([
    { type: "content", value: [{ type: "text", text: "the page" }, file, sound] },
  ]);
});

test("the oldest pictures of many are left out with a note", async () => {
  const { rounds = [] } = await lastRequest("screenshot", 6);
  expect(rounds[0]?.outputs).toEqual([
    {
      type: "text",
      value: expect.stringMatching(/^the page\n\[Pictures or files .* no longer shown/),
    },
  ]);
  expect(rounds.at(-1)?.outputs?.[0]).toMatchObject({ type: "content" });
});

test("a picture in the question leaves room for the results of tools", async () => {
  const messages: ModelMessage[] = [
    { role: "user", content: [{ type: "file", mediaType: "image/png", data: picture }] },
  ];
  const { rounds } = await lastRequest("prices", 1, { messages });
  expect(rounds?.[0]?.results).toEqual([list]);
});

test("an endpoint with the chat completions API gets the files of tool results in a message of the user", async () => {
  const output = {
    type: "content" as const,
    value: [{ type: "text" as const, text: "the page" }, file as typeof sound, sound],
  };
  const result = { type: "tool-result" as const, toolCallId: "1", toolName: "screenshot", output };
  const params = await filesBesideResults.transformParams?.({
    type: "generate",
    params: { prompt: [{ role: "tool", content: [result] }] },
    model: {} as never,
  });
  expect(params?.prompt).toEqual([
    {
      role: "tool",
      content: [
        {
          ...result,
          output: {
            type: "text",
            value:
              "the page\n[file 1: see the next message]\n[a file of type audio/ogg, which can't be shown]",
          },
        },
      ],
    },
    { role: "user", content: [{ type: "text", text: expect.any(String) }, file] },
  ]);
});
