import { expect, it } from "vitest";
import { heapMbByDefault, threadsByDefault } from "../../src/process/threads/memory-share.ts";

it.each([
  ["a machine without a limit", 32, undefined, 32, 1_024],
  ["a container of 1 GiB on a machine with 32 cores", 32, 1_024, 4, 337],
  ["a container of 1 GiB with 2 cores", 2, 1_024, 2, 387],
  ["a container of 256 MiB", 8, 256, 2, 64],
  ["a container of 64 GiB", 16, 65_536, 16, 1_024],
])(
  "%s has as many threads, with as much memory each, as fit",
  (_what, cores, limitMb, threads, heapMb) => {
    expect(threadsByDefault(cores, limitMb)).toBe(threads);
    expect(heapMbByDefault(threads, limitMb)).toBe(heapMb);
  },
);
