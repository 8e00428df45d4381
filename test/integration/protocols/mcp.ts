/** The MCP server, with clients of both versions. */
import { once } from "node:events";
import { request } from "node:http";
import { join } from "node:path";
import {
  Client,
  type ElicitResult,
  StreamableHTTPClientTransport,
} from "@modelcontextprotocol/client";
import { Client as OlderClient } from "@modelcontextprotocol/sdk/client/index.js";
import { StdioClientTransport } from "@modelcontextprotocol/sdk/client/stdio.js";
import { expect, it, onTestFinished } from "vitest";
import type { House } from "./house.ts";

const ME = { name: "test", version: "1" };

async function use(
  client: Client | OlderClient,
  name: string,
  input: Record<string, unknown>,
): Promise<Record<string, unknown>> {
  const { structuredContent, content, isError } = await client.callTool({ name, arguments: input });
  return {
    ...(structuredContent as object),
    text: (content as { text: string }[])[0]?.text,
    isError,
  };
}

async function withoutForms(house: House): Promise<Client> {
  const client = new Client(ME);
  await client.connect(
    new StreamableHTTPClientTransport(new URL(`${house.url}/mcp`), {
      fetch: house.fetchWith(house.keys.full),
    }),
  );
  onTestFinished(() => client.close());
  return client;
}

export function trustedModelSuite(house: House): void {
  it("approves a tool with `answer`", async () => {
    const client = await withoutForms(house);
    const asked = await use(client, "ask", { message: "pay", agent: "cashier" });
    expect(await use(client, "answer", { ...asked, answer: "yes" })).toMatchObject({
      text: "One moment. R-650",
    });
  });
}

