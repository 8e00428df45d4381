/**
 * Sends a GET request with `node:http`. `fetch` would first load a large HTTP client, which takes
 * longer than all the requests that starting a cluster needs.
 */
import type { IncomingMessage } from "node:http";

export async function lightGet(
  url: string,
  token: string | undefined,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const { get } = process.getBuiltinModule(
    url.startsWith("https:") ? "node:https" : "node:http",
  ) as typeof import("node:http");
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  return new Promise((resolve, reject) =>
    get(url, { headers, signal }, resolve).on("error", reject),
  );
}
