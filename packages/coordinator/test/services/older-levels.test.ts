/** What a cluster does not allow while a coordinator of the previous release may lead. */
import { FEATURE_LEVEL } from "@triad/protocol";
import { expect, it } from "vitest";
import { needsLevel, tooEarly } from "../../src/rules/released/older-levels.ts";
import { manifest, registerTeam, registerWorker } from "../state/memory-state.ts";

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

it("a cluster of level 4 refuses a team with `defaults`", () => {
  const team = registerTeam(manifest({ defaults: "0.6" }));
  expect(tooEarly(team, 4)?.code).toBe("TRIAD_NOT_AVAILABLE");
  expect([tooEarly(team, 5), tooEarly(registerTeam(), 4)]).toEqual([undefined, undefined]);
});

it("a cluster of level 4 refuses pools, which an older leader would ignore", () => {
  const agents = manifest().agents.map((agent) => ({ ...agent, pool: "gpu" }));
  const worker = { ...registerWorker("w1", "b1"), pools: ["gpu"] };
  for (const command of [registerTeam(manifest({ agents })), worker]) {
    expect(tooEarly(command, 4)?.code).toBe("TRIAD_NOT_AVAILABLE");
    expect(tooEarly(command, 5)).toBeUndefined();
  }
});
