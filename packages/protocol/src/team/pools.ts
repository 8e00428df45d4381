/** Pools of workers. An agent runs only on the workers of its pool. */

/** The pool of agents and workers that name none. */
export const DEFAULT_POOL = "default";

interface Pooled {
  readonly pool?: string | undefined;
}

export const getPool = (agent: Pooled | undefined): string => agent?.pool ?? DEFAULT_POOL;

export const servesPool = (
  worker: { readonly pools?: readonly string[] | undefined },
  pool: string,
): boolean => worker.pools?.includes(pool) ?? pool === DEFAULT_POOL;

/** The pools of these agents. Undefined if none of them names one. */
export function listPools(agents: readonly Pooled[]): readonly string[] | undefined {
  if (agents.every(({ pool }) => pool === undefined)) return undefined;
  return [...new Set(agents.map(getPool))].sort();
}
