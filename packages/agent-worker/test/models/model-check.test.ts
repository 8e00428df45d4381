/** Which answers of a simulated provider keep a new version out. */
import { createAnthropic } from "@ai-sdk/anthropic";
import { createOpenAICompatible } from "@ai-sdk/openai-compatible";
import { createGateway } from "ai";
import { afterEach, describe, expect, it, vi } from "vitest";
import { z } from "zod";
import { LAZY_SDK } from "../../src/adapters/lazy-sdk.ts";
import { TeamModels } from "../../src/adapters/models/team-models.ts";
import type { TeamDefinition } from "../../src/authoring/define.ts";
import type { AnyModel } from "../../src/authoring/turn.ts";
import { defineTeam } from "../../src/index.ts";
import { checkModels, type ModelCheckResult } from "../../src/model-check/check-models.ts";
import { listModelLabels, listUncheckableAgents } from "../../src/model-check/model-uses.ts";

const models = new TeamModels({ teamUrl: import.meta.url, env: {} });

async function check(team: TeamDefinition): Promise<ModelCheckResult & { warnings: string[] }> {
  const warnings: string[] = [];
  const result = await checkModels(
    team,
    { labels: listModelLabels(team) },
    { model: models.of.bind(models), sdk: LAZY_SDK, log: { warn: (text) => warnings.push(text) } },
  );
  return { ...result, warnings };
}

const createTeam = (model: AnyModel): TeamDefinition =>
  defineTeam({ name: "t", agents: [{ name: "a", instructions: "Help.", model }] });

function createModel(respond: (request: Record<string, unknown>) => Response): AnyModel {
  const fetch = async (_url: unknown, init?: RequestInit): Promise<Response> =>
    respond(JSON.parse(String(init?.body)));
  return createOpenAICompatible({ name: "p", baseURL: "http://127.0.0.1", fetch })("m");
}

const reject = (status: number, code: string, message = "No."): Response =>
  Response.json({ error: { code, message } }, { status });

function answer(): Response {
  const choices = [{ index: 0, delta: { content: "OK" }, finish_reason: "stop" }];
  return new Response(`data: ${JSON.stringify({ choices })}\n\ndata: [DONE]\n\n`);
}

afterEach(() => void vi.unstubAllEnvs());

describe("a probe's result", () => {
  it.each([
    [404, "model_not_found", "No.", true],
    [401, "invalid_api_key", "No.", true],
    [400, "model_not_found", "No.", true],
    [400, "invalid_argument", "API key not valid.", true],
    [400, "invalid_request_error", "The supported names are a or b.", true],
    [410, "gone", "No.", true],
    [422, "unheard_of", "No.", true],
    [400, "invalid_request_error", "Your credit balance is too low.", false],
    [402, "payment_required", "No.", false],
    [403, "insufficient_quota", "No.", false],
    [408, "timeout", "No.", false],
    [429, "rate_limit", "No.", false],
    [503, "overloaded", "No.", false],
  ])("status %i with %s (%s) keeps a version out: %s", async (status, code, text, isRefused) => {
    const model = createModel(() => reject(status, code, text));

    const { refusal, warnings, unchecked } = await check(createTeam(model));
    expect(unchecked.map(({ agent }) => agent)).toEqual(refusal === undefined ? ["a"] : []);
    expect(refusal !== undefined).toBe(isRefused);
    expect(warnings).toHaveLength(refusal === undefined ? 1 : 0);
  });

  it("a provider's package without its key keeps a version out", async () => {
    vi.stubEnv("ANTHROPIC_API_KEY", undefined);
    const model = createAnthropic({ baseURL: "http://127.0.0.1", fetch: vi.fn() })("claude");

    const { refusal } = await check(createTeam(model));
    expect(refusal).toMatch(/there is no key.*ANTHROPIC_API_KEY/);
  });

  it.each([
    [404, true],
    [429, false],
  ])("status %i of a gateway keeps a version out: %s", async (status, isRefused) => {
    const fetch = async (): Promise<Response> => reject(status, "any");
    const model = createGateway({ baseURL: "http://127.0.0.1", apiKey: "key", fetch })("maker/m");

    const { refusal } = await check(createTeam(model));
    expect(refusal !== undefined).toBe(isRefused);
  });
});

