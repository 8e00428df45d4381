/**
 * Tests the team's steps with the worker's own code, on a small recording that the test creates.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TeamDefinition } from "@triad/agent-worker";
import { runStep } from "@triad/agent-worker/testing";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";

const asked = "Which statement is sarcastic?\nOptions:\n(A) Lovely, rain\n(B) Unlovely, rain";
let folder: string;
let team: TeamDefinition;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "triad-solver-"));
  mkdirSync(join(folder, "bbh", "dev"), { recursive: true });
  const recorded = { "codex-cot": { answer: "(A)" }, "codex-direct": { answer: "" } };
  const line = { id: "snarks/0", task: "snarks", input: asked, target: "(A)", recorded };
  writeFileSync(join(folder, "bbh", "dev", "bbh.jsonl"), `${JSON.stringify(line)}\n`);
  vi.stubEnv("TRIAD_DATA_DIR", folder);
  vi.stubEnv("TRIAD_SOLVER_WITHOUT", "tool-shapes");
  // The team looks for its data when it is loaded, so the import comes after the variables are set.
  team = (await import("../team/team.ts")).default;
});

afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true, force: true });
});

describe("the solver team", () => {
  it("has agents with equal initial capabilities, without the excluded ones", () => {
    const answering = team.agents.filter(({ name }) => name !== "reader");
    expect(new Set(answering.flatMap(({ capabilities }) => Object.values(capabilities))).size).toBe(
      1,
    );
    expect(answering.map(({ name }) => name)).not.toContain("tool-shapes");
    expect(answering.length).toBe(19);
    // Only the reader has examples, so free text starts there.
    expect(
      team.agents.filter(({ examples }) => examples.length > 0).map(({ name }) => name),
    ).toEqual(["reader"]);
  });

  it("hands a question to an agent that is good at its kind", async () => {
    const step = await runStep(team, "reader", { input: asked });
    expect([step.outcome, step.requires, step.to]).toEqual(["handoff", { snarks: 1 }, undefined]);
    expect((await runStep(team, "reader", { input: "xyzzy" })).outcome).toBe("failed");
  });

  it("replays the recorded answer to a question, and fails if there is none", async () => {
    expect(await runStep(team, "codex-cot-replayed", { input: asked })).toMatchObject({
      outcome: "finished",
      output: "(A)",
    });
    for (const [agent, input] of [
      ["codex-cot-replayed", `${asked} `],
      ["codex-direct-replayed", asked],
    ] as const) {
      const step = await runStep(team, agent, { input });
      expect([step.outcome, step.output, step.error?.message]).toEqual([
        "failed",
        "",
        expect.stringContaining("no recorded answer"),
      ]);
    }
  });

  it("answers with a tool, or hands the question on with quality 0 if the tool can't read it", async () => {
    const known = await runStep(team, "tool-arithmetic", {
      input: "(2 + 3) * 4 =",
      requires: { multistep_arithmetic: 1 },
    });
    expect([known.outcome, known.output, known.quality]).toEqual(["finished", "20", undefined]);
    const requires = { multistep_arithmetic: 1, "tool-arithmetic": 0.001 };
    const unknown = await runStep(team, "tool-arithmetic", {
      input: "the square root of 16 =",
      requires,
    });
    expect([unknown.outcome, unknown.quality, unknown.requires]).toEqual([
      "handoff",
      0,
      { multistep_arithmetic: 1, language: 0.001 },
    ]);
  });
});
