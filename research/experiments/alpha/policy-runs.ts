/**
 * Runs the product's normal policies, `reject` and `clamp`, with any declared α. The coordinator's
 * rules register each team, and the negotiation of workers plays it. The teams are ordinary: random
 * sizes within the product's limit, uniform and trust weights, random outputs and random turns.
 * `reject` must refuse an unsafe team, and every team that runs must stay inside the unit ball.
 */
import { limits } from "@triad/protocol";
import { NegotiatingTeam } from "@triad/protocol/negotiation";
import { SeededRandom } from "@triad/testkit";
import {
  MemoryState,
  manifest,
  registerTeam,
} from "../../../packages/coordinator/test/state/memory-state.ts";
import type { Json } from "../harness/experiment.ts";

/** The product's defaults; L̄ = 2λ + β. */
const LAMBDA = 1;
const BETA = 0.2;
/** L̄, and the stiffness of a single agent. */
export const PRODUCT_BOUND: number = 2 * LAMBDA + BETA;
export const PRODUCT_STIFFNESS: number = LAMBDA + BETA;
const TEAMS = 3;
const WORDS = 8;

export function policyRuns(
  seed: number,
  alphaLs: readonly number[],
  steps: number,
): readonly Readonly<Record<string, Json>>[] {
  const random = new SeededRandom(seed);
  const weights = seed % 2 === 0 ? "uniform" : "trust";
  return (["reject", "clamp"] as const).flatMap((stepPolicy) =>
    alphaLs.map((alphaL) => {
      const state = new MemoryState();
      const negotiation = {
        alpha: alphaL / PRODUCT_BOUND,
        lambda: LAMBDA,
        beta: BETA,
        weights,
        stepPolicy,
      } as const;
      const { code = null } = state.one(registerTeam(manifest({ negotiation })), 1);
      const alpha = state.team()?.alpha;
      const norms =
        alpha === undefined
          ? []
          : Array.from({ length: TEAMS }, () => randomRun(random, alpha, weights, steps)).flat();
      const normMax = Math.max(0, ...norms.filter(Number.isFinite));
      return {
        policy: stepPolicy,
        alphaL,
        weights,
        refused: code,
        steps: norms.length,
        finite: norms.every(Number.isFinite),
        normMax,
      };
    }),
  );
}

/**
 * Returns ‖C‖ of the acting agent after each step. It is NaN if the negotiation had to refuse the
 * move.
 */
function randomRun(
  random: SeededRandom,
  alpha: number,
  weights: "uniform" | "trust",
  steps: number,
): readonly number[] {
  const qualities = Array.from({ length: random.integer(2, limits.TEAM_MEMBERS_MAX) }, () =>
    random.between(0.1, 1),
  );
  const team = new NegotiatingTeam();
  return Array.from({ length: steps }, () => {
    const member = random.integer(0, qualities.length - 1);
    const output = Array.from({ length: WORDS }, () => random.integer(0, 1e9).toString(36)).join(
      " ",
    );
    const { rejected } = team.step(`a${member}`, output, {}, [
      alpha,
      LAMBDA,
      BETA,
      weights === "trust" ? qualities[member]! : null,
    ]);
    return rejected === null ? Math.hypot(...team.contextOf(`a${member}`)) : Number.NaN;
  });
}
