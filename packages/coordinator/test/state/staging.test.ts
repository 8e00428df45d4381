/**
 * Teams that arrive in parts: the result equals a team in one command, is installed completely or
 * not at all, and nothing remains of an incomplete one.
 */
import { limits, ROUTING_DIM, type TeamManifest } from "@triad/protocol";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { partsOf } from "../../../agent-worker/src/authoring/manifest-parts.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import { isAnythingDue } from "../../src/rules/state/retention/retention.ts";
import { hashManifest } from "../../src/rules/state/team/registry.ts";
import {
  MemoryState,
  manifest,
  openTask,
  registerTeam,
  registerWorker,
  sha256,
} from "./memory-state.ts";

const [some] = manifest().agents;
const teamOf = (agents: number, template = "x"): TeamManifest => {
  const names = Array.from({ length: agents }, (_, n) => `a${n}`);
  const prototypes = Object.fromEntries(
    names
      .filter((_, n) => n % 3 === 0)
      .map((name, n) => [name, [new Uint8Array(1024).fill(n + 1)]]),
  );
  return manifest({
    agents: names.map((name) => ({ ...some!, name, prompt: { template, version: 1 } })),
    prototypes,
  });
};

const stagingOf = (team: TeamManifest, bytesMax = 4_000) => {
  const digest = hashManifest(team, sha256);
  const parts = partsOf(team, bytesMax);
  return parts.map(
    (part, n) =>
      ({ type: "StageTeam", digest, part: n, parts: parts.length, manifest: part }) as const,
  );
};
const joined = (team: TeamManifest) =>
  ({ type: "RegisterTeam", digest: hashManifest(team, sha256) }) as const;
const stagedIn = (state: MemoryState): number => state.list("staged/").size;
const recordsOf = (state: MemoryState) => [...state.list("")].filter(([key]) => key !== keys.meta);

describe("a team in parts", () => {
  it("equals the team from a single command, whatever the order and repetition of its parts", () => {
    const order = fc.tuple(
      fc.integer({ min: 1, max: 40 }),
      fc.array(fc.nat(1_000), { minLength: 1, maxLength: 60 }),
    );
    fc.assert(
      fc.property(order, ([agents, drawn]) => {
        const team = teamOf(agents);
        const parts = stagingOf(team);
        expect(parts.flatMap((part) => part.manifest.agents)).toEqual(team.agents);
        const state = new MemoryState();
        for (const place of drawn) state.one(parts[place % parts.length]!, 1_000);
        const has = new Set(drawn.map((place) => place % parts.length)).size;
        expect(stagedIn(state)).toBe(has);
        if (has < parts.length) {
          expect(state.one(joined(team), 1_000).code).toBe("TRIAD_TEAM_INCOMPLETE");
          expect(state.tx.team()).toBeUndefined();
          for (const part of parts) state.one(part, 1_000);
        }
        expect(state.one(joined(team), 1_000).outcome).toBe("ok");
        expect(state.one(joined(team), 1_000).outcome).toBe("duplicate");
        const whole = new MemoryState();
        whole.one(registerTeam(team), 1_000);
        expect(recordsOf(state)).toEqual(recordsOf(whole));
        expect(state.tx.meta()).toEqual({ ...whole.tx.meta(), seq: state.tx.meta().seq });
      }),
      { numRuns: 40 },
    );
  });

  it("is removed if it stays incomplete for too long, and another team must wait until then", () => {
    const [team, other] = [teamOf(30), teamOf(31)];
    const state = new MemoryState();
    const parts = stagingOf(team);
    state.apply(parts.slice(1), 1_000);
    expect(state.one(stagingOf(other)[0]!, 1_000).code).toBe("TRIAD_OVERLOADED");
    const late = 1_000 + limits.STAGED_MS;
    expect([isAnythingDue(state, late - 1), isAnythingDue(state, late)]).toEqual([false, true]);
    state.one({ type: "Tick" }, late - 1);
    expect(stagedIn(state)).toBe(parts.length - 1);
    state.one({ type: "Tick" }, late);
    expect([stagedIn(state), state.tx.meta().staged, isAnythingDue(state, late)]).toEqual([
      0,
      undefined,
      false,
    ]);
    expect(state.one(joined(team), late).code).toBe("TRIAD_TEAM_INCOMPLETE");
    expect(state.one(stagingOf(other)[0]!, late).outcome).toBe("ok");
  });

  it("is refused if it does not match its digest, and can replace another team", () => {
    const [team, other] = [teamOf(20), teamOf(20, "y")];
    const state = new MemoryState();
    const mixed = stagingOf(team).map((part, n) =>
      n === 0 ? { ...part, manifest: stagingOf(other)[0]!.manifest } : part,
    );
    state.apply(mixed, 1_000);
    expect(state.one(joined(team), 1_000).code).toBe("TRIAD_TEAM_INVALID");
    expect(state.one({ ...stagingOf(team)[0]!, part: 99 }, 1_000).code).toBe("TRIAD_TEAM_INVALID");
    state.apply([registerTeam(), registerWorker("w1", "b1")], 40_000);
    state.apply(stagingOf(team), 40_000);
    expect(state.one(joined(team), 40_000).outcome).toBe("ok");
    expect(stagedIn(state)).toBe(0);
    expect(state.one(openTask("t"), 42_000).outcome).toBe("ok");
  });
});

it("stores neither the `defaults` of a manifest nor its routing vectors, and still knows the team", () => {
  const state = new MemoryState();
  const team = manifest({ defaults: "1.1", prototypes: { alice: [new Uint8Array(ROUTING_DIM)] } });
  state.one(registerTeam(team), 1);
  state.one(registerTeam(manifest({ description: "The next version." })), 2);
  expect(JSON.stringify([...state.records.values()])).not.toMatch(/"(defaults|idf|prototypes)"/);
  expect(state.one(registerTeam(team), 3).outcome).toBe("ok");
});
