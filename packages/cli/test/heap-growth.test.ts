/** V8's flags hold for a whole process, so this test starts one. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";

/** Makes objects that outlive a collection, in slices between which the check runs. Prints the usual semi-space in MiB. */
const PROGRAM = `
  import { getHeapSpaceStatistics } from "node:v8";
  import { holdYoungGeneration, limitYoungGeneration } from ${JSON.stringify(import.meta.resolve("../src/heap-growth.ts"))};
  let check;
  globalThis.setInterval = (run) => ((check = run), { unref() {} });
  performance.eventLoopUtilization = () => ({ utilization: Number(process.env.BUSY) });
  holdYoungGeneration();
  limitYoungGeneration();
  const kept = [];
  const sizes = [];
  for (let slice = 0; slice < 100; slice++) {
    for (let i = 0; i < 20_000; i++) kept[(slice % 20) * 20_000 + i] = { i, more: [i] };
    const young = getHeapSpaceStatistics().find(({ space_name }) => space_name === "new_space");
    sizes.push(young.space_used_size + young.space_available_size);
    check();
  }
  // V8's sizes are powers of two, but it lets the space overflow while it marks the heap.
  const median = sizes.sort((a, b) => a - b)[50];
  console.log(String(2 ** Math.round(Math.log2(median / 2 ** 20))));
`;

it.each([
  ["0.5", "", 16],
  ["0.9", "", 32],
  ["0.5", "--max-semi-space-size=32", 32],
])("at a utilization of %s and with NODE_OPTIONS=%j, a semi-space of `triad dev` grows to %i MiB", async (BUSY, NODE_OPTIONS, mib) => {
  const env = { ...process.env, BUSY, NODE_OPTIONS };
  // V8 would learn that these objects live long, and create them in the old generation.
  // Its own limit depends on the machine's memory, so the test sets one.
  const flags = ["--no-allocation-site-pretenuring", "--max-heap-size=4096", "--input-type=module"];
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, "--eval", PROGRAM], { env });
  expect(Number(stdout)).toBe(mib);
});
