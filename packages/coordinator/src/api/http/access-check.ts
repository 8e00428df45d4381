/**
 * Checks every request before its body is read: who sends it, and whether that caller may use the route.
 *
 * A1: What a route does not say is forbidden. A route names its `right` or is `open`; otherwise the server does not start. Without `inSpaces`, it is
 * about the whole cluster, and callers of a space may not use it.
 * A2: The ids in the path of a caller of a space are always in that space. So another space's ids are not found, whichever route they are sent to.
 */
import { idIn, type Right, spaceOf, TriadError } from "@triad/protocol";
import type { FastifyContextConfig, FastifyInstance, FastifyRequest } from "fastify";
import { allows, type Caller, type Guard, THE_OWNER } from "../access/guard.ts";
import { originsOf } from "./cluster-origins.ts";

declare module "fastify" {
  interface FastifyContextConfig {
    /** Needs no key. */
    open?: boolean;
    /** The right that a key needs (A1). */
    right?: Right;
    /** Whether callers of a space may use the route. It must then show and change only what is in `request.caller.space`. */
    inSpaces?: boolean;
  }
  interface FastifyRequest {
    caller: Caller;
  }
}

interface Needs {
  readonly right: Right;
  readonly inSpaces: boolean;
}

interface Route {
  readonly url?: string | undefined;
  readonly config?: FastifyContextConfig | undefined;
}

/** What a route needs of its callers. Undefined if it needs no key. Follows A1. */
export function needsOf({ url, config: { open, right, inSpaces = false } = {} }: Route): Needs | undefined {
  if (open === true) return undefined;
  if (right === undefined) throw new Error(`the route ${url} must name a right, or be open`);
  return { right, inSpaces };
}

/** @throws TriadError TRIAD_UNAUTHORIZED, TRIAD_FORBIDDEN, and others if the sender can't be checked now */
export async function checkAccess(request: FastifyRequest, guard: Guard): Promise<void> {
  const { config, url } = request.routeOptions;
  if (config.open === true) return;
  // The sender chooses the Host header, so it can't say for which server a token must be.
  const local = url === "/mcp" ? originsOf([`http://127.0.0.1:${request.socket.localPort}`]).map((origin) => origin + url) : undefined;
  const caller = await guard.callerOf(request.headers.authorization, local);
  request.caller = caller;
  const needs = request.is404 ? undefined : needsOf({ url, config });
  if (needs === undefined) return;
  const { right, inSpaces } = needs;
  const route = `${request.method} ${url}`;
  if (!allows(caller, right))
    throw new TriadError("TRIAD_FORBIDDEN", `${route} needs the right "${right}", which ${caller.who} lacks.`, { right });
  if (caller.space !== "" && !inSpaces) {
    throw new TriadError("TRIAD_FORBIDDEN", `${route} is about the whole cluster, and ${caller.who} belongs to the space ${caller.space}.`);
  }
}

export function addCallers(server: FastifyInstance): void {
  server.decorateRequest("caller");
  server.addHook("onRoute", (route) => void needsOf(route)); // Follows A1.
  server.addHook("preHandler", async ({ caller = THE_OWNER, params }) => {
    if (caller.space === "" || typeof params !== "object" || params === null || !("id" in params)) return;
    params.id = idOf(caller, String(params.id)); // Follows A2.
  });
}

/** The full id of what a caller names. Only the caller's own space is read as a space: for a key of acme, `1001@north` is `1001@north@acme`. */
export function idOf({ space }: Caller, name: string): string {
  return spaceOf(name) === space ? name : idIn(space, name);
}

/** The conversation that a request names is in the caller's space. */
export function inSpaceOf<T extends { readonly conversation?: string }>(caller: Caller, body: T): T {
  return body.conversation === undefined ? body : { ...body, conversation: idOf(caller, body.conversation) };
}

/** A caller of a space lists only what is in it. */
export function onlyOwn<T extends { readonly space?: string }>({ space }: Caller, filter: T): T {
  return space === "" ? filter : { ...filter, space };
}
