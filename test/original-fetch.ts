/**
 * Node's own `fetch`, taken before the first test. Tests share their process, and the seal of a
 * replay wraps the global one for good.
 */
export const ORIGINAL_FETCH: typeof fetch = globalThis.fetch;
