/**
 * Traces of tasks: what they contain, which are sent, and what happens if nobody takes them. The
 * collector is simulated on loopback.
 */
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, describe, expect, test, vi } from "vitest";
import { traceOf as traceOfRequest } from "../../src/api/http/trace-header.ts";
import { OtlpTraces } from "../../src/api/tracing/otlp-traces.ts";
import { SpanContent } from "../../src/api/tracing/span-content.ts";
import { taskTrace } from "../../src/api/tracing/task-trace.ts";
import { samplerOf } from "../../src/api/tracing/trace-sampler.ts";
import type { TraceSpan } from "../../src/api/tracing/trace-span.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import type { TaskRecord } from "../../src/rules/state/records/records.ts";
import {
  fenceOf,
  finished,
  openTask,
  pick,
  registerTeam,
  registerWorker,
  sha256,
} from "../state/memory-state.ts";
import { ObservedState } from "./observed-state.ts";

/** A task whose only step asks a model and fails with an error that quotes the answer. */
async function traceOf(model: string, name = "generate"): Promise<readonly TraceSpan[]> {
  const state = new ObservedState();
  state.apply([registerTeam(), registerWorker("w1", "b1")], 1_000);
  state.one(openTask("t", { assign: [pick(state, "t", 1, "alice", "w1")] }), 2_000);
  const place = { task: "t", step: 1, member: 0, fence: fenceOf(state, "t") };
  const error = {
    code: "TRIAD_MODEL_FAILED",
    message: 'Unexpected token in "Dear Ada L"',
    details: { status: 503 },
  };
  const input = JSON.stringify({ model, prompt: "secret" });
  state.one(
    { type: "EffectIntended", ...place, n: 1, name, inputDigest: "x", input, onDoubt: "sameKey" },
    2_100,
  );
  state.one({ type: "EffectDone", ...place, n: 1, outcome: { kind: "threw", error } }, 2_200);
  state.one(
    { type: "StepFailed", ...place, cause: "threw", terminal: true, error, retryAt: 0, assign: [] },
    2_300,
  );
  return taskTrace(state, state.records.get(keys.task("t")) as TaskRecord, async () => "", sha256);
}

