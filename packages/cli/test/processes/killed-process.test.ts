/** When a killed process counts as ended. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { PROC_AVAILABLE, startOf } from "@triad/coordinator/process-identity";
import { expect, it } from "vitest";

const SERVER = `const server = require("node:net").createServer().listen(0, "127.0.0.1", () => console.log(String(server.address().port)))`;
/** The port is held for a moment in about every second try. */
const TRIES = 10;
const END_MS = 30_000;

it.runIf(PROC_AVAILABLE)(
  "a killed process counts as ended only when its port is free, but before its parent collects it",
  async () => {
    for (let n = 0; n < TRIES; n++) {
      const child = spawn(process.execPath, ["-e", SERVER], {
        stdio: ["ignore", "pipe", "inherit"],
      });
      const [said] = (await once(child.stdout, "data")) as [Buffer];
      const listens = (): boolean =>
        readFileSync("/proc/net/tcp", "utf8").includes(
          `0100007F:${Number(said).toString(16).toUpperCase().padStart(4, "0")} 00000000:0000 0A`,
        );
      const listened = listens();
      child.kill("SIGKILL");
      // Blocks, so that this process can't collect the child meanwhile.
      const endMs = performance.now() + END_MS;
      let start = startOf(child.pid ?? 0);
      while (start !== undefined && performance.now() < endMs) start = startOf(child.pid ?? 0);
      expect([listened, start, listens()]).toEqual([true, undefined, false]);
      await once(child, "close");
    }
  },
);
