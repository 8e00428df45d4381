/**
 * Runs the demo as a user without recordings does. The cluster learns from feedback to avoid the
 * hasty agent, and no process is left running.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { SolverSummary } from "../../runner/summary.ts";

const DEMO = join(import.meta.dirname, "../../runner/demo.ts");
const RUN_MS = 240_000;

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "triad-solver-"));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

interface Run {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

const demo = (...args: readonly string[]): Promise<Run> =>
  new Promise((resolve) => {
    execFile(
      process.execPath,
      [DEMO, ...args],
      { env: { ...process.env, TRIAD_DATA_DIR: folder, TMPDIR: folder } },
      (error, stdout, stderr) => {
        resolve({ code: error === null ? 0 : Number(error.code ?? 1), stdout, stderr });
      },
    );
  });

describe("scripts/demo --team solver", () => {
  it("learns from its own questions which agent is good at which kind", {
    timeout: RUN_MS,
  }, async () => {
    const json = join(folder, "summary.json");
    const { code, stdout, stderr } = await demo("--json", json);
    expect([code, stderr]).toEqual([0, expect.stringContaining("no recordings of bbh or gsm8k")]);
    const { sets, kinds, failed } = JSON.parse(readFileSync(json, "utf8")) as SolverSummary;
    expect([failed, sets.map(({ set }) => set)]).toEqual([{}, ["own"]]);
    const accuracy = (arm: string): number =>
      sets[0]?.arms.find((score) => score.arm.startsWith(arm))?.accuracy.value ?? -1;
    const best = kinds.map(
      ({ agents }) => agents.toSorted((a, b) => b.quality - a.quality)[0]?.agent,
    );
    expect(best).toEqual(kinds.map(() => expect.stringMatching(/^tool-/)));
    // The choice also depends on the agents' speed, and so on the machine.
    expect(kinds.filter(({ picked }) => picked.startsWith("tool-")).length).toBeGreaterThan(
      kinds.length / 2,
    );
    // Two agents can answer each kind. A majority vote is a coin toss, but with learned weights the
    // tool wins.
    expect([accuracy("weighted vote, log odds"), accuracy("oracle")]).toEqual([1, 1]);
    expect(accuracy("routed, kind read")).toBeGreaterThan(0.75);
    expect(accuracy("best single")).toBeLessThan(0.5);
    const curve = sets[0]?.curve.map((point) => point.accuracy.value) ?? [];
    expect(curve.at(-1)).toBeGreaterThan(0.75);
    expect(curve[0]).toBeLessThan(0.5);
    for (const row of ["routed, kind read from the text", "questions learned from", "tool-swaps"])
      expect(stdout).toContain(row);
  });

  it("refuses a folder without recordings and unknown agents", { timeout: RUN_MS }, async () => {
    expect(await demo("--data", folder)).toMatchObject({
      code: 2,
      stderr: `error TRIAD_USAGE: --data: neither bbh nor gsm8k_recorded is in ${folder}\n`,
    });
    const { code, stderr } = await demo("--without", "nobody");
    expect([code, stderr]).toEqual([2, expect.stringContaining("no agent is named nobody")]);
  });
});
