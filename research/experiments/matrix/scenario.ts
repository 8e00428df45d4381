/** Three agents do one job. The model of the best one fails, recovers, gets slow and recovers. */

export const MODELS = {
  quick: { ms: 200, usdPerMillion: 1 },
  steady: { ms: 400, usdPerMillion: 1.5 },
  spare: { ms: 800, usdPerMillion: 3 },
} as const;
export type AgentName = keyof typeof MODELS;
export const AGENTS = Object.keys(MODELS) as readonly AgentName[];

export interface Phase {
  readonly name: string;
  readonly best: AgentName;
  /** What the model of `quick` does. */
  readonly quick: "fails" | { readonly ms: number };
}

export const PHASES: readonly Phase[] = [
  { name: "healthy", best: "quick", quick: MODELS.quick },
  { name: "fails", best: "steady", quick: "fails" },
  { name: "works again", best: "quick", quick: MODELS.quick },
  { name: "slow", best: "steady", quick: { ms: 1_600 } },
  { name: "fast again", best: "quick", quick: MODELS.quick },
];

export const ROUTER = "Triad's router";
export const BEST_POSSIBLE = "best possible choice";

/** The ways that are compared. Each names the agent for task `n`, or leaves it to the router. */
export const POLICIES: Readonly<
  Record<string, (n: number, phase: Phase) => AgentName | undefined>
> = {
  [ROUTER]: () => undefined,
  "round robin": (n) => AGENTS[n % AGENTS.length],
  "fixed first choice": () => "quick",
  [BEST_POSSIBLE]: (_n, { best }) => best,
};

export const PHASE_TASKS = 200;

export type TaskResult = {
  readonly agent: string;
  readonly hasFailed: boolean;
  readonly ms: number;
  readonly costUsd: number;
};

/** Shares are taken over this many tasks. */
export const WINDOW = 20;

/** From which task on the best agent always has most of the last WINDOW. */
export function countTasksUntilWon(agents: readonly string[], best: AgentName): number {
  const isWon = (end: number): boolean =>
    end >= WINDOW &&
    agents.slice(end - WINDOW, end).filter((agent) => agent === best).length > WINDOW / 2;
  return agents.findLastIndex((_, n) => !isWon(n + 1)) + 2;
}
