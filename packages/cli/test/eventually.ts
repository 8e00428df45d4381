/**
 * Polls until a condition holds, for changes made by other processes. If it fails, the error names
 * the condition.
 */
export async function eventually<T>(
  what: string,
  check: () => T | Promise<T>,
  withinMs = 60_000,
): Promise<NonNullable<T>> {
  const until = performance.now() + withinMs;
  for (;;) {
    const value = await check();
    if (value) return value;
    if (performance.now() > until) throw new Error(`${what}: not within ${withinMs} ms`);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}
