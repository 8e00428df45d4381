/** The simulated providers, bank and database of teams/chat-app.ts. Each page has a world of its own. */
import { once } from "node:events";
import type { ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { createTestServer } from "@triad/testkit";
import type { UIMessage } from "ai";
import { afterAll, beforeAll } from "vitest";
import { answerInnerLoop } from "./inner-script.ts";
import { FORMATS, WHOLE_FORMATS } from "./provider-events.ts";

const worlds: World[] = [];
const server = createTestServer(async (request, response) => {
  const [, world, what = ""] = request.url?.split("/") ?? [];
  await worlds[Number(world)]?.answer(what, await text(request), response);
});

/** Each test file calls this once. */
export function serveWorlds(): void {
  beforeAll(async () => void (await once(server.listen(0, "127.0.0.1"), "listening")));
  afterAll(() => server.close().closeAllConnections());
}

export class World {
  readonly url =
    `http://127.0.0.1:${(server.address() as AddressInfo).port}/${worlds.push(this) - 1}`;
  /** The next answers to requests with tools: a status, "overloaded", or names with "+". Then texts follow. */
  plan: (number | string)[] = [];
  /** Of the requests to models. */
  readonly bodies: string[] = [];
  readonly runs: { readonly name: string; readonly n: number; readonly key?: string }[] = [];
  /** The same for the loops inside tools. */
  readonly innerBodies: string[] = [];
  readonly innerRuns: World["runs"] = [];
  /** The bodies of the requests that `hold` has left unfinished. */
  readonly held: string[] = [];
  readonly saved: (UIMessage & {
    readonly isAborted: boolean;
    readonly isRestart: boolean;
    readonly usage: object;
  })[] = [];
  private holding:
    | { readonly moment: string; left: number; reach(response: ServerResponse): void }
    | undefined;

  /**
   * Leaves `count` responses unfinished, and then returns the last one.
   * @param moment a tool's name, "save", "text N" for the middle of the N-th answer, or one of
   *   `INNER_MOMENTS`
   */
  hold(moment: string, count = 1): Promise<ServerResponse> {
    return new Promise((reach) => {
      this.holding = { moment, left: count, reach };
    });
  }

  async answer(what: string, body: string, response: ServerResponse): Promise<void> {
    if (what in FORMATS) {
      return this.answerAsModel(what as keyof typeof FORMATS, body, response);
    }
    const sent = JSON.parse(body);
    ({ save: this.saved, run: this.runs, inner: this.innerRuns })[what]?.push(sent);
    if (!this.holds(sent.name ?? what, body, response)) {
      response.end(`receipt ${sent.n}`);
    }
  }

  private answerAsModel(
    format: keyof typeof FORMATS,
    body: string,
    response: ServerResponse,
  ): void {
    const inner = answerInnerLoop(body);
    if (inner !== undefined) {
      this.innerBodies.push(body);
      if (this.holds(inner.moment, body, response)) {
        return;
      }
      if (body.includes("topic")) {
        const events = [...FORMATS[format](inner)];
        response.writeHead(200, { "content-type": "text/event-stream" });
        response.end(events.map((one) => `data: ${JSON.stringify(one)}\n\n`).join(""));
      } else {
        response.end(JSON.stringify(WHOLE_FORMATS[format](inner)));
      }
      return;
    }

    const id = this.bodies.push(body);
    const next = (JSON.parse(body).tools && this.plan.shift()) ?? "";
    if (typeof next === "number") {
      response.writeHead(next, { "retry-after-ms": "1" }).end("{}");
      return;
    }
    if (next === "overloaded") {
      const text = { choices: [{ index: 0, delta: { content: "Well" } }] };
      const error = { error: { type: "server_error", message: "Overloaded" } };
      response.writeHead(200, { "content-type": "text/event-stream" });
      response.end([text, error].map((one) => `data: ${JSON.stringify(one)}\n\n`).join(""));
      return;
    }

    const calls = (next as string)
      .split("+")
      .filter(Boolean)
      .map((name, n) =>
        name === "unfit"
          ? { name: "draw", input: { n: "one" } }
          : { name, input: { n: 10 * id + n } },
      );
    const words = [`Answer ${id} `, "<think>so</think>", "is ", "here 🙂"];
    response.writeHead(200, { "content-type": "text/event-stream" });
    for (const event of FORMATS[format]({ id, words, calls })) {
      const data = JSON.stringify(event);
      if (data.includes("here") && this.holds(`text ${id}`, body, response)) {
        return;
      }
      response.write(`data: ${data}\n\n`);
    }
    response.end();
  }

  private holds(moment: string, body: string, response: ServerResponse): boolean {
    if (this.holding?.moment !== moment) {
      return false;
    }
    this.held.push(body);
    if (--this.holding.left === 0) {
      this.holding.reach(response);
      this.holding = undefined;
    }
    return true;
  }
}
