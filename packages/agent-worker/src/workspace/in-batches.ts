/** Runs asynchronous work on a list with limited concurrency. */

const AT_ONCE = 16;

/** Like `Promise.all` over `map`, without flooding a store or a sandbox. */
export async function mapInBatches<T, R>(
  items: readonly T[],
  work: (item: T) => Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  for (let i = 0; i < items.length; i += AT_ONCE)
    results.push(...(await Promise.all(items.slice(i, i + AT_ONCE).map(work))));
  return results;
}
