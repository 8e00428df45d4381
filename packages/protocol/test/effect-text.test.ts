/** People see what a step did in words, not in the format of the log. */
import { expect, it } from "vitest";
import { begunAt, type EffectView, effectWords } from "../src/index.ts";

const effect = (more: Partial<EffectView>): EffectView => ({
  n: 1,
  member: 0,
  name: "pay",
  state: "done",
  attempt: 1,
  ...more,
});

it("a model call is shown with its prompt and its answer, even if the prompt is cut", () => {
  const input = JSON.stringify({
    model: "openai:small",
    system: 'Be "kind".',
    prompt: "line\nline",
  });
  const calls = [{ id: "1", name: "refund", input: { usd: 42 } }];
  expect(
    effectWords(effect({ name: "generate", input, output: { text: "Let me see.", calls } })),
  ).toEqual({
    title: "model call, openai:small",
    input: 'Be "kind".\n\nline\nline',
    output: 'Let me see.\ncalls tool refund with {"usd":42}',
  });
  expect(effectWords(effect({ name: "generate", input: input.slice(0, -8) })).input).toContain(
    "line",
  );
});

it("a tool call, a question and a call of the agent's own code are shown in words", () => {
  expect(
    effectWords(effect({ name: "tool:refund", input: '{"usd":42}', output: { ok: true } })),
  ).toEqual({
    title: "tool refund",
    input: '{"usd":42}',
    output: '{"ok":true}',
  });
  const question = effect({
    name: "ask",
    question: "Refund 42?",
    input: '"Refund 42?"',
    output: "yes",
  });
  expect(effectWords(question)).toEqual({ title: "question", input: "Refund 42?", output: "yes" });
  expect(effectWords(effect({ input: "null" }))).toEqual({ title: "pay", input: "", output: "" });
});

it("the text of an embedding is shown instead of its numbers", () => {
  const input = JSON.stringify({ model: "openai-compatible:http://host/v1#small", text: "hello" });
  const words = effectWords(
    effect({ name: "turn.embed", input, output: { vector: "6144 bytes", tokensIn: 1 } }),
  );
  expect(words).toEqual({ title: "vector of a text, small", input: "hello", output: "6144 bytes" });
});

it("the time of a step counts from its first start", () => {
  const at = (second: number): string => `2026-01-01T00:00:0${second}.000Z`;
  const failed = {
    member: 0,
    attempt: 1,
    agent: "a",
    worker: "w1",
    startedAt: at(1),
    endedAt: at(2),
    error: { code: "X", message: "" },
  };
  expect(
    begunAt({
      startedAt: at(5),
      effects: [effect({ startedAt: at(3) })],
      failedAttempts: [failed],
    }),
  ).toBe(Date.parse(at(1)));
  expect(begunAt({})).toBeNaN();
});
