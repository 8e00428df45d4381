/**
 * Local models, with a fake `node-llama-cpp` in a project of its own: where the package is searched
 * for, and how it is called.
 */
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { jsonSchema } from "ai";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { z } from "zod";
import { createModel } from "../../src/adapters/models/create-model.ts";
import type { Model } from "../../src/model.ts";
import { type FakeLlamaLog, writeFakeProject } from "../fixtures/fake-llama.ts";
import { answerOf } from "../support/models.ts";

const never = new AbortController().signal;
let root: string;
let teamUrl: string;

/** Created by the fake when it is first loaded. */
function fake(): FakeLlamaLog {
  const { fakeLlama } = globalThis as unknown as { fakeLlama?: FakeLlamaLog };
  if (fakeLlama === undefined) throw new Error("the stand-in was not loaded");
  return fakeLlama;
}

const tiny = (env: Record<string, string> = {}): Promise<Model> =>
  createModel("local:tiny.gguf", { teamUrl, env });
const ask = (prompt: string): { prompt: string; key: string } => ({ prompt, key: "k" });

beforeAll(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), "triad-local-model-")));
  teamUrl = writeFakeProject(join(root, "with"), true).href;
});

beforeEach(async () => {
  await tiny();
  Object.assign(fake(), {
    loads: [],
    asked: [],
    running: 0,
    runningMax: 0,
    leftOver: [],
  } satisfies FakeLlamaLog);
});

afterAll(() => rmSync(root, { recursive: true, force: true }));

describe("a local model that can't be loaded", () => {
  test("names the command that installs the missing package in a separate folder, where it is then found", async () => {
    const bare = writeFakeProject(join(root, "without"), false).href;
    const refused: unknown = await createModel("local:tiny.gguf", { teamUrl: bare, env: {} }).catch(
      (error: unknown) => error,
    );
    const how =
      /npm install --prefix "([^"]+)" node-llama-cpp@\S+ @node-llama-cpp\/\S+ --omit=optional$/;
    expect(refused).toMatchObject({
      code: "TRIAD_MODEL_NOT_INSTALLED",
      message: expect.stringMatching(how),
    });
    // In the team's own project, --omit=optional would make npm remove the Node that came with
    // Triad.
    const [, folder = ""] = how.exec((refused as Error).message) ?? [];
    expect(folder).toBe(join(root, "without/models"));
    writeFakeProject(folder, true);
    expect((await createModel("local:tiny.gguf", { teamUrl: bare, env: {} })).label).toBe(
      "local:tiny",
    );
    rmSync(folder, { recursive: true });
  });

  test("can be loaded after all if the package is installed next to the model's file", async () => {
    const bare = writeFakeProject(join(root, "without"), false).href;
    const model = await createModel("local:../with/tiny.gguf", { teamUrl: bare, env: {} });
    expect(model.label).toBe("local:tiny");
  });

  test("names the missing file", async () => {
    await expect(createModel("local:gone.gguf", { teamUrl, env: {} })).rejects.toMatchObject({
      code: "TRIAD_MODEL_NOT_INSTALLED",
      details: { file: join(root, "with/gone.gguf") },
    });
  });

  test("fails with the library's message if the file is invalid, and is not retried", async () => {
    await expect(createModel("local:broken.gguf", { teamUrl, env: {} })).rejects.toMatchObject({
      code: "TRIAD_MODEL_FAILED",
      message: expect.stringContaining("it is no GGUF file"),
      details: { retryable: false },
    });
  });
});

