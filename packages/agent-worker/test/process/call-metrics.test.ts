/** The metrics of tools and models stay bounded, and the log hides a call's input. */
import { limits } from "@triad/protocol";
import { expect, it } from "vitest";
import { createModel } from "../../src/adapters/models/create-model.ts";
import { PrometheusMetrics } from "../../src/process/http/worker-metrics.ts";
import { hideInput } from "../../src/tools/observe-call.ts";

const none = (): number => 0;
const READINGS = {
  threads: none,
  agents: none,
  stateBytes: none,
  lagSeconds: none,
  busyRatio: none,
};

it.each(["openai:gpt-5", "openai-compatible:http://127.0.0.1:1/v1#qwen/qwen3:8b"])(
  "begins at 0 for a declared tool, and for the model %s",
  async (declared) => {
    const metrics = new PrometheusMetrics(READINGS, [
      { name: "clerk", toolNames: [{ name: "pay", asks: false }], models: [{ label: declared }] },
    ]);
    const { label } = await createModel(declared, {
      teamUrl: import.meta.url,
      env: { OPENAI_API_KEY: "test" },
    });
    const text = await metrics.registry.metrics();
    expect(text).toContain('triad_tool_calls_total{tool="pay",outcome="failed"} 0');
    expect(text).toContain(`triad_model_calls_total{model="${label}",outcome="failed"} 0`);
  },
);

it("counts the tools and models above the limit as `other`", async () => {
  const metrics = new PrometheusMetrics(READINGS, []);
  for (let n = 0; n < limits.CALL_LABELS_MAX + 5; n++) {
    metrics.toolCalled({ tool: `t${n}`, ok: false, seconds: 1 });
    metrics.modelCalled({
      model: `m${n}`,
      ok: true,
      seconds: 1,
      tokensIn: 0,
      tokensOut: 0,
      costUsd: 0,
    });
  }
  const text = await metrics.registry.metrics();
  expect(text).toContain('triad_tool_calls_total{tool="other",outcome="failed"} 5');
  expect(text).toContain('triad_model_calls_total{model="other",outcome="ok"} 5');
});

it("hides the values that an error quotes, also in JSON and in an address", () => {
  const input = { to: ["ada@example.com"], note: 'say "hi"', kind: "input", page: 1 };
  const message = `GET /v1?to=ada%40example.com ${JSON.stringify(input.note)}`;
  expect(hideInput(message, input)).toBe('GET /v1?to=[input] "[input]"');
});
