/** Tests that a task which is too large for the team stops a batch before it starts. */
import type { ClusterView } from "@triad/protocol";
import { expect, it } from "vitest";
import { checkBatch } from "../../src/run/checked-batch.ts";

async function check(inputBytes: number, defaults?: string): Promise<void> {
  const file = Buffer.from(`{"input":"a"}\n{"input":"${"x".repeat(inputBytes)}"}`);
  const { checkTeamLimits } = await checkBatch("tasks.jsonl", file);
  await checkTeamLimits({ cluster: async () => ({ defaults }) as ClusterView });
}

it.each([undefined, "0.7"])("refuses 140 KB for a team with the defaults %s", async (defaults) => {
  await expect(check(140_000, defaults)).rejects.toThrow(
    /line 2: Input, facts and observations have 14\d{4} bytes; .* allowed.*; nothing was submitted$/,
  );
});

it("takes 140 KB and refuses 5 MB with the defaults 0.8", async () => {
  await expect(check(140_000, "0.8")).resolves.toBeUndefined();
  await expect(check(5_000_000, "0.8")).rejects.toThrow(/line 2: .*; nothing was submitted$/);
});
