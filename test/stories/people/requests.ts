/** What all requests of people have in common. */
import { setTimeout as sleep } from "node:timers/promises";
import { type ErrorCode, TriadError } from "triad/client";
import type { Trace } from "../trace.ts";

/** An election or a stalled process causes it. The manual says to repeat the request. */
const UNAVAILABLE = 503;
const TRIES_MAX = 100;

type Send = (request: Request) => Promise<Response>;

/** A `fetch` that repeats a request while the leader is unavailable, and reports any other 5xx. */
export function createCheckedFetch(trace: Trace, send?: Send): typeof fetch {
  return async (url, init) => {
    for (let tries = 1; ; tries++) {
      const response = await (send ? send(new Request(url, init)) : fetch(url, init));
      if (response.status < 500) return response;
      const error = await response.clone().text();
      if (tries === TRIES_MAX || response.status !== UNAVAILABLE) {
        trace.fail("accounts/status-5xx", `${init?.method} ${url}: ${error}`);
        return response;
      }
      trace.note(`repeats ${init?.method} ${url}: ${error}`);
      await sleep(500);
    }
  };
}

/** Undefined if the request is refused with one of these codes. */
export async function unlessRefused<Result>(
  request: Promise<Result>,
  ...codes: readonly ErrorCode[]
): Promise<Result | undefined> {
  try {
    return await request;
  } catch (error) {
    if (error instanceof TriadError && codes.includes(error.code)) return undefined;
    throw error;
  }
}

export const choose = <Item>(items: readonly Item[], which = 0): Item | undefined =>
  items[which % items.length];
