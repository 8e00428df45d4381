/** `triad examples`, with a simulated model. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { defineTeam } from "@triad/agent-worker";
import { testConversation } from "@triad/agent-worker/testing";
import { generateText } from "ai";
import { expect, onTestFinished, test } from "vitest";
import { simulatedModel } from "../template/simulated-model.ts";
import { runTriad } from "./run-triad.ts";

const ANSWERS = {
  "billing English": 'Here they are:\n1. "Refund my order"\n2. Track my parcel\n3. One too many',
  "billing German": "- Die Rechnung ist falsch",
  "shipping English": "```\nMy parcel is late\n```",
  "shipping German": "Wo ist mein Paket?",
};

const TEAM = `import { defineTeam } from "@triad/agent-worker";
const model = {
  specificationVersion: "v4", provider: "test", modelId: "simulated", supportedUrls: {},
  doStream() { throw new Error("nothing is streamed"); },
  async doGenerate({ prompt }) {
    const [, agent, language] = /"([a-z]+)".*messages in ([A-Za-z]+)/s.exec(prompt.at(-1).content[0].text);
    return {
      content: [{ type: "text", text: ${JSON.stringify(ANSWERS)}[agent + " " + language] ?? "..." }],
      finishReason: { unified: "stop" }, warnings: [],
      usage: { inputTokens: { total: 1 }, outputTokens: { total: 1 } },
    };
  },
};
const agent = (name, description) => ({ name, description, instructions: "Help." });
export default defineTeam({ name: "shop", model, routing: { fallback: "person" }, agents: [
  ...["billing", "spare"].map((name) => ({ ...agent(name, "Handles invoices and refunds."), capabilities: { billing: 0.8 } })),
  agent("shipping", "Tracks parcels."), agent("person", "Asks the staff."),
  { ...agent("vault", "Pays out."), internal: true },
] });`;

test("it writes a module, names confused agents, and never replaces a reviewed file", async () => {
  const cwd = mkdtempSync(join(tmpdir(), "triad-examples-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, "team.ts"), TEAM);
  const draft = (languages: string) =>
    runTriad(["examples", "--count", "2", "--language", languages], { cwd });

  expect((await draft("Latin")).err).toContain('no Latin example for the agent "billing"');

  const ran = await draft("English,German");
  expect(ran.code, ran.err).toBe(0);
  expect(ran.out).toMatch(/billing +shipping +\d/);
  const { examples } = await import(pathToFileURL(join(cwd, "examples.ts")).href);
  const billing = ["Refund my order", "Track my parcel", "Die Rechnung ist falsch"];
  expect(examples).toEqual({
    billing,
    spare: billing,
    shipping: ["My parcel is late", "Wo ist mein Paket?"],
  });

  expect((await draft("English")).err).toContain("exists already");
});

test("the simulated model of a new project drafts examples", async () => {
  const cwd = mkdtempSync(join(tmpdir(), "triad-examples-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const ran = await runTriad(
    ["examples", join(import.meta.dirname, "../template/team.ts"), "--out", "examples.ts"],
    { cwd },
  );
  expect(ran.code, ran.err).toBe(0);
  const { examples } = await import(pathToFileURL(join(cwd, "examples.ts")).href);
  expect(examples.refunds).toContain("I want a refund.");
});

test("the simulated model of a new project chooses as the routing model", async () => {
  const model = simulatedModel();
  const agents = ["orders", "refunds"].map((name) => ({ name, instructions: "Help." }));
  const routing = { model, modelBelow: 1 };
  const team = defineTeam({ name: "shop", model, routing, agents });
  const chat = testConversation(team, {
    model: async ({ prompt }) => (await generateText({ model, prompt })).text,
  });
  expect((await chat.say("The kettle is broken, so please pay it back.")).agent).toBe("refunds");
  expect(chat.modelRequests[0]?.agent).toBe("triad-router");
  expect(chat.warnings).toEqual([]);
});
