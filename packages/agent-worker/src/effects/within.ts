import { AsyncLocalStorage } from "node:async_hooks";

/**
 * The journal whose call is running here. It detects a call within another call: a replay would
 * skip the outer call, and with it the inner one.
 */
export const within: AsyncLocalStorage<object> = new AsyncLocalStorage();
