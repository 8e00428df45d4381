/**
 * Removes the time limit of `fetch` for calls of models and MCP servers. By default, `fetch` gives up after 300 seconds without a byte, but a model may
 * think longer. The agent's own time limit applies instead. It also sets the pace of a model's stream.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { type Dispatcher, getGlobalDispatcher, setGlobalDispatcher } from "undici";
import { PacedAnswer } from "./paced-answer.ts";

const patient = new AsyncLocalStorage<Partial<Dispatcher.DispatchOptions>>();
let own: Dispatcher | undefined;

/** @param isAlone each request gets a connection of its own. So a server that has closed an idle connection can't be mistaken for one that was lost in a call */
export function withoutTimeouts<T>(ask: () => Promise<T>, isAlone: boolean = false): Promise<T> {
  const current = getGlobalDispatcher();
  if (current !== own) {
    // Wraps the existing dispatcher, which may use a proxy.
    own = current.compose((dispatch) => (options, handler) => {
      const ours = patient.getStore();
      return ours === undefined
        ? dispatch(options, handler)
        : dispatch({ ...options, ...ours }, ours.reset ? handler : new PacedAnswer(handler));
    });
    setGlobalDispatcher(own);
  }
  return patient.run({ headersTimeout: 0, bodyTimeout: 0, ...(isAlone ? { reset: true } : {}) }, ask);
}
