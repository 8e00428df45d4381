import { expect, test, vi } from "vitest";
import type { AdapterPorts } from "../../src/protocols/adapter-ports.ts";
import { compareOnce } from "../../src/protocols/ai-sdk/route/compared-answers.ts";
import { keys } from "../../src/rules/state/records/keys.ts";

test("an answer is compared once, until it is changed, removed or pushed out", async () => {
  const onApplied = vi.fn<AdapterPorts["onApplied"]>();
  const ports = { onApplied, state: { task: () => ({ events: 3 }) } } as unknown as AdapterPorts;
  const isCompared = async (id: string, sent: string): Promise<boolean> => {
    const compare = vi.fn(async () => ({ calls: Array(1_000).fill("call"), unsaid: [] }));
    await compareOnce(ports, { id, phase: "ended", events: 3 }, sent, compare);
    return compare.mock.calls.length > 0;
  };
  expect(await isCompared("t", "Hello")).toBe(true);
  expect(await isCompared("t", "Hello")).toBe(false);
  expect(await isCompared("t", "Changed")).toBe(true);

  const writes = new Map([[keys.task("t"), undefined]]);
  onApplied.mock.calls[0]?.[0]({ index: 1, at: 1, events: [], writes });
  expect(await isCompared("t", "Changed")).toBe(true);

  for (let n = 0; n < 200; n++) {
    await isCompared(`other-${n}`, "Hello");
  }
  expect(await isCompared("t", "Changed")).toBe(true);
});
