/** The ways to choose a variant: the product, and simple rules to compare it with. */
import { defineAgent, defineTeam, manifestOf } from "@triad/agent-worker";
import type { AgentVariantsView, Dispatch } from "@triad/protocol";
import type { SeededRandom } from "@triad/testkit";
import { variantViews } from "../../../packages/coordinator/src/api/views/variant-view.ts";
import { MemoryLeader } from "../../../packages/coordinator/src/memory/memory-leader.ts";
import { finishStep } from "../../shared/finish-step.ts";

export interface Learner {
  /** Serves one conversation of this agent, and learns its score. Returns the variant. */
  serve(agent: number, scoreOf: (variant: number) => number): number;
}

export const indexOfBest = (values: readonly number[]): number =>
  values.indexOf(Math.max(...values));
const zeros = (rows: number, columns: number): number[][] =>
  Array.from({ length: rows }, () => Array.from({ length: columns }, () => 0));
const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

/**
 * A team file, the leader's planner and the rules of the state. Each conversation is one task,
 * which the caller answers and rates.
 */
export class Product implements Learner {
  readonly #leader: MemoryLeader;
  readonly #names: readonly string[];
  readonly #run: string;
  #dispatch: Dispatch | undefined;
  #tasks = 0;

  /**
   * @param isShared the team declares the variants, so that the agents are neighbours. Otherwise
   *   each agent does
   * @param run makes the draws differ
   */
  constructor(agents: number, variants: number, isShared: boolean, run: number) {
    const declared = Object.fromEntries(
      Array.from({ length: variants - 1 }, (_, k) => [
        `v${k + 1}`,
        { instructions: `wording ${k + 1}` },
      ]),
    );
    const team = defineTeam({
      name: "variants",
      model: "openai:simulated",
      ...(isShared && { variants: declared }),
      agents: Array.from({ length: agents }, (_, i) =>
        defineAgent({
          name: `a${i}`,
          instructions: "wording 0",
          ...(!isShared && { variants: declared }),
        }),
      ),
    });
    const manifest = manifestOf(team);
    this.#names = manifest.agents[0]?.variants?.list.map(({ name }) => name) ?? [];
    this.#run = `run${run}`;
    const take = (dispatch: Dispatch): void => {
      this.#dispatch = dispatch;
    };
    this.#leader = new MemoryLeader(manifest, {
      wallMs: () => 1,
      run: take,
      abort: () => undefined,
    });
  }

  serve(agent: number, scoreOf: (variant: number) => number): number {
    const task = `${this.#run}-${++this.#tasks}`;
    this.#leader.submit(task, { conversation: task, input: "", to: `a${agent}` });
    const dispatch = this.#dispatch;
    const variant = this.#names.indexOf(dispatch?.variant ?? "");
    if (dispatch?.task !== task || variant < 0) throw new Error(`task ${task} got no variant`);
    finishStep(this.#leader, dispatch, scoreOf(variant));
    return variant;
  }

  /** What `triad variants` shows for this agent. */
  async look(agent: number): Promise<AgentVariantsView["variants"]> {
    return (await variantViews(this.#leader.state, `a${agent}`, false))[0]?.variants ?? [];
  }
}

/**
 * An even split for the first half of the time, then the winner.
 * @param horizon the conversations of one agent
 */
export function splitTest(
  agents: number,
  variants: number,
  horizon: number,
  random: SeededRandom,
): Learner {
  const [counts, totals] = [zeros(agents, variants), zeros(agents, variants)];
  return {
    serve(agent, scoreOf) {
      const [count, total] = [counts[agent]!, totals[agent]!];
      if (sum(count) >= horizon / 2)
        return indexOfBest(total.map((all, k) => all / (count[k] || 1)));
      const k = random.integer(0, variants - 1);
      count[k]! += 1;
      total[k]! += scoreOf(k);
      return k;
    },
  };
}

const LETTER = { alpha: 0.02, beta: 0.5 };

/**
 * Equation 4 to the letter: P holds logits, and each outcome gives a gradient (REINFORCE, with the
 * agent's mean as the baseline).
 */
export function byGradient(agents: number, variants: number, random: SeededRandom): Learner {
  const logits = zeros(agents, variants);
  const seen = zeros(agents, 2) as [count: number, total: number][];
  return {
    serve(agent, scoreOf) {
      const own = logits[agent]!;
      const weights = own.map(Math.exp);
      const shares = weights.map((weight) => weight / sum(weights));
      const place = random.unit();
      const chosen = Math.max(
        0,
        shares.findIndex((_, k) => place < sum(shares.slice(0, k + 1))),
      );
      const score = scoreOf(chosen);
      const [count, total] = [seen[agent]![0] + 1, seen[agent]![1] + score];
      seen[agent] = [count, total];
      logits[agent] = own.map((logit, k) => {
        const others = (sum(logits.map((row) => row[k]!)) - logit) / (agents - 1);
        return (
          logit +
          LETTER.alpha * (others - logit) +
          LETTER.beta * (score - total / count) * (Number(k === chosen) - shares[k]!)
        );
      });
      return chosen;
    },
  };
}
