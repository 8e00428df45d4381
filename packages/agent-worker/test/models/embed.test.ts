/**
 * `turn.embed`. The test kit runs each step a second time from its records. The embedding model
 * answers on loopback, or is simulated.
 */
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { createOpenAICompatible } from "@ai-sdk/openai-compatible";
import { expect, test } from "vitest";
import { createModel } from "../../src/adapters/models/create-model.ts";
import {
  defineAgent,
  defineTeam,
  type StepAgentOptions,
  type TeamOptions,
} from "../../src/index.ts";
import { runStep } from "../../src/testing.ts";

const step: StepAgentOptions["step"] = async (turn) =>
  turn.finish({ output: [...(await turn.embed(turn.input))] });
const teamOf = (embedding?: TeamOptions["embedding"]) =>
  defineTeam({
    name: "t",
    agents: [defineAgent({ name: "a", prompt: { template: "x" }, step })],
    ...(embedding === undefined ? {} : { embedding }),
  });

test("asks the team's model once, and its cost counts", async () => {
  const keys: unknown[] = [];
  const server = createServer((request, response) => {
    keys.push(request.headers["idempotency-key"]);
    response.setHeader("content-type", "application/json");
    request
      .resume()
      .on("end", () =>
        response.end(
          '{"data":[{"index":0,"embedding":[0.5,-2]}],"usage":{"prompt_tokens":4,"total_tokens":4}}',
        ),
      );
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const baseURL = `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`;
  try {
    const model = createOpenAICompatible({ name: "own", baseURL }).embeddingModel("small");
    const { error, output, usage, journal } = await runStep(
      teamOf({ model, price: { inputUsdPerMillion: 0.5 } }),
      "a",
      { input: "hello" },
    );
    expect([error, output, usage]).toEqual([
      undefined,
      "[0.5,-2]",
      { tokensIn: 4, tokensOut: 0, costUsd: 2e-6 },
    ]);
    expect(journal.map(({ name }) => name)).toEqual(["turn.embed"]);
    const named = await createModel(`openai-compatible:${baseURL}#small`, {
      teamUrl: import.meta.url,
      env: {},
    });
    expect(await named.embed?.(["hello"], "the-key", new AbortController().signal)).toEqual({
      vectors: [Float32Array.of(0.5, -2)],
      tokensIn: 4,
      tokensOut: 0,
    });
    expect(keys).toEqual([expect.stringMatching(/^[0-9a-f]{64}$/), "the-key"]);
  } finally {
    server.closeAllConnections();
    server.close();
  }
});

test("gives simulated vectors where a test scripts the model", async () => {
  const run = async (input: string) =>
    JSON.parse(
      (await runStep(teamOf({ model: "openai:small" }), "a", { input, model: [] })).output,
    ) as number[];
  const [one, same, other] = [
    await run("a broken parcel"),
    await run("a broken parcel"),
    await run("tickets to Rome"),
  ];
  expect(one).toEqual(same);
  expect(one).not.toEqual(other);
  expect(Math.hypot(...one)).toBeCloseTo(1);
});

test("says what is missing", async () => {
  expect((await runStep(teamOf(), "a", { input: "hello", model: [] })).error).toMatchObject({
    code: "TRIAD_MODEL_UNKNOWN",
    message: expect.stringContaining("defineTeam"),
  });
  expect(
    (await runStep(teamOf({ model: "openai:small" }), "a", { input: " ", model: [] })).error?.code,
  ).toBe("TRIAD_STEP_INVALID");
  expect(() => teamOf({ model: {} as never })).toThrow(
    "embedding.model: must be an embedding model of the AI SDK or a name",
  );
});
