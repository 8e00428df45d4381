/** A simulated MCP server over HTTP, whose answers a test can change. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";

export interface McpRequest {
  readonly id?: number;
  readonly method: string;
  readonly params?: {
    readonly name?: string;
    readonly cursor?: string;
    readonly protocolVersion?: string;
  };
}

export class McpHttpServer {
  /** Methods of all requests, and `GET` for a resumed stream. */
  readonly asked: string[] = [];
  session = "1";
  info: object = { name: "s", version: "1" };
  tools: readonly object[] = [
    { name: "look", inputSchema: { type: "object" }, annotations: { readOnlyHint: true } },
  ];
  /** Answers a call, or writes the response itself and returns undefined. */
  call: (response: ServerResponse, request: McpRequest) => object | undefined = () => ({
    content: [{ type: "text", text: "seen" }],
  });
  /** Answers the list of tools. */
  list: (request: McpRequest) => object = () => ({ tools: this.tools });
  /** Handles a request before anything else. Returns whether it did. */
  first: (incoming: IncomingMessage, response: ServerResponse) => boolean = () => false;
  resumed: (lastEvent: string, response: ServerResponse) => void = (_lastEvent, response) =>
    void response.writeHead(405).end();
  private server: Server | undefined;
  private port = 0;

  get url(): string {
    return `http://127.0.0.1:${this.port}/mcp`;
  }

  async start(): Promise<void> {
    this.server = createServer((incoming, response) => void this.answer(incoming, response));
    await new Promise<void>((resolve) => this.server?.listen(this.port, "127.0.0.1", resolve));
    this.port = (this.server.address() as AddressInfo).port;
  }

  async stop(): Promise<void> {
    this.server?.closeAllConnections();
    await new Promise((resolve) => this.server?.close(resolve));
  }

  private async answer(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    let text = "";
    for await (const piece of incoming) text += String(piece);
    if (this.first(incoming, response)) return;
    const { headers } = incoming;
    const lastEvent = headers["last-event-id"];
    if (typeof lastEvent === "string") {
      this.asked.push("GET");
      return this.resumed(lastEvent, response);
    }
    if (incoming.method !== "POST") return void response.writeHead(405).end();
    const request = JSON.parse(text) as McpRequest;
    const { id, method, params = {} } = request;
    this.asked.push(method);
    const isBegin = method === "initialize" || method === "server/discover";
    const json = (status: number, body: object): void =>
      void response
        .writeHead(status, { "content-type": "application/json", "mcp-session-id": this.session })
        .end(JSON.stringify({ jsonrpc: "2.0", id, ...body }));
    if (!isBegin && headers["mcp-session-id"] !== this.session)
      return json(404, { id: null, error: { code: -32_001, message: "Session not found" } });
    if (id === undefined) return void response.writeHead(202).end();
    const about = {
      protocolVersion: params.protocolVersion,
      capabilities: { tools: {} },
      serverInfo: this.info,
    };
    if (method === "server/discover")
      return json(200, { error: { code: -32_601, message: "Method not found" } });
    const result =
      method === "initialize"
        ? about
        : method === "tools/list"
          ? this.list(request)
          : this.call(response, request);
    if (result !== undefined) json(200, { result });
  }
}

/** Begins a stream of events as the answer to a call. */
export function beginStream(response: ServerResponse): ServerResponse {
  return response.writeHead(200, { "content-type": "text/event-stream" });
}
