/** What a cluster does not allow while a coordinator of the previous release may lead. */
import { FEATURE_LEVEL } from "@triad/protocol";
import { expect, it } from "vitest";
import { needsLevel, tooEarly } from "../../src/rules/released/older-levels.ts";
import { manifest, registerTeam } from "../state/memory-state.ts";

it("a feature is refused below its level, and says when it can be used", () => {
  const use = (level: number) => (): void => needsLevel(FEATURE_LEVEL, level, "`x` can be used");
  expect(use(FEATURE_LEVEL - 1)).toThrow(
    expect.objectContaining({
      code: "TRIAD_NOT_AVAILABLE",
      message: expect.stringMatching(/^`x` can be used once/),
    }),
  );
  expect(use(FEATURE_LEVEL)).not.toThrow();
});

it("a cluster of level 9 refuses the defaults that its release does not know", () => {
  const team = registerTeam(manifest({ defaults: "1.1" }));
  expect(tooEarly(team, 9)?.code).toBe("TRIAD_NOT_AVAILABLE");
  expect(tooEarly(team, 10)).toBeUndefined();
  expect(tooEarly(registerTeam(manifest({ defaults: "1.0" })), 9)).toBeUndefined();
});

it("rejects a background task below level 10", () => {
  const step = { task: "t", step: 1, member: 0, fence: 1, n: 1 };
  const order = { to: "worker", input: "x", facts: {} };
  const start = { type: "StartBackground", ...step, keys: ["k"], order, assign: [] } as const;
  for (const command of [start, { type: "CancelBackground", ...step, started: "s" } as const]) {
    expect(tooEarly(command, 9)?.code).toBe("TRIAD_NOT_AVAILABLE");
    expect(tooEarly(command, 10)).toBeUndefined();
  }
});
