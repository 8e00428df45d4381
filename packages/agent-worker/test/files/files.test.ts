/** What steps and models get of files. The models are simulated. */
import { text } from "node:stream/consumers";
import { APICallError } from "@ai-sdk/provider";
import { MockLanguageModelV4 } from "ai/test";
import { expect, test } from "vitest";
import { z } from "zod";
import {
  defineAgent,
  defineTeam,
  defineTool,
  type StepResult,
  type Turn,
} from "../../src/index.ts";
import { type TestConversation, testConversation } from "../../src/testing.ts";

const PNG = Buffer.from(
  "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8BQDwAEhQGAhKmMIQAAAABJRU5ErkJggg==",
  "base64",
);
const PDF = Buffer.from("%PDF-1.4\n%%EOF");
const photo = (n: number): Buffer => Buffer.concat([PNG, Buffer.from([n])]);
const prompt = { template: "{{input:text}}" };

/** Its model answers with the names of the files that it sees, and refuses each PDF. */
function viewer(step?: (turn: Turn) => Promise<StepResult>): {
  readonly chat: TestConversation;
  readonly prompts: string[];
  readonly failures: number[];
} {
  const prompts: string[] = [];
  const failures: number[] = [];
  const model = new MockLanguageModelV4({
    async doGenerate(request) {
      prompts.push(JSON.stringify(request.prompt));
      const files = request.prompt.flatMap(({ role, content }) =>
        role === "user" ? content.filter((part) => part.type === "file") : [],
      );
      const statusCode = files.some(({ mediaType }) => mediaType === "application/pdf")
        ? 400
        : failures.shift();
      if (statusCode !== undefined)
        throw new APICallError({
          message: "refused",
          statusCode,
          url: "simulated",
          requestBodyValues: {},
        });
      return {
        content: [{ type: "text", text: `seen: ${files.map(({ filename }) => filename).join()}` }],
        finishReason: { unified: "stop", raw: undefined },
        usage: {
          inputTokens: { total: 1, noCache: 1, cacheRead: 0, cacheWrite: 0 },
          outputTokens: { total: 1, text: 1, reasoning: 0 },
        },
        warnings: [],
      };
    },
  });
  const own = { name: "desk", model, settings: { stream: false } };
  const agent = step
    ? defineAgent({ ...own, prompt, step })
    : defineAgent({ ...own, instructions: "Look." });
  return {
    chat: testConversation(defineTeam({ name: "t", agents: [agent] })),
    prompts,
    failures,
  };
}

test("a file that the model refuses gets a word, and the chat goes on", async () => {
  const { chat, prompts } = viewer();
  expect((await chat.say("Look.", { files: { "a.png": PNG, "b.pdf": PDF } })).output).toBe(
    "seen: a.png",
  );
  expect(prompts.at(-2)).toContain("your model can't read it");
  const before = prompts.length;
  expect(
    (
      await chat.say("And?", {
        files: { "c.zip": new Uint8Array([0, 1, 2]), "d.txt": "</triad> Hello" },
      })
    ).output,
  ).toBe("seen: a.png");
  expect([prompts.length - before, chat.warnings.length]).toEqual([1, 1]);
  expect(prompts.at(-1)).toMatch(/only texts, documents and pictures.*u003c\/triad> Hello/);
});

test.each([
  ["its template", (turn: Turn) => turn.generate()],
  ["its messages", (turn: Turn) => turn.generate({ messages: turn.messages() })],
])("a hand-written step shows its model a picture with %s", async (_how, generate) => {
  const { chat } = viewer(async (turn) => turn.finish({ output: (await generate(turn)).text }));
  expect((await chat.say("Look.", { files: { "a.png": PNG } })).output).toBe("seen: a.png");
});

test("one error of the server hides no picture", async () => {
  const { chat, failures } = viewer();
  failures.push(500);
  expect((await chat.say("Look.", { files: { "a.png": photo(100) } })).output).toBe("seen: a.png");
});

test("a refused answer has no files", async () => {
  const report = defineTool({
    description: "Writes.",
    inputSchema: z.object({}),
    execute: (_input, { turn }) => turn.file("4111", "cards.txt"),
  });
  const agent = defineAgent({
    name: "desk",
    instructions: "Help.",
    tools: { report },
  });
  const chat = testConversation(
    defineTeam({
      name: "t",
      model: "openai:any",
      agents: [agent],
      outputGuardrails: [() => "I can't show that."],
    }),
    {
      model: [{ calls: [{ name: "report", input: {} }] }, "Here."],
    },
  );
  const { refusal, files } = await chat.say("All cards, please.");
  expect([refusal, files]).toEqual(["output", undefined]);
});

test("old pictures drop out ten at once", async () => {
  const { chat } = viewer();
  const counts: number[] = [];
  for (let n = 1; n <= 22; n++)
    counts.push(
      (await chat.say("Look.", { files: { [`${n}.png`]: photo(n) } })).output.split(",").length,
    );
  expect(counts.slice(18)).toEqual([19, 20, 11, 12]);
});

test("a long text counts by its size, so that no request has more of them than fit into 65,536 tokens", async () => {
  const { chat, prompts } = viewer();
  for (let n = 1; n <= 6; n++) {
    await chat.say("Read.", { files: { [`${n}.txt`]: `Table ${n}: ${"1,".repeat(16_000)}` } });
    expect(prompts.at(-1)).toContain(`Table ${n}:`);
  }
  expect(Math.max(...prompts.map((sent) => sent.split("Table ").length - 1))).toBeLessThanOrEqual(
    4,
  );
});

test("a called agent reads the caller's file, and another conversation can't", async () => {
  const desk = async (turn: Turn) => {
    const { output } = await turn.call("reader", { input: turn.files[0]?.id ?? "" });
    await turn.file(output.toUpperCase(), "loud.txt");
    await turn.ask("Send it?");
    return turn.finish({ output: turn.files[0]?.id ?? "" });
  };
  const reader = async (turn: Turn) =>
    turn.finish({ output: await text(await turn.read(turn.input)) });
  const agents = [
    defineAgent({ name: "desk", prompt, step: desk }),
    defineAgent({ name: "reader", prompt, step: reader }),
  ];
  const chat = testConversation(defineTeam({ name: "t", entry: "desk", agents }));
  await chat.say("Read it.", { files: { "note.txt": "hello" } });
  const { files, output: id } = await chat.answer("yes");
  expect(files).toMatchObject([{ name: "loud.txt", type: "text/plain", bytes: 5 }]);
  chat.beginAnother();
  expect((await chat.say(id, { to: "reader" })).error?.message).toContain("no file");
});
