/** By default, a reviewer decides about approvals, and the user answers other questions. */
import { type AskOptions, defineAgent, defineTeam, defineTool } from "triad";
import { beforeEach, expect, test } from "vitest";
import { z } from "zod";
import { fakeModel } from "../../packages/agent-worker/test/support/models.ts";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import { SmallCluster } from "./small-cluster.ts";

beforeEach(() => virtualTime()[Symbol.dispose]);

/** Who must answer the agent's first question. Undefined means anyone. */
async function findAnswerer(agent: object): Promise<string | undefined> {
  const agents = [defineAgent({ name: "desk", instructions: "Help.", ...agent })];
  const team = defineTeam({ name: "shop", model: "openai:simulated", agents });
  const calls = [{ id: "c1", name: "refund", input: {} }];
  const model = fakeModel("simulated", async () => ({
    text: "",
    calls,
    tokensIn: 1,
    tokensOut: 1,
  }));
  const cluster = new SmallCluster(team, async () => model);
  cluster.say("chat", "I want my money back.");
  await cluster.rest();
  expect(cluster.questions()).toHaveLength(1);
  return cluster.questions()[0]?.answeredBy;
}

const refund = defineTool({ description: "Pays.", inputSchema: z.object({}), execute: () => "ok" });

test.each([
  [{ needsApproval: true }, "staff"],
  [{ needsApproval: () => true }, "staff"],
  [{ needsApproval: true, answeredBy: "user" }, "user"],
  [{ needsApproval: true, answeredBy: "anyone" }, undefined],
])("a tool with %o is approved by %s", async (options, expected) => {
  expect(await findAnswerer({ tools: { refund: { ...refund, ...options } } })).toBe(expected);
});

test('the status "user-approval" lets the user decide, unless the tool names a reviewer', async () => {
  const toolApproval = { refund: "user-approval" };
  expect(await findAnswerer({ tools: { refund }, toolApproval })).toBeUndefined();
  const tools = { refund: { ...refund, answeredBy: "staff" } };
  expect(await findAnswerer({ tools, toolApproval })).toBe("staff");
});

test.each<[AskOptions, string | undefined]>([
  [{ choices: ["yes", "no"] }, "staff"],
  [{ choices: ["No", "Yes"], inChat: false }, "staff"],
  [{ choices: ["yes", "no"], inChat: true }, undefined],
  [{ choices: ["yes", "no"], answeredBy: "anyone" }, undefined],
  [{ choices: ["yes", "no"], answeredBy: "user" }, "user"],
  [{ choices: ["red", "blue"] }, undefined],
  [{}, undefined],
])("a question with %j is answered by %s", async (options, expected) => {
  const tools = {
    refund: defineTool({
      description: "Asks.",
      inputSchema: z.object({}),
      execute: (_input, { turn }) => turn.ask("Shall we?", options),
    }),
  };
  expect(await findAnswerer({ tools })).toBe(expected);
});
