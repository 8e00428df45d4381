/** The metrics of tools and models stay bounded, and the log hides a call's input. */
import { limits } from "@triad/protocol";
import { expect, it } from "vitest";
import { PrometheusMetrics } from "../../src/process/http/worker-metrics.ts";
import { hideInput } from "../../src/tools/observe-call.ts";

it("counts the tools and models above the limit as `other`", async () => {
  const none = (): number => 0;
  const metrics = new PrometheusMetrics(
    { threads: none, agents: none, stateBytes: none, lagSeconds: none, busyRatio: none },
    [],
  );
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
