/** The published client in the bundle of a server, such as a route of Next.js. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { build } from "esbuild";
import { expect, it, onTestFinished } from "vitest";
import { writePackageCode } from "../build/package-code.ts";
import type * as Client from "../src/client.ts";

const ROOT = resolve(import.meta.dirname, "../../..");

it("a bundle of triad/client for Node has no library but the parser of events", async () => {
  const folder = mkdtempSync(join(tmpdir(), "triad-bundle-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  await writePackageCode(ROOT, folder);
  const outfile = join(folder, "server.mjs");
  const { metafile } = await build({
    entryPoints: [join(folder, "triad/dist/client.js")],
    nodePaths: [join(ROOT, "node_modules")],
    bundle: true,
    platform: "node",
    format: "esm",
    outfile,
    metafile: true,
    logLevel: "silent",
  });
  const libraries = Object.keys(metafile.inputs).filter((file) => file.includes("node_modules"));
  expect(libraries).toEqual([expect.stringContaining("eventsource-parser")]);

  const { TriadClient } = (await import(outfile)) as typeof Client;
  const fetch = async (): Promise<Response> => Response.json({ status: "ok" });
  await expect(TriadClient.connect({ url: "http://127.0.0.1", fetch })).resolves.toBeDefined();
  await expect(TriadClient.connect({ servers: "nats://127.0.0.1" })).rejects.toMatchObject({
    code: "TRIAD_NOT_AVAILABLE",
    message: expect.stringContaining("out of the bundle"),
  });
});
