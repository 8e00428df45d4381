/**
 * Receives the data of OpenTelemetry's exporter on loopback. Names and texts are uncompressed, so
 * tests can search for them.
 */
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { createTestServer } from "@triad/testkit";

export class TraceCollector implements AsyncDisposable {
  private readonly bodies: Buffer[] = [];
  private readonly server: Server = createTestServer(async (request, response) => {
    for await (const piece of request) this.bodies.push(piece as Buffer);
    response.writeHead(200, { "content-type": "application/x-protobuf" }).end();
  });

  static async start(): Promise<TraceCollector> {
    const collector = new TraceCollector();
    await new Promise<void>((resolve) => collector.server.listen(0, "127.0.0.1", resolve));
    return collector;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  has(text: string): boolean {
    return Buffer.concat(this.bodies).includes(text);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }
}
