/**
 * Endpoints that behave in ways the AI SDK does not expect. They are simulated by a server on
 * loopback.
 */
import { execFile } from "node:child_process";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import type { ModelAnswer } from "@triad/protocol";
import { freePorts } from "@triad/testkit";
import { generateText, Output } from "ai";
import { Agent, getGlobalDispatcher, setGlobalDispatcher } from "undici";
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { z } from "zod";
import { createModel } from "../../src/adapters/models/create-model.ts";
import type { Model, ModelRequest } from "../../src/model.ts";
import { askByPolicy } from "../support/ask-by-policy.ts";
import { answerOf } from "../support/models.ts";

interface Reply {
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly text: string;
  readonly isZipped?: true;
  readonly afterMs?: number;
}

let server: Server;
let base: string;
let reply: (
  body: { readonly messages: readonly Record<string, unknown>[]; readonly tool_choice?: unknown },
  path: string,
) => Reply;
const bodies: {
  readonly messages: readonly Record<string, unknown>[];
  readonly tool_choice?: unknown;
}[] = [];
const never = new AbortController().signal;
const request = { prompt: "hello", key: "k" };
const tools = [{ name: "pay", description: "pays", inputSchema: z.object({ to: z.string() }) }];

beforeAll(async () => {
  server = createServer(async (incoming, response) => {
    const pieces: Buffer[] = [];
    for await (const piece of incoming) pieces.push(piece as Buffer);
    const body = JSON.parse(Buffer.concat(pieces).toString()) as (typeof bodies)[number];
    bodies.push(body);
    const {
      status = 200,
      headers = {},
      text,
      isZipped,
      afterMs = 0,
    } = reply(body, incoming.url ?? "");
    const sent = isZipped ? gzipSync(text) : text;
    setTimeout(
      () =>
        response.writeHead(status, { "content-type": "application/json", ...headers }).end(sent),
      afterMs,
    );
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  base = `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`;
});
afterEach(() => void bodies.splice(0));
afterAll(async () => {
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
});

const said = (message: object): string =>
  JSON.stringify({
    id: "1",
    object: "chat.completion",
    created: 0,
    model: "m",
    choices: [
      {
        index: 0,
        message: { role: "assistant", content: null, ...message },
        finish_reason: "stop",
      },
    ],
  });
/** A stream whose last piece holds only the usage. */
const streamed = (delta: object): Reply => {
  const pieces = [
    { choices: [{ index: 0, delta }] },
    { choices: [{ index: 0, delta: {}, finish_reason: "stop" }] },
    { usage: { prompt_tokens: 9, completion_tokens: 1, prompt_cache_hit_tokens: 8 } },
  ];
  const text = pieces
    .map((piece) => `data: ${JSON.stringify({ id: 1, created: "now", ...piece })}\n\n`)
    .join("");
  return { headers: { "content-type": "text/event-stream" }, text: `${text}data: [DONE]\n\n` };
};
const call = (id: string, to: string, more: object = {}): object => ({
  id,
  type: "function",
  function: { name: "pay", arguments: JSON.stringify({ to }) },
  ...more,
});

async function ask(more: Partial<ModelRequest> = {}, stream = false): Promise<ModelAnswer> {
  const model = await createModel(`openai-compatible:${base}#m`, {
    teamUrl: import.meta.url,
    env: {},
  });
  return stream
    ? answerOf(model, { ...request, ...more }, never, () => undefined)
    : answerOf(model, { ...request, ...more }, never);
}

describe("the schema of an answer", () => {
  const schema = z.object({ ok: z.boolean() });
  const formatOf = (body: object): string | undefined =>
    (body as { response_format?: { type: string } }).response_format?.type;
  const formats = (): readonly unknown[] => bodies.splice(0).map(formatOf);
  /** Each name is another endpoint, with a memory of its own. */
  const modelOf = (name: string): Promise<Model> =>
    createModel(`openai-compatible:${base}#${name}`, { teamUrl: import.meta.url, env: {} });
  const typed = async (name: string, more: Partial<ModelRequest> = {}): Promise<string> =>
    (
      await askByPolicy(async () =>
        answerOf(await modelOf(name), { ...request, schema, ...more }, never),
      )
    ).text;
  /** The whole request twice, the reduced one, and the whole one again. */
  const refusedForGood = ["json_schema", "json_schema", undefined, "json_schema"];
  const answer: Reply = { text: said({ content: '{"ok":true}' }) };
  const failure = (status: number, message: string): Reply => ({
    status,
    text: JSON.stringify({ error: { message } }),
  });
  const refusing =
    (refusal: Reply, good = answer): typeof reply =>
    (body) =>
      formatOf(body) === "json_schema" ? refusal : good;

  test("is sent as response_format", async () => {
    reply = () => answer;
    await typed("takes");
    expect(bodies).toMatchObject([
      { response_format: { json_schema: { strict: true, schema: { required: ["ok"] } } } },
    ]);
  });

  test.each([
    failure(400, "unknown field"),
    failure(500, "failed to parse grammar"),
    failure(200, "response_format is unavailable"),
  ])("is left out from a refusal with status $status on", async (refusal) => {
    reply = refusing(refusal);
    expect([await typed(`no${refusal.status}`), await typed(`no${refusal.status}`)]).toEqual([
      '{"ok":true}',
      '{"ok":true}',
    ]);
    expect(formats()).toEqual([...refusedForGood, undefined]);
  });

  test("is left out of a stream that was refused", async () => {
    reply = refusing(failure(422, "no"), streamed({ content: "{}" }));
    const pieces: string[] = [];
    const model = await modelOf("stream");
    await askByPolicy(() =>
      answerOf(model, { ...request, schema }, never, (piece) => pieces.push(piece)),
    );
    expect([pieces, formats()]).toEqual([["{}"], refusedForGood]);
  });

  test("is still sent after other failures, and after the refusal of a single schema", async () => {
    for (const status of [429, 503, 400]) {
      reply = () => failure(status, "not now");
      await expect(typed("schema-model")).rejects.toMatchObject({ details: { status } });
      expect(formats().includes(undefined)).toBe(status === 400);
    }
    for (const next of [() => answer, refusing(failure(400, "unknown keyword")), () => answer]) {
      reply = next;
      await typed("schema-model");
    }
    expect(formats()).toEqual(["json_schema", ...refusedForGood, "json_schema"]);
  });

  test("is still sent after two refusals by chance", async () => {
    reply = () => (bodies.length <= 2 ? failure(400, "not now") : answer);
    await typed("chance");
    await typed("chance");
    expect(formats().slice(2)).toEqual([undefined, "json_schema", "json_schema"]);
  });

  test("is sent beside tools only when the model is done with them", async () => {
    reply = () => answer;
    const after = (text: string): Partial<ModelRequest> => ({
      tools,
      rounds: [{ text, calls: [], results: [], reply: "Again." }],
    });
    for (const more of [
      { tools },
      after('{"ok":1}'),
      after("Yes, please."),
      { tools, toolsOver: true },
    ])
      await typed("tools", more);
    expect(formats()).toEqual([undefined, undefined, "json_schema", "json_schema"]);
  });

  test("is still sent without tools if the endpoint refuses it beside them", async () => {
    reply = (body) =>
      formatOf(body) !== undefined && "tools" in body ? failure(400, "not with tools") : answer;
    for (const more of [{ tools, toolsOver: true }, {}]) await typed("apart", more);
    expect(formats()).toEqual([...refusedForGood, "json_schema"]);
  });

  test("is sent for the AI SDK's own functions, which ask for any object after a refusal", async () => {
    reply = refusing(failure(400, "no"));
    const { output } = await askByPolicy(async () =>
      generateText({
        model: (await modelOf("sdk")).sdk,
        prompt: "hello",
        output: Output.object({ schema }),
      }),
    );
    expect(bodies[2]?.messages[0]).toEqual({
      role: "system",
      content: expect.stringContaining('"required":["ok"]'),
    });
    expect([output, formats()]).toEqual([
      { ok: true },
      refusedForGood.map((format) => format ?? "json_object"),
    ]);
  });
});

describe("tool calls of an endpoint", () => {
  test("get different ids if the endpoint repeats one", async () => {
    reply = () => ({
      text: said({ tool_calls: [call("c", "rent"), call("c", "power"), call("c", "water")] }),
    });
    const { calls = [] } = await ask({ tools });
    expect(calls.map(({ id, input }) => [id, input])).toEqual([
      ["c", { to: "rent" }],
      ["c-2", { to: "power" }],
      ["c-3", { to: "water" }],
    ]);
  });

  test.each([
    ["reasoning", { reasoning_content: "I must pay." }, {}, { reasoning_content: "I must pay." }],
    ["a signature", {}, { extra_content: { google: { thought_signature: "S" } } }, {}],
  ])("are sent back with their %s in the next request", async (_what, message, more, expected) => {
    reply = () => ({ text: said({ ...message, tool_calls: [call("a", "rent", more)] }) });
    const { text, calls = [], parts } = await ask({ tools });
    await ask({
      tools,
      rounds: [{ text, calls, results: ["paid"], ...(parts === undefined ? {} : { parts }) }],
    });
    expect(bodies[1]?.messages[1]).toMatchObject({
      role: "assistant",
      ...expected,
      tool_calls: [more],
    });
  });

  const rent = { name: "pay", arguments: '{"to":"rent"}' };
  test.each([
    [
      "a number as id",
      { id: 7, type: "function", function: rent },
      { id: "7", name: "pay", input: { to: "rent" } },
    ],
    ["no id", { type: "function", function: rent }, { name: "pay", input: { to: "rent" } }],
    [
      "an object as input",
      { id: "a", function: { ...rent, arguments: { to: "rent" } } },
      { id: "a", name: "pay", input: { to: "rent" } },
    ],
    [
      "an input that is encoded twice",
      { id: "a", function: { ...rent, arguments: JSON.stringify(rent.arguments) } },
      { id: "a", name: "pay", input: { to: "rent" } },
    ],
    ["no input", { id: "a", function: { name: "time" } }, { id: "a", name: "time", input: {} }],
    [
      "null as input",
      { id: "a", function: { name: "time", arguments: null } },
      { id: "a", name: "time", input: {} },
    ],
  ])("may have %s, streamed or not", async (_what, sent, expected) => {
    const both = [...tools, { name: "time", description: "the time", inputSchema: z.object({}) }];
    for (const stream of [false, true]) {
      reply = () =>
        stream
          ? streamed({ role: "model", tool_calls: [{ index: 0, ...sent }] })
          : { text: said({ role: "model", tool_calls: [sent] }) };
      const { calls } = await ask({ tools: both }, stream);
      expect(calls).toMatchObject([expected]);
    }
  });

  test("keep the tool's own name, although providers know only plain ones", async () => {
    const dotted = ["bank.pay", "bank_pay"].map((name) => ({
      name,
      description: "pays",
      inputSchema: z.object({}),
    }));
    const called = {
      tool_calls: ["bank_pay_2", "bank_pay"].map((name, i) => ({
        index: i,
        id: `${i}`,
        function: { name, arguments: "{}" },
      })),
    };
    for (const stream of [false, true]) {
      reply = () => (stream ? streamed(called) : { text: said(called) });
      const { text, calls = [] } = await ask({ tools: dotted }, stream);
      expect(calls.map(({ name }) => name)).toEqual(["bank.pay", "bank_pay"]);
      await ask({ tools: dotted, rounds: [{ text, calls, results: ["paid", "paid"] }] }, stream);
      expect(bodies.at(-1)?.messages[1]).toMatchObject({
        tool_calls: [{ function: { name: "bank_pay_2" } }, { function: { name: "bank_pay" } }],
      });
    }
  });

  test("are ignored if the model was asked to answer without tools", async () => {
    reply = () => ({
      text: said({ content: "So far: nothing.", tool_calls: [call("a", "rent")] }),
    });
    const answer = await ask({ tools, toolsOver: true });
    expect([answer.text, answer.calls]).toEqual(["So far: nothing.", undefined]);
    expect(bodies[0]?.tool_choice).toBe("none");
  });
});

test("the tokens that the provider read from its cache are counted apart", async () => {
  reply = () => streamed({ content: "hello" });
  expect(await ask({}, true)).toEqual({
    text: "hello",
    tokensIn: 9,
    tokensOut: 1,
    tokensInCached: 8,
  });
});

describe("an endpoint that returns something other than an answer", () => {
  const overloaded = { message: "the model is overloaded, try later", code: 503 };
  test.each([
    [
      "an error",
      { text: JSON.stringify({ error: overloaded }) },
      /returned an error: the model is overloaded, try later$/,
      true,
    ],
    [
      "an error as plain text",
      { text: JSON.stringify({ error: "no credit left" }) },
      /returned an error: no credit left$/,
      true,
    ],
    [
      "an error that the request caused",
      { text: JSON.stringify({ error: { message: "unknown model", code: 404 } }) },
      /unknown model$/,
      false,
    ],
    [
      "a redirect",
      { status: 302, headers: { location: "/v2/x" }, text: "" },
      /moved to http:\/\/127\.0\.0\.1:\d+\/v2\/x; change the URL/,
      false,
    ],
    [
      "an exhausted quota",
      {
        status: 429,
        text: JSON.stringify({
          error: { message: "You exceeded your quota", code: "insufficient_quota" },
        }),
      },
      /status 429: You exceeded your quota$/,
      false,
    ],
    [
      "a refusal to be asked again",
      { status: 503, headers: { "x-should-retry": "false" }, text: "{}" },
      /status 503/,
      false,
    ],
    [
      "a web page",
      { headers: { "content-type": "text/html" }, text: "<html>" },
      /answered with a web page; check the URL/,
      false,
    ],
  ])(
    "makes the request fail with a clear message: %s",
    async (_what, given, message, retryable) => {
      reply = () => given;
      for (const stream of [false, true]) {
        const expected = {
          code: "TRIAD_MODEL_FAILED",
          message: expect.stringMatching(message),
          details: { retryable },
        };
        await expect(ask({}, stream)).rejects.toMatchObject(expected);
      }
    },
  );

  test("may answer a streaming request in one piece", async () => {
    const calls = ["a", "b"].map((id) => ({
      id,
      type: "function",
      function: { name: "find", arguments: "{}" },
    }));
    reply = () => ({ text: said({ content: "hello", tool_calls: calls }) });
    expect(await ask({}, true)).toMatchObject({ text: "hello", calls: [{ id: "a" }, { id: "b" }] });
  });

  test("makes a streaming request fail if it sends neither a stream nor an answer, or a stream without a finish reason", async () => {
    reply = () => ({ text: "{}" });
    await expect(ask({}, true)).rejects.toThrow(
      "the endpoint does not support streaming; call it without `stream`",
    );
    const chunk = {
      id: "1",
      object: "chat.completion.chunk",
      created: 0,
      model: "m",
      choices: [{ index: 0, delta: { content: "hel" } }],
    };
    reply = () => ({
      headers: { "content-type": "text/event-stream" },
      text: `data: ${JSON.stringify(chunk)}\n\n`,
    });
    await expect(ask({}, true)).rejects.toThrow(
      "the answer is incomplete: the endpoint ended the stream without a finish reason",
    );
  });

  test.each([
    { error: { type: "insufficient_quota", code: "project_spend_limit_exceeded" } },
    { error: { type: "insufficient_quota", code: "credit_balance_exhausted" } },
    {
      type: "error",
      error: { type: "rate_limit_error", details: { error_code: "enforced_spend_limit_reached" } },
    },
  ])("is not asked again if waiting can't mend its limit: %j", async (body) => {
    reply = () => ({ status: 429, text: JSON.stringify(body) });
    await expect(ask()).rejects.toMatchObject({ details: { status: 429, retryable: false } });
  });

  test("says so if its filter refuses the prompt", async () => {
    reply = () => ({
      status: 400,
      text: JSON.stringify({
        error: { message: "The prompt was filtered", code: "content_filter" },
      }),
    });
    await expect(ask()).rejects.toMatchObject({
      details: { status: 400, retryable: false, cutShort: "filter" },
    });
  });

  test("is not asked again if it wants a pause of more than an hour", async () => {
    reply = () => ({ status: 429, headers: { "retry-after": "40000" }, text: "{}" });
    await expect(ask()).rejects.toMatchObject({ details: { status: 429, retryable: false } });
  });

  test("names the pause in the error itself, as Google's APIs do", async () => {
    const details = [{ "@type": "type.googleapis.com/google.rpc.RetryInfo", retryDelay: "28.5s" }];
    reply = () => ({
      status: 429,
      text: JSON.stringify({
        error: { code: 429, message: "no", status: "RESOURCE_EXHAUSTED", details },
      }),
    });
    await expect(ask()).rejects.toMatchObject({
      details: { status: 429, retryable: true, retryAfterMs: 28_500 },
    });
  });

  test("reports an overload as the first piece of a stream, which counts as its status", async () => {
    const error = { type: "overloaded_error", message: "Overloaded" };
    reply = () => ({
      headers: { "content-type": "text/event-stream" },
      text: `data: ${JSON.stringify({ error })}\n\n`,
    });
    await expect(ask({}, true)).rejects.toMatchObject({
      message: expect.stringContaining("Overloaded"),
      details: { status: 503, retryable: true },
    });
  });

  test("can redirect the request to another URL if the redirect keeps the method", async () => {
    reply = (_body, path) =>
      path.startsWith("/v1")
        ? { status: 307, headers: { location: "/v2/chat/completions" }, text: "" }
        : { text: said({ content: "here" }) };
    expect((await ask()).text).toBe("here");
  });
});

test("a stream may be compressed", async () => {
  const { headers, text } = streamed({ content: "Packed." });
  reply = () => ({ headers: { ...headers, "content-encoding": "gzip" }, text, isZipped: true });
  expect((await ask({}, true)).text).toBe("Packed.");
});

test("a streamed request goes through a `fetch` that a test has replaced", async () => {
  const { headers = {}, text } = streamed({ content: "Mocked." });
  const mock = vi.spyOn(globalThis, "fetch").mockResolvedValue(new Response(text, { headers }));
  onTestFinished(() => mock.mockRestore());
  expect([(await ask({}, true)).text, bodies]).toEqual(["Mocked.", []]);
});

test("a streamed request fails with the same words as another one if nobody listens", async () => {
  const model = await createModel(`openai-compatible:http://127.0.0.1:${await freePorts(1)}#m`, {
    teamUrl: import.meta.url,
    env: {},
  });
  const calls = [answerOf(model, request, never), answerOf(model, request, never, () => undefined)];
  const message = expect.stringContaining("Cannot connect to API: connect ECONNREFUSED");
  const failed = {
    status: "rejected",
    reason: { message, details: { status: null, retryable: true } },
  };
  expect(await Promise.allSettled(calls)).toMatchObject([failed, failed]);
});

test("a model may take longer than the timeout of `fetch` for other requests", async () => {
  const before = getGlobalDispatcher();
  const impatient = new Agent({ headersTimeout: 300, bodyTimeout: 300 });
  setGlobalDispatcher(impatient);
  try {
    reply = () => ({ text: said({ content: "at last" }), afterMs: 1_800 });
    const [answer, other] = await Promise.all([
      ask(),
      fetch(base, { method: "POST", body: "{}" }).then(
        () => "came",
        () => "gave up",
      ),
    ]);
    expect([answer.text, other]).toEqual(["at last", "gave up"]);
  } finally {
    setGlobalDispatcher(before);
    await impatient.close();
  }
});

test("loading the adapters makes no dispatcher for `fetch`, and replaces none", async () => {
  const adapters = [
    "models/openai-model.ts",
    "models/openai-compatible-model.ts",
    "mcp/mcp-tools.ts",
  ].map((file) => import.meta.resolve(`../../src/adapters/${file}`));
  // As Node 22 has it: its own dispatcher, which may be a proxy, is only at the older place.
  const program = `
    const [older, newer] = [1, 2].map((n) => Symbol.for("undici.globalDispatcher." + n));
    void Headers;
    const own = globalThis[older];
    globalThis[newer] = undefined;
    for (const file of ${JSON.stringify(adapters)}) await import(file);
    console.log(globalThis[older] === own, globalThis[newer]);`;
  const { stdout } = await promisify(execFile)(process.execPath, [
    "--input-type=module",
    "--eval",
    program,
  ]);
  expect(stdout).toBe("true undefined\n");
});
