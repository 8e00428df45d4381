/**
 * A gauge for the memory that the kernel can't reclaim. Resident memory would mislead, because it
 * also counts the mapped pages of the state's file, and so grows with the state.
 */
import { existsSync, readFileSync } from "node:fs";
import { Gauge, type Registry } from "prom-client";

const STATUS = "/proc/self/status";

export function measureAnonymousMemory(registry: Registry): void {
  new Gauge({
    name: "triad_anonymous_memory_bytes",
    help: "Resident memory without the pages of files, which the kernel can reclaim. It has a value only on Linux.",
    registers: [registry],
    collect() {
      const kib = existsSync(STATUS)
        ? /^RssAnon:\s+(\d+) kB/m.exec(readFileSync(STATUS, "utf8"))?.[1]
        : undefined;
      if (kib === undefined) this.remove();
      else this.set(Number(kib) * 1024);
    },
  });
}