describe("a trace", () => {
  test("has the calls inside a tool below the tool's span, at any depth", async () => {
    const state = new ObservedState();
    state.apply([registerTeam(), registerWorker("w1", "b1")], 1_000);
    state.one(openTask("t", { assign: [pick(state, "t", 1, "alice", "w1")] }), 2_000);
    const place = { task: "t", step: 1, member: 0, fence: fenceOf(state, "t") };
    const inTool = { name: "pay", arguments: "{}", toolCall: "c1" };
    const calls = [
      { name: "tool:research" },
      { name: "tool:search", parent: 1 },
      { name: "fetch", parent: 2 },
      { name: "hold", inTool },
      { name: "charge", inTool },
      { name: "save" },
    ];
    for (const [i, call] of calls.entries()) {
      const intent = { ...place, ...call, n: i + 1, inputDigest: "x", onDoubt: "sameKey" } as const;
      state.one({ type: "EffectIntended", ...intent }, 2_100 + i);
    }
    const outcome = { kind: "returned", value: "1" } as const;
    for (const i of [...calls.keys()].reverse())
      state.one({ type: "EffectDone", ...place, n: i + 1, outcome }, 2_300 - i);
    state.one(finished(state, "t"), 2_400);

    const task = state.records.get(keys.task("t")) as TaskRecord;
    const spans = await taskTrace(state, task, async () => "", sha256);
    const names = new Map(spans.map(({ spanId, name }) => [spanId, name]));
    expect(
      Object.fromEntries(spans.map(({ name, parentId = "" }) => [name, names.get(parentId)])),
    ).toEqual({
      "triad.task": undefined,
      "invoke_agent alice": "triad.task",
      "execute_tool research": "invoke_agent alice",
      "execute_tool search": "execute_tool research",
      fetch: "execute_tool search",
      "execute_tool pay": "invoke_agent alice",
      hold: "execute_tool pay",
      charge: "execute_tool pay",
      save: "invoke_agent alice",
    });
    expect(spans.filter(({ name }) => name === "execute_tool pay")).toMatchObject([
      { startMs: 2_103, endMs: 2_297 },
    ]);
  });

  test("has the codes of errors and their meaning, but no text of an answer", async () => {
    const spans = await traceOf("openai:gpt-5");
    expect(JSON.stringify(spans)).not.toMatch(/Dear Ada|secret/);
    expect(spans.map(({ error }) => error)).toEqual(
      Array(4).fill(expect.stringMatching(/^TRIAD_MODEL_FAILED: The model's endpoint/)),
    );
    expect(spans[0]?.attributes).toMatchObject({
      "error.type": "TRIAD_MODEL_FAILED",
      "http.response.status_code": 503,
    });
  });

  test.each([
    ["openai:gpt-5", "gpt-5", { "gen_ai.provider.name": "openai" }],
    [
      "openai-compatible:https://api.example.org/v1#qwen/qwen3:8b",
      "qwen/qwen3:8b",
      { "server.address": "api.example.org", "server.port": 443 },
    ],
    [
      "anthropic.messages:claude-sonnet-4-5",
      "claude-sonnet-4-5",
      { "gen_ai.provider.name": "anthropic" },
    ],
    ["google.generative-ai:gemini-3", "gemini-3", { "gen_ai.provider.name": "gcp.gemini" }],
    ["mistral.chat:small", "small", { "gen_ai.provider.name": "mistral" }],
    ["groq.chat:llama", "llama", { "gen_ai.provider.name": "groq" }],
  ])("names the model and its provider as the conventions do: %s", async (declared, name, more) => {
    const [, agent, , chat] = await traceOf(declared);
    expect(chat?.name).toBe(`chat ${name}`);
    for (const span of [agent, chat])
      expect(span?.attributes).toMatchObject({ "gen_ai.request.model": name, ...more });
  });

  test("has one span for the rounds of an agent, with the model that answered in each, and names a refusal", async () => {
    const state = new ObservedState();
    state.apply([registerTeam(), registerWorker("w1", "b1")], 1_000);
    state.one(openTask("t", { assign: [pick(state, "t", 1, "alice", "w1")] }), 2_000);
    for (const step of [1, 2]) {
      const place = { task: "t", step, member: 0, fence: fenceOf(state, "t"), n: 1 };
      const value = JSON.stringify({
        text: "",
        ...(step === 2 ? { fallback: "openai:spare" } : {}),
      });
      state.one(
        {
          type: "EffectIntended",
          ...place,
          name: "generate",
          inputDigest: "x",
          input: '{"model":"openai:first"}',
          onDoubt: "sameKey",
        },
        2_100,
      );
      state.one({ type: "EffectDone", ...place, outcome: { kind: "returned", value } }, 2_100);
      const goesOn = {
        goesOn: "round",
        round: "{}",
        assign: [pick(state, "t", 2, "alice", "w1")],
      } as const;
      state.one(finished(state, "t", step === 1 ? goesOn : { refusal: "output" }), 2_100);
    }
    const [task, agent, ...calls] = await taskTrace(
      state,
      state.records.get(keys.task("t")) as TaskRecord,
      async () => "",
      sha256,
    );
    expect(task?.attributes).toMatchObject({ "triad.task.refusal": "output" });
    expect(agent).toMatchObject({
      name: "invoke_agent alice",
      attributes: { "triad.first_step": 1, "triad.step": 2 },
    });
    expect(calls).toMatchObject(
      ["chat first", "chat spare"].map((name) => ({ name, parentId: agent?.spanId })),
    );
  });

  describe("of a round with a tool", () => {
    const TRACEPARENT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
    function spansOf(content?: SpanContent, result = "paid 7"): Promise<readonly TraceSpan[]> {
      const state = new ObservedState();
      state.apply([registerTeam(), registerWorker("w1", "b1")], 1_000);
      const about = {
        user: "ada",
        input: "Pay order 7",
        ...traceOfRequest({ traceparent: TRACEPARENT }),
      };
      state.one(openTask("t", { ...about, assign: [pick(state, "t", 1, "alice", "w1")] }), 2_000);
      const answer = {
        text: "",
        calls: [{ id: "c", name: "pay", input: { order: 7 } }],
        answeredBy: "gpt-5-2025-08-07",
      };
      const tokens = {
        tokensIn: 100,
        tokensOut: 20,
        tokensInCached: 80,
        tokensInCacheWrite: 15,
        tokensReasoning: 12,
      };
      const effects = [
        [
          "generate",
          { model: "openai:gpt-5", system: "Be brief.", prompt: "Pay order 7" },
          { ...answer, ...tokens },
        ],
        ["tool:pay", { order: 7 }, result],
      ] as const;
      for (const [i, [name, input, value]] of effects.entries()) {
        const place = { task: "t", step: 1, member: 0, fence: fenceOf(state, "t"), n: i + 1 };
        state.one(
          {
            type: "EffectIntended",
            ...place,
            name,
            inputDigest: "x",
            input: JSON.stringify(input),
            onDoubt: "sameKey",
          },
          2_100,
        );
        state.one(
          {
            type: "EffectDone",
            ...place,
            outcome: { kind: "returned", value: JSON.stringify(value) },
          },
          2_100,
        );
      }
      state.one(finished(state, "t", { output: "Order 7 is paid." }), 2_200);
      return taskTrace(
        state,
        state.records.get(keys.task("t")) as TaskRecord,
        async () => "",
        sha256,
        content,
      );
    }

    test("says which model answered, why it stopped, what it used, for whom, and for which request", async () => {
      const spans = await spansOf();
      expect(spans[0]?.link).toEqual({
        traceId: "4bf92f3577b34da6a3ce929d0e0e4736",
        spanId: "00f067aa0ba902b7",
        traceFlags: 1,
      });
      expect(spans[2]?.attributes).toMatchObject({
        "gen_ai.response.model": "gpt-5-2025-08-07",
        "gen_ai.response.finish_reasons": ["tool_call"],
        "user.id": "ada",
        "gen_ai.usage.cache_read.input_tokens": 80,
        "gen_ai.usage.cache_write.input_tokens": 15,
        "gen_ai.usage.reasoning.output_tokens": 12,
      });
      expect(JSON.stringify(spans)).not.toMatch(/order|paid|brief/i);
    });

    test("has the messages and arguments if the operator wants that", async () => {
      const [task, , chat, tool] = await spansOf(new SpanContent(), "x".repeat(9_000));
      const json = (span: TraceSpan | undefined, name: string): unknown =>
        JSON.parse(String(span?.attributes[`gen_ai.${name}`]));
      expect(json(task, "output.messages")).toMatchObject([
        { parts: [{ content: "Order 7 is paid." }] },
      ]);
      expect(json(chat, "system_instructions")).toEqual([{ type: "text", content: "Be brief." }]);
      expect(json(chat, "input.messages")).toEqual([
        { role: "user", parts: [{ type: "text", content: "Pay order 7" }] },
      ]);
      expect(json(chat, "output.messages")).toEqual([
        {
          role: "assistant",
          parts: [{ type: "tool_call", name: "pay", arguments: { order: 7 } }],
          finish_reason: "tool_call",
        },
      ]);
      expect(json(tool, "tool.call.arguments")).toEqual({ order: 7 });
      expect(tool?.attributes["gen_ai.tool.call.result"]).toMatch(
        /^x{8000}… \[1000 more characters\]$/,
      );
    });

    test.each(["", "00-xyz", `00-${"0".repeat(32)}-00f067aa0ba902b7-01`, `${TRACEPARENT}0`])(
      "ignores the traceparent %j",
      (traceparent) => {
        expect(traceOfRequest({ traceparent })).toEqual({});
      },
    );
  });

  test("names the vector of a text by its own operation", async () => {
    const [, , , span] = await traceOf("openai:small", "turn.embed");
    expect(span).toMatchObject({
      name: "embeddings small",
      kind: "client",
      attributes: { "gen_ai.provider.name": "openai" },
    });
  });
});

test.each([
  [{}, 100, 0],
  [{ OTEL_TRACES_SAMPLER: "always_off" }, 0, 0],
  [{ OTEL_TRACES_SAMPLER: "parentbased_traceidratio", OTEL_TRACES_SAMPLER_ARG: "0.3" }, 30, 0],
  [{ OTEL_TRACES_SAMPLER: "traceidratio", OTEL_TRACES_SAMPLER_ARG: "many" }, 100, 1],
  [{ OTEL_TRACES_SAMPLER: "jaeger_remote" }, 100, 1],
])("the sampler follows OpenTelemetry's variables: %j", (env, share, warnings) => {
  const warn = vi.fn();
  const isSampled = samplerOf(env, warn);
  const sent = Array.from({ length: 1_000 }, (_, i) =>
    sha256(Buffer.from(`${i}`)).slice(0, 32),
  ).filter(isSampled).length;
  expect(Math.abs(sent / 10 - share)).toBeLessThan(5);
  expect(warn).toHaveBeenCalledTimes(warnings);
});

describe("a collector", () => {
  afterEach(() => void vi.unstubAllEnvs());

  test.each(["refuses traces", "does not answer"])("that %s is reported once", async (what) => {
    const server: Server = createServer((request, response) => {
      request.resume().on("end", () => {
        if (what === "refuses traces") response.writeHead(404).end();
      });
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    vi.stubEnv(
      "OTEL_EXPORTER_OTLP_ENDPOINT",
      `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    );
    vi.stubEnv("OTEL_EXPORTER_OTLP_TIMEOUT", "200");
    const warn = vi.fn();
    const traces = new OtlpTraces({}, warn);
    const [span] = await traceOf("openai:gpt-5");
    // More than one batch.
    traces.send(Array(600).fill(span));
    await traces.close();
    const said = expect.stringMatching(
      /^traces can't be sent, and \d+ (?:span is|spans are) lost: .*; check OTEL_EXPORTER_OTLP_ENDPOINT$/,
    );
    expect(warn.mock.calls).toEqual([[said]]);
    server.closeAllConnections();
    server.close();
  });

  test("gets protobuf over HTTP although another protocol is set", async () => {
    const types: unknown[] = [];
    const server: Server = createServer((request, response) => {
      types.push(request.headers["content-type"]);
      request.resume().on("end", () => response.end());
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    vi.stubEnv(
      "OTEL_EXPORTER_OTLP_ENDPOINT",
      `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    );
    const warn = vi.fn();
    const traces = new OtlpTraces({ OTEL_EXPORTER_OTLP_PROTOCOL: "grpc" }, warn);
    traces.send(await traceOf("openai:gpt-5"));
    await traces.close();
    expect(new Set(types)).toEqual(new Set(["application/x-protobuf"]));
    expect(warn).toHaveBeenCalledWith(expect.stringContaining('can\'t be "grpc"'));
    server.closeAllConnections();
    server.close();
  });
});
