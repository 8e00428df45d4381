/** A simulated service with passing faults. They depend on the seed and the path, and not on time. */
import { hash } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { createTestServer, SeededRandom } from "@triad/testkit";

/** The last two come after the act. A deadlock comes as a 200, so that only the error shows it. */
type Fault = "deadlock" | 408 | 429 | 500 | 503 | 504 | "reset";

const FAULTY_SHARE = 0.3;

export class FlakyService {
  /** The path of each request. */
  readonly requests: string[] = [];
  /** The path of each write that has had an effect. A known key has none. */
  readonly acts: string[] = [];
  /** Each response waits for this. */
  beforeResponse: () => unknown = () => undefined;
  /** These paths get a 422. */
  readonly rejected: Set<string> = new Set();
  private readonly seed: number;
  private readonly keys = new Set<string>();
  private readonly faults = new Map<string, Fault[]>();
  private readonly server = createTestServer((request, response) => {
    request.resume().on("end", () => this.respond(request, response));
  });

  constructor(seed: number) {
    this.seed = seed;
  }

  /** Returns the URL. */
  async start(): Promise<string> {
    await once(this.server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  stop(): void {
    this.server.close().closeAllConnections();
  }

  private async respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [path = "", keyInQuery] = (request.url ?? "").split("?");
    const key = String(keyInQuery ?? request.headers["idempotency-key"]);
    this.requests.push(path);
    const fault = path.startsWith("/down") ? 503 : this.takeFault(path);
    const isRefused = path.includes("refused") || this.rejected.has(path);
    const arrives = fault === undefined || fault === 504 || fault === "reset";
    if (request.method === "POST" && arrives && !isRefused && !this.keys.has(key)) {
      this.keys.add(key);
      this.acts.push(path);
    }

    await this.beforeResponse();
    if (fault === "reset") response.destroy();
    else if (fault === "deadlock") response.end(fault);
    else response.writeHead(fault ?? (isRefused ? 422 : 200)).end(path);
  }

  private takeFault(path: string): Fault | undefined {
    const faults = this.faults.get(path) ?? this.drawFaults(path);
    this.faults.set(path, faults);
    return faults.shift();
  }

  private drawFaults(path: string): Fault[] {
    const random = new SeededRandom(hash("sha256", this.seed + path, "buffer").readUInt32BE());
    if (!path.startsWith("/job") || !random.chance(FAULTY_SHARE)) return [];
    if (path.includes("/store")) return Array(random.integer(1, 2)).fill("deadlock");
    const kinds: readonly Fault[] = path.includes("/mail")
      ? [429, 503]
      : [408, 429, 500, 503, 504, "reset"];
    return Array.from({ length: random.integer(1, 5) }, () => random.pick(kinds));
  }
}
