#!/usr/bin/env node
/**
 * Entry of the `triad` command. It enables the compile cache before it loads anything else, because
 * type stripping takes most of the start-up time.
 */
import { enableCompileCache } from "node:module";
import { compileCacheFolder } from "./compile-cache.ts";
import { watchReaders } from "./terminal/readers.ts";

const folder = process.env.NODE_COMPILE_CACHE === undefined ? compileCacheFolder() : undefined;
if (folder !== undefined) {
  enableCompileCache(folder);
  // Threads and further processes read it from here.
  process.env.NODE_COMPILE_CACHE = folder;
}

watchReaders();
const { runCli } = await import("./program.ts");
const code = await runCli(process.argv.slice(2));
// Exits even if a connection is still open, but only after all output has been written.
process.stdout.write("", () => process.exit(code));
