/**
 * Reads the `runtimeContext` of a request to a protocol adapter. It comes in a header, which the
 * server sets, because a browser may have written the body.
 */
import type { IncomingHttpHeaders } from "node:http";
import { unescape as unescapeUrl } from "node:querystring";
import { parsedJson, type RuntimeContext, TriadError } from "@triad/protocol";
import { checkContext } from "../access/chat-rules.ts";
import type { Caller } from "../access/guard.ts";
import { runtimeContext } from "./shapes/requests.ts";

const HEADER = "triad-runtime-context";
/**
 * The contexts are kept here and not as a field of the caller, so that nothing logs them by
 * mistake.
 */
const contexts = new WeakMap<Caller, RuntimeContext>();

/** @throws TriadError TRIAD_BAD_REQUEST */
export function withContextOf(headers: IncomingHttpHeaders, caller: Caller): Caller {
  const header = headers[HEADER];
  if (header === undefined) return caller;
  checkContext(caller, header);
  const read = runtimeContext.safeParse(parsedJson(unescapeUrl(String(header))));
  if (!read.success)
    throw new TriadError(
      "TRIAD_BAD_REQUEST",
      `runtimeContext is invalid: ${read.error.issues[0]?.message} (the header ${HEADER} has it as percent-encoded JSON)`,
    );
  const own = { ...caller };
  contexts.set(own, read.data);
  return own;
}

export function contextOfCaller(caller: Caller): { readonly runtimeContext?: RuntimeContext } {
  const context = contexts.get(caller);
  return context === undefined ? {} : { runtimeContext: context };
}
