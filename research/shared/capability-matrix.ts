/**
 * A team's router and capability matrix for simulations in virtual time, without a log or
 * workers. Agents are numbers. test/product.test.ts holds that it chooses as a whole leader does.
 */
import type { MatrixRow } from "../../packages/coordinator/src/rules/routing/matrix-row.ts";
import {
  type RoutingCandidate,
  route,
} from "../../packages/coordinator/src/rules/routing/router.ts";
import { getRouterSettings } from "../../packages/coordinator/src/rules/routing/router-settings.ts";
import { createRowLearner } from "../../packages/coordinator/src/rules/routing/row-learner.ts";
import {
  createStatistics,
  type StepMeasure,
} from "../../packages/coordinator/src/rules/routing/statistics.ts";

const SETTINGS = getRouterSettings(undefined);

type Rows = Readonly<Record<string, MatrixRow>>;

export interface Attempt {
  /** Absent if it has failed. */
  readonly measure?: StepMeasure;
  readonly rating?: number;
}

export class CapabilityMatrix {
  readonly #rows: Rows[];
  readonly #capacity: number;
  /** Serves as the clock, because only the order of the attempts matters. */
  #attempts = 0;

  constructor(rows: readonly Rows[], capacity: number) {
    this.#rows = [...rows];
    this.#capacity = capacity;
  }

  /** The rows of an agent that declares this quality for each skill. */
  static declare(skills: readonly string[], quality: number): Rows {
    return Object.fromEntries(skills.map((skill) => [skill, createStatistics(quality)]));
  }

  /** @param explore a random number in [0, 1) */
  choose(skill: string, inFlight: readonly number[], explore: number, customer = 0): number {
    const candidates = this.#rows.map(
      (skills, i): RoutingCandidate => ({
        agent: String(i),
        skills,
        inFlight: inFlight[i] ?? 0,
        capacity: this.#capacity,
        affinity: 0,
        lastTurnAffinity: 0,
        hasExamples: false,
      }),
    );
    const request = {
      requires: { [skill]: 1 },
      hasText: false,
      incumbent: undefined,
      explore,
      customer,
    };
    const outcome = route(request, candidates, SETTINGS);
    if ("refused" in outcome) throw new Error(`no agent has the skill ${skill}`);
    return Number(outcome.agent);
  }

  learn(agent: number, skill: string, { measure, rating }: Attempt, customer = 0): void {
    const learner = createRowLearner(++this.#attempts, customer);
    const before = this.#rows[agent]![skill]!;
    const tried = measure
      ? learner.observeCommitted(before, 1, measure)
      : learner.observeFailed(before, 1);
    const rated = rating === undefined ? tried : learner.observeQuality(tried, 1, rating);
    this.#rows[agent] = { ...this.#rows[agent], [skill]: rated };
  }
}
