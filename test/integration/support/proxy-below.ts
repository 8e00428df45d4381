/**
 * A proxy that serves a coordinator below a path, like nginx with
 * `location /triad/ { proxy_pass http://127.0.0.1:7070/; }`.
 */
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";

export interface ProxyBelow extends AsyncDisposable {
  readonly url: string;
  /** Requested paths outside of it. */
  readonly strayed: readonly string[];
}

/** @param path with a slash at both ends */
export async function proxyBelow(path: string, upstream: string): Promise<ProxyBelow> {
  const strayed: string[] = [];
  const server = createServer((incoming, outgoing) => {
    const { url = "", method, headers } = incoming;
    if (!url.startsWith(path)) {
      strayed.push(url);
      outgoing.writeHead(404).end();
      return;
    }
    const asked = request(
      `${upstream}/${url.slice(path.length)}`,
      { method, headers },
      (answer) => {
        outgoing.writeHead(answer.statusCode ?? 502, answer.headers);
        answer.pipe(outgoing);
      },
    );
    asked.on("error", () => outgoing.destroy());
    outgoing.on("close", () => asked.destroy());
    incoming.pipe(asked);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${port}`,
    strayed,
    [Symbol.asyncDispose]: () =>
      new Promise<void>((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}
