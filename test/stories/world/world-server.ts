/** Passes each request of the team to the world of its story. */
import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { sendCompletion, sendError, type WireRequest } from "./chat-completions.ts";
import { SENDER_TOOL, type Sender } from "./contract.ts";
import type { World } from "./world.ts";

export class WorldServer {
  /** By the space of their story. */
  readonly worlds = new Map<string, World>();
  // A connection that the server closes just as it is used again would be an unplanned fault.
  private readonly server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
    let body = "";
    request.setEncoding("utf8").on("data", (piece) => (body += piece));
    request.on("end", () => this.route(request.url ?? "", body, response));
  });

  /** Returns the URL. */
  async start(): Promise<string> {
    await once(this.server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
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
    if (route === "undo") return world.bank.undo(JSON.parse(body), response);
    response.end(JSON.stringify(world.setup));
  }

  private async routeToModel(request: WireRequest, response: ServerResponse): Promise<void> {
    const tool = request.tools?.find((one) => one.function.name === SENDER_TOOL);
    const sender: Sender | undefined = tool && JSON.parse(tool.function.description);
    const world = sender && this.worlds.get(sender.space);
    if (sender && world) return world.model.respond(sender, request, response);
    // Triad tests whether the model is available, or the story is over.
    sendCompletion(request, response, { content: "Hello.", tokens: 0 });
  }
}
