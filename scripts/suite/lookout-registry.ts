/**
 * An empty npm registry on loopback that records all requests. A request for one of our names means
 * that npm would install a stranger's package of that name.
 */
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";

export class LookoutRegistry implements AsyncDisposable {
  /** Method and path of every request, in order. */
  readonly asked: string[] = [];
  readonly #server: Server;

  private constructor() {
    this.#server = createServer((request, response) => {
      this.asked.push(`${request.method} ${request.url}`);
      response.writeHead(404, { "content-type": "application/json" }).end('{"error":"not found"}');
    });
  }

  static async open(): Promise<LookoutRegistry> {
    const registry = new LookoutRegistry();
    await new Promise<void>((resolve, reject) => {
      registry.#server.once("error", reject).listen(0, "127.0.0.1", resolve);
    });
    return registry;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}
