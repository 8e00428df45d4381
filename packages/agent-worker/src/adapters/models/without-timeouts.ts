/**
 * Removes the timeouts of `fetch` for calls of models and MCP servers. By default, `fetch` gives up
 * after 300 seconds without a byte, but a model may think longer. The agent's own timeout applies
 * instead.
 *
 * An author's model object calls `fetch` itself, so the first call wraps the dispatcher that
 * `fetch` already has. Its proxy stays, and other requests pass unchanged. This file must not
 * import the package undici: on Node 22, that import replaces the dispatcher.
 */
import { AsyncLocalStorage } from "node:async_hooks";

type Dispatch = (options: object, handler: unknown) => boolean;

interface Dispatcher {
  compose?(interceptor: (next: Dispatch) => Dispatch): Dispatcher;
}

/**
 * Where all copies of undici share their dispatcher. Node 26 reads the first place, and Node 22 the
 * second.
 */
const DISPATCHER_SYMBOLS = [
  Symbol.for("undici.globalDispatcher.2"),
  Symbol.for("undici.globalDispatcher.1"),
];

const patient = new AsyncLocalStorage<object>();
const wrapped = new WeakSet<Dispatcher>();

/** The dispatcher of `fetch`, with the proxy and the certificates that the program has given it. */
export function getDispatcher(): object | undefined {
  void Headers;
  // A program's own copy of undici may have filled the other place, without the proxy.
  const isNew = Number.parseInt(process.versions["undici"] ?? "", 10) >= 8;
  return Reflect.get(globalThis, DISPATCHER_SYMBOLS[isNew ? 0 : 1]!);
}

/**
 * @param isAlone whether each request gets a new connection. Then an idle connection that the
 * server has closed can't be mistaken for one that was lost during a call
 */
export function withoutTimeouts<T>(ask: () => Promise<T>, isAlone: boolean = false): Promise<T> {
  // Node makes its dispatcher when a part of `fetch` is first used.
  void Headers;
  for (const symbol of DISPATCHER_SYMBOLS) {
    const current = Reflect.get(globalThis, symbol) as Dispatcher | undefined;
    if (current?.compose === undefined || wrapped.has(current)) continue;
    const own = current.compose((next) => (options, handler) => {
      const ours = patient.getStore();
      return next(ours === undefined ? options : { ...options, ...ours }, handler);
    });
    wrapped.add(own);
    Reflect.set(globalThis, symbol, own);
  }
  return patient.run(
    { headersTimeout: 0, bodyTimeout: 0, ...(isAlone ? { reset: true } : {}) },
    ask,
  );
}
