import type { ClusterView } from "@triad/protocol/words";
import { expect, it } from "vitest";
import { describeUnusedPools } from "../src/cluster/unused-pools.ts";

it("names a worker whose pool no agent has", () => {
  const workers = [
    { id: "w1", state: "up" },
    { id: "w2", state: "up", pools: ["gpu"] },
    { id: "w3", state: "up", pools: ["gpuu"] },
  ];
  const view = { pools: [{ pool: "gpu" }], workers } as unknown as ClusterView;
  expect(describeUnusedPools(view)).toBe("no agent has the pool of w3 (gpuu)");
});
