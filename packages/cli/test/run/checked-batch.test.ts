/** Tests that a task which is too large stops a batch before it starts. */
import { expect, it } from "vitest";
import { checkBatch } from "../../src/run/checked-batch.ts";

const check = (inputBytes: number): Promise<unknown> =>
  checkBatch("tasks.jsonl", Buffer.from(`{"input":"a"}\n{"input":"${"x".repeat(inputBytes)}"}`));

it("takes 140 KB and refuses 5 MB", async () => {
  await expect(check(140_000)).resolves.toBeDefined();
  await expect(check(5_000_000)).rejects.toThrow(/line 2: .*; nothing was submitted$/);
});
