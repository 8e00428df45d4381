/** The outside of the cluster: a simulated model, a bank, and customers who never stop ordering. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { TriadClient } from "@triad/client";
import { eventually } from "@triad/testkit";

const CUSTOMERS = 3;
/** So long that a payment is nearly always under way. */
const PAYMENT_MS = 1_500;
const PATIENCE = { withinMs: 180_000, everyMs: 250 };

export class Shop implements AsyncDisposable {
  /** The keys that the simulated provider accepts. */
  readonly providerKeys: Set<string> = new Set(["first-provider-key"]);
  token = "";
  completed = 0;
  readonly #api: string;
  readonly #payments = new Map<number, number>();
  readonly #problems: string[] = [];
  readonly #server = createServer((request, response) => {
    this.#respond(request).then(
      ([status, body]) =>
        response.writeHead(status, { "content-type": "text/event-stream" }).end(body),
      (error: Error) => response.destroy(error),
    );
  });
  #client: TriadClient | undefined;
  #orders = 0;
  #customers: readonly Promise<void>[] = [];
  #isOpen = true;

  constructor(api: string) {
    this.#api = api;
  }

  get client(): TriadClient {
    assert(this.#client, "the shop has no token yet");
    return this.#client;
  }

  /** The customers' next requests go to the API with this token. */
  async useToken(token: string): Promise<void> {
    this.#client = await TriadClient.connect({ url: this.#api, token });
    this.token = token;
  }

  async listen(): Promise<void> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
  }

  /** The text of a team's file. The bank takes no idempotency key, so each call pays. */
  writeTeam(instructions: string, model = "good"): string {
    const url = `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
    return `import { defineAgent, defineTeam, defineTool } from "triad";
import { z } from "zod";
const refund = defineTool({
  description: "Pays an order back.",
  inputSchema: z.object({ order: z.number() }),
  needsApproval: ({ order }) => order % 2 === 0,
  async execute({ order }, { runtimeContext }) {
    const body = JSON.stringify({ order, account: runtimeContext.account });
    return (await fetch("${url}/bank", { method: "POST", body })).text();
  },
});
export default defineTeam({
  name: "shop",
  model: "openai-compatible:${url}/v1#${model}",
  agents: [defineAgent({ name: "desk", instructions: "${instructions}", tools: { refund } })],
});
`;
  }

  async #respond(request: IncomingMessage): Promise<readonly [status: number, body: string]> {
    const {
      order = 0,
      account,
      model,
      messages = [],
    } = (await json(request)) as {
      order?: number;
      account?: string;
      model?: string;
      messages?: { role: string; content: string }[];
    };
    if (request.url === "/bank") {
      this.#payments.set(order, (this.#payments.get(order) ?? 0) + 1);
      await pause(PAYMENT_MS);
      return [200, `paid to ${account}`];
    }
    const refuse = (status: number, message: string) =>
      [status, JSON.stringify({ error: { message } })] as const;
    if (!this.providerKeys.has(request.headers.authorization?.replace("Bearer ", "") ?? ""))
      return refuse(401, "The key is wrong.");
    if (model === "mistyped") return refuse(404, "There is no such model.");
    // This model passes the check of a new worker, so only the trial finds it.
    const isCheck = messages.at(-1)?.content.startsWith("Reply with OK.");
    if (model === "toolless" && !isCheck) {
      return refuse(404, "No endpoint of this model supports tools.");
    }
    const { role, content = "" } = messages.at(-1) ?? {};
    const call = { name: "refund", arguments: JSON.stringify({ order: Number(content) }) };
    const delta =
      role === "tool"
        ? { content }
        : { tool_calls: [{ index: 0, id: "call", type: "function", function: call }] };
    const choice = { index: 0, delta, finish_reason: role === "tool" ? "stop" : "tool_calls" };
    return [200, `data: ${JSON.stringify({ choices: [choice] })}\n\ndata: [DONE]\n\n`];
  }

  /** An even order needs an approval. Returns the function that gives it, and awaits the payment. */
  async placeOrder(order: number = ++this.#orders): Promise<() => Promise<void>> {
    const account = `account ${order}`;
    const { id } = await this.client.submit({ input: String(order), runtimeContext: { account } });
    const readSettled = () =>
      eventually(
        `order ${order} waits or ends`,
        async () => {
          const view = await this.client.task(id);
          return view.status === "running" || view.status === "queued" ? undefined : view;
        },
        PATIENCE,
      );
    return async () => {
      if ((await readSettled()).status === "waiting") await this.client.answer(id, "yes");
      const { status, output, error } = await readSettled();
      assert.deepEqual(
        [status, output],
        ["completed", `paid to ${account}`],
        `order ${order} is ${status}: ${output ?? error?.message}`,
      );
      this.completed++;
    };
  }

  open(): void {
    this.#isOpen = true;
    this.#customers = Array.from({ length: CUSTOMERS }, async () => {
      for (; this.#isOpen; await pause(500))
        await this.placeOrder()
          .then((finish) => finish())
          .catch((error: unknown) => this.#problems.push(String(error)));
    });
  }

  /** Waits for further orders. Throws if any has failed so far, or was paid twice. */
  async verify(): Promise<void> {
    const wanted = this.completed + 2 * CUSTOMERS;
    if (this.#isOpen)
      await eventually(
        "further orders complete",
        () => this.completed >= wanted || this.#problems.length > 0,
        PATIENCE,
      );
    assert.deepEqual(this.#problems, []);
    assert.deepEqual(
      [...this.#payments].filter(([, count]) => count > 1),
      [],
    );
  }

  async close(): Promise<void> {
    this.#isOpen = false;
    await Promise.all(this.#customers);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
    this.#server.close().closeAllConnections();
  }
}