describe("a local model", () => {
  test("gets the prompt with a fixed seed and temperature 0, and its tokens are counted", async () => {
    const model = await tiny({ TRIAD_MODEL_THREADS: "3" });
    expect(fake().loads).toMatchObject([{ modelPath: join(root, "with/tiny.gguf"), threads: 3 }]);
    const got = await answerOf(
      model,
      { ...ask("one two three"), system: "be brief", outputTokensMax: 4 },
      never,
    );
    expect(got).toEqual({
      text: "be brief one two",
      tokensIn: 5,
      tokensOut: 4,
      cutShort: "length",
    });
    expect(fake().asked).toMatchObject([
      {
        history: [
          { type: "system", text: "be brief" },
          { type: "user", text: "one two three" },
          { type: "model", response: [] },
        ],
        options: { temperature: 0, seed: 1, maxTokens: 4 },
      },
    ]);
  });

  test("refuses an invalid number of threads", async () => {
    for (const wrong of ["0", "-1", "two", "1.5"]) {
      await expect(tiny({ TRIAD_MODEL_THREADS: wrong })).rejects.toMatchObject({
        code: "TRIAD_CONFIG_INVALID",
      });
    }
  });

  test("streams its answer", async () => {
    const pieces: string[] = [];
    const { text } = await answerOf(await tiny(), ask("one two three"), never, (piece) =>
      pieces.push(piece),
    );
    expect([text, pieces]).toEqual(["one two three", ["one", " two", " three"]]);
  });

  test("answers one request at a time, each with an empty context, even if it was loaded twice", async () => {
    const models = [await tiny(), await tiny()];
    const asked = Array.from({ length: 6 }, (_, i) =>
      answerOf(models[i % 2] as Model, ask(`question ${i}`), never),
    );
    expect((await Promise.all(asked)).map((answer) => answer?.text)).toEqual(
      [0, 1, 2, 3, 4, 5].map((i) => `question ${i}`),
    );
    expect(fake()).toMatchObject({ runningMax: 1, leftOver: [0, 0, 0, 0, 0, 0] });
  });

  test("stops a running or waiting request when its signal aborts, and then answers the next one", async () => {
    const model = await tiny();
    const running = new AbortController();
    const waiting = new AbortController();
    const first = answerOf(model, ask("a long story of many words"), running.signal, () =>
      running.abort(new Error("stop the first")),
    );
    const second = answerOf(model, ask("second"), waiting.signal);
    waiting.abort(new Error("stop the second"));
    await expect(second).rejects.toThrow("stop the second");
    await expect(first).rejects.toThrow("stop the first");
    expect(fake().asked.length).toBe(1);
    expect((await answerOf(model, ask("third"), never)).text).toBe("third");
    expect(fake().leftOver).toEqual([0, 0]);
  });

  test("refuses a prompt that does not fit into its context", async () => {
    const model = await tiny();
    await expect(answerOf(model, ask("word ".repeat(600)), never)).rejects.toMatchObject({
      code: "TRIAD_MODEL_FAILED",
      message: expect.stringContaining("does not fit its context of 512"),
      details: { retryable: false },
    });
    expect(fake().asked).toEqual([]);
  });

  test("fails with a retryable TRIAD_MODEL_FAILED, and then still answers", async () => {
    const model = await tiny();
    await expect(answerOf(model, ask("explode"), never)).rejects.toMatchObject({
      code: "TRIAD_MODEL_FAILED",
      details: { retryable: true },
    });
    expect((await answerOf(model, ask("still here"), never)).text).toBe("still here");
  });
});

describe("tools of a local model", () => {
  const weather = {
    name: "weather",
    description: "What the weather is",
    inputSchema: z.object({
      city: z.string().min(2).describe("in which city"),
      unit: z.enum(["C", "F"]).optional(),
      days: z.array(z.number().int()).optional(),
      note: z.string().nullable().optional(),
    }),
  };

  test("are described by a grammar, and the model's input is checked with the schema", async () => {
    const model = await tiny();
    const asked = (params: object) => ask(`call weather ${JSON.stringify(params)}`);
    const good = await answerOf(
      model,
      { ...asked({ city: "Ely", unit: null, days: [1, 2], note: null }), tools: [weather] },
      never,
    );
    expect(good).toMatchObject({
      text: "",
      calls: [
        { id: "call-1-1", name: "weather", input: { city: "Ely", days: [1, 2], note: null } },
      ],
    });
    expect(fake().asked[0]?.options).toMatchObject({
      documentFunctionParams: true,
      functions: {
        weather: {
          description: "What the weather is",
          params: {
            type: "object",
            properties: {
              city: { type: "string", description: "in which city" },
              unit: { oneOf: [{ enum: ["C", "F"] }, { type: "null" }] },
              days: { oneOf: [{ type: "array", items: { type: "integer" } }, { type: "null" }] },
            },
          },
        },
      },
    });
    const short = await answerOf(
      model,
      { ...asked({ city: "E", unit: null, days: null, note: null }), tools: [weather] },
      never,
    );
    expect(short.calls).toMatchObject([
      { input: { city: "E", note: null }, problem: expect.stringContaining("city") },
    ]);
    const unknown = await answerOf(model, { ...ask("call clock {}"), tools: [weather] }, never);
    expect(unknown.calls).toMatchObject([{ name: "clock", problem: 'there is no tool "clock"' }]);
  });

  test("are in the history of the next round with their results", async () => {
    const model = await tiny();
    const call = { id: "call-1-1", name: "weather", input: { city: "Ely" } };
    const request = {
      ...ask("call weather {}"),
      tools: [weather],
      rounds: [{ text: "Let me see.", calls: [call], results: [{ sky: "grey" }] }],
    };
    expect((await answerOf(model, request, never)).text).toBe('it says [{"sky":"grey"}]');
    expect(fake().asked[0]).toMatchObject({
      history: [
        { type: "user" },
        {
          type: "model",
          response: [
            "Let me see.",
            {
              type: "functionCall",
              name: "weather",
              params: { city: "Ely" },
              result: { sky: "grey" },
              startsNewChunk: true,
            },
          ],
        },
      ],
    });
  });

  test("need no grammar if they take no input, and are refused if their schema refers to itself", async () => {
    const model = await tiny();
    const clock = { name: "clock", description: "the time", inputSchema: z.object({}) };
    expect(
      (await answerOf(model, { ...ask("call clock {}"), tools: [clock] }, never)).calls,
    ).toMatchObject([{ name: "clock", input: {} }]);
    expect(fake().asked[0]?.options["functions"]).toEqual({ clock: { description: "the time" } });
    const endless = {
      name: "tree",
      description: "",
      inputSchema: jsonSchema({ type: "object", properties: { left: { $ref: "#" } } }),
    };
    await expect(answerOf(model, { ...ask("x"), tools: [endless] }, never)).rejects.toMatchObject({
      code: "TRIAD_STEP_INVALID",
    });
  });
});
