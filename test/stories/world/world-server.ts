/** Passes each request of the team to the world of its story. */
import { once } from "node:events";
import type { ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { createTestServer } from "@triad/testkit";
import { REQUEST_TOOL, type Request } from "../actors/contract.ts";
import { respondAsSecretary } from "../actors/model.ts";
import { sendCompletion, sendError, type WireRequest } from "./chat-completions.ts";
import { SENDER_TOOL, type Sender } from "./contract.ts";
import type { World } from "./world.ts";

/** A provider that is down may send any of these. */
const OUTAGE_STATUSES = [520, 400, 502, 404, 401, 418, 500, 403, 422];
const OUTAGE_MS = 2_000;

export class WorldServer {
  /** By the space of their story. */
  readonly worlds = new Map<string, World>();
  private outages = 0;
  private outageStatus: number | undefined;
  private readonly server = createTestServer((request, response) => {
    let body = "";
    request.setEncoding("utf8").on("data", (piece) => (body += piece));
    // A GET has its JSON as the query.
    const [path = "", query = ""] = (request.url ?? "").split("?");
    request.on("end", () => this.route(path, body || decodeURIComponent(query), response));
  });

  /** Returns the URL. */
  async start(): Promise<string> {
    await once(this.server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** For a moment, the provider fails all requests. Each outage has another status. */
  beginOutage(): void {
    this.outageStatus = OUTAGE_STATUSES[this.outages++ % OUTAGE_STATUSES.length];
    setTimeout(() => (this.outageStatus = undefined), OUTAGE_MS).unref();
  }

  stop(): void {
    this.server.close().closeAllConnections();
  }

  private async route(path: string, body: string, response: ServerResponse): Promise<void> {
    if (path === "/v1/chat/completions") return this.routeToModel(JSON.parse(body), response);
    const [, space = "", route] = path.split("/");
    const world = this.worlds.get(space);
    if (world === undefined) return sendError(response, 404, "the story is over");
    if (route === "pay") return world.pay(JSON.parse(body), response);
    if (route === "inquire") return world.inquire(JSON.parse(body), response);
    if (route === "price") return void response.end(world.quote(JSON.parse(body)));
    if (route === "bill") world.bills.push(JSON.parse(body));
    if (route === "overlap") world.overlaps++;
    if (route === "late-report") world.hasLateReport = true;
    if (route === "undo") return world.bank.undo(JSON.parse(body), response);
    response.end(JSON.stringify(world.setup));
  }

  private async routeToModel(request: WireRequest, response: ServerResponse): Promise<void> {
    if (this.outageStatus) return sendError(response, this.outageStatus, "simulated outage");
    const readTool = <Content>(name: string): Content | undefined => {
      const tool = request.tools?.find((one) => one.function.name === name);
      return tool && JSON.parse(tool.function.description);
    };
    const ofSecretary = readTool<Request>(REQUEST_TOOL);
    if (ofSecretary) return respondAsSecretary(ofSecretary, request, response);
    const sender = readTool<Sender>(SENDER_TOOL);
    const world = sender && this.worlds.get(sender.space);
    if (sender && world) return world.model.respond(sender, request, response);
    // Triad tests whether the model is available, or the story is over.
    sendCompletion(request, response, { content: "Hello.", tokens: 0 });
  }
}
