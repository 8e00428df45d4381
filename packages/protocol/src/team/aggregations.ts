/**
 * The ways in which an ensemble makes one answer from the answers of its members. The schemas, the
 * flags, the checks and the manual are derived from this table.
 *
 * A new way needs a line here, and its rule. The rules of the kinds `pick` and `vote` are in
 * coordinator/src/rules/aggregation. Those of the kind `join` are in the worker, which tells the
 * joining agent what to do.
 */
interface Aggregation {
  /**
   * `pick`: the answer of one member. `vote`: the answer that several members gave; allows
   * `moreThan` and `awaitAll`. `join`: another agent, `by`, makes the answer in a step of its own.
   */
  readonly kind: "pick" | "vote" | "join";
  /** For the manual: the result is … */
  readonly result: string;
  /** The feature level from which it exists. */
  readonly since?: number;
}

export const AGGREGATIONS = {
  first: { kind: "pick", result: "the first answer" },
  majority: { kind: "vote", result: "the answer that most members gave" },
  weighted: {
    kind: "vote",
    result: "the same, but each vote counts by the agent's quality so far",
  },
  judge: { kind: "join", result: "the answer that another agent chooses" },
  merge: { kind: "join", result: "a new answer that another agent writes from all answers" },
  best: {
    kind: "pick",
    result: "the answer with the highest `quality`, as judged by the agent that gave it",
    since: 2,
  },
} as const satisfies Readonly<Record<string, Aggregation>>;

export type Aggregate = keyof typeof AGGREGATIONS;

const names = Object.keys(AGGREGATIONS) as [Aggregate, ...Aggregate[]];

export const aggregationOf = (name: Aggregate): Aggregation => AGGREGATIONS[name];

/** The names of all, or of those of one kind. */
export function aggregateNames(kind?: Aggregation["kind"]): [Aggregate, ...Aggregate[]] {
  return (
    kind === undefined ? names : names.filter((name) => aggregationOf(name).kind === kind)
  ) as [Aggregate, ...Aggregate[]];
}
