/**
 * Tests what all experiments share: rows that record their origin, resuming after an interruption,
 * and a summary that depends only on the rows.
 */
import { appendFileSync, mkdtempSync, readFileSync, rmSync, truncateSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { RawRows, readRows } from "../harness/raw-rows.ts";
import { experimentByName, experimentNames } from "../harness/registry.ts";
import { finished, readResult } from "../harness/result.ts";
import { type RunOutcome, runExperiment } from "../harness/run-experiment.ts";
import { type ToyHooks, toyExperiment } from "./toy.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "triad experiments "));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const hooksOf = (before?: (cell: string) => void): ToyHooks => ({
  ran: [],
  disposed: 0,
  ...(before === undefined ? {} : { before }),
});

function run(
  hooks: ToyHooks,
  more: { seeds?: number; version?: number; signal?: AbortSignal; fresh?: boolean } = {},
): Promise<RunOutcome> {
  const { seeds = 3, version = 1, signal = new AbortController().signal, fresh = false } = more;
  const options = {
    profile: "default",
    seeds,
    flags: {},
    folder,
    command: "scripts/triad experiment toy",
    signal,
    fresh,
  } as const;
  return runExperiment(toyExperiment(hooks, version), options);
}

async function done(hooks: ToyHooks, more: Parameters<typeof run>[1] = {}) {
  const outcome = await run(hooks, more);
  if (outcome.kind !== "finished") throw new Error("it was stopped");
  return outcome.finished.result;
}

describe("a run of an experiment", () => {
  it("writes one row per measurement, with the origin of the data", async () => {
    const hooks = hooksOf();
    const result = await done(hooks);
    expect(hooks).toMatchObject({
      ran: ["fast 1", "slow 1", "fast 2", "slow 2", "fast 3", "slow 3"],
      disposed: 1,
    });
    const rows = readRows(join(folder, result.raw));
    expect(rows).toHaveLength(12);
    expect(rows[3]).toMatchObject({
      experiment: "toy",
      cell: "slow 1",
      seed: 1,
      parameters: { arm: "slow" },
      clock: "virtual",
      model: "simulated",
      where: "toy",
      values: { value: 11 },
      dataHash: null,
      row: 2,
      rows: 2,
    });
    expect(rows[3]?.configurationHash).toMatch(/^[0-9a-f]{64}$/);
    expect(rows[3]?.machine).toContain("Node v");
    expect(result).toMatchObject({
      rows: 12,
      cells: 6,
      seeds: 3,
      kinds: ["toy, virtual clock, simulated model"],
      summary: { figures: { slow: 12 } },
    });
    expect(readResult(folder, "toy")).toEqual(result);
  });

  it("gets the same summary from its raw rows alone", async () => {
    const result = await done(hooksOf());
    const again = finished(toyExperiment(hooksOf()), result, readRows(join(folder, result.raw)));
    expect(again.result).toEqual(result);
    expect(again.svg).toBe(readFileSync(join(folder, "toy.svg"), "utf8"));
  });

  it("continues with the remaining cells after it was stopped, and disposes of its resources", async () => {
    const stopping = new AbortController();
    const first = hooksOf((cell) => cell === "fast 2" && stopping.abort());
    expect(await run(first, { signal: stopping.signal })).toEqual({ kind: "stopped", left: 4 });
    expect(first).toMatchObject({ ran: ["fast 1", "slow 1"], disposed: 1 });
    const second = hooksOf();
    expect((await done(second)).rows).toBe(12);
    expect(second.ran).toEqual(["fast 2", "slow 2", "fast 3", "slow 3"]);
    const third = hooksOf();
    expect((await done(third, { seeds: 4 })).rows).toBe(16);
    expect(third.ran).toEqual(["fast 4", "slow 4"]);
    const fourth = hooksOf();
    await done(fourth, { fresh: true });
    expect(fourth.ran).toHaveLength(6);
  });

  it("rethrows the error of a cell after it disposed of its resources", async () => {
    const hooks = hooksOf((cell) => {
      if (cell === "slow 2") throw new Error("broken cell");
    });
    await expect(run(hooks)).rejects.toThrow("broken cell");
    expect(hooks.disposed).toBe(1);
    const again = hooksOf();
    await done(again);
    expect(again.ran[0]).toBe("slow 2");
  });

  it("writes to another file if the configuration is different", async () => {
    const [one, two] = [await done(hooksOf()), await done(hooksOf(), { version: 2 })];
    expect(one.raw).not.toBe(two.raw);
    expect(readRows(join(folder, one.raw))).toHaveLength(12);
  });
});

describe("a raw file", () => {
  it("that was truncated at any byte is cut to its last complete cell, and the rest runs again", async () => {
    const result = await done(hooksOf());
    const path = join(folder, result.raw);
    const whole = readFileSync(path);
    for (let cut = 0; cut <= whole.length; cut += 97) {
      rmSync(path);
      appendFileSync(path, whole.subarray(0, cut));
      const raw = RawRows.open(folder, "toy", result.configurationHash);
      const kept = readFileSync(path);
      expect(kept.equals(whole.subarray(0, kept.length))).toBe(true);
      expect(readRows(path).length % 2).toBe(0);
      expect(raw.has("slow 3")).toBe(cut === whole.length);
    }
    truncateSync(path, whole.length - 5);
    const hooks = hooksOf();
    await done(hooks);
    expect(hooks.ran).toEqual(["slow 3"]);
    expect(readRows(path)).toHaveLength(12);
  });

  it("with a row of another configuration is rejected", async () => {
    const result = await done(hooksOf());
    const path = join(folder, result.raw);
    appendFileSync(
      path,
      `${readFileSync(path, "utf8").split("\n")[0]!.replace(result.configurationHash, "0".repeat(64)).replace('"rows":2', '"rows":1')}\n`,
    );
    expect(() => RawRows.open(folder, "toy", result.configurationHash)).toThrow(
      "another configuration",
    );
  });
});

describe("every experiment of the checkout", () => {
  it.each(experimentNames())("%s has the name of its folder", async (name) => {
    expect((await experimentByName(name)).name).toBe(name);
  });
});
