/**
 * The properties of Raft while members join and leave. `TRIAD_SIM_SCHEDULES` sets the number of
 * schedules, `TRIAD_SIM_SEED` runs a single one.
 */
import { expect, it } from "vitest";
import { type ChangesReport, runChanges } from "./run-changes.ts";

const single =
  process.env.TRIAD_SIM_SEED === undefined ? undefined : Number(process.env.TRIAD_SIM_SEED);
const schedules =
  single === undefined ? Math.min(Number(process.env.TRIAD_SIM_SCHEDULES ?? 20), 100_000) : 1;
const TIMEOUT_MS = 300_000;

it(
  "the properties of Raft hold in every schedule of joins, leaves, crashes and restarts",
  async () => {
    const reports: ChangesReport[] = [];
    for (let seed = single ?? 1; reports.length < schedules; seed++) {
      const report = await runChanges(seed).catch((cause: unknown) => {
        throw new Error(`seed ${seed} breaks a property; replay it with TRIAD_SIM_SEED=${seed}`, {
          cause,
        });
      });
      reports.push(report);
    }
    if (single !== undefined) return;
    const mean = (pick: (report: ChangesReport) => number): number =>
      reports.reduce((sum, report) => sum + pick(report), 0) / schedules;
    // Without any events, every property would hold trivially.
    expect(mean(({ changes }) => changes)).toBeGreaterThan(5);
    expect(mean(({ joined }) => joined)).toBeGreaterThan(2);
    expect(mean(({ retired }) => retired)).toBeGreaterThan(1);
    expect(mean(({ restarts }) => restarts)).toBeGreaterThan(5);
  },
  TIMEOUT_MS,
);

it("a schedule of membership changes runs the same way twice with the same seed", async () => {
  for (let seed = 1; seed <= 3; seed++)
    expect(await runChanges(seed)).toEqual(await runChanges(seed));
});
