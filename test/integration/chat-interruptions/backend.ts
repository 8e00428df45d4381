/**
 * The simulated models, shop and database of teams/research-app.ts. A model's answer depends only on
 * its request, so a repeated request gets the same answer. Every event of a model and every order
 * is a moment at which a test can hold the answer.
 */
import { once } from "node:events";
import type { ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { createTestServer } from "@triad/testkit";
import type { UIMessage } from "ai";
import { afterAll, beforeAll } from "vitest";
import { FORMATS } from "../chat-agent/provider-events.ts";

/** The tool calls of a loop, one in each step. A list is a research tool with a loop of its own. */
export type Plan = readonly ("order" | Plan)[];

export interface Held {
  /** Lets the answer go on. */
  release(): void;
  /** Breaks the connection. */
  cut(): void;
}

/** The id of the first question. It is also the name of the outermost loop. */
export const FIRST = "first";

const backends: Backend[] = [];
const server = createTestServer(async (request, response) => {
  const [, backend, ...route] = request.url?.split("/") ?? [];
  await backends[Number(backend)]?.answer(route, await text(request), response);
});

export function serveBackends(): void {
  beforeAll(async () => void (await once(server.listen(0, "127.0.0.1"), "listening")));
  afterAll(() => server.close().closeAllConnections());
}

export class Backend {
  readonly url =
    `http://127.0.0.1:${(server.address() as AddressInfo).port}/${backends.push(this) - 1}`;
  /** Each is the name of a request, and for a model also "#" and the number of an event. */
  readonly moments: string[] = [];
  /** The bodies of the requests to models and the shop, by their names. */
  readonly requests = new Map<string, string[]>();
  readonly reports = { title: [] as string[], bill: [] as object[], save: [] as UIMessage[] };
  /** The title's model answers only then, so that it is running at every moment. */
  readonly titleGate = Promise.withResolvers<void>();
  /** While this is set, the models reject each request with a transient error. */
  isDown = false;
  private readonly plan: Plan;
  private readonly holds = new Map<string, (held: Held) => void>();

  constructor(plan: Plan) {
    this.plan = plan;
  }

  /** Holds only the first request that reaches this moment. */
  hold(moment: string): Promise<Held> {
    return new Promise((reach) => this.holds.set(moment, reach));
  }

  async answer(route: readonly string[], body: string, response: ServerResponse): Promise<void> {
    const [kind, name = "", format] = route;
    if (kind === "model" && this.isDown) {
      return void response.writeHead(503).end("{}");
    }
    if (kind === "model") {
      return this.answerAsModel(name, format as keyof typeof FORMATS, body, response);
    }
    if (kind === "order") {
      this.noteRequest(`order ${name}`, body);
      await this.pass(`order ${name}`, response);
    } else {
      const reports: unknown[] = this.reports[name as keyof Backend["reports"]];
      reports.push(JSON.parse(body));
    }
    response.end();
  }

  private async answerAsModel(
    loop: string,
    format: keyof typeof FORMATS,
    body: string,
    response: ServerResponse,
  ): Promise<void> {
    const step = body.match(new RegExp(`result of ${loop}-\\d;`, "g"))?.length ?? 0;
    const path = `${loop}-${step}`;
    const next = this.findCall(path);
    const calls =
      next === undefined ? [] : [{ name: next === "order" ? next : "research", input: { path } }];
    // The formats make the ids of calls from this number.
    const id = Number(`1${path.replaceAll(/\D/g, "")}`);
    const events = [...FORMATS[format]({ id, words: ["About ", path, "."], calls })];

    response.writeHead(200, { "content-type": "text/event-stream" });
    if (loop === "title") {
      await this.titleGate.promise;
    } else {
      this.noteRequest(`model ${path}`, body);
    }
    for (const [n, event] of events.entries()) {
      if (loop !== "title") {
        await this.pass(`model ${path}#${n}`, response);
      }
      response.write(`data: ${JSON.stringify(event)}\n\n`);
    }
    response.end();
  }

  private findCall(path: string): Plan[number] | undefined {
    const [question, ...steps] = path.split("-");
    return steps.reduce<Plan[number] | undefined>(
      (call, step) => (Array.isArray(call) ? call[Number(step)] : undefined),
      question === FIRST ? this.plan : undefined,
    );
  }

  private noteRequest(name: string, body: string): void {
    // The package for Google draws the ids of calls.
    const stable = body.replaceAll(/"id":"[A-Za-z0-9]{16}"/g, '"id":"drawn"');
    this.requests.set(name, [...(this.requests.get(name) ?? []), stable]);
  }

  private async pass(moment: string, response: ServerResponse): Promise<void> {
    const reach = this.holds.get(moment);
    this.holds.delete(moment);
    this.moments.push(moment);
    if (reach !== undefined) {
      await new Promise<void>((release) => reach({ release, cut: () => response.destroy() }));
    }
  }
}