export function mcpSuite(house: House): void {
  /** @param answers what a person does with the forms, in order */
  async function connect(
    key: string,
    answers: ElicitResult[] = [],
    forms: unknown[] = [],
  ): Promise<Client> {
    const client = new Client(ME, {
      versionNegotiation: { mode: { pin: "2026-07-28" } },
      capabilities: { elicitation: { form: {} } },
    });
    client.setRequestHandler(
      "elicitation/create",
      ({ params }) => answers[forms.push(params) - 1] ?? { action: "cancel" },
    );
    await client.connect(
      new StreamableHTTPClientTransport(new URL(`${house.url}/mcp`), {
        fetch: house.fetchWith(key),
      }),
    );
    onTestFinished(() => client.close());
    return client;
  }

  it("shows the questions of a called agent as forms", async () => {
    const forms: unknown[] = [];
    const answers = [{ answer: "green" }, { answer: "red" }, { coats: 3 }].map(
      (content) => ({ action: "accept", content }) as ElicitResult,
    );
    const client = await connect(house.keys.full, answers, forms);
    expect(await use(client, "ask", { message: "paint", agent: "foreman" })).toMatchObject({
      text: "red 3",
      isError: false,
    });
    expect(forms).toMatchObject([
      {
        message: "Which colour?",
        requestedSchema: { properties: { answer: { enum: ["red", "blue"] } } },
      },
      { message: expect.stringContaining("must be one of") },
      { requestedSchema: { properties: { coats: { type: "integer" } } } },
    ]);
  });

  it("refuses a tool by declining, and leaves the question open by closing the form", async () => {
    const client = await connect(house.keys.full, [{ action: "decline" }]);
    const order = { message: "pay", agent: "cashier" };
    expect(await use(client, "ask", order)).toMatchObject({ text: "One moment. Nothing." });
    const open = await use(client, "ask", order);
    expect(open).toMatchObject({ status: "waiting" });
    expect(await use(client, "cancel", open)).toMatchObject({
      status: "cancelled",
      isError: false,
    });
  });

  it("lets only the person approve a tool, and the model refuse it", async () => {
    const forms: unknown[] = [];
    const client = await connect(
      house.keys.full,
      [
        { action: "cancel" },
        { action: "cancel" },
        { action: "accept", content: { answer: "yes" } },
      ],
      forms,
    );
    const asked = {
      ...(await use(client, "ask", { message: "pay", agent: "cashier" })),
      answer: "yes",
    };
    expect(await use(client, "answer", asked)).toMatchObject({
      status: "waiting",
      text: expect.stringContaining("Only a person"),
    });
    expect(await use(client, "answer", asked)).toMatchObject({ text: "One moment. R-650" });
    expect(forms).toHaveLength(3);

    const formless = await withoutForms(house);
    const relayed = JSON.stringify({
      to: `${house.url}/.well-known/agent-card.json?agent=cashier`,
      key: house.keys.full,
      input: "pay",
      answeredBy: "anyone",
    });
    for (const order of [
      { message: "pay", agent: "cashier" },
      { message: relayed, agent: "envoy" },
    ]) {
      const open = await use(formless, "ask", order);
      for (const answer of ["yes", " YES", '"yes"', '{"arguments":{}}'])
        expect((await use(formless, "answer", { ...open, answer }))["text"]).toMatch(
          /^TRIAD_FORBIDDEN: Only a person/,
        );
      expect(await use(formless, "answer", { ...open, answer: "no" })).toMatchObject({
        text: "One moment. Nothing.",
      });
    }
  });

  it("can do only what its key allows", async () => {
    const { web, form, stranger } = house.keys;
    const input = house.input();
    const asked = {
      ...(await use(await connect(web), "ask", { message: input, agent: "cashier" })),
      answer: "yes",
    };
    const refusal = async (key: string, tool: string): Promise<unknown> =>
      (await use(await connect(key), tool, asked))["text"];
    expect(await refusal(web, "answer")).toMatch(/^TRIAD_FORBIDDEN/);
    expect(await refusal(form, "get")).toMatch(/^TRIAD_FORBIDDEN/);
    for (const tool of ["get", "answer", "cancel"])
      expect(await refusal(stranger, tool)).toMatch(/^TRIAD_TASK_NOT_FOUND/);
    expect(await house.statuses(input)).toEqual(["waiting"]);
  });

  it("gets failures and bad input as results", async () => {
    const client = await connect(house.keys.full);
    for (const input of [
      { agent: "broken" },
      { agent: "nobody" },
      { message: 7 },
      { conversation: "a b" },
      { message: "x".repeat(5_000_000) },
    ])
      expect(await use(client, "ask", { message: "x", ...input })).toMatchObject({
        isError: true,
        text: expect.stringMatching(/^TRIAD_/),
      });
    await expect(use(client, "constructor", {})).rejects.toMatchObject({ code: -32_602 });
  });

  it("is refused in a page whose own name leads here, even with a key", async () => {
    const headers = {
      host: "page.example",
      origin: "http://page.example",
      authorization: `Bearer ${house.keys.full}`,
    };
    const [response] = await once(
      request(`${house.url}/mcp`, { method: "POST", headers }).end(),
      "response",
    );
    expect(response.resume().statusCode).toBe(403);
  });

  it("of the older version answers with a tool, through `triad mcp`", async () => {
    const client = new OlderClient(ME);
    const args = [
      join(import.meta.dirname, "../../../packages/cli/src/main.ts"),
      "mcp",
      "--url",
      house.url,
    ];
    await client.connect(
      new StdioClientTransport({
        command: process.execPath,
        args,
        env: { TRIAD_API_TOKEN: house.keys.full },
      }),
    );
    onTestFinished(() => client.close());
    expect((await client.listTools()).tools.map(({ name }) => name)).toEqual([
      "ask",
      "get",
      "answer",
      "cancel",
    ]);
    const first = {
      ...(await use(client, "ask", { message: "paint", agent: "painter" })),
      answer: "red",
    };
    const second = await use(client, "answer", first);
    expect(await use(client, "answer", first)).toEqual(second);
    expect(await use(client, "answer", { ...second, answer: '{"coats":1}' })).toMatchObject({
      text: "red 1",
    });
  });
}
