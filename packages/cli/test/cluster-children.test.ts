/** Tests that coordinators and workers understand every value that `up` passes to them. */
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { coordinatorChildren, workerChild } from "../src/cluster/cluster-children.ts";
import { ClusterFiles, mintIdentity } from "../src/cluster/cluster-files.ts";
import type { ClusterPlan } from "../src/cluster/plan.ts";
import { resolveSettings } from "../src/settings/configuration.ts";
import { keyTtl, nats, portOf, retention, THREADS_MAX, threads } from "../src/settings/settings.ts";

const files = new ClusterFiles(join(tmpdir(), "triad that is never made"));
const DAY_MS = 86_400_000;

function plan(more: Partial<ClusterPlan>): ClusterPlan {
  const identity = mintIdentity(["http://127.0.0.1:7070"]);
  return {
    version: 1,
    identity,
    natsUrl: "nats://127.0.0.1:4222",
    host: "127.0.0.1",
    ports: [7070],
    workers: 1,
    team: "/team.ts",
    ...more,
  };
}

function readByCoordinator(more: Partial<ClusterPlan>) {
  const [child] = coordinatorChildren(plan(more), files);
  return resolveSettings(
    { nats, retention, keyTtl },
    { flags: {}, env: child?.env ?? {}, file: {} },
  );
}

describe("a process that `up` starts", () => {
  it.each(["1s", "11d", "12d", "90d", "3650d"])(
    "gets a retention of %s from a flag, a variable or the file",
    (word) => {
      const layers = [
        { flags: { retention: word, keyTtl: word }, env: {}, file: {} },
        { flags: {}, env: { TRIAD_RETENTION: word, TRIAD_KEY_TTL: word }, file: {} },
        { flags: {}, env: {}, file: { retention: word, keyTtl: word } },
      ];
      for (const layer of layers) {
        const given = resolveSettings({ retention, keyTtl }, layer);
        expect(given.retention).toBeTypeOf("number");
        expect(
          readByCoordinator({ retentionMs: given.retention ?? 0, keyTtlMs: given.keyTtl ?? 0 }),
        ).toMatchObject(given);
      }
    },
  );

  it("gets durations exact to the millisecond", () => {
    fc.assert(
      fc.property(fc.integer({ min: 1_000, max: 3_650 * DAY_MS }), (ms) => {
        expect(readByCoordinator({ retentionMs: ms, keyTtlMs: ms })).toMatchObject({
          retention: ms,
          keyTtl: ms,
        });
      }),
    );
  });

  it("accepts the highest number of threads that `up` accepts", () => {
    const args = workerChild(plan({ threads: THREADS_MAX }), files, "w1", {
      team: "team.ts",
      workers: 1,
    }).args(undefined);
    const word = args[args.indexOf("--threads") + 1];
    expect(resolveSettings({ threads }, { flags: { threads: word }, env: {}, file: {} })).toEqual({
      threads: THREADS_MAX,
    });
  });

  it("uses the protocol's default port if its address has none", () => {
    expect(
      ["http://127.0.0.1:80", "http://[::1]", "https://a", "http://127.0.0.1:7070"].map(portOf),
    ).toEqual([80, 80, 443, 7070]);
  });
});
