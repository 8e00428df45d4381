/**
 * The HTTP client as a browser gets it: bundled without code for Node or NATS, and run without
 * Node's globals.
 */
import { resolve } from "node:path";
import { createContext, Script } from "node:vm";
import { build } from "esbuild";
import { describe, expect, it } from "vitest";
import type * as Client from "../src/index.ts";
import { reply, scriptedCoordinator } from "./scripted-coordinator.ts";

/** From here, `triad` is the package that users install. */
const ROOT = resolve(import.meta.dirname, "../../..");
async function bundle(): Promise<{ readonly text: string; readonly inputs: readonly string[] }> {
  const { outputFiles, metafile } = await build({
    stdin: { contents: 'export * from "triad";', resolveDir: ROOT },
    bundle: true,
    platform: "browser",
    format: "iife",
    globalName: "triadClient",
    target: ["es2023"],
    minify: true,
    write: false,
    metafile: true,
    logLevel: "silent",
  });
  return { text: outputFiles[0]?.text ?? "", inputs: Object.keys(metafile.inputs) };
}

/** The globals that Node and browsers share. */
function browserGlobals(): object {
  const {
    fetch,
    URL,
    Headers,
    Response,
    ReadableStream,
    TextDecoderStream,
    AbortController,
    AbortSignal,
    DOMException,
  } = globalThis;
  const web = {
    fetch,
    URL,
    Headers,
    Response,
    ReadableStream,
    TextDecoderStream,
    AbortController,
    AbortSignal,
    DOMException,
  };
  return {
    ...web,
    location: { origin: "https://shop.example" },
    Blob,
    crypto: globalThis.crypto,
    performance: globalThis.performance,
    setTimeout,
    clearTimeout,
    setInterval,
    clearInterval,
  };
}

describe("the client in a browser", () => {
  it("works over HTTP, and its bundle contains no codec, and no code for Node or NATS", async () => {
    const { text, inputs } = await bundle();
    expect(inputs.filter((input) => /node:|@nats-io|msgpackr|zod/.test(input))).toEqual([]);
    expect(inputs).toContainEqual(expect.stringContaining("in-bundles"));

    const context = createContext(browserGlobals());
    new Script(`${text}\nglobalThis.triadClient = triadClient;`).runInContext(context);
    const { TriadClient } = (context as { triadClient: typeof Client }).triadClient;
    await using server = await scriptedCoordinator((response, { path }) => {
      if (path === "/v1/tasks")
        return reply(response, 202, {
          task: "t1",
          conversation: "c1",
          status: "accepted",
          commitIndex: 1,
        });
      if (!path.endsWith("/events"))
        return reply(response, 200, { task: "t1", status: "completed", output: "done", facts: {} });
      response.writeHead(200, { "content-type": "text/event-stream" });
      response.end(
        'id: 1\nevent: accepted\ndata: {}\n\nid: 2\nevent: completed\ndata: {"task":"t1"}\n\n',
      );
    });
    const client = await TriadClient.connect({ url: server.url });
    const task = await client.submit({ input: "x" });
    const events: string[] = [];
    for await (const { event } of task.events()) events.push(event);
    expect(events).toEqual(["accepted", "completed"]);
    expect((await task.result()).output).toBe("done");
    await expect(TriadClient.connect({ servers: "nats://localhost" })).rejects.toMatchObject({
      code: "TRIAD_NOT_AVAILABLE",
    });
    // To a page, a refusal looks like a cluster that is down.
    const refused = TriadClient.connect({
      url: server.url,
      fetch: () => Promise.reject(new TypeError("Failed to fetch")),
      unreachableMs: 1,
    });
    await expect(refused).rejects.toThrow(
      "does its TRIAD_HTTP_ORIGINS contain https://shop.example?",
    );
  });
});
