/** Tells a client without a valid token where people sign in (RFC 9728). */
import { TriadError } from "@triad/protocol";
import type { FastifyRequest } from "fastify";
import type { AdapterPorts } from "../adapter-ports.ts";
import { getBaseAddress } from "../session/base-address.ts";

type Ports = Pick<AdapterPorts, "signIn">;

export function resourceMetadata({ signIn }: Ports, request: FastifyRequest): object {
  if (signIn === undefined)
    throw new TriadError(
      "TRIAD_ROUTE_NOT_FOUND",
      "People can't sign in here. Send a key as bearer token.",
    );
  const { issuer, scope, mcpUrl = `${getBaseAddress(request)}/mcp` } = signIn;
  return {
    resource: mcpUrl,
    authorization_servers: [issuer],
    scopes_supported: scope.split(" "),
    bearer_methods_supported: ["header"],
  };
}

/** The value of the header WWW-Authenticate in a 401 response. */
export function challenge({ signIn }: Ports, request: FastifyRequest): string {
  if (signIn === undefined) return "Bearer";
  const base = signIn.mcpUrl?.replace(/\/mcp\/?$/, "") ?? getBaseAddress(request);
  return `Bearer resource_metadata="${base.replaceAll(/["\\]/g, encodeURIComponent)}/.well-known/oauth-protected-resource/mcp"`;
}
