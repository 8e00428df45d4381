/**
 * apply is total: every command that the codec accepts has a result, and the state after it has a
 * canonical form. Otherwise every coordinator would stop at that entry for good.
 */
import { type Command, checkCommand, decodeMessage, encodeMessage } from "@triad/protocol";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { hostileCommand } from "./hostile-commands.ts";
import { MemoryState, ready } from "./memory-state.ts";

const HISTORIES = 120;
const COMMANDS = 80;

function readable(value: unknown): Command | undefined {
  try {
    return checkCommand(value);
  } catch {
    return undefined;
  }
}

describe("random commands that the codec accepts", () => {
  it("always have a result that another coordinator can read", () => {
    const outcomes = new Map<string, number>();
    for (let history = 0; history < HISTORIES; history++) {
      // Every other history starts without a team.
      const state = history % 2 === 0 ? ready() : new MemoryState();
      for (let n = 0; n < COMMANDS; n++) {
        const seed = history * COMMANDS + n;
        const command = readable(fc.sample(hostileCommand(state), { numRuns: 1, seed })[0]);
        if (command === undefined) continue;
        const result = state.one(command, 1_000 + n);
        const { outcome } = result;
        expect(
          () => decodeMessage(encodeMessage({ kind: "proposed", results: [result] })),
          result.message,
        ).not.toThrow();
        const key = `${command.type} ${outcome}`;
        outcomes.set(key, (outcomes.get(key) ?? 0) + 1);
      }
    }
    // The histories must reach committed steps, and not fail at their first check.
    for (const key of [
      "OpenTask ok",
      "StepFinished ok",
      "StepFailed ok",
      "EffectIntended ok",
      "RegisterTeam ok",
      "StartSlot ok",
    ])
      expect(outcomes.get(key) ?? 0, key).toBeGreaterThan(5);
  });
});
