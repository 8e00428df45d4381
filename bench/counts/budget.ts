/**
 * What a round, an answer and a start may cost. Each limit is 5 % above the count that `bench counts` printed
 * when it was set. A commit that raises a limit says why.
 */
export const BUDGET = {
  "calls in the loop, for a round": 2_731,
  "calls in the rules of tasks and conversations, for a round": 438,
  "bytes of log, for a round": 12_161,
  "bytes of JSON in the step's thread, for a round": 122_725,
  "bytes of log, for an answer": 5_401,
  "bytes of log, for a chat agent's answer with a tool": 17_850,
  "bytes dispatched, for a chat agent's 100th message": 4_739,
  "own files loaded, by both threads": 222,
  "files of libraries loaded, by both threads": 634,
  "files with old rules loaded": 0,
} as const;

export type Counts = Readonly<Record<keyof typeof BUDGET, number>>;
