/**
 * An invariant of the core was violated: the storage is damaged or lost, or there is a bug. The
 * node must stop immediately, because it might otherwise answer from a log that no majority has.
 */
export class RaftInvariantError extends Error {
  constructor(detail: string) {
    super(detail);
    this.name = "RaftInvariantError";
  }
}

export function invariant(condition: boolean, detail: () => string): asserts condition {
  if (!condition) throw new RaftInvariantError(detail());
}
