/** Which answers of a simulated provider keep a new version out. */
import { createOpenAICompatible } from "@ai-sdk/openai-compatible";
import { expect, it } from "vitest";
import { defineTestTeam } from "../../../../test/test-team.ts";
import { TeamModels } from "../../src/adapters/models/team-models.ts";
import { checkModels, listModelLabels } from "../../src/models/model-check.ts";

it.each([
  [404, "model_not_found", true],
  [401, "invalid_api_key", true],
  [400, "model_not_found", true],
  [400, "unsupported_parameter", false],
  [403, "insufficient_quota", false],
  [429, "rate_limit", false],
  [503, "overloaded", false],
])("status %i with %s keeps it out: %s", async (status, code, isRefused) => {
  const fetch = async (): Promise<Response> =>
    Response.json({ error: { code, message: "No." } }, { status });
  const model = createOpenAICompatible({ name: "p", baseURL: "http://127.0.0.1", fetch })("m");
  const team = defineTestTeam({ name: "t", agents: [{ name: "a", instructions: "Help.", model }] });
  const models = new TeamModels({ teamUrl: import.meta.url, env: {} });
  const warnings: string[] = [];

  const refusal = await checkModels(
    team,
    { labels: listModelLabels(team) },
    { model: models.of.bind(models), log: { warn: (text) => warnings.push(text) } },
  );
  expect(refusal !== undefined).toBe(isRefused);
  expect(warnings).toHaveLength(isRefused ? 0 : 1);
});

it("leaves picked models out", () => {
  const agents = [{ name: "a", instructions: "Help.", model: () => "openai:picked" }];
  expect(listModelLabels(defineTestTeam({ name: "t", agents }))).toEqual([]);
});