it("a gateway's error keeps its status and its Retry-After", async () => {
  const error = { type: "rate_limit_exceeded", message: "Slow down." };
  const fetch = async (): Promise<Response> =>
    Response.json({ error }, { status: 429, headers: { "retry-after": "7" } });
  const model = createGateway({ baseURL: "http://127.0.0.1", apiKey: "key", fetch })("maker/m");
  const { sdk } = await models.of(createTeam(model).agents[0]!);

  await expect(sdk.doGenerate({ prompt: [] })).rejects.toMatchObject({
    message: expect.stringContaining("status 429: Slow down."),
    details: { status: 429, retryable: true, retryAfterMs: 7_000 },
  });
});

it.each([
  [1, false],
  [Number.POSITIVE_INFINITY, true],
])("%d failed connections keep a version out: %s", async (failures, isRefused) => {
  let requests = 0;
  const model = createModel(() => {
    if (++requests > failures) return answer();
    throw new TypeError("fetch failed", { cause: new Error("connect ECONNREFUSED") });
  });

  const { refusal, warnings } = await check(createTeam(model));
  expect([refusal !== undefined, warnings]).toEqual([isRefused, []]);
});

it("sends one probe for each of the settings with which a model is used", async () => {
  const sent: unknown[] = [];
  const model = createModel(({ temperature, max_tokens: tokens }) => {
    sent.push([temperature, tokens]);
    return temperature === 0.2 ? reject(400, "unsupported_value") : answer();
  });
  const team = defineTeam({
    name: "t",
    model,
    agents: [
      { name: "plain", instructions: "Help." },
      { name: "same", instructions: "Help again." },
      {
        name: "short",
        instructions: "Be brief.",
        settings: { maxOutputTokens: 50 },
        variants: { cool: { settings: { temperature: 0.2 } } },
      },
    ],
  });

  expect((await check(team)).refusal).toMatch(/^agent "short": .*status 400/);
  expect(sent.map(String).sort()).toEqual([",", ",50", "0.2,50"]);
});

it("leaves out models that are chosen for each request", () => {
  const agents = [{ name: "a", instructions: "Help.", model: () => "openai:picked" }];
  expect(listModelLabels(defineTeam({ name: "t", agents }))).toEqual([]);
});

describe("an agent's tools", () => {
  const execute = vi.fn();
  const find = { description: "Finds.", inputSchema: z.object({ id: z.number() }), execute };
  const listTools = ({ tools = [] }: { tools?: { function: { name: string } }[] }): string[] =>
    tools.map((tool) => tool.function.name);

  it("are sent with those for other agents, and none runs", async () => {
    const sent: string[][] = [];
    const model = createModel((request) => {
      sent.push(listTools(request));
      const call = { index: 0, id: "c", function: { name: "find", arguments: '{"id":7}' } };
      const choices = [{ index: 0, delta: { tool_calls: [call] }, finish_reason: "tool_calls" }];
      return new Response(`data: ${JSON.stringify({ choices })}\n\ndata: [DONE]\n\n`);
    });
    const agents = [
      { name: "desk", instructions: "Help.", tools: { find }, handoffs: ["a"], calls: ["b"] },
      { name: "a", instructions: "Help.", tools: { find } },
      { name: "b", instructions: "Help too.", tools: { find } },
    ];

    const result = await check(defineTeam({ name: "t", model, agents }));
    expect(result).toEqual({ unchecked: [], warnings: [] });
    expect(sent.sort()).toEqual([["find"], ["find", "ask_b", "transfer_to_a"]]);
    expect(execute).not.toHaveBeenCalled();
  });

  it.each([
    ["rejects", true],
    ["requires", false],
  ])("keep a version out if its model %s tools: %s", async (rule, isRefused) => {
    const model = createModel((request) =>
      listTools(request).length > 0 === (rule === "rejects") ? reject(400, "tools") : answer(),
    );
    const agents = [{ name: "a", instructions: "Help.", tools: { find } }];

    const { refusal } = await check(defineTeam({ name: "t", model, agents }));
    expect(refusal !== undefined).toBe(isRefused);
  });

  it("make a model count as new", () => {
    const agents = [{ name: "a", instructions: "Help.", tools: { find } }];
    const team = defineTeam({ name: "t", model: createModel(answer), agents });
    expect(listModelLabels(team)).toHaveLength(2);
  });

  it("are named as unchecked if a function chooses them, like a model that one chooses", async () => {
    const model = createModel(answer);
    const agents = [
      { name: "choosing", instructions: "Help.", tools: () => ({ find }) },
      { name: "picking", instructions: "Help.", model: () => model },
    ];
    const team = defineTeam({ name: "t", model, agents } as never);

    expect((await check(team)).unchecked).toMatchObject([{ agent: "choosing" }]);
    expect(listUncheckableAgents(team)).toMatchObject([{ agent: "picking" }]);
  });
});
