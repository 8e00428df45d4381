/** Who may read a worker's metrics. */
import { Registry } from "prom-client";
import { expect, it, onTestFinished } from "vitest";
import { serveWorkerHttp } from "../../src/process/http/worker-http.ts";

it.each([
  ["127.0.0.1", ["old", "new"], [401, 401, 200, 200]],
  ["127.0.0.1", [], [200, 200, 200, 200]],
  ["0.0.0.0", [], [401, 401, 401, 401]],
])("on %s with the tokens %j, the metrics answer %j", async (host, tokens, statuses) => {
  const health = () => ({ ok: true, registered: true });
  const server = await serveWorkerHttp({ host, port: 0, tokens, registry: new Registry(), health });
  onTestFinished(() => server.close());
  const get = async (path: string, token?: string): Promise<number> => {
    const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
    return (await fetch(server.url.replace(host, "127.0.0.1") + path, { headers })).status;
  };

  const sent = [undefined, "wrong", "old", "new"];
  expect(await Promise.all(sent.map((token) => get("/metrics", token)))).toEqual(statuses);
  expect([await get("/healthz"), await get("/readyz")]).toEqual([200, 200]);
});
