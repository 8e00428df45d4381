/**
 * Addresses with a password: the password is sent as a header, and stands in no name and no error.
 * The server is simulated on loopback.
 */
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { inspect } from "node:util";
import { afterAll, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { mcpLink } from "../../src/adapters/mcp/mcp-tools.ts";
import { createModel } from "../../src/adapters/models/create-model.ts";
import { manifestOf } from "../../src/authoring/manifest.ts";
import { getModelLabel } from "../../src/authoring/models/model-label.ts";
import { defineAgent, defineTeam, type Turn } from "../../src/index.ts";
import { answerOf } from "../support/models.ts";

const sent = new Set<string | undefined>();
const server = createServer((request, response) => {
  sent.add(request.headers.authorization);
  response.writeHead(400).end("no");
});
const BASIC = `Basic ${btoa("ada:hunter2")}`;
let address = "";

beforeAll(async () => {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  address = `http://ada:hunter2@127.0.0.1:${(server.address() as AddressInfo).port}/v1`;
});
beforeEach(() => sent.clear());
afterAll(() => {
  vi.unstubAllEnvs();
  server.closeAllConnections();
  server.close();
});

async function failsWithoutPassword(work: () => Promise<unknown>): Promise<void> {
  const error: unknown = await work().catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(Error);
  expect(inspect(error, { depth: 9 })).not.toContain("hunter2");
}

const ask = (name: string) => async (): Promise<unknown> => {
  const model = await createModel(name, {
    teamUrl: import.meta.url,
    env: { OPENAI_API_KEY: "sk-1", TRIAD_MODEL_API_KEY: "sk-2" },
  });
  return answerOf(model, { prompt: "hello", key: "k" }, new AbortController().signal);
};

test("a model gets the password, and the cluster does not", async () => {
  const model = `openai-compatible:${address}#m`;
  await failsWithoutPassword(ask(model));
  expect([...sent]).toEqual([BASIC]);
  const step = (turn: Turn) => turn.finish({ output: "" });
  const team = defineTeam({
    name: "t",
    agents: [defineAgent({ name: "a", model, prompt: { template: "{{input:text}}" }, step })],
  });
  expect(JSON.stringify([getModelLabel(model), manifestOf(team)])).not.toContain("hunter2");
});

test("an address that can't be used is not quoted with its password", async () => {
  await failsWithoutPassword(ask(`openai-compatible:${address}`));
  vi.stubEnv("OPENAI_BASE_URL", address);
  await failsWithoutPassword(ask("openai:m"));
  await failsWithoutPassword(async () => mcpLink({ url: address.replace("http", "htp") }));
});

test("an MCP server gets the password", async () => {
  const link = mcpLink(address);
  await failsWithoutPassword(() => link.definitions());
  await link.close();
  expect([[...sent], link.label.includes("hunter2")]).toEqual([[BASIC], false]);
});
