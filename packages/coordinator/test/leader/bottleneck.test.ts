import type { ClusterView } from "@triad/protocol";
import { describeBottleneck } from "@triad/protocol/words";
import { expect, test } from "vitest";
import { findBottleneck } from "../../src/leader/cluster-status/bottleneck.ts";

const CALM = {
  follower: 0.5,
  gpu: 0.1,
  worker: 0.1,
  line: "",
  isBehind: false,
  lacksPlaces: false,
};

test.each([
  [{}, /^nothing now/],
  [{ lacksPlaces: true }, /^the workers\. More workers help/],
  [{ gpu: 0.9 }, /^the workers of the pool gpu\./],
  [{ follower: 0.9, worker: 1 }, /^the coordinator c2\. More workers don't help/],
  [{ isBehind: true, lacksPlaces: true }, /^the coordinator c1\./],
  [{ line: "small", lacksPlaces: true }, /the model small\. More workers don't help/],
  [{ line: "key ada" }, /^nothing now/],
])("with %j, a cluster is limited by %s", (changes, words) => {
  const { follower, gpu, worker, line, ...load } = { ...CALM, ...changes };
  const view = {
    leader: "c1",
    coordinators: [
      { id: "c1", busyRatio: 0.5 },
      { id: "c2", busyRatio: follower },
    ],
    workers: [
      { state: "up", busyRatio: worker },
      { state: "up", busyRatio: gpu, pools: ["gpu"] },
    ],
    pools: [
      { pool: "default", waiting: 0 },
      { pool: "gpu", waiting: 0 },
    ],
    models: line === "" ? [] : [{ model: line, waiting: 3 }],
  } as unknown as ClusterView;
  const bottleneck = findBottleneck(view, load);
  expect(describeBottleneck({ ...view, ...(bottleneck && { bottleneck }) })).toMatch(words);
});
